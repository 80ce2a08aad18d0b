import type { SimTime } from '../../base/time.ts'

/** Something that is to be done at a time. */
export interface Sleeper {
  readonly at: SimTime
  readonly machine: string
  readonly wake: () => void
}

/** What waits for its time, by time, then by age. */
export class Sleepers {
  private readonly list: Sleeper[] = []

  /** Adds one behind all others of its time. */
  add(sleeper: Sleeper): void {
    let [low, high] = [0, this.list.length]
    while (low < high) {
      const middle = (low + high) >> 1
      if ((this.list[middle]?.at ?? 0) <= sleeper.at) low = middle + 1
      else high = middle
    }
    this.list.splice(low, 0, sleeper)
  }

  /** Takes one out; false when it was not there any more. */
  drop(sleeper: Sleeper): boolean {
    const place = this.list.indexOf(sleeper)
    if (place >= 0) this.list.splice(place, 1)
    return place >= 0
  }

  /** The next one on a machine that does not stand still. */
  first(isStill: (machine: string) => boolean): Sleeper | undefined {
    return this.list.find(({ machine }) => !isStill(machine))
  }
}
