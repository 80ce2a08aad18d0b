// The parts of a workload that inspect the machines directly, as an operator would: starting the
// members that clients have added, and the final audit.

import { hostOf } from '../../base/address.ts'
import { seconds } from '../../base/time.ts'
import { clusterStatus, findNewestMember } from '../../sim/host/cluster-status.ts'
import type { ListedMember, MemberView } from '../../sim/host/member-view.ts'
import { withJoinFlags } from '../shared/member-flags.ts'
import { listAlarms } from './admin.ts'
import { type Call, type CallContext, type CallOptions, rpc } from './call.ts'
import type { WorkloadConfig } from './config.ts'
import { ALL_KEYS } from './kv.ts'
import { keysCall, readTree } from './v2.ts'

/** A machine, as the operator of a workload sees it. */
export interface Host {
  readonly name: string
  readonly ip: string
  readonly isOn: boolean
  readonly hasV3Api: boolean
  /** Undefined while etcd is not running. */
  readonly member: MemberView | undefined
}

/** The command that starts etcd on a machine. */
export interface MemberStart {
  readonly machine: string
  readonly args: readonly string[]
}

const listMembers = (hosts: readonly Host[]) =>
  hosts.flatMap(({ member }) => (member ? { view: member } : []))

/**
 * Returns the command for the next joiner, unless one is still starting. Two members that start
 * together wait for each other's version, before 3.6 for ever.
 *
 * @param round - Counts the operator's rounds. The joiners take turns, so that one that keeps failing
 *   does not hold up the others.
 */
export function nextJoinerStart(
  config: WorkloadConfig,
  hosts: readonly Host[],
  round: number,
): MemberStart | undefined {
  const isStarting = ({ name, member }: Host) =>
    member?.role === 'initialized' && config.joiners.some(({ machine }) => machine === name)
  const starts = hosts.some(isStarting) ? [] : listJoinerStarts(config, hosts)
  return starts.length === 0 ? undefined : starts[round % starts.length]
}

/** Returns the commands for the joiners that are in the member list but not running. */
function listJoinerStarts(
  { joiners }: WorkloadConfig,
  hosts: readonly Host[],
): readonly MemberStart[] {
  const listed = findNewestMember(listMembers(hosts))?.view.members ?? []
  const nameOf = ({ name, peerUrl }: ListedMember) =>
    joiners.find((joiner) => joiner.peerUrl === peerUrl)?.machine ?? name
  const cluster = listed.map((member) => ({ ...member, name: nameOf(member) }))
  return joiners.flatMap(({ machine, peerUrl, args }) => {
    const isIdle = hosts.some(
      ({ name, isOn, member }) => name === machine && isOn && member === undefined,
    )
    if (args === null || !isIdle || !listed.some((member) => member.peerUrl === peerUrl)) return []
    return [{ machine, args: withJoinFlags(args, cluster) }]
  })
}

/** A running member that follows the leader, or is the leader. */
export interface SettledMember {
  readonly clientUrl: string
  readonly hasV3Api: boolean
  readonly view: MemberView
}

/**
 * Returns the members if all of them agree on a leader, and otherwise undefined. Ignores members
 * whose machine is off and joiners that are never started.
 */
export function listSettledMembers(
  config: WorkloadConfig,
  hosts: readonly Host[],
): readonly SettledMember[] | undefined {
  const status = clusterStatus(listMembers(hosts))
  const leader = status.leader?.view
  if (leader === undefined || leader.members.length < config.minMembers) return undefined
  const settled: SettledMember[] = []
  for (const { name, peerUrl, clientUrl } of leader.members) {
    const host = hosts.find(({ ip, member }) => ip === hostOf(peerUrl) || member?.name === name)
    const isAbsent = config.joiners.some(
      (joiner) => joiner.peerUrl === peerUrl && joiner.args === null,
    )
    if (host?.isOn === false || isAbsent) continue
    const view = status.following.find(({ view }) => view === host?.member)?.view
    if (host === undefined || view === undefined) return undefined
    // Wait until this member has published its client URL and caught up. Learners must do so too,
    // although they are not audited.
    if (clientUrl === '' || view.appliedIndex < leader.commitIndex - MAX_LAG) return undefined
    settled.push({ clientUrl, hasV3Api: host.hasV3Api, view })
  }
  return settled
}

/**
 * The number of entries by which a settled member may lag. Followers learn of a commit after the
 * leader, so they can be one entry behind at any moment.
 */
const MAX_LAG = 1

/** Returns the calls that a voting member must serve at the end: a write, then reads of all state. */
export function auditCalls(
  { config, serial }: CallContext,
  { clientUrl, hasV3Api }: SettledMember,
  revision: number,
): readonly Call[] {
  const options: CallOptions = { endpoint: clientUrl, timeoutUs: seconds(1), isImmediate: true }
  const usesV2 = Object.keys(config.mix).some((feature) => feature.startsWith('v2'))
  const v2 = [keysCall('PUT', '/k/audit', `value=v${serial}`, options), readTree(options)]
  if (!hasV3Api) return v2
  return [
    ...(usesV2 ? v2 : []),
    rpc('etcdserverpb.KV/Put', { key: 'k/audit', value: `v${serial}` }, options),
    rpc('etcdserverpb.KV/Range', ALL_KEYS, options),
    rpc('etcdserverpb.Maintenance/HashKV', { revision }, options),
    rpc('etcdserverpb.Lease/LeaseLeases', {}, options),
    rpc('etcdserverpb.Cluster/MemberList', {}, options),
    ...(config.mix.alarm ? [listAlarms(options)] : []),
    ...(config.mix.auth
      ? [
          rpc('etcdserverpb.Auth/UserList', {}, options),
          rpc('etcdserverpb.Auth/RoleList', {}, options),
        ]
      : []),
  ]
}
