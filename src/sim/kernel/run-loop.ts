import { throwIfInterrupted } from '../../base/interruption.ts'
import type { SimTime } from '../../base/time.ts'
import { unreachable } from '../../base/unreachable.ts'

const EVENTS_PER_INTERRUPT_CHECK = 256

/**
 * The result of one step: an event was `handled`, a stop event was reached (`stopped`), or no event
 * is pending (`idle`).
 */
export type StepResult = 'handled' | 'stopped' | 'idle'

/** A world that handles one event per `step`. */
export interface Steppable {
  readonly now: SimTime
  step(): StepResult
}

/** Bounds a run that would otherwise not end. */
export interface RunLimits {
  /** Maximum number of events to handle; at least 0. */
  readonly maxEvents: number
}

/**
 * Why a run stopped, at what virtual time, and how many events it handled (excluding the stop
 * event).
 */
export interface StopReason {
  readonly kind: 'time-reached' | 'condition-met' | 'idle' | 'max-events'
  /** Virtual time, in microseconds since the start of the run. */
  readonly at: SimTime
  /** The number of events handled, excluding the stop event. */
  readonly events: number
}

/**
 * Steps a world until it reaches a stop event, has no pending events, satisfies `until` or has
 * handled `maxEvents` events.
 *
 * To stop at a given time, the caller schedules a stop event. After `condition-met` or `max-events`
 * that event is still pending, and the caller must cancel it.
 *
 * @param until Evaluated before the first event and after each one.
 */
export function runLoop(world: Steppable, limits: RunLimits, until?: () => boolean): StopReason {
  let events = 0
  if (until?.() === true) return { kind: 'condition-met', at: world.now, events }
  while (events < limits.maxEvents) {
    if (events % EVENTS_PER_INTERRUPT_CHECK === 0) throwIfInterrupted()
    const result = world.step()
    switch (result) {
      case 'handled':
        events += 1
        if (until?.() === true) return { kind: 'condition-met', at: world.now, events }
        break
      case 'stopped':
        return { kind: 'time-reached', at: world.now, events }
      case 'idle':
        return { kind: 'idle', at: world.now, events }
      default:
        return unreachable(result)
    }
  }
  return { kind: 'max-events', at: world.now, events }
}
