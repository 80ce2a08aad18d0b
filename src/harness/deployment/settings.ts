// Reads a member's settings, to lay out the cluster and to find their lines. Invalid values are
// passed on, because the simulated etcd validates them.

import {
  type ClusterEntry,
  fileKeyOf,
  listFileSettings,
} from '../../analysis/diagnosis/facts/flags.ts'
import { variableOf } from '../../base/text/flag-variable.ts'
import { ALL_FLAGS } from '../../etcd/server/options/flag-table.ts'
import { findDiscoveryConfig } from '../scenario/discovery-address.ts'
import type { Member, Word } from './deployment.ts'
import { findLine } from './importers/environment.ts'

type Launch = Pick<Member, 'args' | 'env'>

/** A setting, and how the file spells it: `--data-dir`, `ETCD_DATA_DIR` or `data-dir`. */
export interface Setting extends Word {
  readonly spelling: string
}

export const isReadByEtcd = (variable: string): boolean =>
  /^(ETCD_|(HTTPS?|NO)_PROXY$)/i.test(variable)

/** Returns the flag of an argument, or undefined if it is a value. */
const flagOf = ({ text }: Word): string | undefined => /^--?([a-z][\w-]*)(?:=|$)/.exec(text)?.[1]

function findFlag({ args }: Launch, flag: string): Setting | undefined {
  const index = args.findLastIndex((arg) => flagOf(arg) === flag)
  const arg = args[index]
  if (arg === undefined) return undefined
  const isSwitch = ALL_FLAGS.get(flag)?.type.kind === 'switch'
  const text = /=(.*)/s.exec(arg.text)?.[1] ?? (isSwitch ? 'true' : args[index + 1]?.text) ?? ''
  return { text, at: arg.at, spelling: `--${flag}` }
}

function findVariable({ env }: Launch, flag: string): Setting | undefined {
  const spelling = variableOf(flag)
  const word = env.get(spelling)
  return word === undefined || word.text === '' ? undefined : { ...word, spelling }
}

export const findConfigPath = (launch: Launch): Setting | undefined =>
  findFlag(launch, 'config-file') ?? findVariable(launch, 'config-file')

/** Returns a setting from the configuration file if there is one, as etcd does, and otherwise from a flag or variable. */
export function getSetting(member: Member, flag: string): Setting | undefined {
  if (member.configFile === null) return findFlag(member, flag) ?? findVariable(member, flag)
  const { source } = member.configFile
  const isDiscovery = flag === 'discovery-token' || flag === 'discovery-endpoints'
  const discovery = isDiscovery ? findDiscoveryConfig(source.text) : undefined
  const sectionAt = discovery && findLine(source, (line) => line.includes('discovery-config'))
  if (discovery && sectionAt) {
    const text = flag === 'discovery-token' ? discovery.token : discovery.endpoint
    return { text, at: sectionAt, spelling: 'discovery-config' }
  }
  const { section, key } = fileKeyOf(flag)
  if (section !== null) {
    const settings = listFileSettings(source.text.split('\n'))
    const index = settings.findLastIndex((setting) => setting?.flag === flag)
    const text = settings[index]?.value
    return text === undefined ? undefined : { text, at: { source, line: index + 1 }, spelling: key }
  }
  const pattern = new RegExp(`^\\s*["']?${flag}["']?\\s*:\\s*["']?([^"'#]*)`)
  const at = findLine(source, (line) => pattern.test(line))
  const text = at && pattern.exec(source.text.split('\n')[at.line - 1] ?? '')?.[1]?.trim()
  return at && text ? { text, at, spelling: flag } : undefined
}

export const listUrls = (member: Member, flag: string): readonly string[] =>
  getSetting(member, flag)
    ?.text.split(',')
    .map((url) => url.trim()) ?? []

/** Returns the well-formed entries of `--initial-cluster`. */
export const listInitialCluster = (member: Member): readonly ClusterEntry[] =>
  listUrls(member, 'initial-cluster').flatMap((entry) => {
    const [, name, url] = /^([^=]+)=(https?:\/\/[\w.-]+:\d+)\/?$/.exec(entry) ?? []
    return name === undefined || url === undefined ? [] : { name, url }
  })

/** Whether `--initial-cluster` lists other members, without which the member has no quorum. */
export const needsPeers = (member: Member): boolean =>
  new Set(listInitialCluster(member).map(({ name }) => name)).size > 1

/** Returns the absolute path of the data directory, or undefined if the working directory is needed but unknown. */
export function resolveDataDir(member: Member): string | undefined {
  const name = getSetting(member, 'name')?.text ?? 'default'
  const path = getSetting(member, 'data-dir')?.text ?? `${name}.etcd`
  if (path.startsWith('/')) return path
  return member.workingDir?.replace(/\/?$/, () => `/${path.replace(/^\.(\/|$)/, '')}`)
}

export const isInDirectory = (path: string, directory: string): boolean =>
  `${path}/`.startsWith(`${directory.replace(/\/$/, '')}/`)

/** Returns etcdctl's flags for reaching a member from its own machine. */
export function listConnectionFlags(member: Member): readonly string[] {
  const [url = 'http://127.0.0.1:2379'] = listUrls(member, 'listen-client-urls')
  const endpoint = `--endpoints=${url.replace('0.0.0.0', '127.0.0.1')}`
  if (!url.startsWith('https:')) return [endpoint]
  // The simulation assumes that certificates are valid, so any name will do.
  return [endpoint, '--cacert=ca.crt', '--cert=client.crt', '--key=client.key']
}

/** Whether a member's data outlives its container. Undefined if that depends on an unknown working directory. */
export function keepsData(member: Member): boolean | undefined {
  if (member.volumes === null || member.volumes.length === 0) return member.volumes === null
  const path = resolveDataDir(member)
  return path === undefined
    ? undefined
    : member.volumes.some((volume) => isInDirectory(path, volume))
}
