/**
 * The functions that read files and serve real ports. Requires Node.
 *
 * @module etcdsim/node
 */

export { loadScenario } from './frontends/files/load-scenario.ts'
export { serve } from './frontends/serve/serve.ts'
export type {
  ServedCluster,
  ServedMachine,
  ServeOptions,
  TlsOptions,
} from './frontends/serve/served-cluster.ts'
export type { ScenarioArgument } from './harness/scenario/build.ts'
