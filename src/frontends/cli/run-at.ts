import { throwIssue } from '../../base/errors.ts'
import { formatDuration } from '../../base/text/duration.ts'
import type { SimTime } from '../../base/time.ts'
import { Simulation } from '../../harness/run/simulation.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import { findBugs } from '../../world/bugs/registry.ts'
import { openScenario } from './open-scenario.ts'
import { openTrace } from './saved-trace.ts'

/** Which run is looked at, and when. */
export interface MomentWish {
  /** The scenario's end when left out. */
  readonly at?: SimTime
  readonly seed?: string
  readonly bug?: readonly string[]
}

/**
 * Runs a scenario up to a moment, all its events included.
 *
 * @throws {SimError} CLI_AFTER_THE_END; CLI_SCENARIO_REQUIRED for a saved trace; the codes of `openScenario`.
 */
export async function runAt(file: string, wish: MomentWish): Promise<Simulation> {
  const { bug: bugs = [] } = wish
  findBugs(bugs)
  refuseTrace(file)
  const scenario = await openScenario(file)
  const at = momentIn(scenario, wish.at)
  const simulation = Simulation.start(scenario, { seed: wish.seed ?? scenario.seed, bugs })
  simulation.runUntil(at)
  return simulation
}

/** What a look into a run is called: scenario, moment and seed. */
export const titleOf = ({ scenario, now, seed }: Simulation): string =>
  `${scenario.name} at ${formatDuration(now)}, seed ${seed}`

function momentIn({ endsAt, name }: Scenario, wish: SimTime | undefined): SimTime {
  if (wish === undefined || wish <= endsAt) return wish ?? endsAt
  return throwIssue({
    code: 'CLI_AFTER_THE_END',
    message: `The scenario ${name} ends at ${formatDuration(endsAt)}, before ${formatDuration(wish)}.`,
    hint: `Write an earlier time, such as \`--at ${formatDuration(endsAt)}\`.`,
  })
}

function refuseTrace(file: string): void {
  const saved = openTrace(file, {})
  if (saved === undefined) return
  throwIssue({
    code: 'CLI_SCENARIO_REQUIRED',
    message: `"${file}" tells what has happened, and not all that each machine knew.`,
    hint: `Name its scenario, ${saved.scenario.file}, and \`--seed ${saved.seed}\`.`,
  })
}
