import { foldNumber, hashCombine, hashText } from '../../../src/base/hash.ts'
import { CORRECT_RAFT_HOOKS } from '../../../src/etcd/raft/bug-hooks.ts'
import type { ConfState } from '../../../src/etcd/raft/conf-change.ts'
import type { RaftConfig } from '../../../src/etcd/raft/config.ts'
import { createRaft } from '../../../src/etcd/raft/create.ts'
import type { Entry } from '../../../src/etcd/raft/log/entry.ts'
import { MemoryStorage } from '../../../src/etcd/raft/log/memory-storage.ts'
import type { Storage } from '../../../src/etcd/raft/log/storage.ts'
import {
  APPEND_THREAD,
  APPLY_THREAD,
  type Message,
  type Snapshot,
} from '../../../src/etcd/raft/message.ts'
import { applyConfChange, step } from '../../../src/etcd/raft/node.ts'
import type { Raft } from '../../../src/etcd/raft/raft.ts'
import { advance, hasReady, ready as takeReady } from '../../../src/etcd/raft/raw-node.ts'
import type { HardState, ReadState, Ready, SoftState } from '../../../src/etcd/raft/ready.ts'
import type { RaftEvent } from '../../../src/etcd/raft/trace-events.ts'
import { RAFT_LATEST } from '../../../src/etcd/raft/version.ts'

/** Index and term of the snapshot that holds a bootstrapped cluster's initial configuration. */
export const BOOTSTRAP_INDEX = 2
export const BOOTSTRAP_TERM = 1

const MAX_ITERATIONS = 1000
const INITIAL_SOFT_STATE: SoftState = { leader: 0, role: 'follower' }

/** An election timeout of ten ticks, no size limits, and all optional features off. */
export const BASE_RAFT_CONFIG: Omit<RaftConfig, 'id'> = {
  electionTicks: 10,
  heartbeatTicks: 1,
  maxSizePerMessage: Number.POSITIVE_INFINITY,
  maxCommittedSizePerReady: 0,
  maxUncommittedSize: 0,
  maxInflightMessages: 256,
  maxInflightBytes: 0,
  applied: 0,
  checkQuorum: false,
  preVote: false,
  readOnly: 'safe',
  disableProposalForwarding: false,
  disableConfChangeValidation: false,
  stepDownOnRemoval: false,
  asyncStorageWrites: false,
  version: RAFT_LATEST,
  hooks: CORRECT_RAFT_HOOKS,
}

/** Returns a non-joint configuration. */
export function confStateOf(
  voters: readonly number[],
  learners: readonly number[] = [],
): ConfState {
  return { voters, learners, votersOutgoing: [], learnersNext: [], autoLeave: false }
}

/**
 * Returns the storage of a newly bootstrapped member, or empty storage if `confState` has no
 * members.
 */
export function createStorage(confState: ConfState): MemoryStorage {
  const storage = new MemoryStorage()
  if (confState.voters.length + confState.learners.length === 0) return storage
  storage.applySnapshot({ index: BOOTSTRAP_INDEX, term: BOOTSTRAP_TERM, confState, data: '0' })
  storage.setHardState({ term: BOOTSTRAP_TERM, vote: 0, commit: BOOTSTRAP_INDEX })
  return storage
}

/** Callbacks through which a checker observes a member. */
export interface MemberObserver {
  /** Called before any part of the Ready is processed. */
  onReady(member: Member, ready: Ready): void
  applied(member: Member, entry: Entry): void
  restored(member: Member, snapshot: Snapshot): void
  started(member: Member): void
}

/** The last step of Ready handling that completes before the member crashes. */
export type ReadyStage = 'nothing' | 'write' | 'send'

/** A Raft node with its storage, its append and apply threads, and a minimal state machine. */
export class Member {
  readonly id: number
  readonly config: RaftConfig
  storage: MemoryStorage
  readonly events: RaftEvent[] = []
  readonly applied: Entry[] = []
  readonly reads: ReadState[] = []
  /**
   * Upcoming election timeouts, in ticks. When empty, `draw` is used, or else `electionTicks` plus
   * the member ID.
   */
  readonly timeouts: number[] = []
  raft: Raft
  confState: ConfState
  softState: SoftState = INITIAL_SOFT_STATE
  appliedIndex = 0
  appliedTerm = 0
  /** Hash of all entries applied since bootstrap. */
  digest = 0
  isUp = true
  isObserved = false
  isSnapshotAvailable = true
  observer: MemberObserver | undefined
  draw: ((electionTicks: number) => number) | undefined
  appendWork: Message[] = []
  applyWork: Message[] = []
  private synced: HardState

  constructor(config: RaftConfig, storage: MemoryStorage, observer?: MemberObserver) {
    this.id = config.id
    this.config = config
    this.storage = storage
    this.synced = storage.hardState
    this.confState = storage.confState
    this.observer = observer
    this.raft = this.start(config.applied)
  }

  hasReady(): boolean {
    return hasReady(this.raft)
  }

  /** Returns the role reported by the last Ready. */
  isLeader(): boolean {
    return this.softState.role === 'leader'
  }

  /** Handles one Ready and returns the messages to send. Stops after `stage` if it is given. */
  handleReady(stage?: ReadyStage): Message[] {
    const ready = takeReady(this.raft)
    if (stage === 'nothing') return []
    this.observer?.onReady(this, ready)
    if (ready.softState) this.softState = ready.softState
    this.reads.push(...ready.readStates)
    if (this.config.asyncStorageWrites) return this.routeMessages(ready)
    this.write(ready)
    const sent = [...ready.messages]
    if (stage === undefined) this.applyAndAdvance(ready)
    return stage === 'write' ? [] : sent
  }

  /** Processes all pending work and returns the messages sent to peers. */
  settle(): Message[] {
    const sent: Message[] = []
    for (let count = 0; count < MAX_ITERATIONS; count += 1) {
      if (hasReady(this.raft)) sent.push(...this.handleReady())
      else if (this.appendWork.length > 0) sent.push(...this.processAppend())
      else if (this.applyWork.length > 0) this.processApply()
      else return sent
    }
    throw new Error(`member ${this.id} still has work after ${MAX_ITERATIONS} iterations`)
  }

  /** Processes one message on the append thread and returns the responses addressed to peers. */
  processAppend(): Message[] {
    const work = this.appendWork.shift()
    if (work === undefined) return []
    this.writeWork(work)
    for (const response of work.responses) if (response.to === this.id) step(this.raft, response)
    return work.responses.filter((response) => response.to !== this.id)
  }

  /** Processes one message on the apply thread. */
  processApply(): void {
    const work = this.applyWork.shift()
    if (work === undefined) return
    for (const entry of work.entries) this.applyEntry(entry)
    for (const response of work.responses) step(this.raft, response)
  }

  /**
   * Crashes the member. If `keptWrites` is 0, all unsynced writes are lost. Otherwise the first
   * `keptWrites` pending writes of the append thread reach storage without being acknowledged.
   */
  crash(keptWrites: number): void {
    this.isUp = false
    for (const work of this.appendWork.slice(0, keptWrites)) this.writeWork(work)
    if (keptWrites === 0) this.storage.setHardState(this.synced)
    this.appendWork = []
    this.applyWork = []
  }

  /** Restarts from storage. The state machine resumes from the stored snapshot. */
  restart(): void {
    this.isUp = true
    this.synced = this.storage.hardState
    this.raft = this.start(this.storage.snapshot()?.index ?? 0)
  }

  /**
   * Snapshots the state machine and compacts the log, keeping `keptEntries` entries before the
   * snapshot index.
   */
  compact(keptEntries: number): void {
    const snapshotIndex = this.storage.snapshot()?.index ?? 0
    const index = this.appliedIndex
    if (index <= snapshotIndex || index > this.storage.lastIndex) return
    this.storage.createSnapshot(index, this.confState, String(this.digest))
    // Sync the HardState, so that a crash cannot leave the commit index behind the snapshot.
    this.synced = this.storage.hardState
    const upTo = index - keptEntries
    if (upTo >= this.storage.firstIndex) this.storage.compact(upTo)
  }

  /**
   * Returns the recorded events of one kind, in order. Events are recorded only while `isObserved`
   * is set.
   */
  eventsOfKind<Kind extends RaftEvent['kind']>(kind: Kind): Extract<RaftEvent, { kind: Kind }>[] {
    return this.events.filter(
      (event): event is Extract<RaftEvent, { kind: Kind }> => event.kind === kind,
    )
  }

  /** Returns the term of an entry as of `ready`, including unstable entries. */
  logTerm(index: number, ready: Ready): number {
    const containsIndex = (entries: readonly Entry[]) =>
      entries.length > 0 && (entries[0]?.index ?? 0) <= index && index <= lastIndexOf(entries)
    const pending = this.appendWork.map((work) => work.entries).reverse()
    const batch = [ready.entries, ...pending].find(containsIndex)
    if (batch !== undefined) return batch[index - (batch[0]?.index ?? 0)]?.term ?? 0
    return this.storage.term(index)
  }

  /**
   * Returns a snapshot of the state machine, or undefined if nothing is applied or
   * `isSnapshotAvailable` is false.
   */
  snapshot(): Snapshot | undefined {
    if (!this.isSnapshotAvailable || this.appliedIndex === 0) return undefined
    const { appliedIndex: index, appliedTerm: term, confState } = this
    return { index, term, confState, data: String(this.digest) }
  }

  private start(applied: number): Raft {
    const snapshot = this.storage.snapshot()
    this.appliedIndex = Math.max(snapshot?.index ?? 0, applied)
    this.digest = Number(snapshot?.data ?? 0)
    this.appliedTerm = snapshot?.term ?? 0
    this.softState = INITIAL_SOFT_STATE
    this.confState = this.storage.confState
    const raft = createRaft({ ...this.config, applied }, createStorageView(this), {
      drawElectionTimeout: (electionTicks) =>
        this.timeouts.shift() ??
        this.draw?.(electionTicks) ??
        electionTicks + (this.id % electionTicks),
      observe: (event) => {
        if (this.isObserved) this.events.push(event)
      },
    })
    this.observer?.started(this)
    return raft
  }

  private routeMessages(ready: Ready): Message[] {
    for (const message of ready.messages) {
      if (message.to === APPEND_THREAD) this.appendWork.push(message)
      if (message.to === APPLY_THREAD) this.applyWork.push(message)
    }
    return ready.messages.filter(({ to }) => to !== APPEND_THREAD && to !== APPLY_THREAD)
  }

  private write(ready: Ready): void {
    if (ready.hardState) this.storage.setHardState(ready.hardState)
    if (ready.snapshot) this.restore(ready.snapshot)
    if (ready.entries.length > 0) this.storage.append(ready.entries)
    if (ready.mustSync || ready.snapshot) this.synced = this.storage.hardState
  }

  private writeWork(work: Message): void {
    if (work.term > 0 || work.vote > 0 || work.commit > 0) {
      this.storage.setHardState({ term: work.term, vote: work.vote, commit: work.commit })
    }
    if (work.snapshot) this.restore(work.snapshot)
    if (work.entries.length > 0) this.storage.append(work.entries)
    this.synced = this.storage.hardState
  }

  private restore(snapshot: Snapshot): void {
    this.storage.applySnapshot(snapshot)
    this.appliedIndex = snapshot.index
    this.appliedTerm = snapshot.term
    this.digest = Number(snapshot.data)
    this.confState = snapshot.confState
    this.observer?.restored(this, snapshot)
  }

  private applyAndAdvance(ready: Ready): void {
    for (const entry of ready.committedEntries) this.applyEntry(entry)
    advance(this.raft)
  }

  private applyEntry(entry: Entry): void {
    this.appliedIndex = entry.index
    this.appliedTerm = entry.term
    this.digest = hashEntry(this.digest, entry)
    this.applied.push(entry)
    if (entry.change !== undefined) this.confState = applyConfChange(this.raft, entry.change)
    this.observer?.applied(this, entry)
  }
}

/** Returns a view of the member's storage that creates snapshots on demand. */
function createStorageView(member: Member): Storage {
  const { storage } = member
  return {
    get hardState() {
      return storage.hardState
    },
    get confState() {
      return storage.confState
    },
    get firstIndex() {
      return storage.firstIndex
    },
    get lastIndex() {
      return storage.lastIndex
    },
    term: (index) => storage.term(index),
    entries: (low, high, maxSize) => storage.entries(low, high, maxSize),
    snapshot: () => member.snapshot(),
  }
}

function lastIndexOf(entries: readonly Entry[]): number {
  return entries.at(-1)?.index ?? 0
}

function hashEntry(digest: number, entry: Entry): number {
  return hashCombine(foldNumber(foldNumber(digest, entry.index), entry.term), hashText(entry.data))
}
