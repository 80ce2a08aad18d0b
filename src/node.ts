/**
 * Everything in `etcdsim`, plus the functions that read files and serve real ports. Requires Node.
 *
 * @module etcdsim/node
 */

export {
  type ServedCluster,
  type ServedMachine,
  type ServeOptions,
  type StepInput,
  type StepOptions,
  serve,
  type TlsOptions,
} from './frontends/gateway/serve.ts'
export * from './index.ts'
export { loadScenario } from './load-scenario.ts'
export { builtinScenarios, packageVersion } from './package.ts'
