// An edit of a test moves its requests away from the faults of an example. So an example that passes
// is repeated with its faults on the neighbouring requests. The example does not say which request it
// once hit, so each series of moves makes up for one kind of edit, in growing sizes.

import { formatDuration, parseDuration } from '../../base/text/duration.ts'
import { type Micros, ms } from '../../base/time.ts'
import type { Step } from '../../harness/scenario/schema.ts'
import { matchesValue } from '../../world/pattern.ts'
import { listCalls } from '../faults/profile.ts'
import { type FaultSpace, readTimes, toMicros } from '../faults/space.ts'
import { allowsFaults, findResponseType } from './allowed-faults.ts'
import { LEAD_MS } from './dependencies.ts'

const MAX_RUNS = 30
/** By how many matching requests or events an `nth` changes. */
const COUNT_DISTANCES = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]
/** The length of every other series. */
const MAX_MOVES = 5

type Move = (step: Step) => Step

/** Moves of some of an example's steps, nearest first. */
interface Series {
  readonly steps: readonly Step[]
  readonly moves: readonly Move[]
  /** True if each move waits for more events than the one before. */
  readonly countsUp?: boolean
}

interface Neighbour {
  readonly steps: readonly Step[]
  /** Takes those of the steps that never started, so that no later neighbour waits for even more events. */
  readonly reportUnstarted: (unstarted: readonly Step[]) => void
}

/**
 * Lists an example with its faults moved, nearest first, wherever the options allow them.
 * @param space That of the example's own run without faults.
 */
export function* listNeighbours(space: FaultSpace, example: readonly Step[]): Iterable<Neighbour> {
  if (!example.every(isIndependent)) return
  const open = new Set<Series>([
    { steps: example, moves: [(step) => step] },
    ...listParts(example.filter(isCounted)).flatMap((steps) => listRecounts(space, steps)),
    ...listParts(example.filter((step) => dependsOnTime(space, step))).flatMap((steps) =>
      listShifts(space, steps),
    ),
  ])
  const tried = new Set([JSON.stringify(example)])
  for (const round of COUNT_DISTANCES.keys()) {
    for (const series of open) {
      const move = series.moves[round]
      if (move === undefined) continue
      const isMoved = example.map((step) => series.steps.includes(step))
      const steps = example.map((step, index) =>
        extendWait(space, isMoved[index] ? move(step) : step),
      )
      const key = JSON.stringify(steps)
      if (tried.has(key) || !allowsFaults(space, steps)) continue
      if (tried.size > MAX_RUNS) return
      tried.add(key)
      yield {
        steps,
        reportUnstarted(unstarted) {
          const isPastEnd = steps.every(
            (step, index) => !isMoved[index] || unstarted.includes(step),
          )
          if (series.countsUp && isPastEnd) open.delete(series)
        },
      }
    }
  }
}

/** Returns false if a step's time refers to another step, or others can refer to it. */
const isIndependent = ({ at = '0s', as }: Step): boolean =>
  as === undefined && parseDuration(String(at)) !== undefined

const isCounted = (step: Step): boolean =>
  step.when !== undefined || findResponseType(step) !== undefined

const dependsOnTime = ({ options }: FaultSpace, step: Step): boolean =>
  !isCounted(step) || step.within !== undefined || toMicros(step.at) > readTimes(options).afterUs

/** Returns the sets of steps that an edit may have displaced: all faults, each one, and all but one. */
function listParts(steps: readonly Step[]): readonly (readonly Step[])[] {
  // An example does not show which steps form one fault. Those with the same trigger may, and so may
  // a timed step without a duration, such as the `start` after a crash, with any other timed step.
  const areTimesLinked = steps.some((step) => !isCounted(step) && step.duration === undefined)
  const identifyFault = (step: Step) => {
    if (step.when !== undefined) return JSON.stringify([step.at, step.when, step.nth])
    return areTimesLinked && !isCounted(step) ? 'timed' : step
  }
  const faults = [...new Set(steps.map(identifyFault))].map((fault) =>
    steps.filter((step) => identifyFault(step) === fault),
  )
  if (faults.length <= 1) return faults
  const others = faults.map((fault) => steps.filter((step) => !fault.includes(step)))
  return [steps, ...faults, ...(faults.length > 2 ? others : [])]
}

/** Makes up for requests that were added or removed. */
function listRecounts(space: FaultSpace, steps: readonly Step[]): readonly Series[] {
  const lowest = Math.min(...steps.map(readNth))
  const earlier = COUNT_DISTANCES.filter((distance) => distance < lowest)
  const nextCalls = COUNT_DISTANCES.slice(0, MAX_MOVES).map((one) => skipCalls(space, one))
  return [
    { steps, moves: COUNT_DISTANCES.map(addToNth), countsUp: true },
    { steps, moves: earlier.map((distance) => addToNth(-distance)) },
    { steps, moves: nextCalls },
  ]
}

function readNth(step: Step): number {
  const type = findResponseType(step)
  return (type ? step[type] : step)?.nth ?? 1
}

const addToNth =
  (distance: number): Move =>
  (step) => {
    const type = findResponseType(step)
    const nth = readNth(step) + distance
    return type ? { ...step, [type]: { ...step[type], nth } } : { ...step, nth }
  }

/**
 * A fault that waits for a response often aims at the client's next call. If an edit has put calls
 * with another path between the two, it has to wait for those instead.
 */
const skipCalls =
  ({ profile }: FaultSpace, distance: number): Move =>
  (step) => {
    const { kind, machine, path } = Object(step.when)
    if (kind !== 'app.responded' || path === undefined) return step
    const calls = listCalls(profile).filter(
      ({ client, atMs }) => client === machine && ms(atMs) >= toMicros(step.at),
    )
    const awaited = calls.filter((call) => matchesValue(path, call.path))[readNth(step) - 1]
    const nth = awaited ? calls.indexOf(awaited) + 1 + distance : Infinity
    return nth > calls.length ? step : { ...step, when: { kind, machine }, nth }
  }

/** Makes up for time that was added or removed. The steps keep their spacing. */
function listShifts({ profile }: FaultSpace, steps: readonly Step[]): readonly Series[] {
  const start = Math.min(...steps.map(({ at }) => toMicros(at)))
  const times = [...new Set([0, ...profile.requests.map(({ atMs }) => ms(atMs))])]
  const gaps = times.slice(1).map((end, index) => ({ end, lengthUs: end - (times[index] ?? 0) }))
  const previous = times.findLast((time) => time <= start) ?? 0
  // Any long gap that begins before the faults may be a new sleep.
  const bySleeps = gaps
    .flatMap(({ end, lengthUs }) => (end - lengthUs <= start ? lengthUs : []))
    .filter((lengthUs) => lengthUs >= ms(LEAD_MS))
    .sort((a, b) => b - a)
  const afterRequests = times.map((time) => time - previous)
  const beforeRequests = gaps.map(
    ({ end, lengthUs }) => end - Math.min(lengthUs / 2, ms(LEAD_MS) / 4) - start,
  )
  const byRequests = [afterRequests, beforeRequests].flatMap((shifts) => [
    shifts.filter((shiftUs) => shiftUs > 0),
    shifts.filter((shiftUs) => shiftUs < 0).reverse(),
  ])
  return [bySleeps, ...byRequests].map((shifts) => ({
    steps,
    moves: shifts.slice(0, MAX_MOVES).map(addToTime),
  }))
}

const addToTime =
  (shiftUs: Micros): Move =>
  (step) => ({ ...step, at: formatDuration(toMicros(step.at) + shiftUs) })

/** Lets a step wait for its request or event for as long as the options allow, and no longer. */
function extendWait({ options, profile }: FaultSpace, step: Step): Step {
  if (!isCounted(step)) return step
  const key = step.when === undefined ? 'duration' : 'within'
  const { withinUs } = readTimes(options)
  if (withinUs === Infinity && step[key] === undefined) return step
  const until = withinUs === Infinity ? ms(profile.lengthMs) : withinUs
  const leftUs = Math.max(1, until - toMicros(step.at) - toMicros(step.after))
  const ownUs = toMicros(step[key])
  // A trigger that waits longer could overlap another fault.
  if (options.keepQuorum && step.within !== undefined && ownUs <= leftUs) return step
  const waitUs = withinUs === Infinity ? Math.max(leftUs, ownUs) : leftUs
  return { ...step, [key]: formatDuration(waitUs) }
}
