// How the clients of a workload react to a v3 response or error: they record what they learned from
// it (`Knowledge` in call.ts), and may make a follow-up call.

import { internalErrorMessage, isRpcError, type RpcStatus } from '../api/errors.ts'
import type { MethodName, RequestOf, ResponseOf } from '../api/methods.ts'
import type { Message, MessageInit } from '../api/schema.ts'
import {
  ALARM_ACTION,
  AUTH_SETUP,
  authenticate,
  reclaimSpace,
  transferLeadership,
} from './admin.ts'
import type { Call, CallContext, Rpc } from './call.ts'
import { holdLock, holdOffice, MAX_KNOWN_LEASES } from './leases.ts'

type Reaction<M extends MethodName> = (
  context: CallContext,
  response: Message<ResponseOf<M>>,
  request: MessageInit<RequestOf<M>>,
) => readonly Call[] | undefined

function learnKeys({ known }: CallContext, kvs: readonly Message<'KeyValue'>[]): undefined {
  if (kvs.length > 0)
    known.keys = { ...known.keys, ...Object.fromEntries(kvs.map((kv) => [kv.key, kv])) }
}

function learnMembers({ known }: CallContext, { members }: Message<'MembersResponse'>): undefined {
  known.members = members
}

function forgetLease({ known }: CallContext, id: string | undefined): undefined {
  known.leases = known.leases.filter((lease) => lease !== id)
}

const forgetIfExpired = (
  context: CallContext,
  { id, ttl }: { readonly id: string; readonly ttl: number },
) => (ttl > 0 ? undefined : forgetLease(context, id))

const REACTIONS: { readonly [M in MethodName]?: Reaction<M> } = {
  'etcdserverpb.KV/Range': (context, { kvs }) => learnKeys(context, kvs),
  'etcdserverpb.KV/Txn': (context, { responses }) =>
    learnKeys(
      context,
      responses.flatMap(({ responseRange }) => responseRange?.kvs ?? []),
    ),
  'etcdserverpb.KV/Compact'({ known }, _, { revision = 0 }): undefined {
    known.compacted = Math.max(known.compacted, revision)
  },
  'etcdserverpb.Watch/Watch'(
    { known },
    { events, compactRevision, header, created },
    { createRequest },
  ): undefined {
    const last = events.at(-1)?.kv?.modRevision ?? header?.revision ?? 0
    const next = created ? createRequest?.startRevision || last + 1 : compactRevision || last + 1
    known.endedWatch = { ...createRequest, startRevision: next }
  },
  'etcdserverpb.Lease/LeaseGrant'({ known, random }, { id }): undefined {
    if (known.leases.length < MAX_KNOWN_LEASES || random.chance(20)) {
      known.leases = [...known.leases, id].slice(-MAX_KNOWN_LEASES)
    }
  },
  // Sometimes keep a revoked lease in the known list, so that a later call uses it and must fail.
  'etcdserverpb.Lease/LeaseRevoke': (context, _, { id }) =>
    context.random.chance(70) ? forgetLease(context, id) : undefined,
  'etcdserverpb.Lease/LeaseKeepAlive': forgetIfExpired,
  'etcdserverpb.Lease/LeaseTimeToLive': forgetIfExpired,
  'v3lockpb.Lock/Lock': (context, { key }, { lease = '0' }) => holdLock(context, key, lease),
  'v3electionpb.Election/Campaign'(context, { leader }) {
    context.known.leaderKey = leader
    return leader && holdOffice(context, leader)
  },
  'etcdserverpb.Maintenance/Status': (context, { leader }) =>
    context.config.mix.transfer ? transferLeadership(context, leader) : undefined,
  'etcdserverpb.Maintenance/Alarm'({ known }, { alarms }, { action }): undefined {
    if (action === ALARM_ACTION.GET) known.alarmed = alarms.map(({ memberId }) => memberId)
  },
  'etcdserverpb.Cluster/MemberList': learnMembers,
  'etcdserverpb.Cluster/MemberAdd': learnMembers,
  'etcdserverpb.Cluster/MemberRemove': learnMembers,
  'etcdserverpb.Cluster/MemberPromote': learnMembers,
}

/** Learns from a response, or from the last message of a stream, and returns the next calls. */
export function reactToResponse(
  context: CallContext,
  call: Rpc,
  response: Message<ResponseOf<MethodName>>,
): readonly Call[] {
  const { known } = context
  if ('header' in response)
    known.revision = Math.max(known.revision, response.header?.revision ?? 0)
  // The casts are safe: both messages have the types of `call.method`.
  const react = REACTIONS[call.method] as Reaction<never> | undefined
  return (
    react?.(context, response as never, call.messages[0] as never) ??
    continueAuthSetup(context, call)
  )
}

/** The Maintenance service of etcd 3.4 returns this error without translating it. */
export const lacksCredentials = (failure: RpcStatus): boolean =>
  isRpcError(failure, 'user-name-empty') || failure.text === internalErrorMessage('user-name-empty')

/**
 * Returns the calls with which a client recovers from an error: authenticating again, reclaiming
 * space or continuing the auth setup.
 */
export function reactToError(context: CallContext, call: Rpc, failure: RpcStatus): readonly Call[] {
  if (isRpcError(failure, 'invalid-token', 'user-name-empty')) return [authenticate(context.client)]
  if (isRpcError(failure, 'no-space'))
    return context.random.chance(25) ? reclaimSpace(context, call) : []
  return isRpcError(failure, 'user-exists', 'role-exists') ? continueAuthSetup(context, call) : []
}

function continueAuthSetup({ known }: CallContext, call: Call): readonly Call[] {
  if (call !== AUTH_SETUP[known.authSteps]) return []
  known.authSteps += 1
  return AUTH_SETUP.slice(known.authSteps, known.authSteps + 1)
}
