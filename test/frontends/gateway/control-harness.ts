import { once } from 'node:events'
import type { Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { type ControlFace, controlServer } from '../../../src/frontends/gateway/control.ts'
import type { Pace } from '../../../src/frontends/gateway/pace.ts'
import { Session } from '../../../src/frontends/gateway/session.ts'
import { type SimTime, scenario } from '../../../src/index.ts'

/** Three bare machines, one of them with an etcd. */
export const smallAt = (addresses: string) =>
  scenario({
    title: 'Small',
    edition: '0.4',
    seed: '1',
    machines: ['m1', 'm2', 'm3'].map((name, position) => ({
      name,
      'private-ipv4': `${addresses}.${11 + position}`,
      bare: true,
    })),
    steps: [{ at: '1s', do: { start: { machine: 'm1', env: { ETCD_NAME: 'm1' } } } }],
    ends: '60s',
  })

/** The same for a gateway without ports. */
const SMALL = smallAt('127.0.77')

/** A gateway without ports whose time is moved by hand: the world is all there is. */
export class ManualGateway implements ControlFace {
  readonly session: Session
  readonly pace: Pace
  readonly taken: ReadonlySet<string> = new Set()

  constructor(pace: Pace = { kind: 'manual' }) {
    this.session = new Session(SMALL, {
      isRecording: true,
      onTrouble: (trouble) => {
        throw trouble
      },
    })
    this.pace = pace
  }

  async advance(toUs: SimTime): Promise<void> {
    this.session.run.runUntil(toUs)
  }

  async reset(copy?: number): Promise<boolean> {
    return this.session.reset(copy)
  }

  kick(): void {
    this.session.run.runUntil(this.session.run.now + 1)
  }
}

/** A control port at work. */
export interface Opened {
  readonly gateway: ControlFace
  readonly server: Server
  readonly port: number
  readonly url: string
  /** Sends a body by POST and gives the status and what the answer says. */
  readonly post: (path: string, body?: string) => Promise<{ status: number; body: unknown }>
  readonly get: (path: string) => Promise<{ status: number; body: unknown }>
}

/** Opens the control port of a gateway; whoever opens it closes the server. */
export async function open(
  gateway: ControlFace = new ManualGateway(),
  requestMs?: number,
): Promise<Opened> {
  const server = controlServer(gateway, requestMs === undefined ? undefined : { requestMs })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const url = `http://127.0.0.1:${port}`
  const ask = async (path: string, init: RequestInit) => {
    const response = await fetch(url + path, init)
    return { status: response.status, body: JSON.parse(await response.text()) as unknown }
  }
  return {
    gateway,
    server,
    port,
    url,
    post: (path, body = '') => ask(path, { method: 'POST', body }),
    get: (path) => ask(path, {}),
  }
}
