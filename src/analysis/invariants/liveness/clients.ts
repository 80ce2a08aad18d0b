// The progress that clients can expect: their calls end, and their keys and leases expire.

import { formatLeaseId } from '../../../base/text/hex-id.ts'
import { seconds } from '../../../base/time.ts'
import { monotonicAt, wallClockAt } from '../../../sim/kernel/clock.ts'
import { memberKey } from '../running-members.ts'
import type { LivenessInvariant } from './obligation.ts'
import type { Sample, SteadyMember } from './sample.ts'

/** A run that could end waits for an expiry that is due this soon. */
const SOON_US = seconds(2)

/** Returns the v2 key and the lease that expire first, each with the time left on the leader's clock. */
function listNextExpiries({ world, now, v3 }: Sample, { machine, view }: SteadyMember) {
  const clock = world.clockOf(machine)
  const keys = (view.nextExpiry ? [view.nextExpiry] : []).map(({ path, expirationUs }) => ({
    key: `${path} ${expirationUs}`,
    due: `delete the key ${path}`,
    data: { keys: [path] },
    leftUs: expirationUs - wallClockAt(clock, now, world.worldConfig.startUs),
  }))
  // These deadlines come from the model of the v3 API, and not from the member's own timers.
  const timers = [...(v3.shadows.get(memberKey(machine, view.id ?? ''))?.timers ?? [])]
  const first = timers.sort(([, a], [, b]) => a.latestUs - b.latestUs).slice(0, 1)
  const leases = first.map(([id, { latestUs }]) => ({
    key: `${id} ${latestUs}`,
    due: `revoke the lease ${formatLeaseId(id)}`,
    leftUs: latestUs - monotonicAt(clock, now),
  }))
  return [...keys, ...leases]
}

export const ttlExpires: LivenessInvariant = {
  name: 'ttl-expires',
  label: 'a key outlives its TTL',
  description:
    'A leader that is connected to a majority deletes the keys and leases whose TTL has elapsed.',
  unit: 'waits',
  listObligations: (sample) =>
    sample.leaders.flatMap((member) => {
      // A CORRUPT alarm makes the members refuse every revocation.
      const expiries = member.view.alarms?.length ? [] : listNextExpiries(sample, member)
      const near = expiries.filter(({ leftUs }) => leftUs <= SOON_US)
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

/** Matches the calls that neither stream nor wait for another client. */
const PROMPT_CALL =
  /^\/(v2\/(keys|members|admin)(?!.*wait=true)|etcdserverpb\.(KV|Auth|Cluster|Lease)\/(?!LeaseKeepAlive))/

const listPromptCalls = ({ world }: Sample) =>
  [...world.network.exchanges.all()].filter(
    ({ serving, connection, request }) =>
      serving === 'seen' && connection.serverOpen && PROMPT_CALL.test(request.path),
  )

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
      // So does a read, once it has an index that its member has yet to receive.
      const { id: memberId, readIndex } = member.view
      const isRead = readIndex !== undefined && /Range|Txn|Authenticate/.test(request.path)
      const hasTimeout = memberId !== undefined && !isRead && !/Cluster|members/.test(request.path)
      if (!hasTimeout && !sample.hasWorkingLeader(member)) return []
      const due = `answer ${request.method} ${request.path}`
      return { member, key: id, due, because: 'its client is still waiting' }
    }),
}
