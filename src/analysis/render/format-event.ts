import { formatElapsed } from '../../base/text/format-time.ts'
import { unreachable } from '../../base/unreachable.ts'
import type { RefusalReason } from '../../etcd/discovery/event.ts'
import { describeWarning } from '../../machine/lint/messages.ts'
import type { ConnectionFailure } from '../../sim/network/http.ts'
import type { Recorded, TraceEvent } from '../../world/trace/event.ts'
import { sayClockChange, sayFaultEnd, formatAction } from './format-action.ts'

/** What happened, in one short line of our own words, beginning with the machine if there is one. */
export function describe(recorded: Recorded): string {
  const { machine, event } = recorded
  const words = sayEvent(event)
  return machine === null ? words : `${machine}: ${words}`
}

/** Why a machine is not let into a cluster, in a few words. */
export function sayRefusal(reason: RefusalReason): string {
  switch (reason) {
    case 'no-peer-listed':
      return 'no other address'
    case 'no-peer-answers':
      return 'no member answers'
    case 'service-unreachable':
      return 'no discovery service'
    case 'service-error':
      return 'discovery error'
    case 'cluster-full':
      return 'no free place'
    case 'previously-registered':
      return 'already on the list'
    case 'duplicate-name':
      return 'two members have one name'
    case 'bad-size':
      return 'the cluster size is no number'
    case 'version-mismatch':
      return 'version mismatch'
    case 'address-taken':
      return 'address is taken'
    default:
      return unreachable(reason)
  }
}

/** Why an exchange failed, in a few words. */
export function sayFailure(failure: ConnectionFailure): string {
  switch (failure) {
    case 'refused':
      return 'refused'
    case 'dial-timeout':
      return 'no answer'
    case 'no-route':
      return 'no such host'
    case 'unknown-host':
      return 'unknown name'
    case 'header-timeout':
    case 'total-timeout':
      return 'timed out'
    case 'reset':
      return 'reset'
    default:
      return unreachable(failure)
  }
}

/** How a process ended, in a few words: `exit 1`, `SIGKILL`. */
export function sayExit(event: {
  readonly code: number | null
  readonly signal: string | null
}): string {
  return event.signal ?? `exit ${event.code ?? 0}`
}

const MAX_SHOWN = 60

/** A text of several lines in one, cut where it is long. */
const oneLine = (text: string): string => {
  const line = text.trim().replace(/\s*\n\s*/g, ' | ')
  return line.length > MAX_SHOWN ? `${line.slice(0, MAX_SHOWN)}…` : line
}

type Of<P extends string> = Extract<TraceEvent, { readonly kind: `${P}.${string}` }>

function sayEvent(event: TraceEvent): string {
  switch (event.kind) {
    case 'journal.line':
      return `${event.source}[${event.pid}]: ${event.text}`
    case 'http.requested':
      return `asks ${event.to}:${event.port}: ${event.method} ${event.path}`
    case 'http.responded':
      return `gets ${event.status} from ${event.from}`
    case 'http.failed':
      return `gets nothing from ${event.to}:${event.port}: ${sayFailure(event.failure)}`
    case 'link.dropping':
      return `packets from ${event.from} to ${event.to} are lost (${event.reason})`
    case 'link.delivering':
      return `packets from ${event.from} reach ${event.to} again after ${event.dropped} lost ones`
    case 'dial.blocked':
      return `dials ${event.address} of ${event.to} in vain (${event.why})`
    case 'client.requested':
      return `client calls ${event.method} ${event.url}`
    case 'client.head':
      return `client hears ${event.status}`
    case 'client.chunk':
      return `client gets ${event.body.length} bytes`
    case 'client.responded':
      return `client gets ${event.status}`
    case 'client.failed':
      return `client gets nothing: ${sayFailure(event.failure)}`
    case 'etcdctl.started':
      return `client runs etcdctl ${event.args.join(' ')}`
    case 'etcdctl.output':
      return `client reads ${oneLine(event.text)}`
    case 'etcdctl.exited':
      return `etcdctl ends with ${event.code}: ${oneLine(event.output)}`
    case 'etcd.configured':
      return `etcd ${event.name} has read its settings (${event.begins})`
    case 'action.applied':
      return formatAction(event.does)
    case 'fault.healed':
      return sayFaultEnd(event.does)
    case 'invariant.violated':
      return `${event.invariant} is violated: ${event.claim}`
    case 'store.expired':
      return `key ${event.key} expires at index ${event.index}`
    case 'store.changed':
      return `key ${event.key}: ${event.action} at index ${event.index}`
    default:
      return sayMore(event)
  }
}

type More =
  | Of<'machine' | 'clock' | 'config' | 'datasource' | 'unit' | 'process' | 'discovery'>
  | Protocol

function sayMore(event: More): string {
  switch (event.kind) {
    case 'machine.powered-on':
      return `power on, boot ${event.boot}`
    case 'machine.powered-off':
      return 'power off'
    case 'machine.crashed':
      return `power is lost, disk ${event.disk}`
    case 'machine.paused':
      return 'stands still'
    case 'machine.resumed':
      return 'goes on'
    case 'machine.wiped':
      return 'disk is empty'
    case 'clock.skewed':
      return `clock ${sayClockChange(event)}`
    case 'config.applied':
      return `user-data applied (${event.format}), starts ${event.units.join(', ') || 'nothing'}`
    case 'config.rejected':
      return `user-data rejected at line ${event.line}: ${event.message}`
    case 'config.warning':
      return `user-data is not what was meant at line ${event.line}: ${describeWarning(event).message}`
    case 'datasource.awaited':
      return `${event.unit} waits for ${event.sources.join(' or ')}`
    case 'datasource.failed':
      return `${event.unit} goes without: ${event.why}`
    case 'unit.started':
      return `unit ${event.unit} starts`
    case 'unit.exited':
      return `unit ${event.unit} ends with ${sayExit(event)}${sayRestart(event.restartInUs)}`
    case 'process.started':
      return `${event.program} starts as process ${event.process}`
    case 'process.exited':
      return `${event.program} ends with ${sayExit(event)}`
    default:
      return sayProtocol(event)
  }
}

const sayRestart = (span: number | null): string =>
  span === null ? '' : `, again in ${formatElapsed(span)}`

type Protocol = Of<'discovery'> | Cluster

function sayProtocol(event: Protocol): string {
  switch (event.kind) {
    case 'discovery.registered':
      return `its address ${event.url} stands under the token`
    case 'discovery.state-created':
      return 'is first: sets the mark that a cluster was started'
    case 'discovery.state-found':
      return 'finds the mark: a cluster was started before'
    case 'discovery.peers-listed':
      return `reads back ${event.peers.length} peers${event.peers.map((peer) => ` ${peer}`).join('')}`
    case 'discovery.failed':
      return `is not let in: ${sayRefusal(event.reason)}`
    case 'discovery.heartbeat-sent':
      return 'renews its address under the token'
    default:
      return sayCluster(event)
  }
}

type Cluster = Of<'server' | 'cluster' | 'member' | 'membership' | 'standby' | 'proxy'> | Of<'raft'>

function sayCluster(event: Cluster): string {
  switch (event.kind) {
    case 'server.listening':
      return `serves clients at ${event.clientUrl} and peers at ${event.peerUrl}`
    case 'cluster.created':
      return `starts the cluster ${event.clusterId}`
    case 'cluster.bootstrapped':
      return `starts the cluster ${event.clusterId} with ${event.members.length} members`
    case 'membership.applied':
      return `has applied the change of members at index ${event.index}`
    case 'cluster.join-accepted':
      return `is let in by ${event.via}`
    case 'cluster.join-failed':
      return `cannot join through ${event.via}: ${event.why}`
    case 'cluster.id-learned':
      return `learns that its cluster is ${event.clusterId}`
    case 'member.added':
      return `counts ${event.member} as a member at ${event.peerUrl}`
    case 'member.updated':
      return `has the peer address ${event.peerUrl} for ${event.member}`
    case 'member.removed':
      return `counts ${event.member} as a member no longer`
    case 'standby.started':
      return event.leader === '' ? 'stands by' : `stands by and leads to ${event.leader}`
    case 'standby.promoted':
      return `stands by no longer: it has joined through ${event.via}`
    case 'proxy.started':
      return 'is a proxy: passes requests on to members'
    default:
      return sayRaft(event)
  }
}

function sayRaft(event: Of<'raft'>): string {
  switch (event.kind) {
    case 'raft.became-follower':
      return `is follower in term ${event.term}`
    case 'raft.became-candidate':
      return `is candidate in term ${event.term}`
    case 'raft.became-leader':
      return `is leader in term ${event.term}`
    case 'raft.leader-changed':
      return event.to === '' ? 'knows no leader' : `knows ${event.to} as leader`
    case 'raft.term-started':
      return `enters term ${event.term}`
    case 'raft.voted':
      return `votes for ${event.candidate} in term ${event.term}`
    case 'raft.peer-unreachable':
      return `has missed ${event.missed} answers of ${event.peer}`
    case 'raft.appended':
      return `has entry ${event.index} of term ${event.term} (${event.command})`
    case 'raft.truncated':
      return `drops its log from index ${event.from} on`
    case 'raft.applied':
      return `has applied entry ${event.index}`
    case 'raft.snapshot-taken':
      return `has a snapshot up to entry ${event.index}`
    default:
      return unreachable(event)
  }
}
