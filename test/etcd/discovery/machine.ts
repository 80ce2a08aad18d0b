import type {
  DiscoveryClient,
  DiscoveryLogger,
  DiscoveryOptions,
  DiscoveryOutcome,
} from '../../../src/etcd/discovery/v04/client.ts'
import {
  advanceDiscovery,
  cloneDiscoveryClient,
  DISCOVERY_TIMERS,
  isDiscoveryInput,
  startDiscovery,
} from '../../../src/etcd/discovery/v04/client.ts'
import type { Program } from '../../../src/sim/host/program.ts'
import type { System } from '../../../src/sim/host/system.ts'

/** State of a test program that only runs 0.4 discovery and records its outcomes. */
export interface Discoverer {
  readonly client: DiscoveryClient
  outcomes: DiscoveryOutcome[]
}

const createLogger =
  (system: System): DiscoveryLogger =>
  (priority, text) =>
    system.log(`${priority.padEnd(9)} | ${text}`)

export const discoverer: Program<Discoverer, DiscoveryOptions> = {
  name: 'discoverer',
  timers: DISCOVERY_TIMERS,
  start: (system, options) => ({
    client: startDiscovery(options, system, createLogger(system)),
    outcomes: [],
  }),
  handle(state, input, system) {
    // Continue with a clone on every input, so that every test also exercises cloning.
    const client = cloneDiscoveryClient(state.client)
    if (!isDiscoveryInput(client, input)) return
    const outcome = advanceDiscovery(client, input, system, createLogger(system))
    Object.assign(state, { client })
    if (outcome !== undefined) state.outcomes.push(outcome)
  },
  clone: ({ client, outcomes }) => ({
    client: cloneDiscoveryClient(client),
    outcomes: [...outcomes],
  }),
}
