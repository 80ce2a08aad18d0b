import type { StartAction } from './facts.ts'

/** Flag values by name, without leading dashes. Null removes a flag. */
export type EtcdFlags = Readonly<Record<string, string | null>>

type CommandLine = Pick<StartAction, 'env' | 'args'>

export const variableOf = (flag: string): string =>
  `ETCD_${flag.toUpperCase().replaceAll('-', '_')}`

/** Finds a flag that is written as `--flag=value`, `--flag value` or `--flag`. */
function findArgument(args: readonly string[], flag: string) {
  const index = args.findLastIndex((arg) => /^--?([^=]+)/.exec(arg)?.[1] === flag)
  const [arg, next] = [args[index], args[index + 1]]
  if (arg === undefined) return undefined
  if (arg.includes('=')) return { index, length: 1, value: arg.slice(arg.indexOf('=') + 1) }
  return next === undefined || next.startsWith('-')
    ? { index, length: 1, value: 'true' }
    : { index, length: 2, value: next }
}

/** Returns the value of a flag on the command line, ignoring the environment. */
export const argumentValue = ({ args }: CommandLine, flag: string): string | undefined =>
  findArgument(args, flag)?.value

/** Returns the value of a flag or of its environment variable, or undefined if neither is set. */
export const flagValue = (command: CommandLine, flag: string): string | undefined =>
  argumentValue(command, flag) ?? command.env[variableOf(flag)]

/**
 * Changes settings where they are made. If a setting is both a flag and a variable, which etcd
 * rejects, only the flag remains. Null also removes a positional argument of that name.
 */
export function withFlags<T extends CommandLine>(command: T, flags: EtcdFlags): T {
  const env = { ...command.env }
  let { args } = command
  for (const [flag, value] of Object.entries(flags)) {
    const found = findArgument(args, flag)
    const variable = variableOf(flag)
    if (found === undefined && value !== null && variable in env) {
      env[variable] = value
      continue
    }
    delete env[variable]
    const replacement = value === null ? [] : [`--${flag}=${value}`]
    if (found !== undefined) args = args.toSpliced(found.index, found.length, ...replacement)
    else args = value === null ? args.filter((arg) => arg !== flag) : [...args, ...replacement]
  }
  return { ...command, env, args }
}

/** One `name=url` entry of an `--initial-cluster` value. */
export interface ClusterEntry {
  readonly name: string
  readonly url: string
}

export const parseInitialCluster = (cluster: string): readonly ClusterEntry[] =>
  cluster === ''
    ? []
    : cluster.split(',').map((pair) => {
        const equals = pair.indexOf('=')
        return { name: pair.slice(0, Math.max(0, equals)), url: pair.slice(equals + 1) }
      })

export const formatInitialCluster = (entries: readonly ClusterEntry[]): string =>
  entries.map(({ name, url }) => `${name}=${url}`).join(',')
