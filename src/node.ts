/**
 * The public API of etcdsim, and files. Runs in Node.
 *
 * @module etcdsim/node
 */

export * from './index.ts'
export { loadScenario } from './load-scenario.ts'
export { builtinScenarios, packageVersion } from './package.ts'
