import { minutes, seconds } from '../../../src/base/time.ts'
import type { DomainEvent } from '../../../src/sim/host/event.ts'
import type { Headers, Method } from '../../../src/sim/network/http.ts'
import {
  DEFAULT_NETWORK,
  type DiscoveryConfig,
  type DiscoveryService,
  type MachineConfig,
  type WorldConfig,
} from '../../../src/world/config.ts'
import type { TraceRecord, WorldSink } from '../../../src/world/trace-record.ts'
import { SimulatedWorld } from '../../../src/world/world.ts'

export interface ClientResponse {
  readonly status: number
  readonly headers: Headers
  readonly body: string
}

const FORM: Headers = [['Content-Type', 'application/x-www-form-urlencoded']]

class EventRecorder implements WorldSink {
  readonly events: TraceRecord['event'][] = []
  emit({ event }: TraceRecord<DomainEvent>): void {
    this.events.push(event as TraceRecord['event'])
  }
}

/** Creates a world with a running discovery service and bare machines m1 to m4. */
export function createService(
  service: DiscoveryService,
  options: Pick<DiscoveryConfig, 'tokens' | 'size' | 'members'>,
) {
  const recorder = new EventRecorder()
  const discovery = { ip: '10.10.10.200', names: [], service, ...options }
  const world = SimulatedWorld.create(worldConfig(discovery), recorder)
  world.runUntil(seconds(5))
  const send = (method: Method, url: string, body = ''): ClientResponse => {
    const id = `request ${recorder.events.length}`
    const timeoutUs = minutes(2)
    const request = { method, url, headers: FORM, body, redirects: 0, timeoutUs }
    world.apply({ kind: 'request', id, from: 'operator', ...request })
    const findResponse = () =>
      recorder.events.find((event) => event.kind === 'client.responded' && event.id === id)
    world.runUntil(() => findResponse() !== undefined, { by: world.now + timeoutUs })
    const response = findResponse()
    if (response?.kind !== 'client.responded') throw new Error(`no response to ${method} ${url}`)
    return response
  }
  return { world, send, events: recorder.events }
}

function worldConfig(discovery: DiscoveryConfig): WorldConfig {
  return {
    etcdVersion: '3.4',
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
    bootAt: null,
    bare: true,
    userData: null,
    userDataFile: null,
  }
}
