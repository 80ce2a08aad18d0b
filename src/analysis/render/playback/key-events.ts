import { formatElapsed } from '../../../base/text/format-time.ts'
import type { SimTime } from '../../../base/time.ts'
import type { ConfigRejected } from '../../../machine/cloudinit/event.ts'
import type { Recorded } from '../../../world/trace/event.ts'
import { sayFaultEnd, formatAction } from '../format-action.ts'
import { sayExit, sayFailure, sayRefusal } from '../format-event.ts'
import { type Call, callOf, sayAnswered, sayFailed } from '../format-http.ts'

/** Something after which the run goes another way, in a sentence. */
export interface Turn {
  readonly seq: number
  readonly t: SimTime
  readonly machine: string | null
  readonly say: string
  /** The Raft role that `machine` takes, if that is what happens. */
  readonly role?: 'leader' | 'follower'
  /** Whether it is a step of a film, part of how a rule came to be broken, or both. */
  readonly tells: 'step' | 'cause' | 'both'
}

interface Telling {
  /** Since when a machine asks for votes. */
  readonly asks: Map<string, Recorded>
  /** Sentences that have been told since the outside last did something. */
  readonly told: Set<string>
  readonly calls: Map<string, Call>
  /** Machines by the names and ids of their etcds. */
  readonly hosts: Map<string, string>
}

/**
 * The turning points of a run, in order: what a film without a story tells. What is repeated is told once, until
 * something is done from outside again.
 */
export function turnsOf(
  events: Iterable<Recorded>,
  machines: ReadonlySet<string>,
): readonly Turn[] {
  const turns: Turn[] = []
  const telling: Telling = { asks: new Map(), told: new Set(), calls: new Map(), hosts: new Map() }
  for (const recorded of events) {
    const { seq, t, machine, event } = recorded
    if (machine !== null && !machines.has(machine)) continue
    if (event.kind === 'action.applied' && event.does.kind !== 'request') telling.told.clear()
    if (machine !== null && 'name' in event) telling.hosts.set(event.name, machine)
    if (machine !== null && event.kind === 'cluster.bootstrapped') {
      telling.hosts.set(event.id, machine)
    }
    const since = machine === null ? undefined : telling.asks.get(machine)
    const cause = sayCause(telling, recorded)
    if (cause !== undefined) turns.push({ seq, t, machine, say: cause, tells: 'cause' })
    const say = sayTurn(telling, recorded)
    if (say === undefined || telling.told.has(say)) continue
    telling.told.add(say)
    const begin = event.kind === 'raft.became-leader' ? (since ?? recorded) : recorded
    const tells = isStepOnly(event) ? 'step' : 'both'
    turns.push({ seq: begin.seq, t: begin.t, machine, say, tells, ...roleIn(event) })
  }
  for (const [machine, { seq, t }] of telling.asks) {
    const say = `${machine} hears from no leader. It asks for votes, and does not get enough.`
    turns.push({ seq, t, machine, say, tells: 'step' })
  }
  return turns.sort((a, b) => a.seq - b.seq)
}

function roleIn({ kind }: Recorded['event']): Pick<Turn, 'role'> {
  if (kind === 'raft.became-leader') return { role: 'leader' }
  return kind === 'raft.became-follower' ? { role: 'follower' } : {}
}

/** Votes tell more of a broken rule than roles do, and clocks less than people think. */
const isStepOnly = (event: Recorded['event']): boolean =>
  event.kind.startsWith('raft.') ||
  event.kind.startsWith('client.') ||
  (event.kind === 'action.applied' && event.does.kind === 'skew')

/** What elections are decided by, vote by vote. */
function sayCause({ hosts }: Telling, { machine, event }: Recorded): string | undefined {
  if (event.kind === 'raft.became-leader') return `${machine} leads term ${event.term}.`
  if (event.kind !== 'raft.voted' || event.candidate === event.name) return undefined
  const candidate = hosts.get(event.candidate) ?? event.candidate
  return candidate === machine
    ? undefined
    : `${machine} gives ${candidate} its vote for term ${event.term}.`
}

function sayTurn(telling: Telling, recorded: Recorded): string | undefined {
  const { machine, event } = recorded
  if (event.kind === 'action.applied') return sayDeed(telling, event.does)
  if (event.kind === 'fault.healed') return sentence(sayFaultEnd(event.does))
  if (machine === null) return undefined
  const asked = telling.asks.get(machine)
  switch (event.kind) {
    case 'raft.became-candidate':
      if (asked === undefined) telling.asks.set(machine, recorded)
      return undefined
    case 'raft.became-leader':
      telling.asks.delete(machine)
      return asked === undefined
        ? `${machine} leads.`
        : `${machine} hears from no leader. It asks for votes, gets enough and leads.`
    case 'raft.became-follower':
      telling.asks.delete(machine)
      return `${machine} follows.`
    case 'machine.crashed':
    case 'machine.powered-off':
    case 'machine.paused':
      telling.asks.delete(machine)
      return undefined
    default:
      return sayMembership(telling, machine, event)
  }
}

function sayMembership(
  telling: Telling,
  machine: string,
  event: Recorded['event'],
): string | undefined {
  switch (event.kind) {
    case 'process.exited':
      telling.asks.delete(machine)
      if (!event.program.startsWith('etcd') || !event.code) return undefined
      return `The etcd of ${machine} ends: ${sayExit(event)}.`
    case 'config.rejected':
      return `The configuration of ${machine} is refused${sayPlace(event)}.`
    case 'discovery.failed':
      if (event.reason === 'no-peer-listed') {
        return `The list says "started", but has no other address. The token is dead, and ${machine} is not let in.`
      }
      return `${machine} is not let in: ${sayRefusal(event.reason)}.`
    case 'cluster.created':
      return `${machine} starts a cluster.`
    case 'cluster.join-accepted':
      return `${machine} is let in.`
    case 'standby.started':
      return `${machine} stands by: there is no free place.`
    case 'client.requested':
      telling.calls.set(event.id, callOf(event))
      return undefined
    case 'client.responded': {
      const call = telling.calls.get(event.id)
      return call && `Through ${machine}, a client ${sayAnswered(call, event)}.`
    }
    case 'client.failed': {
      const call = telling.calls.get(event.id)
      return call && `Through ${machine}, a client ${sayFailed(call, sayFailure(event.failure))}.`
    }
    default:
      return undefined
  }
}

/** The YAML library of that time counts lines from 0: then the journal seems to speak of another one. */
function sayPlace({ line, message }: ConfigRejected): string {
  if (line === 0) return ''
  const isFromZero = message.includes(`line ${line - 1}:`)
  return ` at line ${line}${isFromZero ? `, which its journal calls ${line - 1}` : ''}`
}

type Deed = Extract<Recorded['event'], { readonly kind: 'action.applied' }>['does']

function sayDeed(telling: Telling, does: Deed): string | undefined {
  if (does.kind === 'stop' || does.kind === 'crash') telling.asks.delete(does.machine)
  return does.kind === 'request' ? undefined : sayFault(does)
}

/** What somebody does to the world, as a sentence for people who watch. */
function sayFault(does: Deed): string {
  switch (does.kind) {
    case 'crash':
      return `${does.machine} loses power${lasting(does.lastsUs)}.`
    case 'boot':
      return `${does.machine} is switched on.`
    case 'wipe':
      return `${does.machine} gets an empty disk.`
    case 'bug':
      return does.name === 'assume-dead-means-new'
        ? 'From now on silence is taken for death.'
        : sentence(formatAction(does))
    case 'stop':
      return `${does.machine} is switched off${lasting(does.lastsUs)}.`
    case 'kill':
      return `The ${does.program} of ${does.machine} is killed.`
    case 'start':
      return `${does.program} is started on ${does.machine}.`
    case 'heal':
      return does.id === undefined ? 'The network works again.' : sentence(formatAction(does))
    case 'cut':
      return `Nothing from ${does.from} reaches ${does.to}${lasting(does.lastsUs)}.`.replace(
        '*',
        'the others',
      )
    case 'discovery':
      return does.state === 'up'
        ? 'The list can be reached again.'
        : `The list cannot be reached${lasting(does.lastsUs)}.`
    case 'partition': {
      const [first = [], second = []] = does.groups
      if (does.groups.length === 2 && first.length + second.length === 2) {
        return `${first[0]} and ${second[0]} lose each other${lasting(does.lastsUs)}.`
      }
      if (does.groups.length === 2 && first.length === 1) {
        return `${first[0]} is cut off${lasting(does.lastsUs)}.`
      }
      const parts = does.groups.map((group) => group.filter((host) => host !== 'discovery'))
      return `The network splits: ${parts.map((part) => part.join(', ')).join(' | ')}.`
    }
    default:
      return sentence(formatAction(does))
  }
}

const lasting = (span: number | undefined): string =>
  span === undefined ? '' : ` for ${formatElapsed(span)}`

const sentence = (words: string): string => `${words.charAt(0).toUpperCase()}${words.slice(1)}.`

/** Sentences in a row, as long as there is room; machines that do the same share one. */
export function sayTogether(turns: readonly Turn[]): string {
  const leader = turns.findLast(({ role }) => role === 'leader')?.machine
  const shown = turns.filter(({ role, machine }) => role !== 'follower' || machine !== leader)
  const followers = shown.filter(({ role }) => role === 'follower')
  const names = followers.map(({ machine }) => machine)
  const together = `${names.slice(0, -1).join(', ')} and ${names.at(-1)} follow.`
  return shown
    .flatMap((turn) => {
      if (turn.role !== 'follower' || followers.length < 2) return [turn.say]
      return turn === followers.at(-1) ? [together] : []
    })
    .reduce((text, say) => (text.length + say.length > MAX_LETTERS ? text : `${text} ${say}`))
}

const MAX_LETTERS = 150
