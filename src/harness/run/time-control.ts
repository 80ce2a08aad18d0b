import { throwIssue } from '../../base/errors.ts'
import type { SimTime } from '../../base/time.ts'
import type { StopReason } from '../../sim/kernel/run-loop.ts'
import type { Action } from '../../world/runtime/action.ts'
import type { World } from '../../world/runtime/world.ts'
import type { RunEvents } from '../../world/trace/emitter.ts'
import type { ExpectationMonitor } from './expectation-monitor.ts'
import type { Recording } from './recording.ts'
import type { RunView } from './run-view.ts'

export interface TimeControlParts {
  readonly world: World
  readonly monitor: ExpectationMonitor
  readonly listeners: RunEvents
  readonly recording: Recording
  /** The view against which expectations are evaluated. */
  readonly view: RunView
  /**
   * If true, idle periods are simulated instead of fast-forwarded, because every packet is
   * retained.
   */
  readonly isComplete: boolean
}

/** Limits for one `runUntil` call. */
export interface RunUntilLimits {
  readonly maxEvents: number
  /** Deadline when running until a predicate holds. */
  readonly by: SimTime
  /** True if only an event listener can make the predicate true, so idle periods may be skipped. */
  readonly isEventDriven?: boolean
}

/**
 * Advances virtual time and decides when external actions run.
 *
 * A scenario step runs before all other events of its microsecond. An action requested partway
 * through a microsecond therefore waits for the next one, so that it can be replayed as a step with
 * the same history.
 */
export class TimeControl {
  private readonly parts: TimeControlParts
  /**
   * The time that the caller last ran to. The clock can be ahead of it, since `apply` advances by a
   * microsecond.
   */
  private requestedTime: SimTime
  /**
   * The time and event count after the last action. More actions can share that time until another
   * event runs.
   */
  private lastAction: { readonly at: SimTime; readonly events: number }
  private isRunning = false

  constructor(parts: TimeControlParts, from?: TimeControl) {
    this.parts = parts
    this.requestedTime = from?.requestedTime ?? 0
    this.lastAction = from?.lastAction ?? { at: 0, events: 0 }
  }

  /** See `Simulation.runUntil`. */
  runUntil(until: SimTime | (() => boolean), limits: RunUntilLimits): StopReason {
    if (typeof until === 'number') validateTime(until, this.requestedTime)
    if (this.isRunning) throwReentrantRun()
    const { world } = this.parts
    try {
      return this.run(typeof until === 'number' ? Math.max(until, world.now) : until, limits)
    } finally {
      this.requestedTime = typeof until === 'number' ? Math.min(until, world.now) : world.now
    }
  }

  /** See `Simulation.apply`. */
  apply(action: Action): void {
    const { world } = this.parts
    const at = this.nextActionAt
    const stepIndex = this.add(at, action)
    if (this.isRunning) return
    this.run(() => !world.isScheduled(stepIndex), { by: at, maxEvents: Number.MAX_SAFE_INTEGER })
    this.lastAction = { at: world.now, events: world.eventCount }
  }

  /** See `Simulation.schedule`. */
  schedule(at: SimTime, action: Action): void {
    validateTime(at, this.requestedTime)
    this.add(Math.max(at, this.nextActionAt), action)
  }

  private get nextActionAt(): SimTime {
    const { now, eventCount } = this.parts.world
    return this.lastAction.at === now && this.lastAction.events === eventCount ? now : now + 1
  }

  private add(at: SimTime, action: Action): number {
    const stepIndex = this.parts.world.schedule(at, action)
    this.parts.recording.add({ at, action })
    return stepIndex
  }

  private run(until: SimTime | (() => boolean), limits: RunUntilLimits): StopReason {
    const { maxEvents, by, isEventDriven = false } = limits
    const { world, monitor, listeners, view } = this.parts
    const last = typeof until === 'number' ? until : Math.max(world.now, by)
    const predicate = typeof until === 'number' ? undefined : new Predicate(until, isEventDriven)
    const { eventCount: before, executedEventCount: executed } = world
    const maxExecuted = executed + maxEvents
    this.isRunning = true
    try {
      for (;;) {
        const checkAt = monitor.nextCheckAt(world.now)
        const next = checkAt === undefined ? last : Math.min(checkAt, last)
        const end = this.runSegment(next, maxExecuted - world.executedEventCount, predicate)
        listeners.rethrow()
        predicate?.rethrow()
        const events = world.eventCount - before
        const isOver = end.kind === 'time-reached' || end.kind === 'idle'
        monitor.evaluate(end.at, view, isOver)
        if (end.kind === 'max-events' || (isOver && end.at >= last)) {
          return { kind: end.kind, at: end.at, events }
        }
        if (predicate?.holds() === true) return { kind: 'condition-met', at: end.at, events }
        predicate?.rethrow()
      }
    } finally {
      this.isRunning = false
    }
  }

  /**
   * Runs until `by`, or until an expectation needs evaluating, the predicate holds or a listener
   * throws.
   */
  private runSegment(by: SimTime, maxEvents: number, predicate: Predicate | undefined): StopReason {
    const { world, monitor, listeners, isComplete } = this.parts
    if (!monitor.needsEveryEvent && predicate === undefined && !listeners.isUsed) {
      return world.runUntil(by, { maxEvents, isComplete })
    }
    const stops = () =>
      monitor.isDue ||
      listeners.hasThrown ||
      (predicate !== undefined && (predicate.holds() || predicate.failed))
    if (predicate?.isEventDriven === false)
      return world.runUntil(stops, { maxEvents, isComplete, by })
    // Idle periods are fast-forwarded unless they contain events that an expectation or a listener
    // needs.
    const mayEnd = (kind: string) => monitor.countsKind(kind) || listeners.hasListener(kind)
    return world.runUntil(stops, { maxEvents, isComplete, by, mayEnd })
  }
}

function validateTime(time: SimTime, now: SimTime): void {
  if (Number.isSafeInteger(time) && time >= now) return
  throwIssue({
    code: 'SIMULATION_BAD_TIME',
    message: `Invalid time ${time}: expected integer microseconds, no earlier than now (${now}).`,
    hint: 'Use a future time, such as seconds(40).',
  })
}

function throwReentrantRun(): never {
  return throwIssue({
    code: 'SIMULATION_IS_RUNNING',
    message: 'Cannot advance time from inside a listener or predicate.',
    hint: 'Use `schedule` instead, or run a `fork()`.',
  })
}

/**
 * Wraps a user's predicate and defers its exception, so that the run loop never stops in the middle
 * of an event.
 */
class Predicate {
  /** True if only an event listener can make the predicate true. See `SimulationLimits`. */
  readonly isEventDriven: boolean
  private readonly predicate: () => boolean
  private thrown: { readonly value: unknown } | undefined

  constructor(predicate: () => boolean, isEventDriven: boolean) {
    this.isEventDriven = isEventDriven
    this.predicate = predicate
  }

  /** True if the predicate has thrown. */
  get failed(): boolean {
    return this.thrown !== undefined
  }

  /** Calls the predicate. Returns false if it throws. */
  holds(): boolean {
    try {
      return this.predicate()
    } catch (value) {
      this.thrown = { value }
      return false
    }
  }

  /** Throws the deferred exception, if any. */
  rethrow(): void {
    if (this.thrown !== undefined) throw this.thrown.value
  }
}
