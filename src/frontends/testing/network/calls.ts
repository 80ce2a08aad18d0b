import type { Micros, SimTime } from '../../../base/time.ts'
import { matchesRequest } from '../../../sim/network/deliver.ts'
import type { Action } from '../../../world/runtime/action.ts'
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

/** Called when a request arrives, and when the first part of its response leaves. */
export type CallListener = (step: 'request' | 'response', call: Call) => void

type Tampering = Extract<Action, { readonly kind: 'tamper-response' }>

/**
 * Returns the fault's effect on a call's response: `lost`, a delay, or undefined if the fault does
 * not apply to the call.
 */
type ResponseFault = (call: Call) => 'lost' | Micros | undefined

/** Records the calls of applications, and applies the faults that affect single responses. */
export class Calls {
  /** The calls so far, in order of arrival. */
  readonly all: Call[] = []
  readonly listeners = new Set<CallListener>()
  /** Pending faults. Each is removed once it has affected one response. */
  readonly responseFaults = new Set<ResponseFault>()
  private readonly scheduler: Scheduler
  private readonly responded = new WeakSet<Call>()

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

  /**
   * Records that a server is sending a response or a chunk of one. Returns `lost` if a fault drops
   * the response, or else its delay.
   */
  respond(call: Call): 'lost' | Micros {
    let faultEffect: ReturnType<ResponseFault>
    for (const fault of this.responseFaults) {
      faultEffect = fault(call)
      if (faultEffect === undefined) continue
      this.responseFaults.delete(fault)
      break
    }
    if (faultEffect === 'lost' || this.responded.has(call)) return faultEffect ?? 0
    this.responded.add(call)
    for (const listener of this.listeners) listener('response', call)
    return faultEffect ?? 0
  }

  /**
   * Applies a `tamper-response` action to an application's calls. The simulation
   * cannot do so, because it sees each such request as coming from the server's own host.
   */
  private tamper({ from, method, path, nth, effect, durationUs = Infinity }: Tampering): void {
    const until = this.scheduler.now + durationUs
    let left = nth
    const listener: CallListener = (step, call) => {
      if (step !== 'request' || call.caller !== from) return
      if (call.at > until || !matchesRequest(call, { method, path })) return
      left -= 1
      if (left > 0) return
      this.listeners.delete(listener)
      const faultEffect = effect.kind === 'lost' ? 'lost' : effect.byUs
      this.responseFaults.add((other) => (other === call ? faultEffect : undefined))
    }
    this.listeners.add(listener)
  }
}
