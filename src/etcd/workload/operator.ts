// The parts of a workload that inspect the machines directly, as an operator would: starting the
// members that clients have added, and the final audit.

import { hostOf } from '../../base/address.ts'
import { isMajority } from '../../base/majority.ts'
import { seconds } from '../../base/time.ts'
import { clusterStatus, findNewestMember } from '../../sim/host/cluster-status.ts'
import type { ListedMember, MemberView } from '../../sim/host/member-view.ts'
import { parseRequestTarget } from '../../sim/network/request-url.ts'
import { AUDIT_KEYS, AUDIT_LEASE } from '../api/audit-data.ts'
import { withJoinFlags } from '../shared/member-flags.ts'
import { ABSENT_HOST, listAlarms } from './admin.ts'
import { type Call, type CallContext, type CallOptions, rpc } from './call.ts'
import type { WorkloadConfig } from './config.ts'
import { ALL_KEYS } from './kv.ts'
import { keysCall, readTree } from './v2.ts'

/** A machine, as the operator of a workload sees it. */
export interface Host {
  readonly name: string
  /** Its IP addresses and DNS names. */
  readonly addresses: readonly string[]
  readonly isOn: boolean
  /** True while a fault keeps the machine off or paused. */
  readonly isHeld: boolean
  /** Returns true if a fault that lasts for ever keeps the machine from its clients, or from that leader. */
  readonly isLostTo: (leader: string) => boolean
  /** True if the machine is up, and its etcd has exited since it booted. */
  readonly hasExited: boolean
  /** The arguments of its etcd service, if it has one. */
  readonly serviceArgs: readonly string[] | undefined
  readonly hasV3Api: boolean
  /** Undefined while etcd is not running. */
  readonly member: MemberView | undefined
}

/** A machine to boot or reboot, and the new arguments of its etcd service. */
export interface MemberStart {
  readonly machine: string
  readonly args: readonly string[]
}

const listMembers = (hosts: readonly Host[]) =>
  hosts.flatMap(({ member }) => (member ? { view: member } : []))

const isJoiner = ({ joiners }: WorkloadConfig, { name, serviceArgs }: Host): boolean =>
  serviceArgs !== undefined && joiners.some(({ machine }) => machine === name)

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
  const isStarting = (host: Host) =>
    isJoiner(config, host) &&
    (host.member ? host.member.role === 'initialized' : host.isOn && !host.hasExited)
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
  return joiners.flatMap(({ machine, peerUrl }) => {
    const host = hosts.find(({ name }) => name === machine)
    if (host?.serviceArgs === undefined || host.isHeld || host.member !== undefined) return []
    const isListed = listed.some((member) => member.peerUrl === peerUrl)
    return isListed ? { machine, args: withJoinFlags(host.serviceArgs, cluster) } : []
  })
}

/** A running member that follows the leader, or is the leader. */
export interface SettledMember {
  readonly machine: string
  readonly clientUrl: string
  readonly hasV3Api: boolean
  readonly view: MemberView
}

/** What keeps an audit from finishing. */
export interface AuditObstacle {
  /** A clause such as "m3 is a candidate in term 7 and follows no leader". */
  readonly text: string
  /** The machine on which etcd is not running, if that is the obstacle. */
  readonly stoppedOn?: string
}

/** Returns the audited members if all of them follow one leader, and otherwise the obstacle. */
export function listSettledMembers(
  config: WorkloadConfig,
  hosts: readonly Host[],
): readonly SettledMember[] | AuditObstacle {
  const status = clusterStatus(listMembers(hosts))
  const leader = status.leader?.view
  const leaderHost = hosts.find(({ member }) => leader && member === leader)
  const named = hosts.filter(({ name }) => config.auditedMachines?.includes(name) ?? true)
  const spared = named.filter(({ name, isLostTo }) => !isLostTo(leaderHost?.name ?? name))
  // If the faults affect every member, as a slow leader does, then all have to work in spite of them.
  const covered = spared.some(({ member }) => member) ? spared : named
  const listed = (leader ?? findNewestMember(listMembers(hosts))?.view)?.members ?? []
  const awaited = listed.flatMap((entry) => {
    const host = findHost(hosts, entry)
    return host && covered.includes(host) && shouldRun(config, host) ? { ...entry, host } : []
  })
  const candidates =
    awaited.length > 0 ? awaited.map(({ host }) => host) : covered.filter(({ isOn }) => isOn)
  if (leader === undefined || awaited.length === 0) {
    const stopped = candidates.find(({ member }) => member === undefined)
    const host = stopped ?? candidates[0]
    if (host === undefined) return { text: 'no member is running' }
    const running = listed.filter((entry) => findHost(hosts, entry)?.member).length
    const isMinority = stopped === undefined && running > 0 && !isMajority(running, listed.length)
    return isMinority
      ? { text: `etcd runs on only ${running} of its ${listed.length} members` }
      : describeState(host)
  }
  if (listed.length < config.minMembers - (named.length - covered.length))
    return { text: `the cluster has ${listed.length} of ${config.minMembers} members` }
  const settled: SettledMember[] = []
  for (const { host, clientUrl } of awaited) {
    const { name: machine, hasV3Api } = host
    const view = status.following.find(({ view }) => view === host.member)?.view
    if (view === undefined) return describeState(host)
    // Learners must also publish a client URL and catch up, although no request is sent to them.
    if (view.appliedIndex < leader.commitIndex - MAX_LAG)
      return {
        text: `${machine} has applied ${view.appliedIndex} of ${leader.commitIndex} entries`,
      }
    if (!parseRequestTarget(clientUrl))
      return { text: `${machine} has published no usable client URL` }
    settled.push({ machine, clientUrl, hasV3Api, view })
  }
  return settled
}

const findHost = (hosts: readonly Host[], { name, peerUrl }: ListedMember): Host | undefined =>
  hosts.find(({ member }) => member?.name === name) ??
  hosts.find((host) => host.addresses.includes(hostOf(peerUrl)) || host.name === name)

/** Returns false for a machine that stays off, and for a joiner that is never started. */
function shouldRun(config: WorkloadConfig, host: Host): boolean {
  if (isJoiner(config, host)) return host.isOn || !host.isHeld
  const isAdded = config.joiners.some(({ machine }) => machine === host.name)
  return isAdded ? host.member !== undefined || host.hasExited : host.isOn
}

function describeState({ name, member }: Host): AuditObstacle {
  if (member === undefined) return { text: `etcd is not running on ${name}`, stoppedOn: name }
  const { role, term, leader } = member
  if (role === 'leader') return { text: `${name} acts as a separate leader in term ${term}` }
  if (role === 'follower' || role === 'candidate' || role === 'pre-candidate')
    return { text: `${name} is a ${role} in term ${term} and follows ${leader || 'no leader'}` }
  return { text: `${name} is in the state "${role}"` }
}

/**
 * The number of entries by which a settled member may lag. Followers learn of a commit after the
 * leader, so they can be one entry behind at any moment.
 */
const MAX_LAG = 1

/** Returns the call that removes a learner which the clients have added without a machine, if one is left. */
export function removeAbsentLearner(members: readonly SettledMember[]): Call | undefined {
  const { view, clientUrl } = members.find(({ view }) => !view.isLearner) ?? {}
  const absent = view?.members.find(({ peerUrl }) => hostOf(peerUrl) === ABSENT_HOST)
  const id = absent && view?.detailsOf?.(absent)?.id
  if (id === undefined || clientUrl === undefined) return undefined
  const options = { endpoint: clientUrl, timeoutUs: seconds(1), isImmediate: true }
  return rpc('etcdserverpb.Cluster/MemberRemove', { id: BigInt(`0x${id}`).toString() }, options)
}

/**
 * Returns the calls that a voting member must serve at the end: a write, then reads of all state.
 * @param hasTtl If true, they include a TTL of 1 s, so that `ttl-expires` has something to check.
 */
export function auditCalls(
  { config, serial }: CallContext,
  { clientUrl, hasV3Api }: SettledMember,
  revision: number,
  hasTtl: boolean,
): readonly Call[] {
  const options: CallOptions = { endpoint: clientUrl, timeoutUs: seconds(1), isImmediate: true }
  const usesV2 = Object.keys(config.mix).some((feature) => feature.startsWith('v2'))
  const write = `value=v${serial}${hasTtl ? '&ttl=1' : ''}`
  const key = hasTtl ? AUDIT_KEYS.v2WithTtl : AUDIT_KEYS.v2
  const v2 = [
    keysCall('PUT', key, write, options),
    keysCall('GET', `${key}?quorum=true`, '', options),
    readTree(options),
  ]
  if (!hasV3Api) return v2
  return [
    ...(usesV2 ? v2 : []),
    rpc('etcdserverpb.KV/Put', { key: AUDIT_KEYS.v3, value: `v${serial}` }, options),
    ...(hasTtl ? [rpc('etcdserverpb.Lease/LeaseGrant', { id: AUDIT_LEASE, ttl: 1 }, options)] : []),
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
