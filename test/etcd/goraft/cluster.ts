import { hashCombine } from '../../../src/base/hash.ts'
import { REAL_GORAFT_RULES } from '../../../src/etcd/goraft/bug-hooks.ts'
import type { Effect } from '../../../src/etcd/goraft/effect.ts'
import type { RaftInput } from '../../../src/etcd/goraft/input.ts'
import { addPeer, removePeer } from '../../../src/etcd/goraft/membership.ts'
import type {
  AppendReply,
  AppendRequest,
  Command,
  LogEntry,
  VoteReply,
  VoteRequest,
} from '../../../src/etcd/goraft/message.ts'
import {
  cloneRaft,
  type GoRaft,
  nextCommitted,
  type RaftSettings,
  restoreRaft,
  takeEffect,
} from '../../../src/etcd/goraft/raft.ts'
import { step } from '../../../src/etcd/goraft/step.ts'

export const HEARTBEAT_US = 50_000
const ELECTION_US = 200_000
const LATENCY_US = 300
/** Duration of a connection attempt that times out: 50 ms plus overhead. */
export const DIAL_US = 50_900
const RESPONSE_TIMEOUT_US = 350_000

/** `member` is the subject of a join or remove command. */
export interface TestCommand extends Command {
  readonly member: string
}

export function command(name: string, member = ''): TestCommand {
  let digest = name.length
  for (const char of name + member) digest = hashCombine(digest, char.charCodeAt(0))
  return { name, digest, member }
}

export function settings(name: string): RaftSettings {
  return { name, rules: REAL_GORAFT_RULES, electionUs: ELECTION_US }
}

export function takeEffects(raft: GoRaft): Effect[] {
  const effects: Effect[] = []
  for (let effect = takeEffect(raft); effect !== undefined; effect = takeEffect(raft)) {
    effects.push(effect)
  }
  return effects
}

/** Steps the member with one input and returns the resulting effects. */
export function feed(raft: GoRaft, input: RaftInput, nowUs = 0): Effect[] {
  step(raft, input, nowUs)
  return takeEffects(raft)
}

/** The log of a new cluster: one join command per member. */
export function bootstrapLog(names: readonly string[]): LogEntry[] {
  return names.map((name, position) => ({
    index: position + 1,
    term: 0,
    command: command('etcd:join', name),
  }))
}

/** Creates a started follower that has applied the joins of all `names`. */
export function memberOf(name: string, names: readonly string[]): GoRaft {
  return startMember(settings(name), bootstrapLog(names))
}

function startMember(options: RaftSettings, entries: readonly LogEntry[]): GoRaft {
  const commitIndex = entries.length
  const raft = restoreRaft(options, { ...EMPTY_DISK, entries, commitIndex })
  applyAll(raft, 0, () => {})
  feed(raft, { kind: 'start' })
  return raft
}

export const EMPTY_DISK = {
  entries: [] as readonly LogEntry[],
  snapshotIndex: 0,
  snapshotTerm: 0,
  commitIndex: 0,
}

/** Applies the committed entries, as the driver does. */
export function applyAll(raft: GoRaft, nowUs: number, seen: (entry: LogEntry) => void): void {
  for (let entry = nextCommitted(raft); entry !== undefined; entry = nextCommitted(raft)) {
    const { name, member } = entry.command as TestCommand
    if (name === 'etcd:join') addPeer(raft, member, nowUs)
    if (name === 'etcd:remove') removePeer(raft, member)
    seen(entry)
  }
}

/** A request, reply or failure notification in transit. */
export type Delivery = {
  readonly to: string
  readonly dueUs: number
  readonly sequence: number
} & (
  | {
      readonly kind: 'append-request'
      readonly from: string
      readonly attempt: number
      readonly message: AppendRequest
    }
  | {
      readonly kind: 'append-reply'
      readonly from: string
      readonly attempt: number
      readonly reply: AppendReply
    }
  | { readonly kind: 'append-failed'; readonly from: string; readonly attempt: number }
  | { readonly kind: 'vote-request'; readonly from: string; readonly message: VoteRequest }
  | {
      readonly kind: 'vote-reply'
      readonly from: string
      readonly term: number
      readonly reply: VoteReply
    }
)

type Unscheduled<T> = T extends Delivery ? Omit<T, 'dueUs' | 'sequence'> : never

/** A minimal driver for several members, with a network and a clock. Timers fire only in `run`. */
export class Cluster {
  readonly members = new Map<string, GoRaft>()
  readonly applied = new Map<string, LogEntry[]>()
  readonly effects: { readonly member: string; readonly atUs: number; readonly effect: Effect }[] =
    []
  /** The members that became leader, by term. */
  readonly leaders = new Map<number, Set<string>>()
  readonly isolated = new Set<string>()
  /** Called after each input, with a clone of the member from before it. */
  watch?: (before: GoRaft, input: RaftInput, after: GoRaft) => void
  deliveries: Delivery[] = []
  nowUs = 0
  private readonly tickers = new Map<string, number>()
  private readonly elections = new Map<string, number>()
  private readonly openRequests = new Map<number, Delivery>()
  private readonly seed: number
  private sequence = 0
  private draws = 0

  constructor(names: readonly string[], seed: number, rules = REAL_GORAFT_RULES) {
    this.seed = seed
    const entries = bootstrapLog(names)
    for (const name of names) this.add(startMember({ ...settings(name), rules }, entries))
  }

  add(raft: GoRaft): void {
    const { name } = raft.settings
    this.members.set(name, raft)
    this.applied.set(name, [])
    if (raft.state === 'follower') this.armElection(name)
  }

  member(name: string): GoRaft {
    const raft = this.members.get(name)
    if (raft === undefined) throw new Error(`no member ${name}`)
    return raft
  }

  input(name: string, input: RaftInput): void {
    const raft = this.member(name)
    const before = this.watch && cloneRaft(raft)
    step(raft, input, this.nowUs)
    this.settle(name)
    if (before) this.watch?.(before, input, raft)
  }

  /** Partitions each named member from all others. */
  isolate(...names: string[]): void {
    for (const name of names) this.isolated.add(name)
  }

  heal(): void {
    this.isolated.clear()
  }

  /** Delivers a message immediately, regardless of its due time. */
  deliver(delivery: Delivery): void {
    this.deliveries = this.deliveries.filter((other) => other !== delivery)
    switch (delivery.kind) {
      case 'append-request':
      case 'vote-request': {
        this.openRequests.set(delivery.sequence, delivery)
        const { kind, message } = delivery
        if (kind === 'append-request') {
          this.input(delivery.to, {
            kind,
            requestId: delivery.sequence,
            message: message as AppendRequest,
          })
        } else {
          this.input(delivery.to, {
            kind,
            requestId: delivery.sequence,
            message: message as VoteRequest,
          })
        }
        break
      }
      case 'append-failed':
        this.input(delivery.to, {
          kind: delivery.kind,
          peer: delivery.from,
          attempt: delivery.attempt,
        })
        break
      case 'append-reply': {
        const { kind, from: peer, attempt, reply } = delivery
        this.input(delivery.to, { kind, peer, attempt, reply })
        break
      }
      case 'vote-reply': {
        const { kind, from: peer, term, reply } = delivery
        this.input(delivery.to, { kind, peer, term, reply })
        break
      }
    }
  }

  /** Drops a message. For an append or its reply, the leader sees the failure immediately. */
  lose(delivery: Delivery): void {
    this.deliveries = this.deliveries.filter((other) => other !== delivery)
    if (delivery.kind === 'append-request') {
      const { attempt, from, to } = delivery
      this.input(from, { kind: 'append-failed', peer: to, attempt })
    } else if (delivery.kind === 'append-reply') {
      const { attempt, from, to } = delivery
      this.input(to, { kind: 'append-failed', peer: from, attempt })
    }
  }

  /** Advances time, firing timers and delivering messages. */
  run(untilUs: number): void {
    for (let handled = 0; handled < 200_000; handled += 1) {
      const next = this.next()
      if (next === undefined || next.atUs > untilUs) {
        this.nowUs = untilUs
        return
      }
      this.nowUs = Math.max(this.nowUs, next.atUs)
      next.go()
    }
    throw new Error('too many events')
  }

  leader(): GoRaft | undefined {
    const leading = [...this.members.values()].filter((raft) => raft.state === 'leader')
    return leading.sort((a, b) => b.term - a.term)[0]
  }

  private next(): { atUs: number; go: () => void } | undefined {
    let best: { atUs: number; go: () => void } | undefined
    const offer = (atUs: number, go: () => void) => {
      if (best === undefined || atUs < best.atUs) best = { atUs, go }
    }
    for (const delivery of this.deliveries) offer(delivery.dueUs, () => this.deliver(delivery))
    for (const [name, atUs] of this.elections) {
      offer(atUs, () => {
        this.elections.delete(name)
        this.input(name, { kind: 'election-due' })
      })
    }
    for (const [key, atUs] of this.tickers) {
      offer(atUs, () => {
        this.tickers.set(key, atUs + HEARTBEAT_US)
        const [name = '', peer = ''] = key.split('>')
        this.input(name, { kind: 'heartbeat-due', peer })
      })
    }
    return best
  }

  private settle(name: string): void {
    const raft = this.member(name)
    for (const effect of takeEffects(raft)) this.execute(name, effect)
    applyAll(raft, this.nowUs, (entry) => {
      this.applied.get(name)?.push(entry)
      for (const effect of takeEffects(raft)) this.execute(name, effect)
    })
  }

  private execute(name: string, effect: Effect): void {
    this.effects.push({ member: name, atUs: this.nowUs, effect })
    if (effect.kind === 'state-changed' && effect.to === 'leader') this.recordLeader(name)
    if (effect.kind === 'arm-election') this.armElection(name)
    if (effect.kind === 'disarm-election') this.elections.delete(name)
    if (effect.kind === 'start-heartbeat') {
      this.tickers.set(`${name}>${effect.peer}`, this.nowUs + HEARTBEAT_US)
    }
    if (effect.kind === 'stop-heartbeat') this.tickers.delete(`${name}>${effect.peer}`)
    this.transmit(name, effect)
  }

  private transmit(name: string, effect: Effect): void {
    if (effect.kind === 'send-append') {
      const { peer: to, attempt, message } = effect
      if (this.reaches(name, to))
        this.send({ kind: 'append-request', from: name, to, attempt, message })
      else this.send({ kind: 'append-failed', from: to, to: name, attempt }, DIAL_US)
    }
    if (effect.kind === 'send-vote' && this.reaches(name, effect.peer)) {
      this.send({ kind: 'vote-request', from: name, to: effect.peer, message: effect.message })
    }
    if (effect.kind === 'reply-append' || effect.kind === 'reply-vote') this.reply(name, effect)
  }

  private reply(name: string, effect: Effect & { kind: 'reply-append' | 'reply-vote' }): void {
    const request = this.openRequests.get(effect.requestId)
    this.openRequests.delete(effect.requestId)
    const reached = request !== undefined && this.reaches(name, request.from)
    if (request?.kind === 'append-request' && effect.kind === 'reply-append') {
      const { attempt, from: to } = request
      if (reached) {
        this.send({ kind: 'append-reply', from: name, to, attempt, reply: effect.message })
      } else this.send({ kind: 'append-failed', from: name, to, attempt }, RESPONSE_TIMEOUT_US)
    }
    if (request?.kind === 'vote-request' && effect.kind === 'reply-vote' && reached) {
      const { from: to } = request
      const { term } = request.message
      this.send({ kind: 'vote-reply', from: name, to, term, reply: effect.message })
    }
  }

  private send(delivery: Unscheduled<Delivery>, delayUs = LATENCY_US): void {
    this.sequence += 1
    const scheduled = { ...delivery, dueUs: this.nowUs + delayUs, sequence: this.sequence }
    this.deliveries.push(scheduled as Delivery)
  }

  private reaches(from: string, to: string): boolean {
    return !this.isolated.has(from) && !this.isolated.has(to) && this.members.has(to)
  }

  private recordLeader(name: string): void {
    const { term } = this.member(name)
    const names = this.leaders.get(term) ?? new Set()
    this.leaders.set(term, names.add(name))
  }

  private armElection(name: string): void {
    this.draws += 1
    const bits = hashCombine(hashCombine(this.seed, this.draws), name.charCodeAt(1)) >>> 0
    this.elections.set(name, this.nowUs + ELECTION_US + (bits % ELECTION_US))
  }
}
