import type { SimulationOptions } from '../../../src/harness/engine/simulation-options.ts'
import { Simulation } from '../../../src/index.ts'
import { parseText } from '../../search/subjects.ts'

export const start = (scenario: string, steps: readonly string[], options?: SimulationOptions) =>
  Simulation.start(parseText(`${scenario}\nsteps: [${steps.join()}]`), options)

/** Runs a scenario with these steps to its end. */
export function finish(...args: Parameters<typeof start>): Simulation {
  const simulation = start(...args)
  simulation.runToEnd()
  return simulation
}

/** With `--snapshot-count=1`, these steps make etcd exit at about 5 s. It restarts 10 s later. */
export const fillDisk = (machine: string): readonly string[] => [
  `{ at: 5s, full-disk: ${machine}, duration: 1s }`,
  '{ at: 5.2s, put: { key: a, to: m1 }, allow-failure: true }',
  '{ at: 5.5s, put: { key: a, to: m1 }, allow-failure: true }',
]
