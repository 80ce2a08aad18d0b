import type { Action } from '../../world/runtime/action.ts'
import type { TraceEvent } from '../../world/trace/event.ts'
import type { Door } from './ports.ts'
import type { Session } from './session.ts'

/** One outside request that is in the world. */
export interface OutsideRequest {
  readonly id: string
  /** It waits for a change: no answer is to be expected. */
  readonly isWait: boolean
  /** What has been heard: nothing, the head of an answer, or all there will ever be. */
  heard: 'nothing' | 'head' | 'all'
  /** Resets its connection: the world it was in is gone. */
  readonly cutOff: () => void
}

/** Takes part in what becomes of outside requests. */
export interface Bridging {
  readonly session: Session
  /** Virtual time that belongs to this moment has passed before a request enters, or more of one. */
  readonly catchUp: (what: 'new' | 'more') => void
  /** The request has been planned, or more of it. */
  readonly entered: (request: OutsideRequest) => void
  /** Its answer is over. */
  readonly left: (request: OutsideRequest) => void
}

type Relayed = Extract<Action, { readonly kind: 'relay' }>

/** A request as it enters the world. */
export interface Entering {
  readonly isWait: boolean
  readonly asked: Pick<Relayed, 'method' | 'path' | 'headers' | 'body' | 'isOpen'>
  /** Hears the events of its answer, and tells how much of it that was. */
  readonly hear: (event: TraceEvent) => OutsideRequest['heard']
  /** Resets its connection. */
  readonly reset: () => void
}

/** Brings a request into the world. */
export function enter(
  { session, entered, left }: Bridging,
  { address, port }: Door,
  { isWait, asked, hear, reset }: Entering,
): OutsideRequest {
  const id = session.nextId()
  const cutOff = (): void => {
    outside.heard = 'all'
    reset()
  }
  const outside: OutsideRequest = { id, isWait, heard: 'nothing', cutOff }
  session.hear(id, ({ event }) => {
    try {
      outside.heard = hear(event)
    } catch {
      // Node does not write every head that a simulated server can answer.
      outside.cutOff()
    }
    if (outside.heard !== 'all') return
    session.forget(id)
    left(outside)
  })
  const to = { host: address, port }
  session.act({ kind: 'relay', id, via: 'operator', to, ...asked })
  entered(outside)
  return outside
}

/** The client of a request went away; nothing happens when it has its answer. */
export function leave({ session, entered }: Bridging, outside: OutsideRequest): void {
  if (outside.heard === 'all') return
  outside.heard = 'all'
  session.forget(outside.id)
  session.act({ kind: 'hang-up', id: outside.id })
  entered(outside)
}
