import { NEVER, type SimTime } from '../../base/time.ts'
import { isAppCall } from '../app-call.ts'
import { addressOf, type ScheduledStep } from '../config.ts'
import type { Core } from '../core.ts'
import { matchesPattern, type ObservedEvent, renameMachines } from '../pattern.ts'
import type { Action, Trigger } from './action.ts'
import { isHarmful } from './action-properties.ts'
import { listHosts, type RoleAliases, renameHosts } from './role-aliases.ts'

/** In the action of a trigger, the name of the machine on which the triggering event occurred. */
export const EVENT_MACHINE = 'event-machine'

/** In the action of a trigger, the host in the field `to` or `peerMachine` of the event. */
export const EVENT_PEER = 'event-peer'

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
  readonly isCancelled?: boolean
}

/** The action of a trigger that has fired. */
interface FiredStep extends ScheduledStep {
  readonly trigger: Trigger
}

/** The triggers of a world. */
export class Triggers {
  /**
   * The triggers that are waiting for events or have expired, in the order in which they were armed. The array is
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

  /** Cancels the triggers of harmful actions, also those that have fired and wait for their delay. */
  cancelFaults(): void {
    const cancel = (one: ArmedTrigger) =>
      isHarmful(one.trigger.action) ? { ...one, isCancelled: true } : one
    this.armed = this.armed.map(cancel)
    this.fired = this.fired.map(cancel)
  }

  /** Returns true if an action is a trigger that was cancelled after it had fired. */
  isCancelled(origin: Action): boolean {
    return this.fired.some(({ trigger, isCancelled }) => isCancelled && trigger === origin)
  }

  /** Returns whether an event of this kind could advance a trigger. */
  awaits(kind: string, now: SimTime): boolean {
    return this.armed.some((armed) => now <= expiryOf(armed) && nextPattern(armed)?.kind === kind)
  }

  /** Counts a recorded event, and returns the steps of the triggers that it fires. */
  observe(core: Core, record: ObservedEvent, aliases: RoleAliases): readonly FiredStep[] {
    if (!this.awaits(record.event.kind, core.now)) return NO_STEPS
    const steps: FiredStep[] = []
    this.armed = this.armed.flatMap((armed) => {
      if (core.now > expiryOf(armed)) return [armed]
      const pattern = nextPattern(armed)
      if (pattern?.kind !== record.event.kind) return [armed]
      const withMachines = renameMachines(pattern, (name) => aliases.machinesOf(name) ?? name)
      if (!matchesPattern(withMachines, record)) return [armed]
      const { when, nth, afterUs, action } = armed.trigger
      const matched = armed.matched + 1
      if (matched < nth * when.length) return [{ ...armed, matched }]
      // Steps run before all other events of the same microsecond, so the action cannot run earlier
      // than the next microsecond.
      const at = core.now + Math.max(1, afterUs)
      this.fired = [...this.fired, { ...armed, matched, dueAt: at }]
      const { machine, event } = record
      const peer = String(
        'peerMachine' in event ? event.peerMachine : 'to' in event ? event.to : '',
      )
      const bound = bindEventHosts(core, action, machine ?? 'operator', peer)
      if (bound === undefined) return []
      // A test's own clients run on the operator's host, which cannot be paused or crashed, so skip
      // an action that would target that host.
      const isSpared = isAppCall(event) && 'machine' in bound && bound.machine === 'operator'
      if (!isSpared) steps.push({ at, action: bound, trigger: armed.trigger })
      return []
    })
    return steps
  }
}

const NO_STEPS: readonly FiredStep[] = []

const expiryOf = ({ since, trigger, isCancelled }: ArmedTrigger): SimTime =>
  isCancelled ? -1 : since + (trigger.withinUs ?? NEVER)

const nextPattern = ({ trigger: { when }, matched }: ArmedTrigger) => when[matched % when.length]

/**
 * Replaces `event-machine` and `event-peer` in an action. Returns undefined if the action uses
 * `event-peer` and `peer` is not a known host.
 */
export function bindEventHosts(
  core: Core,
  action: Action,
  machine: string,
  peer: string,
): Action | undefined {
  if (!core.hostNumbers.has(peer) && listHosts(action).includes(EVENT_PEER)) return undefined
  return renameHosts(action, (alias) => {
    if (alias !== EVENT_MACHINE && alias !== EVENT_PEER) return undefined
    const { name, config } = core.machineByName(alias === EVENT_MACHINE ? machine : peer)
    return { name, ip: config === null ? name : addressOf(config) }
  })
}

/** Returns the action that a trigger applies, or the action itself if it is not a trigger. */
export const withoutTrigger = (action: Action): Action =>
  action.kind === 'trigger' ? action.action : action
