import { written } from '../../../api/typed-message.ts'
import { attachKey } from '../../../lease/lessor.ts'
import { compactTo } from '../../../mvcc/compaction.ts'
import { isRefused } from '../../../mvcc/response.ts'
import {
  applyDeleteRange,
  applyPut,
  applyTransaction,
  type LeaseCheck,
} from '../../../mvcc/transaction.ts'
import { beginWriting, endWriting, type Writing } from '../../../mvcc/write.ts'
import { say } from '../../logger.ts'
import { endBroken } from '../fatal.ts'
import type { Replica } from '../state-machine.ts'
import type { Carrier } from './applier.ts'
import { type Backend, fileSize, storedSize } from './backend.ts'

const leaseCheck =
  ({ leases }: Backend): LeaseCheck =>
  (id) =>
    leases.byId.has(id)

/** Ends what was written: keys hang on their leases, and watchers will hear of it. */
export function finishWriting({ backend, rules }: Replica, writing: Writing): void {
  const { leases } = backend
  const changes = endWriting(writing)
  let size = 0
  for (const change of changes) {
    const isMoving = rules.member.movesKeys || change.isDelete || !leases.byKey.has(change.key)
    if (isMoving) attachKey(leases, change.key, change.lease)
    if (backend.isWatched) backend.untold.push(change)
    size += storedSize(change)
  }
  grow(backend, size)
}

/** New data fills what is free before the file grows. */
function grow(backend: Backend, bytes: number): void {
  const used = backend.size.used + bytes
  backend.size = { used, file: Math.max(backend.size.file, fileSize(used)) }
}

/** Source of all four: etcd v3.4.23, etcdserver/apply.go, applierV3backend. */
export const put: Carrier<'put'> = (replica, request) => {
  const { backend } = replica
  const writing = beginWriting(backend.keys)
  const response = applyPut(writing, request, leaseCheck(backend))
  if (isRefused(response)) return response
  finishWriting(replica, writing)
  return written('PutResponse', response)
}

/** Deletes a range; nothing there is no mistake. */
export const deleteRange: Carrier<'delete-range'> = (replica, request) => {
  const { backend } = replica
  const writing = beginWriting(backend.keys)
  const response = applyDeleteRange(writing, request)
  finishWriting(replica, writing)
  return written('DeleteRangeResponse', response)
}

/** Applies a transaction, or exits the process in the cases where etcd 3.4.23 panics. */
export const transact: Carrier<'txn'> = (replica, request, system) => {
  const { backend } = replica
  const writing = beginWriting(backend.keys)
  const response = applyTransaction(writing, request, leaseCheck(backend))
  if ('kind' in response) {
    // Half of it cannot be taken back.
    const text = 'unexpected error during txn: etcdserver: key not found'
    endBroken(replica, { kind: 'panic', source: 'etcdserver', text }, system)
    return { refused: response.why }
  }
  if (isRefused(response)) return response
  finishWriting(replica, writing)
  return written('TxnResponse', response)
}

/** How long a removal of old changes takes at most, in microseconds. */
const MAX_REMOVAL_US = 900

/**
 * Compacts the history. The removal is done at once.
 *
 * Departure: upstream removes 1000 changes every 10 ms beside its work; nobody can read them meanwhile.
 */
export const compact: Carrier<'compaction'> = (replica, { revision }, system) => {
  const { backend, applied, rules } = replica
  const { keys } = backend
  const refusal = compactTo(keys, revision, rules.member.keepsLatest)
  if (refusal !== undefined) return refusal
  let used = 0
  for (const change of keys.changes) used += storedSize(change)
  backend.size = { ...backend.size, used: Math.min(backend.size.file, 16_384 + used) }
  if (applied.index > backend.replaysTo) {
    const tookUs = system.draw('compaction-time', 100, MAX_REMOVAL_US)
    say(system, 'I', 'mvcc', `store.index: compact ${revision}`)
    say(system, 'I', 'mvcc', `finished scheduled compaction at ${revision} (took ${tookUs}µs)`)
  }
  return written('HeaderResponse', { header: { revision: keys.revision } })
}
