import type { Command } from './args.ts'
import { CLUSTER_COMMANDS } from './endpoint.ts'
import { GLOBAL_FLAGS, type Sorted, sortWords } from './flags.ts'
import { KEY_COMMANDS } from './keys.ts'
import { LEASE_COMMANDS } from './leases.ts'
import { SESSION_COMMANDS } from './lock-elect.ts'
import { MEMBER_COMMANDS } from './members.ts'
import { TXN_COMMANDS } from './txn.ts'
import { USER_COMMANDS } from './users.ts'

const COMMANDS: ReadonlyMap<string, Command> = new Map(
  Object.entries({
    ...KEY_COMMANDS,
    ...TXN_COMMANDS,
    ...LEASE_COMMANDS,
    ...MEMBER_COMMANDS,
    ...CLUSTER_COMMANDS,
    ...SESSION_COMMANDS,
    ...USER_COMMANDS,
  } satisfies Readonly<Record<string, Command>>),
)

/** Every command that is simulated: `put`, `lease grant`. */
const COMMAND_NAMES: readonly string[] = [...COMMANDS.keys()]

/** A command line with the command that it names. */
export interface CommandLine extends Sorted {
  readonly name: string
  readonly command: Command
}

/** What nobody means: the real program would only show its usage. */
export type CommandMistake =
  | { readonly kind: 'unknown-command'; readonly name: string; readonly known: readonly string[] }
  | {
      readonly kind: 'unknown-flag'
      readonly name: string
      readonly command: string
      readonly known: readonly string[]
    }
  | { readonly kind: 'flag-without-value'; readonly name: string }
  /** Only the simple form of answers is simulated. */
  | { readonly kind: 'other-format'; readonly name: string }

/**
 * Reads the words behind `etcdctl`.
 *
 * Departure: flags stand behind their command, as nearly everybody writes them.
 */
export function readCommandLine(words: readonly string[]): CommandLine | CommandMistake {
  const [first = '', second = ''] = words
  const name = COMMANDS.has(first) ? first : `${first} ${second}`.trim()
  const command = COMMANDS.get(name)
  if (command === undefined) {
    const family = COMMAND_NAMES.filter((known) => known.startsWith(`${first} `))
    return family.length > 0
      ? { kind: 'unknown-command', name, known: family }
      : { kind: 'unknown-command', name: first, known: COMMAND_NAMES }
  }
  const table = { ...command.flags, ...GLOBAL_FLAGS }
  const sorted = sortWords(words.slice(name.split(' ').length), table)
  if ('why' in sorted) {
    const { flag } = sorted
    if (sorted.why === 'without-value') return { kind: 'flag-without-value', name: flag }
    const known = Object.keys(table).map((one) => `--${one}`)
    return { kind: 'unknown-flag', name: flag, command: name, known }
  }
  const format = sorted.flags.get('write-out') ?? 'simple'
  if (format !== 'simple') return { kind: 'other-format', name: format }
  return { ...sorted, name, command }
}
