import type { System } from '../../../../sim/host/system.ts'
import type { RpcErrorName } from '../../../api/errors.ts'
import type { Message } from '../../../api/schema.ts'
import { type TypedMessage, typedMessage } from '../../../api/typed-message.ts'
import { checkKeyPermission } from '../../../auth/permission.ts'
import type { KeyValue } from '../../../mvcc/event.ts'
import { prefixRange } from '../../../mvcc/key-range.ts'
import { keyAt, keysAt } from '../../../mvcc/range.ts'
import {
  COMPARE_RESULT,
  COMPARE_TARGET,
  DEFAULT_RANGE_REQUEST,
  SORT_ORDER,
  SORT_TARGET,
} from '../../../mvcc/request.ts'
import { profileOf } from '../../profile.ts'
import type { Continuation, LockCandidate, V3Call } from '../../raft/continuation.ts'
import type { ApiMember } from '../state.ts'
import { randomLeaseId } from './lease-id.ts'
import { proposeForCall, resolveAuthInfo, startLinearizableRead } from './propose.ts'
import { failCall, sendRpcResponse } from './reply.ts'

// The queue behind locks and elections. Each candidate creates its own key under a shared prefix,
// and the key with the lowest create revision holds the lock or leadership.
// Source: etcd v3.4.23, clientv3/concurrency, mutex.go and election.go.

/** Source: etcd v3.4.23, clientv3/concurrency/session.go, defaultSessionTTL. */
const SESSION_TTL_SECONDS = 60

/** Returns the revision in a response's header, or 0. */
export function responseRevision({ fields }: TypedMessage): number {
  return (fields.header as { readonly revision?: number } | undefined)?.revision ?? 0
}

export const txnSucceeded = ({ fields }: TypedMessage): boolean => fields.succeeded === true

/** Builds the lease grant for a lock or election request that carries no lease ID. */
export function createSessionLease(system: System) {
  const id = randomLeaseId(system)
  const operation = { kind: 'lease-grant', request: { id, ttl: SESSION_TTL_SECONDS } } as const
  return { id, operation }
}

/**
 * Starts a Lock or Campaign request. Without a lease ID, it first grants a lease that is never
 * renewed.
 */
export function startLockOrCampaign(
  server: ApiMember,
  call: V3Call,
  { name, lease, value }: { readonly name: string; readonly lease: string; readonly value: string },
  system: System,
): void {
  const initial = { key: '', revision: 0, headerRevision: 0 }
  const candidate: LockCandidate = { call, prefix: `${name}/`, lease, value, ...initial }
  if (lease !== '0') {
    createCandidateKey(server, candidate, system)
    return
  }
  const { id, operation } = createSessionLease(system)
  const task: Continuation = { kind: 'begin-candidacy', candidate: { ...candidate, lease: id } }
  proposeForCall(server, { call, operation, task }, system)
}

/**
 * Builds a txn compare on a key's create revision. Revision 0 means that the key does not exist.
 */
export function compareCreateRevision(key: string, createRevision: number): Message<'Compare'> {
  const others = { version: 0, modRevision: 0, value: '', lease: '0' }
  const { CREATE: target } = COMPARE_TARGET
  return { result: COMPARE_RESULT.EQUAL, target, key, rangeEnd: '', createRevision, ...others }
}

export function putOp(key: string, value: string, lease: string): Message<'RequestOp'> {
  const flags = { prevKv: false, ignoreValue: false, ignoreLease: false }
  return {
    requestRange: undefined,
    requestPut: { key, value, lease, ...flags },
    requestDeleteRange: undefined,
    requestTxn: undefined,
  }
}

export function deleteOp(key: string): Message<'RequestOp'> {
  return {
    requestRange: undefined,
    requestPut: undefined,
    requestDeleteRange: { key, rangeEnd: '', prevKv: false },
    requestTxn: undefined,
  }
}

function rangeOp(range: Partial<Message<'RangeRequest'>>): Message<'RequestOp'> {
  return {
    requestRange: { ...DEFAULT_RANGE_REQUEST, ...range },
    requestPut: undefined,
    requestDeleteRange: undefined,
    requestTxn: undefined,
  }
}

const isLock = ({ call }: LockCandidate): boolean => call.method === 'v3lockpb.Lock/Lock'

/** Creates the candidate's key, unless an earlier request with the same lease already did. */
export function createCandidateKey(
  server: ApiMember,
  candidate: LockCandidate,
  system: System,
): void {
  const { call, prefix, lease, value } = candidate
  const key = prefix + BigInt(lease).toString(16)
  const oldest = rangeOp({
    ...prefixRange(prefix),
    sortOrder: SORT_ORDER.ASCEND,
    sortTarget: SORT_TARGET.CREATE,
    limit: 1,
  })
  const ownerQuery = isLock(candidate) ? [oldest] : []
  const request = {
    compare: [compareCreateRevision(key, 0)],
    success: [putOp(key, value, lease), ...ownerQuery],
    failure: [rangeOp({ key }), ...ownerQuery],
  }
  const task: Continuation = { kind: 'enter-candidacy', candidate: { ...candidate, key } }
  proposeForCall(server, { call, operation: { kind: 'txn', request }, task }, system)
}

/** Returns the keys under a prefix, ordered by create revision. */
function oldestFirst({ backend }: ApiMember, prefix: string): readonly KeyValue[] {
  const { keys } = backend
  const found = keysAt(keys, prefixRange(prefix), keys.revision)
  return [...found].sort((a, b) => a.createRevision - b.createRevision)
}

/**
 * Returns the key of the lock holder or election leader, or an error if the caller may not read the
 * prefix.
 */
export function findPrefixOwner(
  server: ApiMember,
  call: V3Call,
  prefix: string,
  system: System,
): KeyValue | undefined | { readonly error: RpcErrorName } {
  const error = checkReadPermission(server, call, prefix, system)
  return error === undefined ? oldestFirst(server, prefix)[0] : { error }
}

function checkReadPermission(
  server: ApiMember,
  call: V3Call,
  prefix: string,
  system: System,
): RpcErrorName | undefined {
  const authInfo = resolveAuthInfo(server, call, system)
  if ('error' in authInfo) return authInfo.error
  return checkKeyPermission(server.backend.users, authInfo, {
    kind: 'read',
    ...prefixRange(prefix),
  })
}

/**
 * Continues once the candidate's key exists. A lock is acquired immediately if the key is the
 * oldest. A campaign that reuses a key first updates its value if it differs.
 */
export function onCandidateKeyCreated(
  server: ApiMember,
  candidate: LockCandidate,
  result: TypedMessage,
  system: System,
): void {
  const { keys } = server.backend
  const { key, prefix, value, lease, call } = candidate
  const headerRevision = responseRevision(result)
  const ownKey = keyAt(keys, key, headerRevision)
  const revision = ownKey?.createRevision ?? headerRevision
  const queued = { ...candidate, revision, headerRevision }
  const [oldest] = keysAt(keys, prefixRange(prefix), headerRevision).toSorted(
    (a, b) => a.createRevision - b.createRevision,
  )
  if (isLock(candidate)) {
    if (oldest?.createRevision === revision) grant(server, queued, headerRevision, system)
    else awaitCandidateTurn(server, queued, system)
  } else if (ownKey === undefined || ownKey.value === value)
    awaitCandidateTurn(server, queued, system)
  else {
    const success = [putOp(key, value, lease)]
    const request = { compare: [compareCreateRevision(key, revision)], success, failure: [] }
    const task: Continuation = { kind: 'change-value', candidate: queued }
    proposeForCall(server, { call, operation: { kind: 'txn', request }, task }, system)
  }
}

/**
 * Checks the candidate's position in the queue after a ReadIndex, so that the read is linearizable.
 */
export function awaitCandidateTurn(
  server: ApiMember,
  candidate: LockCandidate,
  system: System,
): void {
  startLinearizableRead(server, candidate.call, { kind: 'await-turn', candidate }, system)
}

/**
 * Grants the lock or leadership if no older key exists. Otherwise waits for the preceding key to be
 * deleted.
 */
export function checkCandidateTurn(
  server: ApiMember,
  candidate: LockCandidate,
  system: System,
): void {
  const { prefix, revision, call } = candidate
  const error = checkReadPermission(server, call, prefix, system)
  if (error !== undefined) {
    withdrawCandidate(server, candidate, system)
    failCall(server, call, error, system)
    return
  }
  const older = oldestFirst(server, prefix).filter((a) => a.createRevision < revision)
  const before = older.at(-1)
  if (before === undefined) {
    const { keys } = server.backend
    const isKeyLost = isLock(candidate) && keyAt(keys, candidate.key, keys.revision) === undefined
    if (isKeyLost && profileOf(system).checksLockKey)
      failCall(server, call, 'session-expired', system)
    else grant(server, candidate, keys.revision, system)
    return
  }
  server.backend.isWatched = true
  server.calls.queued.set(call.exchange, { candidate, before: before.key })
}

function grant(
  server: ApiMember,
  candidate: LockCandidate,
  readRevision: number,
  system: System,
): void {
  const { call, prefix, key, lease, revision, headerRevision } = candidate
  if (isLock(candidate)) {
    const message = typedMessage('LockResponse', { header: { revision: readRevision }, key })
    sendRpcResponse(server, call, message, system)
    return
  }
  const leader = { name: prefix.slice(0, -1), key, rev: revision, lease }
  const message = typedMessage('CampaignResponse', { header: { revision: headerRevision }, leader })
  sendRpcResponse(server, call, message, system)
}

/** Deletes the key of a candidate that has stopped waiting. */
export function withdrawCandidate(
  server: ApiMember,
  { call, key }: LockCandidate,
  system: System,
): void {
  if (key === '') return
  const request = { key, rangeEnd: '', prevKv: false }
  const detachedCall = { ...call, exchange: 0 }
  proposeForCall(
    server,
    { call: detachedCall, operation: { kind: 'delete-range', request } },
    system,
  )
}
