// Leases, and the locks and elections that are built on them.

import { seconds } from '../../base/time.ts'
import type { Message } from '../api/schema.ts'
import { type Call, type CallContext, type CallGenerator, drawKey, oneOf, rpc } from './call.ts'
import { put, streamOptions } from './kv.ts'

/**
 * The clients share only a few leases, so that each lease is often renewed, attached to several
 * keys and used after it has expired.
 */
export const MAX_KNOWN_LEASES = 4

const LOCK = 'lock'
const ELECTION = 'election'

/**
 * Grants a lease and then makes the call that `use` returns for it. Most TTLs are short enough to
 * expire during the run.
 */
function withNewLease({ random, serial }: CallContext, use: (lease: string) => Call): Call {
  const id = `${serial}`
  const ttl = random.pick([1, 1, 1, 2, 2, 3, 60])
  return rpc('etcdserverpb.Lease/LeaseGrant', { id, ttl }, { next: [use(id)] })
}

const grant: CallGenerator = (context) =>
  withNewLease(context, (lease) =>
    rpc('etcdserverpb.KV/Put', { key: drawKey(context), value: `v${context.serial}`, lease }),
  )

const withKnownLease =
  (use: (id: string, context: CallContext) => Call): CallGenerator =>
  (context) => {
    const { known, random } = context
    return known.leases.length === 0 ? grant(context) : use(random.pick(known.leases), context)
  }

const keepAlive = (id: string): Call => rpc('etcdserverpb.Lease/LeaseKeepAlive', { id })
const revoke = (id: string): Call => rpc('etcdserverpb.Lease/LeaseRevoke', { id })
const timeToLive = (id: string): Call =>
  rpc('etcdserverpb.Lease/LeaseTimeToLive', { id, keys: true })

/**
 * Returns a keep-alive for a lease with an odd ID, and a TimeToLive call otherwise. Leases with an
 * even ID are never renewed, so that they expire while they are in use.
 */
const renewOrInspect = (id: string): Call => (Number(id) % 2 === 0 ? timeToLive(id) : keepAlive(id))

export const LEASE_CALLS = oneOf(
  [4, grant],
  [10, withKnownLease(renewOrInspect)],
  [3, withKnownLease(timeToLive)],
  [1, withKnownLease(revoke)],
  [1, withKnownLease((id) => rpc('etcdserverpb.Lease/LeaseGrant', { id, ttl: 2 }))],
  // Without an ID in the request, the server chooses the lease ID.
  [1, () => rpc('etcdserverpb.Lease/LeaseGrant', { ttl: 2 })],
  [2, () => rpc('etcdserverpb.Lease/LeaseLeases', {})],
)

/**
 * The timeout of Lock and Campaign calls. It is longer than most TTLs, so that a client's lease can
 * expire while the client waits.
 */
const BLOCKING_CALL_OPTIONS = { timeoutUs: seconds(4) }

/**
 * Wraps the generator of a Lock or Campaign call, which blocks, and grants a lease for it. Every
 * third client makes a lease call instead, so that the clients are never all blocked.
 */
const blockingCall =
  (generate: (lease: string, context: CallContext) => Call): CallGenerator =>
  (context) =>
    context.client % 3 === 0
      ? withKnownLease(context.random.chance(30) ? revoke : timeToLive)(context)
      : withNewLease(context, (lease) => generate(lease, context))

export const LOCK_CALLS = blockingCall((lease) =>
  rpc('v3lockpb.Lock/Lock', { name: LOCK, lease }, BLOCKING_CALL_OPTIONS),
)

/**
 * Returns the calls of a client that has acquired a lock: it writes a key, and then unlocks,
 * revokes its lease or lets the lease expire.
 */
export function holdLock(context: CallContext, key: string, lease: string): readonly Call[] {
  return [put(context), ...release(context, rpc('v3lockpb.Lock/Unlock', { key }), lease)]
}

const release = ({ random }: CallContext, orderly: Call, lease: string): readonly Call[] =>
  random.weighted([
    [7, [orderly]],
    [2, [revoke(lease)]],
    [1, []],
  ])

const proclaim = ({ serial }: CallContext, leader: Message<'LeaderKey'>): Call =>
  rpc('v3electionpb.Election/Proclaim', { leader, value: `v${serial}` })

const resign = (leader: Message<'LeaderKey'>): Call =>
  rpc('v3electionpb.Election/Resign', { leader })

const findLeader = (): Call => rpc('v3electionpb.Election/Leader', { name: ELECTION })

export function holdOffice(context: CallContext, leader: Message<'LeaderKey'>): readonly Call[] {
  return [
    proclaim(context, leader),
    findLeader(),
    ...release(context, resign(leader), leader.lease),
  ]
}

/**
 * Generates a Proclaim or Resign call with the last known leader key, whose holder may no longer be
 * the leader.
 */
const actAsFormerLeader: CallGenerator = (context) => {
  const { leaderKey } = context.known
  if (leaderKey === undefined) return findLeader()
  return context.random.chance(70) ? proclaim(context, leaderKey) : resign(leaderKey)
}

/**
 * Campaigns again with the lease of the last known leader. An existing candidate keeps its position
 * in the queue, and only its value is updated.
 */
const campaignAgain: CallGenerator = ({ known: { leaderKey }, serial }) =>
  leaderKey === undefined
    ? findLeader()
    : rpc('v3electionpb.Election/Campaign', {
        name: ELECTION,
        lease: leaderKey.lease,
        value: `v${serial}`,
      })

export const ELECTION_CALLS = oneOf(
  [
    5,
    blockingCall((lease, { serial }) =>
      rpc(
        'v3electionpb.Election/Campaign',
        { name: ELECTION, lease, value: `v${serial}` },
        BLOCKING_CALL_OPTIONS,
      ),
    ),
  ],
  [1, campaignAgain],
  [2, findLeader],
  [2, actAsFormerLeader],
  [
    1,
    (context) => rpc('v3electionpb.Election/Observe', { name: ELECTION }, streamOptions(context)),
  ],
)
