import { assert } from '../../base/assert.ts'
import { encodedSizeOf } from './log/entry-size.ts'
import { acceptApplying, endOf, hasNextCommitted, nextCommitted } from './log/log.ts'
import { acceptUnstable, hasNextEntries, nextEntries, nextSnapshot } from './log/unstable.ts'
import {
  APPEND_THREAD,
  APPLY_THREAD,
  draftMessage,
  EMPTY_QUEUE,
  enqueue,
  type Message,
} from './message.ts'
import { hardStateOf, type Raft } from './raft.ts'
import { NO_READ_STATES, type Ready } from './ready.ts'
import { stepRaft } from './step.ts'

/** Whether the owner has anything to do. Source: etcd-io/raft, rawnode.go, HasReady. */
export function hasReady(raft: Raft): boolean {
  const { log } = raft
  return (
    raft.outbox.length > 0 ||
    raft.afterDurable.length > 0 ||
    hasNextEntries(log.unstable) ||
    hasNextCommitted(log) ||
    isSoftStateNew(raft) ||
    isHardStateNew(raft) ||
    nextSnapshot(log.unstable) !== undefined ||
    raft.readStates.length > 0
  )
}

function isSoftStateNew({ leader, role, toldSoft }: Raft): boolean {
  return leader !== toldSoft.leader || role !== toldSoft.role
}

function isHardStateNew({ term, vote, log, toldHard }: Raft): boolean {
  const isSame =
    term === toldHard.term && vote === toldHard.vote && log.committed === toldHard.commit
  return !isSame && (term !== 0 || vote !== 0 || log.committed !== 0)
}

/**
 * What the owner must do next; it counts as handed out. In synchronous mode `advance` must follow before
 * the next.
 *
 * Source: etcd-io/raft, rawnode.go, Ready, readyWithoutAccept and acceptReady.
 */
export function ready(raft: Raft): Ready {
  const { log, toldHard, leader, role } = raft
  const entries = nextEntries(log.unstable)
  const work: Work = {
    softState: isSoftStateNew(raft) ? { leader, role } : undefined,
    hardState: isHardStateNew(raft) ? hardStateOf(raft) : undefined,
    // The node goes on adding to a list that is empty: the owner is given another one.
    readStates: raft.readStates.length > 0 ? raft.readStates : NO_READ_STATES,
    entries,
    snapshot: nextSnapshot(log.unstable),
    committedEntries: nextCommitted(log),
    messages: raft.outbox,
    mustSync: entries.length > 0 || raft.term !== toldHard.term || raft.vote !== toldHard.vote,
  }
  if (raft.config.asyncStorageWrites) addStorageMessages(raft, work)
  else keepOwnMessages(raft, work)
  accept(raft, work)
  return work
}

/** What is handed out, while its messages are put together. */
type Work = Omit<Ready, 'messages'> & { messages: Message[] }

function accept(raft: Raft, { softState, hardState, committedEntries }: Ready): void {
  if (softState !== undefined) raft.toldSoft = softState
  if (hardState !== undefined) raft.toldHard = hardState
  if (raft.readStates.length > 0) raft.readStates = []
  raft.outbox = EMPTY_QUEUE
  raft.afterDurable = EMPTY_QUEUE
  acceptUnstable(raft.log.unstable, raft.config.rules.handsOutAgain)
  // Most hand-outs apply nothing; looking for a last entry then, at -1, took 4 % of an idle world.
  if (committedEntries.length === 0) return
  const last = committedEntries[committedEntries.length - 1]
  if (last !== undefined) acceptApplying(raft.log, last.index, encodedSizeOf(committedEntries))
}

/** Synchronous mode: messages to the node itself, and storage's answers, are stepped by `advance`. */
function keepOwnMessages(raft: Raft, work: Work): void {
  assert(raft.onAdvance.length === 0, 'the last hand-out was advanced')
  for (const answer of raft.afterDurable) {
    if (answer.to === raft.id) raft.onAdvance = enqueue(raft.onAdvance, answer)
    else work.messages = enqueue(work.messages, answer)
  }
  if (awaitsStorage(raft, work)) {
    raft.onAdvance = enqueue(raft.onAdvance, appendResponse(raft, work))
  }
  if (work.committedEntries.length > 0) {
    raft.onAdvance = enqueue(raft.onAdvance, applyResponse(raft, work))
  }
}

/** Asynchronous mode: all work goes to the storage threads as messages. */
function addStorageMessages(raft: Raft, work: Work): void {
  const { entries, hardState, snapshot, committedEntries } = work
  const { afterDurable } = raft
  const mustWrite = entries.length > 0 || hardState !== undefined || snapshot !== undefined
  if (mustWrite || afterDurable.length > 0) {
    const append = draftMessage('storage-append', raft.id, APPEND_THREAD, 0)
    const own = awaitsStorage(raft, work) ? [appendResponse(raft, work)] : []
    const responses = [...afterDurable, ...own]
    work.messages = enqueue(
      work.messages,
      Object.assign(append, { entries, responses, snapshot }, hardState),
    )
  }
  if (committedEntries.length > 0) {
    const apply = draftMessage('storage-apply', raft.id, APPLY_THREAD, 0)
    apply.entries = committedEntries
    apply.responses = [applyResponse(raft, work)]
    work.messages = enqueue(work.messages, apply)
  }
}

/** Whether anything is not known to be stored: whoever writes must then say so. */
function awaitsStorage({ log }: Raft, { snapshot }: Ready): boolean {
  return log.unstable.entries.length > 0 || snapshot !== undefined
}

/**
 * Says that everything up to the last entry is stored. It carries the term: what was written under an old
 * one may have been written over since. What is handed out until it is stored needs no such care.
 */
function appendResponse({ log, id, term, config }: Raft, { snapshot }: Ready): Message {
  const ownTerm = config.rules.handsOutAgain ? 0 : term
  const response = draftMessage('storage-append-resp', APPEND_THREAD, id, ownTerm)
  response.snapshot = snapshot
  if (log.unstable.entries.length > 0) {
    const last = endOf(log)
    response.index = last.index
    response.logTerm = last.term
  }
  return response
}

function applyResponse({ id }: Raft, { committedEntries }: Ready): Message {
  const response = draftMessage('storage-apply-resp', APPLY_THREAD, id, 0)
  response.entries = committedEntries
  return response
}

/** Tells that what was handed out last is written, sent and applied. Not for asynchronous mode. */
export function advance(raft: Raft): void {
  assert(!raft.config.asyncStorageWrites, 'storage threads answer for themselves')
  const { onAdvance } = raft
  raft.onAdvance = EMPTY_QUEUE
  for (const answer of onAdvance) stepRaft(raft, answer)
}
