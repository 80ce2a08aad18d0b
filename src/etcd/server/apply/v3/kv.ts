import { formatLeaseId } from '../../../../base/text/hex-id.ts'
import { decodeUtf8 } from '../../../../base/text/utf8.ts'
import type { System } from '../../../../sim/host/system.ts'
import { typedMessage } from '../../../api/typed-message.ts'
import { attachKey } from '../../../lease/lessor.ts'
import { compactTo } from '../../../mvcc/compaction.ts'
import { NO_ID } from '../../../mvcc/event.ts'
import { hashKeys } from '../../../mvcc/key-hash.ts'
import { isRejected } from '../../../mvcc/response.ts'
import {
  applyDeleteRange,
  applyPut,
  applyTransaction,
  type LeaseCheck,
} from '../../../mvcc/transaction.ts'
import { beginWriteTxn, endWriteTxn, type WriteTxn } from '../../../mvcc/write.ts'
import { emitEvent } from '../../../shared/emit.ts'
import { toValueField } from '../../../shared/store-events.ts'
import { logEvent, logLine } from '../../logger.ts'
import { profileOf } from '../../profile.ts'
import { crashDuringApply } from '../fatal.ts'
import type { Replica } from '../state-machine.ts'
import type { Applier } from './applier.ts'
import { type Backend, dbFileSize, storedSize } from './backend.ts'

export const leaseCheck =
  ({ leases }: Backend): LeaseCheck =>
  (id) =>
    leases.byId.has(id)

/**
 * Commits a write: attaches keys to their leases, queues the changes for watchers and grows the
 * database.
 */
export function commitWrite(replica: Replica, writing: WriteTxn, system: System): void {
  const { backend, rules, config, id } = replica
  const { leases } = backend
  const changes = endWriteTxn(writing)
  let size = 0
  for (const change of changes) {
    const shouldAttach =
      rules.member.detachesFromOldLease || change.isDelete || !leases.byKey.has(change.key)
    if (shouldAttach) attachKey(leases, change.key, change.lease)
    if (backend.isWatched) backend.pendingChanges.push(change)
    size += storedSize(change)
    emitEvent(system, {
      kind: 'kv.changed',
      name: config.name,
      memberId: id,
      operation: change.isDelete ? 'delete' : 'put',
      key: decodeUtf8(change.key),
      revision: backend.keys.revision,
      ...(change.lease !== NO_ID && { attachedTo: formatLeaseId(change.lease) }),
      ...toValueField(change.isDelete ? null : change.value),
    })
  }
  grow(backend, size)
}

/** New data uses free space before the file grows. */
function grow(backend: Backend, bytes: number): void {
  const used = backend.size.used + bytes
  backend.size = { used, file: Math.max(backend.size.file, dbFileSize(used)) }
}

/**
 * Source, also for the other appliers in this file: etcd v3.4.23, etcdserver/apply.go,
 * applierV3backend.
 */
export const putApplier: Applier<'put'> = (replica, request, system) => {
  const { backend } = replica
  const writing = beginWriteTxn(backend.keys)
  const response = applyPut(writing, request, leaseCheck(backend))
  if (isRejected(response)) return response
  commitWrite(replica, writing, system)
  return typedMessage('PutResponse', response)
}

/** Deletes a range. An empty range is not an error. */
export const deleteRangeApplier: Applier<'delete-range'> = (replica, request, system) => {
  const { backend } = replica
  const writing = beginWriteTxn(backend.keys)
  const response = applyDeleteRange(writing, request)
  commitWrite(replica, writing, system)
  return typedMessage('DeleteRangeResponse', response)
}

/** Applies a transaction, or exits the process in the cases where etcd panics. */
export const txnApplier: Applier<'txn'> = (replica, request, system) => {
  const { backend } = replica
  const writing = beginWriteTxn(backend.keys)
  const profile = profileOf(replica.config)
  const response = applyTransaction(writing, request, leaseCheck(backend), profile)
  if ('kind' in response) {
    // A partially applied txn cannot be rolled back, so etcd panics.
    crashDuringApply(
      replica,
      { kind: 'panic', source: 'etcdserver', text: profile.txnPanic },
      system,
    )
    return { error: response.reason }
  }
  if (isRejected(response)) return response
  commitWrite(replica, writing, system)
  return typedMessage('TxnResponse', response)
}

/** Upper bound of the compaction time that is reported in the log. */
const MAX_COMPACTION_US = 900
/** Source: etcd v3.5.30, mvcc/hash.go, hashStorageMaxSize. */
const MAX_CACHED_HASHES = 10

/**
 * Compacts the key history in a single step.
 * Departure: upstream deletes 1000 revisions every 10 ms in the background. They are already
 * unreadable during that time. See `background-work-of-store` in docs/fidelity.md.
 */
export const compactionApplier: Applier<'compaction'> = (replica, { revision }, system) => {
  const { backend, rules } = replica
  const { keys } = backend
  const { keepsTombstoneAtCompaction: keepsTombstone, cachesCompactionHashes } = profileOf(
    replica.config,
  )
  const hash = cachesCompactionHashes ? hashKeys(keys, revision) : undefined
  const error = compactTo(keys, revision, { keepsLatest: rules.member.keepsLatest, keepsTombstone })
  if (error !== undefined) return error
  if (hash !== undefined && !isRejected(hash)) {
    backend.compactionHashes = [...backend.compactionHashes, { ...hash, revision }].slice(
      -MAX_CACHED_HASHES,
    )
  }
  let used = 0
  for (const change of keys.changes) used += storedSize(change)
  backend.size = { ...backend.size, used: Math.min(backend.size.file, 16_384 + used) }
  const tookUs = system.randomInt('compaction-time', 100, MAX_COMPACTION_US)
  logLine(system, 'I', 'mvcc', `store.index: compact ${revision}`)
  logEvent(system, {
    level: 'info',
    msg: 'finished scheduled compaction',
    fields: { 'compact-revision': revision, took: `${tookUs}µs` },
    capnslog: [['I', 'mvcc', `finished scheduled compaction at ${revision} (took ${tookUs}µs)`]],
  })
  return typedMessage('HeaderResponse', { header: { revision: keys.revision } })
}
