import { formatTime } from '../../base/text/format-time.ts'
import type { SimTime } from '../../base/time.ts'
import type { Recorded } from '../../world/trace/event.ts'
import type { EventPattern } from '../../world/trace/pattern.ts'
import type { ViolationData } from '../invariants/invariant.ts'
import { describe } from './format-event.ts'

/** What was broken, as far as the way to it is concerned. */
export interface BrokenClaim {
  /** A whole sentence with names, terms and indexes. */
  readonly claim: string
  readonly data?: ViolationData
  readonly at: SimTime
  /** Numbers of the events that together show it; empty when only the sentence does. */
  readonly causes: readonly number[]
}

/** One event on the way to a broken rule. */
export interface CourseStep {
  readonly seq: number
  readonly t: SimTime
  /** A whole sentence. */
  readonly say: string
  /** What it looks like. */
  readonly when: EventPattern
}

/** Characters of one sentence. */
const LONGEST = 120
/** Sentences before the one that names the breach. */
const MOST = 8

/** What may be told of, and how much it usually matters. */
const WEIGHTS: Readonly<Partial<Record<Recorded['event']['kind'], number>>> = {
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
 * The events that led to a broken rule, in their order, five to eight where there are so many: those that show it,
 * and of everything before them what is about the same machines, term, entry or request.
 */
function courseOf(
  events: Iterable<Recorded>,
  { data = {}, at, causes }: BrokenClaim,
): readonly CourseStep[] {
  const shown = new Set(causes)
  const weighed: { readonly recorded: Recorded; readonly weight: number }[] = []
  const kinds = new Set<string>()
  for (const recorded of events) {
    if (recorded.t > at) break
    // The discovery service has a cluster of its own.
    if (recorded.machine?.startsWith('discovery') === true) continue
    // Of what a machine tries again and again, once is enough.
    const kind = `${recorded.event.kind} ${recorded.machine}`
    const isShown = shown.has(recorded.seq) && !kinds.has(kind)
    if (isShown) kinds.add(kind)
    const weight = isShown ? 1000 : weightOf(recorded, data)
    if (weight > 0) weighed.push({ recorded, weight })
  }
  // Of what matters alike, the latest.
  return weighed
    .sort((a, b) => b.weight - a.weight || b.recorded.seq - a.recorded.seq)
    .slice(0, MOST)
    .sort((a, b) => a.recorded.seq - b.recorded.seq)
    .map(({ recorded }) => ({
      seq: recorded.seq,
      t: recorded.t,
      say: sentenceOf(recorded),
      when: patternOf(recorded),
    }))
}

/** What belongs to every run, or mends something. */
const UNTOLD: ReadonlySet<string> = new Set(['request', 'find', 'start', 'boot', 'heal', 'resume'])

function weightOf({ machine, event }: Recorded, data: ViolationData): number {
  const { term, index, machines = [], keys = [], requests = [] } = data
  const usual = WEIGHTS[event.kind]
  if (usual === undefined) return 0
  if (event.kind === 'process.exited' && event.program !== 'etcd') return 0
  if (event.kind === 'action.applied') {
    const { kind } = event.does
    if (UNTOLD.has(kind)) return 0
    const action = JSON.stringify(event.does)
    const isAbout = machines.some((name) => action.includes(JSON.stringify(name)))
    return usual + (isAbout ? 15 : 0)
  }
  // Requests are shown only if the violation names them or a key that they write.
  if (event.kind === 'client.requested') {
    const isOfKey = event.method !== 'GET' && keys.some((key) => event.url.includes(key))
    return requests.includes(event.id) ? 900 : isOfKey ? 30 : 0
  }
  if (event.kind === 'client.responded') return requests.includes(event.id) ? 900 : 0
  const isOfTerm = 'term' in event && event.term === term
  const isOfIndex = 'index' in event && event.index === index
  if (usual === 0 && !isOfIndex) return 0
  // Whoever votes in the term is involved, too.
  const isVoter = isOfTerm && event.kind === 'raft.voted'
  const isOfMachine = isVoter || (machine !== null && machines.includes(machine))
  return usual + (isOfTerm ? 20 : 0) + (isOfIndex ? 30 : 0) + (isOfMachine ? 10 : 0)
}

function sentenceOf(recorded: Recorded): string {
  const { event, machine } = recorded
  if (event.kind === 'client.requested') {
    const body = event.body === '' ? '' : ` ${event.body}`
    return `${event.id} asks: ${event.method} ${event.url}${body}.`
  }
  if (event.kind === 'client.responded') {
    return `${event.id} is answered ${event.status}: ${event.body.trim().slice(0, 160)}`
  }
  const words = describe(recorded).replace(': ', machine === null ? ': ' : ' ')
  const short = words.length > LONGEST ? `${words.slice(0, LONGEST - 3)}..` : words
  return `${short.slice(0, 1).toUpperCase()}${short.slice(1)}.`.replace(/^M(?=\d)/, 'm')
}

/** Fields by which an event is found again. */
const TELLING = ['term', 'index', 'candidate', 'id', 'program'] as const

function patternOf({ machine, event }: Recorded): EventPattern {
  const fields: Record<string, string | number> = {}
  for (const name of TELLING) {
    const value: unknown = Reflect.get(event, name)
    if (typeof value === 'string' || typeof value === 'number') fields[name] = value
  }
  if (event.kind === 'action.applied') fields['does.kind'] = event.does.kind
  return { kind: event.kind, ...(machine === null ? {} : { machine }), ...fields }
}

/** The way to a broken rule as sentences with their times; the last one names the breach. */
export function sayCourse(events: Iterable<Recorded>, broken: BrokenClaim): readonly string[] {
  const steps = courseOf(events, broken)
  const lines = steps.map(({ t, say }) => `${formatTime(t, broken.at)}  ${say}`)
  return [...lines, `${formatTime(broken.at, broken.at)}  ${broken.claim}`]
}
