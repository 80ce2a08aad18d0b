import { once } from 'node:events'
import type { Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { SimTime } from '../../../src/base/time.ts'
import { scenario } from '../../../src/index.ts'
import { Clients } from '../../../src/interop/serve/clients.ts'
import { createControlServer } from '../../../src/interop/serve/control.ts'
import { Controller, type ControlTarget } from '../../../src/interop/serve/controller.ts'
import { Session } from '../../../src/interop/serve/session.ts'
import type { Speed } from '../../../src/interop/serve/speed.ts'

/** Returns a scenario with three bare machines, of which m1 runs etcd. */
const createSmallScenario = (ipPrefix: string) =>
  scenario({
    title: 'Small',
    'etcd-version': '0.4',
    seed: '1',
    machines: ['m1', 'm2', 'm3'].map((name, position) => ({
      name,
      'private-ipv4': `${ipPrefix}.${11 + position}`,
      bare: true,
    })),
    steps: [{ at: '1s', start: { machine: 'm1', env: { ETCD_NAME: 'm1' } } }],
    duration: '60s',
  })

/** The scenario of `ManualGateway`, which never opens its addresses. */
const SMALL = createSmallScenario('127.0.77')

/** A gateway without real ports or a ticker. */
export class ManualGateway implements ControlTarget {
  readonly session: Session
  speed: Speed
  readonly clients = new Clients([], () => [])
  readonly portsInUse: ReadonlySet<string> = new Set()

  constructor(speed: Speed = { kind: 'manual' }) {
    this.session = new Session(SMALL, {
      isRecording: true,
      onError: (error) => {
        throw error
      },
    })
    this.speed = speed
  }

  async advance(toUs: SimTime): Promise<void> {
    this.session.run.runUntil(toUs)
  }

  async reset(forkId?: number): Promise<boolean> {
    return this.session.reset(forkId)
  }

  async settle(): Promise<void> {}
}

/** A running control server. */
export interface ControlHarness {
  readonly gateway: ControlTarget
  readonly server: Server
  readonly port: number
  readonly url: string
  /** Sends a POST request and returns the status and the parsed JSON body. */
  readonly post: (path: string, body?: string) => Promise<{ status: number; body: unknown }>
  readonly get: (path: string) => Promise<{ status: number; body: unknown }>
}

/** Starts a control server on a free port. The caller must close it. */
export async function startControlServer(
  gateway: ControlTarget = new ManualGateway(),
  requestMs?: number,
): Promise<ControlHarness> {
  const server = createControlServer(
    new Controller(gateway),
    requestMs === undefined ? {} : { requestMs },
  )
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const url = `http://127.0.0.1:${port}`
  const fetchJson = async (path: string, init: RequestInit) => {
    const response = await fetch(url + path, init)
    return { status: response.status, body: JSON.parse(await response.text()) as unknown }
  }
  return {
    gateway,
    server,
    port,
    url,
    post: (path, body = '') => fetchJson(path, { method: 'POST', body }),
    get: (path) => fetchJson(path, {}),
  }
}
