// `analysis/render` turns traces and simulation state into text and diagrams. It does no I/O;
// `harness/view` passes it the data of a run.
//
// This file and the other `format-*` files describe one event or action. journal.ts,
// reach-table.ts, divergence.ts and mermaid.ts each render one view, and line.ts
// and ansi.ts handle terminal layout and colour. `walk/` draws the walkthrough, `playback/` builds
// the playground's frames, and `export/` writes the formats of other tools.

import { formatTerm } from '../../base/term.ts'
import { formatDuration } from '../../base/text/duration.ts'
import { formatCount } from '../../base/text/format-count.ts'
import { formatElapsed } from '../../base/text/format-time.ts'
import { unreachable } from '../../base/unreachable.ts'
import { spellCommand } from '../../etcd/etcdctl/command-line.ts'
import type { DiscoveryFailureReason } from '../../etcd/shared/discovery-event.ts'
import { DISK_STEP_DESCRIPTIONS } from '../../sim/host/disk-steps.ts'
import type { ConnectionFailure } from '../../sim/network/http.ts'
import type { MemberChangeEvent } from '../../world/event.ts'
import type { TraceEvent, TraceRecord } from '../../world/trace-record.ts'
import { formatAction, formatClockChange, formatHealedFault } from './format-action.ts'
import { formatDataDir } from './format-data-dir.ts'

/** Formats a trace record as one short line, prefixed with the machine name if it has one. */
export function formatRecord(recorded: TraceRecord): string {
  const { machine, event } = recorded
  const text = formatEvent(event)
  return machine === null ? text : `${machine}: ${text}`
}

/** Formats the reason why discovery failed, short enough for a lane label. */
export function formatDiscoveryFailure(reason: DiscoveryFailureReason): string {
  switch (reason) {
    case 'no-peer-listed':
      return 'no peers registered'
    case 'no-peer-answers':
      return 'no peer accepts the join'
    case 'service-unreachable':
      return 'discovery unreachable'
    case 'service-error':
      return 'discovery error'
    case 'cluster-full':
      return 'cluster is full'
    case 'previously-registered':
      return 'already registered'
    case 'duplicate-name':
      return 'duplicate member name'
    case 'bad-size':
      return 'invalid cluster size'
    case 'no-size':
      return 'unknown token'
    case 'bad-registration':
      return 'invalid registration'
    case 'version-mismatch':
      return 'version mismatch'
    case 'address-taken':
      return 'peer address in use'
    default:
      return unreachable(reason)
  }
}

export function formatConnectionFailure(failure: ConnectionFailure): string {
  switch (failure) {
    case 'refused':
      return 'refused'
    case 'dial-timeout':
      return 'dial timeout'
    case 'no-route':
      return 'no route to host'
    case 'unknown-host':
      return 'unknown host'
    case 'lookup-timeout':
      return 'DNS timeout'
    case 'scheme-mismatch':
      return 'http/https mismatch'
    case 'certificate-required':
      return 'no client certificate'
    case 'header-timeout':
    case 'total-timeout':
      return 'timed out'
    case 'reset':
      return 'reset'
    default:
      return unreachable(failure)
  }
}

/** Formats a process's exit status, e.g. `exit 1` or `SIGKILL`. */
export function formatExitStatus(event: {
  readonly code: number | null
  readonly signal: string | null
}): string {
  return event.signal ?? `exit ${event.code ?? 0}`
}

const MAX_TEXT_LENGTH = 60

/** Joins the lines of a text and truncates the result. */
const oneLine = (text: string): string => {
  const line = text.trim().replace(/\s*\n\s*/g, ' | ')
  return line.length > MAX_TEXT_LENGTH ? `${line.slice(0, MAX_TEXT_LENGTH)}…` : line
}

type Of<P extends string> = Extract<TraceEvent, { readonly kind: `${P}.${string}` }>

/** Formats an event as one short line, without its machine. */
export function formatEvent(event: TraceEvent): string {
  switch (event.kind) {
    case 'journal.line':
      return `${event.source}[${event.pid}]: ${event.text}`
    case 'http.requested':
      return `sends ${event.method} ${event.path} to ${event.to}:${event.port}`
    case 'http.responded':
      return `receives ${event.status} from ${event.from}`
    case 'http.failed':
      return `request to ${event.to}:${event.port} fails: ${formatConnectionFailure(event.failure)}`
    case 'link.dropping':
      return `packets from ${event.from} to ${event.to} are dropped (${event.reason})`
    case 'link.delivering':
      return `packets from ${event.from} reach ${event.to} again (${event.dropped} dropped)`
    case 'dial.blocked':
      return `cannot connect to ${event.to} at ${event.address} (${event.reason === 'firewall' ? 'firewall' : 'a private address in another region'})`
    case 'dial.tls-failed':
      return `cannot connect to ${event.to} at ${event.scheme}://${event.address} (${formatConnectionFailure(event.failure)})`
    case 'client.requested':
      return `client sends ${event.method} ${event.url}`
    case 'client.head':
      return `client receives response headers (${event.status})`
    case 'client.chunk':
      return `client receives ${event.grpc === undefined ? `${event.body.length} bytes` : 'a gRPC message'}`
    case 'client.responded':
      return `client receives ${event.status}`
    case 'client.failed':
      return `client request fails: ${formatConnectionFailure(event.failure)}`
    case 'etcdctl.started':
      return `client runs ${spellCommand(event).join(' ')}`
    case 'etcdctl.output':
      return `etcdctl prints ${oneLine(event.text)}`
    case 'etcdctl.exited':
      return `${event.tool ?? 'etcdctl'} exits with code ${event.code}: ${oneLine(event.output)}`
    case 'snapshot.saved':
      return `saves revision ${event.revision} to ${event.file}`
    case 'snapshot.restored':
      return `restores ${event.file} to ${event.dataDir} at revision ${event.revision}`
    case 'etcd.started':
      return `starts etcd ${event.etcdVersion}`
    case 'etcd.configured':
      return `etcd ${event.name} loads its configuration (${event.bootstrapMode}${event.traits.includes('force-new-cluster') ? ', --force-new-cluster' : ''})`
    case 'etcd.failed':
      return `etcd fails: ${event.error}`
    case 'etcd.setting-ignored':
      return `etcd ${event.etcdVersion} ignores the setting ${event.flag}`
    case 'etcd.version-refused':
      return `etcd ${event.etcdVersion} ${VERSION_REFUSALS[event.reason]}`
    case 'app.requested':
      return `an application's request ${event.path} reaches ${event.to}`
    case 'app.responded':
      return `${event.to} responds to an application's request ${event.path}`
    case 'member-change.finished':
      return formatMemberChangeEnd(event)
    case 'member-change.failed':
      return `${formatMemberChangeEnd(event)}: ${event.reason}`
    case 'workload.finished':
      return `every member has passed the final audit, after ${event.requests} requests`
    case 'action.applied':
      return formatAction(event.action)
    case 'fault.healed':
    case 'fault.ended':
      return formatHealedFault(event.action)
    case 'store.expired':
      return `key ${event.key} expires at index ${event.storeIndex}`
    case 'store.changed':
      return `key ${event.key}: ${event.operation} at index ${event.storeIndex}`
    case 'kv.changed':
      return `key ${event.key}: ${event.operation} at revision ${event.revision}`
    case 'data-dir.read':
      return `finds in ${event.dataDir}: ${formatDataDir(event)}`
    case 'kv.reads-skipped':
      return `applies the transaction at index ${event.index} without its failing reads`
    case 'lease.granted':
      return `grants lease ${event.lease} for ${formatDuration(event.ttlUs)}`
    case 'lease.extended':
      return `extends lease ${event.lease} to ${formatDuration(event.ttlUs)} from now, as the new leader`
    case 'lease.expired':
      return `lease ${event.lease} expires`
    case 'lease.revoked':
      return `revokes lease ${event.lease}`
    default:
      return formatHostEvent(event)
  }
}

type HostEvent =
  | Of<'machine' | 'disk' | 'clock' | 'config' | 'datasource' | 'unit' | 'process' | 'discovery'>
  | ProtocolEvent

function formatHostEvent(event: HostEvent): string {
  switch (event.kind) {
    case 'machine.powered-on':
      return `power on, boot ${event.boot}`
    case 'machine.powered-off':
      return 'power off'
    case 'machine.crashed':
      return `power loss, disk ${event.disk}`
    case 'machine.paused':
      return 'is paused'
    case 'machine.resumed':
      return 'resumes'
    case 'machine.wiped':
      return 'disk is wiped'
    case 'disk.wiped':
      return `loses its ${event.file} files in ${event.dataDir}`
    case 'disk.step':
      return `has ${DISK_STEP_DESCRIPTIONS[event.step]} (${event.step})`
    case 'clock.skewed':
      return `clock ${formatClockChange(event)}`
    case 'config.applied':
      return `user-data applied (${event.format}), starts ${event.units.join(', ') || 'nothing'}`
    case 'config.rejected':
      return `user-data rejected at line ${event.line}: ${event.message}`
    case 'datasource.awaited':
      return `${event.unit} waits for ${event.sources.join(' or ')}`
    case 'datasource.failed':
      return `${event.unit} finds no datasource: ${event.reason}`
    case 'unit.started':
      return `unit ${event.unit} starts`
    case 'unit.exited':
      return `unit ${event.unit} exits (${formatExitStatus(event)})${formatRestart(event.restartInUs)}`
    case 'process.started':
      return `${event.program} starts as process ${event.process}`
    case 'process.exited':
      return `${event.program} exits (${formatExitStatus(event)})`
    default:
      return formatProtocolEvent(event)
  }
}

const formatRestart = (delayUs: number | null): string =>
  delayUs === null ? '' : `, restarts in ${formatElapsed(delayUs)}`

type ProtocolEvent = Of<'discovery'> | ClusterEvent

function formatProtocolEvent(event: ProtocolEvent): string {
  switch (event.kind) {
    case 'discovery.registered':
      return `registers peer address ${event.peerUrl} at the discovery URL`
    case 'discovery.state-created':
      return 'creates _state, so it is the initial leader'
    case 'discovery.state-found':
      return 'finds that _state exists, so it must join an existing cluster'
    case 'discovery.peers-listed':
      return `reads back ${formatCount(event.peers.length, 'peer')}${event.peers.map((peer) => ` ${peer}`).join('')}`
    case 'discovery.waiting':
      return `waits for ${formatCount(event.missing, 'more registration')}`
    case 'discovery.watch-canceled':
      return `loses its watch of the registry from revision ${event.revision} (compacted at ${event.compactRevision})`
    case 'discovery.failed':
      return `fails discovery: ${formatDiscoveryFailure(event.reason)}`
    case 'discovery.srv-resolved':
      return `finds ${event.peers.length} peers in the SRV records of ${event.domain}`
    case 'discovery.heartbeat-sent':
      return 'refreshes the TTL of its peer address'
    default:
      return formatClusterEvent(event)
  }
}

const VERSION_REFUSALS = {
  'cluster-newer': 'is older than the cluster version',
  'downgrade-enabled': 'may not start during the downgrade',
  'v2-request': 'cannot apply a v2 request in its log',
  'unknown-request': 'cannot apply a request from a newer member',
  'v2-data': 'cannot open data with v2 keys',
} as const

type ClusterEvent =
  | Of<'server' | 'cluster' | 'member' | 'membership' | 'standby' | 'proxy'>
  | Of<'raft' | 'backend' | 'wal'>

function formatClusterEvent(event: ClusterEvent): string {
  switch (event.kind) {
    case 'server.listening':
      return `serves clients at ${event.clientUrl} and peers at ${event.peerUrl}`
    case 'cluster.created':
      return 'bootstraps a new cluster'

    case 'cluster.bootstrapped':
      return `bootstraps cluster ${event.clusterId} with ${formatCount(event.memberIds.length, 'member')}`
    case 'cluster.version-changed':
      return `changes the cluster version from ${event.previousVersion} to ${event.clusterVersion}`
    case 'membership.applied':
      return `applies the membership change at index ${event.index}`
    case 'membership.queued':
      return `cannot apply the committed membership change at index ${event.index} yet`
    case 'backend.blocked':
      return `is blocked by ${BLOCKING_WORK[event.by]}, and applies nothing`
    case 'wal.blocked':
      return 'waits for an fsync of its WAL'
    case 'wal.unblocked':
      return `finishes the fsync of its WAL after ${formatElapsed(event.lengthUs)}`
    case 'backend.unblocked':
      return `applies entries again after ${formatElapsed(event.lengthUs)}`
    case 'cluster.join-accepted':
      return `joins the cluster through ${event.via}`
    case 'cluster.join-failed':
      return `cannot join through ${event.via}: ${event.reason}`
    case 'cluster.id-learned':
      return `learns cluster ID ${event.clusterId}`
    case 'member.added':
      return `adds member ${event.peerId} at ${event.peerUrl}`
    case 'member.learner-added':
      return `lists member ${event.peerId} as a learner`
    case 'member.promoted':
      return `promotes learner ${event.peerId} to a voter`
    case 'member.updated':
      return `updates the peer address of ${event.peerId} to ${event.peerUrl}`
    case 'member.removed':
      return `removes member ${event.peerId}`
    case 'standby.started':
      return event.leaderUrl === ''
        ? 'becomes a standby'
        : `becomes a standby and redirects to ${event.leaderUrl}`
    case 'standby.promoted':
      return `is promoted from standby and joins through ${event.via}`
    case 'proxy.started':
      return 'becomes a proxy and forwards requests to members'
    default:
      return formatRaftEvent(event)
  }
}

function formatRaftEvent(event: Of<'raft'>): string {
  switch (event.kind) {
    case 'raft.became-follower':
      return `becomes follower in term ${formatTerm(event.term)}`
    case 'raft.became-pre-candidate':
      return `becomes pre-candidate in term ${formatTerm(event.term)}`
    case 'raft.became-candidate':
      return `becomes candidate in term ${formatTerm(event.term)}`
    case 'raft.became-leader':
      return `becomes leader in term ${formatTerm(event.term)}`
    case 'raft.leader-changed':
      return event.peerId === '' ? 'has no leader' : `recognizes ${event.peerId} as leader`
    case 'raft.term-started':
      return `enters term ${formatTerm(event.term)}`
    case 'raft.voted':
      return `votes for ${event.peerMachine || event.peerId} in term ${formatTerm(event.term)}`
    case 'raft.heartbeat-late':
      return `sends a late heartbeat to ${event.peerId}`
    case 'raft.peer-unreachable':
      return `gets no response from ${event.peerId} (${event.missed} missed)`
    case 'raft.appended':
      return `appends entry ${event.index} of term ${formatTerm(event.term)} (${event.command || 'empty'})`
    case 'raft.truncated':
      return `truncates its log from index ${event.index}`
    case 'raft.applied':
      return `applies entry ${event.index}`
    case 'raft.snapshot-awaited':
      return 'waits for a snapshot'
    case 'raft.snapshot-sent':
      return `sends the snapshot at index ${event.index} to ${event.peerId}`
    case 'raft.snapshot-restored':
      return `accepts the leader's snapshot at index ${event.index}`
    case 'raft.snapshot-taken':
      return `takes a snapshot at index ${event.index}`
    default:
      return unreachable(event)
  }
}

const BLOCKING_WORK = {
  commit: 'a commit of its database',
  defrag: 'a defragmentation',
  snapshot: 'saving a snapshot',
} as const

const MEMBER_CHANGE_ENDS = {
  join: ['has joined the cluster', 'cannot join'],
  promote: ['is a voter', 'cannot be promoted'],
  'remove-member': ['is no longer a member', 'cannot be removed'],
  'replace-member': ['has joined the cluster', 'cannot join'],
} as const

/** Says how a change of members has ended for its machine, without the reason of a failure. */
export const formatMemberChangeEnd = ({ kind, action }: MemberChangeEvent): string =>
  MEMBER_CHANGE_ENDS[action.kind][kind === 'member-change.finished' ? 0 : 1]

/** The verb for each kind of event, other than a change of role. */
const EVENT_VERBS: Readonly<Record<string, string>> = {
  'raft.appended': 'append an entry to its log',
  'raft.truncated': 'discard uncommitted entries from its log',
  'member.added': 'add a member',
  'member.removed': 'remove a member',
  'cluster.created': 'bootstrap a cluster',
  'discovery.failed': 'fail discovery',
}

/** Returns what a machine does in an event of this kind, as an infinitive such as `become leader`. */
export function formatEventVerb(kind: string): string {
  const role = /^raft\.became-(.*)/.exec(kind)?.[1]
  return role ? `become ${role}` : (EVENT_VERBS[kind] ?? `report the event ${kind}`)
}
