import type { HostMode } from '../../sim/network/state.ts'
import { resetUnreadConnections } from '../../sim/network/teardown.ts'
import type { Core } from '../core.ts'
import { setDiscoveryState } from '../discovery-host.ts'
import type { Action, Fault } from './action.ts'
import { deactivateFaults, isPermanentFault } from './active-faults.ts'
import { hostWithState } from './impact.ts'

type Of<K extends Action['kind']> = Extract<Action, { readonly kind: K }>

/** A fault that sets a host's state. If several are active, the latest applies. */
type HostState = Of<'host' | 'discovery'>

/** Applies a host-state fault. A permanent one replaces the earlier faults of that host. */
export function startHostFault(core: Core, action: HostState, number: number): void {
  if (isPermanentFault(action)) {
    deactivateFaults(
      core,
      (fault) => fault.number !== number && hasSameTarget(fault.action, action),
    )
  }
  updateHostState(core, action)
}

const hasSameTarget = (a: Fault, b: HostState): boolean =>
  a.kind === 'host' && b.kind === 'host' ? a.host === b.host : a.kind === b.kind

/** Recomputes a host's state from its active faults. */
export function updateHostState(core: Core, action: HostState): void {
  if (action.kind === 'discovery') {
    const last = core.faults.findLast((fault) => fault.action.kind === 'discovery')
    setDiscoveryState(core, last?.action.kind === 'discovery' ? last.action.state : 'up')
  }
  const name = hostWithState(action)
  const number = core.hostNumbers.get(name ?? '') ?? -1
  const host = core.network.hosts[number]
  const last = core.faults.findLast((fault) => hostWithState(fault.action) === name)
  if (host === undefined) return
  host.mode = last === undefined ? 'up' : modeOf(last.action)
  if (host.mode !== 'hanging') resetUnreadConnections(core.network, core, number)
}

function modeOf(action: Action): HostMode {
  if (action.kind !== 'host' && action.kind !== 'discovery') return 'up'
  const { state } = action
  return state === 'storage-down' || state === 'unknown-host' ? 'up' : state
}

/** Rebuilds the firewall from the configured rules and the active firewall faults. */
export function updateFirewall(core: Core): void {
  const rules = core.faults.flatMap(({ action }) => (action.kind === 'firewall' ? [action] : []))
  core.network.firewall = [...core.worldConfig.network.firewall, ...rules]
  core.network.blocked.clear()
}

export function updateDns({ network, faults }: Core): void {
  network.dnsFaults = faults.flatMap(({ action, number }) =>
    action.kind === 'dns' ? { ...action, number } : [],
  )
}

/** Arranges for the response to a future request to be dropped or delayed. */
export function addResponseFault(core: Core, action: Of<'tamper-response'>, fault: number): void {
  const { from, method, path, effect, nth: remaining } = action
  const tamper = { fault, from: core.machineByName(from).number, method, path, effect, remaining }
  core.network.responseFaults = [...core.network.responseFaults, tamper]
}

/** Cancels a response fault that has not triggered yet. */
export function removeResponseFault(core: Core, fault: number): void {
  core.network.responseFaults = core.network.responseFaults.filter(
    (tamper) => tamper.fault !== fault,
  )
}
