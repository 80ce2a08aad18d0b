/**
 * The Raft of etcd 0.4, with the behaviour of goraft as vendored in etcd v0.4.9.
 *
 * `GoRaft` is the state of one member, as plain data. It does no I/O and reads no clock. The
 * *driver* (`v04/raft/raft-driver.ts`) passes each `RaftInput` to `step`, performs the effects from
 * `takeEffect`, and applies the entries from `nextCommitted`. The decisions that matter for safety
 * are in `GoRaftRules`, where an injected bug can replace them.
 *
 * goraft differs from the Raft paper, and this folder reproduces the differences: the term and the
 * vote are not persisted, entries are sent only with heartbeats, followers truncate matching
 * entries, and the election restriction is stricter. etcd 2 and later use `../raft` instead.
 */

import { assertDefined } from '../../base/assert.ts'
import type { GoRaftRules } from './bug-hooks.ts'
import type { Attempt, Effect, RaftState, RequestId } from './effect.ts'
import type { RaftInput } from './input.ts'
import { appendEntry, cloneLog, createLog, entryAt, type RaftLog } from './log.ts'
import type { AppendReply, AppendRequest, LogEntry } from './message.ts'
import { type PendingProposals, removeProposal } from './pending-proposals.ts'

export interface RaftSettings {
  readonly name: string
  readonly rules: GoRaftRules
  /** The election timeout T: timers are drawn from [T, 2T). etcd's default is 200 ms. */
  readonly electionUs: number
}

/** The state that survives a restart. It includes neither the term nor the vote. */
export interface PersistedState {
  /** The log file. It can begin with entries that the snapshot includes. */
  readonly entries: readonly LogEntry[]
  /** Index of the last entry in the snapshot, or 0 without a snapshot. */
  readonly snapshotIndex: number
  readonly snapshotTerm: number
  /** From the `conf` file, which can lag far behind the real commit index. */
  readonly commitIndex: number
}

/** The leader's replication state for one peer. Unused in other roles. */
export interface Progress {
  /** The last index that the peer is believed to hold. */
  prevLogIndex: number
  /** The RPC in flight, or 0. There is at most one per peer. */
  inflight: Attempt
  /** The latest append. An identical heartbeat reuses this object. */
  lastRequest: AppendRequest | undefined
  /** The heartbeat ticker fired while an RPC was in flight. */
  tickPending: boolean
  /** Monotonic time of the last response, or of the start of the heartbeats. */
  lastActivityUs: number
  /** The failure count shown in timeout warnings; see `recordFailure`. */
  missed: number
  backoffSeconds: number
  nextWarningUs: number
}

/** State of a leader that has seen a higher term and waits for its RPCs to complete. */
export interface SteppingDown {
  /** Peers with an RPC in flight. The value is true if no further RPC can follow. */
  readonly rpcs: Map<string, boolean>
  /** Deferred inputs in arrival order. The first one carried the higher term. */
  readonly inputs: RaftInput[]
}

/** The state of one member. The driver may read it; only this folder modifies it. */
export interface GoRaft {
  readonly settings: RaftSettings
  state: RaftState
  term: number
  /** Empty if the member has not voted in this term. */
  votedFor: string
  /** Empty if unknown. */
  leader: string
  log: RaftLog
  /** The last index that `nextCommitted` has returned. etcd reports this as its commit index. */
  commitIndex: number
  /** The highest index known to be committed; at least `commitIndex`. */
  commitTarget: number
  /** The commit index at the last snapshot that this member has taken since its start, or 0. */
  snapshotIndex: number
  /** Votes received in the current election, including the member's own. */
  voteCount: number
  /** Members known to hold an entry of the current term, including the leader. */
  synced: Set<string>
  peers: Map<string, Progress>
  /** Removed peers whose final append waits for the RPC in flight. */
  removedPeers: Map<string, Progress>
  steppingDown: SteppingDown | null
  readonly proposals: PendingProposals
  /** The last `Attempt` number used. */
  attempts: number
  /** When the election timer was last reset. */
  armedUs: number
  /** Earliest time of the next `heartbeat-near-timeout`. */
  nextLateWarningUs: number
  /** The latest append reply. An identical reply reuses this object. */
  lastReply: AppendReply | undefined
  /** Queue of effects; `effectPosition` is its head. */
  effects: Effect[]
  effectPosition: number
}

/** Creates a member in term 0 with an empty log. It runs after a `start` input. */
export function createRaft(settings: RaftSettings): GoRaft {
  return restoreRaft(settings, { entries: [], snapshotIndex: 0, snapshotTerm: 0, commitIndex: 0 })
}

/**
 * Restores a member from disk, in the term of its last entry and without a vote. Before starting
 * it, the driver applies the entries from `nextCommitted`, which adds the peers.
 *
 * With a snapshot, the log begins there, and the saved commit index is lost: goraft overwrites `conf`
 * while it loads the snapshot, before it reads that file. The member has the peers and the keys of
 * the snapshot until a leader commits the later entries again.
 *
 * Source: etcd v0.4.9, goraft, server.go, LoadSnapshot and Init; test/fixtures/etcd-0.4-faults.
 */
export function restoreRaft(settings: RaftSettings, persisted: PersistedState): GoRaft {
  const { entries, snapshotIndex, snapshotTerm, commitIndex } = persisted
  const log = createLog(snapshotIndex, snapshotTerm)
  for (const entry of entries) if (entry.index > snapshotIndex) appendEntry(log, entry)
  return {
    settings,
    state: 'initialized',
    term: log.lastTerm,
    votedFor: '',
    leader: '',
    log,
    commitIndex: snapshotIndex,
    commitTarget: snapshotIndex > 0 ? snapshotIndex : Math.min(commitIndex, log.lastIndex),
    snapshotIndex: 0,
    voteCount: 0,
    synced: new Set(),
    peers: new Map(),
    removedPeers: new Map(),
    steppingDown: null,
    proposals: [],
    attempts: 0,
    armedUs: 0,
    nextLateWarningUs: 0,
    lastReply: undefined,
    effects: [],
    effectPosition: 0,
  }
}

/** The copy shares only immutable values: settings, entries, messages and effects. */
export function cloneRaft(raft: GoRaft): GoRaft {
  return {
    ...raft,
    log: cloneLog(raft.log),
    synced: new Set(raft.synced),
    peers: cloneProgress(raft.peers),
    removedPeers: cloneProgress(raft.removedPeers),
    steppingDown: raft.steppingDown && {
      rpcs: new Map(raft.steppingDown.rpcs),
      inputs: [...raft.steppingDown.inputs],
    },
    proposals: [...raft.proposals],
    effects: raft.effects.slice(raft.effectPosition),
    effectPosition: 0,
  }
}

function cloneProgress(peers: ReadonlyMap<string, Progress>): Map<string, Progress> {
  const copy = new Map<string, Progress>()
  for (const [name, progress] of peers) copy.set(name, { ...progress })
  return copy
}

/**
 * Dequeues an effect. The driver drains the queue after each input and after each applied entry.
 */
export function takeEffect(raft: GoRaft): Effect | undefined {
  const effect = raft.effects[raft.effectPosition]
  if (effect !== undefined) {
    raft.effectPosition += 1
  } else {
    // For the usual one or two effects, popping is faster in V8 than setting the length.
    for (; raft.effectPosition > 0; raft.effectPosition -= 1) raft.effects.pop()
  }
  return effect
}

/**
 * Returns the next entry to apply, if any, and advances `commitIndex` to it. Advancing one entry at
 * a time lets the response to a write show its own index when several entries commit together.
 *
 * Source: etcd v0.4.9, goraft, log.go, setCommitIndex.
 */
export function nextCommitted(raft: GoRaft): LogEntry | undefined {
  if (raft.commitIndex === raft.commitTarget) return undefined
  raft.commitIndex += 1
  return assertDefined(entryAt(raft.log, raft.commitIndex), 'a committed entry must be in the log')
}

/** Removes the proposal that is pending at `index`, if any, and returns its request ID. */
export function takeProposal(raft: GoRaft, index: number): RequestId | undefined {
  return removeProposal(raft.proposals, index)
}

/** When the peer last responded; undefined for an unknown peer. Used to remove inactive members. */
export function lastActivityUs(raft: GoRaft, peer: string): number | undefined {
  return raft.peers.get(peer)?.lastActivityUs
}

export function emit(raft: GoRaft, effect: Effect): void {
  raft.effects.push(effect)
}
