import { decodeHex, formatHexByte } from '../../base/text/bytes.ts'

/** The machine-specific values of `%` specifiers. */
export interface Specifiers {
  /** `%m`: 32 lowercase hexadecimal digits. */
  readonly machineId: string
  /** `%b`: 32 lowercase hexadecimal digits, different for each boot. */
  readonly bootId: string
  /** `%H`. */
  readonly hostname: string
  /** `%v`: the kernel release. */
  readonly kernel: string
}

/** Specifiers with the same value on every machine. */
const FIXED: ReadonlyMap<string, string> = new Map([
  ['%', '%'],
  ['C', '/var/cache'],
  ['E', '/etc'],
  ['g', 'root'],
  ['G', '0'],
  ['h', '/root'],
  ['L', '/var/log'],
  ['S', '/var/lib'],
  ['t', '/run'],
  ['T', '/tmp'],
  ['u', 'root'],
  ['U', '0'],
  ['V', '/var/tmp'],
])

/** The letters of the specifiers that are valid, but not simulated. */
export const EMPTY_SPECIFIERS = 'aABdMoqswW'

/**
 * Expands `%` specifiers. Valid ones that are not simulated expand to the empty string. Returns
 * undefined if a specifier is unknown to systemd.
 *
 * Source: systemd 252, systemd.unit(5), "Specifiers".
 */
export function resolveSpecifiers(
  text: string,
  unit: string,
  machine: Specifiers,
): string | undefined {
  const stem = unit.replace(/\.[a-z]+$/, '')
  const [prefix = '', instance = ''] = stem.split(/@(.*)/)
  const lastPart = prefix.slice(prefix.lastIndexOf('-') + 1)
  const values = new Map([
    ...FIXED,
    ['m', machine.machineId],
    ['b', machine.bootId],
    ['H', machine.hostname],
    ['l', machine.hostname.replace(/\..*/, '')],
    ['v', machine.kernel],
    ['n', unit],
    ['N', stem],
    ['p', prefix],
    ['P', unescapeName(prefix)],
    ['j', lastPart],
    ['J', unescapeName(lastPart)],
    ['i', instance],
    ['I', unescapeName(instance)],
    ['f', `/${unescapeName(instance || prefix).replace(/^\//, '')}`],
  ])
  let isKnown = true
  const resolved = text.replace(/%([A-Za-z0-9%])/g, (_, letter: string) => {
    if (!values.has(letter) && !EMPTY_SPECIFIERS.includes(letter)) isKnown = false
    return values.get(letter) ?? ''
  })
  return isKnown ? resolved : undefined
}

const unescapeName = (name: string): string =>
  name.replaceAll('-', '/').replace(/\\x([0-9a-f]{2})/g, (_, code: string) => decodeHex(code))

/** Escapes a path for use in a unit name, like `systemd-escape --path`. */
export function escapePath(path: string): string {
  const parts = path.split('/').filter((part) => part !== '')
  if (parts.length === 0) return '-'
  return parts.map(escapePart).join('-').replace(/^\./, escapeCharacter)
}

const escapePart = (part: string): string => part.replace(/[^A-Za-z0-9:_.]/g, escapeCharacter)

const escapeCharacter = (character: string): string => `\\x${formatHexByte(character)}`
