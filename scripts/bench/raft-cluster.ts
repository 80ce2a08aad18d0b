import { assert, assertDefined } from '../../src/base/assert.ts'
import { foldNumber, hashCombine, hashText } from '../../src/base/hash.ts'
import { CORRECT_RAFT_HOOKS } from '../../src/etcd/raft/bug-hooks.ts'
import type { ConfState } from '../../src/etcd/raft/conf-change.ts'
import type { RaftConfig, RaftContext } from '../../src/etcd/raft/config.ts'
import { createRaft } from '../../src/etcd/raft/create.ts'
import type { Entry } from '../../src/etcd/raft/log/entry.ts'
import { MemoryStorage } from '../../src/etcd/raft/log/memory-storage.ts'
import type { Snapshot } from '../../src/etcd/raft/message.ts'
import { propose, step, tick } from '../../src/etcd/raft/node.ts'
import type { Raft } from '../../src/etcd/raft/raft.ts'
import { advance, hasReady, ready } from '../../src/etcd/raft/raw-node.ts'
import type { HardState } from '../../src/etcd/raft/ready.ts'
import { RAFT_LATEST } from '../../src/etcd/raft/version.ts'
import { type Bucket, Network } from './raft-network.ts'
import { Mulberry32 } from './raft-prng.ts'

const BOOTSTRAP = { index: 1, term: 1 }
const TIMEOUT_SALT = 0x9e3779b9
const NO_LEADER = -1

const CONFIG: RaftConfig = {
  id: 1,
  electionTicks: 10,
  heartbeatTicks: 1,
  maxSizePerMessage: 2 ** 20,
  maxCommittedSizePerReady: 0,
  maxUncommittedSize: 0,
  maxInflightMessages: 512,
  maxInflightBytes: 0,
  applied: 0,
  checkQuorum: true,
  preVote: true,
  readOnly: 'safe',
  disableProposalForwarding: false,
  disableConfChangeValidation: false,
  stepDownOnRemoval: false,
  asyncStorageWrites: false,
  version: RAFT_LATEST,
  hooks: CORRECT_RAFT_HOOKS,
}

/** The workload and checks of one benchmark scenario. Nodes are numbered from 0. */
export interface Client {
  /** Called in every delivery round of a tick, before the nodes process their `Ready`. */
  act(cluster: RaftCluster): void
  /** Called when a node applies an entry. `hash` covers its term, index and payload. */
  onApplied(index: number, hash: number): void
  onLeader(node: number, term: number): void
}

/** Work counters. They are deterministic for a given scenario. */
export interface Counts {
  /** Messages delivered. */
  messages: number
  proposals: number
  /** Ticks given to running nodes. */
  ticks: number
  virtualTicks: number
}

export const ZERO_COUNTS: Readonly<Counts> = {
  messages: 0,
  proposals: 0,
  ticks: 0,
  virtualTicks: 0,
}

/** Per-node state, as parallel arrays. */
interface Nodes {
  readonly rafts: Raft[]
  readonly storages: readonly MemoryStorage[]
  readonly applied: Float64Array
  readonly hashes: Int32Array
  readonly isUp: Uint8Array
  /** Partition side of each node. Messages are delivered only within one side. */
  readonly groups: Uint8Array
  /** Set if the node has had an input since its `Ready` was last processed. */
  readonly isAwake: Uint8Array
}

/**
 * A cluster of voters on a minimal network. Running nodes are ticked one tick at a time, as in the
 * Go baseline, although our Raft core could skip idle ticks in bulk.
 */
export class RaftCluster {
  readonly size: number
  readonly counts: Counts = { ...ZERO_COUNTS }
  now = 0
  private readonly client: Client
  private readonly network: Network
  private readonly context: RaftContext
  private readonly nodes: Nodes

  constructor(size: number, seed: number, client: Client) {
    this.size = size
    this.client = client
    this.network = new Network(size, seed)
    const timeouts = new Mulberry32(seed ^ TIMEOUT_SALT)
    this.context = {
      drawElectionTimeout: (ticks) => ticks + timeouts.below(ticks),
      observe: undefined,
    }
    this.nodes = {
      rafts: [],
      storages: bootstrapStorages(size),
      applied: new Float64Array(size).fill(BOOTSTRAP.index),
      hashes: new Int32Array(size),
      isUp: new Uint8Array(size).fill(1),
      groups: new Uint8Array(size),
      isAwake: new Uint8Array(size),
    }
    for (let node = 0; node < size; node += 1) this.start(node)
  }

  tick(): void {
    this.now += 1
    this.counts.virtualTicks += 1
    const { isUp } = this.nodes
    for (let node = 0; node < this.size; node += 1) {
      if (isUp[node] === 0) continue
      this.counts.ticks += 1
      tick(this.wake(node), 1)
    }
    for (;;) {
      this.client.act(this)
      this.processReadyNodes()
      const arrived = this.network.take(this.now)
      if (arrived.count === 0) return
      this.deliver(arrived)
    }
  }

  /** Returns false if the node drops the proposal. */
  propose(node: number, data: string): boolean {
    const isAccepted = propose(this.wake(node), data) === undefined
    if (isAccepted) this.counts.proposals += 1
    return isAccepted
  }

  /** Returns the running leader with the highest term, or -1. */
  leader(): number {
    let leader = NO_LEADER
    let highest = -1
    for (let node = 0; node < this.size; node += 1) {
      const { role, term } = this.raft(node)
      if (role !== 'leader' || term <= highest || this.nodes.isUp[node] === 0) continue
      leader = node
      highest = term
    }
    return leader
  }

  /** Returns the leader if all nodes follow it and have applied its whole log, otherwise -1. */
  stableLeader(): number {
    const leader = this.leader()
    if (leader === NO_LEADER) return NO_LEADER
    const { term, id } = this.raft(leader)
    const last = this.storage(leader).lastIndex
    for (let node = 0; node < this.size; node += 1) {
      const raft = this.raft(node)
      if (raft.term !== term || raft.leader !== id || this.applied(node) < last) return NO_LEADER
    }
    return leader
  }

  applied(node: number): number {
    return this.nodes.applied[node] ?? 0
  }

  /** Returns a hash of all entries that the node has applied. */
  hashOf(node: number): number {
    return this.nodes.hashes[node] ?? 0
  }

  termOf(node: number): number {
    return this.raft(node).term
  }

  moveTo(node: number, group: number): void {
    this.nodes.groups[node] = group
  }

  /** Stops a node. Messages that it has already sent are still delivered. */
  crash(node: number): void {
    this.nodes.isUp[node] = 0
    this.nodes.isAwake[node] = 0
  }

  /** Restarts a crashed node from its storage and applied index. */
  restart(node: number): void {
    this.nodes.isUp[node] = 1
    this.start(node)
  }

  private start(node: number): void {
    const { rafts, applied } = this.nodes
    const config = { ...CONFIG, id: node + 1, applied: applied[node] ?? 0 }
    rafts[node] = createRaft(config, this.storage(node), this.context)
  }

  /** Returns the node's Raft state, and schedules its `Ready` for processing. */
  private wake(node: number): Raft {
    this.nodes.isAwake[node] = 1
    return this.raft(node)
  }

  private processReadyNodes(): void {
    const { isAwake } = this.nodes
    for (let node = 0; node < this.size; node += 1) {
      if (isAwake[node] === 0) continue
      isAwake[node] = 0
      const raft = this.raft(node)
      while (hasReady(raft)) this.handleReady(node, raft)
    }
  }

  private handleReady(node: number, raft: Raft): void {
    const given = ready(raft)
    const { hardState, snapshot, entries, messages, committedEntries } = given
    const storage = this.storage(node)
    if (hardState !== undefined) storage.setHardState(hardState)
    if (snapshot !== undefined) storage.applySnapshot(snapshot)
    if (entries.length > 0) storage.append(entries)
    for (let at = 0; at < messages.length; at += 1) {
      const message = messages[at]
      if (message !== undefined) this.network.send(message, this.now)
    }
    for (let at = 0; at < committedEntries.length; at += 1) {
      const entry = committedEntries[at]
      if (entry !== undefined) this.apply(node, entry)
    }
    if (given.softState?.role === 'leader') this.client.onLeader(node, raft.term)
    advance(raft)
  }

  private apply(node: number, { term, index, data }: Entry): void {
    const { applied, hashes } = this.nodes
    assert(index === (applied[node] ?? 0) + 1, 'entries are applied without a gap')
    const hash = hashCombine(foldNumber(foldNumber(0, term), index), hashText(data))
    applied[node] = index
    hashes[node] = hashCombine(hashes[node] ?? 0, hash)
    this.client.onApplied(index, hash)
  }

  private deliver({ messages, count }: Bucket): void {
    const { isUp, groups } = this.nodes
    for (let at = 0; at < count; at += 1) {
      const message = messages[at]
      if (message === undefined) continue
      const to = message.to - 1
      if (isUp[to] === 0 || groups[to] !== groups[message.from - 1]) continue
      this.counts.messages += 1
      step(this.wake(to), message)
    }
  }

  private raft(node: number): Raft {
    return assertDefined(this.nodes.rafts[node], 'the node exists')
  }

  private storage(node: number): MemoryStorage {
    return assertDefined(this.nodes.storages[node], 'the node has a storage')
  }
}

/** Creates storages with the same initial snapshot, in which all nodes are voters. */
function bootstrapStorages(size: number): readonly MemoryStorage[] {
  const confState: ConfState = {
    voters: Array.from({ length: size }, (_, index) => index + 1),
    learners: [],
    votersOutgoing: [],
    learnersNext: [],
    autoLeave: false,
  }
  const snapshot: Snapshot = { ...BOOTSTRAP, confState, data: '' }
  const hardState: HardState = { term: BOOTSTRAP.term, vote: 0, commit: BOOTSTRAP.index }
  return Array.from({ length: size }, () => {
    const storage = new MemoryStorage()
    storage.applySnapshot(snapshot)
    storage.setHardState(hardState)
    return storage
  })
}
