// The sandbox is a scenario that is generated from its name, such as `sandbox:3.6:5`. Everything
// that the user does in it is a `Fault`, so the page's URL encodes the whole session. This file
// builds the sandbox's names and command lines. `sandbox-members.ts` completes membership changes,
// and `regression.ts` adds assertions when a session is saved.

import { shellQuote } from '../../base/text/shell-quote.ts'
import {
  capabilitiesOf,
  DEFAULT_ETCD_VERSION,
  type EtcdVersion,
  hasV3Api,
  parseEtcdVersion,
} from '../../base/version.ts'
import type { Fault } from './fault.ts'
import type { RunSpec } from './run-spec.ts'

export interface Sandbox {
  readonly version: EtcdVersion
  /** The number of members at the start. */
  readonly size: number
}

export const SANDBOX_SIZES = [1, 2, 3, 4, 5, 6, 7]

export const formatSandboxName = ({ version, size }: Sandbox): string =>
  `sandbox:${version}:${size}`

/** Parses `sandbox` or a result of `formatSandboxName`. Returns undefined for any other name. */
export function parseSandboxName(name: string): Sandbox | undefined {
  const match = /^sandbox(?::(\d\.\d):(\d))?$/.exec(name)
  if (match === null) return undefined
  const version = parseEtcdVersion(match[1] ?? DEFAULT_ETCD_VERSION)
  const size = Number(match[2] ?? 3)
  return version === undefined || !SANDBOX_SIZES.includes(size) ? undefined : { version, size }
}

/**
 * Returns the size and version of the sandbox that `RunSpec.scenarioName` names. Returns undefined
 * for any other scenario, including a file that is named like a sandbox.
 */
export const sandboxOf = ({ scenarioName, file }: RunSpec): Sandbox | undefined =>
  file === undefined ? parseSandboxName(scenarioName) : undefined

/**
 * Returns the sandbox's scenario file. The scenario runs until etcd accepts membership changes,
 * which is five seconds after the members have connected.
 */
export const formatSandboxScenario = ({ version, size }: Sandbox): string => `title: Sandbox
description: A cluster of your own. Write keys, change the membership and inject faults.
etcd-version: "${version}"
cluster: ${size}
duration: 15s
`

/** The address that `cluster` gives to the machine `m1`, `m2` and so on. */
export const sandboxAddressOf = (machine: string): string => `10.10.10.${machine.slice(1)}`

export const peerUrlOf = (machine: string, version: EtcdVersion): string =>
  `http://${sandboxAddressOf(machine)}:${capabilitiesOf(version).peerPort}`

export interface KeyRequest {
  readonly operation: 'put' | 'get' | 'del'
  readonly key: string
  /** Used only by `put`. */
  readonly value: string
}

/** Returns the command line that sends a request to the member on `machine`. */
export function formatKeyCommand(
  { operation, key, value }: KeyRequest,
  machine: string,
  version: EtcdVersion,
): string {
  if (hasV3Api(version)) {
    const args = operation === 'put' ? [key, value] : [key]
    const separator = args.some((arg) => arg.startsWith('-')) ? ['--'] : []
    return ['etcdctl', operation, ...separator, ...args.map(shellQuote)].join(' ')
  }
  const path = key.replace(/^\//, '').split('/').map(encodeURIComponent).join('/')
  const url = `${sandboxAddressOf(machine)}:${capabilitiesOf(version).clientPort}/v2/keys/${path}`
  const data = shellQuote(encodeURIComponent(value))
  const flags = { put: ` -XPUT -d value=${data}`, get: '', del: ' -XDELETE' }[operation]
  return `curl -L ${shellQuote(url)}${flags}`
}

/**
 * Splits the target of a membership change into the machine to add or remove (`member`) and the
 * machine that receives the request (`via`).
 */
export function parseMemberTarget(target: string): { member: string; via: string } {
  const [member = '', via = ''] = target.split('~')
  return { member, via }
}

/**
 * Returns the command line of a membership change. Returns undefined for adding an etcd 0.4 member,
 * which joins without a command.
 */
export function formatMemberCommand(
  { action, target }: Fault,
  version: EtcdVersion,
): string | undefined {
  const { member, via } = parseMemberTarget(target)
  if (hasV3Api(version)) {
    return action === 'add-member'
      ? `etcdctl member add ${member} --peer-urls=${peerUrlOf(member, version)}`
      : `etcdctl member remove $${member}`
  }
  if (action === 'add-member') return undefined
  return `curl -L ${peerUrlOf(via, version)}/v2/admin/machines/${member} -XDELETE`
}
