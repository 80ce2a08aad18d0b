import type { StateView, TimeView, TokenState } from '../../analysis/render/state.ts'
import { formatRfc3339 } from '../../base/date.ts'
import type { Simulation } from '../engine/simulation.ts'
import { findSimulatedVersion } from '../scenario/launches.ts'

export function captureTime({ now, scenario }: Simulation): TimeView {
  return { time: now, date: formatRfc3339(scenario.startUs + now, 6) }
}

/**
 * Returns a snapshot of all machines, members and the discovery registry, without affecting the
 * simulation.
 */
export function captureState(run: Simulation): StateView {
  const { scenario, seed } = run
  return {
    scenario: scenario.name,
    etcdVersion: findSimulatedVersion(scenario),
    seed,
    ...captureTime(run),
    machines: run.machines().map(({ exits, ...machine }) => ({
      ...machine,
      exits: exits.map(({ program, code, signal, at }) => ({ program, code, signal, at })),
    })),
    members: run.members().map(({ machine, program, view }) => ({
      machine,
      program,
      name: view.name,
      role: view.role,
      isLearner: view.isLearner,
      isBlocked: view.isBlocked === true,
      clusterId: view.clusterId,
      term: view.term,
      leader: view.leader === '' ? null : run.machineOf(view.leader),
      members: view.members.map(({ name, peerUrl }) => run.machineOf(name) || peerUrl),
      commitIndex: view.commitIndex,
      lastIndex: view.lastIndex,
      appliedIndex: view.appliedIndex,
      storeIndex: view.storeIndex,
      keys: view.keys(),
    })),
    registry: captureRegistry(run),
  }
}

function captureRegistry(run: Simulation): TokenState | null {
  const registry = run.registry()
  if (registry === undefined) return null
  const entries = registry.entries.map((entry) => ({
    machine: run.machineOf(entry.name),
    ...entry,
  }))
  return { ...registry, entries }
}
