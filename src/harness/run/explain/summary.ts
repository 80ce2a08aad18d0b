// The parts of an explanation that `run`, `walk --explain` and the test library share.

import type { Diagnosis } from '../../../analysis/diagnosis/diagnosis.ts'
import { describeKnownBug } from '../../../analysis/invariants/known-bugs.ts'
import { selectEvents } from '../../../analysis/render/violation-timeline.ts'
import { formatTime } from '../../../base/text/format-time.ts'
import { type SimTime, seconds } from '../../../base/time.ts'
import { isHealthy } from '../assertions/state.ts'
import { changesCluster } from '../failure-events.ts'
import { explainStuckCluster } from '../known-bugs/explain.ts'
import type { Run } from '../run.ts'
import { recordsOf } from '../run-view.ts'
import type { Simulation } from '../simulation.ts'
import { diagnoser } from './diagnoser.ts'
import { type Outage, type RunOutcome, readOutcome } from './outcome.ts'

/** A summary describes at most this many outages, and this many failed requests of each. */
const MAX_SHOWN = 2

/** A shorter outage is an ordinary election, and is mentioned only if a request failed in it. */
const LONG_OUTAGE_US = seconds(5)

/** A quorum that is lost again within this time was not a recovery. */
const RELAPSE_US = seconds(1)

/** Returns the diagnoses that may explain the failure of a run. */
export function diagnoseFailure(run: Run): readonly Diagnosis[] {
  // A run continues after a violation, and a problem that begins later cannot have caused it.
  const isOnlyViolated = run.failures.every(({ kind }) => kind === 'invariant')
  const lastSeq = (isOnlyViolated ? run.violations.at(-1)?.seq : undefined) ?? Infinity
  return selectCauses(run.explainWith(diagnoser)).filter(
    ({ evidence: [firstSeq = 0] }) => firstSeq <= lastSeq,
  )
}

/** Leaves out the `unexplained` diagnoses, which only repeat a symptom. */
export const selectCauses = (diagnoses: readonly Diagnosis[]): readonly Diagnosis[] =>
  diagnoses.filter(({ name }) => name !== 'unexplained')

/**
 * Names the known upstream bug that leaves the cluster stuck at the end, whatever else has failed.
 * @param named The bugs that the report names already.
 */
export function describeStuckCluster(
  simulation: Simulation | null,
  named: readonly string[] = [],
): readonly string[] {
  const bug = simulation && !isHealthy(simulation) ? explainStuckCluster(simulation) : undefined
  return bug === undefined || named.includes(bug) ? [] : [describeKnownBug(bug, 'The run hit')]
}

/** Returns the outages that have ended, and that were long or saw a request fail. */
export const listEndedOutages = (outcome: RunOutcome): readonly Outage[] =>
  outcome.outages.filter(
    (outage) =>
      outage.until !== null &&
      (outage.until - outage.from >= LONG_OUTAGE_US || listFailedIn(outcome, outage).length > 0),
  )

const listFailedIn = ({ requests }: RunOutcome, { from, until }: Outage) =>
  requests.filter(
    ({ state, endedAt }) =>
      state === 'failed' && endedAt !== null && endedAt >= from && endedAt <= (until ?? endedAt),
  )

/** Describes the latest outages that have ended, each with the step before it and a failed request. */
export function describeOutages(simulation: Simulation | null): readonly string[] {
  if (!simulation?.isTraceComplete) return []
  const outcome = readOutcome(simulation)
  const format = (t: SimTime) => formatTime(t, simulation.now)
  const steps = recordsOf(simulation, 'action.applied').filter(({ t, event }) =>
    changesCluster(event.action, t),
  )
  const describeLastStep = (at: SimTime): string => {
    const last = steps.findLast(({ t }) => t <= at)?.t
    const rows = selectEvents(
      steps.filter(({ t }) => t === last),
      [],
    )
    return last === undefined
      ? ''
      : ` The last fault or change before that was at ${format(last)}: ${rows.map(({ text }) => text).join('; ')}.`
  }
  const clusterAt = (at: SimTime) => simulation.membership.at(at)?.clusterId
  return listEndedOutages(outcome)
    .slice(-MAX_SHOWN)
    .map((outage, index, shown) => {
      const { from, until } = outage
      const failed = listFailedIn(outcome, outage)
      const requests = failed
        .slice(0, MAX_SHOWN)
        .map(
          ({ request, endedAt, result }) =>
            ` At ${format(endedAt ?? from)}, ${request} failed: ${result}.`,
        )
      const more = failed.length > MAX_SHOWN ? ` ${failed.length - MAX_SHOWN} more failed.` : ''
      const end =
        clusterAt(from) === clusterAt(until ?? from) ? '' : ' Then another cluster took its place.'
      const relapses = outcome.outages
        .filter((next) => next.from > from)
        .filter((next, position) =>
          next.until === null
            ? index === shown.length - 1
            : position === 0 && next.from - (until ?? from) < RELAPSE_US,
        )
        .map(
          (next) =>
            ` Another outage began at ${format(next.from)}${next.until === null ? ', and lasts to the end of the run' : ''}.`,
        )
      return `From ${format(from)} to ${format(until ?? from)}, the cluster had no leader with a quorum.${describeLastStep(from)}${requests.join('')}${more}${end}${relapses.join('')}`
    })
}

/** Returns the lines of a failure's report that no diagnosis rule provides. */
export const summarizeFailure = (
  simulation: Simulation | null,
  namedBugs?: readonly string[],
): readonly string[] => [
  ...describeStuckCluster(simulation, namedBugs),
  ...describeOutages(simulation).map((text) => `Outage: ${text}`),
]
