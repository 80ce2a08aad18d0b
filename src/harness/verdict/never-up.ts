// Decides whether the faults of a run can have kept its cluster from ever becoming healthy. The rules
// are those of a search: once the faults have ended and the cluster has had time to recover, a machine
// may be down only for a lasting fault, an exit that has a cause, or a known upstream bug.

import type { HealthProblem } from '../../analysis/health/health-problems.ts'
import { isHarmful } from '../../world/actions/action-properties.ts'
import { disturbs } from '../../world/actions/active-faults.ts'
import { DISCOVERY_HOST } from '../../world/host-roles.ts'
import { isHealthy } from '../engine/assertions/state.ts'
import { findDisturbance } from '../engine/disturbances.ts'
import { recordsOf } from '../engine/run-view.ts'
import type { Simulation } from '../engine/simulation.ts'
import { explainExits } from './exits.ts'
import { listVictims } from './known-bugs/explain.ts'
import { awaitRecovery, outlastFaults } from './recovery.ts'
import { canElect, findDisablingStep } from './waivers.ts'

/** Returns the health problems that remain after the time to recover, and that no fault accounts for. */
export function listUncausedProblems(ended: Simulation): readonly HealthProblem[] {
  if (listUncausedNow(ended).length === 0) return []
  const run = ended.fork()
  outlastFaults(run)
  const hasRecovered = awaitRecovery(run, () => isHealthy(run) || run.parts.intended.wasHealthy)
  return hasRecovered ? [] : listUncausedNow(run)
}

function listUncausedNow(run: Simulation): readonly HealthProblem[] {
  const problems = run.healthProblems() ?? []
  const excused = [...explainExits(run, []).allowed, ...listVictims(run)]
  const uncaused = problems.filter(
    (problem) =>
      !excused.some(({ machine }) => machine === problem.machine) && !hasFault(run, problem),
  )
  if (uncaused.length === problems.length) return problems
  // A running member may be waiting for the disabled ones: to form the cluster, or for a majority.
  const { clusterId, voters } = run.world.membership.current
  const isDisabled = (name: string) =>
    problems.some((one) => one.machine === name && !uncaused.includes(one))
  const mayWait =
    clusterId === null ||
    !canElect(
      run,
      voters.filter((name) => !isDisabled(name)),
    )
  return uncaused.filter((problem) => !(mayWait && isRunning(problem)))
}

const isRunning = ({ kind }: HealthProblem): boolean =>
  kind !== 'not-started' && kind !== 'not-running' && kind !== 'unclaimed'

function hasFault(run: Simulation, problem: HealthProblem): boolean {
  const { machine } = problem
  const found = findDisablingStep(run, machine)
  const event = found?.step.event
  const isByFault = event?.kind === 'action.applied' && isHarmful(event.action)
  if (isRunning(problem)) {
    const isOutside =
      !run.world.membership.current.members.includes(machine) ||
      run.world.membership.current.clusterId === null
    const lacksService =
      isOutside &&
      run.world.activeFaults.some(({ action }) => disturbs(action, machine, DISCOVERY_HOST))
    return isByFault || lacksService
  }
  // A fault of the network keeps etcd from starting only if the machine has missed its user-data.
  const boot = recordsOf(run, 'machine.powered-on', machine).at(-1)
  const isProvisioned = recordsOf(run, 'config.applied', machine).length > 0
  const hasService = run.scenario.machines.some(({ name, etcd }) => name === machine && etcd)
  const missedUserData =
    boot !== undefined &&
    !isProvisioned &&
    !hasService &&
    findDisturbance(run, [machine], boot.t, run.now)
  return (isByFault && found?.state !== 'cut-off') || Boolean(missedUserData)
}
