// The progress that clients can expect: their calls end, their keys and leases expire, and they get a free lock.

import { formatLeaseId } from '../../../base/text/hex-id.ts'
import { seconds } from '../../../base/time.ts'
import { type Route, routeOf } from '../../../etcd/api/route.ts'
import { monotonicAt, wallClockAt } from '../../../sim/kernel/clock.ts'
import { memberKey } from '../running-members.ts'
import { findHolder } from '../v3/lock.ts'
import { type Call, LOCK_HANDED_OVER, requestOf, type Waiter } from '../v3/state.ts'
import type { LivenessInvariant } from './obligation.ts'
import type { Sample, SteadyMember } from './sample.ts'

/** A run that could end waits for an expiry that is due this soon. */
const SOON_US = seconds(2)

const shadowOf = ({ v3 }: Sample, { machine, view }: SteadyMember) =>
  v3.shadows.get(memberKey(machine, view.id ?? ''))

/** Returns the v2 key and the lease that expire first, each with the time left on the leader's clock. */
function listNextExpiries(sample: Sample, member: SteadyMember) {
  const { world, now } = sample
  const { machine, view } = member
  const clock = world.clockOf(machine)
  const keys = (view.nextExpiry ? [view.nextExpiry] : []).map(({ path, expirationUs }) => ({
    key: `${path} ${expirationUs}`,
    due: `delete the key ${path}`,
    data: { keys: [path] },
    leftUs: expirationUs - wallClockAt(clock, now, world.worldConfig.startUs),
  }))
  // These deadlines come from the model of the v3 API, and not from the member's own timers.
  const timers = [...(shadowOf(sample, member)?.timers ?? [])]
  const first = timers.sort(([, a], [, b]) => a.latestUs - b.latestUs).slice(0, 1)
  const leases = first.map(([id, { latestUs }]) => ({
    key: `${id} ${latestUs}`,
    due: `revoke the lease ${formatLeaseId(id)}`,
    leftUs: latestUs - monotonicAt(clock, now),
  }))
  // A CORRUPT alarm refuses every revocation. `kv-matches-model` notices a refusal without that alarm.
  return view.alarms?.includes('CORRUPT') ? keys : [...keys, ...leases]
}

export const ttlExpires: LivenessInvariant = {
  name: 'ttl-expires',
  label: 'a key outlives its TTL',
  description:
    'A leader that is connected to a majority deletes the keys and leases whose TTL has elapsed.',
  unit: 'waits',
  listObligations: (sample) =>
    sample.leaders.flatMap((member) => {
      const near = listNextExpiries(sample, member).filter(({ leftUs }) => leftUs <= SOON_US)
      if (near.length === 0 || !sample.asWorkingLeader(member)) return []
      const because = 'its TTL has elapsed, and the leader is connected to a majority'
      return near.map(({ leftUs, ...expiry }) => ({
        ...expiry,
        member,
        because,
        isAhead: leftUs > 0,
      }))
    }),
}

/** Returns true for the calls that neither stream nor wait for another client. */
function isPrompt(route: Route): boolean {
  if (route.kind === 'keys') return route.operation !== 'watch'
  if (route.kind !== 'rpc') return route.kind !== 'other'
  return /^etcdserverpb\.(KV|Auth|Cluster|Lease)\/(?!LeaseKeepAlive)/.test(route.rpc)
}

const listPromptCalls = ({ world }: Sample) =>
  [...world.network.exchanges.all()].filter(
    ({ serving, connection, request }) =>
      serving === 'seen' && connection.serverOpen && isPrompt(routeOf(request)),
  )

const isMembersCall = (route: Route): boolean =>
  route.kind === 'rpc' ? route.rpc.startsWith('etcdserverpb.Cluster/') : route.kind === 'members'

function isLinearizableRead(call: Call): boolean {
  const txn = requestOf(call, 'etcdserverpb.KV/Txn')
  const ranges = txn
    ? [...txn.success, ...txn.failure].map(({ requestRange }) => requestRange)
    : [requestOf(call, 'etcdserverpb.KV/Range')]
  return (
    call.method === 'etcdserverpb.Auth/Authenticate' ||
    (!ranges.includes(undefined) && ranges.some((range) => !range?.serializable))
  )
}

/** A read has no timeout once its member has a read index, and lacks the entries up to it. */
function awaitsReadIndex(sample: Sample, member: SteadyMember, exchange: number): boolean {
  const { readIndex = 0, appliedIndex } = member.view
  const call = shadowOf(sample, member)?.calls.get(exchange)
  // The calls of a member without a model are not recorded.
  return readIndex > appliedIndex && (call === undefined || isLinearizableRead(call))
}

/**
 * Returns the members on which a waiter has its open calls, or undefined if one of these calls may
 * rightly get no answer: it is still dialling, or its member is disturbed or has no working leader.
 */
function listServers(sample: Sample, { machine, process }: Waiter) {
  const calls = [...sample.world.network.exchanges.all()].filter(({ client }) => client === process)
  const servers = calls.flatMap(({ target, phase }) => {
    const member = sample.inRaft.find((one) => one.isServing && one.machine === target)
    const isOpen = phase !== 'dialing' && member && sample.connectivity.isConnected(machine, target)
    return isOpen && sample.hasWorkingLeader(member) ? member : []
  })
  return servers.length === calls.length ? servers : undefined
}

/** The part of this invariant for etcdctl, which waits on the client. v3/lock.ts checks the Lock service. */
export const lockHandedOver: LivenessInvariant = {
  name: 'lock-handed-over',
  ...LOCK_HANDED_OVER,
  listObligations: (sample) =>
    [...sample.v3.waiters].flatMap(([id, waiter]) => {
      const [member] = listServers(sample, waiter) ?? []
      const history = member && shadowOf(sample, member)?.history
      if (!history || findHolder(history, waiter.name)?.key !== waiter.key) return []
      return {
        member,
        key: id,
        due: `let etcdctl on ${waiter.machine} acquire ${waiter.key}`,
        because: 'that key is the oldest, and the client is connected to members with a leader',
        data: { keys: [waiter.key], requests: [id] },
      }
    }),
}

export const callsAnswered: LivenessInvariant = {
  name: 'calls-answered',
  label: 'a call is never answered',
  description:
    'A member answers or fails each call that it has accepted, unless the call is meant to wait.',
  unit: 'waits',
  listObligations: (sample) =>
    listPromptCalls(sample).flatMap(({ id, connection, request }) => {
      const host = sample.world.network.hosts[connection.serverHost]?.name
      const member = sample.inRaft.find(({ machine, isServing }) => isServing && machine === host)
      if (member === undefined || connection.hasUnreadRequest) return []
      // A write on etcd 0.4 and a change of members have no timeout, and wait for a majority.
      const hasTimeout =
        member.view.id !== undefined &&
        !isMembersCall(routeOf(request)) &&
        !awaitsReadIndex(sample, member, id)
      if (!hasTimeout && !sample.hasWorkingLeader(member)) return []
      const due = `answer ${request.method} ${request.path}`
      return { member, key: id, due, because: 'its client is still waiting' }
    }),
}
