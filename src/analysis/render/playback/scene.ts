import type { SimTime } from '../../../base/time.ts'
import type { EtcdctlEvent } from '../../../etcd/etcdctl/event.ts'
import type { Recorded } from '../../../world/trace/event.ts'
import { isEtcd } from '../../../world/trace/is-etcd.ts'
import { sayRefusal } from '../format-event.ts'
import { type Cast, type Talk, TalkTeller } from './messages.ts'
import { type Cut, cutsAfter } from './partitions.ts'
import { type ListRow, ListTeller } from './registry-state.ts'

/** How a machine is drawn; one line means the same on the stage and on the time line. */
export type ActorMark =
  /** Off, booting, or without a running etcd. */
  | 'off'
  /** Its etcd runs and is no member. */
  | 'runs'
  /** Asks for votes. */
  | 'asks'
  | 'follower'
  | 'leader'

/** A machine in a picture. */
export interface Actor {
  readonly mark: ActorMark
  /** What it is or does, in a word or two. */
  readonly word: string
  /** Null for who is no member. */
  readonly term: number | null
}

/** All that can be seen after an event. What has not changed is the same object as before. */
export interface Scene {
  readonly t: SimTime
  readonly actors: Readonly<Record<string, Actor>>
  /** The last message; null when it is long over. */
  readonly talk: Talk | null
  /** What stands under the token, by key. */
  readonly list: Readonly<Record<string, ListRow>>
  /** Links on which nothing passes. */
  readonly cuts: readonly Cut[]
}

/** A machine that has no etcd of its own. */
const CLIENT = 'client'
const OFF: Actor = { mark: 'off', word: 'off', term: null }
/** A message is no news any more when something else happens this much later; microseconds. */
const STALE_US = 100_000

/** Makes the next scene out of the last one and an event; remembers what no scene shows. */
export class Director {
  private readonly talks: TalkTeller
  private readonly lists = new ListTeller()
  /** What machines were before they stood still. */
  private readonly paused = new Map<string, Actor>()
  /** What a client says while etcdctl waits, and once it has printed something; by the names of the commands. */
  private readonly claims = new Map<string, readonly [string, string]>()

  constructor(cast: readonly Cast[]) {
    this.talks = new TalkTeller(cast)
  }

  /** The scene before the first event: all machines are off. */
  static first(cast: readonly Cast[]): Scene {
    const actors = Object.fromEntries(cast.map(({ name }) => [name, OFF]))
    return { t: 0, actors, talk: null, list: {}, cuts: [] }
  }

  /** The scene after one more event; the very same object when there is nothing new to see. */
  next(before: Scene, recorded: Recorded): Scene {
    const { t, machine } = recorded
    const actor = machine === null ? undefined : before.actors[machine]
    const talk = this.talks.next(recorded, actor?.mark === 'follower')
    const acts = actor && machine !== null ? this.act(machine, actor, recorded) : actor
    const list = this.lists.next(before.list, recorded)
    const cuts = cutsAfter(before.cuts, recorded.event)
    const isSame = acts === actor && list === before.list && cuts === before.cuts
    if (isSame && talk === undefined) return before
    const kept = t - before.t > STALE_US ? null : before.talk
    const actors =
      machine === null || acts === undefined || acts === actor
        ? before.actors
        : { ...before.actors, [machine]: acts }
    return { t, actors, list, cuts, talk: talk ?? kept }
  }

  private act(machine: string, now: Actor, { event }: Recorded): Actor {
    switch (event.kind) {
      case 'machine.paused':
        this.paused.set(machine, now)
        return same(now, { mark: 'off', word: 'stands still', term: null })
      case 'machine.resumed':
        return this.paused.get(machine) ?? now
      case 'etcdctl.started':
      case 'etcdctl.output':
      case 'etcdctl.exited':
        return same(now, this.claimed(now, event))
      default:
        return same(now, actorAfter(now, event))
    }
  }

  /** A client that wants or has something as long as its command runs. */
  private claimed(now: Actor, event: EtcdctlEvent): Actor {
    const begun = event.kind === 'etcdctl.started' ? CLAIMS.get(event.args[0] ?? '') : undefined
    if (begun !== undefined) this.claims.set(event.id, begun)
    const claim = this.claims.get(event.id)
    if (claim === undefined || now.mark !== 'runs') return now
    const [wants, has] = claim
    if (event.kind === 'etcdctl.exited') return { ...now, word: CLIENT }
    return { ...now, word: begun === undefined ? has : wants }
  }
}

/** Commands that hold something until they end. */
const CLAIMS: ReadonlyMap<string, readonly [string, string]> = new Map([
  ['lock', ['wants the lock', 'has the lock']],
  ['elect', ['wants to be elected', 'is elected']],
])

function same(now: Actor, next: Actor): Actor {
  const isSame = now.mark === next.mark && now.word === next.word && now.term === next.term
  return isSame ? now : next
}

function actorAfter(now: Actor, event: Recorded['event']): Actor {
  const runs = (word: string): Actor => ({ mark: 'runs', word, term: null })
  const off = (word: string): Actor => ({ mark: 'off', word, term: null })
  switch (event.kind) {
    case 'machine.powered-on':
      return off('boots')
    case 'machine.powered-off':
    case 'machine.crashed':
      return OFF
    case 'config.rejected':
      return off('config refused')
    case 'process.started':
      if (isEtcd(event.program)) return runs('starts')
      // A machine that never has an etcd of its own.
      return event.program === 'etcdctl' && /^(off|boots)$/.test(now.word) ? runs(CLIENT) : now
    case 'process.exited':
      return isEtcd(event.program) ? off('etcd ended') : now
    case 'discovery.failed':
      return runs(sayRefusal(event.reason))
    case 'http.requested':
      return now.word === 'starts' && event.to.startsWith('discovery')
        ? runs('looks for peers')
        : now
    case 'journal.line':
      // No event tells when a machine of 3.4 becomes a proxy: only its journal does.
      return now.mark === 'runs' && event.text.includes('this proxy supports') ? runs('proxy') : now
    case 'standby.started':
      return runs('standby')
    case 'raft.became-follower':
      return { mark: 'follower', word: 'follower', term: event.term }
    case 'raft.became-candidate':
      return { mark: 'asks', word: 'candidate', term: event.term }
    case 'raft.became-leader':
      return { mark: 'leader', word: 'leader', term: event.term }
    case 'raft.term-started':
      return now.term === null ? now : { ...now, term: event.term }
    default:
      return now
  }
}
