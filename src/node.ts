/**
 * The functions that read files and serve real ports. Requires Node.
 *
 * @module etcdsim/node
 */

export { loadScenario } from './harness/files/load-scenario.ts'
export type { ScenarioArgument } from './harness/scenario/build.ts'
export { serve } from './interop/serve/serve.ts'
export type {
  ServedCluster,
  ServedMachine,
  ServeOptions,
  TlsOptions,
} from './interop/serve/served-cluster.ts'
