import type { Invariant } from '../../analysis/invariants/invariant.ts'
import { INVARIANTS } from '../../analysis/invariants/registry.ts'
import { throwIssue } from '../../base/errors.ts'
import { findClosestName } from '../../base/text/suggest.ts'
import type { SimTime } from '../../base/time.ts'
import type { EtcdVersion } from '../../base/version.ts'
import { Simulation } from '../../harness/run/simulation.ts'
import type { SimulationOptions } from '../../harness/run/simulation-options.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import type { DomainEvent } from '../../sim/host/event.ts'
import type { InjectedBug } from '../../world/runtime/bug-hooks.ts'
import type { TraceRecord } from '../../world/runtime/trace-record.ts'
import { createClusterScenario } from './cluster.ts'
import { annotateFailure, InvariantViolationError } from './failure.ts'
import { type Fault, FaultInjector, violatedInvariants } from './fault-injector.ts'
import { Scheduler } from './scheduler.ts'
import { installShims } from './shims.ts'
import { World, waitForCluster } from './world.ts'

/** Options of `simulate`. */
export interface WorldOptions {
  /** The etcd version of a cluster that is given by its size. Default: `3.4`. */
  readonly etcdVersion?: EtcdVersion
  /** PRNG seed. The same seed and options give the same run. Default: the scenario's seed. */
  readonly seed?: number | string
  /** Power-on time of each machine, in machine order, in microseconds. */
  readonly bootTimes?: readonly SimTime[]
  /** Faults to inject. Default: none. */
  readonly faults?: readonly Fault[]
  /**
   * When the test body starts and fault times are measured from: once the cluster is up, or at
   * power-on. Default: `up`.
   */
  readonly from?: 'up' | 'power-on'
  /** Bugs to inject: built-in ones by name, or custom ones. */
  readonly bugs?: readonly (string | InjectedBug)[]
  /** Custom programs, which `start` actions and systemd units can refer to by name. */
  readonly programs?: NonNullable<SimulationOptions['programs']>
  /** Custom invariants, checked in addition to the built-in ones. */
  readonly invariants?: readonly Invariant<unknown, TraceRecord<DomainEvent>>[]
  /** Names of invariants whose violation does not fail the test. */
  readonly allowViolations?: readonly string[]
  /**
   * Base name of the file that a failure writes to `.etcdsim/`. Default: derived from the run's
   * fingerprint.
   */
  readonly name?: string
}

// Install on import, so that modules loaded later that save a reference to `setTimeout` get the
// shim.
installShims()

/**
 * Boots a simulated cluster, schedules the faults and calls `body` with the world. Returns the
 * result of `body`. It needs no particular test framework.
 *
 * @param cluster The size of a cluster (m1, m2, ...) that bootstraps through a discovery service,
 *   or a scenario.
 * @throws The error that `body` throws, or an error for a violated invariant. Its message ends with
 *   the last events and a command that shows the whole run.
 * @example
 * ```ts
 * import { seconds } from 'etcdsim'
 * import { simulate } from 'etcdsim/testing'
 *
 * const crash = { kind: 'crash', machine: 'leader', disk: 'kept' } as const
 * const faults = [{ at: seconds(1), duration: seconds(10), action: crash }]
 *
 * await simulate(3, { seed: 7, faults }, (world) => {
 *   world.advance(seconds(5))
 *   const { status } = world.request({ put: { key: '/a', value: '1', from: 'leader' } })
 *   if (status !== 201) throw new Error(`Expected two of three members to accept a write, got ${status}.`)
 * })
 * ```
 */
export async function simulate<T>(
  cluster: number | Scenario,
  options: WorldOptions,
  body: (world: World) => T | Promise<T>,
): Promise<T> {
  const { allowViolations = [], name } = options
  validateAllowedViolations(options)
  const run = startSimulation(cluster, options)
  try {
    const faults = new FaultInjector(run)
    const scheduler = new Scheduler(run, faults)
    const parts = { run, faults, scheduler, checkInvariants: () => checkInvariants(run, options) }
    if (options.from !== 'power-on')
      waitForCluster(parts, typeof cluster === 'number' ? cluster : 0)
    faults.schedule(options.faults ?? [])
    const result = await body(new World(parts))
    // The application may have caught the error of a failed `world.check`.
    if (scheduler.failure !== undefined) throw scheduler.failure.value
    checkInvariants(run, options)
    return result
  } catch (thrown) {
    throw annotateFailure({ run, name, allowViolations }, thrown)
  }
}

function startSimulation(cluster: number | Scenario, options: WorldOptions): Simulation {
  const { etcdVersion = '3.4', seed, bootTimes = [], bugs, programs, invariants } = options
  const scenario =
    typeof cluster === 'number' ? createClusterScenario(cluster, etcdVersion) : cluster
  const machines = scenario.machines.map((machine, index) => {
    const bootAt = bootTimes[index]
    return bootAt === undefined ? machine : { ...machine, bootAt }
  })
  return Simulation.start(
    { ...scenario, machines },
    {
      ...(seed === undefined ? {} : { seed: String(seed) }),
      ...(bugs === undefined ? {} : { bugs }),
      ...(programs === undefined ? {} : { programs }),
      ...(invariants === undefined ? {} : { invariants }),
    },
  )
}

function checkInvariants(
  run: Simulation,
  { allowViolations = [], faults = [] }: WorldOptions,
): void {
  const violation = run.violations().find(({ invariant }) => !allowViolations.includes(invariant))
  if (violation === undefined) return
  violatedInvariants.set(faults, violation.invariant)
  throw new InvariantViolationError(violation)
}

function validateAllowedViolations({ allowViolations = [], invariants = [] }: WorldOptions): void {
  const names = [...INVARIANTS, ...invariants].map(({ name }) => name)
  const unknown = allowViolations.find((name) => !names.includes(name))
  if (unknown === undefined) return
  const suggestion = findClosestName(unknown, names)
  throwIssue({
    code: 'TESTING_UNKNOWN_INVARIANT',
    message: `Unknown invariant "${unknown}".`,
    hint: `${suggestion === undefined ? '' : `Did you mean "${suggestion}"? `}Use one of ${names.join(', ')}.`,
  })
}
