// The machines on which etcd is about to start. Between a step and that start, no member shows what the
// step will bring about.

import { keepsPoweredOff } from './actions/active-faults.ts'
import { isSetUpForEtcd } from './config.ts'
import type { Core } from './core.ts'
import type { Machine } from './machines.ts'
import { isEtcd } from './processes/is-etcd.ts'
import { listProcesses } from './processes/process-lifecycle.ts'
import { listMembersOf, type RunningMember } from './view.ts'

/** Returns true from the boot or reboot of a machine that is set up for etcd until etcd starts. */
function bootsEtcd({ config, change, power, shutdown, hasStartedEtcd }: Machine): boolean {
  if (config === null || power === 'off' || shutdown === 'power-off') return false
  if (shutdown === 'reboot') return isSetUpForEtcd({ ...config, ...change })
  return !hasStartedEtcd && isSetUpForEtcd(config)
}

/** Like `bootsEtcd`, but also true while the machine is off for a `duration`, after which it boots by itself. */
export function willBootEtcd({ faults }: Core, machine: Machine): boolean {
  const cuts = faults.filter((fault) => keepsPoweredOff(fault, machine.name))
  const returns = cuts.length > 0 && cuts.every(({ action }) => action.durationUs !== undefined)
  return returns ? machine.config !== null && isSetUpForEtcd(machine.config) : bootsEtcd(machine)
}

const knowsRole = ({ program, view }: RunningMember): boolean =>
  isEtcd(program) && (view.clusterId !== null || view.role === 'proxy' || view.role === 'standby')

/**
 * Returns a machine with an etcd that has yet to become a member of some cluster, a proxy or a
 * standby, or to exit.
 */
export function findUndecidedEtcd(core: Core): string | undefined {
  return core.machines.find((machine) => {
    if (machine.config === null) return false
    if (bootsEtcd(machine)) return true
    const etcds = listProcesses(core, machine).filter(({ program }) => isEtcd(program))
    return etcds.length > listMembersOf(core, [machine.name]).filter(knowsRole).length
  })?.name
}
