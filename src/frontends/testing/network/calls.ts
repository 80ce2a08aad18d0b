import { throwIssue } from '../../../base/errors.ts'
import type { Micros, SimTime } from '../../../base/time.ts'
import { matchesRequest } from '../../../sim/network/deliver.ts'
import type { Action } from '../../../world/runtime/action.ts'
import { type AppCallEvent, isAppCall } from '../../../world/runtime/app-call.ts'
import { type EventPattern, formatPattern, matchesPattern } from '../../../world/runtime/pattern.ts'
import type { Scheduler } from '../runtime/scheduler.ts'

/** An application's request that has reached its server. */
export interface Call {
  readonly caller: string
  readonly callee: string
  /** The HTTP method, or an empty string if the protocol is not HTTP. */
  readonly method: string
  /**
   * The request path, such as `/etcdserverpb.KV/Put`, or an empty string if the protocol is not
   * HTTP.
   */
  readonly path: string
  /** True for a watch or another stream. */
  readonly isStream: boolean
  readonly at: SimTime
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
  /**
   * The `when` patterns of the steps that wait for a call and have no `within`. Each must match
   * some call of the run.
   */
  private readonly required: EventPattern[] = []

  constructor(scheduler: Scheduler) {
    this.scheduler = scheduler
    scheduler.on('action.applied', ({ event: { action } }) => {
      if (action.kind !== 'trigger' || action.withinUs !== undefined) return
      this.required.push(...action.when.filter((pattern) => isAppCall(pattern)))
    })
  }

  request(fields: Omit<Call, 'at'>): Call {
    const call = { ...fields, at: this.scheduler.now }
    this.all.push(call)
    for (const tampering of this.tamperings) {
      const { fault } = tampering
      if (fault.from !== call.caller || !matchesRequest(call, fault)) continue
      tampering.remaining -= 1
      this.scheduler.lagging.effects.countFor(fault, 1)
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
    if (effect?.kind === 'lost') return 'lost'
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

  /** @throws {SimError} TESTING_UNUSED_TRIGGER if a step's `when` matches none of the run's calls. */
  requireTriggersMatched(): void {
    const matches = (pattern: EventPattern, call: Call) =>
      isAppCall(pattern) &&
      matchesPattern(pattern, { machine: call.caller, event: toEvent(pattern.kind, call) })
    // Also accept the event of an `app-call` step, which takes the place of a real call in the
    // recording of a test.
    const matchesStep = (pattern: EventPattern) =>
      [...this.scheduler.lagging.eventsOfKind(new Set([pattern.kind]))].some((record) =>
        matchesPattern(pattern, record),
      )
    const unused = this.required.find(
      (pattern) => !this.all.some((call) => matches(pattern, call)) && !matchesStep(pattern),
    )
    if (unused === undefined) return
    const paths = [...new Set(this.all.map(({ path }) => path))].slice(0, MAX_LISTED_PATHS)
    throwIssue({
      code: 'TESTING_UNUSED_TRIGGER',
      message: `A step never ran, because no call matched ${formatPattern(unused)}.`,
      hint: `Match a part of a path, as in path: { contains: 'Put' }. The test called: ${paths.join(', ') || 'nothing'}.`,
    })
  }

  /**
   * Records a call's event in the simulation. Recording is slow, so it is skipped unless a step is
   * waiting for such an event.
   */
  private report(kind: AppCallEvent['kind'], call: Call): void {
    const { armedTriggers } = this.scheduler.lagging
    if (!armedTriggers.some(({ trigger }) => trigger.when.some((one) => one.kind === kind))) return
    this.scheduler.apply({ kind: 'app-call', from: call.caller, event: toEvent(kind, call) })
  }
}

function toEvent(
  kind: AppCallEvent['kind'],
  { callee, method, path, isStream }: Call,
): AppCallEvent {
  return { kind, to: callee, method, path, type: isStream ? 'stream' : 'unary' }
}
