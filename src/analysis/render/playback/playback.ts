import type { SimTime } from '../../../base/time.ts'
import type { Recorded } from '../../../world/trace/event.ts'
import type { Violation } from '../../invariants/invariant.ts'
import { isShown } from '../journal-match.ts'
import { unitsOf } from '../journal-units.ts'
import type { Story } from '../narration.ts'
import { type Told, tell } from './captions.ts'
import { laneOf, type Picture, picturesOf, type Span } from './frames.ts'
import { type Turn, turnsOf } from './key-events.ts'
import type { Cast } from './messages.ts'
import { type PlaybackViolation, violationsOf } from './violations.ts'

/**
 * A run as a film: plain data that can be saved and sent. A place in it is the position of a picture, from 0.
 */
export interface Playback {
  readonly pictures: readonly Picture[]
  readonly stops: readonly Stop[]
  /** By machine, in the order of the scenario. */
  readonly lanes: Readonly<Record<string, readonly Span[]>>
  /** By machine: when it is switched on. */
  readonly boots: Readonly<Record<string, readonly SimTime[]>>
  /** True when there is more than one term: only then terms say something. */
  readonly hasTerms: boolean
  readonly journal: readonly JournalRow[]
  /** The unit that runs etcd, as after `journalctl -u`. */
  readonly unit: string
  readonly violations: readonly PlaybackViolation[]
}

/** A step of the film: a sentence and its pictures. */
export interface Stop extends Omit<Told, 'seq'> {
  readonly step: number
  readonly first: number
  /** Never before `first`. */
  readonly last: number
}

/** A line of a machine's journal, without the prefix that repeats date and level. */
export interface JournalRow {
  readonly seq: number
  readonly t: SimTime
  readonly machine: string
  readonly text: string
}

/** What a film is made of. */
export interface PlaybackSource {
  readonly events: Iterable<Recorded>
  readonly cast: readonly Cast[]
  readonly story: Story
  readonly violations: readonly Violation[]
  /**
   * From when on the story is not true any more, because something was done besides; null for never. The turning
   * points are told from there on.
   */
  readonly changedAt: SimTime | null
  /** When time was let pass: no event tells. */
  readonly pauses: readonly SimTime[]
  /** Numbers of events that are moments of their own, whatever is seen. */
  readonly moments: readonly number[]
}

/** Makes the film of a run. */
export function playbackOf(source: PlaybackSource): Playback {
  const { events, cast, story, violations, changedAt, pauses, moments } = source
  const all = [...events]
  const names = new Set(cast.map(({ name }) => name))
  const turns = [...turnsOf(all, names), ...pauses.flatMap((t) => pauseAt(all, t))].sort(
    (one, other) => one.seq - other.seq,
  )
  const told = tell(all, { story, turns, changedAt })
  const begins = new Set([...moments, ...[...told, ...violations].map(({ seq }) => seq)])
  const pictures = picturesOf(all, cast, begins)
  const lanes = Object.fromEntries(cast.map(({ name }) => [name, laneOf(name, pictures)]))
  const leading = Object.values(lanes).flatMap((lane) =>
    lane.flatMap(({ mark, term }) => (mark === 'leader' ? [term] : [])),
  )
  return {
    pictures,
    stops: stopsOf(told, pictures),
    lanes,
    boots: bootsOf(all, cast),
    hasTerms: new Set(leading).size > 1,
    journal: journalOf(all, names),
    unit: unitOf(all),
    violations: violationsOf(violations, all, turns),
  }
}

function pauseAt(events: readonly Recorded[], from: SimTime): readonly Turn[] {
  const next = events.find(({ t }) => t > from)
  if (next === undefined) return []
  return [{ seq: next.seq, t: next.t, machine: null, say: 'Seven days pass.', tells: 'both' }]
}

/** The first step begins with the first picture: before anything has happened. */
function stopsOf(told: readonly Told[], pictures: readonly Picture[]): readonly Stop[] {
  let from = 0
  const starts = told.map(({ seq }, position) => {
    while (from < pictures.length - 1 && (pictures[from]?.seq ?? 0) < seq) from += 1
    return position === 0 ? 0 : from
  })
  return told.map(({ seq: _, ...sentence }, position) => {
    const first = starts[position] ?? 0
    const last = Math.max(first, (starts[position + 1] ?? pictures.length) - 1)
    return { step: position + 1, ...sentence, first, last }
  })
}

function bootsOf(events: readonly Recorded[], cast: readonly Cast[]): Playback['boots'] {
  const boots = new Map<string, SimTime[]>(cast.map(({ name }) => [name, []]))
  for (const { t, machine, event } of events) {
    if (event.kind === 'machine.powered-on') boots.get(machine ?? '')?.push(t)
  }
  return Object.fromEntries(boots)
}

function unitOf(events: readonly Recorded[]): string {
  const units = events.flatMap(({ event }) => (event.kind === 'unit.started' ? [event.unit] : []))
  return units.find((unit) => unit.startsWith('etcd'))?.replace(/\.service$/, '') ?? 'etcd'
}

const ETCD = { units: ['etcd', 'etcd2', 'etcd-member'], identifiers: [], executables: [], pids: [] }

function journalOf(events: readonly Recorded[], names: ReadonlySet<string>): readonly JournalRow[] {
  const units = unitsOf(events)
  return events.flatMap(({ seq, t, machine, event }) => {
    if (event.kind !== 'journal.line' || machine === null || !names.has(machine)) return []
    const { source, pid, text } = event
    const isShownHere =
      source.startsWith('etcd') ||
      isShown(ETCD, { source, pid, text, units: units.get(machine) }) ||
      (/^(coreos-cloudinit|ignition)$/.test(source) && /line \d+|[Ff]ail|[Ee]rror/.test(text))
    return isShownHere ? [{ seq, t, machine, text: withoutPrefix(text) }] : []
  })
}

const withoutPrefix = (text: string): string =>
  text.replace(/^\[etcd\] .*?\| |^\d{4}[-/]\d\d[-/]\d\d [\d:.]+ ([A-Z] \| )?/, '')
