// Places faults between two writes to a data directory, for the random strategy and for every step.

import type { Random } from '../../base/random.ts'
import { type Micros, ms } from '../../base/time.ts'
import type { TakenDiskStep } from '../../sim/host/disk-steps.ts'
import type { Start, selectPeriod } from '../faults/space.ts'

/** Starts a fault at one of the baseline's disk steps. @param armedAt When it begins to wait. */
export function waitForDiskStep(
  all: readonly TakenDiskStep[],
  taken: TakenDiskStep,
  armedAt: Micros,
  withinUs: Micros,
): Start {
  const { machine, step } = taken
  const { length: nth } = all
    .slice(0, all.indexOf(taken) + 1)
    .filter((one) => one.at >= armedAt && one.machine === machine && one.step === step)
  return { at: armedAt, when: { kind: 'disk.step', machine, step }, nth, withinUs }
}

/** Draws a disk step, a rare kind as often as a frequent one. Other faults may shift it by some elections. */
export function drawDiskStep(
  random: Random,
  { diskSteps: all, from, until, electionUs }: ReturnType<typeof selectPeriod>,
) {
  const step = random.pick([...new Set(all.map((one) => one.step))])
  const taken = random.pick(all.filter((one) => one.step === step))
  const at = Math.max(from, ms(100) * Math.floor((taken.at - 1) / ms(100)))
  const withinUs = Math.max(1, Math.min(20 * electionUs, until - at))
  return { host: taken.machine, start: waitForDiskStep(all, taken, at, withinUs) }
}
