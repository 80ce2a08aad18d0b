// The parser of command lines. Whatever needs to know what an etcdctl step does calls `readCommand`,
// so that it agrees with the simulated program about every spelling.

import type { EtcdVersion } from '../../base/version.ts'
import { type Command, isFlagSet } from './args.ts'
import { exitOk, exitWithError, type Task } from './command-step.ts'
import { DOWNGRADE_COMMANDS } from './downgrade.ts'
import { CLUSTER_COMMANDS } from './endpoint.ts'
import { GLOBAL_FLAGS, isSwitch, type ParsedFlags, parseEtcdctlFlags } from './flags.ts'
import { KEY_COMMANDS } from './keys.ts'
import { LEASE_COMMANDS } from './leases.ts'
import { SESSION_COMMANDS } from './lock-elect.ts'
import { MEMBER_COMMANDS } from './members.ts'
import { ETCDUTL_COMMANDS, SNAPSHOT_COMMANDS } from './snapshot.ts'
import { listTxnBranches, TXN_COMMANDS } from './txn.ts'
import { USER_COMMANDS } from './users.ts'
import { etcdctlProfileOf, isAvailable } from './versions.ts'

const ETCDCTL_COMMANDS = {
  ...KEY_COMMANDS,
  ...TXN_COMMANDS,
  ...LEASE_COMMANDS,
  ...MEMBER_COMMANDS,
  ...CLUSTER_COMMANDS,
  ...SESSION_COMMANDS,
  ...USER_COMMANDS,
  ...SNAPSHOT_COMMANDS,
  ...DOWNGRADE_COMMANDS,
}

export type CommandName = keyof typeof ETCDCTL_COMMANDS
export type Tool = 'etcdctl' | 'etcdutl'

/** The simulated commands of each tool, by names such as `put` and `lease grant`. */
export const TOOLS: Readonly<Record<Tool, ReadonlyMap<string, Command>>> = {
  etcdctl: new Map(Object.entries(ETCDCTL_COMMANDS)),
  etcdutl: new Map(Object.entries(ETCDUTL_COMMANDS)),
}

/** A parsed command line and the command that it selects. */
export interface CommandLine extends ParsedFlags {
  readonly name: CommandName
  readonly command: Command
}

/** A command as an action or an event holds it. `args` start with the name of the command. */
export interface WrittenCommand {
  readonly tool?: Tool | undefined
  readonly args: readonly string[]
}

/** What a command asks for. It has no name if it cannot be parsed. */
export type ParsedCommand = Omit<ParsedFlags, 'valueError'> & { readonly name?: CommandName }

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
 * Removes the next word of a command's name from `args`. Flags may precede it. The command is still
 * unknown, so a flag that is not a switch of its parent is taken to have a value.
 *
 * Source: github.com/spf13/cobra v1.6.1, command.go, stripFlags.
 */
function takeWord(args: string[], parent?: string): string | undefined {
  for (let at = 0; at < args.length && args[at] !== '--'; at += 1) {
    const arg = args[at] ?? ''
    if (/^[^-]/.test(arg)) return args.splice(at, 1)[0]
    const isBare =
      isSwitch(GLOBAL_FLAGS[arg.slice(2)]) || (parent === 'endpoint' && arg === '--cluster')
    if (/^-(-[^=]+|[^=])$/.test(arg) && !isBare) at += 1
  }
  return undefined
}

/**
 * Returns the arguments with the full name of the command first, ahead of any flags. Each word of
 * the name may be given as a prefix that is unambiguous in this version, as in `mem l`.
 *
 * Source: `EnablePrefixMatching` in etcdctl/ctlv3/ctl.go and etcdutl/ctl.go.
 */
export function withCommandFirst(
  args: readonly string[],
  version: EtcdVersion,
  tool: Tool = 'etcdctl',
): readonly string[] {
  const rest = [...args]
  const first = takeWord(rest)
  if (first === undefined) return args
  const names = [...TOOLS[tool].keys(), ...COMPETING_COMMANDS]
    .filter((name) => tool === 'etcdutl' || isAvailable(name, version))
    .map((name) => name.split(' '))
  const parents = names.map(([word = '']) => word)
  const parent = expandPrefix(first, parents)
  const children = names.flatMap(([word, ...others]) => (word === parent ? others : []))
  const second = TOOLS[tool].has(parent) ? undefined : takeWord(rest, parent)
  return [parent, ...(second === undefined ? [] : [expandPrefix(second, children)]), ...rest]
}

function parseCommand({ args, tool = 'etcdctl' }: WrittenCommand): CommandLine | CommandLineError {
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
  const flags = { ...command.flags, ...GLOBAL_FLAGS }
  const shortFlags = { ...command.shortFlags, w: 'write-out' }
  const parsed = parseEtcdctlFlags(args.slice(name.split(' ').length), { flags, shortFlags })
  if (!('reason' in parsed)) return { ...parsed, name: name as CommandName, command }
  if (parsed.reason === 'without-value') return { kind: 'flag-without-value', name: parsed.flag }
  const known = Object.keys(flags).map((flag) => `--${flag}`)
  return { kind: 'unknown-flag', name: parsed.flag, command: name, known }
}

/** Parses a command in order to run it, and therefore refuses what is not simulated. */
export function parseEtcdctlArgs(
  args: readonly string[],
  tool?: Tool,
): CommandLine | CommandLineError {
  const line = parseCommand({ args, tool })
  if ('kind' in line) return line
  if (line.name === 'watch' && args.includes('--')) return { kind: 'watch-program', name: '--' }
  const format = line.flags.get('write-out') ?? 'simple'
  return format === 'simple' ? line : { kind: 'other-format', name: format }
}

/** Returns what the command of an action or an event asks for. */
export function readCommand(written: WrittenCommand): ParsedCommand {
  const line = parseCommand(written)
  return 'kind' in line ? { positionals: [], flags: new Map() } : line
}

/** Returns the requests in a `txn`, those on success first, or else the command itself. */
export function listRequests(written: WrittenCommand & { readonly input: string }) {
  const line = readCommand(written)
  return line.name === 'txn' ? listTxnBranches(written.input).flat() : [line]
}

/** Returns true if a `get`, `del` or `watch` is for a range of keys. */
export const isKeyRange = (line: ParsedCommand): boolean =>
  line.positionals.length > 1 || isFlagSet(line, 'prefix') || isFlagSet(line, 'from-key')

/**
 * Returns the one spelling of a command that all its spellings share: the tool, the name, the
 * positional arguments, and the flags in the order of their tables.
 */
export function spellCommand({ tool = 'etcdctl', args }: WrittenCommand): readonly string[] {
  const line = parseCommand({ tool, args })
  if ('kind' in line) return [tool, ...args]
  const { name, positionals, command } = line
  const flags = Object.entries({ ...command.flags, ...GLOBAL_FLAGS }).flatMap(([flag, kind]) => {
    const value = line.flags.get(flag)
    if (value === undefined || (isSwitch(kind) && value === String(kind === 'switch-on'))) return []
    return isSwitch(kind) && value === 'true' ? `--${flag}` : `--${flag}=${value}`
  })
  const hasDash = positionals.some((arg) => /^-./s.test(arg))
  const rest = hasDash ? [...flags, '--', ...positionals] : [...positionals, ...flags]
  return [tool, ...name.split(' '), ...rest]
}

/**
 * Returns an exit task if this version of etcdctl lacks the command or one of its flags, or if
 * the value of a flag is invalid. Otherwise returns undefined.
 */
export function rejectUsage(
  { name, flags, valueError }: CommandLine,
  etcdVersion: EtcdVersion,
  tool: Tool = 'etcdctl',
): Task | undefined {
  const fail = (text: string, between: string): Task =>
    exitWithError(
      etcdctlProfileOf({ etcdVersion }).repeatsUsageErrors
        ? `${text}\n${between}\nError: ${text}`
        : text,
    )
  if (tool === 'etcdutl') return valueError === undefined ? undefined : exitWithError(valueError)
  const [parent = ''] = name.split(' ')
  if (!isAvailable(parent, etcdVersion))
    return fail(`unknown command "${parent}" for "etcdctl"`, "Run 'etcdctl --help' for usage.")
  const hasCommand = isAvailable(name, etcdVersion)
  const unknown = [...flags.keys()].find((flag) =>
    hasCommand ? !isAvailable(`${name} --${flag}`, etcdVersion) : !(flag in GLOBAL_FLAGS),
  )
  if (unknown !== undefined) return fail(`unknown flag: --${unknown}`, '')
  if (valueError !== undefined) return fail(valueError, '')
  // An unknown subcommand is not an error. Departure: the usage is abridged.
  return hasCommand ? undefined : exitOk(`USAGE:\n\tetcdctl ${parent} <subcommand> [flags]\n`)
}
