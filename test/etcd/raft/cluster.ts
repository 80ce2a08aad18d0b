// Test harness for src/etcd/raft. `Cluster` connects `Member`s (member.ts) through a manually driven
// network, and `SafetyChecker` (safety-checker.ts) observes them. schedule.ts runs command lists for
// the property tests, liveness.ts checks recovery, and single-node.ts drives one member on its own.

import type { ConfChange } from '../../../src/etcd/raft/conf-change.ts'
import type { RaftConfig } from '../../../src/etcd/raft/config.ts'
import type { EntryKind } from '../../../src/etcd/raft/log/entry.ts'
import type { Message } from '../../../src/etcd/raft/message.ts'
import {
  campaign,
  propose,
  proposeConfChange,
  readIndex,
  reportSnapshot,
  step,
  tick,
  ticksUntilDue,
} from '../../../src/etcd/raft/node.ts'
import { RaftPanic } from '../../../src/etcd/raft/panic.ts'
import type { Raft } from '../../../src/etcd/raft/raft.ts'
import type { StepError } from '../../../src/etcd/raft/ready.ts'
import { BASE_RAFT_CONFIG, confStateOf, createStorage, Member } from './member.ts'
import { SafetyChecker } from './safety-checker.ts'

const MAX_DELIVERIES = 5000
const MAX_IN_FLIGHT = 400

export interface ClusterOptions {
  readonly voters: readonly number[]
  readonly learners?: readonly number[]
  /** Members that start with empty storage and can be added to the cluster later. */
  readonly spares?: readonly number[]
  readonly options?: Partial<RaftConfig>
  /** If true, a Ready is handled only when the test calls `settle`. */
  readonly isLazy?: boolean
}

/**
 * A Raft cluster with a manually driven network and clock: messages are delivered and ticks advance
 * only when the test requests it.
 */
export class Cluster {
  readonly members = new Map<number, Member>()
  readonly checker = new SafetyChecker(() => this.members.values())
  /** IDs of partitioned members. Messages to and from them are dropped. */
  readonly isolated = new Set<number>()
  /** Undelivered messages, in the order they were sent. */
  inFlight: Message[] = []
  isLazy: boolean

  constructor({
    voters,
    learners = [],
    spares = [],
    options = {},
    isLazy = false,
  }: ClusterOptions) {
    this.isLazy = isLazy
    const add = (id: number, storage: ReturnType<typeof createStorage>) => {
      this.members.set(
        id,
        new Member({ ...BASE_RAFT_CONFIG, ...options, id }, storage, this.checker),
      )
    }
    for (const id of [...voters, ...learners]) {
      add(id, createStorage(confStateOf(voters, learners)))
    }
    for (const id of spares) add(id, createStorage(confStateOf([])))
  }

  member(id: number): Member {
    const member = this.members.get(id)
    if (member === undefined) throw new Error(`Unknown member ${id}.`)
    return member
  }

  /**
   * Calls `act` on a member's Raft node. Does nothing if the member is down. An expected panic
   * crashes the member.
   */
  input<Result>(id: number, act: (raft: Raft) => Result): Result | undefined {
    const member = this.member(id)
    if (!member.isUp) return undefined
    try {
      const result = act(member.raft)
      if (!this.isLazy) this.settle(id)
      return result
    } catch (error) {
      if (!isExpectedPanic(error)) throw error
      member.crash(0)
      return undefined
    }
  }

  /** Processes all pending work of a member and queues the messages it sends. */
  settle(id: number): void {
    const member = this.member(id)
    if (member.isUp) this.send(member.settle())
  }

  send(messages: readonly Message[]): void {
    for (const message of messages) this.inFlight.push(message)
    while (this.inFlight.length > MAX_IN_FLIGHT) this.drop(0)
  }

  /** Delivers one message. With `duplicate`, a copy stays in flight. */
  deliver(position: number, duplicate = false): void {
    const message = this.inFlight[position]
    if (message === undefined) return
    if (!this.isDeliverable(message)) {
      this.drop(position)
      return
    }
    if (!duplicate) this.inFlight.splice(position, 1)
    this.input(message.to, (raft) => step(raft, message))
    if (message.kind === 'snap') this.reportSnapshotStatus(message, 'finished')
  }

  /** Delivers those messages that are on their way now and that `predicate` picks. */
  deliverWhere(predicate: (message: Message) => boolean): void {
    for (const message of this.inFlight.filter(predicate)) {
      const position = this.inFlight.indexOf(message)
      if (position >= 0) this.deliver(position)
    }
  }

  /** Drops one message. The sender of a dropped snapshot is notified of the failure. */
  drop(position: number): void {
    const [message] = this.inFlight.splice(position, 1)
    if (message?.kind === 'snap') this.reportSnapshotStatus(message, 'failed')
  }

  dropAll(predicate: (message: Message) => boolean): void {
    for (const message of this.inFlight.filter(predicate)) {
      this.drop(this.inFlight.indexOf(message))
    }
  }

  /** Delivers messages in order until none is in flight or `limit` have been delivered. */
  deliverAll(limit = MAX_DELIVERIES): void {
    for (let count = 0; count < limit && this.inFlight.length > 0; count += 1) this.deliver(0)
    if (limit === MAX_DELIVERIES && this.inFlight.length > 0)
      throw new Error('Messages are still in flight after the delivery limit.')
  }

  /** Advances one member's clock by `count` ticks, handling each timeout as it fires. */
  tick(id: number, count: number): void {
    for (let remaining = count; remaining > 0; ) {
      const raft = this.member(id).raft
      const step = Math.min(remaining, ticksUntilDue(raft))
      this.input(id, () => tick(raft, step))
      remaining -= step
    }
  }

  /** Advances all members one tick at a time, delivering all messages after each tick. */
  run(ticks: number): void {
    for (let passed = 0; passed < ticks; passed += 1) {
      for (const id of this.members.keys()) {
        this.tick(id, 1)
        this.deliverAll()
      }
    }
  }

  /** Starts a campaign on a member and delivers all messages. */
  elect(id: number): void {
    this.input(id, campaign)
    this.deliverAll()
  }

  propose(id: number, data: string): StepError | undefined {
    return this.input(id, (raft) => propose(raft, data))
  }

  proposeConfChange(
    id: number,
    change: ConfChange,
    kind: Exclude<EntryKind, 'normal'> = 'conf-change-v2',
  ): StepError | undefined {
    return this.input(id, (raft) => proposeConfChange(raft, kind, change))
  }

  /** Starts a ReadIndex request. The checker validates the resulting index. */
  read(id: number, token: string): void {
    this.checker.recordReadStart(token)
    this.input(id, (raft) => readIndex(raft, token))
  }

  private isDeliverable({ from, to }: Message): boolean {
    return !this.isolated.has(from) && !this.isolated.has(to) && this.members.get(to)?.isUp === true
  }

  private reportSnapshotStatus({ from, to }: Message, status: 'finished' | 'failed'): void {
    if (this.members.has(from)) this.input(from, (raft) => reportSnapshot(raft, to, status))
  }
}

/** Returns true for panics that etcd 3.4 can raise in a correct cluster. */
function isExpectedPanic(error: unknown): boolean {
  return error instanceof RaftPanic && error.reason.kind !== 'commit-beyond-log'
}

/** Returns the running leader with the highest term. */
export function findLeader(cluster: Cluster): Member | undefined {
  let best: Member | undefined
  for (const member of cluster.members.values()) {
    const isLeading = member.isUp && member.isLeader()
    const term = best?.storage.hardState.term ?? -1
    if (isLeading && member.storage.hardState.term > term) best = member
  }
  return best
}
