import type { System } from '../../../../sim/host/system.ts'
import type { FailureName } from '../../../api/errors.ts'
import type { Message } from '../../../api/schema.ts'
import { type Written, written } from '../../../api/typed-message.ts'
import { refuseAccess } from '../../../auth/permission.ts'
import type { KeyValue } from '../../../mvcc/event.ts'
import { prefixRange } from '../../../mvcc/key-range.ts'
import { keyAt, keysAt } from '../../../mvcc/range.ts'
import {
  COMPARE_RESULT,
  COMPARE_TARGET,
  PLAIN_RANGE,
  SORT_ORDER,
  SORT_TARGET,
} from '../../../mvcc/request.ts'
import type { Call, Candidate, Task } from '../../raft/continuation.ts'
import type { ApiMember } from '../state.ts'
import { drawLeaseId } from './lease-id.ts'
import { propose, whenReadable, whoAsks } from './propose.ts'
import { fail, reply } from './reply.ts'

// Locks and elections: who wants one puts a key of its own under a prefix, and has it when no key there is older.
// Source: etcd v3.4.23, clientv3/concurrency, mutex.go and election.go.

/** Source: etcd v3.4.23, clientv3/concurrency/session.go, defaultSessionTTL. */
const SESSION_SECONDS = 60

/** The revision that an answer shows in its header. */
export function revisionOf({ fields }: Written): number {
  return (fields.header as { readonly revision?: number } | undefined)?.revision ?? 0
}

/** Whether a transaction's conditions held. */
export const hasSucceeded = ({ fields }: Written): boolean => fields.succeeded === true

/** The lease of somebody who has named none. */
export function sessionLease(system: System) {
  const id = drawLeaseId(system)
  const operation = { kind: 'lease-grant', request: { id, ttl: SESSION_SECONDS } } as const
  return { id, operation }
}

/** Begins to want a lock or the lead; without a lease it gets one that nobody renews. */
export function beginCandidacy(
  server: ApiMember,
  call: Call,
  { name, lease, value }: { readonly name: string; readonly lease: string; readonly value: string },
  system: System,
): void {
  const nothing = { key: '', revision: 0, headerRevision: 0 }
  const candidate: Candidate = { call, prefix: `${name}/`, lease, value, ...nothing }
  if (lease !== '0') {
    enter(server, candidate, system)
    return
  }
  const { id, operation } = sessionLease(system)
  const task: Task = { kind: 'begin-candidacy', candidate: { ...candidate, lease: id } }
  propose(server, { call, operation, task }, system)
}

/** Whether a key was made at a revision; 0: that it is not there. */
export function wasCreatedAt(key: string, createRevision: number): Message<'Compare'> {
  const others = { version: 0, modRevision: 0, value: '', lease: '0' }
  const { CREATE: target } = COMPARE_TARGET
  return { result: COMPARE_RESULT.EQUAL, target, key, rangeEnd: '', createRevision, ...others }
}

/** The write of a key with a lease. */
export function putOf(key: string, value: string, lease: string): Message<'RequestOp'> {
  const flags = { prevKv: false, ignoreValue: false, ignoreLease: false }
  return {
    requestRange: undefined,
    requestPut: { key, value, lease, ...flags },
    requestDeleteRange: undefined,
    requestTxn: undefined,
  }
}

/** The deletion of a key. */
export function deletionOf(key: string): Message<'RequestOp'> {
  return {
    requestRange: undefined,
    requestPut: undefined,
    requestDeleteRange: { key, rangeEnd: '', prevKv: false },
    requestTxn: undefined,
  }
}

function rangeOf(range: Partial<Message<'RangeRequest'>>): Message<'RequestOp'> {
  return {
    requestRange: { ...PLAIN_RANGE, ...range },
    requestPut: undefined,
    requestDeleteRange: undefined,
    requestTxn: undefined,
  }
}

const isLock = ({ call }: Candidate): boolean => call.method === 'v3lockpb.Lock/Lock'

/** Puts the candidate's key, unless it is there from an earlier time. */
export function enter(server: ApiMember, candidate: Candidate, system: System): void {
  const { call, prefix, lease, value } = candidate
  const key = prefix + BigInt(lease).toString(16)
  const oldest = rangeOf({
    ...prefixRange(prefix),
    sortOrder: SORT_ORDER.ASCEND,
    sortTarget: SORT_TARGET.CREATE,
    limit: 1,
  })
  const also = isLock(candidate) ? [oldest] : []
  const request = {
    compare: [wasCreatedAt(key, 0)],
    success: [putOf(key, value, lease), ...also],
    failure: [rangeOf({ key }), ...also],
  }
  const task: Task = { kind: 'enter-candidacy', candidate: { ...candidate, key } }
  propose(server, { call, operation: { kind: 'txn', request }, task }, system)
}

/** The keys under a prefix, oldest first. */
function oldestFirst({ backend }: ApiMember, prefix: string): readonly KeyValue[] {
  const { keys } = backend
  const found = keysAt(keys, prefixRange(prefix), keys.revision)
  return [...found].sort((one, other) => one.createRevision - other.createRevision)
}

/** Who has the lock, or leads; or why somebody may not know. */
export function oldestUnder(
  server: ApiMember,
  call: Call,
  prefix: string,
  system: System,
): KeyValue | undefined | { readonly refused: FailureName } {
  const refused = refuseReading(server, call, prefix, system)
  return refused === undefined ? oldestFirst(server, prefix)[0] : { refused }
}

function refuseReading(
  server: ApiMember,
  call: Call,
  prefix: string,
  system: System,
): FailureName | undefined {
  const asker = whoAsks(server, call, system)
  if ('refused' in asker) return asker.refused
  return refuseAccess(server.backend.users, asker, { kind: 'read', ...prefixRange(prefix) })
}

/** Its key is there: who finds no older one has a lock at once; a leader may have to change its value. */
export function takePlace(
  server: ApiMember,
  candidate: Candidate,
  result: Written,
  system: System,
): void {
  const { keys } = server.backend
  const { key, prefix, value, lease, call } = candidate
  const headerRevision = revisionOf(result)
  const own = keyAt(keys, key, headerRevision)
  const revision = own?.createRevision ?? headerRevision
  const placed = { ...candidate, revision, headerRevision }
  const [oldest] = keysAt(keys, prefixRange(prefix), headerRevision).toSorted(
    (one, other) => one.createRevision - other.createRevision,
  )
  if (isLock(candidate)) {
    if (oldest?.createRevision === revision) grant(server, placed, headerRevision, system)
    else awaitTurn(server, placed, system)
  } else if (own === undefined || own.value === value) awaitTurn(server, placed, system)
  else {
    const success = [putOf(key, value, lease)]
    const request = { compare: [wasCreatedAt(key, revision)], success, failure: [] }
    const task: Task = { kind: 'change-value', candidate: placed }
    propose(server, { call, operation: { kind: 'txn', request }, task }, system)
  }
}

/** Looks who is before it as soon as that cannot be an old answer. */
export function awaitTurn(server: ApiMember, candidate: Candidate, system: System): void {
  whenReadable(server, candidate.call, { kind: 'await-turn', candidate }, system)
}

/** Nobody is before it, or it waits for the youngest of those. */
export function look(server: ApiMember, candidate: Candidate, system: System): void {
  const { prefix, revision, call } = candidate
  const refused = refuseReading(server, call, prefix, system)
  if (refused !== undefined) {
    withdraw(server, candidate, system)
    fail(server, call, refused, system)
    return
  }
  const elder = oldestFirst(server, prefix).filter((one) => one.createRevision < revision)
  const before = elder.at(-1)
  if (before === undefined) {
    grant(server, candidate, server.backend.keys.revision, system)
    return
  }
  server.backend.isWatched = true
  server.calls.queued.set(call.exchange, { candidate, before: before.key })
}

function grant(server: ApiMember, candidate: Candidate, lookedAt: number, system: System): void {
  const { call, prefix, key, lease, revision, headerRevision } = candidate
  if (isLock(candidate)) {
    const message = written('LockResponse', { header: { revision: lookedAt }, key })
    reply(server, call, message, system)
    return
  }
  const leader = { name: prefix.slice(0, -1), key, rev: revision, lease }
  const message = written('CampaignResponse', { header: { revision: headerRevision }, leader })
  reply(server, call, message, system)
}

/** A client has gone away while it waited: its key goes, too. */
export function withdraw(server: ApiMember, { call, key }: Candidate, system: System): void {
  if (key === '') return
  const request = { key, rangeEnd: '', prevKv: false }
  const nobody = { ...call, exchange: 0 }
  propose(server, { call: nobody, operation: { kind: 'delete-range', request } }, system)
}
