// Rewrites the settings of an etcd so that it joins an existing cluster, as an operator edits a unit
// after `etcdctl member add`. It works on the options of the process, so it does not matter whether
// they came from flags, variables, a configuration file or user-data.

import { hostPortOf } from '../../base/address.ts'
import { goQuote } from '../../base/go/quote.ts'
import { parseGoYaml } from '../../base/go/yaml-parse.ts'
import type { YamlValue } from '../../base/go/yaml-v1-scalar.ts'
import { decodeYamlDocument } from '../../base/go/yaml-value.ts'
import { flagOfArgument, flagOfVariable, readSetting } from '../../base/text/flag-variable.ts'
import { type EtcdVersion, hasV3Api } from '../../base/version.ts'
import {
  type InitialMember,
  isBootstrapSetting,
  withJoinFlags,
} from '../../etcd/shared/member-flags.ts'
import type { StartOptions } from '../../sim/host/process.ts'

/**
 * @param cluster The member list. For etcd 3.x it includes the new member, and for etcd 0.4 it does
 *   not.
 */
export function withJoinSettings(
  options: StartOptions,
  cluster: readonly InitialMember[],
  etcdVersion: EtcdVersion,
): StartOptions {
  if (!hasV3Api(etcdVersion)) {
    // Only `-peers` has to change: etcd 0.4 tries its discovery URL first, if it has one, and then
    // falls back to its peers.
    const peers = cluster.map(({ peerUrl }) => hostPortOf(peerUrl))
    const args = options.args.filter((arg) => !/^--?peers=/.test(arg))
    return { ...options, args: [...args, `-peers=${peers.join()}`] }
  }
  const env = [...options.env].filter(
    ([name]) => !(name.startsWith('ETCD_') && isBootstrapSetting(flagOfVariable(name))),
  )
  const rewritten = { ...options, args: withJoinFlags(options.args, cluster), env: new Map(env) }
  const path = findConfigFile(options)
  const text = options.files?.get(path)
  if (text === undefined) return rewritten
  return { ...rewritten, files: new Map(options.files).set(path, withJoinKeys(text, cluster)) }
}

/**
 * Returns the path of etcd's configuration file, or '' if there is none. With such a file, etcd
 * ignores its other flags. If `--config-file` is repeated, the last one counts.
 */
function findConfigFile({ args, env }: StartOptions): string {
  return readSetting('config-file', args, env) ?? ''
}

/** Replaces the bootstrap keys of a configuration file. An invalid file is unchanged, so etcd reports its error. */
function withJoinKeys(text: string, cluster: readonly InitialMember[]): string {
  const document = parseGoYaml(text, 'v3')
  const decoded = document.kind === 'failed' ? document : decodeYamlDocument(document)
  if (decoded.kind === 'failed' || decoded.value.kind !== 'map') return text
  const entries = new Map(
    [...decoded.value.entries].filter(([key]) => !isBootstrapSetting(key.toLowerCase())),
  )
  for (const flag of withJoinFlags([], cluster))
    entries.set(flagOfArgument(flag), { kind: 'string', value: flag.slice(flag.indexOf('=') + 1) })
  return toFlowYaml({ kind: 'map', entries })
}

/** Writes a value as YAML that etcd decodes to the same value. */
function toFlowYaml(value: YamlValue): string {
  switch (value.kind) {
    case 'map':
      return `{${[...value.entries].map(([key, one]) => `${goQuote(key)}: ${toFlowYaml(one)}`).join()}}`
    case 'list':
      return `[${value.items.map(toFlowYaml).join()}]`
    case 'string':
      return goQuote(value.value)
    case 'float':
      return String(value.value).replace('Infinity', '.inf').replace('NaN', '.nan')
    default:
      return JSON.stringify('value' in value ? value.value : null)
  }
}
