import { assert } from '../../base/assert.ts'
import type { ConfChange, ConfOperation, ConfState } from './conf-change.ts'
import { cloneProgress, createProgress, type WindowLimits } from './progress.ts'
import { createMembers, type Members } from './tracker.ts'

/** The reason why a change is invalid in the current configuration. */
export type ConfChangeError =
  | 'already-joint'
  | 'zero-voter-joint'
  | 'not-joint'
  | 'simple-in-joint'
  | 'removed-all-voters'
  | 'more-than-one-voter'

/** The initial values for the progress of added members. */
interface ChangeSettings extends WindowLimits {
  /** The last index of this node's log, where probing starts. */
  readonly lastIndex: number
}

export function isJoint(configuration: ConfState): boolean {
  return configuration.votersOutgoing.length > 0
}

/** Returns the membership after a change, using the protocol that the change calls for. */
export function changeMembers(
  members: Members,
  { transition, operations }: ConfChange,
  settings: ChangeSettings,
): Members | ConfChangeError {
  if (transition === 'auto' && operations.length === 0) return leaveJoint(members, settings)
  if (transition === 'auto' && operations.length === 1) {
    return simpleChange(members, operations, settings)
  }
  const autoLeave = transition !== 'joint-explicit'
  return enterJoint(members, operations, { ...settings, autoLeave })
}

/** Changes at most one voter, so that old and new majorities overlap (Raft thesis, section 4.1). */
export function simpleChange(
  members: Members,
  operations: readonly ConfOperation[],
  settings: ChangeSettings,
): Members | ConfChangeError {
  const before = members.configuration.voters
  if (isJoint(members.configuration)) return 'simple-in-joint'
  const changed = rebuild(members, operations, settings)
  const after = changed.configuration.voters
  if (after.length === 0) return 'removed-all-voters'
  const moved = [...before, ...after].filter((id) => before.includes(id) !== after.includes(id))
  return moved.length > 1 ? 'more-than-one-voter' : changed
}

/** Starts joint consensus, with the current voters as the outgoing half (Raft thesis, 4.3). */
export function enterJoint(
  { configuration, all }: Members,
  operations: readonly ConfOperation[],
  settings: ChangeSettings & { readonly autoLeave: boolean },
): Members | ConfChangeError {
  const { voters } = configuration
  if (isJoint(configuration)) return 'already-joint'
  if (voters.length === 0) return 'zero-voter-joint'
  const joint = { ...configuration, votersOutgoing: voters, autoLeave: settings.autoLeave }
  const changed = rebuild({ configuration: joint, all }, operations, settings)
  return changed.configuration.voters.length === 0 ? 'removed-all-voters' : changed
}

/** Ends joint consensus by dropping the outgoing half. */
export function leaveJoint(
  { configuration, all }: Members,
  settings: ChangeSettings,
): Members | ConfChangeError {
  if (!isJoint(configuration)) return 'not-joint'
  const left = { ...configuration, votersOutgoing: [], autoLeave: false }
  return rebuild({ configuration: left, all }, [], settings)
}

/** Creates the members of a stored configuration, and asserts that it is consistent. */
export function restoreMembership(state: ConfState, settings: ChangeSettings): Members {
  const { voters, learners, votersOutgoing, learnersNext, autoLeave } = state
  const incoming = [...voters, ...learners, ...learnersNext]
  for (const ids of [incoming, votersOutgoing]) {
    assert(new Set([0, ...ids]).size === ids.length + 1, 'member IDs are distinct and not 0')
  }
  const isEmpty = incoming.length + votersOutgoing.length === 0
  assert(voters.length > 0 || isEmpty, 'a configuration with members has a voter')
  assert(!learners.some((id) => votersOutgoing.includes(id)), 'no learner is an outgoing voter')
  const areOutgoing = learnersNext.every((id) => votersOutgoing.includes(id))
  assert(areOutgoing, 'every member of learnersNext is an outgoing voter')
  assert(!autoLeave || isJoint(state), 'only a joint configuration has autoLeave')
  return rebuild({ configuration: state, all: [] }, [], settings)
}

/**
 * Applies operations to the sets of voters and learners, then derives the configuration and the
 * progress list from the sets. Does not modify its input, since the change may still be rejected.
 */
function rebuild(
  { configuration, all }: Pick<Members, 'configuration' | 'all'>,
  operations: readonly ConfOperation[],
  { lastIndex, maxInflightMessages, maxInflightBytes }: ChangeSettings,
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
    // An outgoing voter becomes a learner only when the joint configuration is left.
    learners: ascending(learners).filter((id) => !outgoing.has(id)),
    votersOutgoing: ascending(outgoing),
    learnersNext: ascending(learners).filter((id) => outgoing.has(id)),
    autoLeave: configuration.autoLeave,
  }
  const limits = { maxInflightMessages, maxInflightBytes }
  const peers = ascending(new Set([...voters, ...learners, ...outgoing])).map((id) => {
    const isLearner = changed.learners.includes(id)
    const peer = known.get(id) ?? createProgress(id, Math.max(lastIndex, 1), limits)
    return peer.isLearner === isLearner ? peer : cloneProgress(peer, isLearner)
  })
  return createMembers(changed, peers)
}

const ascending = (ids: Iterable<number>): number[] => [...ids].sort((a, b) => a - b)
