/**
 * Everything in `etcdsim`, plus the functions that read files and serve real ports. Requires Node.
 *
 * @module etcdsim/node
 */

export { serve } from './frontends/gateway/serve.ts'
export type {
  ServedCluster,
  ServedMachine,
  ServeOptions,
  StepInput,
  StepOptions,
  TlsOptions,
} from './frontends/gateway/served-cluster.ts'
export * from './index.ts'
export { loadScenario } from './load-scenario.ts'
export { builtinScenarios, packageVersion } from './package.ts'
