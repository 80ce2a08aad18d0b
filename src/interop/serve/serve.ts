import { loadScenarioArgument } from '../../harness/files/load-scenario.ts'
import type { ScenarioArgument } from '../../harness/scenario/build.ts'
import type { ServedCluster, ServeOptions } from './served-cluster.ts'

/**
 * Serves a simulated cluster on real ports, in this process. By default it takes free ports on
 * 127.0.0.1, so any number of clusters can run at once.
 *
 * The cluster shares the event loop with the caller: a synchronous call to a client, such as
 * `execFileSync`, blocks it.
 *
 * @experimental
 * @param cluster A scenario, or a number N for `{ cluster: N }`, as for `simulate`. `close` checks
 *   its steps and expectations. Default: 3.
 * @throws {SimError} A `SCENARIO_*` code, SERVE_ADDRESS_IN_USE, SERVE_BAD_TLS or another
 *   `SERVE_*` code. No port is left open after an error.
 * @example
 * ```ts
 * import { serve } from 'etcdsim/node'
 *
 * const etcd = await serve(3)
 * await etcd.apply({ partition: [['m1'], ['m2', 'm3']], duration: '5s' })
 * const response = await fetch(`${etcd.endpoints[1]}/version`)
 * await response.json()
 * await etcd.close()
 * ```
 */
export async function serve(
  cluster: ScenarioArgument = 3,
  options: ServeOptions = {},
): Promise<ServedCluster> {
  // Loaded on demand, so that other users of `etcdsim/node` do not pay for HTTP/2 and TLS.
  const { rejectOptionsInScenario, startServer } = await import('./server.ts')
  rejectOptionsInScenario(cluster)
  return startServer(loadScenarioArgument(cluster), options, true, (message) =>
    console.error(`etcdsim: ${message}`),
  )
}
