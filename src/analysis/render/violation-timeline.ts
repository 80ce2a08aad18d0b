import { formatTime } from '../../base/text/format-time.ts'
import { formatLeaseId } from '../../base/text/hex-id.ts'
import { formatNameList } from '../../base/text/name-list.ts'
import type { SimTime } from '../../base/time.ts'
import type { Action } from '../../world/actions/action.ts'
import { hasProperty, isHarmful } from '../../world/actions/action-properties.ts'
import { isDiscoveryHost } from '../../world/host-roles.ts'
import { eventFieldsOf } from '../../world/trace/event-schema.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import type { ViolationData } from '../invariants/invariant.ts'
import { formatRecord } from './format-event.ts'

/** A violated invariant or failed expectation. */
export interface TimelineFailure {
  readonly data?: ViolationData
  readonly at: SimTime
  /** Sequence numbers of the events that demonstrate the failure; may be empty. */
  readonly causes: readonly number[]
}

/** One event leading up to a failure. */
export interface TimelineEvent {
  /** The event's sequence number in the trace. */
  readonly seq: number
  /** Virtual time, in microseconds. */
  readonly t: SimTime
  /** A short description. */
  readonly text: string
}

const MAX_SENTENCE_LENGTH = 120
/** The length of a timeline, unless it has more faults and causes than that. */
const TIMELINE_LENGTH = 8
/** The number of other events for which a timeline always has room. */
const MIN_OTHER_EVENTS = 4

/** The event kinds that may appear in a timeline, with their base relevance. */
const WEIGHTS: Readonly<Partial<Record<TraceRecord['event']['kind'], number>>> = {
  'action.applied': 30,
  'process.exited': 25,
  'raft.truncated': 30,
  'raft.became-leader': 25,
  'raft.voted': 15,
  'cluster.created': 25,
  'cluster.bootstrapped': 1,
  'raft.applied': 0,
  'raft.appended': 0,
  'store.expired': 10,
  'lease.expired': 0,
  'client.requested': 0,
  'client.responded': 0,
  'client.failed': 0,
  'etcdctl.exited': 0,
  'fault.healed': 25,
}

/**
 * The event kinds that a timeline may include, in addition to the events that caused the failure.
 */
export const TIMELINE_KINDS: ReadonlySet<string> = new Set(Object.keys(WEIGHTS))

/**
 * Selects the events most relevant to a violation, in trace order: those that demonstrate it, then
 * earlier events that involve the same machines, term, log index or request. If the failure has no
 * `data`, the machines are those of the events that demonstrate it.
 */
export function buildTimeline(
  events: Iterable<TraceRecord>,
  { data = {}, at, causes }: TimelineFailure,
): readonly TimelineEvent[] {
  const shown = new Set(causes)
  const candidates: TraceRecord[] = []
  for (const recorded of events) {
    if (recorded.t > at) break
    // Skip the discovery service, which is a separate cluster.
    if (isDiscoveryHost(recorded.machine) && recorded.event.kind !== 'action.applied') continue
    if (shown.has(recorded.seq) || TIMELINE_KINDS.has(recorded.event.kind))
      candidates.push(recorded)
  }
  const machines = candidates.flatMap(({ seq, machine }) => (shown.has(seq) && machine) || [])
  const subject = Object.keys(data).length === 0 ? { machines } : data
  const revealing = candidates.findLast(({ seq, t }) => shown.has(seq) && t === at)
  const kinds = new Set<string>()
  const evidence = candidates.filter((recorded) => {
    // If a machine retries, keep only the first event of each kind, and the one that revealed the
    // failure.
    const kind = `${recorded.event.kind} ${recorded.machine}`
    if (!shown.has(recorded.seq) || (kinds.has(kind) && recorded !== revealing)) return false
    kinds.add(kind)
    return true
  })
  // Break ties in favour of later events.
  const ranked = candidates
    .map((recorded) => ({ recorded, weight: scoreRelevance(recorded, subject) }))
    .filter(({ weight }) => weight > 0)
    .sort((a, b) => b.weight - a.weight || b.recorded.seq - a.recorded.seq)
  return selectEvents(
    evidence,
    ranked.map(({ recorded }) => recorded),
  )
}

/**
 * Selects the events of a failure's report, in trace order. The causes and the faults are never cut.
 * @param others The other events that may be listed, with the most relevant first.
 */
export function selectEvents(
  causes: readonly TraceRecord[],
  others: readonly TraceRecord[],
): readonly TimelineEvent[] {
  const required = new Set([
    ...causes,
    ...others.filter(({ event }) => event.kind === 'action.applied' && isHarmful(event.action)),
  ])
  const rows = toRows([...required])
  const optional = others.filter((record) => !required.has(record))
  const room = Math.max(MIN_OTHER_EVENTS, TIMELINE_LENGTH - rows.length)
  const chosen: TraceRecord[] = []
  for (const record of optional) {
    if (toRows([...chosen, record]).length > room) break
    chosen.push(record)
  }
  return [...rows, ...toRows(chosen)].sort((a, b) => a.seq - b.seq)
}

/** Returns a row for each event. The actions of a step for several machines share a row. */
function toRows(records: readonly TraceRecord[]): readonly TimelineEvent[] {
  const rows = new Map<string, TimelineEvent & { readonly machines: readonly string[] }>()
  for (const record of records.toSorted((a, b) => a.seq - b.seq)) {
    const { event } = record
    const row = toTimelineEvent(record)
    const machine =
      (event.kind === 'action.applied' || event.kind === 'fault.healed') &&
      'machine' in event.action
        ? event.action.machine
        : undefined
    const words = row.text.split(/([\s,:]+)/)
    const fill = (name: string) => words.map((word) => (word === machine ? name : word)).join('')
    const key = `${row.t} ${fill('')}`
    const first = rows.get(key) ?? { ...row, machines: [] }
    const machines = [...new Set([...first.machines, machine ?? ''])]
    rows.set(key, { ...first, machines, text: fill(formatNameList(machines)) })
  }
  return [...rows.values()].map(({ machines: _, ...row }) => row)
}

export const toTimelineEvent = (recorded: TraceRecord): TimelineEvent => ({
  seq: recorded.seq,
  t: recorded.t,
  text: toSentence(recorded),
})

/**
 * Returns true for actions that the timeline omits: routine ones, those that undo a fault, and
 * triggers, whose actions appear when they fire. An etcdctl command is kept, because it may change
 * the cluster.
 */
const isIgnored = (action: Action): boolean =>
  action.kind === 'select' ||
  action.kind === 'trigger' ||
  hasProperty(action, 'recovery') ||
  (hasProperty(action, 'traffic') && action.kind !== 'etcdctl')

/** Returns the ID of the lease that an action grants, if the client has chosen that ID. */
function findGrantedLease(action: Action): string | undefined {
  if (action.kind !== 'raw-request' || typeof action.body === 'string') return undefined
  const id = action.body.messages[0]?.id
  return action.path.endsWith('/LeaseGrant') && typeof id === 'string'
    ? formatLeaseId(id)
    : undefined
}

function scoreRelevance({ machine, event }: TraceRecord, data: ViolationData): number {
  const { term, index, lease, machines = [], keys = [], requests = [] } = data
  const base = WEIGHTS[event.kind]
  if (base === undefined) return 0
  if (event.kind === 'process.exited' && event.program !== 'etcd') return 0
  if (event.kind === 'action.applied') {
    const { kind } = event.action
    if (kind === 'etcdctl' && requests.includes(event.action.id)) return 900
    if (lease !== undefined && findGrantedLease(event.action) === lease) return 900
    if (isIgnored(event.action) && !isHarmful(event.action)) return 0
    const action = JSON.stringify(event.action)
    const isAbout = machines.some((name) => action.includes(JSON.stringify(name)))
    return base + (isAbout ? 15 : 0)
  }
  if (event.kind === 'lease.expired') return event.lease === lease ? 900 : 0
  // Requests are shown only if the violation names them or a key that they write.
  if (event.kind === 'client.requested') {
    const isOfKey = event.method !== 'GET' && keys.some((key) => event.url.includes(key))
    return requests.includes(event.id) ? 900 : isOfKey ? 30 : 0
  }
  if (
    event.kind === 'client.responded' ||
    event.kind === 'client.failed' ||
    event.kind === 'etcdctl.exited'
  ) {
    return requests.includes(event.id) ? 900 : 0
  }
  const isOfTerm = 'term' in event && event.term === term
  const isOfIndex =
    ('index' in event && event.index === index) ||
    ('storeIndex' in event && event.storeIndex === index)
  if (base === 0 && !isOfIndex) return 0
  // A machine that votes in the term counts as involved.
  const isVoter = isOfTerm && event.kind === 'raft.voted'
  const isOfMachine = isVoter || (machine !== null && machines.includes(machine))
  return base + (isOfTerm ? 20 : 0) + (isOfIndex ? 30 : 0) + (isOfMachine ? 10 : 0)
}

function toSentence(recorded: TraceRecord): string {
  const { event, machine } = recorded
  // A custom program can emit its own kinds of events.
  if (eventFieldsOf(event.kind) === undefined) return `${machine} emits ${event.kind}`
  if (event.kind === 'client.requested') {
    const body = event.body === '' ? '' : ` ${event.body}`
    return `${event.id} sends ${event.method} ${event.url}${body}`
  }
  if (event.kind === 'client.responded') {
    return `${event.id} receives ${event.status}: ${event.body.trim().slice(0, 160)}`
  }
  const text =
    event.kind === 'etcdctl.exited'
      ? `"${event.id}" exits with code ${event.code}: ${JSON.stringify(event.output.trimEnd())}`
      : formatRecord(recorded).replace(': ', machine === null ? ': ' : ' ')
  // The text is not capitalized, because it usually starts with a name: "m1", "etcdctl".
  return text.length > MAX_SENTENCE_LENGTH ? `${text.slice(0, MAX_SENTENCE_LENGTH - 3)}...` : text
}

/** Formats the events leading up to a failure with their times. The last line is the failure. */
export function formatTimeline(
  events: readonly TimelineEvent[],
  { at, message }: { readonly at: SimTime; readonly message: string },
): readonly string[] {
  return [...events, { t: at, text: message }].map(({ t, text }) => `${formatTime(t, at)}  ${text}`)
}
