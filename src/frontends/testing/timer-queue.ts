import type { SimTime } from '../../base/time.ts'

export interface PendingTimer {
  readonly at: SimTime
  readonly machine: string
  readonly fire: () => void
}

/** Pending timers, sorted by due time and then by insertion order. */
export class TimerQueue {
  private readonly list: PendingTimer[] = []

  add(timer: PendingTimer): void {
    let [low, high] = [0, this.list.length]
    while (low < high) {
      const middle = (low + high) >> 1
      if ((this.list[middle]?.at ?? 0) <= timer.at) low = middle + 1
      else high = middle
    }
    this.list.splice(low, 0, timer)
  }

  /** Returns false if the timer was not in the queue. */
  remove(timer: PendingTimer): boolean {
    const index = this.list.indexOf(timer)
    if (index >= 0) this.list.splice(index, 1)
    return index >= 0
  }

  /** Returns the earliest timer on a machine that is not paused. */
  first(isPaused: (machine: string) => boolean): PendingTimer | undefined {
    return this.list.find(({ machine }) => !isPaused(machine))
  }
}
