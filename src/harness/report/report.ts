// The report of a run: what happened, as facts. It infers no cause and gives no advice. Every entry
// point prints this one value, and a saved trace has it in its footer.
//
// events.ts chooses the events, and calls.ts the calls of applications. They are the rows, which rows.ts and requests.ts describe, subject.ts relates to the
// failure and writes.ts to the requests that made them. last-writes.ts chooses the writes that are listed
// apart, and history.ts describes them. clusters.ts and settings.ts describe the
// state. engine/diagnoses/ evaluates the named conditions, and troubleshooting.ts links etcd's messages
// and the state to the documentation. format-report.ts produces the text.
//
// Two files compare runs: outcome.ts for the what-ifs of the playground, and experiment.ts for
// `walk --explain`.

import { describeKnownBug } from '../../analysis/invariants/known-bugs.ts'
import { formatAction } from '../../analysis/render/format-action.ts'
import { type Rule, requireArgument } from '../../base/arguments.ts'
import { formatTime } from '../../base/text/format-time.ts'
import type { SimTime } from '../../base/time.ts'
import { disturbs } from '../../world/actions/impact.ts'
import { describeHealth, isHealthy, isSplit } from '../engine/assertions/state.ts'
import { bugNames } from '../engine/compile.ts'
import { type Diagnosis, findDiagnoses } from '../engine/diagnoses/diagnoses.ts'
import { type FailureFacts, type RunFailure, toRunFailures } from '../engine/failure.ts'
import { rewind } from '../engine/rewind.ts'
import { Simulation } from '../engine/simulation.ts'
import { explainStuckCluster, listKnownBugs } from '../verdict/known-bugs/explain.ts'
import type { Verdict } from '../verdict/verdict.ts'
import type { ClientRow } from './calls.ts'
import { describeClusters, type ReportCluster, type ReportRegistry } from './clusters.ts'
import { listEvents, type ReportEvent } from './events.ts'
import { sortFailures } from './format-failures.ts'
import type { HistoryEntry } from './history.ts'
import { listLastWrites, type TestFacts } from './last-writes.ts'
import { listClusters } from './outcome.ts'
import { listSettings, type ReportSetting } from './settings.ts'
import { findSubject } from './subject.ts'
import { chooseLinks, type TroubleshootingEntry } from './troubleshooting.ts'

/**
 * The facts of a run at its first failure, or else at its end. Plain JSON data.
 *
 * @experimental
 */
export interface Report {
  /** The time that the report describes, in microseconds since the start of the run. */
  readonly at: SimTime
  /** The failures of the whole run, beginning with the one that the report is about. */
  readonly failures: readonly RunFailure[]
  /** Sentences about the run as a whole, such as the known upstream bugs that it hit. */
  readonly notes: readonly string[]
  /** True if the cluster is healthy, in the sense of the `healthy` assertion. */
  readonly isHealthy: boolean
  /** The state of the cluster in one sentence. */
  readonly outcome: string
  /** Each occurrence of a named condition, oldest first. `events` has rows for them. Empty if the trace is incomplete. */
  readonly diagnoses: readonly Diagnosis[]
  /** The events, oldest first. */
  readonly events: readonly ReportEvent[]
  /** The last writes to the keys that a failed property or test is about, oldest first. Absent if there are none. */
  readonly writes?: readonly HistoryEntry[]
  /** Each distinct member list. */
  readonly clusters: readonly ReportCluster[]
  /** The states of the machines that are meant to run etcd, but are in no member list. */
  readonly otherMachines: readonly ReportSetting[]
  /** The snapshots, the WAL and the database of each machine whose etcd 3.x has exited with an error. */
  readonly dataDirs: readonly ReportSetting[]
  /** The discovery tokens in use. */
  readonly registries: readonly ReportRegistry[]
  /** The settings that set machines apart, and those of the environment that are not the defaults. */
  readonly settings: readonly ReportSetting[]
  /** The entries of the troubleshooting page for the state, and for the messages that still matter. */
  readonly links: readonly TroubleshootingEntry[]
}

/** What a report needs beyond its simulation. */
export interface ReportInput {
  readonly failures?: readonly FailureFacts[]
  readonly verdict?: Verdict
  readonly clientRows?: readonly ClientRow[]
  readonly test?: TestFacts
}

const SIMULATION: Rule = {
  expected: 'a Simulation',
  accepts: (value) => value instanceof Simulation,
}

/**
 * Returns the report of a simulation at its current time. Does not change the simulation.
 * @experimental
 * @throws {SimError} BAD_ARGUMENT.
 * @example
 * ```ts
 * import { createReport, formatReport, scenario, Simulation } from 'etcdsim'
 *
 * const run = Simulation.start(scenario({ cluster: 3, duration: '1m' }))
 * run.runUntil('10s')
 * const lines = formatReport(createReport(run))
 * ```
 */
export function createReport(simulation: Simulation): Report {
  requireArgument('simulation of createReport', simulation, SIMULATION)
  return createFailureReport(simulation, {})
}

/** Returns the report of a run at the first of its failures, or else at its current time. */
export function createFailureReport(simulation: Simulation, input: ReportInput): Report {
  const { verdict, clientRows = [] } = input
  const facts = sortFailures(input.failures ?? [])
  const [first] = facts
  // An exit of etcd is judged at the end of the run, which also shows whether a restart has helped.
  const run = first && first.kind !== 'system' ? rewind(simulation, first.at) : simulation
  const failures = toRunFailures(facts, simulation)
  const diagnoses = findDiagnoses(run)
  const { events, messages } = listEvents(run, findSubject(run, first), {
    clientRows,
    diagnoses,
    isSearch: input.test?.isSearch,
  })
  const writes = first ? listLastWrites(simulation, first, input.test, clientRows) : []
  const { apart, ...state } = describeClusters(run)
  const bugs = [...new Set([...run.scenario.bugs, ...bugNames(run.options)])]
  return {
    at: run.now,
    failures,
    notes: listNotes(simulation, verdict, failures.length),
    isHealthy: isHealthy(run),
    outcome: describeOutcome(run, first !== undefined),
    diagnoses,
    events,
    ...(writes.length > 0 && { writes }),
    ...state,
    settings: [
      ...listSettings(run, apart),
      ...(bugs.length === 0 ? [] : [{ subject: 'injected bugs', text: bugs.join(', ') }]),
    ],
    links: chooseLinks(run, facts, messages),
  }
}

function listNotes(run: Simulation, verdict: Verdict | undefined, failureCount: number): string[] {
  const named = verdict?.knownBugs ?? []
  const stuck = isHealthy(run) ? undefined : explainStuckCluster(run)
  return [
    ...(verdict?.kind === 'passed'
      ? listKnownBugs([], run).map((bug) => describeKnownBug(bug))
      : []),
    ...(verdict && 'reasons' in verdict ? verdict.reasons.slice(failureCount) : []),
    ...(stuck === undefined || named.includes(stuck.name)
      ? []
      : [describeKnownBug(stuck, 'The run hit')]),
  ]
}

function describeOutcome(run: Simulation, hasFailed: boolean): string {
  const at = `At ${formatTime(run.now, run.now)}`
  const problems = run.healthProblems()
  const led = listClusters(run).filter(({ leader }) => leader !== null)
  const outage = run.world.availability.outages.find(({ until }) => until === null)
  if (problems === null) return `${at}, no machine runs a member.`
  if (problems.length === 0) {
    const { members } = run.world.membership.current
    const faults = run.world.activeFaults.flatMap(({ action }) =>
      members.some((a) => members.some((b) => disturbs(action, a, b))) ? formatAction(action) : [],
    )
    const under = faults.length === 0 ? '' : `, under these faults: ${faults.join('; ')}`
    // A cluster can be useless although every member has its role, as a fault or a failure shows.
    const health = hasFailed || under ? '' : 'healthy, and '
    return `${at}, the cluster is ${health}led by ${led[0]?.leader}${under}.`
  }
  if (isSplit(run)) return `${at}, ${describeHealth(run)}.`
  if (outage === undefined) return `${at}, the cluster is not healthy: ${describeHealth(run)}.`
  const since = formatTime(outage.from, run.now)
  return outage.lacks === 'quorum'
    ? `${at}, the cluster has had no quorum since ${since}.`
    : `${at}, a majority of the voters has been running without a leader since ${since}.`
}
