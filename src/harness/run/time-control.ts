import { throwIssue } from '../../base/errors.ts'
import type { SimTime } from '../../base/time.ts'
import type { StopReason } from '../../sim/kernel/run-loop.ts'
import type { Action } from '../../world/runtime/action.ts'
import type { World } from '../../world/runtime/world.ts'
import type { RunEvents } from '../../world/trace/emitter.ts'
import type { Watch } from './expectation-monitor.ts'
import { Predicate } from './predicate.ts'
import type { Recording } from './recording.ts'
import type { RunView } from './run-view.ts'

/** What takes part while time passes. */
export interface CourseParts {
  readonly world: World
  readonly watch: Watch
  readonly listeners: RunEvents
  readonly recording: Recording
  /** What expectations are judged by. */
  readonly view: RunView
  /** Whether quiet times are lived through, too: somebody wants each packet. */
  readonly isComplete: boolean
}

/** Where a call of `runUntil` ends at the latest. */
export interface CourseLimits {
  readonly maxEvents: number
  /** For a predicate. */
  readonly by: SimTime
}

/**
 * How time passes in a run, and when something can be done to it from outside.
 *
 * A step of a story comes before everything else of its microsecond. So whatever is done while one is under
 * way waits for the next: a story can tell it then, and leads to the same history.
 */
export class Course {
  private readonly parts: CourseParts
  /** Up to when it was asked to run. What is done takes a microsecond: the clock may be ahead. */
  private asked: SimTime
  /** As long as nothing has happened since, steps can still stand at this time. */
  private turn: { readonly at: SimTime; readonly events: number }
  private isRunning = false

  constructor(parts: CourseParts, from?: Course) {
    this.parts = parts
    this.asked = from?.asked ?? 0
    this.turn = from?.turn ?? { at: 0, events: 0 }
  }

  /** Runs to a time, or until a predicate holds; see `Simulation.runUntil`. */
  runUntil(until: SimTime | (() => boolean), limits: CourseLimits): StopReason {
    if (typeof until === 'number') checkTime(until, this.asked)
    if (this.isRunning) refuseNested()
    const { world } = this.parts
    try {
      return this.run(typeof until === 'number' ? Math.max(until, world.now) : until, limits)
    } finally {
      this.asked = typeof until === 'number' ? Math.min(until, world.now) : world.now
    }
  }

  /** Does something as soon as a step can stand; see `Simulation.apply`. */
  apply(does: Action): void {
    const { world } = this.parts
    const at = this.nextTurn
    const place = this.add(at, does)
    if (this.isRunning) return
    this.run(() => !world.isPlanned(place), { by: at, maxEvents: Number.MAX_SAFE_INTEGER })
    this.turn = { at: world.now, events: world.events }
  }

  /** Does something at a time, or as soon after it as a step can stand; see `Simulation.plan`. */
  plan(at: SimTime, does: Action): void {
    checkTime(at, this.asked)
    this.add(Math.max(at, this.nextTurn), does)
  }

  private get nextTurn(): SimTime {
    const { now, events } = this.parts.world
    return this.turn.at === now && this.turn.events === events ? now : now + 1
  }

  private add(at: SimTime, does: Action): number {
    const place = this.parts.world.plan(at, does)
    this.parts.recording.add({ at, does })
    return place
  }

  private run(until: SimTime | (() => boolean), { maxEvents, by }: CourseLimits): StopReason {
    const { world, watch, listeners, view } = this.parts
    const last = typeof until === 'number' ? until : Math.max(world.now, by)
    const wanted = typeof until === 'number' ? undefined : new Predicate(until)
    const { events: before, eventsLived } = world
    const mostLived = eventsLived + maxEvents
    this.isRunning = true
    try {
      for (;;) {
        const moment = watch.nextMoment(world.now)
        const next = moment === undefined ? last : Math.min(moment, last)
        const end = this.stretch(next, mostLived - world.eventsLived, wanted)
        listeners.rethrow()
        wanted?.rethrow()
        const events = world.events - before
        const isOver = end.kind === 'time-reached' || end.kind === 'idle'
        watch.look(end.at, view, isOver)
        if (end.kind === 'budget-spent' || (isOver && end.at >= last)) {
          return { kind: end.kind, at: end.at, events }
        }
        if (wanted?.holds() === true) return { kind: 'condition-met', at: end.at, events }
        wanted?.rethrow()
      }
    } finally {
      this.isRunning = false
    }
  }

  /** Runs until a time, or until an expectation, the predicate or a listener's error ends it. */
  private stretch(by: SimTime, maxEvents: number, wanted: Predicate | undefined): StopReason {
    const { world, watch, listeners, isComplete } = this.parts
    if (!watch.isWatching && wanted === undefined && !listeners.isUsed) {
      return world.runUntil(by, { maxEvents, isComplete })
    }
    const stops = () =>
      watch.isDue ||
      listeners.hasThrown ||
      (wanted !== undefined && (wanted.holds() || wanted.failed))
    if (wanted !== undefined) return world.runUntil(stops, { maxEvents, isComplete, by })
    // Quiet times are leapt over, but for what an expectation counts or a listener wants to see happen.
    const mayEnd = (kind: string) => watch.isAbout(kind) || listeners.wants(kind)
    return world.runUntil(stops, { maxEvents, isComplete, by, mayEnd })
  }
}

function checkTime(time: SimTime, now: SimTime): void {
  if (Number.isSafeInteger(time) && time >= now) return
  throwIssue({
    code: 'SIMULATION_BAD_TIME',
    message: `The time ${time} is no whole microsecond from now (${now}) on.`,
    hint: 'Give a time to come, such as seconds(40).',
  })
}

function refuseNested(): never {
  return throwIssue({
    code: 'SIMULATION_IS_RUNNING',
    message: 'A listener or a predicate is called while time passes, and cannot let it pass.',
    hint: 'Use `plan` there, or run a `fork()`.',
  })
}
