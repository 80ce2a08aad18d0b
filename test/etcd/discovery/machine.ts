import type {
  DiscoveryClient,
  DiscoveryOptions,
  DiscoveryOutcome,
  Say,
} from '../../../src/etcd/discovery/v04-client.ts'
import {
  advanceDiscovery,
  beginDiscovery,
  cloneDiscoveryClient,
  DISCOVERY_TIMERS,
  isDiscoveryInput,
} from '../../../src/etcd/discovery/v04-client.ts'
import type { Program } from '../../../src/sim/host/program.ts'
import type { System } from '../../../src/sim/host/system.ts'

/** A program that does nothing but discover, and notes what it came to. */
export interface Discoverer {
  readonly client: DiscoveryClient
  outcomes: DiscoveryOutcome[]
}

const sayTo =
  (system: System): Say =>
  (priority, text) =>
    system.log(`${priority.padEnd(9)} | ${text}`)

export const discoverer: Program<Discoverer, DiscoveryOptions> = {
  name: 'discoverer',
  timers: DISCOVERY_TIMERS,
  start: (system, options) => ({
    client: beginDiscovery(options, system, sayTo(system)),
    outcomes: [],
  }),
  handle(state, input, system) {
    // The copy goes on in place of the original: a clone that shares anything mutable would show.
    const client = cloneDiscoveryClient(state.client)
    if (!isDiscoveryInput(client, input)) return
    const outcome = advanceDiscovery(client, input, system, sayTo(system))
    Object.assign(state, { client })
    if (outcome !== undefined) state.outcomes.push(outcome)
  },
  clone: ({ client, outcomes }) => ({
    client: cloneDiscoveryClient(client),
    outcomes: [...outcomes],
  }),
}
