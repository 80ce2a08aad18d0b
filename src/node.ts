/**
 * The functions that read files and serve real ports. Requires Node.
 *
 * @module etcdsim/node
 */

export { serve } from './frontends/gateway/serve.ts'
export type {
  ServedCluster,
  ServedMachine,
  ServeOptions,
  TlsOptions,
} from './frontends/gateway/served-cluster.ts'
export type { ScenarioArgument } from './harness/scenario/build.ts'
export { loadScenario } from './load-scenario.ts'
