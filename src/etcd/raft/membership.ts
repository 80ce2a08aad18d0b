import { assert } from '../../base/assert.ts'
import { changeMembers } from './changer.ts'
import type { ConfChange, ConfState } from './conf-change.ts'
import { EMPTY_ENTRY, type Entry } from './log/entry.ts'
import { lastIndex } from './log/log.ts'
import { RaftPanic } from './panic.ts'
import { proposeAsLeader } from './propose.ts'
import { emit, type Raft } from './raft.ts'
import { advanceCommit, broadcastAppends, sendNewEntries } from './replicate.ts'
import { becomeFollower } from './role.ts'
import { findMember, type Members } from './tracker.ts'

/** Encodes to zero bytes, so `maxUncommittedSize` never drops it. */
const LEAVE_JOINT: Entry = {
  ...EMPTY_ENTRY,
  kind: 'conf-change-v2',
  change: { transition: 'auto', operations: [], context: '' },
}

/**
 * Puts a committed configuration change into effect. The application calls this when it applies
 * the entry.
 *
 * @throws {RaftPanic} if the change removes the last voter.
 */
export function applyConfChange(raft: Raft, change: ConfChange): ConfState {
  const settings = { ...raft.config, lastIndex: lastIndex(raft.log) }
  const changed = changeMembers(raft.members, change, settings)
  if (changed === 'removed-all-voters') throw new RaftPanic({ kind: changed })
  assert(typeof changed !== 'string', 'a committed configuration change is valid')
  adoptMembership(raft, changed)
  return changed.configuration
}

export function adoptMembership(raft: Raft, members: Members): void {
  raft.members = members
  emit(raft, { kind: 'switched-configuration', configuration: members.configuration })
  if (raft.role !== 'leader') return
  const isVoter = findMember(members, raft.id)?.isLearner === false
  if (isVoter) leadNewConfiguration(raft)
  else if (raft.config.stepDownOnRemoval) becomeFollower(raft, raft.term, 0)
}

function leadNewConfiguration(raft: Raft): void {
  const { all, voters } = raft.members
  const eligible = raft.config.version.keepsTransferToDemoted ? all : voters
  if (!eligible.some(({ id }) => id === raft.transferTarget)) raft.transferTarget = 0
  // A smaller quorum may already hold more entries. Either branch also probes new members.
  if (advanceCommit(raft)) broadcastAppends(raft)
  else for (const peer of all) if (peer.id !== raft.id) sendNewEntries(raft, peer)
}

/** On the leader, proposes to leave a joint configuration with `autoLeave` once it is applied. */
export function leaveJointIfDue(raft: Raft): void {
  const { configuration } = raft.members
  if (!configuration.autoLeave || raft.role !== 'leader') return
  if (!raft.config.hooks.mayLeaveJoint(raft.applyCursor.applied, raft.pendingConfIndex)) return
  const isDropped = proposeAsLeader(raft, [LEAVE_JOINT]) !== undefined
  emit(raft, { kind: isDropped ? 'leave-joint-rejected' : 'leaving-joint', configuration })
}
