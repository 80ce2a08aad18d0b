import type { SimTime } from '../../base/time.ts'
import { withoutTrigger } from '../../world/actions/triggers.ts'
import type { MachineConfig } from '../../world/config.ts'
import type { ScenarioStep } from './scenario.ts'

/** A boot or reboot after which a machine has different addresses. */
export interface AddressChange {
  readonly at: SimTime
  readonly machine: string
  readonly change: Partial<MachineConfig>
}

/** Returns the address changes in `steps`, ordered by time and then by step order. */
export function findAddressChanges(steps: readonly ScenarioStep[]): readonly AddressChange[] {
  const changes = steps.flatMap(({ at, actions }) =>
    actions.map(withoutTrigger).flatMap((action): readonly AddressChange[] => {
      if (action.kind !== 'boot' && action.kind !== 'reboot') return []
      const { userData: _, etcd: __, flags: ___, ...change } = action.change ?? {}
      return Object.keys(change).length === 0 ? [] : [{ at, machine: action.machine, change }]
    }),
  )
  return changes.sort((a, b) => a.at - b.at)
}

/** Returns the machines by name, with all address changes up to and including `at` applied. */
export function applyAddressChanges(
  machines: ReadonlyMap<string, MachineConfig>,
  changes: readonly AddressChange[],
  at: SimTime,
): ReadonlyMap<string, MachineConfig> {
  const updated = new Map(machines)
  for (const { machine: name, change } of changes.filter((candidate) => candidate.at <= at)) {
    const machine = updated.get(name)
    if (machine !== undefined) updated.set(name, { ...machine, ...change })
  }
  return updated
}
