import { formatGoDuration, parseGoDuration, validateGoDuration } from '../../base/go/duration.ts'
import { parseGoBool, parseGoInteger } from '../../base/go/number.ts'
import { goQuote } from '../../base/go/quote.ts'

/**
 * The type of a flag. The two kinds of switch need no value, and `switch-on` is true by default.
 * A repeated `list` keeps all of its values, and any other flag the last one.
 */
export type FlagKind = 'text' | 'list' | 'integer' | 'duration' | 'switch' | 'switch-on'

export type FlagTable = Readonly<Record<string, FlagKind>>

/** The flags of a command. */
export interface FlagSet {
  readonly flags: FlagTable
  /** The names of flags, by the letters that stand for them. */
  readonly shortFlags?: Readonly<Record<string, string>>
}

export const isSwitch = (kind: FlagKind | undefined) => kind === 'switch' || kind === 'switch-on'

/** The global flags that are simulated. */
export const GLOBAL_FLAGS: FlagTable = {
  cacert: 'text',
  cert: 'text',
  'command-timeout': 'duration',
  endpoints: 'list',
  hex: 'switch',
  'insecure-skip-tls-verify': 'switch',
  'insecure-transport': 'switch-on',
  key: 'text',
  password: 'text',
  user: 'text',
  'write-out': 'text',
}

export interface ParsedFlags {
  /** The positional arguments, in order. */
  readonly positionals: readonly string[]
  /**
   * The value of each given flag in one form, so that `=1` is `true` for a switch, and `0x10`
   * is `16`. An invalid value, such as a variable that has yet to be expanded, stays as it is.
   */
  readonly flags: ReadonlyMap<string, string>
  /** The error for the first invalid value. */
  readonly valueError: string | undefined
}

export interface FlagError {
  readonly flag: string
  readonly reason: 'unknown' | 'without-value'
}

/**
 * Separates flags from positional arguments. Everything after `--` is positional.
 *
 * Source: github.com/spf13/pflag v1.0.5, flag.go.
 */
export function parseEtcdctlFlags(
  args: readonly string[],
  { flags: table, shortFlags = {} }: FlagSet,
): ParsedFlags | FlagError {
  const positionals: string[] = []
  const flags = new Map<string, string>()
  let valueError: string | undefined
  const rest = [...args]
  for (let arg = rest.shift(); arg !== undefined; arg = rest.shift()) {
    const match = /^(--[^=]*|-.)(=?)(.*)$/s.exec(arg)
    if (arg === '--' || match === null) {
      positionals.push(...(arg === '--' ? rest.splice(0) : [arg]))
      continue
    }
    const [, flag = '', equals, attached = ''] = match
    const name = flag.startsWith('--') ? flag.slice(2) : (shortFlags[flag.slice(1)] ?? '')
    const kind = Object.hasOwn(table, name) ? table[name] : undefined
    if (kind === undefined) return { flag, reason: 'unknown' }
    const isBare = isSwitch(kind) && !equals
    // More short flags can follow a short switch, as in `-iwsimple`.
    if (isBare && attached !== '') rest.unshift(`-${attached}`)
    const text = isBare ? 'true' : equals || attached ? attached : rest.shift()
    if (text === undefined) return { flag, reason: 'without-value' }
    const { value = text, error } = parseValue(kind, text)
    if (error !== undefined) {
      const letter = Object.keys(shortFlags).find((one) => shortFlags[one] === name)
      valueError ??= `invalid argument ${goQuote(text)} for "${letter ? `-${letter}, ` : ''}--${name}" flag: ${error}`
    }
    flags.set(name, kind === 'list' && flags.has(name) ? `${flags.get(name)},${value}` : value)
  }
  return { positionals, flags, valueError }
}

function parseValue(kind: FlagKind, text: string): { value?: string; error?: string } {
  if (kind === 'text' || kind === 'list') return { value: text }
  if (kind === 'duration') {
    const error = validateGoDuration(text)
    if (error !== undefined) return { error }
    return { value: formatGoDuration(parseGoDuration(text) ?? 0).replace(/m0s$/, 'm') }
  }
  const digits = text.replace(/(?<=\w)(?<!_)_(?=[\da-f])/gi, '')
  const value = isSwitch(kind) ? parseGoBool(text) : parseGoInteger(digits, false)
  if (value !== undefined) return { value: String(value) }
  if (isSwitch(kind))
    return { error: `strconv.ParseBool: parsing ${goQuote(text)}: invalid syntax` }
  const reason = /^[-+]?[1-9]\d*$/.test(digits) ? 'value out of range' : 'invalid syntax'
  return { error: `strconv.ParseInt: parsing ${goQuote(text)}: ${reason}` }
}
