/** A `text` flag takes a value. A `switch` is boolean, with an optional `=false`. */
export type FlagKind = 'text' | 'switch'

export type FlagTable = Readonly<Record<string, FlagKind>>

/** The global flags that are simulated. */
export const GLOBAL_FLAGS: FlagTable = {
  cacert: 'text',
  cert: 'text',
  'command-timeout': 'text',
  endpoints: 'text',
  hex: 'switch',
  'insecure-skip-tls-verify': 'switch',
  'insecure-transport': 'switch',
  key: 'text',
  password: 'text',
  user: 'text',
  'write-out': 'text',
}

const SHORT_FLAGS: Readonly<Record<string, string>> = {
  i: 'interactive',
  l: 'listen',
  w: 'write-out',
}

export interface ParsedFlags {
  /** The positional arguments, in order. */
  readonly positionals: readonly string[]
  /** The last value of each flag; `true` for a switch without a value. */
  readonly flags: ReadonlyMap<string, string>
}

export interface FlagError {
  readonly flag: string
  readonly reason: 'unknown' | 'without-value'
}

/**
 * Separates flags from positional arguments. Everything after `--` is positional.
 *
 * Source: github.com/spf13/pflag v1.0.1, flag.go.
 */
export function parseEtcdctlFlags(
  args: readonly string[],
  table: FlagTable,
): ParsedFlags | FlagError {
  const positionals: string[] = []
  const flags = new Map<string, string>()
  for (let index = 0; index < args.length; index += 1) {
    const arg = args[index] ?? ''
    if (arg === '--') return { positionals: [...positionals, ...args.slice(index + 1)], flags }
    if (!arg.startsWith('-') || arg === '-') {
      positionals.push(arg)
      continue
    }
    const [, dashes = '', given = '', value] = /^(--?)([^=]*)(?:=(.*))?$/s.exec(arg) ?? []
    const name = dashes === '--' ? given : (SHORT_FLAGS[given] ?? given)
    const kind = Object.hasOwn(table, name) ? table[name] : undefined
    if (kind === undefined) return { flag: `${dashes}${given}`, reason: 'unknown' }
    if (kind === 'switch') flags.set(name, value ?? 'true')
    else if (value !== undefined) flags.set(name, value)
    else {
      index += 1
      const next = args[index]
      if (next === undefined) return { flag: `${dashes}${given}`, reason: 'without-value' }
      flags.set(name, next)
    }
  }
  return { positionals, flags }
}
