import type { System } from '../../../../sim/host/system.ts'
import type { Message } from '../../../api/schema.ts'
import { typedMessage } from '../../../api/typed-message.ts'
import type { Change } from '../../../mvcc/event.ts'
import { keyAt } from '../../../mvcc/range.ts'
import type { Continuation, LeaderKeyUpdate, V3Call } from '../../raft/continuation.ts'
import type { ApiMember } from '../state.ts'
import type { RpcHandlers } from './handler.ts'
import {
  awaitCandidateTurn,
  compareCreateRevision,
  createSessionLease,
  deleteOp,
  findPrefixOwner,
  putOp,
  startLockOrCampaign,
} from './mutex.ts'
import { proposeForCall, startLinearizableRead } from './propose.ts'
import { closeRpcStream, failCall, sendRpcResponse } from './reply.ts'

/** Source: etcd v3.4.23, etcdserver/api/v3lock and v3election. */
export const ELECTION_HANDLERS: RpcHandlers<'v3lockpb.'> & RpcHandlers<'v3electionpb.'> = {
  'v3lockpb.Lock/Lock': (server, call, { name, lease }, system) =>
    startLockOrCampaign(server, call, { name, lease, value: '' }, system),
  'v3lockpb.Lock/Unlock': (server, call, { key }, system) => {
    if (key === '') {
      failCall(server, call, 'key-not-provided', system)
      return
    }
    const request = { key, rangeEnd: '', prevKv: false }
    const task: Continuation = { kind: 'leader-key-txn', call, isStrict: false }
    proposeForCall(server, { call, operation: { kind: 'delete-range', request }, task }, system)
  },
  'v3electionpb.Election/Campaign': (server, call, request, system) =>
    startLockOrCampaign(server, call, request, system),
  'v3electionpb.Election/Proclaim': (server, call, { leader, value }, system) =>
    startLeaderUpdate(server, call, leader, value, system),
  'v3electionpb.Election/Resign': (server, call, { leader }, system) =>
    startLeaderUpdate(server, call, leader, null, system),
  'v3electionpb.Election/Leader': (server, call, { name }, system) =>
    startLinearizableRead(server, call, { kind: 'find-leader', call, prefix: `${name}/` }, system),
  'v3electionpb.Election/Observe': (server, call, { name }, system) =>
    startLinearizableRead(server, call, { kind: 'observe', call, prefix: `${name}/` }, system),
}

/**
 * Starts a Proclaim, or a Resign if `value` is null. A session needs a lease, so a request without
 * one is first granted a lease that is never renewed.
 */
function startLeaderUpdate(
  server: ApiMember,
  call: V3Call,
  leader: Message<'LeaderKey'> | undefined,
  value: string | null,
  system: System,
): void {
  if (leader === undefined) {
    failCall(server, call, 'leader-missing', system)
    return
  }
  const { key, rev: createRevision, lease } = leader
  const update = { key, createRevision, lease, value }
  if (lease !== '0') proposeLeaderUpdate(server, call, update, system)
  else {
    const { id, operation } = createSessionLease(system)
    const task: Continuation = { kind: 'update-leader-key', call, update: { ...update, lease: id } }
    proposeForCall(server, { call, operation, task }, system)
  }
}

/**
 * Updates (Proclaim) or deletes (Resign) the leader key, provided that its create revision is
 * unchanged.
 */
export function proposeLeaderUpdate(
  server: ApiMember,
  call: V3Call,
  update: LeaderKeyUpdate,
  system: System,
): void {
  const { key, createRevision, lease, value } = update
  if (key === '') {
    failCall(server, call, 'key-not-provided', system)
    return
  }
  const success = [value === null ? deleteOp(key) : putOp(key, value, lease)]
  const request = { compare: [compareCreateRevision(key, createRevision)], success, failure: [] }
  const task: Continuation = { kind: 'leader-key-txn', call, isStrict: value !== null }
  proposeForCall(server, { call, operation: { kind: 'txn', request }, task }, system)
}

/**
 * Sends the current leader, if there is one, and registers the call as an observer of the election.
 */
export function observeElection(
  server: ApiMember,
  call: V3Call,
  prefix: string,
  system: System,
): void {
  const { backend, calls } = server
  const leader = findPrefixOwner(server, call, prefix, system)
  if (leader !== undefined && 'error' in leader) {
    closeRpcStream(server, call, system)
    return
  }
  backend.isWatched = true
  calls.observers.set(call.exchange, { call, prefix, key: leader?.key ?? '' })
  if (leader === undefined) return
  const header = { revision: backend.keys.revision }
  sendRpcResponse(server, call, typedMessage('LeaderResponse', { header, kv: leader }), system)
}

/**
 * Wakes lock waiters and election candidates, and notifies election observers, after keys change.
 */
export function notifyLocksAndElections(
  server: ApiMember,
  changes: readonly Change[],
  system: System,
): void {
  const { calls } = server
  for (const change of changes) {
    for (const [exchange, { candidate, before }] of calls.queued) {
      if (!change.isDelete || change.key !== before) continue
      calls.queued.delete(exchange)
      awaitCandidateTurn(server, candidate, system)
    }
    for (const exchange of [...calls.observers.keys()]) {
      notifyObserver(server, exchange, change, system)
    }
  }
}

/**
 * Re-evaluates lock waiters, election candidates and observers after a snapshot has replaced the
 * store, because they were not notified of the changes in the snapshot. Upstream, their watches
 * catch up on those changes.
 */
export function recheckLocksAndElections(server: ApiMember, system: System): void {
  const { calls, backend } = server
  const { keys } = backend
  for (const [exchange, { candidate }] of [...calls.queued]) {
    calls.queued.delete(exchange)
    awaitCandidateTurn(server, candidate, system)
  }
  for (const [exchange, { call, prefix, key }] of [...calls.observers]) {
    const modRevision = keyAt(keys, key, keys.revision)?.modRevision ?? Number.POSITIVE_INFINITY
    if (modRevision <= calls.notifiedRevision) continue
    calls.observers.delete(exchange)
    startLinearizableRead(server, call, { kind: 'observe', call, prefix }, system)
  }
}

function notifyObserver(server: ApiMember, exchange: number, change: Change, system: System): void {
  const { calls } = server
  const observer = calls.observers.get(exchange)
  if (observer === undefined) return
  const { call, prefix, key } = observer
  const isRelevant = key === '' ? change.key.startsWith(prefix) : change.key === key
  if (!isRelevant || (key === '' && change.isDelete)) return
  if (change.isDelete) {
    calls.observers.delete(exchange)
    startLinearizableRead(server, call, { kind: 'observe', call, prefix }, system)
    return
  }
  calls.observers.set(exchange, { ...observer, key: change.key })
  const header = { revision: change.modRevision }
  sendRpcResponse(server, call, typedMessage('LeaderResponse', { header, kv: change }), system)
}
