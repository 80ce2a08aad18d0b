import type { System } from '../../../../sim/host/system.ts'
import type { Message } from '../../../api/schema.ts'
import { written } from '../../../api/typed-message.ts'
import type { Change } from '../../../mvcc/event.ts'
import type { Call, Speech, Task } from '../../raft/continuation.ts'
import type { ApiMember } from '../state.ts'
import type { Handlers } from './handler.ts'
import {
  awaitTurn,
  beginCandidacy,
  deletionOf,
  oldestUnder,
  putOf,
  sessionLease,
  wasCreatedAt,
} from './mutex.ts'
import { propose, whenReadable } from './propose.ts'
import { endStream, fail, reply } from './reply.ts'

/** Source: etcd v3.4.23, etcdserver/api/v3lock and v3election. */
export const ELECTION_HANDLERS: Handlers<'v3lockpb.'> & Handlers<'v3electionpb.'> = {
  'v3lockpb.Lock/Lock': (server, call, { name, lease }, system) =>
    beginCandidacy(server, call, { name, lease, value: '' }, system),
  'v3lockpb.Lock/Unlock': (server, call, { key }, system) => {
    if (key === '') {
      fail(server, call, 'key-not-provided', system)
      return
    }
    const request = { key, rangeEnd: '', prevKv: false }
    const task: Task = { kind: 'speak-as-leader', call, isStrict: false }
    propose(server, { call, operation: { kind: 'delete-range', request }, task }, system)
  },
  'v3electionpb.Election/Campaign': (server, call, request, system) =>
    beginCandidacy(server, call, request, system),
  'v3electionpb.Election/Proclaim': (server, call, { leader, value }, system) =>
    beginSpeech(server, call, leader, value, system),
  'v3electionpb.Election/Resign': (server, call, { leader }, system) =>
    beginSpeech(server, call, leader, null, system),
  'v3electionpb.Election/Leader': (server, call, { name }, system) =>
    whenReadable(server, call, { kind: 'find-leader', call, prefix: `${name}/` }, system),
  'v3electionpb.Election/Observe': (server, call, { name }, system) =>
    whenReadable(server, call, { kind: 'observe', call, prefix: `${name}/` }, system),
}

/** A session needs a lease: who names none gets one, which nobody renews. */
function beginSpeech(
  server: ApiMember,
  call: Call,
  leader: Message<'LeaderKey'> | undefined,
  value: string | null,
  system: System,
): void {
  if (leader === undefined) {
    fail(server, call, 'leader-missing', system)
    return
  }
  const { key, rev: createRevision, lease } = leader
  const speech = { key, createRevision, lease, value }
  if (lease !== '0') speak(server, call, speech, system)
  else {
    const { id, operation } = sessionLease(system)
    const task: Task = { kind: 'speak', call, speech: { ...speech, lease: id } }
    propose(server, { call, operation, task }, system)
  }
}

/** Changes or deletes the key of a leader, if it is still the same. */
export function speak(server: ApiMember, call: Call, speech: Speech, system: System): void {
  const { key, createRevision, lease, value } = speech
  if (key === '') {
    fail(server, call, 'key-not-provided', system)
    return
  }
  const success = [value === null ? deletionOf(key) : putOf(key, value, lease)]
  const request = { compare: [wasCreatedAt(key, createRevision)], success, failure: [] }
  const task: Task = { kind: 'speak-as-leader', call, isStrict: value !== null }
  propose(server, { call, operation: { kind: 'txn', request }, task }, system)
}

/** Tells who leads now, and follows that key; or waits for somebody to lead. */
export function observe(server: ApiMember, call: Call, prefix: string, system: System): void {
  const { backend, calls } = server
  const leader = oldestUnder(server, call, prefix, system)
  if (leader !== undefined && 'refused' in leader) {
    endStream(server, call, system)
    return
  }
  backend.isWatched = true
  calls.observers.set(call.exchange, { call, prefix, key: leader?.key ?? '' })
  if (leader === undefined) return
  const header = { revision: backend.keys.revision }
  reply(server, call, written('LeaderResponse', { header, kv: leader }), system)
}

/** Locks and elections go on when keys have changed. */
export function followChanges(server: ApiMember, changes: readonly Change[], system: System): void {
  const { calls } = server
  for (const change of changes) {
    for (const [exchange, { candidate, before }] of calls.queued) {
      if (!change.isDelete || change.key !== before) continue
      calls.queued.delete(exchange)
      awaitTurn(server, candidate, system)
    }
    for (const exchange of [...calls.observers.keys()]) {
      showChange(server, exchange, change, system)
    }
  }
}

function showChange(server: ApiMember, exchange: number, change: Change, system: System): void {
  const { calls } = server
  const observer = calls.observers.get(exchange)
  if (observer === undefined) return
  const { call, prefix, key } = observer
  const violationExpected = key === '' ? change.key.startsWith(prefix) : change.key === key
  if (!violationExpected || (key === '' && change.isDelete)) return
  if (change.isDelete) {
    calls.observers.delete(exchange)
    whenReadable(server, call, { kind: 'observe', call, prefix }, system)
    return
  }
  calls.observers.set(exchange, { ...observer, key: change.key })
  const header = { revision: change.modRevision }
  reply(server, call, written('LeaderResponse', { header, kv: change }), system)
}
