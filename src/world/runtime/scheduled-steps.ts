import { NEVER, type SimTime } from '../../base/time.ts'
import { InFlight } from '../../sim/network/in-flight.ts'
import type { Action } from './action.ts'

interface Planned {
  readonly at: SimTime
  readonly does: Action
}

/** Steps that are still to come, by their place in the order of planning. */
export class Plan {
  private readonly waiting: InFlight<Planned>
  private added: number

  constructor(from?: Plan) {
    this.waiting = from?.waiting.clone() ?? new InFlight()
    this.added = from?.added ?? 0
  }

  /** Adds a step; gives its place. */
  add(at: SimTime, does: Action): number {
    const place = this.added
    this.added += 1
    this.waiting.set(place, { at, does })
    return place
  }

  /** Takes a step out that is due. */
  take(place: number): Action | undefined {
    const planned = this.waiting.get(place)
    this.waiting.delete(place)
    return planned?.does
  }

  /** Whether the step of this place is still to come. */
  has(place: number): boolean {
    return this.waiting.has(place)
  }

  /** How many are still to come. */
  get size(): number {
    return this.waiting.size
  }

  /** When the next one is due. */
  get nextAt(): SimTime {
    let next: SimTime = NEVER
    for (const { at } of this.waiting.all()) next = Math.min(next, at)
    return next
  }
}
