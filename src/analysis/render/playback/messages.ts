import type { ClientAnswered, ClientEvent } from '../../../etcd/client/event.ts'
import type { HttpRequested } from '../../../sim/network/event.ts'
import type { Recorded } from '../../../world/trace/event.ts'
import { sayFailure } from '../format-event.ts'
import {
  type Call,
  callOf,
  hostOf,
  sayAnswer,
  sayAnswered,
  sayRequest,
  topicOf,
} from '../format-http.ts'
import { rpcDeedOf } from '../format-rpc.ts'
import type { Label } from '../label.ts'

/** A machine of a film. */
export interface Cast {
  readonly name: string
  readonly ip: string
}

/** A message between two hosts. Who is no machine of the film and no discovery service is a client. */
export interface Talk {
  /** Number of the event that tells of it. */
  readonly seq: number
  readonly from: string
  readonly to: string
  readonly label: Label
  /** What was asked, for an answer. */
  readonly question: Label | null
  /** True: it does not arrive. */
  readonly isLost: boolean
}

/** Who speaks for programs that use the cluster. */
const CLIENT = 'client'

/** Finds out who speaks to whom. */
export class TalkTeller {
  private readonly names: ReadonlyMap<string, string>
  private readonly asked = new Map<number, HttpRequested>()
  /** Calls of clients on the machine that they ask, by their names. */
  private readonly calls = new Map<string, Call>()
  /** Machines by the names and ids of their etcds. */
  private readonly hosts = new Map<string, string>()
  /** Who leads, by lineage and term. */
  private readonly leaders = new Map<string, string>()

  constructor(cast: readonly Cast[]) {
    this.names = new Map(cast.map(({ name, ip }) => [ip, name]))
  }

  /** The message that an event is; undefined for other events. */
  next(recorded: Recorded, isFollower: boolean): Talk | undefined {
    const said = this.say(recorded, isFollower)
    return said && { seq: recorded.seq, ...said }
  }

  private say({ machine, event }: Recorded, isFollower: boolean): Said | undefined {
    if (machine === null) return undefined
    if ('name' in event) this.hosts.set(event.name, machine)
    if (event.kind === 'cluster.bootstrapped') this.hosts.set(event.id, machine)
    switch (event.kind) {
      case 'http.requested':
        this.asked.set(event.exchange, event)
        if (topicOf(event) === 'peer-question') return undefined
        return talk(machine, event.to, sayAsked(event))
      case 'http.responded': {
        const asked = this.asked.get(event.exchange)
        if (asked === undefined || topicOf(asked) === 'peer-question') return undefined
        return talk(event.from, machine, sayAnswer(asked, event), { question: sayAsked(asked) })
      }
      case 'http.failed':
        return talk(machine, event.to, [sayFailure(event.failure)], { isLost: true })
      case 'client.requested':
      case 'client.responded':
      case 'client.failed':
        return this.client(machine, event)
      // Calls between Raft peers are in no chronicle: what they led to tells who must have spoken.
      case 'raft.voted':
        return talk(machine, this.hosts.get(event.candidate) ?? event.candidate, [
          `vote for term ${event.term}`,
          'vote',
        ])
      case 'raft.became-leader':
        this.leaders.set(`${event.clusterId} ${event.term}`, machine)
        return undefined
      case 'raft.appended': {
        const leader = this.leaders.get(`${event.clusterId} ${event.term}`)
        if (leader === undefined || !isFollower) return undefined
        return talk(leader, machine, [`copy of entry ${event.index}`, `entry ${event.index}`])
      }
      default:
        return undefined
    }
  }

  /** What a client on the machine itself asks it: calls of other hosts are exchanges of the network. */
  private client(machine: string, event: ClientEvent): Said | undefined {
    if (event.kind === 'client.requested') {
      if (this.names.get(hostOf(event.url)) !== machine) return undefined
      const call = callOf(event)
      this.calls.set(event.id, call)
      return talk(CLIENT, machine, [call.deed])
    }
    const call = this.calls.get(event.id)
    if (call === undefined) return undefined
    const question: Label = [call.deed]
    if (event.kind === 'client.failed') {
      return talk(machine, CLIENT, [sayFailure(event.failure)], { question, isLost: true })
    }
    if (event.kind !== 'client.responded') return undefined
    return talk(machine, CLIENT, [withoutDeed(call, event)], { question })
  }
}

function sayAsked(request: HttpRequested): Label {
  const call = rpcDeedOf(request.path, request.body)
  return call === undefined ? sayRequest(request) : [call.deed, call.short]
}

type Said = Omit<Talk, 'seq'>

function talk(from: string, to: string, label: Label, more: Partial<Said> = {}): Said | undefined {
  return from === to ? undefined : { from, to, label, question: null, isLost: false, ...more }
}

/** What was written or read, or what went wrong. */
const withoutDeed = (call: Call, answer: ClientAnswered): string =>
  sayAnswered(call, answer).replace(`${call.deed}: `, '')
