// What a search requires of a run with faults, beyond its verdict: a linearizable history, no
// unexplained exit, and recovery. Every voter that served a write and a read at the end of the
// baseline must do so again. The check is an `audit` step, so that a saved
// counterexample can state it.

import type { Violation } from '../analysis/invariants/invariant.ts'
import { hasSucceeded } from '../analysis/requests/outcome.ts'
import { type Micros, ms, seconds } from '../base/time.ts'
import { checkRunLinearizability } from '../harness/run/assertions/linearizable.ts'
import { describeAudit } from '../harness/run/evidence/pending.ts'
import { listErrorExits } from '../harness/run/evidence/system.ts'
import { describeViolation, endSentence, type FailureFacts } from '../harness/run/failure.ts'
import { explainFailure } from '../harness/run/known-bugs/explain.ts'
import { checkEventually, recoveryTimeAfter } from '../harness/run/properties.ts'
import { recordsOf } from '../harness/run/run-view.ts'
import type { Simulation } from '../harness/run/simulation.ts'
import { parseSteps } from '../harness/scenario/parse-steps.ts'
import type { Assertion, Expectation, Scenario, Timing } from '../harness/scenario/scenario.ts'
import type { Step } from '../harness/scenario/schema.ts'
import { clusterStatus } from '../sim/host/cluster-status.ts'
import { hasProperty, isFault } from '../world/actions/action-properties.ts'
import { isDiscoveryHost } from '../world/host-roles.ts'
import { findUnexplainedExit, toExitKey } from './exits.ts'

/** What the run without generated faults has shown. Plain JSON data. */
export interface Baseline {
  /** The step that checks recovery. Null if no member served a write at the end. */
  readonly audit: Step | null
  /** The machines whose member worked at the end. */
  readonly serving: readonly string[]
  /** The intended exits, as `toExitKey` gives them. */
  readonly exits: readonly string[]
  /** The invariants that the scenario violates on purpose. */
  readonly violated: readonly string[]
  /** The `eventually` properties that fail because a generated scenario leaves a machine out of order. */
  readonly unreachable?: readonly string[]
  readonly isLinearizable: boolean
  /** See `listLastingChanges`. */
  readonly changes: readonly string[]
}

/** The excuse for a run in which a step, and not etcd, has left a member unable to run. */
export const OWN_STEP = 'own-step'

const AUDIT_US = seconds(10)

/** Examines a baseline that has ended. Does not change it. */
export function observeBaseline(simulation: Simulation): Baseline {
  const problems = simulation.healthProblems() ?? []
  const members = simulation.members().filter(({ machine }) => !isDiscoveryHost(machine))
  const serving = clusterStatus(members)
    .following.map(({ machine }) => machine)
    .filter((name) => !problems.some(({ machine }) => machine === name))
  const mix = Object.assign({}, ...simulation.workloads.map(({ config }) => config.mix))
  const changes = listLastingChanges(simulation)
  // The audit skips machines that are off, and follows the member list. A fault can change that list.
  const isWhole =
    clusterStatus(members).leader?.view.members.length === serving.length ||
    problems.every(
      ({ kind, machine }) =>
        kind === 'learner' || (simulation.machine(machine)?.power ?? 'off') === 'off',
    )
  const hasFixedSize = changes.length === 0 && !mix.membership && serving.length > 1
  const fields = {
    ...(!isWhole && { to: serving }),
    ...(hasFixedSize && { 'min-members': serving.length }),
    ...((mix.auth || mix.alarm) && { mix }),
  }
  const step = { audit: Object.keys(fields).length === 0 || fields }
  const isAudited =
    simulation.scenario.endsWithWorkload === true &&
    simulation.workloads.every(({ isFinished }) => isFinished)
  const isServing = serving.length > 0 && (isAudited || runAudit(simulation.fork(), step, AUDIT_US))
  return {
    audit: isServing ? step : null,
    serving,
    exits: [...new Set(listErrorExits(simulation).map(({ reason }) => toExitKey(reason)))],
    violated: [...new Set(simulation.violations().map(({ invariant }) => invariant))],
    isLinearizable: checkRunLinearizability(simulation).kind !== 'violated',
    changes,
  }
}

const AUDIT_NAME = 'recovery-audit'

/** Returns true if the audit finishes in time. */
function runAudit(fork: Simulation, audit: Step, withinUs: Micros): boolean {
  const deadline = fork.now + withinUs
  fork.scheduleSteps(parseSteps({ ...audit, as: AUDIT_NAME }, fork.stepScope))
  const hasPassed = () =>
    fork.workloads.some(({ config, isFinished }) => isFinished && config.id === AUDIT_NAME)
  while (!hasPassed() && fork.now < deadline && !fork.isFlooded) fork.runUntil(fork.now + ms(201))
  return hasPassed()
}

/** Returns the steps that start etcd again on the bare machines on which a fault may have ended it. */
export const listRestarts = ({ machines }: Scenario, { serving }: Baseline): readonly Step[] =>
  machines.flatMap(({ name, bare }) => (bare && serving.includes(name) ? { start: name } : []))

/** Checks a run whose test body or command has ended. Recovery takes place in a fork. */
export function checkAfterFaults(
  simulation: Simulation,
  baseline: Baseline,
): { readonly failures: readonly FailureFacts[]; readonly excuse: string | undefined } {
  const failures = listSearchFailures(simulation, baseline).map((one) =>
    explainFailure(simulation, one),
  )
  const fork = simulation.fork()
  if (baseline.audit !== null && failures.length === 0) {
    // Ending the faults at once saves time, unless that would also end a lasting one of the test.
    const ends = fork.activeFaults.map(
      ({ since, action }) => since + (action.durationUs ?? Infinity),
    )
    const canHeal = !ends.includes(Infinity)
    fork.runUntil(canHeal ? fork.now : Math.max(fork.now, ...ends.filter(Number.isFinite)))
    fork.scheduleSteps(
      parseSteps(
        [...(canHeal ? [{ heal: true }] : []), ...listRestarts(fork.scenario, baseline)],
        fork.stepScope,
      ),
    )
    if (!runAudit(fork, baseline.audit, recoveryTimeAfter(fork.now))) {
      const message = `The cluster did not recover from the faults: ${describeAudit(fork, AUDIT_NAME)}.`
      failures.push(
        explainFailure(fork, {
          kind: 'step',
          name: 'audit',
          signature: 'step audit unfinished',
          isUnfinishedAudit: true,
          message,
          at: simulation.now,
          location: null,
        }),
      )
    }
  }
  if (failures.length === 0) failures.push(...checkEventually(fork))
  const isOwnAndNew = ({ invariant, at }: Violation) =>
    at > simulation.now && fork.options.properties?.some(({ name }) => name === invariant)
  for (const violation of fork.violations().filter(isOwnAndNew))
    failures.push({ ...describeViolation(violation), at: simulation.now })
  const excuse = findExcuse(fork, failures, baseline)
  return { failures: excuse === undefined ? failures : [], excuse }
}

/** A failure that only a search looks for, with the expectation that makes `run` find it too. */
export type SearchFailure = FailureFacts & { readonly expectation: Expectation }

export function listSearchFailures(
  simulation: Simulation,
  baseline: Baseline,
): readonly SearchFailure[] {
  const { now } = simulation
  const describe = (text: string, timing: Timing, assertion: Assertion) => ({
    kind: 'expectation' as const,
    name: text,
    location: null,
    expectation: { timing, assertions: [assertion], text, location: null },
  })
  const failures: SearchFailure[] = []
  const exit = findUnexplainedExit(simulation, baseline.exits)
  if (exit !== undefined) {
    const { machine, at, code, reason } = exit
    const window = {
      kind: 'never',
      from: Math.max(0, at - ms(1) - (at % ms(1))),
      until: now,
    } as const
    failures.push({
      ...describe(`never: { exit-code: ${code} }`, window, {
        kind: 'exit',
        on: machine,
        program: 'etcd',
        code,
      }),
      signature: `expectation exit ${toExitKey(reason)}`,
      message: endSentence(
        `etcd exited on ${machine} with an error that no fault explains: ${reason}`,
      ),
      at,
    })
  }
  const history = baseline.isLinearizable ? checkRunLinearizability(simulation) : undefined
  if (history?.kind === 'violated') {
    failures.push({
      ...describe(
        'linearizable: true',
        { kind: 'at', at: now },
        { kind: 'linearizable', expected: true },
      ),
      signature: 'expectation linearizable',
      message: history.message,
      data: history.data,
      at: now,
    })
  }
  return failures
}

/** Returns a known upstream bug or `OWN_STEP` if such causes explain all the failures of a run. */
export function findExcuse(
  simulation: Simulation,
  failures: readonly FailureFacts[],
  baseline: Baseline,
): string | undefined {
  const excuses = failures.map((failure) => {
    const { kind, name, knownBug } = failure
    if (kind === 'invariant' && baseline.violated.includes(name)) return OWN_STEP
    if (knownBug !== undefined) return simulation.options.failOnKnownBugs ? undefined : knownBug
    if (failure.isEventual)
      return isUnmetByOwnStep(simulation, name, baseline) ? OWN_STEP : undefined
    if (failure.isUnfinishedAudit)
      return isStuckByOwnStep(simulation, baseline) ? OWN_STEP : undefined
    const isErrorExit =
      failure.expectation?.timing.kind === 'never' &&
      failure.expectation.assertions.some((one) => one.kind === 'exit' && one.code === 1)
    return isErrorExit && hasDiverged(simulation, baseline) ? OWN_STEP : undefined
  })
  return excuses.includes(undefined) ? undefined : excuses[0]
}

/** Replacing a member also counts, because it changes the member list on which those steps rely. */
const hasDiverged = (simulation: Simulation, { changes }: Baseline): boolean =>
  listLastingChanges(simulation).join() !== changes.join() ||
  (changes.length > 0 &&
    recordsOf(simulation, 'action.applied').some(
      ({ event }) => event.action.kind === 'replace-member',
    ))

/**
 * Returns true if the machines that stay off are needed for a quorum, or if the steps with a lasting
 * effect have gone differently than in the baseline and a member cannot run, is cut off or is gone.
 */
function isStuckByOwnStep(simulation: Simulation, baseline: Baseline): boolean {
  const problems = simulation.healthProblems() ?? []
  const absent = problems.filter(
    ({ kind, machine }) =>
      (kind === 'stopped' || kind === 'not-started') && simulation.machine(machine),
  )
  const voters = simulation
    .members()
    .filter(
      ({ machine, view }) =>
        !isDiscoveryHost(machine) && !view.isLearner && view.members.length > 0,
    )
  if (absent.length > 0 && absent.length >= voters.length) return true
  const isBlocked =
    problems.some(
      ({ kind }) => kind === 'not-running' || kind === 'separate-cluster' || kind === 'proxy',
    ) || simulation.activeFaults.some(({ action }) => !hasProperty(action, 'shutdown'))
  const isTooSmall = voters.some(({ view }) => view.members.length < baseline.serving.length)
  return (isBlocked || isTooSmall) && hasDiverged(simulation, baseline)
}

/** Unlike the audit, an `eventually` property also sees machines that are off, and learners. */
function isUnmetByOwnStep(simulation: Simulation, name: string, baseline: Baseline): boolean {
  const isIncomplete = simulation
    .healthProblems()
    ?.some(({ kind }) => kind === 'stopped' || kind === 'not-started' || kind === 'learner')
  return (
    baseline.unreachable?.includes(name) ||
    (isIncomplete && hasDiverged(simulation, baseline)) ||
    isStuckByOwnStep(simulation, baseline)
  )
}

/** The etcdctl commands and HTTP paths that change a cluster's members or its data directories. */
const RECONFIGURATION =
  /^(member (add|remove|update|promote)|snapshot|downgrade)|\/(members?|admin)\b/

/** Describes the outcome of each step whose effect does not end by itself, with its real target. */
function listLastingChanges(simulation: Simulation): readonly string[] {
  const applied = recordsOf(simulation, 'action.applied').flatMap(({ event: { action } }) => {
    if (action.kind === 'etcdctl' || action.kind === 'request') {
      const request = action.kind === 'etcdctl' ? action.args.join(' ') : action.url
      const outcome = RECONFIGURATION.test(request) && simulation.outcomeOf(action.id)
      return outcome ? `${request} ${hasSucceeded(outcome)}` : []
    }
    const isLasting = isFault(action)
      ? action.durationUs === undefined
      : action.kind === 'wipe' || action.kind === 'join' || hasProperty(action, 'edits-disk')
    return isLasting ? JSON.stringify(action) : []
  })
  return [
    ...applied,
    ...recordsOf(simulation, 'join.failed').map(({ machine }) => `${machine} did not join`),
  ]
}
