import { METHODS, type MethodName } from '../../../etcd/api/methods.ts'
import type { Message } from '../../../etcd/api/schema.ts'
import type { TypedMessage } from '../../../etcd/api/typed-message.ts'
import { isDiscoveryHost } from '../../../world/host-roles.ts'
import { execute, type V3Request } from '../../models/v3.ts'
import { containsKey } from '../../models/v3-kv.ts'
import { findContradiction, findDifference, isDefiniteError } from './compare.ts'
import {
  type Call,
  type Context,
  MAX_RETAINED,
  nameOf,
  type Outcome,
  requestOf,
  responseOf,
  revisionOf,
  type V3InvariantName,
} from './state.ts'

/** The calls that put their request into the log unchanged. */
const LOGGED_CALLS: Partial<Record<MethodName, V3Request['kind']>> = {
  'etcdserverpb.KV/Put': 'put',
  'etcdserverpb.KV/DeleteRange': 'delete-range',
  'etcdserverpb.KV/Txn': 'txn',
  'etcdserverpb.KV/Compact': 'compaction',
  'etcdserverpb.Lease/LeaseGrant': 'lease-grant',
  'etcdserverpb.Lease/LeaseRevoke': 'lease-revoke',
  'etcdserverpb.Maintenance/Alarm': 'alarm',
  'etcdserverpb.Auth/AuthEnable': 'auth-enable',
  'etcdserverpb.Auth/AuthDisable': 'auth-disable',
  'etcdserverpb.Auth/UserAdd': 'user-add',
  'etcdserverpb.Auth/UserGet': 'user-get',
  'etcdserverpb.Auth/UserList': 'user-list',
  'etcdserverpb.Auth/UserDelete': 'user-delete',
  'etcdserverpb.Auth/UserChangePassword': 'user-change-password',
  'etcdserverpb.Auth/UserGrantRole': 'user-grant-role',
  'etcdserverpb.Auth/UserRevokeRole': 'user-revoke-role',
  'etcdserverpb.Auth/RoleAdd': 'role-add',
  'etcdserverpb.Auth/RoleGet': 'role-get',
  'etcdserverpb.Auth/RoleList': 'role-list',
  'etcdserverpb.Auth/RoleDelete': 'role-delete',
  'etcdserverpb.Auth/RoleGrantPermission': 'role-grant-permission',
  'etcdserverpb.Auth/RoleRevokePermission': 'role-revoke-permission',
}

function invariantFor({ method }: Call): V3InvariantName {
  if (method.startsWith('etcdserverpb.Lease/')) return 'lease-matches-model'
  return method.startsWith('etcdserverpb.Auth/') ? 'auth-enforced' : 'kv-matches-model'
}

const operationsOf = ({ success, failure }: Message<'TxnRequest'>) => [...success, ...failure]

/** Returns the request of a Range, or of a transaction that only reads. */
export function readOf(call: Call): Extract<V3Request, { kind: 'range' | 'txn' }> | undefined {
  const range = requestOf(call, 'etcdserverpb.KV/Range')
  if (range !== undefined) return { kind: 'range', request: range }
  const txn = requestOf(call, 'etcdserverpb.KV/Txn')
  const isRead = txn && operationsOf(txn).every(({ requestRange }) => requestRange !== undefined)
  return isRead ? { kind: 'txn', request: txn } : undefined
}

/** Whether the response must reflect every write that completed before the call. */
export function isLinearizable(call: Call): boolean {
  const read = readOf(call)
  if (read?.kind === 'range') return !read.request.serializable
  if (read?.kind === 'txn') {
    return operationsOf(read.request).some(({ requestRange }) => !requestRange?.serializable)
  }
  const isLockOrElection = call.method.startsWith('v3') && METHODS[call.method][2] === 'call'
  return isLockOrElection || call.method in LOGGED_CALLS
}

/**
 * Checks a read's outcome against the current state of the member's model, and a write's outcome
 * against the model's result for the entry that executed the write.
 */
export function checkAgainstModel(context: Context, call: Call, outcome: Outcome): void {
  const read = readOf(call)
  if (read === undefined && !(call.method in LOGGED_CALLS)) return
  const invariant = invariantFor(call)
  // This count shows that `linearizable` had a history, to which the discovery service does not belong.
  if (!isDiscoveryHost(context.shadow.machine)) context.state.checked[invariant] += 1
  const expected = read && execute(context.history.model, read, 0, context.profile)
  const problem = expected ? findContradiction(outcome, expected) : checkWrite(call, outcome)
  if (problem === undefined) return
  const key = requestOf(call, 'etcdserverpb.KV/Range', 'etcdserverpb.KV/Put')?.key
  const subject = key === undefined ? nameOf(call) : `${nameOf(call)} of ${key}`
  context.report(invariant, `a ${subject} ${problem}`, key === undefined ? {} : { keys: [key] })
}

function checkWrite(call: Call, outcome: Outcome): string | undefined {
  const { operation, expected } = call.entry ?? {}
  if ('error' in outcome && outcome.error === 'duplicate-key') {
    const txn = requestOf(call, 'etcdserverpb.KV/Txn')
    return txn && !hasOverlap(txn) ? 'was rejected, although it writes no key twice' : undefined
  }
  if (operation === undefined || operation.kind !== LOGGED_CALLS[call.method]) {
    const isAnswered = !('error' in outcome) || isDefiniteError(outcome)
    return isAnswered ? 'was answered without being committed' : undefined
  }
  if (operation.kind === 'txn' && hasRefusedOverlap(operation.request)) {
    return 'was committed, although it writes a key twice'
  }
  // If the client gave no lease ID, the member chose one, so the ID is ignored in the comparison.
  const grant = requestOf(call, 'etcdserverpb.Lease/LeaseGrant')
  const logged = 'request' in operation ? operation.request : {}
  const changed = grant?.id === '0' ? { ...logged, id: '0' } : logged
  const difference = findDifference(METHODS[call.method][0], changed, call.request)
  if (difference !== undefined) return `was committed with ${difference}`
  return expected && findContradiction(outcome, expected)
}

/** Returns the operations of both branches, at any depth. */
export const allOperations = (txn: Message<'TxnRequest'>): readonly Message<'RequestOp'>[] =>
  operationsOf(txn).flatMap((op) => (op.requestTxn ? [op, ...allOperations(op.requestTxn)] : op))

/** Returns true if a branch of a transaction puts a key twice, or both puts and deletes it. */
function hasOverlap(txn: Message<'TxnRequest'>): boolean {
  return [txn.success, txn.failure].some((success) => {
    const operations = allOperations({ compare: [], success, failure: [] })
    const keys = operations.flatMap(({ requestPut }) => requestPut?.key ?? [])
    const deleted = operations.flatMap(({ requestDeleteRange }) => requestDeleteRange ?? [])
    const isDeleted = (key: string) => deleted.some((range) => containsKey(range, key))
    return new Set(keys).size < keys.length || keys.some(isDeleted)
  })
}

/**
 * Returns true if a transaction has overlapping writes that etcd must reject. etcd overlooks some
 * overlaps that involve an open range or two sibling nested transactions.
 *
 * @param outer The operations of the enclosing branches.
 */
function hasRefusedOverlap(
  txn: Message<'TxnRequest'>,
  outer: readonly Message<'RequestOp'>[] = [],
): boolean {
  const isPlain = ({ requestTxn, requestDeleteRange }: Message<'RequestOp'>) =>
    requestTxn === undefined && requestDeleteRange?.rangeEnd !== '\0'
  return [txn.success, txn.failure].some((branch) => {
    const success = [...outer, ...branch.filter(isPlain)]
    return (
      hasOverlap({ compare: [], success, failure: [] }) ||
      branch.some(({ requestTxn }) => requestTxn && hasRefusedOverlap(requestTxn, success))
    )
  })
}

/** Checks that members which hash the same range of revisions return the same hash. */
export function checkHash(context: Context, call: Call, response: TypedMessage): void {
  const { state, shadow } = context
  const { machine, era } = shadow
  const request = requestOf(call, 'etcdserverpb.Maintenance/HashKV')
  if (request === undefined || request.revision < 0) return
  const { hash = 0, compactRevision } = responseOf('etcdserverpb.Maintenance/HashKV', response)
  const revision = request.revision || revisionOf(response)
  const key = `${era.id} ${revision} ${compactRevision}`
  const first = state.hashes.get(key) ?? { hash, machine }
  if (state.hashes.size < MAX_RETAINED) state.hashes.set(key, first)
  if (first.hash === hash) return
  const problem = `a HashKV of revision ${revision} returned ${hash}, but ${first.machine} returned ${first.hash}`
  context.report('kv-matches-model', problem, { revision })
}

/**
 * Checks that the revision in a response's header is not ahead of the member's model. For Status,
 * the two must be equal.
 */
export function checkHeader(context: Context, call: Call, response: TypedMessage): void {
  const revision = revisionOf(response)
  const { revision: current } = context.history.model.kv
  const isStatus = call.method === 'etcdserverpb.Maintenance/Status'
  if (isStatus ? revision === current : revision <= current) return
  const problem = `a ${nameOf(call)} returned revision ${revision}, but the model is at ${current}`
  context.report('kv-matches-model', problem, { revision })
}

const signatureOf = ({ key, value }: Message<'PutRequest'>): string => `${key}\0${value}`

export function recordPut({ state: { puts } }: Context, call: Call): void {
  const put = requestOf(call, 'etcdserverpb.KV/Put')
  if (put === undefined || (puts.size >= MAX_RETAINED && !puts.has(signatureOf(put)))) return
  puts.set(signatureOf(put), (puts.get(signatureOf(put)) ?? 0) + 1)
}

/** Checks that a put takes effect at most once, even if its client never learns the outcome. */
export function checkPutOnce(context: Context, put: Message<'PutRequest'>, index: number): void {
  const { puts, committedPuts, lastPutIndexes } = context.state
  const { era } = context.shadow
  if (index <= (lastPutIndexes.get(era.id) ?? 0)) return
  lastPutIndexes.set(era.id, index)
  const sent = puts.get(signatureOf(put))
  if (sent === undefined) return
  // Each era counts for itself, because a forced start replays the log of the previous one.
  const key = `${era.id} ${signatureOf(put)}`
  const committed = committedPuts.get(key) ?? 0
  if (committed < sent) committedPuts.set(key, committed + 1)
  else {
    const problem = `a Put of ${put.key} was committed more often than clients sent it`
    context.report('kv-matches-model', problem, { index, keys: [put.key] })
  }
}

/** The error that each alarm causes, indexed by `AlarmType`. */
const ALARM_ERRORS = [undefined, 'no-space', 'corrupt'] as const

/**
 * Checks that puts are rejected while an alarm is active, and that no request is rejected because
 * of an inactive alarm. The first check is skipped once both types of alarm have been raised,
 * because etcd may then enforce neither.
 */
export function checkAlarms(
  context: Context,
  { kind }: V3Request,
  refusal: string | undefined,
): void {
  const { model, alarmTypes } = context.history
  for (const { alarm } of model.alarms) alarmTypes.add(alarm)
  const errors = model.alarms.map(({ alarm }) => ALARM_ERRORS[alarm])
  if ((refusal === 'no-space' || refusal === 'corrupt') && !errors.includes(refusal)) {
    context.report('kv-matches-model', `a ${kind} failed with ${refusal} without such an alarm`)
  } else if (kind === 'put' && refusal === undefined && alarmTypes.size === 1 && errors[0]) {
    context.report('kv-matches-model', `a put was executed despite a ${errors[0]} alarm`)
  }
}
