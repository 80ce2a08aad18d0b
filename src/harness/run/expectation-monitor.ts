import type { Diagnosis } from '../../analysis/diagnosis/diagnosis.ts'
import type { ViolationData } from '../../analysis/invariants/invariant.ts'
import type { SimTime } from '../../base/time.ts'
import type { Repetition } from '../../sim/kernel/sink.ts'
import type { StampedEvent, WorldSink } from '../../world/runtime/trace-record.ts'
import type { Recorded } from '../../world/trace/event.ts'
import type { Claim, Expectation } from '../scenario/scenario.ts'
import { foundAfter, foundTrue, missingSource, sayTime } from './assertions/actual.ts'
import {
  countsFor,
  type HistoryClaim,
  holdsAfter,
  isHistory,
  mayCount,
} from './assertions/claim-history.ts'
import { foundNow, holdsNow } from './assertions/claim-state.ts'
import { failureData } from './assertions/failure-data.ts'
import { answersOf, sayAnswers } from './assertions/linearizable.ts'
import { type Instead, insteadOf } from './assertions/update.ts'
import type { RunView } from './run-view.ts'

/** What became of one expectation. */
export interface ExpectationResult {
  readonly expectation: Expectation
  readonly holds: boolean
  /** When it was decided; null when the run ended before. */
  readonly at: SimTime | null
  /** What was found instead, in a few words; empty when it holds. */
  readonly found: string
  /** The machines, keys and requests that a failure is about. Absent if it holds. */
  readonly data?: ViolationData
  /** What would have held in its place; null when it holds, and for spans of time. */
  readonly instead: Instead | null
}

interface Watched {
  readonly expectation: Expectation
  /** How many events counted for each claim; 0 for claims about the present. */
  readonly counts: number[]
  result: ExpectationResult | null
}

/** Kinds that change nothing any claim about the present looks at. */
const QUIET = new Set<string>(['journal.line', 'http.requested', 'http.failed', 'link.dropping'])

/**
 * The expectations of a scenario, watched while it runs.
 *
 * It is a sink that counts; `look` judges, and is called between two events of the world, so that
 * no claim is judged by a state that is half changed.
 */
export class Watch implements WorldSink {
  private readonly watched: readonly Watched[]
  /** True when something happened that an open expectation may depend on. */
  isDue = false
  private open: number
  /** What has written to any journal. */
  private readonly sources = new Set<string>()

  constructor(expectations: readonly Expectation[]) {
    this.watched = expectations.map((expectation) => ({
      expectation,
      counts: expectation.claims.map(() => 0),
      result: null,
    }))
    this.open = expectations.length
  }

  /** Counts a chronicled event. */
  emit(event: StampedEvent): void {
    // The world's sink is typed by the events' common shape; what a world emits is a TraceEvent.
    const recorded = event as Recorded
    if (recorded.event.kind === 'journal.line') this.sources.add(recorded.event.source)
    if (this.open === 0) return
    for (const watched of this.watched) {
      if (watched.result === null && count(watched, recorded)) this.isDue = true
    }
    if (!QUIET.has(recorded.event.kind)) this.isDue = true
  }

  /** Counts repeated events. Only history may decide by them: the state that they tell of has not changed. */
  repeat(events: Repetition<StampedEvent>): void {
    if (![...events.kinds].some((kind) => this.isAbout(kind))) return
    for (let place = 0; place < events.length; place += 1) this.emit(events.at(place))
  }

  /** Whether an open expectation counts events of a kind. */
  isAbout(kind: string): boolean {
    return this.watched.some(
      ({ expectation, result }) =>
        result === null && expectation.claims.some((claim) => mayCount(claim, kind)),
    )
  }

  /** Drops the event: no claim is about routine. */
  routine(_event: StampedEvent): void {}

  /** Drops the packet: no claim is about packets. */
  packet(): void {}

  /**
   * The next moment at which an open expectation begins to hold or is decided; undefined when none is
   * open. It may be `now`, as long as events of this time are left.
   */
  nextMoment(now: SimTime): SimTime | undefined {
    let next: SimTime | undefined
    for (const { expectation, result } of this.watched) {
      const moment = beginsAt(expectation) > now ? beginsAt(expectation) : decidedAt(expectation)
      if (result !== null) continue
      if (next === undefined || moment < next) next = Math.max(moment, now)
    }
    return next
  }

  /** Whether an expectation is open that may be decided by any event. */
  get isWatching(): boolean {
    return this.watched.some(
      ({ expectation, result }) => result === null && expectation.moment.kind !== 'at',
    )
  }

  /**
   * Judges the open expectations by what holds now.
   *
   * @param isOver True when all events of this time are handled: moments that end now are decided.
   */
  look(now: SimTime, view: RunView, isOver: boolean): void {
    this.isDue = false
    for (const watched of this.watched) {
      if (watched.result !== null) continue
      watched.result = judge(watched, { now, view, isOver })
      if (watched.result !== null) this.open -= 1
    }
  }

  /** Results in the order of the file; what is still open when a run ends did not hold. */
  results(view: RunView): readonly ExpectationResult[] {
    return this.watched.map((watched) => {
      const { expectation, result } = watched
      const open = { expectation, holds: false, at: null, instead: null }
      if (result === null)
        return { ...open, found: `the run ended before; ${found(watched, view)}` }
      return this.withoutMissing(result)
    })
  }

  /** What never happened holds for no reason when nothing of that name has ever written a line. */
  private withoutMissing(result: ExpectationResult): ExpectationResult {
    const { moment, claims } = result.expectation
    if (moment.kind !== 'never' || !result.holds) return result
    const missing = missingSource(claims, this.sources)
    return missing === undefined ? result : { ...result, holds: false, found: missing }
  }

  /** A watch that goes on by itself from here. */
  fork(): Watch {
    const copy = new Watch(this.watched.map(({ expectation }) => expectation))
    copy.isDue = this.isDue
    copy.open = this.open
    for (const source of this.sources) copy.sources.add(source)
    for (const [position, watched] of this.watched.entries()) {
      const twin = copy.watched[position]
      if (twin === undefined) continue
      twin.result = watched.result
      twin.counts.splice(0, twin.counts.length, ...watched.counts)
    }
    return copy
  }
}

/** True when the event counted for a claim. */
function count(watched: Watched, recorded: Recorded): boolean {
  let counted = false
  for (const [position, claim] of watched.expectation.claims.entries()) {
    if (!isHistory(claim) || !countsFor(claim, recorded)) continue
    if (!isWithin(watched.expectation, recorded.t)) continue
    watched.counts[position] = (watched.counts[position] ?? 0) + 1
    counted = true
  }
  return counted
}

/** Events outside the span of `always` and `never` do not count. */
function isWithin({ moment }: Expectation, time: SimTime): boolean {
  if (moment.kind === 'by' || moment.kind === 'at') return true
  return time >= moment.from && time <= moment.until
}

function beginsAt({ moment }: Expectation): SimTime {
  return moment.kind === 'always' || moment.kind === 'never' ? moment.from : 0
}

function decidedAt({ moment }: Expectation): SimTime {
  return moment.kind === 'at' ? moment.at : moment.until
}

/** What is found in place of a diagnosis when `keep` has let go of the beginning. */
const NOT_KEPT = 'nothing can be told, for the first events of the run are not kept'

interface Moment {
  readonly now: SimTime
  readonly view: RunView
  readonly isOver: boolean
}

/** Null while it is open. */
function judge(watched: Watched, moment: Moment): ExpectationResult | null {
  const { expectation } = watched
  const { now, view, isOver } = moment
  const isLast = now > decidedAt(expectation) || (isOver && now === decidedAt(expectation))
  const decide = (holds: boolean, say: () => string): ExpectationResult => ({
    expectation,
    holds,
    at: now,
    found: holds ? '' : say(),
    ...(holds ? {} : { data: failureData(expectation.claims, view) }),
    instead: holds || 'from' in expectation.moment ? null : insteadOf(expectation.claims, view),
  })
  const needsAll = expectation.claims.some(isCostly)
  if (isLast && needsAll && !view.isWhole) return decide(false, () => NOT_KEPT)
  const from = 'from' in expectation.moment ? expectation.moment.from : now
  const since = now > from ? `from ${sayTime(now)} on` : `at ${sayTime(now)}`
  switch (expectation.moment.kind) {
    case 'at':
      if (!isLast) return null
      return decide(holdsAll(watched, view, true), () => found(watched, view))
    case 'by':
      if (holdsAll(watched, view, isLast)) return decide(true, () => '')
      return isLast ? decide(false, () => found(watched, view)) : null
    case 'always':
      if (now < expectation.moment.from) return null
      if (!holdsAll(watched, view, isLast, true))
        return decide(false, () => found(watched, view, since))
      return isLast ? decide(true, () => '') : null
    case 'never':
      if (now < expectation.moment.from) return null
      if (holdsAll(watched, view, isLast))
        return decide(false, () => cameTrue(watched, view, since, now))
      return isLast ? decide(true, () => '') : null
  }
}

/**
 * Whether all claims hold at once. A claim that is costly to judge is looked at last only; until
 * then it counts as `early`.
 */
function holdsAll(watched: Watched, view: RunView, isLast: boolean, early = false): boolean {
  return watched.expectation.claims.every((claim, position) => {
    if (isCostly(claim) && !isLast) return early
    return holds(claim, watched.counts[position] ?? 0, view)
  })
}

function holds(claim: Claim, counted: number, view: RunView): boolean {
  if (isHistory(claim)) return holdsAfter(claim, counted)
  switch (claim.kind) {
    case 'violated':
      return view.violations().some(({ invariant }) => invariant === claim.invariant)
    case 'kept':
      return !view.violations().some(({ invariant }) => invariant === claim.invariant)
    case 'diagnosed': {
      const isFound = ({ name, machines }: Diagnosis): boolean =>
        name === claim.name && (claim.on === null || machines.includes(claim.on))
      return (view.diagnoses() ?? []).some(isFound)
    }
    case 'linearizable':
      return (answersOf(view).kind === 'linearizable') === claim.isSo
    default:
      return holdsNow(claim, view)
  }
}

/** Whether a claim looks through all events. */
const isCostly = ({ kind }: Claim): boolean => kind === 'diagnosed' || kind === 'linearizable'

/** What a claim found that should never have come true. */
function cameTrue({ expectation }: Watched, view: RunView, since: string, now: SimTime): string {
  const [claim] = expectation.claims
  if (claim === undefined) return 'it came true'
  if (!isHistory(claim)) return foundPresent(claim, view, since)
  return claim.kind === 'journal' || claim.kind === 'event'
    ? `${foundTrue(claim, view)} at ${sayTime(now)}`
    : foundTrue(claim, view)
}

/** What was found where the first claim fails, and since when, where that matters. */
function found(watched: Watched, view: RunView, since?: string): string {
  const { claims } = watched.expectation
  const position = claims.findIndex(
    (claim, place) => !holds(claim, watched.counts[place] ?? 0, view),
  )
  const claim = claims[position]
  if (claim === undefined) return 'it held at other moments only'
  const counted = watched.counts[position] ?? 0
  return isHistory(claim) ? foundAfter(claim, counted, view) : foundPresent(claim, view, since)
}

function foundPresent(claim: Exclude<Claim, HistoryClaim>, view: RunView, since?: string): string {
  switch (claim.kind) {
    case 'violated': {
      const broken = view.violations().find(({ invariant }) => invariant === claim.invariant)
      return broken?.claim ?? `${claim.invariant} was kept`
    }
    case 'kept':
      return view.violations().find(({ invariant }) => invariant === claim.invariant)?.claim ?? ''
    case 'diagnosed': {
      const diagnoses = view.diagnoses()
      if (diagnoses === null) return NOT_KEPT
      const names = diagnoses.map(({ name, machines }) => `${name} on ${machines.join(', ')}`)
      return names.length === 0 ? 'no diagnosis' : names.join(', ')
    }
    case 'linearizable':
      return sayAnswers(answersOf(view))
    default:
      return foundNow(claim, view, since)
  }
}
