import { formatElapsed } from '../../base/text/format-time.ts'
import { summarizeJsonLogLine } from '../../base/text/log-line.ts'
import { isEtcd } from '../../world/processes/is-etcd.ts'
import type { TraceEvent } from '../../world/trace-record.ts'
import type { Learners } from '../health/learners.ts'
import type { Style } from './ansi.ts'
import { formatDiscoveryFailure, formatEvent, formatExitStatus } from './format-event.ts'
import type { Label } from './label.ts'

/** A symbol and label on a machine's lane. */
export interface LaneMarker {
  readonly sign: string
  readonly label: Label
  readonly style: Style
  /** `start`: the lane is solid from this row on. `end`: it is dotted. */
  readonly lane?: 'start' | 'end'
  /** Delimits one attempt by etcd to bootstrap or join a cluster. */
  readonly attempt?: 'start' | 'end'
  /** True if a signal ended the attempt, which then does not count as a failure of etcd. */
  readonly isKilled?: boolean
  /** The machine's role from this row on. */
  readonly role?: 'leader' | 'follower' | 'standby' | 'proxy'
  /** Consecutive markers with the same value are shown once, except by `walk --all`. */
  readonly repeats?: string
}

/** Returns the lane marker for an event, or undefined if the event is not shown. */
export function toLaneMarker(event: TraceEvent, learners: Learners): LaneMarker | undefined {
  switch (event.kind) {
    case 'config.rejected':
      return fault(event.line === 0 ? 'config rejected' : `config error, line ${event.line}`)
    case 'datasource.awaited':
      return inactive('waits for user-data')
    case 'datasource.failed':
      return fault('no user-data')
    case 'process.started':
      if (!isEtcd(event.program)) return undefined
      return { ...plain('●', 'up'), lane: 'start', attempt: 'start' }
    case 'process.exited':
      if (!isEtcd(event.program)) return undefined
      return { ...fault(formatExit(event)), attempt: 'end', isKilled: event.signal !== null }
    case 'discovery.failed':
      return fault(formatDiscoveryFailure(event.reason))
    case 'dial.tls-failed':
      return event.failure === 'scheme-mismatch'
        ? fault(`${event.to} rejects ${event.scheme}`, `no ${event.scheme}`)
        : fault(`${event.to} wants a certificate`, 'no certificate')
    case 'discovery.srv-resolved':
      if (event.own !== null) return plain('·', `SRV: ${event.peers.length} peers`)
      return event.peers.length === 0
        ? fault('no SRV records')
        : fault('not in SRV records', 'not in SRV')
    case 'cluster.created':
      return plain('●', 'bootstraps cluster')
    case 'cluster.bootstrapped':
      return plain('●', ...bootstrapLabel(event.memberIds.length))
    case 'standby.started':
      return { ...plain('○', 'STANDBY'), role: 'standby' }
    case 'proxy.started':
      return { ...plain('▷', 'PROXY'), role: 'proxy' }
    case 'raft.became-leader':
      return { sign: '◆', label: roleLabel('LEADER', event.term), style: 'leader', role: 'leader' }
    case 'raft.became-follower':
    case 'raft.term-started':
      return {
        ...plain(
          '○',
          ...roleLabel(learners.has(event.memberId) ? 'LEARNER' : 'FOLLOWER', event.term),
        ),
        role: 'follower',
      }
    case 'member.promoted':
      return plain('○', 'promoted to FOLLOWER')
    case 'raft.became-pre-candidate':
      return { ...plain('◇', 'PRE-CANDIDATE'), repeats: 'pre-candidate' }
    case 'raft.became-candidate':
      return { ...plain('◇', ...roleLabel('CANDIDATE', event.term)), repeats: 'candidate' }
    case 'backend.blocked':
      return fault('backend blocked', 'blocked')
    case 'backend.unblocked':
      return plain('·', 'applies again')
    case 'membership.queued':
      return plain('·', 'queues member change', 'change queued')
    case 'store.expired':
      return { sign: '✗', label: [`${event.key} expires`], style: 'registry' }
    default:
      return toMachineMarker(event)
  }
}

function toMachineMarker(event: TraceEvent): LaneMarker | undefined {
  switch (event.kind) {
    case 'machine.powered-on':
      return inactive('power on')
    case 'machine.powered-off':
      return { ...inactive('power off'), lane: 'end' }
    case 'machine.crashed':
      return {
        ...(event.disk === 'wiped'
          ? fault('power and disk lost', 'disk lost')
          : fault('power lost')),
        lane: 'end',
      }
    case 'machine.paused':
      return inactive('paused')
    case 'machine.resumed':
      return plain('●', 'resumed')
    case 'machine.wiped':
      return inactive('disk wiped')
    case 'disk.wiped':
      return plain('·', `${event.file} wiped`)
    case 'disk.step':
      return plain('·', event.step)
    case 'clock.skewed':
      return plain('·', ...clockLabel(event.byUs, event.driftPpm))
    default:
      return undefined
  }
}

/** Labels a clock jump, drift or both. Zero for both means that the clock was reset. */
function clockLabel(byUs: number, driftPpm: number): Label {
  const move = `${byUs < 0 ? '' : '+'}${formatElapsed(byUs)}`
  const drift = `${Math.abs(driftPpm) / 10_000}% ${driftPpm < 0 ? 'slow' : 'fast'}`
  if (driftPpm === 0) return byUs === 0 ? ['clock runs normally'] : [`clock ${move}`]
  return byUs === 0 ? [`clock runs ${drift}`] : [`clock ${move}, runs ${drift}`]
}

const plain = (sign: string, ...label: Label): LaneMarker => ({ sign, label, style: 'plain' })
const inactive = (...label: Label): LaneMarker => ({ sign: '┊', label, style: 'plain' })
const fault = (...label: Label): LaneMarker => ({ sign: '✗', label, style: 'fault' })

/** Formats an exit status, with SIGTERM as "stopped" and SIGKILL as "killed". */
function formatExit(event: {
  readonly code: number | null
  readonly signal: string | null
}): string {
  if (event.signal === 'SIGTERM') return 'stopped'
  return event.signal === 'SIGKILL' ? 'killed' : formatExitStatus(event)
}

const bootstrapLabel = (members: number): Label =>
  members === 1 ? ['bootstraps cluster'] : [`bootstraps with ${members} members`, 'bootstraps']

/**
 * Role labels have no short form, even if they overlap the next lane, because "T0" would need
 * explaining. The term is omitted if it has underflowed, which can happen in etcd 0.4.
 */
const roleLabel = (role: string, term: number): Label =>
  Number.isSafeInteger(term) ? [`${role} term ${term}`] : [role]

/** Returns the label of an event that has no row of its own, but that a narration refers to. */
export function formatNarratedEvent(event: TraceEvent): string {
  // The ID means nothing to the reader of a lesson, and that of etcd 0.4 is synthetic.
  if (event.kind === 'cluster.id-learned') return 'learns its cluster'
  if (event.kind !== 'journal.line') return formatEvent(event)
  // Strip the log prefix: the row already shows the time.
  return `log: ${summarizeJsonLogLine(event.text) ?? event.text.replace(/^.*? \| /, '')}`
}
