import type { EtcdVersion } from '../../base/version.ts'
import type { NetworkInput } from '../network/environment.ts'
import type { WriteId } from './disk.ts'
import type { MemberView } from './member-view.ts'
import type { ProcessId, Signal, StartOptions, TimerName } from './process.ts'
import type { System } from './system.ts'

export type { ProcessId, Signal, StartOptions, TimerName } from './process.ts'

/**
 * What runs on a machine: init, etcd, the discovery service, a client.
 *
 * The state is plain data owned by the world: no closures, promises or iterators. A program is one
 * shared constant; everything that differs between two processes is in their states.
 *
 * Programs of one's own are handed to a run by its option `programs`, and begun by a `start` intervention.
 *
 * @example
 * ```ts
 * import { type Program, scenario, seconds, Simulation } from 'etcdsim'
 *
 * // Answers every request by how many there were.
 * const counter: Program<{ count: number }> = {
 *   name: 'counter',
 *   timers: [],
 *   start(system) {
 *     system.listen(8000)
 *     return { count: 0 }
 *   },
 *   handle(state, input, system) {
 *     if (input.kind !== 'request') return
 *     state.count += 1
 *     system.answer(input.exchange, { status: 200, headers: [] }, String(state.count))
 *   },
 *   clone: (state) => ({ ...state }),
 * }
 * const story = scenario({
 *   title: 'A service of my own',
 *   edition: '3.4',
 *   seed: '1',
 *   machines: [{ name: 'm1', 'private-ipv4': '10.0.0.1', bare: true }],
 *   ends: '10s',
 * })
 * const run = Simulation.start(story, { programs: [counter] })
 * run.apply({ kind: 'start', machine: 'm1', program: 'counter', env: {}, args: [] })
 * run.runUntil(seconds(10))
 * ```
 */
export interface Program<S, O = StartOptions, H extends System = System> {
  /** As a unit names it: "etcd", "fleet", "discovery-front". */
  readonly name: string
  /**
   * Hosts of this edition run it under its name, before a program that names none: there are two
   * programs called "etcd".
   */
  readonly edition?: EtcdVersion
  /** The timer names it uses, at most 100: their order ranks timers that come due together. */
  readonly timers: readonly TimerName[]
  /** True when it handles SIGTERM and SIGINT itself; otherwise they end it at once. */
  readonly handlesSignals?: boolean
  /** Begins a process; called once, when the process has been loaded. */
  start(system: H, options: O): S
  /** Handles one input; never called again after `host.exit`. */
  handle(state: S, input: ProgramInput, system: H): void
  /**
   * For each thing that this program will do without a timer, because a counter or a clock passes a limit: what
   * is left until then, in any unit, negative afterwards. Always in the same order; nothing when left out.
   *
   * Quiet times are leapt over, and no leap passes such a limit.
   */
  fastForwardLimits?(state: S, system: H): readonly number[]
  /** How a member of a cluster stands, for claims and tests; for programs that are one. Changes nothing. */
  inspect?(state: S): MemberView
  /** A copy that shares only immutable values (entries, messages, strings). */
  clone(state: S): S
}

/** What a program is told: by the network, its timers, the disk and its operating system. */
export type ProgramInput =
  | NetworkInput
  | { readonly kind: 'timer'; readonly timer: TimerName; readonly key: number }
  /** Everything written up to this id is on the disk. */
  | { readonly kind: 'written'; readonly upTo: WriteId }
  | { readonly kind: 'signal'; readonly signal: 'SIGTERM' | 'SIGINT' }
  /** A child of this process says that it is up. */
  | { readonly kind: 'ready'; readonly process: ProcessId }
  /** A child of this process ended (only init has children). */
  | {
      readonly kind: 'exited'
      readonly process: ProcessId
      readonly code: number | null
      readonly signal: Signal | null
    }
