import { formatElapsed } from '../../base/text/format-time.ts'
import type { TraceEvent } from '../../world/trace/event.ts'
import { isEtcd } from '../../world/trace/is-etcd.ts'
import type { Style } from './ansi.ts'
import { sayExit, sayRefusal } from './format-event.ts'
import type { Label } from './label.ts'

/** A sign on a machine's lane with a word behind it. */
export interface Mark {
  readonly sign: string
  readonly label: Label
  readonly style: Style
  /** Whether the machine's lane is drawn as a full line from here on. */
  readonly lane?: 'begins' | 'ends'
  /** Where a server's try to get into a cluster begins and ends. */
  readonly attempt?: 'begins' | 'ends'
  /** What the machine is in its cluster from here on. */
  readonly role?: 'leader' | 'follower' | 'standby' | 'proxy'
  /** Marks that follow each other with the same value here are shown once. */
  readonly repeats?: string
}

/** How an event shows on the lane of its machine; undefined when it does not. */
export function markOf(event: TraceEvent): Mark | undefined {
  switch (event.kind) {
    case 'config.rejected':
      return fault(event.line === 0 ? 'config rejected' : `config line ${event.line}`)
    case 'config.warning':
      return { ...plain('?', `config line ${event.line}`), repeats: 'flawed' }
    case 'datasource.awaited':
      return notYet('no user-data yet')
    case 'datasource.failed':
      return fault('no user-data')
    case 'process.started':
      if (!isEtcd(event.program)) return undefined
      return { ...plain('●', 'up'), lane: 'begins', attempt: 'begins' }
    case 'process.exited':
      return isEtcd(event.program) ? { ...fault(sayEnd(event)), attempt: 'ends' } : undefined
    case 'discovery.failed':
      return fault(sayRefusal(event.reason))
    case 'cluster.created':
      return plain('●', 'starts the cluster')
    case 'cluster.bootstrapped':
      return plain('●', ...sayBeginning(event.members.length))
    case 'standby.started':
      return { ...plain('○', 'STANDBY'), role: 'standby' }
    case 'proxy.started':
      return { ...plain('▷', 'PROXY'), role: 'proxy' }
    case 'raft.became-leader':
      return { sign: '◆', label: sayRole('LEADER', event.term), style: 'leader', role: 'leader' }
    case 'raft.became-follower':
      return { ...plain('○', ...sayRole('FOLLOWER', event.term)), role: 'follower' }
    case 'raft.became-candidate':
      return { ...plain('◇', ...sayRole('CANDIDATE', event.term)), repeats: 'candidate' }
    case 'store.expired':
      return { sign: '✗', label: [`${event.key} ends`], style: 'registry' }
    default:
      return markOfMachine(event)
  }
}

function markOfMachine(event: TraceEvent): Mark | undefined {
  switch (event.kind) {
    case 'machine.powered-on':
      return notYet('power on')
    case 'machine.powered-off':
      return { ...notYet('power off'), lane: 'ends' }
    case 'machine.crashed':
      return { ...fault('power lost'), lane: 'ends' }
    case 'machine.paused':
      return notYet('stands still')
    case 'machine.resumed':
      return plain('●', 'goes on')
    case 'machine.wiped':
      return notYet('disk emptied')
    case 'clock.skewed':
      return plain('·', ...clockLabel(event.byUs, event.driftPpm))
    default:
      return undefined
  }
}

/** A move, a drift or both; a clock that is set right again neither moves nor drifts. */
function clockLabel(byUs: number, driftPpm: number): Label {
  const move = `${byUs < 0 ? '' : '+'}${formatElapsed(byUs)}`
  const drift = `${driftPpm < 0 ? '' : '+'}${driftPpm} ppm`
  if (driftPpm === 0) return byUs === 0 ? ['clock runs true', 'clock true'] : [`clock ${move}`]
  if (byUs === 0) return [`clock drift ${drift}`, `drift ${drift}`, drift]
  return [`clock ${move}, drift ${drift}`, `clock ${move}`]
}

const plain = (sign: string, ...label: Label): Mark => ({ sign, label, style: 'plain' })
const notYet = (...label: Label): Mark => ({ sign: '┊', label, style: 'plain' })
const fault = (...label: Label): Mark => ({ sign: '✗', label, style: 'fault' })

/** How a server ended; by the signals that people stop and kill it with, in words. */
function sayEnd(event: { readonly code: number | null; readonly signal: string | null }): string {
  if (event.signal === 'SIGTERM') return 'stopped'
  return event.signal === 'SIGKILL' ? 'killed' : sayExit(event)
}

const sayBeginning = (members: number): Label =>
  members === 1
    ? ['starts the cluster']
    : [`starts with ${members} members`, `starts with ${members}`]

/**
 * In one way only, even if that needs the room of the next lane: "T0" would have to be explained. A term of 0.4 that has
 * fallen below 0 is a number that says nothing.
 */
const sayRole = (role: string, term: number): Label =>
  Number.isSafeInteger(term) ? [`${role} term ${term}`] : [role]

/** What a step of a story tells of and rows otherwise leave out; undefined for what has no words. */
export function sayTold(event: TraceEvent): string | undefined {
  switch (event.kind) {
    case 'journal.line':
      // Without the time, which stands in front of the row.
      return `log: ${event.text.replace(/^.*? \| /, '')}`
    case 'cluster.join-failed':
      return `finds no member at ${event.via}`
    case 'raft.appended':
      return 'has it in its log'
    case 'raft.voted':
      return `votes for ${event.candidate}`
    case 'store.changed':
      return 'carries it out'
    default:
      return undefined
  }
}
