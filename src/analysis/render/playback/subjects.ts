// Names what the event of a clause is about, so that a picture can mark what its caption highlights.

import type { TraceRecord } from '../../../world/trace-record.ts'
import type { PartName } from '../picture-parts.ts'

/** The name of a thing that a picture may draw. A thing can have several. */
export type Subject =
  | 'config'
  | 'bug'
  | 'partition'
  | 'value'
  /** A machine, and what belongs to it. `from` and `to` are its messages. */
  | `${'machine' | 'address' | 'members' | 'cluster' | 'vote' | 'from' | 'to'}:${string}`
  /** A key of the registry, or a client's request by its ID. */
  | `${'key' | 'request'}:${string}`
  /** A lease on one machine. */
  | `lease:${string}:${string}`
  | `entry:${string}:${number}`
  | `arrow:${string}:${string}`

/**
 * Returns the ways to mark an event, best first. Each has several subjects if the event is one of a
 * group, as when three machines lose power at once.
 *
 * @param since The first event that belongs to the clause, and not to an earlier one.
 * @param start The first event of the paragraph.
 */
export function listSubjects(
  events: readonly TraceRecord[],
  record: TraceRecord,
  since: number,
  start: number,
): readonly (readonly Subject[])[] {
  const group = events.filter(
    (one) =>
      one === record ||
      (one.seq >= since && isAlike(one, record)) ||
      (one.seq >= start && isAdmission(one, record)),
  )
  const earlier = events.filter(({ seq }) => seq < record.seq)
  return [
    group.flatMap((one) => findSubjects(one, earlier)),
    isResult(record) ? ['value'] : [],
    [`machine:${record.machine}`],
  ]
}

/** Returns the parts without which a picture does not show an event. */
export function listPartsFor({ event: { kind } }: TraceRecord): readonly PartName[] {
  if (/^(client|etcdctl)\./.test(kind)) return ['requests']
  if (kind.startsWith('http.')) return ['peers']
  if (kind === 'cluster.join-accepted') return ['last-join']
  if (/^raft\.(appended|applied|truncated)/.test(kind)) return ['logs']
  if (kind.startsWith('discovery.')) return ['registry']
  if (kind.startsWith('lease.')) return ['ttls']
  return kind.startsWith('member.') ? ['members'] : []
}

/** Returns true if `record` is about the list of a member that `other` has added to an existing list. */
const isAdmission = (other: TraceRecord, record: TraceRecord): boolean =>
  record.event.kind === 'member.added' &&
  other.event.kind === 'member.added' &&
  other.event.peerMachine === record.machine &&
  other.seq < record.seq

const isResult = ({ event }: TraceRecord): boolean =>
  event.kind === 'client.responded' || event.kind === 'etcdctl.exited'

function isAlike(other: TraceRecord, record: TraceRecord): boolean {
  const { event, machine, seq, t } = record
  if (other.event.kind !== event.kind) return false
  if (event.kind === 'machine.crashed') return other.t === t
  if (event.kind === 'raft.appended') return other.t === t && other.machine === machine
  if (other.seq > seq) return false
  if (event.kind === 'member.added' || event.kind === 'member.removed')
    return 'peerId' in other.event && other.event.peerId === event.peerId
  return isResult(record)
}

/** Returns true for the journal line in which a member ignores a request for its vote. */
export const isIgnoredVote = ({ event }: TraceRecord): boolean =>
  event.kind === 'journal.line' && /ignored Msg(Pre)?Vote /.test(event.text)

function findSubjects(record: TraceRecord, earlier: readonly TraceRecord[]): readonly Subject[] {
  const { machine, event } = record
  const findRequest = () =>
    earlier
      .flatMap((one) =>
        one.machine === machine && one.event.kind === 'http.requested' ? one.event : [],
      )
      .findLast(({ exchange }) => !('exchange' in event) || exchange === event.exchange)
  switch (event.kind) {
    case 'action.applied':
      if (event.action.kind === 'bug' || event.action.kind === 'partition')
        return [event.action.kind]
      if ('machine' in event.action) return [`machine:${event.action.machine}`]
      return 'id' in event.action ? [`request:${event.action.id}`] : []
    case 'discovery.registered':
    case 'discovery.heartbeat-sent':
      return [`address:${machine}`]
    case 'discovery.peers-listed':
      return earlier
        .filter((one) => one.event.kind === 'discovery.registered' && one.machine !== machine)
        .map((one): Subject => `address:${one.machine}`)
    case 'discovery.state-created':
    case 'discovery.state-found':
      return ['key:_state']
    case 'store.changed':
    case 'store.expired':
      return [`key:${event.key.split('/').at(-1)}`]
    case 'http.requested':
    case 'http.failed':
      return [`arrow:${machine}:${event.to}`]
    case 'http.responded':
    case 'cluster.join-accepted': {
      const { path = '', to } = findRequest() ?? {}
      return [path.includes('/_state') ? 'key:_state' : `arrow:${to}:${machine}`]
    }
    case 'cluster.created':
      return [`cluster:${machine}`]
    case 'member.added':
    case 'member.removed':
      return [`members:${machine}`]
    case 'raft.appended':
    case 'raft.applied':
      return [`entry:${machine}:${event.index}`]
    case 'raft.voted':
      return [`vote:${machine}`]
    case 'raft.leader-changed':
      return [`from:${event.peerMachine}`]
    case 'journal.line':
      if (isIgnoredVote(record)) return [`to:${machine}`]
      return /(sent|cast|rejected) Msg(Pre)?Vote /.test(event.text) ? [`from:${machine}`] : []
    default:
      if (/^(client|etcdctl)\./.test(event.kind) && 'id' in event) return [`request:${event.id}`]
      if ('lease' in event) return [`lease:${machine}:${event.lease}`]
      // The user-data explains how a machine boots, and which cluster it ends up in.
      return /^(config|cluster)\.|^machine\.powered-on$/.test(event.kind)
        ? ['config']
        : [`machine:${machine}`]
  }
}
