import { assert } from '../../base/assert.ts'
import { restoreMembership } from './changer.ts'
import type { Entry } from './log/entry.ts'
import {
  append,
  claimedTermAt,
  commitTo,
  findConflict,
  findConflictByTerm,
  lastIndex,
  reachOf,
  restoreLog,
  termAt,
} from './log/log.ts'
import { adoptMembership } from './membership.ts'
import type { Message, Snapshot } from './message.ts'
import { type Raft, tell } from './raft.ts'
import { becomeFollower } from './role.ts'
import { acknowledge, draft, post } from './send.ts'

/**
 * A follower takes in an append: what fits is appended and acknowledged, the rest is rejected with a hint.
 *
 * Source: etcd-io/raft, raft.go, handleAppendEntries; log.go, maybeAppend.
 */
export function takeAppend(raft: Raft, message: Message): void {
  const { log } = raft
  const { from, index, logTerm, entries } = message
  if (index < log.committed) {
    acknowledge(raft, from, log.committed)
    return
  }
  const ownTerm = claimedTermAt(log, index)
  if (!raft.config.rules.appendFits(ownTerm, logTerm)) {
    rejectAppend(raft, message, Math.max(ownTerm, 0))
    return
  }
  const last = index + entries.length
  if (entries.length > 0) appendNew(raft, entries)
  commitTo(log, Math.min(message.commit, last))
  acknowledge(raft, from, last)
}

/** Appends what is not there yet; an append whose entries all are, never cuts the log. */
function appendNew(raft: Raft, entries: readonly Entry[]): void {
  const { log } = raft
  const position = findConflict(log, entries)
  const conflict = entries[position]
  if (conflict === undefined) return
  const { index, term } = conflict
  if (index <= lastIndex(log)) {
    const existingTerm = Math.max(termAt(log, index), 0)
    tell(raft, { kind: 'log-conflict', index, existingTerm, conflictingTerm: term })
  }
  assert(index > log.committed, 'nothing committed is in conflict with a leader')
  const note = append(log, position === 0 ? entries : entries.slice(position))
  if (note !== undefined) tell(raft, note)
}

function rejectAppend(raft: Raft, message: Message, ownTerm: number): void {
  const { log } = raft
  const { from, index, logTerm } = message
  tell(raft, { kind: 'append-rejected', message, ownTerm })
  const last = lastIndex(log)
  // Where the logs may match: terms above the leader's are stepped over.
  const byTerm = findConflictByTerm(log, Math.min(index, last), logTerm)
  const hint = raft.config.rules.rejectionHint(byTerm, last)
  const rejection = draft(raft, 'app-resp', from)
  rejection.index = index
  rejection.isRejected = true
  rejection.rejectHint = hint.index
  rejection.logTerm = hint.term
  post(raft, rejection)
}

/** A follower takes in a heartbeat. */
export function takeHeartbeat(raft: Raft, { from, commit, context }: Message): void {
  commitTo(raft.log, commit)
  const response = draft(raft, 'heartbeat-resp', from)
  response.context = context
  post(raft, response)
}

/**
 * A follower takes in a snapshot, or tells how far it is without it.
 *
 * Source: etcd-io/raft, raft.go, handleSnapshot.
 */
export function takeSnapshot(raft: Raft, { from, snapshot }: Message): void {
  const { log } = raft
  assert(snapshot !== undefined, 'a snapshot message carries one')
  const isRestored = restore(raft, snapshot)
  const commit = log.committed
  tell(raft, { kind: isRestored ? 'snapshot-accepted' : 'snapshot-ignored', commit, snapshot })
  acknowledge(raft, from, isRestored ? lastIndex(log) : commit)
}

/** Source: etcd-io/raft, raft.go, restore. */
function restore(raft: Raft, snapshot: Snapshot): boolean {
  const { log, config } = raft
  const { voters, learners, votersOutgoing } = snapshot.confState
  const isListed = [voters, learners, votersOutgoing].some((ids) => ids.includes(raft.id))
  if (!config.rules.takesSnapshot(snapshot.index, log.committed, isListed)) {
    const isNew = snapshot.index > log.committed
    if (isNew && !isListed) tell(raft, { kind: 'snapshot-without-self', snapshot })
    return false
  }
  if (raft.role !== 'follower') {
    tell(raft, { kind: 'snapshot-to-leader' })
    becomeFollower(raft, raft.term + 1, 0)
    return false
  }
  if (termAt(log, snapshot.index) === snapshot.term) {
    tell(raft, { kind: 'snapshot-fast-forwarded', ...reachOf(log), snapshot })
    commitTo(log, snapshot.index)
    return false
  }
  tell(raft, { kind: 'snapshot-restoring', log, snapshot })
  restoreLog(log, snapshot)
  const settings = { ...config, lastIndex: lastIndex(log) }
  adoptMembership(raft, restoreMembership(snapshot.confState, settings))
  tell(raft, { kind: 'snapshot-restored', ...reachOf(log), snapshot })
  return true
}
