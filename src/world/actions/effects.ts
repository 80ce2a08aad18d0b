// Counts what each action touches, so that a run can show that its faults had an effect. The counts
// never influence the simulation, and are not part of its fingerprint. actions/effect-rules.ts
// defines what counts for each kind of action.

import { assertDefined } from '../../base/assert.ts'
import type { SimTime } from '../../base/time.ts'
import { matchesDial } from '../../sim/network/firewall.ts'
import type { LinkFault } from '../../sim/network/link-faults.ts'
import { findLink, type Network } from '../../sim/network/state.ts'
import { DISCOVERY_HOST, isDiscoveryHost } from '../host-roles.ts'
import { isEtcd } from '../processes/is-etcd.ts'
import type { Action, ActiveFault, Fault } from './action.ts'
import { hasProperty, isFault } from './action-properties.ts'

/** What an applied action has touched so far. */
export interface Effect {
  /** The action as it was applied, with machines in place of aliases. */
  readonly action: Action
  /** The scheduled action that `action` came from, which may be a trigger or contain aliases. */
  readonly origin: Action
  readonly at: SimTime
  /** When a fault has ended. Null for one that has not. For an instant action, this is `at`. */
  endedAt: SimTime | null
  /** The number of packets, dials, connections, processes or disk operations. */
  touched: number
  /** Why the action has had no effect, if `touched` is 0: a clause such as `m1 was not paused`. */
  reason: string
  /** True if the action cannot touch anything after it has been applied. */
  readonly isFinal: boolean
}

/** Returns true if an action has touched something, or reached the nth message that it waits for. */
export const isEffective = ({ action, touched }: Effect): boolean =>
  touched >= ('nth' in action ? action.nth : 1)

/** Returns when an action has ended, or else when its duration will elapse. Infinite if it has none. */
export const findEnd = ({ action, at, endedAt }: Effect): SimTime =>
  endedAt ?? at + ((isFault(action) ? action.durationUs : undefined) ?? Infinity)

/** A packet of a simulated program or of a test's application. Hosts are given by number. */
export interface CountedPacket {
  readonly from: number
  readonly to: number
  /** The port that the packet dials, if it is a SYN. */
  readonly dialedPort?: number | undefined
  readonly isRequest?: boolean
  /** True for a FIN or an RST. */
  readonly isClose?: boolean
}

/** The parts of `Core` that decide which faults affect a packet or process. */
interface FaultState {
  readonly network: Network
  readonly faults: readonly ActiveFault[]
}

type LinkPhase = 'departure' | 'copy' | 'hold' | 'arrival'

/** When each link fault acts on a packet. */
const LINK_FAULT_PHASES: Readonly<Record<LinkFault['kind'], LinkPhase>> = {
  hold: 'hold',
  'partition-oneway': 'arrival',
  'packet-loss': 'arrival',
  delay: 'departure',
  duplicate: 'copy',
  reorder: 'departure',
}

/** The effects of a world's actions. */
export class Effects {
  /** In order of application. The number of an effect, and of its fault, is its index plus 1. */
  readonly all: Effect[]
  private readonly state: FaultState

  constructor(state: FaultState, from?: Effects) {
    this.state = state
    this.all = from?.copy() ?? []
  }

  copy(): Effect[] {
    return this.all.map((effect) => ({ ...effect }))
  }

  /** Records the end of the fault with this number. */
  end(number: number, now: SimTime): void {
    assertDefined(this.all[number - 1], 'every fault has an effect').endedAt = now
  }

  /** Increments `touched` of the effect with this number. */
  count(number: number): void {
    const effect = this.all[number - 1]
    if (effect !== undefined) effect.touched += 1
  }

  /**
   * Adds to an applied action's count whatever it has touched outside the simulation.
   * @param reason Replaces the effect's `reason`.
   */
  countFor(action: Action, touched: number, reason?: string): void {
    const effect = this.all.findLast((one) => one.action === action)
    if (effect === undefined) return
    effect.touched += touched
    effect.reason = reason ?? effect.reason
  }

  /** Increments the count of each active fault that satisfies a predicate. */
  countActive(predicate: (fault: Fault) => boolean): void {
    for (const { number, action } of this.state.faults) if (predicate(action)) this.count(number)
  }

  /** Counts a packet that is being sent. */
  countDeparture(packet: CountedPacket): void {
    this.countOnLink(packet, 'departure')
  }

  /** Counts a packet that can be sent twice, which the bytes of an application cannot. */
  countCopyable(packet: CountedPacket): void {
    this.countOnLink(packet, 'copy')
  }

  /** Counts a packet that a `hold` fault has kept. */
  countHeld(packet: CountedPacket): void {
    this.countOnLink(packet, 'hold')
  }

  /** Counts a packet that has reached its host, before any fault has dropped it. */
  countArrival(packet: CountedPacket): void {
    this.countOnLink(packet, 'arrival')
    const { network, faults } = this.state
    for (const { number, action } of faults) {
      if (meetsPacket(action, packet, network)) this.count(number)
    }
  }

  /**
   * A random fault counts every packet that it could have hit, so that its effect does not depend
   * on the seed. A packet that is lost anyway does not count.
   */
  private countOnLink({ from, to }: CountedPacket, phase: LinkPhase): void {
    const { network } = this.state
    const link = findLink(network, from, to)
    if (link === undefined || network.hosts[to]?.powered !== true) return
    for (const { number, fault } of link.faults) {
      const isHidden = link.cut && fault.kind !== 'partition-oneway'
      if (LINK_FAULT_PHASES[fault.kind] === phase && !isHidden) this.count(number)
    }
  }

  /**
   * Counts a starting process for the earlier actions that affect it: those that changed its
   * machine's clock or, for etcd, its files or code.
   */
  countProcess(machine: string, program: string): void {
    for (const [index, { action, isFinal }] of this.all.entries()) {
      if (isFinal || ('machine' in action && action.machine !== machine)) continue
      const number = index + 1
      const isFound =
        action.kind === 'clock-skew'
          ? action.durationUs === undefined || this.isActive(number)
          : hasProperty(action, 'awaits-etcd') && isEtcd(program)
      if (isFound) this.count(number)
    }
  }

  private isActive(number: number): boolean {
    return this.state.faults.some((fault) => fault.number === number)
  }
}

/** Returns true if a fault of a host, a firewall or the discovery service acts on a packet. */
function meetsPacket(fault: Fault, packet: CountedPacket, { hosts }: Network): boolean {
  if (fault.kind !== 'firewall' && fault.kind !== 'host' && fault.kind !== 'discovery') return false
  const [sender, receiver] = [hosts[packet.from], hosts[packet.to]]
  if (sender === undefined || receiver === undefined) return false
  const [from, to, port] = [sender.name, receiver.name, packet.dialedPort]
  if (fault.kind === 'firewall') {
    return (
      from !== to &&
      receiver.powered &&
      port !== undefined &&
      matchesDial(fault, { from, to, port })
    )
  }
  // Only traffic between the discovery service and other hosts counts as a use of the service,
  // since its own members always exchange packets. Closing a leftover connection does not count.
  const isUse = isDiscoveryHost(from) !== isDiscoveryHost(to) && packet.isClose !== true
  if (fault.kind === 'discovery' && !isUse) return false
  const host = fault.kind === 'host' ? fault.host : DISCOVERY_HOST
  // A dial fails differently if the address is absent than if its host is merely powered off.
  if (!receiver.powered && fault.state !== 'absent') return false
  switch (fault.state) {
    case 'silent':
    case 'absent':
      return from !== to && (from === host || to === host)
    case 'refusing':
      return to === host && port !== undefined
    case 'hanging':
      // A test application's requests are not simulated packets, so its dial counts instead.
      return to === host && (port !== undefined || packet.isRequest === true)
    case 'storage-down':
    case 'up':
    case 'unknown-host':
      return false
  }
}
