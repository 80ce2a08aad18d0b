import type { SimTime } from '../../base/time.ts'
import { networkFastForwardLimits } from '../../sim/network/exchange.ts'
import { retriesLeft } from '../../sim/network/link.ts'
import { isHandshake } from '../../sim/network/packet.ts'
import { cloneNetwork, type Network } from '../../sim/network/state.ts'
import type { Effect } from '../actions/effects.ts'
import type { Core } from '../core.ts'
import { cloneMachine, type Machine } from '../machines.ts'
import { listPendingEvents, type PendingEvent } from '../pending-events.ts'
import { cloneProcess, type Process } from '../processes/processes.ts'
import type { RetryLoops } from './retry-loops.ts'

/** The changing state of a world, apart from the PRNG and the pending events. */
export type WorldState = readonly [
  Network,
  readonly Machine[],
  ReadonlyMap<number, Process>,
  readonly Effect[],
  RetryLoops,
]

/** A snapshot of a world at the end of a round. */
export interface RoundCheckpoint {
  readonly at: SimTime
  readonly isLooping: boolean
  /** Counts of handled events, recorded events, PRNG draws, and stubbed draws not yet consumed. */
  readonly counts: {
    readonly handled: number
    readonly recorded: number
    readonly draws: number
    readonly pinned: number
    readonly nextProcess: number
  }
  readonly pending: readonly PendingEvent[]
  /** See `Program.fastForwardLimits`. */
  readonly fastForwardLimits: readonly number[]
  /** A copy, unaffected by later events. */
  readonly state: WorldState
}

export function takeCheckpoint(core: Core): RoundCheckpoint {
  const { now: at, handled, seq: recorded, prng, nextProcess } = core
  const pending = listPendingEvents(core)
  return {
    at,
    isLooping: core.loops.isLooping(at),
    counts: { handled, recorded, draws: prng.draws, pinned: prng.stubCount, nextProcess },
    pending,
    fastForwardLimits: fastForwardLimits(core, pending),
    state: copyState(core),
  }
}

/** Returns the live state, not a copy. */
export function liveStateOf({ network, machines, processes, effects, loops }: Core): WorldState {
  return [network, machines, processes, effects.all, loops]
}

function copyState(core: Core): WorldState {
  const { network, machines, processes } = core
  const copies = new Map<number, Process>()
  for (const [id, process] of processes) {
    copies.set(id, cloneProcess(process, core.programOf(process).program))
  }
  return [
    cloneNetwork(network),
    machines.map(cloneMachine),
    copies,
    core.effects.copy(),
    core.loops.clone(),
  ]
}

function fastForwardLimits(core: Core, pending: readonly PendingEvent[]): readonly number[] {
  const limits = [core.loops.settlesAt - core.now - 1, ...networkFastForwardLimits(core.network)]
  for (const { payload } of pending) {
    if (payload) limits.push(retriesLeft(isHandshake(payload.kind), payload.attempt))
  }
  for (const process of core.processes.values()) {
    if (process.status !== 'running') continue
    const { entry, system } = core.contextOf(process)
    limits.push(...(entry.program.fastForwardLimits?.(process.state, system as never) ?? []))
  }
  return limits
}
