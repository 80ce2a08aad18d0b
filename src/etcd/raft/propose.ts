import { assert } from '../../base/assert.ts'
import { isJoint } from './changer.ts'
import type { ConfChange } from './conf-change.ts'
import { EMPTY_ENTRY, type Entry } from './log/entry.ts'
import { totalPayloadSize } from './log/entry-size.ts'
import { lastIndex, putEntries } from './log/log.ts'
import { emit, type Raft } from './raft.ts'
import type { StepError } from './ready.ts'
import { advanceCommit, broadcastAppends } from './replicate.ts'
import { acknowledge } from './send.ts'
import { findMember } from './tracker.ts'

/**
 * Appends proposed entries to the leader's log and replicates them. A configuration change that is
 * not allowed now is replaced by an empty entry.
 */
export function proposeAsLeader(raft: Raft, proposed: readonly Entry[]): StepError | undefined {
  assert(proposed.length > 0, 'a proposal has entries')
  if (findMember(raft.members, raft.id) === undefined) return 'proposal-dropped'
  const target = raft.transferTarget
  if (target !== 0) {
    emit(raft, { kind: 'proposal-dropped-in-transfer', target })
    return 'proposal-dropped'
  }
  const next = lastIndex(raft.log) + 1
  const admitted = proposed.map((entry, offset) =>
    entry.change === undefined || admitConfChange(raft, entry.change, next + offset)
      ? entry
      : EMPTY_ENTRY,
  )
  if (!appendAsLeader(raft, admitted)) return 'proposal-dropped'
  broadcastAppends(raft)
  return undefined
}

/** Assigns terms and indexes and appends. Returns false if `maxUncommittedSize` prevents it. */
export function appendAsLeader(raft: Raft, proposed: readonly Entry[]): boolean {
  const { term, log, config } = raft
  const size = totalPayloadSize(proposed)
  if (exceedsUncommittedLimit(raft, size)) {
    emit(raft, { kind: 'proposal-dropped-too-large' })
    return false
  }
  raft.uncommittedSize += size
  const next = lastIndex(log) + 1
  const entries = proposed.map(({ kind, data, change }, offset) => {
    return { kind, term, index: next + offset, data, change }
  })
  putEntries(log, entries)
  if (config.version.countsSelfImmediately) {
    const self = findMember(raft.members, raft.id)
    if (self !== undefined) {
      self.match = lastIndex(log)
      self.next = self.match + 1
    }
    advanceCommit(raft)
  } else {
    // Like a follower, the leader acknowledges its entries only when they are durable.
    acknowledge(raft, raft.id, lastIndex(log))
  }
  return true
}

function exceedsUncommittedLimit({ uncommittedSize, config }: Raft, size: number): boolean {
  // Empty entries are always accepted, and so is a proposal of any size if none is uncommitted.
  if (size === 0 || uncommittedSize === 0) return false
  return config.maxUncommittedSize > 0 && uncommittedSize + size > config.maxUncommittedSize
}

/** Returns true, and records the change as pending, if it may be appended at `index`. */
function admitConfChange(raft: Raft, change: ConfChange, index: number): boolean {
  const { configuration } = raft.members
  const indexes = { pendingIndex: raft.pendingConfIndex, applied: raft.applyCursor.applied }
  const reason = raft.config.hooks.validateConfChange({
    ...indexes,
    isJoint: isJoint(configuration),
    wantsToLeaveJoint: change.operations.length === 0,
  })
  if (reason !== 'accept' && !raft.config.disableConfChangeValidation) {
    emit(raft, { kind: 'conf-change-ignored', change, configuration, reason, ...indexes })
    return false
  }
  raft.pendingConfIndex = index
  return true
}
