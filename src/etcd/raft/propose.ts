import { assert } from '../../base/assert.ts'
import { isJoint } from './changer.ts'
import { maybeCommit } from './commit.ts'
import type { ConfChange } from './conf-change.ts'
import { EMPTY_ENTRY, type Entry } from './log/entry.ts'
import { payloadSizeOf } from './log/entry-size.ts'
import { append, lastIndex } from './log/log.ts'
import { maybeUpdate } from './progress.ts'
import { type Raft, tell } from './raft.ts'
import type { StepError } from './ready.ts'
import { broadcastAppends } from './replicate.ts'
import { acknowledge } from './send.ts'
import { findMember } from './tracker.ts'

/**
 * A leader takes in proposed entries and sends them on.
 *
 * Source: etcd-io/raft, raft.go, stepLeader, MsgProp.
 */
export function proposeAsLeader(raft: Raft, proposed: readonly Entry[]): StepError | undefined {
  assert(proposed.length > 0, 'a proposal has entries')
  const target = raft.transferTarget
  // A leader that was removed proposes nothing any more.
  if (findMember(raft.members, raft.id) === undefined) return 'proposal-dropped'
  if (target !== 0) {
    tell(raft, { kind: 'proposal-dropped-in-transfer', target })
    return 'proposal-dropped'
  }
  const next = lastIndex(raft.log) + 1
  const admitted = proposed.map((entry, position) =>
    entry.change === undefined || admits(raft, entry.change, next + position) ? entry : EMPTY_ENTRY,
  )
  if (!appendOwn(raft, admitted)) return 'proposal-dropped'
  broadcastAppends(raft)
  return undefined
}

/** Appends to a leader's own log; false when the uncommitted end would grow too long. */
export function appendOwn(raft: Raft, proposed: readonly Entry[]): boolean {
  if (!growUncommitted(raft, payloadSizeOf(proposed))) {
    tell(raft, { kind: 'proposal-dropped-too-large' })
    return false
  }
  const { term, log } = raft
  const next = lastIndex(log) + 1
  append(
    log,
    proposed.map(({ kind, data, change }, position) => {
      return { kind, term, index: next + position, data, change }
    }),
  )
  const last = lastIndex(log)
  if (!raft.config.rules.countsOwnAtOnce) {
    // The leader acknowledges its own entries when they are durable, as every follower.
    acknowledge(raft, raft.id, last)
    return true
  }
  const own = findMember(raft.members, raft.id)
  if (own !== undefined) maybeUpdate(own, last)
  maybeCommit(raft)
  return true
}

/** One proposal may be too large on an empty end, and an empty payload always passes. */
function growUncommitted(raft: Raft, size: number): boolean {
  const { maxUncommittedSize } = raft.config
  const grown = raft.uncommittedSize + size
  const isTooLarge = maxUncommittedSize > 0 && grown > maxUncommittedSize
  if (raft.uncommittedSize > 0 && size > 0 && isTooLarge) return false
  raft.uncommittedSize = grown
  return true
}

/**
 * Whether a change of the configuration may go into the log at an index now.
 *
 * Source: etcd-io/raft, raft.go, stepLeader, MsgProp.
 */
function admits(raft: Raft, change: ConfChange, index: number): boolean {
  const { configuration } = raft.members
  const place = { pendingIndex: raft.pendingConfIndex, applied: raft.log.applied }
  const reason = raft.config.rules.judgeConfChange({
    ...place,
    isJoint: isJoint(configuration),
    wantsToLeaveJoint: change.operations.length === 0,
  })
  if (reason !== 'accept' && !raft.config.disableConfChangeValidation) {
    tell(raft, { kind: 'conf-change-ignored', change, configuration, reason, ...place })
    return false
  }
  raft.pendingConfIndex = index
  return true
}
