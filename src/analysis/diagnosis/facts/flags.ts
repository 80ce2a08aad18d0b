import { flagOfArgument, variableOf } from '../../../base/text/flag-variable.ts'
import type { EtcdService } from '../../../machine/init/etcd-service.ts'
import type { StartAction } from './facts.ts'

type CommandLine = Pick<StartAction, 'env' | 'args'>

/** Returns the value of `--flag=value`, `--flag value` or `--flag`, ignoring the environment. */
export function argumentValue({ args }: CommandLine, flag: string): string | undefined {
  const index = args.findLastIndex((arg) => flagOfArgument(arg) === flag)
  const [arg, next] = [args[index], args[index + 1]]
  if (arg === undefined) return undefined
  if (arg.includes('=')) return arg.slice(arg.indexOf('=') + 1)
  return next === undefined || next.startsWith('-') ? 'true' : next
}

/** Returns the value of a flag or of its environment variable, or undefined if neither is set. */
export const flagValue = (command: CommandLine, flag: string): string | undefined =>
  argumentValue(command, flag) ?? command.env[variableOf(flag)]

/** A `key: value` line of a configuration file. */
const FILE_SETTING = /^ *([a-z][\w-]*): +["']?([^\s"'#](?:[^"'#]*[^\s"'#])?)/

/** Returns the flag that each line of a configuration file sets, and its value. */
function listFileSettings(lines: readonly string[]) {
  let prefix = ''
  return lines.map((line) => {
    if (/^\w/.test(line))
      prefix = /^(peer-(?=transport-security)|discovery-(?=config))/.exec(line)?.[0] ?? ''
    const [, key, value = ''] = FILE_SETTING.exec(line) ?? []
    return key === undefined ? undefined : { flag: prefix + key, value }
  })
}

/**
 * Returns the path of a service's `--config-file`, if that exists. With such a file, etcd ignores all
 * other flags and environment variables.
 */
export function configFileOf(service: EtcdService): string | undefined {
  const path = flagValue(service, 'config-file') ?? ''
  return path in service.files ? path : undefined
}

/** Returns the settings of a service as a command line, even if they are in a configuration file. */
export function commandOfService(service: EtcdService): CommandLine {
  const text = service.files[configFileOf(service) ?? '']
  if (text === undefined) return { env: service.env, args: service.args }
  const settings = listFileSettings(text.split('\n')).filter((setting) => setting !== undefined)
  return { env: {}, args: settings.map(({ flag, value }) => `--${flag}=${value}`) }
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
