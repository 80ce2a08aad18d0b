/** What stands behind a flag: a text, or nothing but perhaps `=false`. */
export type FlagKind = 'text' | 'switch'

/** The flags of a command by their names. */
export type FlagTable = Readonly<Record<string, FlagKind>>

/** Flags of every command that mean something here. */
export const GLOBAL_FLAGS: FlagTable = {
  'command-timeout': 'text',
  endpoints: 'text',
  hex: 'switch',
  password: 'text',
  user: 'text',
  'write-out': 'text',
}

const SHORT: Readonly<Record<string, string>> = {
  i: 'interactive',
  l: 'listen',
  w: 'write-out',
}

/** Words of a command line, sorted out. */
export interface Sorted {
  /** What is no flag, in order. */
  readonly plain: readonly string[]
  /** The last value of each flag; `true` for a switch that is on. */
  readonly flags: ReadonlyMap<string, string>
}

/** A flag that is unknown, or has no value. */
export interface FlagMistake {
  readonly flag: string
  readonly why: 'unknown' | 'without-value'
}

/** Tells flags from the rest; behind `--` there are none. Source: github.com/spf13/pflag v1.0.1, flag.go. */
export function sortWords(words: readonly string[], table: FlagTable): Sorted | FlagMistake {
  const plain: string[] = []
  const flags = new Map<string, string>()
  for (let place = 0; place < words.length; place += 1) {
    const word = words[place] ?? ''
    if (word === '--') return { plain: [...plain, ...words.slice(place + 1)], flags }
    if (!word.startsWith('-') || word === '-') {
      plain.push(word)
      continue
    }
    const [, dashes = '', given = '', value] = /^(--?)([^=]*)(?:=(.*))?$/s.exec(word) ?? []
    const name = dashes === '--' ? given : (SHORT[given] ?? given)
    const kind = Object.hasOwn(table, name) ? table[name] : undefined
    if (kind === undefined) return { flag: `${dashes}${given}`, why: 'unknown' }
    if (kind === 'switch') flags.set(name, value ?? 'true')
    else if (value !== undefined) flags.set(name, value)
    else {
      place += 1
      const next = words[place]
      if (next === undefined) return { flag: `${dashes}${given}`, why: 'without-value' }
      flags.set(name, next)
    }
  }
  return { plain, flags }
}
