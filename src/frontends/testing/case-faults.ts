// Chooses the seeds and the faults of the cases of a `check` with a body.

import type * as fc from 'fast-check'
import { requireArgument } from '../../base/arguments.ts'
import { Random } from '../../base/random.ts'
import { ms } from '../../base/time.ts'
import type { Step } from '../../harness/scenario/schema.ts'
import { profileCluster } from '../../search/faults/cluster-profile.ts'
import { createProfile } from '../../search/faults/profile.ts'
import {
  createFaultSpace,
  type FaultOptions,
  type FaultSpace,
  readTimes,
} from '../../search/faults/space.ts'
import { drawFaults, listFaultsAtCall } from '../../search/strategies/clients.ts'
import {
  listEveryStep,
  selectSecondFaults,
  throwNoSteps,
} from '../../search/strategies/every-step.ts'
import type { SearchTally } from '../../search/tally.ts'
import { listAppHosts } from '../../world/config.ts'
import type { Case } from './case-runner.ts'
import { type Drawn, draw, isArbitrary } from './fault-arbitrary.ts'
import { type Outcome, WORLD_OPTIONS } from './simulate.ts'

export function createSpace(outcome: Outcome<unknown>, given: FaultOptions): FaultSpace {
  const { simulation, machines, calls, faultsEndAt } = outcome
  const { origin } = outcome.timeline
  const profile = createProfile({ simulation, calls, origin, end: faultsEndAt })
  const cluster = profileCluster(simulation, { origin, end: origin + ms(profile.lengthMs) })
  const appHosts = listAppHosts(simulation.scenario.machines)
  const options = { etcdVersion: simulation.scenario.etcdVersion, appHosts, ...given }
  const hosts = [...new Set([...machines, ...cluster.machines])]
  return createFaultSpace(hosts, options, { profile, isRealTime: false }, cluster)
}

/** A case before the baseline of its scenario has run. Only `everyStep` knows its faults by then. */
export type PlannedCase = Pick<Case, 'seed'> & Partial<Pick<Case, 'faults'>>

export function* drawSeeds(searchSeed: number): Generator<PlannedCase> {
  const seeds = new Random(`check ${searchSeed}`)
  for (;;) yield { seed: seeds.between(0, 2 ** 31 - 1) }
}

export function chooseFaults(
  { seed, faults }: PlannedCase,
  source: FaultSpace | fc.Arbitrary<readonly Step[]> | undefined,
  turn: number,
) {
  if (faults !== undefined || source === undefined) return { faults: faults ?? [] }
  if (isArbitrary(source)) return toFaults(draw(source, seed))
  return { faults: drawFaults(source, new Random(`faults ${seed}`), `${turn}`) }
}

/** @param getLatest Returns the run of the last case that was yielded, or at first the baseline. */
export function* listEveryStepCases(
  getLatest: () => Outcome<unknown>,
  options: FaultOptions,
  seed: number,
  tally: Pick<SearchTally, 'cases'>,
): Generator<PlannedCase> {
  const singles = listFaultsAtSteps(getLatest(), options, seed).faults
  if (singles.length === 0) throwNoSteps()
  tally.cases = singles.length
  for (const first of singles) {
    yield { faults: [first.steps], seed }
    if ((options.max ?? 1) === 1) continue
    const { space, faults } = listFaultsAtSteps(getLatest(), options, seed)
    const seconds = selectSecondFaults(space, first, faults)
    tally.cases += seconds.length
    for (const next of seconds) yield { faults: [first.steps, next.steps], seed }
  }
}

function listFaultsAtSteps(outcome: Outcome<unknown>, options: FaultOptions, seed: number) {
  const { calls, timeline } = outcome
  if (calls.length === 0) {
    const space = createSpace(outcome, { ...options, appHosts: [] })
    return { space, faults: listEveryStep(space, seed) }
  }
  const space = createSpace(outcome, options)
  const { afterUs, withinUs } = readTimes(options)
  const atCalls = calls.flatMap((call, index) => {
    const at = call.at - timeline.origin
    if (at < afterUs || at > withinUs) return []
    return listFaultsAtCall(space, calls.slice(0, index + 1)).map((one) => ({ ...one, at }))
  })
  return { space, faults: new Random(`every step ${seed}`).shuffle(atCalls) }
}

export function toFaults(drawnFaults: Drawn<readonly Step[]>) {
  requireArgument('value of the arbitrary in "faults"', drawnFaults.value, WORLD_OPTIONS.faults)
  return { drawnFaults, faults: drawnFaults.value.map((step) => [step]) }
}
