import { assert } from '../../base/assert.ts'
import type { ConfOperation, ConfState } from './conf-change.ts'
import { cloneProgress, createProgress, type WindowLimits } from './progress.ts'
import { createMembers, type Members } from './tracker.ts'

/** Why a change of the configuration cannot follow the present one. */
export type ConfChangeError =
  | 'already-joint'
  | 'zero-voter-joint'
  | 'not-joint'
  | 'simple-in-joint'
  | 'removed-all-voters'
  | 'more-than-one-voter'

/** What new peers begin with. */
export interface ChangeSettings extends WindowLimits {
  readonly lastIndex: number
}

/** True while two majorities must agree. */
export function isJoint(configuration: ConfState): boolean {
  return configuration.votersOutgoing.length > 0
}

/**
 * Carries out operations that change at most one voter.
 *
 * Source: etcd-io/raft, confchange/confchange.go, Simple.
 */
export function simpleChange(
  members: Members,
  operations: readonly ConfOperation[],
  settings: ChangeSettings,
): Members | ConfChangeError {
  const before = members.configuration.voters
  if (isJoint(members.configuration)) return 'simple-in-joint'
  const changed = change(members, operations, settings)
  const after = changed.configuration.voters
  if (after.length === 0) return 'removed-all-voters'
  const moved = [...before, ...after].filter((id) => before.includes(id) !== after.includes(id))
  return moved.length > 1 ? 'more-than-one-voter' : changed
}

/**
 * Begins a joint configuration: the present voters become the outgoing half.
 *
 * Source: etcd-io/raft, confchange/confchange.go, EnterJoint.
 */
export function enterJoint(
  { configuration, all }: Members,
  operations: readonly ConfOperation[],
  settings: ChangeSettings & { readonly autoLeave: boolean },
): Members | ConfChangeError {
  const { voters } = configuration
  if (isJoint(configuration)) return 'already-joint'
  if (voters.length === 0) return 'zero-voter-joint'
  const joint = { ...configuration, votersOutgoing: voters, autoLeave: settings.autoLeave }
  const changed = change({ configuration: joint, all }, operations, settings)
  return changed.configuration.voters.length === 0 ? 'removed-all-voters' : changed
}

/**
 * Ends a joint configuration: only the incoming half stays.
 *
 * Source: etcd-io/raft, confchange/confchange.go, LeaveJoint.
 */
export function leaveJoint(
  { configuration, all }: Members,
  settings: ChangeSettings,
): Members | ConfChangeError {
  if (!isJoint(configuration)) return 'not-joint'
  const left = { ...configuration, votersOutgoing: [], autoLeave: false }
  return change({ configuration: left, all }, [], settings)
}

/**
 * The members that a stored configuration describes, all of them new.
 *
 * @throws {BrokenPromise} for one that contradicts itself, as with a voter that is a learner, too.
 *
 * Source: etcd-io/raft, confchange/restore.go, Restore; confchange.go, checkInvariants.
 */
export function restoreMembership(state: ConfState, settings: ChangeSettings): Members {
  const { voters, learners, votersOutgoing, learnersNext, autoLeave } = state
  const incoming = [...voters, ...learners, ...learnersNext]
  for (const ids of [incoming, votersOutgoing]) {
    assert(new Set([0, ...ids]).size === ids.length + 1, 'nobody has two roles, and 0 is nobody')
  }
  assert(voters.length > 0 || incoming.length + votersOutgoing.length === 0, 'somebody votes')
  assert(!learners.some((id) => votersOutgoing.includes(id)), 'a learner is no voter')
  const stays = learnersNext.every((id) => votersOutgoing.includes(id))
  assert(stays, 'who is to become a learner is an outgoing voter')
  assert(!autoLeave || isJoint(state), 'only a joint configuration is left')
  return change({ configuration: state, all: [] }, [], settings)
}

/** Carries out operations on the incoming half; whoever is not known yet begins anew. */
function change(
  { configuration, all }: Pick<Members, 'configuration' | 'all'>,
  operations: readonly ConfOperation[],
  settings: ChangeSettings,
): Members {
  const outgoing = new Set(configuration.votersOutgoing)
  const voters = new Set(configuration.voters)
  const learners = new Set([...configuration.learners, ...configuration.learnersNext])
  const known = new Map(all.map((peer) => [peer.id, peer]))
  for (const { kind, node } of operations) {
    if (node === 0 || kind === 'update-node') continue
    voters.delete(node)
    learners.delete(node)
    if (kind === 'add-node') voters.add(node)
    else if (kind === 'add-learner-node') learners.add(node)
    else if (!outgoing.has(node)) known.delete(node)
  }
  const changed: ConfState = {
    voters: ascending(voters),
    // A voter of the outgoing half becomes a learner only when that half is gone.
    learners: ascending(learners).filter((id) => !outgoing.has(id)),
    votersOutgoing: ascending(outgoing),
    learnersNext: ascending(learners).filter((id) => outgoing.has(id)),
    autoLeave: configuration.autoLeave,
  }
  const peers = ascending(new Set([...voters, ...learners, ...outgoing])).map((id) => {
    const isLearner = changed.learners.includes(id)
    const peer = known.get(id) ?? createProgress(id, Math.max(settings.lastIndex, 1), settings)
    // Marked on a copy: the change may still be refused.
    return peer.isLearner === isLearner ? peer : Object.assign(cloneProgress(peer), { isLearner })
  })
  return createMembers(changed, peers)
}

const ascending = (ids: Iterable<number>): number[] => [...ids].sort((a, b) => a - b)
