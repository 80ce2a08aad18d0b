// The engine as the library exports it. The library is synchronous, so it cannot load diagnosis on
// demand as the CLI does, and passes the diagnoser to every simulation.

import { validateOptions } from './base/arguments.ts'
import { diagnoser } from './harness/run/explain/diagnoser.ts'
import {
  RUN_OPTIONS,
  type Run,
  type RunOptions,
  runScenario as runOnEngine,
} from './harness/run/run.ts'
import { Simulation as Engine } from './harness/run/simulation.ts'
import { SIMULATION_OPTIONS, type SimulationOptions } from './harness/run/simulation-options.ts'
import type { Scenario } from './harness/scenario/scenario.ts'

/**
 * A running scenario: a simulated world with its trace, invariant checks and expectations.
 *
 * Run it to a time or until a predicate holds, inspect it, apply steps to it and fork it. It takes
 * times as strings, such as `'30s'`, and reports them in microseconds since the start.
 * @example
 * ```ts
 * import { Simulation } from 'etcdsim'
 * import { loadScenario } from 'etcdsim/node'
 *
 * const run = Simulation.start(loadScenario('scenarios/new-cluster.yaml'))
 * const leaders: (string | null)[] = []
 * run.on('raft.became-leader', ({ machine }) => leaders.push(machine))
 * run.runUntil('15s')
 * run.apply({ crash: 'leader', duration: '2s' })
 * run.runUntil(() => leaders.length === 2)
 * const other = run.fork({ seed: 'other' }) // Same history, different randomness from here on.
 * const scenario = run.toScenario() // Reproduces the run up to now.
 * ```
 */
export class Simulation extends Engine {
  /**
   * Creates a simulation at time 0, before its first event.
   * @throws {SimError} BAD_ARGUMENT, UNKNOWN_OPTION, BUG_UNKNOWN, BUG_NAME_TAKEN,
   *   INVARIANT_NAME_TAKEN, INVARIANT_UNKNOWN_KIND, EVENT_IMPOSSIBLE, PRNG_MISSING_SEED.
   */
  static override start(scenario: Scenario, options: SimulationOptions = {}): Simulation {
    validateOptions('Simulation.start', options, SIMULATION_OPTIONS)
    return Engine.start(scenario, { ...options, diagnoser })
  }

  /**
   * The engine creates all instances, including forks and the simulations of `etcdsim/testing`.
   * @internal
   */
  static override [Symbol.hasInstance](value: unknown): boolean {
    return value instanceof Engine
  }
}

/**
 * Runs a scenario to its end and evaluates it. The same scenario and options always produce the
 * same events.
 * @throws {SimError} The codes of `Simulation.start`. Failures inside the simulation are not
 *   thrown; see `verdict`.
 * @example
 * ```ts
 * import { runScenario } from 'etcdsim'
 * import { loadScenario } from 'etcdsim/node'
 *
 * const run = runScenario(loadScenario('scenarios/new-cluster.yaml'), { seed: 'another' })
 * if (run.verdict.kind === 'failed') throw new Error(run.verdict.reasons.join('\n'))
 * ```
 */
export function runScenario(scenario: Scenario, options: RunOptions = {}): Run {
  validateOptions('runScenario', options, RUN_OPTIONS)
  return runOnEngine(scenario, { ...options, diagnoser })
}
