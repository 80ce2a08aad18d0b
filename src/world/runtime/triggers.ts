import { NEVER, type SimTime } from '../../base/time.ts'
import type { Action, Trigger } from './action.ts'
import { addressOf, type ScheduledStep } from './config.ts'
import type { Core } from './core.ts'
import { matchesPattern, type ObservedEvent } from './pattern.ts'
import { renameHosts } from './role-aliases.ts'

/** In the action of a trigger, the name of the machine on which the triggering event occurred. */
export const EVENT_MACHINE = 'event-machine'

/** A trigger that is waiting for events, or for the delay after them. */
export interface ArmedTrigger {
  /** The events to wait for, and the action to run after them. */
  readonly trigger: Trigger
  /** The time at which the trigger was armed. */
  readonly since: SimTime
  /** The number of events that have matched so far. */
  readonly matched: number
  /** The time at which the trigger's action runs. Set once all of its events have occurred. */
  readonly dueAt?: SimTime
}

/** The triggers of a world. */
export class Triggers {
  /**
   * The triggers that are waiting for events, in the order in which they were armed. The array is
   * replaced on each change, so forks can share it.
   */
  private armed: readonly ArmedTrigger[]
  /** The triggers that have fired. Their actions may still be waiting for `afterUs` to pass. */
  private fired: readonly ArmedTrigger[]

  constructor(from?: Triggers) {
    this.armed = from?.armed ?? []
    this.fired = from?.fired ?? []
  }

  /** Returns the triggers whose action has not run by `now`. */
  pendingAt(now: SimTime): readonly ArmedTrigger[] {
    return [...this.armed, ...this.fired.filter(({ dueAt = 0 }) => dueAt > now)]
  }

  arm(trigger: Trigger, since: SimTime): void {
    this.armed = [...this.armed, { trigger, since, matched: 0 }]
  }

  /** Returns whether an event of this kind could advance a trigger. */
  awaits(kind: string, now: SimTime): boolean {
    return this.armed.some((armed) => now <= expiryOf(armed) && nextPattern(armed)?.kind === kind)
  }

  /** Counts a recorded event, and returns the steps of the triggers that it fires. */
  observe(core: Core, record: ObservedEvent): readonly ScheduledStep[] {
    if (!this.awaits(record.event.kind, core.now)) return NO_STEPS
    const steps: ScheduledStep[] = []
    this.armed = this.armed.flatMap((armed) => {
      if (core.now > expiryOf(armed)) return []
      const pattern = nextPattern(armed)
      if (pattern === undefined || !matchesPattern(pattern, record)) return [armed]
      const { when, nth, afterUs, action } = armed.trigger
      const matched = armed.matched + 1
      if (matched < nth * when.length) return [{ ...armed, matched }]
      // Steps run before all other events of the same microsecond, so the action cannot run earlier
      // than the next microsecond.
      const at = core.now + Math.max(1, afterUs)
      this.fired = [...this.fired, { ...armed, matched, dueAt: at }]
      steps.push({ at, action: bindEventMachine(core, action, record.machine ?? 'operator') })
      return []
    })
    return steps
  }
}

const NO_STEPS: readonly ScheduledStep[] = []

const expiryOf = ({ since, trigger }: ArmedTrigger): SimTime => since + (trigger.withinUs ?? NEVER)

const nextPattern = ({ trigger: { when }, matched }: ArmedTrigger) => when[matched % when.length]

/** Replaces `event-machine` in an action. */
export function bindEventMachine(core: Core, action: Action, name: string): Action {
  const { config } = core.machineByName(name)
  const host = { name, ip: config === null ? name : addressOf(config) }
  return renameHosts(action, (candidate) => (candidate === EVENT_MACHINE ? host : undefined))
}

/** Returns the action that a trigger applies, or the action itself if it is not a trigger. */
export const withoutTrigger = (action: Action): Action =>
  action.kind === 'trigger' ? action.action : action
