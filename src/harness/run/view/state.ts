import type { MomentView, StateView, TokenState } from '../../../analysis/render/state.ts'
import { formatRfc3339 } from '../../../base/date.ts'
import type { Simulation } from '../simulation.ts'

/** Where a run stands. */
export function momentOf({ now, scenario }: Simulation): MomentView {
  return { time: now, date: formatRfc3339(scenario.startUs + now, 6) }
}

/** Looks at every machine, every member and the token's directory as they are now; changes nothing. */
export function stateOf(run: Simulation): StateView {
  const { scenario, seed } = run
  return {
    scenario: scenario.name,
    edition: scenario.edition,
    seed,
    ...momentOf(run),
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
    registry: tokenOf(run),
  }
}

function tokenOf(run: Simulation): TokenState | null {
  const registry = run.registry()
  if (registry === undefined) return null
  const entries = registry.entries.map((entry) => ({
    machine: run.machineOf(entry.name),
    ...entry,
  }))
  return { ...registry, entries }
}
