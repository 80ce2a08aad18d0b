import type { Micros } from '../../../base/time.ts'
import type { ClientCall } from '../../../search/faults/profile.ts'
import { matchesRequest } from '../../../sim/network/deliver.ts'
import type { Action } from '../../../world/actions/action.ts'
import { type AppCallEvent, isAppCall } from '../../../world/app-call.ts'
import { formatPattern } from '../../../world/pattern.ts'
import type { Scheduler } from '../runtime/scheduler.ts'

/** An application's request that has reached its server, which is on the host `callee`. */
export interface Call extends ClientCall {
  readonly callee: string
}

type Tampering = Extract<Action, { readonly kind: 'tamper-response' }>

const MAX_LISTED_PATHS = 10

/**
 * Records the calls of applications, reports them to the steps that wait for one, and applies the
 * faults that affect single responses.
 */
export class Calls {
  /** The calls so far, in order of arrival. */
  readonly all: Call[] = []
  private readonly scheduler: Scheduler
  /** The active response faults, each with the number of matching requests still to arrive. */
  private readonly tamperings = new Set<{ readonly fault: Tampering; remaining: number }>()
  private readonly responseEffects = new WeakMap<Call, Tampering['effect']>()
  private readonly responded = new WeakSet<Call>()

  constructor(scheduler: Scheduler) {
    this.scheduler = scheduler
  }

  request(fields: Omit<Call, 'at'>): Call {
    const call = { ...fields, at: this.scheduler.now }
    this.all.push(call)
    for (const tampering of this.tamperings) {
      const { fault } = tampering
      if (fault.from !== call.caller || !matchesRequest(call, fault)) continue
      tampering.remaining -= 1
      this.scheduler.lagging.world.effects.countFor(fault, 1)
      if (tampering.remaining === 0) this.responseEffects.set(call, fault.effect)
    }
    this.report('app.requested', call)
    return call
  }

  /**
   * Records that a server is sending a response or a chunk of one. Returns `lost` if a fault drops
   * the response, or else its delay.
   */
  respond(call: Call): 'lost' | Micros {
    if (this.responded.has(call)) return 0
    this.responded.add(call)
    const effect = this.responseEffects.get(call)
    if (effect?.kind === 'lost') {
      call.isLost = true
      return 'lost'
    }
    this.report('app.responded', call)
    return effect?.byUs ?? 0
  }

  /**
   * Applies a `tamper-response` action to the calls of applications, which the simulation cannot
   * do: it sees each call as coming from the server's own host. Returns a function that ends the
   * fault.
   */
  tamper(fault: Tampering): () => void {
    const tampering = { fault, remaining: fault.nth }
    this.tamperings.add(tampering)
    return () => this.tamperings.delete(tampering)
  }

  /** @throws {Error} If a step without `allow-failure` waited for a call that never came. */
  requireTriggersFired(): void {
    const { steps } = this.scheduler.lagging
    const { armedTriggers } = this.scheduler.lagging.world
    const unfired = armedTriggers.find(
      (armed) =>
        armed.dueAt === undefined &&
        armed.trigger.when.some(isAppCall) &&
        steps.some((step) => step.check !== undefined && step.actions.includes(armed.trigger)),
    )
    if (unfired === undefined) return
    const { matched, trigger } = unfired
    const count =
      matched === 0 ? 'no call' : `only ${matched} of ${trigger.nth * trigger.when.length} calls`
    const paths = [...new Set(this.all.map(({ path }) => path))].slice(0, MAX_LISTED_PATHS)
    throw new Error(
      `A step never ran, because ${count} matched ${trigger.when.map(formatPattern).join(', then ')}. Match a part of a path, as in path: { contains: 'Put' }. The test called: ${paths.join(', ') || 'nothing'}.`,
    )
  }

  /** Recording a call's event is slow, so it is only published unless a step is waiting for it. */
  private report(kind: AppCallEvent['kind'], call: Call): void {
    const { scheduler } = this
    const { armedTriggers } = scheduler.lagging.world
    if (armedTriggers.some(({ trigger }) => trigger.when.some((one) => one.kind === kind)))
      scheduler.apply({ kind: 'app-call', from: call.caller, event: toEvent(kind, call) })
    else if (scheduler.lagging.observes(kind))
      scheduler.simulation.publish(call.caller, toEvent(kind, call))
  }
}

function toEvent(
  kind: AppCallEvent['kind'],
  { callee, method, path, isStream }: Call,
): AppCallEvent {
  return { kind, to: callee, method, path, type: isStream ? 'stream' : 'unary' }
}
