/**
 * Everything in `etcdsim`, plus the functions that read files. Requires Node.
 *
 * @module etcdsim/node
 */

export * from './index.ts'
export { loadScenario } from './load-scenario.ts'
export { builtinScenarios, packageVersion } from './package.ts'
