// The inputs of a node; raw-node.ts has its outputs. The names are those of etcd-io/raft's RawNode.

import { assert } from '../../base/assert.ts'
import type { ConfChange } from './conf-change.ts'
import { checkQuorum, isPromotable, startElection } from './election.ts'
import { handleSnapshotResult, handleUnreachable } from './leader-responses.ts'
import { EMPTY_ENTRY, type Entry } from './log/entry.ts'
import { putEntries, raiseCommit } from './log/log.ts'
import { applyConfChange } from './membership.ts'
import {
  APPEND_THREAD,
  APPLY_THREAD,
  categoryOf,
  createMessage,
  draftMessage,
  type Message,
} from './message.ts'
import type { Raft } from './raft.ts'
import type { StepError } from './ready.ts'
import { broadcastHeartbeats } from './replicate.ts'
import { becomeFollower } from './role.ts'
import { dispatch, trackedPeer } from './step.ts'
import { findMember } from './tracker.ts'

export { applyConfChange }

/** Advances the node's clock by `count` whole ticks, which must not exceed `ticksUntilDue`. */
export function tick(raft: Raft, count: number): void {
  raft.electionElapsed += count
  if (raft.role === 'leader') {
    raft.heartbeatElapsed += count
    fireLeaderTimers(raft)
  } else if (raft.electionElapsed >= raft.electionTimeout && isPromotable(raft)) {
    raft.electionElapsed = 0
    startElection(raft, false)
  }
}

function fireLeaderTimers(raft: Raft): void {
  const { electionTicks, heartbeatTicks } = raft.config
  if (raft.electionElapsed >= electionTicks) {
    raft.electionElapsed = 0
    // A leadership transfer is abandoned after one election timeout.
    raft.transferTarget = 0
    if (raft.config.checkQuorum) checkQuorum(raft)
  }
  if (raft.role !== 'leader' || raft.heartbeatElapsed < heartbeatTicks) return
  raft.heartbeatElapsed = 0
  broadcastHeartbeats(raft)
}

/** Returns the ticks until a timer fires: at least 1, or Infinity if the node cannot campaign. */
export function ticksUntilDue(raft: Raft): number {
  const { electionTicks, heartbeatTicks } = raft.config
  if (raft.role === 'leader') {
    const untilHeartbeat = heartbeatTicks - raft.heartbeatElapsed
    return Math.max(1, Math.min(untilHeartbeat, electionTicks - raft.electionElapsed))
  }
  if (!isPromotable(raft)) return Number.POSITIVE_INFINITY
  return Math.max(1, raft.electionTimeout - raft.electionElapsed)
}

/** Handles a message from the network or from a storage thread. */
export function step(raft: Raft, message: Message): StepError | undefined {
  return validateSender(raft, message) ?? dispatch(raft, message)
}

function validateSender({ members, config }: Raft, { kind, from }: Message): StepError | undefined {
  const category = categoryOf(kind)
  if (category === 'request' || from === APPEND_THREAD || from === APPLY_THREAD) return undefined
  if (category === 'local') return 'local-message'
  if (findMember(members, from) !== undefined) return undefined
  const isExempt = kind === 'read-index-resp' && config.version.acceptsReadIndexFromNonMembers
  return isExempt ? undefined : 'peer-not-found'
}

/** Starts an election without waiting for the election timeout. */
export function campaign(raft: Raft): void {
  startElection(raft, false)
}

/** Proposes a normal entry. `data` has one character per byte. */
export function propose(raft: Raft, data: string): StepError | undefined {
  return proposeEntry(raft, { ...EMPTY_ENTRY, data })
}

/** Proposes a configuration change. The leader replaces one it cannot accept by an empty entry. */
export function proposeConfChange(
  raft: Raft,
  kind: 'conf-change' | 'conf-change-v2',
  change: ConfChange,
): StepError | undefined {
  return proposeEntry(raft, { ...EMPTY_ENTRY, kind, change })
}

function proposeEntry(raft: Raft, entry: Entry): StepError | undefined {
  const proposal = draftMessage('prop', raft.id, 0, 0)
  proposal.entries = [entry]
  return dispatch(raft, proposal)
}

/** Requests a read index. It arrives as a `ReadState`, or never if the leader changes first. */
export function readIndex(raft: Raft, token: string): void {
  const entries = [{ ...EMPTY_ENTRY, data: token }]
  dispatch(raft, createMessage({ kind: 'read-index', from: 0, to: 0, entries }))
}

/** Requests a leadership transfer to `target`. A follower forwards the request to the leader. */
export function transferLeader(raft: Raft, target: number): void {
  dispatch(raft, createMessage({ kind: 'transfer-leader', from: target, to: 0 }))
}

/** Makes a follower forget its leader, so that it can grant a vote immediately. */
export function forgetLeader(raft: Raft): void {
  dispatch(raft, createMessage({ kind: 'forget-leader', from: 0, to: 0 }))
}

/** Reports that a message to a member could not be delivered. */
export function reportUnreachable(raft: Raft, id: number): void {
  const peer = trackedPeer(raft, id)
  if (peer !== undefined) handleUnreachable(raft, peer)
}

/** Reports the outcome of sending a snapshot to a member. */
export function reportSnapshot(raft: Raft, id: number, result: 'finished' | 'failed'): void {
  const peer = trackedPeer(raft, id)
  if (peer !== undefined) handleSnapshotResult(raft, peer, result === 'finished')
}

interface InitialMember {
  readonly id: number
  /** Opaque application data, one character per byte. */
  readonly context: string
}

/** Returns the log of a new cluster: one entry of term 1 for each initial member, in the order given. */
export const createInitialEntries = (peers: readonly InitialMember[]) =>
  peers.map(({ id, context }, offset) => {
    const operations = [{ kind: 'add-node', node: id }] as const
    const change: ConfChange = { transition: 'auto', operations, context }
    return { ...EMPTY_ENTRY, kind: 'conf-change' as const, term: 1, index: offset + 1, change }
  })

/** Gives an empty node the log of a new cluster, committed but not applied. */
export function bootstrap(raft: Raft, peers: readonly InitialMember[]): void {
  assert(peers.length > 0, 'a new cluster has at least one member')
  assert(raft.log.storage.lastIndex === 0, 'only a node with an empty log is bootstrapped')
  becomeFollower(raft, 1, 0)
  const entries = createInitialEntries(peers)
  putEntries(raft.log, entries)
  raiseCommit(raft.log, entries.length)
  for (const { change } of entries) applyConfChange(raft, change)
}
