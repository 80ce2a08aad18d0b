import type { HostMode } from '../../../sim/network/state.ts'
import type { Fault, Action } from '../action.ts'
import type { Core } from '../core.ts'
import { setDiscovery } from '../discovery-host.ts'
import { isForGood, repeal } from './active-faults.ts'

type Of<K extends Action['kind']> = Extract<Action, { readonly kind: K }>

/** What is a state of a host: of several, the latest that is in force holds. */
type HostState = Of<'host' | 'discovery'>

/** Brings a host into a state; one without name and end ends those before it. */
export function beginState(core: Core, does: HostState, number: number): void {
  if (isForGood(does)) {
    repeal(core, (fault) => fault.number !== number && isOfSameKind(fault.does, does))
  }
  settleState(core, does)
}

const isOfSameKind = (one: Fault, other: HostState): boolean =>
  one.kind === 'host' && other.kind === 'host' ? one.host === other.host : one.kind === other.kind

/** Brings a host into the state that its faults make, after one of them has begun or ended. */
export function settleState(core: Core, does: HostState): void {
  if (does.kind === 'discovery') {
    const last = core.faults.findLast((fault) => fault.does.kind === 'discovery')
    setDiscovery(core, last?.does.kind === 'discovery' ? last.does.state : 'up')
  }
  const name = hostOf(does)
  const host = core.network.hosts[core.hostNumbers.get(name ?? '') ?? -1]
  const last = core.faults.findLast((fault) => hostOf(fault.does) === name)
  if (host !== undefined) host.mode = last === undefined ? 'up' : modeOf(last.does)
}

/** The host that a fault brings into a state; undefined for any other fault. */
function hostOf(does: Fault): string | undefined {
  if (does.kind === 'host') return does.host
  return does.kind === 'discovery' ? 'discovery' : undefined
}

function modeOf(does: Fault): HostMode {
  if (does.kind !== 'host' && does.kind !== 'discovery') return 'up'
  const { state } = does
  return state === 'storage-down' || state === 'unknown-host' ? 'up' : state
}

/** Lets the firewall have the rules of the blueprint and those that are in force. */
export function settleFirewall(core: Core): void {
  const rules = core.faults.flatMap(({ does }) => (does.kind === 'firewall' ? [does] : []))
  core.network.firewall = [...core.worldConfig.network.firewall, ...rules]
  core.network.blocked.clear()
}

/** Lets the answer to one exchange to come be lost or late. */
export function tamperWithReply(core: Core, does: Of<'tamper-reply'>, fault: number): void {
  const { from, method, path, effect, nth: remaining } = does
  const tamper = { fault, from: core.machineNamed(from).number, method, path, effect, remaining }
  core.network.tampers = [...core.network.tampers, tamper]
}

/** Forgets an answer that has not been tampered with yet. */
export function spareReply(core: Core, fault: number): void {
  core.network.tampers = core.network.tampers.filter((tamper) => tamper.fault !== fault)
}
