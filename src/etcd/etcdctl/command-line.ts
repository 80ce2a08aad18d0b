import type { EtcdVersion } from '../../base/version.ts'
import type { Command } from './args.ts'
import { exitOk, exitWithError, type Task } from './command-step.ts'
import { DOWNGRADE_COMMANDS } from './downgrade.ts'
import { CLUSTER_COMMANDS } from './endpoint.ts'
import { GLOBAL_FLAGS, type ParsedFlags, parseEtcdctlFlags } from './flags.ts'
import { KEY_COMMANDS } from './keys.ts'
import { LEASE_COMMANDS } from './leases.ts'
import { SESSION_COMMANDS } from './lock-elect.ts'
import { MEMBER_COMMANDS } from './members.ts'
import { ETCDUTL_COMMANDS, SNAPSHOT_COMMANDS } from './snapshot.ts'
import { TXN_COMMANDS } from './txn.ts'
import { USER_COMMANDS } from './users.ts'
import { etcdctlProfileOf, isAvailable } from './versions.ts'

const ETCDCTL_COMMANDS: ReadonlyMap<string, Command> = new Map(
  Object.entries({
    ...KEY_COMMANDS,
    ...TXN_COMMANDS,
    ...LEASE_COMMANDS,
    ...MEMBER_COMMANDS,
    ...CLUSTER_COMMANDS,
    ...SESSION_COMMANDS,
    ...USER_COMMANDS,
    ...SNAPSHOT_COMMANDS,
    ...DOWNGRADE_COMMANDS,
  } satisfies Readonly<Record<string, Command>>),
)

/** The simulated commands of each tool, by names such as `put` and `lease grant`. */
const TOOLS = { etcdctl: ETCDCTL_COMMANDS, etcdutl: new Map(Object.entries(ETCDUTL_COMMANDS)) }

/** A parsed command line and the command that it selects. */
export interface CommandLine extends ParsedFlags {
  readonly name: string
  readonly command: Command
}

/** A command line that cannot be run. Real etcdctl would mostly just print its usage. */
export type CommandLineError =
  | { readonly kind: 'unknown-command'; readonly name: string; readonly known: readonly string[] }
  | {
      readonly kind: 'unknown-flag'
      readonly name: string
      readonly command: string
      readonly known: readonly string[]
    }
  | { readonly kind: 'flag-without-value'; readonly name: string }
  /** Only `--write-out=simple` is simulated. */
  | { readonly kind: 'other-format'; readonly name: string }
  /** `watch KEY -- PROGRAM`, which runs a program for each event, is not simulated. */
  | { readonly kind: 'watch-program'; readonly name: '--' }

/** The commands that are not simulated, but make a prefix of a simulated one ambiguous. */
const COMPETING_COMMANDS = ['check', 'completion', 'make-mirror']

/** Returns the only word that starts with `prefix`, or else `prefix` itself. */
function expandPrefix(prefix: string, words: readonly string[]): string {
  const [match = prefix, ...others] = new Set(words.filter((word) => word.startsWith(prefix)))
  return prefix !== '' && others.length === 0 ? match : prefix
}

/**
 * Returns the arguments with the full name of the command first, ahead of any global flags. Each
 * word of the name may be given as a prefix that is unambiguous in this version, as in `mem l`.
 *
 * Source: `EnablePrefixMatching` in etcdctl/ctlv3/ctl.go and etcdutl/ctl.go.
 */
export function withCommandFirst(
  args: readonly string[],
  version: EtcdVersion,
  tool: keyof typeof TOOLS = 'etcdctl',
): readonly string[] {
  let at = 0
  while (args[at]?.startsWith('-') === true) {
    const flag = args[at] ?? ''
    at += flag === '-w' || GLOBAL_FLAGS[flag.slice(2)] === 'text' ? 2 : 1
  }
  const [first, second] = args.slice(at)
  if (first === undefined) return args
  const names = [...TOOLS[tool].keys(), ...COMPETING_COMMANDS]
    .filter((name) => tool === 'etcdutl' || isAvailable(name, version))
    .map((name) => name.split(' '))
  const parents = names.map(([word = '']) => word)
  const parent = expandPrefix(first, parents)
  const children = names.flatMap(([word, ...rest]) => (word === parent ? rest : []))
  const isOneWord = TOOLS[tool].has(parent) || second === undefined
  const words = isOneWord ? [parent] : [parent, expandPrefix(second, children)]
  return [...words, ...args.slice(0, at), ...args.slice(at + words.length)]
}

/** Parses the arguments of `etcdctl` or `etcdutl`, which must start with the command name. */
export function parseEtcdctlArgs(
  args: readonly string[],
  tool: keyof typeof TOOLS = 'etcdctl',
): CommandLine | CommandLineError {
  const commands = TOOLS[tool]
  const [first = '', second = ''] = args
  const name = commands.has(first) ? first : `${first} ${second}`.trim()
  const command = commands.get(name)
  if (command === undefined) {
    const names = [...commands.keys()]
    const subcommands = names.filter((known) => known.startsWith(`${first} `))
    return subcommands.length > 0
      ? { kind: 'unknown-command', name, known: subcommands }
      : { kind: 'unknown-command', name: first, known: names }
  }
  const table = { ...command.flags, ...GLOBAL_FLAGS }
  const parsed = parseEtcdctlFlags(args.slice(name.split(' ').length), table)
  if ('reason' in parsed) {
    const { flag } = parsed
    if (parsed.reason === 'without-value') return { kind: 'flag-without-value', name: flag }
    const known = Object.keys(table).map((flagName) => `--${flagName}`)
    return { kind: 'unknown-flag', name: flag, command: name, known }
  }
  if (name === 'watch' && args.includes('--')) return { kind: 'watch-program', name: '--' }
  const format = parsed.flags.get('write-out') ?? 'simple'
  if (format !== 'simple') return { kind: 'other-format', name: format }
  return { ...parsed, name, command }
}

/**
 * Returns an exit task if this version of etcdctl lacks the command or one of its flags, and
 * otherwise undefined.
 */
export function rejectUnavailable(
  { name, flags }: CommandLine,
  etcdVersion: EtcdVersion,
): Task | undefined {
  const fail = (text: string, between: string): Task =>
    exitWithError(
      etcdctlProfileOf({ etcdVersion }).repeatsUsageErrors
        ? `${text}\n${between}\nError: ${text}`
        : text,
    )
  const [parent = ''] = name.split(' ')
  if (!isAvailable(parent, etcdVersion))
    return fail(`unknown command "${parent}" for "etcdctl"`, "Run 'etcdctl --help' for usage.")
  const hasCommand = isAvailable(name, etcdVersion)
  const unknown = [...flags.keys()].find((flag) =>
    hasCommand ? !isAvailable(`${name} --${flag}`, etcdVersion) : !(flag in GLOBAL_FLAGS),
  )
  if (unknown !== undefined) return fail(`unknown flag: --${unknown}`, '')
  // An unknown subcommand is not an error. Departure: the usage is abridged.
  return hasCommand ? undefined : exitOk(`USAGE:\n\tetcdctl ${parent} <subcommand> [flags]\n`)
}
