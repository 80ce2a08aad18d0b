import type { SimTime } from '../../../base/time.ts'
import { connectionsLeft } from '../../../sim/network/exchange.ts'
import { triesLeft } from '../../../sim/network/link.ts'
import { isOfDial } from '../../../sim/network/packet.ts'
import { cloneNetwork, type Network } from '../../../sim/network/state.ts'
import type { Core } from '../core.ts'
import { cloneMachine, type Machine } from '../machines.ts'
import { type Awaited, awaitedBy } from '../pending-events.ts'
import { cloneProcess, type Process } from '../processes.ts'

/** All that the future of a world hangs on, but for chance and for what it waits for. */
export type WorldState = readonly [Network, readonly Machine[], ReadonlyMap<number, Process>]

/** A world as it was at the end of a round. */
export interface Landmark {
  readonly at: SimTime
  /** Events handled until then, events told, draws made, and pinned draws still to come. */
  readonly counts: {
    readonly handled: number
    readonly told: number
    readonly draws: number
    readonly pinned: number
  }
  readonly awaited: readonly Awaited[]
  /** See `Program.leftUntil`. */
  readonly fastForwardLimits: readonly number[]
  /** A copy. */
  readonly state: WorldState
}

/** The world as it is now. */
export function landmarkOf(core: Core): Landmark {
  const { now: at, handled, seq: told, chance } = core
  const awaited = awaitedBy(core)
  return {
    at,
    counts: { handled, told, draws: chance.draws, pinned: chance.pinned },
    awaited,
    fastForwardLimits: fastForwardLimits(core, awaited),
    state: copyState(core),
  }
}

/** The state itself, not a copy. */
export function stateOf({ network, machines, processes }: Core): WorldState {
  return [network, machines, processes]
}

function copyState(core: Core): WorldState {
  const { network, machines, processes } = core
  const copies = new Map<number, Process>()
  for (const [id, process] of processes) {
    copies.set(id, cloneProcess(process, core.rowOf(process).program))
  }
  return [cloneNetwork(network), machines.map(cloneMachine), copies]
}

function fastForwardLimits(core: Core, awaited: readonly Awaited[]): readonly number[] {
  const left = [...connectionsLeft(core.network)]
  for (const { payload } of awaited) {
    if (payload) left.push(triesLeft(isOfDial(payload.kind), payload.attempt))
  }
  for (const process of core.processes.values()) {
    if (process.status !== 'running') continue
    const { row, system } = core.faceOf(process)
    left.push(...(row.program.fastForwardLimits?.(process.state, system as never) ?? []))
  }
  return left
}
