/** What `%` specifiers tell of a machine. */
export interface Specifiers {
  /** `%m`: 32 lowercase hexadecimal digits, as those of `%b`. */
  readonly machineId: string
  /** `%b`: another one at each power-on. */
  readonly bootId: string
  /** `%H`. */
  readonly hostname: string
  /** `%v`. */
  readonly kernel: string
}

/** The same on every machine, by letter. */
const FIXED: ReadonlyMap<string, string> = new Map([
  ['%', '%'],
  ['C', '/var/cache'],
  ['E', '/etc'],
  ['h', '/root'],
  ['L', '/var/log'],
  ['S', '/var/lib'],
  ['t', '/run'],
  ['T', '/tmp'],
  ['u', 'root'],
  ['V', '/var/tmp'],
])

/**
 * A text with its `%` specifiers resolved; undefined when one of them is none that systemd knows. Those
 * that say nothing of a cluster become empty.
 *
 * Source: systemd 252 (run), systemd.unit(5), Specifiers.
 */
export function resolveSpecifiers(
  text: string,
  unit: string,
  machine: Specifiers,
): string | undefined {
  const stem = unit.replace(/\.[a-z]+$/, '')
  const [prefix = '', instance = ''] = stem.split(/@(.*)/)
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
    ['i', instance],
    ['I', unescapeName(instance)],
    ['f', `/${unescapeName(instance || prefix).replace(/^\//, '')}`],
  ])
  let isKnown = true
  const resolved = text.replace(/%([A-Za-z0-9%])/g, (_, letter: string) => {
    if (!values.has(letter) && !/[aABdgGjJMoPqsUwW]/.test(letter)) isKnown = false
    return values.get(letter) ?? ''
  })
  return isKnown ? resolved : undefined
}

const unescapeName = (name: string): string =>
  name
    .replaceAll('-', '/')
    .replace(/\\x([0-9a-f]{2})/g, (_, code: string) =>
      String.fromCharCode(Number.parseInt(code, 16)),
    )

/** A path as the name of a unit has it. Source: systemd 252, systemd-escape(1), --path. */
export function escapePath(path: string): string {
  const parts = path.split('/').filter((part) => part !== '')
  if (parts.length === 0) return '-'
  return parts.map(escapePart).join('-').replace(/^\./, escapeCharacter)
}

const escapePart = (part: string): string => part.replace(/[^A-Za-z0-9:_.]/g, escapeCharacter)

const escapeCharacter = (character: string): string =>
  `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`
