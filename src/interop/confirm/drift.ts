// Recognizes differences that `confirm` itself has caused.
//
// The replay delays its steps while it waits for real etcd, but real time keeps running: a TTL ends
// earlier against the steps, and a fault lasts longer. The replay also moves the leadership, which
// restarts every lease.

import { type Micros, NEVER, type SimTime, seconds } from '../../base/time.ts'
import { listActiveMembers } from '../../harness/engine/run-view.ts'
import type { Simulation } from '../../harness/engine/simulation.ts'
import { monotonicAt, wallClockAt } from '../../sim/kernel/clock.ts'

/** A TTL of the simulated run, from its start or renewal to its next renewal or its end. */
export interface Countdown {
  /** When the planner first saw it. */
  readonly from: SimTime
  readonly deadline: SimTime
  /** When the planner first missed it; `NEVER` if it still runs at the end. */
  until: SimTime
  /** For a lease, the time that a new leader gives it. */
  readonly restartUs: Micros | undefined
}

/** A fault of the simulated run, or the time between two etcd processes of a machine. */
export interface Outage {
  readonly label: string
  readonly from: SimTime
  /** `NEVER` if it lasts to the end. */
  until: SimTime
}

/**
 * If the replay's waits make a real outage this much longer than the simulated one, it can span
 * another election timeout or retry, and so change the outcome.
 */
const MIN_STRETCH_US = seconds(1)

/** Something that the replay has done, and the simulated run has not. */
export type Intervention = { readonly at: SimTime } & (
  | { readonly kind: 'delay'; readonly lengthUs: Micros }
  | { readonly kind: 'move-leader' }
)

/** Collects the countdowns of a simulated run. */
export class Countdowns {
  readonly all: Countdown[] = []
  /** By name and deadline. */
  private running = new Map<string, Countdown>()

  /** Reads the TTLs of all members. Call it at the time of each operation of the plan. */
  sample(simulation: Simulation): void {
    const { now, world } = simulation
    const running = new Map<string, Countdown>()
    for (const { machine, view } of listActiveMembers(simulation)) {
      const clock = world.clockOf(machine)
      for (const ttl of view.ttls?.() ?? []) {
        const isLease = ttl.kind === 'lease'
        const clockUs = isLease
          ? monotonicAt(clock, now)
          : wallClockAt(clock, now, world.worldConfig.startUs)
        const deadline = now + ttl.deadlineUs - clockUs
        const key = `${ttl.kind} ${ttl.name} ${deadline}`
        const restartUs = isLease ? ttl.restartUs : undefined
        const known = this.running.get(key) ?? running.get(key)
        const countdown = known ?? { from: now, deadline, until: NEVER, restartUs }
        if (known === undefined) this.all.push(countdown)
        running.set(key, countdown)
      }
    }
    for (const [key, countdown] of this.running) if (!running.has(key)) countdown.until = now
    this.running = running
  }
}

/** The deadline of one TTL in the simulated and in the real run, both in the time of the plan. */
export interface Deadlines {
  readonly simulated: SimTime
  readonly real: SimTime
}

/** Returns the deadlines of the TTLs that exist at a time in either run. */
export function listDeadlines(
  countdowns: readonly Countdown[],
  interventions: readonly Intervention[],
  at: SimTime,
): readonly Deadlines[] {
  return countdowns.flatMap(({ from, until, deadline, restartUs }) => {
    // A renewal or a removal ends a countdown in both runs.
    if (at < from || (until <= at && until < deadline)) return []
    let real = deadline
    for (const one of interventions) {
      if (one.at < from || one.at > at || one.at >= real) continue
      if (one.kind === 'delay') real -= one.lengthUs
      else if (restartUs !== undefined) real = one.at + restartUs
    }
    return at < Math.max(until, real) ? { simulated: deadline, real } : []
  })
}

/** Returns the first outage that has ended by a time, and that the replay has made notably longer. */
export function findStretchedOutage(
  outages: readonly Outage[],
  interventions: readonly Intervention[],
  at: SimTime,
): (Outage & { readonly stretchUs: Micros }) | undefined {
  const delays = interventions.filter((one) => one.kind === 'delay')
  return outages
    .filter(({ until }) => until <= at)
    .map((outage) => {
      const during = delays.filter((one) => outage.from < one.at && one.at <= outage.until)
      return { ...outage, stretchUs: during.reduce((sum, { lengthUs }) => sum + lengthUs, 0) }
    })
    .find(({ stretchUs }) => stretchUs >= MIN_STRETCH_US)
}
