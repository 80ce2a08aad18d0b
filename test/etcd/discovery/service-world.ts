import { minutes, seconds } from '../../../src/base/time.ts'
import type { Headers, Method } from '../../../src/sim/network/http.ts'
import {
  type WorldConfig,
  DEFAULT_NETWORK,
  type DiscoveryConfig,
  type DiscoveryService,
  type MachineConfig,
} from '../../../src/world/runtime/config.ts'
import type { StampedEvent, WorldSink } from '../../../src/world/runtime/trace-record.ts'
import { World } from '../../../src/world/runtime/world.ts'
import type { Recorded } from '../../../src/world/trace/event.ts'

/** An answer as an onlooker hears it. */
export interface Heard {
  readonly status: number
  readonly headers: Headers
  readonly body: string
}

const FORM: Headers = [['Content-Type', 'application/x-www-form-urlencoded']]

class Ear implements WorldSink {
  readonly events: Recorded['event'][] = []
  emit({ event }: StampedEvent): void {
    this.events.push(event as Recorded['event'])
  }
  routine(): void {}
  packet(): void {}
}

/** A world with a discovery service that is ready, and with bare machines m1 to m4. */
export function createService(
  service: DiscoveryService,
  more: Pick<DiscoveryConfig, 'tokens' | 'size' | 'members'>,
) {
  const ear = new Ear()
  const discovery = { ip: '10.10.10.200', names: [], service, ...more }
  const world = World.create(worldConfig(discovery), ear)
  world.runUntil(seconds(5))
  const ask = (method: Method, url: string, body = ''): Heard => {
    const id = `asked ${ear.events.length}`
    const timeoutUs = minutes(2)
    const request = { method, url, headers: FORM, body, redirects: 0, timeoutUs }
    world.apply({ kind: 'request', id, via: 'operator', ...request })
    const answer = () =>
      ear.events.find((event) => event.kind === 'client.responded' && event.id === id)
    world.runUntil(() => answer() !== undefined, { by: world.now + timeoutUs })
    const heard = answer()
    if (heard?.kind !== 'client.responded') throw new Error(`no answer to ${method} ${url}`)
    return heard
  }
  return { world, ask, events: ear.events }
}

function worldConfig(discovery: DiscoveryConfig): WorldConfig {
  return {
    edition: '3.4',
    seed: '1',
    startUs: Date.UTC(2019, 9, 1) * 1000,
    network: DEFAULT_NETWORK,
    discovery,
    machines: [1, 2, 3, 4].map(machine),
    steps: [],
    bugs: [],
  }
}

function machine(number: number): MachineConfig {
  return {
    name: `m${number}`,
    machineId: String(number).repeat(32),
    privateIpv4: `10.10.10.${number}`,
    publicIpv4: null,
    bootsAt: null,
    bare: true,
    userData: null,
    userDataFile: null,
  }
}
