/**
 * The functions that read files and serve real ports. Requires Node.
 *
 * @module etcdsim/node
 */

export { loadScenario } from './harness/files/load-scenario.ts'
export { serve } from './interop/serve/serve.ts'
export type { ServedCluster, ServeOptions } from './interop/serve/served-cluster.ts'
