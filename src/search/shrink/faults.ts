// The passes that shrink the faults of a test or a command. The steps of one fault stay together,
// because a later one often ends what the first has started.

import { formatDuration } from '../../base/text/duration.ts'
import { type Micros, ms, seconds } from '../../base/time.ts'
import type { Step } from '../../harness/scenario/schema.ts'
import { EVENT_MACHINE, EVENT_PEER } from '../../world/actions/triggers.ts'
import { type FaultSpace, readTimes, toMicros } from '../faults/space.ts'
import { listChunks } from './shrink.ts'

/** The steps of each fault of a run. */
export type FaultList = readonly (readonly Step[])[]

export type FaultPass = (faults: FaultList) => readonly FaultList[]

export const removeFaults: FaultPass = (faults) =>
  [...listChunks(faults.length)].map(([from, count]) => faults.toSpliced(from, count))

/** Returns the passes towards fewer, plainer, earlier and shorter faults that the options allow. */
export function listFaultPasses({ options, machines }: FaultSpace): readonly FaultPass[] {
  const { afterUs } = readTimes(options)
  const moving = [
    changeStep((step) => removeTrigger(step, machines)),
    changeFault(hitFirstEvent),
    changeFault((steps) => startEarlier(steps, afterUs)),
  ]
  return [
    removeFaults,
    changeStep(removeVariant),
    // A fault that is moved could overlap another one.
    ...(options.keepQuorum ? [] : moving),
    changeStep(shorten),
  ]
}

const changeFault =
  (listSimpler: (steps: readonly Step[]) => FaultList): FaultPass =>
  (faults) =>
    faults.flatMap((steps, index) => listSimpler(steps).map((one) => faults.with(index, one)))

/** Like `changeFault`, for the faults that have a single step. */
const changeStep = (listSimpler: (step: Step) => readonly Step[]): FaultPass =>
  changeFault((steps) => (steps.length > 1 ? [] : steps.flatMap(listSimpler).map((one) => [one])))

const ROUND_TIMES_US = [1, 2, 5, 10, 30, 60, 120].map((count) => seconds(count))

/** Returns a few round times from `minUs` to below `timeUs`, in ascending order. */
function listSmallerTimes(timeUs: Micros, minUs: Micros): readonly Micros[] {
  const rounded = [seconds(1), ms(100)].map((unit) => timeUs - (timeUs % unit))
  const all = new Set([minUs, ...ROUND_TIMES_US, ...rounded])
  return [...all].filter((time) => time >= minUs && time < timeUs)
}

function startEarlier(steps: readonly Step[], minUs: Micros): FaultList {
  const startUs = toMicros(steps[0]?.at)
  return listSmallerTimes(startUs, minUs).map((time) =>
    steps.map((step) => ({ ...step, at: formatDuration(toMicros(step.at) - startUs + time) })),
  )
}

/** Removes `nth`, also that of a `drop-response`, so that the input needs fewer requests. */
function hitFirstEvent(steps: readonly Step[]): FaultList {
  const text = JSON.stringify(steps, (key, value) => (key === 'nth' ? undefined : value))
  return text === JSON.stringify(steps) ? [] : [JSON.parse(text)]
}

const shorten = (step: Step): readonly Step[] =>
  listSmallerTimes(toMicros(step.duration), ms(100)).map((time) => ({
    ...step,
    duration: formatDuration(time),
  }))

/** Replaces a crash that damages the disk, or a kill with another signal, by the plain step. */
const removeVariant = (step: Step): readonly Step[] =>
  (['crash', 'kill'] as const).flatMap((type) => {
    const { machine, program } = Object(step[type])
    return machine === undefined || program !== undefined ? [] : { ...step, [type]: machine }
  })

const EVENT_HOST = new RegExp(`${EVENT_MACHINE}|${EVENT_PEER}`, 'g')

/** Starts a step at about the time from which it waits for an event, on each machine in turn. */
function removeTrigger(step: Step, machines: readonly string[]): readonly Step[] {
  const { at, when, after, nth: _nth, within: _within, ...action } = step
  if (when === undefined) return []
  const text = JSON.stringify(action)
  const later = formatDuration(toMicros(at) + toMicros(after) + ms(100))
  // A machine that the step already names, such as on one side of a partition, is left out.
  const hosts = machines.filter((machine) => !text.includes(`"${machine}"`))
  const texts = new Set(hosts.map((host) => text.replace(EVENT_HOST, host)))
  return [...texts].map((one) => ({ at: later, ...JSON.parse(one) }))
}
