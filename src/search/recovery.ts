// The check of recovery: once the faults have ended, every voter that served a write and a read at
// the end of the baseline must do so again. The check is an `audit` step, so that a saved
// counterexample can state it.

import { formatDuration } from '../base/text/duration.ts'
import { type Micros, type SimTime, seconds } from '../base/time.ts'
import { checkRunLinearizability } from '../harness/run/assertions/linearizable.ts'
import { listErrorExits } from '../harness/run/evidence/system.ts'
import {
  awaitRecovery,
  outlastFaults,
  RECOVERY_AUDIT,
  recoveryTimeAfter,
} from '../harness/run/recovery.ts'
import { recordsOf } from '../harness/run/run-view.ts'
import type { Simulation } from '../harness/run/simulation.ts'
import { isStrictRun } from '../harness/run/verdict.ts'
import { parseSteps } from '../harness/scenario/parse-steps.ts'
import type { Scenario } from '../harness/scenario/scenario.ts'
import type { Step } from '../harness/scenario/schema.ts'
import { clusterStatus } from '../sim/host/cluster-status.ts'
import { hasProperty, isFault } from '../world/actions/action-properties.ts'
import { isDisturbedForever } from '../world/actions/active-faults.ts'
import { withoutTrigger } from '../world/actions/triggers.ts'
import { isDiscoveryHost } from '../world/host-roles.ts'
import { append, type Edit, remove, set } from './document.ts'
import { toExitKey } from './exits.ts'
import { startSteps } from './faults/space.ts'
import { canOthersWork, listWaivers, readReconfiguration, type Waiver } from './waivers.ts'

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
  /** The members that the model of a generated scenario predicts for its end. */
  readonly members?: readonly string[]
  readonly isLinearizable: boolean
  /** If true, a run fails if it needs a waiver of recovery that the baseline did not need. */
  readonly isStrict: boolean
  /** See `listLastingChanges`. */
  readonly changes: readonly string[]
  /** The machines that the steps leave unable to work even without faults. */
  readonly waivers: readonly Waiver[]
}

const AUDIT_US = seconds(10)

/**
 * Examines a baseline that has ended. Does not change it.
 * @param trustsHealth If true, a healthy cluster is assumed to pass its audit, which saves running it.
 */
export function observeBaseline(ended: Simulation, trustsHealth = false): Baseline {
  const simulation = trustsHealth ? ended : finishElection(ended)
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
  const isServing =
    serving.length > 0 &&
    (isAudited ||
      (trustsHealth && problems.length === 0) ||
      runAudit(simulation.fork(), step, AUDIT_US))
  return {
    audit: isServing ? step : null,
    serving,
    exits: [...new Set(listErrorExits(simulation).map(({ reason }) => toExitKey(reason)))],
    violated: [...new Set(simulation.violations().map(({ invariant }) => invariant))],
    isLinearizable: checkRunLinearizability(simulation).kind !== 'violated',
    isStrict: isStrictRun(simulation),
    changes,
    waivers: listUnhealthyWaivers(simulation),
  }
}

/** A test may end during an election. Returns a fork in which that is over, or else the run itself. */
function finishElection(simulation: Simulation): Simulation {
  const isLed = (run: Simulation) =>
    !run.healthProblems()?.some(({ kind }) => kind === 'no-leader' || kind === 'lagging')
  if (isLed(simulation)) return simulation
  const fork = simulation.fork()
  return awaitRecovery(fork, () => isLed(fork), AUDIT_US) ? fork : simulation
}

/** Returns true if the audit finishes in time. */
function runAudit(fork: Simulation, audit: Step, withinUs?: Micros, id = RECOVERY_AUDIT): boolean {
  fork.scheduleSteps(parseSteps({ ...audit, as: id }, fork.stepScope))
  const hasPassed = () =>
    fork.workloads.some(({ config, isFinished }) => isFinished && config.id === id)
  return awaitRecovery(fork, hasPassed, withinUs)
}

/**
 * Lists the machines that are unhealthy because of a step. It leaves out those of a fault that a search
 * has generated to last for ever, because the user has asked for that.
 */
export function listUnhealthyWaivers(simulation: Simulation): readonly Waiver[] {
  const isPlanned = simulation.steps.some(
    ({ isGenerated, actions }) =>
      isGenerated && actions.map(withoutTrigger).some((one) => isFault(one) && one.lastsForever),
  )
  const unhealthy = simulation.healthProblems()?.map(({ machine }) => machine) ?? []
  return listWaivers(simulation, unhealthy).filter(
    ({ machine, cause }) =>
      !isPlanned ||
      (cause !== 'cut-off' && !isDisturbedForever(simulation.activeFaults, machine, machine)),
  )
}

/**
 * Returns the waivers that account for an audit that has not finished: the other machines lack a
 * majority, or pass an audit of their own. Empty if the failure stands.
 */
export function waiveRecovery(simulation: Simulation, baseline: Baseline): readonly Waiver[] {
  const { members, voters } = simulation.membership.current
  const unhealthy = simulation.healthProblems()?.map(({ machine }) => machine) ?? []
  const required = [...new Set([...baseline.serving, ...voters])]
  const waivers = listWaivers(simulation, [...required, ...unhealthy])
  if (waivers.length === 0 || !canOthersWork(simulation, waivers, required)) return waivers
  const isLearner = (name: string) => members.includes(name) && !voters.includes(name)
  const to = required.filter(
    (name) => !isLearner(name) && !waivers.some(({ machine }) => machine === name),
  )
  const { 'min-members': _, ...fields } = Object(baseline.audit?.audit)
  return runAudit(simulation.fork(), { audit: { ...fields, to } }, AUDIT_US, OTHERS_AUDIT)
    ? waivers
    : []
}

const OTHERS_AUDIT = 'audit-of-others'

/** Returns the steps that start etcd again on the bare machines on which a fault may have ended it. */
const listRestarts = ({ machines }: Scenario, { serving }: Baseline): readonly Step[] =>
  machines.flatMap(({ name, bare }) =>
    bare && serving.includes(name) ? { start: name, 'allow-failure': true } : [],
  )

/** Returns the edits that make a scenario end with the check of recovery from an outage. */
export function appendRecovery(
  scenario: Scenario,
  baseline: Baseline,
  outage: { readonly from: SimTime; readonly until: SimTime },
): readonly Edit[] {
  const { audit } = baseline
  const steps = [...listRestarts(scenario, baseline), ...(audit ? [audit] : [])]
  const endsAt = outage.until + (audit ? recoveryTimeAfter(outage.until - outage.from) : 0)
  return [
    append('steps', startSteps({ at: outage.until }, steps)),
    set(['duration'], formatDuration(seconds(Math.ceil(endsAt / seconds(1))))),
    audit ? set(['end-with-workload'], true) : remove(['end-with-workload']),
  ]
}

/**
 * Carries out the same steps after a test's body or a command, whose end is not known in advance.
 * Returns a fork, because the clients of the original must not see any more events.
 */
export function recover(simulation: Simulation, baseline: Baseline): Simulation {
  if (baseline.audit === null) return simulation
  const fork = simulation.fork()
  const schedule = (steps: readonly Step[]) => fork.scheduleSteps(parseSteps(steps, fork.stepScope))
  // Ending the faults at once saves time, unless that would also end a lasting one of the test.
  if (fork.activeFaults.some(({ action }) => action.durationUs === undefined)) outlastFaults(fork)
  else schedule([{ heal: true, 'allow-failure': true }])
  schedule(listRestarts(fork.scenario, baseline))
  if (runAudit(fork, baseline.audit)) awaitRecovery(fork, () => !fork.awaitsProgress)
  return fork
}

/** Describes the outcome of each step whose effect does not end by itself, with its real target and the voters at that time. */
export function listLastingChanges(simulation: Simulation): readonly string[] {
  const applied = recordsOf(simulation, 'action.applied').flatMap(({ t, event: { action } }) => {
    const listVoters = () => simulation.membership.at(t)?.voters ?? []
    const change = readReconfiguration(simulation, action)
    if (change !== undefined) return `${change.request} ${change.isDone} ${listVoters()}`
    const isLasting = isFault(action)
      ? action.durationUs === undefined && !action.lastsForever
      : action.kind === 'wipe' || action.kind === 'join' || hasProperty(action, 'edits-disk')
    return isLasting ? `${JSON.stringify(action)} ${listVoters()}` : []
  })
  return [
    ...applied,
    ...recordsOf(simulation, 'join.failed').map(({ machine }) => `${machine} did not join`),
  ]
}
