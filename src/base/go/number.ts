const INT64_MAX = 2n ** 63n - 1n
const UINT64_MAX = 2n ** 64n - 1n

/**
 * Parses a Go integer literal: decimal, or prefixed with `0x`, `0b`, `0o` or `0` (octal). Returns
 * undefined for invalid syntax or 64-bit overflow.
 *
 * @param text Must not contain underscores.
 * @param allowUint64 Also accept values that fit in a uint64 but not in an int64.
 *
 * Source: Go, strconv/atoi.go, ParseInt and ParseUint with base 0.
 */
export function parseGoInteger(text: string, allowUint64: boolean): number | undefined {
  const match = /^([-+]?)(0[xX][0-9a-fA-F]+|0[bB][01]+|0[oO]?[0-7]+|0|[1-9]\d*)$/.exec(text)
  if (match === null) return undefined
  const [, sign = '', digits = ''] = match
  const size = BigInt(digits.toLowerCase().replace(/^0(?=[0-7])/, '0o'))
  if (sign === '-') return size > INT64_MAX + 1n ? undefined : Number(-size)
  return size > (allowUint64 && sign === '' ? UINT64_MAX : INT64_MAX) ? undefined : Number(size)
}

const TRUE: ReadonlySet<string> = new Set(['1', 't', 'T', 'TRUE', 'true', 'True'])
const FALSE: ReadonlySet<string> = new Set(['0', 'f', 'F', 'FALSE', 'false', 'False'])

/** Parses a boolean; undefined if invalid. Source: Go, strconv/atob.go, ParseBool. */
export function parseGoBool(text: string): boolean | undefined {
  if (TRUE.has(text)) return true
  return FALSE.has(text) ? false : undefined
}

/**
 * Parses a decimal floating-point number. Returns undefined for invalid syntax or overflow.
 *
 * Source: Go, strconv/atof.go, ParseFloat.
 */
export function parseGoFloat(text: string): number | undefined {
  // Underscores are only allowed between digits.
  if (/(^|\D)_|_(\D|$)/.test(text)) return undefined
  const plain = text.replaceAll('_', '')
  if (!/^[-+]?(\d+\.?\d*|\.\d+)([eE][-+]?\d+)?$/.test(plain)) return undefined
  const value = Number(plain)
  return Number.isFinite(value) ? value : undefined
}

/**
 * Like `parseGoFloat`, but also accepts infinities (`-inf`) and hexadecimal floats (`0x1p-2`).
 *
 * Source: Go, strconv/atof.go, ParseFloat and readFloat.
 */
export function parseAnyGoFloat(text: string): number | undefined {
  const infinite = /^([-+]?)inf(inity)?$/i.exec(text)
  if (infinite !== null) return infinite[1] === '-' ? -Infinity : Infinity
  const hex = /^([-+]?)0x([0-9a-f]*)\.?([0-9a-f]*)p([-+]?\d+)$/i.exec(text)
  if (hex === null) return parseGoFloat(text)
  const [, sign, whole = '', part = '', exponent] = hex
  if (whole + part === '') return undefined
  const value = Number(`0x${whole}${part}`) * 2 ** (Number(exponent) - 4 * part.length)
  if (!Number.isFinite(value)) return undefined
  return sign === '-' ? -value : value
}
