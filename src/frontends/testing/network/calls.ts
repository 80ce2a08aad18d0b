import type { Micros, SimTime } from '../../../base/time.ts'
import { matchesRequestPath } from '../../../sim/network/deliver.ts'
import type { Action } from '../../../world/runtime/action.ts'
import type { Scheduler } from '../runtime/scheduler.ts'

/** A request of an application that has reached its server. */
export interface Call {
  readonly caller: string
  readonly callee: string
  /** The HTTP method, or an empty string for another protocol. */
  readonly method: string
  /** Such as `/etcdserverpb.KV/Put`, or an empty string for another protocol. */
  readonly path: string
  /** True for a watch or another stream. */
  readonly isStream: boolean
  readonly at: SimTime
}

/** Called when a request arrives, and when the first part of its response leaves. */
export type CallListener = (step: 'request' | 'response', call: Call) => void

type Tampering = Extract<Action, { readonly kind: 'tamper-response' }>

/** Decides the fate of a response: `lost`, a delay, or undefined if the fault does not apply. */
type ResponseFault = (call: Call) => 'lost' | Micros | undefined

/** Records the calls of applications, and applies the faults that affect single responses. */
export class Calls {
  /** In order of arrival. */
  readonly all: Call[] = []
  readonly listeners = new Set<CallListener>()
  /** Each applies to one response. */
  readonly responseFaults = new Set<ResponseFault>()
  private readonly scheduler: Scheduler
  private readonly answered = new WeakSet<Call>()

  constructor(scheduler: Scheduler) {
    this.scheduler = scheduler
    scheduler.on('action.applied', ({ event: { action } }) => {
      if (action.kind === 'tamper-response') this.tamper(action)
    })
  }

  request(fields: Omit<Call, 'at'>): Call {
    const call = { ...fields, at: this.scheduler.now }
    this.all.push(call)
    for (const listener of this.listeners) listener('request', call)
    return call
  }

  /** Reports that a server sends a response or a part of it. Returns `lost` or its delay. */
  respond(call: Call): 'lost' | Micros {
    let fate: ReturnType<ResponseFault>
    for (const fault of this.responseFaults) {
      fate = fault(call)
      if (fate === undefined) continue
      this.responseFaults.delete(fault)
      break
    }
    if (fate === 'lost' || this.answered.has(call)) return fate ?? 0
    this.answered.add(call)
    for (const listener of this.listeners) listener('response', call)
    return fate ?? 0
  }

  /**
   * The simulation sees an application's request come from the server's own host, so it applies a
   * `tamper-response` action only if that is the caller's host too.
   */
  private tamper({ from, method, path, nth, effect, durationUs = Infinity }: Tampering): void {
    const until = this.scheduler.now + durationUs
    let left = nth
    const listener: CallListener = (step, call) => {
      if (step !== 'request' || call.caller !== from || call.callee === from) return
      if (call.at > until || call.method !== method || !matchesRequestPath(call.path, path)) return
      left -= 1
      if (left > 0) return
      this.listeners.delete(listener)
      const fate = effect.kind === 'lost' ? 'lost' : effect.byUs
      this.responseFaults.add((answered) => (answered === call ? fate : undefined))
    }
    this.listeners.add(listener)
  }
}
