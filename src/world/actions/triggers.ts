import { NEVER, type SimTime } from '../../base/time.ts'
import type { DiskStepReached } from '../../sim/host/disk-steps.ts'
import type { DomainEvent } from '../../sim/host/event.ts'
import { isAppCall } from '../app-call.ts'
import { addressOf, type ScheduledStep } from '../config.ts'
import type { Core } from '../core.ts'
import { matchesPattern, type ObservedEvent, renameMachines } from '../pattern.ts'
import type { TraceRecord } from '../trace-record.ts'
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

/** The action of a trigger that has fired. It is due at once only if it halts a process. */
export interface FiredStep extends ScheduledStep {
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
  /** The recorded events of the latest microsecond that has any. */
  private latest: TraceRecord<DomainEvent>[]

  constructor(from?: Triggers) {
    this.armed = from?.armed ?? []
    this.fired = from?.fired ?? []
    this.latest = [...(from?.latest ?? [])]
  }

  /** Returns the triggers whose action has not run by `now`. */
  pendingAt(now: SimTime): readonly ArmedTrigger[] {
    return [...this.armed, ...this.fired.filter(({ dueAt = 0 }) => dueAt > now)]
  }

  /**
   * Arms a trigger, and returns its step if it fires at once. Like the window of an expectation, it
   * includes the earlier events of its first microsecond, except for the arming of triggers.
   */
  arm(core: Core, trigger: Trigger, aliases: RoleAliases): readonly FiredStep[] {
    const others = this.armed
    this.armed = [{ trigger, since: core.now, matched: 0 }]
    const steps = this.latest
      .filter((record) => record.t === core.now && !isArming(record as TraceRecord))
      .flatMap((record) => this.advance(core, record, aliases))
    this.armed = [...others, ...this.armed]
    return steps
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

  /** Returns whether this event would advance a trigger. */
  awaitsEvent(record: ObservedEvent, now: SimTime, aliases: RoleAliases): boolean {
    return this.armed.some((armed) => isAdvancedBy(armed, record, now, aliases))
  }

  /** Counts a recorded event, and returns the steps of the triggers that it fires. */
  observe(
    core: Core,
    record: TraceRecord<DomainEvent>,
    aliases: RoleAliases,
  ): readonly FiredStep[] {
    if (this.latest[0]?.t === record.t) this.latest.push(record)
    else this.latest = [record]
    return this.advance(core, record, aliases)
  }

  private advance(core: Core, record: ObservedEvent, aliases: RoleAliases): readonly FiredStep[] {
    if (!this.awaits(record.event.kind, core.now)) return NO_STEPS
    const steps: FiredStep[] = []
    this.armed = this.armed.flatMap((armed) => {
      if (!isAdvancedBy(armed, record, core.now, aliases)) return [armed]
      const { when, nth, afterUs, action } = armed.trigger
      const matched = armed.matched + 1
      if (matched < nth * when.length) return [{ ...armed, matched }]
      const { machine, event } = record
      const peer = String(
        'peerMachine' in event ? event.peerMachine : 'to' in event ? event.to : '',
      )
      const bound = bindEventHosts(core, action, machine ?? 'operator', peer)
      const halting = bound && afterUs === 0 ? toHaltingAction(bound, record, aliases) : undefined
      // Steps run before all other events of the same microsecond, so a queued action cannot run earlier
      // than the next microsecond.
      const at = halting ? core.now : core.now + Math.max(1, afterUs)
      this.fired = [...this.fired, { ...armed, matched, dueAt: at }]
      if (bound === undefined) return []
      // A test's own clients run on the operator's host, which cannot be paused or crashed, so skip
      // an action that would target that host.
      const isSpared = isAppCall(event) && 'machine' in bound && bound.machine === 'operator'
      if (!isSpared) steps.push({ at, action: halting ?? bound, trigger: armed.trigger })
      return []
    })
    return steps
  }
}

const NO_STEPS: readonly FiredStep[] = []

const isArming = ({ event }: TraceRecord): boolean =>
  event.kind === 'action.applied' && event.action.kind === 'trigger'

const expiryOf = ({ since, trigger, isCancelled }: ArmedTrigger): SimTime =>
  isCancelled ? -1 : since + (trigger.withinUs ?? NEVER)

const nextPattern = ({ trigger: { when }, matched }: ArmedTrigger) => when[matched % when.length]

function isAdvancedBy(
  armed: ArmedTrigger,
  record: ObservedEvent,
  now: SimTime,
  aliases: RoleAliases,
): boolean {
  const pattern = nextPattern(armed)
  if (now > expiryOf(armed) || pattern?.kind !== record.event.kind) return false
  return matchesPattern(
    renameMachines(pattern, (name) => aliases.machinesOf(name) ?? name),
    record,
  )
}

/**
 * Returns the action to apply if it stops a process at the disk step in `record`: a crash of that
 * machine, or a SIGKILL. A `kill` of etcd, which is the default, hits the program that took the step.
 */
function toHaltingAction(
  action: Action,
  { machine, event }: ObservedEvent,
  aliases: RoleAliases,
): Action | undefined {
  if (event.kind !== 'disk.step' || (action.kind !== 'crash' && action.kind !== 'kill'))
    return undefined
  const targets = aliases.machinesOf(action.machine) ?? [action.machine]
  if (!targets.some((target) => target === machine)) return undefined
  if (action.kind === 'crash') return action
  const { program } = event as DiskStepReached
  const isHit = action.signal === 'SIGKILL' && ['etcd', program].includes(action.program)
  return isHit ? { ...action, program } : undefined
}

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
