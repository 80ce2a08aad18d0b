import { formatTime } from '../../base/text/format-time.ts'
import type { SimTime } from '../../base/time.ts'
import type { EventPattern } from '../../world/runtime/pattern.ts'
import type { TraceRecord } from '../../world/runtime/trace-record.ts'
import type { ViolationData } from '../invariants/invariant.ts'
import { formatRecord } from './format-event.ts'

/** A violated invariant or failed expectation. */
export interface TimelineFailure {
  /** A full sentence, including machine names, terms and indexes. */
  readonly message: string
  readonly data?: ViolationData
  readonly at: SimTime
  /** Sequence numbers of the events that demonstrate the failure; may be empty. */
  readonly causes: readonly number[]
}

/** One event leading up to a violation. */
export interface TimelineStep {
  readonly seq: number
  readonly t: SimTime
  /** A full sentence. */
  readonly text: string
  /** A pattern that matches the event. */
  readonly when: EventPattern
}

const MAX_SENTENCE_LENGTH = 120
/** Maximum number of events listed before the violation. */
const MAX_STEPS = 8

/** The event kinds that may appear in a timeline, with their base relevance. */
const WEIGHTS: Readonly<Partial<Record<TraceRecord['event']['kind'], number>>> = {
  'action.applied': 30,
  'machine.crashed': 30,
  'process.exited': 25,
  'raft.truncated': 30,
  'raft.became-leader': 25,
  'raft.voted': 15,
  'cluster.created': 25,
  'cluster.bootstrapped': 1,
  'raft.applied': 0,
  'raft.appended': 0,
  'store.expired': 10,
  'client.requested': 0,
  'client.responded': 0,
}

/**
 * Selects the events most relevant to a violation, in trace order: those that demonstrate it, then
 * earlier events that involve the same machines, term, log index or request.
 */
function buildTimeline(
  events: Iterable<TraceRecord>,
  { data = {}, at, causes }: TimelineFailure,
): readonly TimelineStep[] {
  const shown = new Set(causes)
  const weighed: { readonly recorded: TraceRecord; readonly weight: number }[] = []
  const kinds = new Set<string>()
  for (const recorded of events) {
    if (recorded.t > at) break
    // Skip the discovery service, which is a separate cluster.
    if (recorded.machine?.startsWith('discovery') === true) continue
    // If a machine retries, give only the first event of each kind top priority.
    const kind = `${recorded.event.kind} ${recorded.machine}`
    const isShown = shown.has(recorded.seq) && !kinds.has(kind)
    if (isShown) kinds.add(kind)
    const weight = isShown ? 1000 : scoreRelevance(recorded, data)
    if (weight > 0) weighed.push({ recorded, weight })
  }
  // Break ties in favour of later events.
  return weighed
    .sort((a, b) => b.weight - a.weight || b.recorded.seq - a.recorded.seq)
    .slice(0, MAX_STEPS)
    .sort((a, b) => a.recorded.seq - b.recorded.seq)
    .map(({ recorded }) => ({
      seq: recorded.seq,
      t: recorded.t,
      text: toSentence(recorded),
      when: toEventPattern(recorded),
    }))
}

/** Actions that are routine or that undo a fault. */
const IGNORED_ACTIONS: ReadonlySet<string> = new Set([
  'request',
  'select',
  'start',
  'boot',
  'heal',
  'resume',
])

function scoreRelevance({ machine, event }: TraceRecord, data: ViolationData): number {
  const { term, index, machines = [], keys = [], requests = [] } = data
  const base = WEIGHTS[event.kind]
  if (base === undefined) return 0
  if (event.kind === 'process.exited' && event.program !== 'etcd') return 0
  if (event.kind === 'action.applied') {
    const { kind } = event.action
    if (IGNORED_ACTIONS.has(kind)) return 0
    const action = JSON.stringify(event.action)
    const isAbout = machines.some((name) => action.includes(JSON.stringify(name)))
    return base + (isAbout ? 15 : 0)
  }
  // Requests are shown only if the violation names them or a key that they write.
  if (event.kind === 'client.requested') {
    const isOfKey = event.method !== 'GET' && keys.some((key) => event.url.includes(key))
    return requests.includes(event.id) ? 900 : isOfKey ? 30 : 0
  }
  if (event.kind === 'client.responded') return requests.includes(event.id) ? 900 : 0
  const isOfTerm = 'term' in event && event.term === term
  const isOfIndex = 'index' in event && event.index === index
  if (base === 0 && !isOfIndex) return 0
  // A machine that votes in the term counts as involved.
  const isVoter = isOfTerm && event.kind === 'raft.voted'
  const isOfMachine = isVoter || (machine !== null && machines.includes(machine))
  return base + (isOfTerm ? 20 : 0) + (isOfIndex ? 30 : 0) + (isOfMachine ? 10 : 0)
}

function toSentence(recorded: TraceRecord): string {
  const { event, machine } = recorded
  if (event.kind === 'client.requested') {
    const body = event.body === '' ? '' : ` ${event.body}`
    return `${event.id} sends ${event.method} ${event.url}${body}.`
  }
  if (event.kind === 'client.responded') {
    return `${event.id} receives ${event.status}: ${event.body.trim().slice(0, 160)}`
  }
  const text = formatRecord(recorded).replace(': ', machine === null ? ': ' : ' ')
  const short =
    text.length > MAX_SENTENCE_LENGTH ? `${text.slice(0, MAX_SENTENCE_LENGTH - 3)}..` : text
  return `${short.slice(0, 1).toUpperCase()}${short.slice(1)}.`.replace(/^M(?=\d)/, 'm')
}

/** Fields that identify an event in a pattern. */
const IDENTIFYING_FIELDS = ['term', 'index', 'candidate', 'id', 'program'] as const

function toEventPattern({ machine, event }: TraceRecord): EventPattern {
  const fields: Record<string, string | number> = {}
  for (const name of IDENTIFYING_FIELDS) {
    const value: unknown = Reflect.get(event, name)
    if (typeof value === 'string' || typeof value === 'number') fields[name] = value
  }
  if (event.kind === 'action.applied') fields['action.kind'] = event.action.kind
  return { kind: event.kind, ...(machine === null ? {} : { machine }), ...fields }
}

/**
 * Formats the events leading up to a violation as timestamped sentences. The last line is the
 * violation itself.
 */
export function formatViolationTimeline(
  events: Iterable<TraceRecord>,
  failure: TimelineFailure,
): readonly string[] {
  const steps = buildTimeline(events, failure)
  const lines = steps.map(({ t, text }) => `${formatTime(t, failure.at)}  ${text}`)
  return [...lines, `${formatTime(failure.at, failure.at)}  ${failure.message}`]
}
