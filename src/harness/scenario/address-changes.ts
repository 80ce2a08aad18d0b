import type { SimTime } from '../../base/time.ts'
import type { MachineConfig } from '../../world/runtime/config.ts'
import type { ScenarioStep } from './scenario.ts'

/** A machine comes back with other addresses. */
export interface Move {
  readonly at: SimTime
  readonly machine: string
  readonly change: Partial<MachineConfig>
}

/** Every move of these steps, by time; of one time, in the order of the steps. */
export function movesIn(steps: readonly ScenarioStep[]): readonly Move[] {
  const moves = steps.flatMap(({ at, does }) =>
    does.flatMap((done): readonly Move[] => {
      if (done.kind !== 'boot' && done.kind !== 'reboot') return []
      const { userData: _, ...change } = done.change ?? {}
      return Object.keys(change).length === 0 ? [] : [{ at, machine: done.machine, change }]
    }),
  )
  return moves.sort((a, b) => a.at - b.at)
}

/** Machines by name as they are after the moves up to a time: what steps call by name is there. */
export function machinesAt(
  machines: ReadonlyMap<string, MachineConfig>,
  moves: readonly Move[],
  at: SimTime,
): ReadonlyMap<string, MachineConfig> {
  const placed = new Map(machines)
  for (const { machine: name, change } of moves.filter((move) => move.at <= at)) {
    const machine = placed.get(name)
    if (machine !== undefined) placed.set(name, { ...machine, ...change })
  }
  return placed
}
