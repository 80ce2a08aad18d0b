import { assert } from '../../base/assert.ts'
import { enterJoint, leaveJoint, simpleChange } from './changer.ts'
import { maybeCommit } from './commit.ts'
import type { ConfChange, ConfState } from './conf-change.ts'
import type { Entry } from './log/entry.ts'
import { appliedTo, lastIndex } from './log/log.ts'
import { RaftPanic } from './panic.ts'
import { proposeAsLeader } from './propose.ts'
import { type Raft, tell } from './raft.ts'
import { broadcastAppends, maybeSendAppend } from './replicate.ts'
import { becomeFollower } from './role.ts'
import { findMember, type Members } from './tracker.ts'

/**
 * Applies a change of the configuration: it takes effect now.
 *
 * @throws {RaftPanic} when the last voter is removed.
 * @throws {BrokenPromise} when no such change may follow: it should never have been committed.
 *
 * Source: etcd-io/raft, raft.go, applyConfChange.
 */
export function changeMembership(raft: Raft, change: ConfChange): ConfState {
  const { members } = raft
  const { transition, operations } = change
  const settings = { ...raft.config, lastIndex: lastIndex(raft.log) }
  const autoLeave = transition !== 'joint-explicit'
  const changed =
    transition !== 'auto' || operations.length > 1
      ? enterJoint(members, operations, { ...settings, autoLeave })
      : operations.length === 0
        ? leaveJoint(members, settings)
        : simpleChange(members, operations, settings)
  if (changed === 'removed-all-voters') throw new RaftPanic({ kind: changed })
  assert(typeof changed !== 'string', 'a committed change of the configuration can be applied')
  adoptMembership(raft, changed)
  return changed.configuration
}

/**
 * Takes over a membership, with all that follows from it for a leader.
 *
 * Source: etcd-io/raft, raft.go, switchToConfig.
 */
export function adoptMembership(raft: Raft, members: Members): void {
  const { configuration, all, voters } = members
  raft.members = members
  tell(raft, { kind: 'switched-configuration', configuration })
  if (raft.role !== 'leader') return
  if (findMember(members, raft.id)?.isLearner !== false) {
    if (raft.config.stepDownOnRemoval) becomeFollower(raft, raft.term, 0)
    return
  }
  // A smaller quorum may have committed more; otherwise new peers are reached at once.
  if (maybeCommit(raft)) broadcastAppends(raft)
  else {
    for (const peer of all) if (peer.id !== raft.id) maybeSendAppend(raft, peer, false)
  }
  const staying = raft.config.rules.keepsTransferToDemoted ? all : voters
  if (!staying.some(({ id }) => id === raft.transferTarget)) raft.transferTarget = 0
}

/**
 * Notes that entries were applied; a leader then leaves a joint configuration that is to be left by itself.
 *
 * Source: etcd-io/raft, raft.go, appliedTo.
 */
export function noteApplied(raft: Raft, index: number, size: number): void {
  const { log } = raft
  appliedTo(log, Math.max(index, log.applied), size)
  const { configuration } = raft.members
  if (!configuration.autoLeave || raft.role !== 'leader') return
  if (!raft.config.rules.mayLeaveJoint(log.applied, raft.pendingConfIndex)) return
  const isRefused = proposeAsLeader(raft, [LEAVE_JOINT]) !== undefined
  tell(raft, { kind: isRefused ? 'leave-joint-refused' : 'leaving-joint', configuration })
}

/** Without any data, so that no limit of size can refuse it. */
const LEAVE_JOINT: Entry = {
  kind: 'conf-change-v2',
  term: 0,
  index: 0,
  data: '',
  change: { transition: 'auto', operations: [], context: '' },
}
