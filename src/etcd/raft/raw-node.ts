// The outputs of a node; node.ts has its inputs. The names are those of etcd-io/raft's RawNode.

import { assert } from '../../base/assert.ts'
import { canDeliver, deliver } from './log/apply-cursor.ts'
import { collectWrites, createReceipt, hasWrites } from './log/writes.ts'
import {
  APPEND_THREAD,
  APPLY_THREAD,
  createMessage,
  EMPTY_QUEUE,
  enqueue,
  type Message,
  type WriteReceipt,
} from './message.ts'
import { hardStateOf, type Raft } from './raft.ts'
import { NO_READ_STATES, type Ready } from './ready.ts'
import { dispatch } from './step.ts'
import { handleApplied, handleWritten } from './storage-responses.ts'

/** Returns true if `ready` would return any work. */
export function hasReady(raft: Raft): boolean {
  const { log, config } = raft
  return (
    raft.outbox.length > 0 ||
    raft.afterDurable.length > 0 ||
    raft.readStates.length > 0 ||
    hasWrites(log, config.version) ||
    canDeliver(raft.applyCursor, log, config) ||
    hasSoftStateChanged(raft) ||
    hasHardStateChanged(raft)
  )
}

/** Returns true if the next `Ready` has a new leader or role. */
export function hasSoftStateChanged({ leader, role, reportedSoftState: reported }: Raft): boolean {
  return leader !== reported.leader || role !== reported.role
}

function hasHardStateChanged({ term, vote, log, reportedHardState: reported }: Raft): boolean {
  return term !== reported.term || vote !== reported.vote || log.committed !== reported.commit
}

/**
 * Removes the node's pending work and returns it. Without `asyncStorageWrites`, the application
 * must call `advance` before it calls `ready` again.
 */
export function ready(raft: Raft): Ready {
  const { log, config, leader, role, readStates, afterDurable, reportedHardState: reported } = raft
  const { entries, snapshot } = collectWrites(log, config.version)
  const work = {
    softState: hasSoftStateChanged(raft) ? { leader, role } : undefined,
    hardState: hasHardStateChanged(raft) ? hardStateOf(raft) : undefined,
    readStates: readStates.length > 0 ? readStates : NO_READ_STATES,
    entries,
    snapshot,
    committedEntries: deliver(raft.applyCursor, log, config),
    messages: raft.outbox,
    mustSync: entries.length > 0 || raft.term !== reported.term || raft.vote !== reported.vote,
  }
  raft.reportedSoftState = work.softState ?? raft.reportedSoftState
  raft.reportedHardState = work.hardState ?? reported
  if (readStates.length > 0) raft.readStates = []
  raft.outbox = EMPTY_QUEUE
  raft.afterDurable = EMPTY_QUEUE

  // etcd 3.4 writes overwritten entries again, so its receipts are valid in any term.
  const receipt = createReceipt(
    log,
    config.version.repeatsUnstableEntries ? 0 : raft.term,
    snapshot,
  )
  if (config.asyncStorageWrites) {
    work.messages = [...work.messages, ...storageRequests(raft.id, work, afterDurable, receipt)]
    return work
  }
  // The application writes before it sends, so held messages can follow the others.
  let selfAddressed = EMPTY_QUEUE
  for (const message of afterDurable) {
    if (message.to === raft.id) selfAddressed = enqueue(selfAddressed, message)
    else work.messages = enqueue(work.messages, message)
  }
  assert(raft.outstanding === undefined, 'advance was called for the previous Ready')
  const { committedEntries } = work
  if (selfAddressed.length > 0 || receipt !== undefined || committedEntries.length > 0) {
    raft.outstanding = { selfAddressed, receipt, committedEntries }
  }
  return work
}

/** Reports that the last `Ready` has been written, sent and applied. */
export function advance(raft: Raft): void {
  assert(!raft.config.asyncStorageWrites, 'advance is not used with asyncStorageWrites')
  if (raft.outstanding === undefined) return
  const { selfAddressed, receipt, committedEntries } = raft.outstanding
  raft.outstanding = undefined
  for (const message of selfAddressed) dispatch(raft, message)
  if (receipt !== undefined) handleWritten(raft, receipt)
  handleApplied(raft, committedEntries)
}

/**
 * Expresses a `Ready` as requests to the storage threads. Each request carries the messages that
 * its thread delivers when it has finished.
 */
function storageRequests(
  id: number,
  { entries, snapshot, hardState, committedEntries }: Ready,
  afterDurable: readonly Message[],
  receipt: WriteReceipt | undefined,
): Message[] {
  const requests: Message[] = []
  if (entries.length > 0 || snapshot || hardState || afterDurable.length > 0) {
    const done = { kind: 'storage-append-resp', from: APPEND_THREAD, to: id } as const
    const responses = receipt
      ? [...afterDurable, createMessage({ ...done, ...receipt })]
      : afterDurable
    const write = { entries, snapshot, ...hardState, responses }
    requests.push(createMessage({ kind: 'storage-append', from: id, to: APPEND_THREAD, ...write }))
  }
  if (committedEntries.length > 0) {
    const done = { kind: 'storage-apply-resp', from: APPLY_THREAD, to: id } as const
    const responses = [createMessage({ ...done, entries: committedEntries })]
    const apply = { entries: committedEntries, responses }
    requests.push(createMessage({ kind: 'storage-apply', from: id, to: APPLY_THREAD, ...apply }))
  }
  return requests
}
