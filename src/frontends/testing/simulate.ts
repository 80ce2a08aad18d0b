import type { Invariant } from '../../analysis/invariants/invariant.ts'
import { INVARIANTS } from '../../analysis/invariants/registry.ts'
import { throwIssue } from '../../base/errors.ts'
import { nearestName } from '../../base/text/suggest.ts'
import type { SimTime } from '../../base/time.ts'
import { Simulation } from '../../harness/run/simulation.ts'
import type { SimulationOptions } from '../../harness/run/simulation-options.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import type { InjectedBug } from '../../world/runtime/bug-hooks.ts'
import type { StampedEvent } from '../../world/runtime/trace-record.ts'
import { clusterOf, type EtcdVersion } from './cluster.ts'
import { BrokenInvariant, tellStory } from './failure.ts'
import { brokenWith, type Fault, FaultPlan } from './fault-plan.ts'
import { Stage } from './scheduler.ts'
import { prepareSurroundings } from './shims.ts'
import { awaitCluster, World } from './world.ts'

/** What kind of world it is, and what goes wrong in it. */
export interface WorldOptions {
  /** Which etcd runs in a cluster that is given by its size; `3.4` when left out. */
  readonly edition?: EtcdVersion
  /** Equal seeds, equal worlds. */
  readonly seed?: number | string
  /** When each machine is powered on, in their order. */
  readonly boots?: readonly SimTime[]
  readonly faults?: readonly Fault[]
  /** What the times of faults count from, and when the test begins; `up` when left out. */
  readonly from?: 'up' | 'power-on'
  /** Bugs that are planted, by name or of one's own. */
  readonly bugs?: readonly (string | InjectedBug)[]
  /** Programs of one's own, which `start` interventions and units of the machines can name. */
  readonly programs?: NonNullable<SimulationOptions['programs']>
  /** What must stay true besides the invariants of the package. All are checked at the end. */
  readonly invariants?: readonly Invariant<unknown, StampedEvent>[]
  /** Names of invariants that may break here. */
  readonly allow?: readonly string[]
  /** Of the story that a failure leaves in `.etcdsim/`. */
  readonly name?: string
}

// Modules that are loaded after this one, and keep `setTimeout` for themselves, keep the simulation's.
prepareSurroundings()

/**
 * Boots a cluster, strikes it with faults and hands it over. Gives what the test gives. Works with every test
 * framework, and with none.
 *
 * @param what Members of a cluster, m1, m2, ..., that is founded by a discovery service; or a scenario of one's own.
 * @throws what the test throws, or that an invariant is broken. The message ends with what happened last, and
 * with the command that shows all of it.
 *
 * @example
 * ```ts
 * import { seconds } from 'etcdsim'
 * import { simulate } from 'etcdsim/testing'
 *
 * const crash = { kind: 'crash', machine: 'leader', disk: 'kept' } as const
 * const faults = [{ at: seconds(1), lasts: seconds(10), does: crash }]
 *
 * await simulate(3, { seed: 7, faults }, (world) => {
 *   world.pass(seconds(5))
 *   const { status } = world.ask({ put: { key: '/a', value: '1', via: 'leader' } })
 *   if (status !== 201) throw new Error(`A cluster without one of three should write, not say ${status}.`)
 * })
 * ```
 */
export async function simulate<T>(
  what: number | Scenario,
  options: WorldOptions,
  body: (world: World) => T | Promise<T>,
): Promise<T> {
  const { allow = [], name } = options
  checkAllowed(options)
  const run = start(what, options)
  try {
    const faults = new FaultPlan(run)
    const stage = new Stage(run, faults)
    const parts = { run, faults, stage, judge: () => judge(run, options) }
    if (options.from !== 'power-on') awaitCluster(parts, typeof what === 'number' ? what : 0)
    faults.begin(options.faults ?? [])
    const result = await body(new World(parts))
    // Code may have caught what a claim in it has thrown.
    if (stage.failure !== undefined) throw stage.failure.value
    judge(run, options)
    return result
  } catch (thrown) {
    throw tellStory({ run, name, allow }, thrown)
  }
}

function start(what: number | Scenario, options: WorldOptions): Simulation {
  const { edition = '3.4', seed, boots = [], bugs, programs, invariants } = options
  const scenario = typeof what === 'number' ? clusterOf(what, edition) : what
  const machines = scenario.machines.map((machine, place) => {
    const bootsAt = boots[place]
    return bootsAt === undefined ? machine : { ...machine, bootsAt }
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

function judge(run: Simulation, { allow = [], faults = [] }: WorldOptions): void {
  const broken = run.violations().find(({ invariant }) => !allow.includes(invariant))
  if (broken === undefined) return
  brokenWith.set(faults, broken.invariant)
  throw new BrokenInvariant(broken)
}

function checkAllowed({ allow = [], invariants = [] }: WorldOptions): void {
  const known = [...INVARIANTS, ...invariants].map(({ name }) => name)
  const unknown = allow.find((name) => !known.includes(name))
  if (unknown === undefined) return
  const close = nearestName(unknown, known)
  throwIssue({
    code: 'TESTING_UNKNOWN_INVARIANT',
    message: `No invariant is called "${unknown}".`,
    hint: `${close === undefined ? '' : `Did you mean "${close}"? `}Use one of ${known.join(', ')}.`,
  })
}
