// Checks the Lock and Election services. Each candidate has a key under `name/`, and the candidate
// with the oldest key holds the lock or leadership.

import type { TypedMessage } from '../../../etcd/api/typed-message.ts'
import type { V3Request } from '../../models/v3.ts'
import { getKey, getRange, type KeyValue } from '../../models/v3-kv.ts'
import { findDifference } from './compare.ts'
import {
  type Call,
  type Context,
  type History,
  nameOf,
  type Outcome,
  requestOf,
  responseOf,
  revisionOf,
} from './state.ts'

const LOCK = 'v3lockpb.Lock/Lock'
const CAMPAIGN = 'v3electionpb.Election/Campaign'
const OBSERVE = 'v3electionpb.Election/Observe'
const PROCLAIM = 'v3electionpb.Election/Proclaim'
const RESIGN = 'v3electionpb.Election/Resign'

/**
 * Returns the key that a lock or election call operates on. `operation` is the latest log entry of
 * the call.
 */
export function keyOfCall(call: Call, operation: V3Request | undefined): string | undefined {
  if (!call.method.startsWith('v3')) return undefined
  const candidate = requestOf(call, LOCK, CAMPAIGN)
  if (candidate === undefined) {
    const leader = requestOf(call, PROCLAIM, RESIGN)?.leader
    return (leader ?? requestOf(call, 'v3lockpb.Lock/Unlock'))?.key
  }
  // If the request has no lease, the member grants one, whose ID is known only from the put in the
  // log entry.
  const granted = operation?.kind === 'txn' ? operation.request.success[0]?.requestPut : undefined
  const lease = candidate.lease === '0' ? granted?.lease : candidate.lease
  return lease && `${candidate.name}/${BigInt(lease).toString(16)}`
}

/** Returns the oldest key under `name/`. Default for `revision`: the latest. */
export function findHolder(
  history: History,
  name: string,
  revision?: number,
): KeyValue | undefined {
  const candidates = getRange(history.model.kv, { key: `${name}/`, rangeEnd: `${name}0` }, revision)
  return candidates.sort((a, b) => a.createRevision - b.createRevision)[0]
}

export function checkLockOutcome(context: Context, call: Call, outcome: Outcome): void {
  if (!call.method.startsWith('v3')) return
  context.state.checked['lock-exclusive'] += 1
  const problem =
    'error' in outcome
      ? checkError(context, call, outcome.error)
      : checkResponse(context, call, outcome)
  if (problem !== undefined) context.report('lock-exclusive', `a ${nameOf(call)} ${problem}`)
}

function isLeaderKey(call: Call): boolean {
  const { leader } = requestOf(call, PROCLAIM, RESIGN) ?? {}
  return leader?.rev === (call.entry?.before?.createRevision ?? 0)
}

function checkError(context: Context, call: Call, error: unknown): string | undefined {
  if (error === 'election-not-leader' && call.method === PROCLAIM && isLeaderKey(call)) {
    return 'of the leader was refused'
  }
  const name = requestOf(call, 'v3electionpb.Election/Leader')?.name
  const holder = name === undefined ? undefined : findHolder(context.history, name)
  return error === 'election-no-leader' && holder ? `did not find ${holder.key}` : undefined
}

function checkResponse(context: Context, call: Call, response: TypedMessage): string | undefined {
  const { before, after } = call.entry ?? {}
  const election = requestOf(call, 'v3electionpb.Election/Leader', OBSERVE)
  if (election !== undefined) return checkLeader(context, call, election.name, response)
  if (call.entry === undefined) return 'was answered without being committed'
  switch (call.method) {
    case PROCLAIM:
      if (!isLeaderKey(call)) return 'succeeded for a key that was deleted'
      return after?.value === requestOf(call, PROCLAIM)?.value ? undefined : 'did not set the value'
    case RESIGN:
      if (isLeaderKey(call)) return after && `did not delete ${after.key}`
      return after === before ? undefined : 'changed the key of a later campaign'
    case 'v3lockpb.Lock/Unlock':
      return after && `did not delete ${after.key}`
    default:
      return checkGrant(context, call, response)
  }
}

function checkGrant(context: Context, call: Call, response: TypedMessage): string | undefined {
  const { name = '', lease } = requestOf(call, LOCK, CAMPAIGN) ?? {}
  const own = call.entry?.after
  if (own === undefined) return 'succeeded without creating its key'
  if (call.due !== undefined || call.at < context.now)
    context.state.checked['lock-handed-over'] += 1
  const { key, createRevision } = own
  const holder = findHolder(context.history, name)
  if (holder !== undefined && holder.createRevision < createRevision) {
    return `succeeded for ${key}, although the older ${holder.key} exists`
  }
  const isNew = call.entry?.before === undefined
  if (isNew && lease !== '0' && own.lease !== lease) return `did not attach ${key} to its lease`
  if (call.method === CAMPAIGN) {
    if (own.value !== requestOf(call, CAMPAIGN)?.value) return 'did not set the value'
    const { leader } = responseOf(CAMPAIGN, response)
    const expected = { name, key, rev: createRevision, lease: lease === '0' ? own.lease : lease }
    const difference = findDifference('LeaderKey', leader, expected)
    return difference && `returned ${difference}`
  }
  if (responseOf(LOCK, response).key !== key) return `did not return ${key}`
  const { kv } = context.history.model
  if (getKey(kv, key, revisionOf(response)) !== undefined) return undefined
  const problem = `succeeded, although ${key} was deleted`
  // After a compaction, the model no longer knows whether the candidate had to wait.
  const hasWaited =
    createRevision < kv.compacted || findHolder(context.history, name, createRevision)?.key !== key
  if (context.profile.checksLockKey || !hasWaited) return problem
  const text = `${context.shadow.machine} received a Lock that had to wait, and lost its key ${key} meanwhile`
  const knownBug = { name: 'lock-without-lease', cause: { at: call.at, text } } as const
  context.report('lock-exclusive', `a Lock ${problem}`, {}, knownBug)
  return undefined
}

function checkLeader(
  context: Context,
  call: Call,
  name: string,
  response: TypedMessage,
): string | undefined {
  const { kv = {} } = responseOf(OBSERVE, response)
  const revision = revisionOf(response)
  const holder = findHolder(context.history, name, revision)
  // Keys that were created in one transaction have the same create revision, so any of them may be
  // the leader.
  const actual = getKey(context.history.model.kv, kv.key ?? '', revision)
  const expected = actual?.createRevision === holder?.createRevision ? actual : holder
  const difference = findDifference('KeyValue', kv, expected)
  if (difference !== undefined) return `returned ${difference} at revision ${revision}`
  call.observed = kv.modRevision ?? 0
  call.due = undefined
  return undefined
}

/**
 * Returns the key that a waiting Lock, Campaign or Observe call should now receive in its response,
 * or undefined if the call must keep waiting.
 */
function findAnswer(call: Call, holderOf: (name: string) => KeyValue | undefined) {
  const observed = requestOf(call, OBSERVE)
  if (observed !== undefined) {
    const holder = holderOf(observed.name)
    return holder?.modRevision === call.observed ? undefined : holder
  }
  const candidate = requestOf(call, LOCK, CAMPAIGN)
  const own = call.entry?.after
  if (candidate === undefined || own === undefined) return undefined
  const isUpdating = (requestOf(call, CAMPAIGN)?.value ?? own.value) !== own.value
  const oldest = holderOf(candidate.name)?.createRevision ?? own.createRevision
  return !isUpdating && oldest >= own.createRevision ? own : undefined
}

/** Sets `due` on each Lock, Campaign and Observe call that should now be answered. */
export function markDueCalls(context: Context): void {
  const holders = new Map<string, KeyValue | undefined>()
  const holderOf = (name: string) => {
    if (!holders.has(name)) holders.set(name, findHolder(context.history, name))
    return holders.get(name)
  }
  for (const call of context.shadow.calls.all()) {
    if (!call.method.startsWith('v3')) continue
    const modRevision = findAnswer(call, holderOf)?.modRevision
    if (modRevision === call.due?.modRevision) continue
    call.due = modRevision === undefined ? undefined : { since: context.now, modRevision }
    if (call.due !== undefined) context.shadow.isWaiterDue = true
  }
}

/**
 * Checks that no Lock, Campaign or Observe call that was due before `read` arrived is still
 * waiting. Call it when the linearizable read `read` has succeeded. A due call needs nothing more
 * than a linearizable read of its own, so network faults cannot explain the delay.
 */
export function checkHandOver(context: Context, read: Call): void {
  const { shadow } = context
  if (!shadow.isWaiterDue) return
  const waiters = shadow.calls.matching(({ due }) => due !== undefined)
  shadow.isWaiterDue = waiters.length > 0
  for (const call of waiters) {
    if (call.due === undefined || call.due.since >= read.at) continue
    const answer = findAnswer(call, (name) => findHolder(context.history, name))
    if (answer?.modRevision !== call.due.modRevision) continue
    const problem = `a ${nameOf(call)} is still waiting, although it is the turn of ${answer.key}`
    context.report('lock-handed-over', problem, { keys: [answer.key] })
  }
}
