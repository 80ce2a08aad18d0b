import { assert } from '../../base/assert.ts'
import { restoreMembership } from './changer.ts'
import type { Entry } from './log/entry.ts'
import {
  firstIndex,
  lastIndex,
  lastPossibleMatch,
  putEntries,
  putSnapshot,
  raiseCommit,
  readEntries,
  summarizeLog,
  termAt,
  withoutKnownPrefix,
} from './log/log.ts'
import { nextWriteIndex } from './log/writes.ts'
import { adoptMembership } from './membership.ts'
import type { Message, MessageDraft, Snapshot } from './message.ts'
import { emit, type Raft } from './raft.ts'
import { becomeFollower } from './role.ts'
import { draft, post } from './send.ts'

/**
 * Handles an append, heartbeat or snapshot from the leader of the current term. Each gets exactly
 * one response.
 *
 * Source: Raft paper, figures 2 and 13.
 */
export function handleLeaderMessage(raft: Raft, message: Message): void {
  const { kind, from } = message
  if (raft.role !== 'follower') becomeFollower(raft, message.term, from)
  raft.leader = from
  raft.electionElapsed = 0

  const response = draft(raft, kind === 'heartbeat' ? 'heartbeat-resp' : 'app-resp', from)
  if (kind === 'app') receiveAppend(raft, message, response)
  else if (kind === 'heartbeat') {
    raiseCommit(raft.log, message.commit)
    response.context = message.context
  } else {
    assert(message.snapshot !== undefined, 'a MsgSnap carries a snapshot')
    receiveSnapshot(raft, message.snapshot)
    response.index = raft.log.committed
  }
  post(raft, response)
}

function receiveAppend(raft: Raft, message: Message, response: MessageDraft): void {
  const { log, config } = raft
  const { index, logTerm, entries } = message
  if (index < log.committed) {
    // Committed entries agree with every leader's, and may be compacted, so there is no check.
    response.index = log.committed
    return
  }
  const term = termAt(log, index)
  const ownTerm = Math.max(term, 0)
  if (config.hooks.appendFits(config.version.missingTermIsZero ? ownTerm : term, logTerm)) {
    // Skipping known entries keeps a delayed append from truncating newer ones.
    if (entries.length > 0) storeEntries(raft, withoutKnownPrefix(log, entries))
    response.index = index + entries.length
    raiseCommit(log, Math.min(message.commit, response.index))
    return
  }
  emit(raft, { kind: 'append-rejected', message, ownTerm })
  const hint =
    config.version.rejectionHint === 'by-term'
      ? lastPossibleMatch(log, { index: Math.min(index, lastIndex(log)), term: logTerm })
      : { index: lastIndex(log), term: 0 }
  response.isRejected = true
  response.index = index
  response.rejectHint = hint.index
  response.logTerm = hint.term
}

function storeEntries(raft: Raft, entries: readonly Entry[]): void {
  const { log } = raft
  const first = entries[0]
  if (first !== undefined && first.index <= lastIndex(log)) {
    const { index, term } = first
    const existingTerm = Math.max(termAt(log, index), 0)
    emit(raft, { kind: 'log-conflict', index, existingTerm, conflictingTerm: term })
    const kind = index <= log.tail.first ? 'unstable-replaced' : 'unstable-truncated'
    putEntries(log, entries)
    emit(raft, { kind, index })
  } else putEntries(log, entries)
}

function receiveSnapshot(raft: Raft, snapshot: Snapshot): void {
  const { log } = raft
  const verdict = classifySnapshot(raft, snapshot)
  switch (verdict) {
    case 'obsolete':
    case 'too-early':
      break
    case 'without-self':
      emit(raft, { kind: 'snapshot-without-self', snapshot })
      break
    case 'in-log':
      emit(raft, { kind: 'snapshot-fast-forwarded', ...summarizeLog(log), snapshot })
      raiseCommit(log, snapshot.index)
      break
    case 'needed':
      installSnapshot(raft, snapshot)
  }
  const kind = verdict === 'needed' ? 'snapshot-accepted' : 'snapshot-ignored'
  emit(raft, { kind, commit: log.committed, snapshot })
}

function classifySnapshot(raft: Raft, { index, term, confState }: Snapshot) {
  const { id, log, config } = raft
  const { voters, learners, votersOutgoing } = confState
  const isListed = [...voters, ...learners, ...votersOutgoing].includes(id)
  if (config.hooks.acceptsSnapshot(index, log.committed, isListed)) {
    if (config.hooks.appliesChangesBeforeSnapshot && hasUnappliedChange(raft)) return 'too-early'
    return termAt(log, index) === term ? 'in-log' : 'needed'
  }
  return index > log.committed && !isListed ? 'without-self' : 'obsolete'
}

function hasUnappliedChange({ log, applyCursor }: Raft): boolean {
  // An earlier snapshot may have replaced the unapplied entries.
  const low = Math.max(applyCursor.applied + 1, firstIndex(log))
  const unapplied = readEntries(log, low, log.committed + 1, Number.POSITIVE_INFINITY)
  return unapplied.some(({ change }) => change !== undefined)
}

function installSnapshot(raft: Raft, snapshot: Snapshot): void {
  const { log, config, applyCursor } = raft
  const before = {
    committed: log.committed,
    applied: applyCursor.applied,
    applying: applyCursor.delivered,
    unstable: {
      entries: { first: log.tail.first, length: log.tail.length },
      offsetInProgress: nextWriteIndex(log, config.version),
    },
  }
  emit(raft, { kind: 'snapshot-restoring', log: before, snapshot })
  putSnapshot(log, snapshot)
  const settings = { ...config, lastIndex: snapshot.index }
  adoptMembership(raft, restoreMembership(snapshot.confState, settings))
  emit(raft, { kind: 'snapshot-restored', ...summarizeLog(log), snapshot })
}
