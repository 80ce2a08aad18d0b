import { seconds } from '../../../src/base/time.ts'
import { type Headers, type HttpRequest, methodOf } from '../../../src/sim/network/http.ts'
import { type WorldConfig, DEFAULT_NETWORK } from '../../../src/world/runtime/config.ts'
import { erase } from '../../../src/world/runtime/programs.ts'
import { World } from '../../../src/world/runtime/world.ts'
import { type Call, createProbe, DEAF } from './probe.ts'
import type { Request } from './sequence.ts'
import type { AskedMember } from './target-member.ts'

const CLIENT_URL = 'http://127.0.0.1:2379'
const PEER_URL = 'http://127.0.0.1:2380'

const AT_ONCE = { from: 0, to: 0 }
const FORM: Headers[number] = ['Content-Type', 'application/x-www-form-urlencoded']

/** No answer takes longer than this: a request gives up after seven seconds. */
const TIMEOUT_US = seconds(30)
/** Where clients ask, and where members ask each other. */
export const PORTS = { client: 2379, peer: 2380 } as const

const BOOT_US = seconds(5)
/** Packets take no time, but a program that starts does. */
const SETTLING_US = 20

/**
 * A cluster of one on one machine, and a client beside it. Time passes only where it is let pass:
 * packets, disks and the client's start take none.
 */
export class LoneMember implements AskedMember {
  readonly clientUrl = CLIENT_URL
  readonly peerUrl = PEER_URL
  private readonly world: World
  private readonly calls: Call[] = []
  private readonly startUs = Date.UTC(2024, 0, 2, 3, 4, 5) * 1000 + 250_000

  /** @param watches Names of the calls that may be cancelled. */
  constructor(watches: readonly string[], flags: readonly string[]) {
    const names = ['once', ...watches]
    const programs = names.map((name) => erase(createProbe(`probe-${name}`, this.calls)))
    this.world = World.create(worldConfig(this.startUs), DEAF, { programs })
    const args = [
      `--initial-advertise-peer-urls=${PEER_URL}`,
      `--listen-peer-urls=${PEER_URL}`,
      `--initial-cluster=default=${PEER_URL}`,
      `--advertise-client-urls=${CLIENT_URL}`,
      `--listen-client-urls=${CLIENT_URL}`,
      '--enable-v2=true',
      ...flags,
    ]
    this.world.apply({ kind: 'start', machine: 'm1', program: 'etcd', env: {}, args })
    this.wait(BOOT_US)
  }

  /** Wall clock of the machine, microseconds since 1970. */
  get nowUs(): number {
    return this.startUs + this.world.now
  }

  wait(us: number): void {
    this.world.runUntil(this.world.now + us)
  }

  /** Makes a request and waits for its whole answer. */
  ask(request: Request, port: keyof typeof PORTS = 'client'): Call {
    const call = this.begin('once', request, PORTS[port])
    this.runUntil(() => call.end !== 'none')
    return call
  }

  /** Makes a request and waits for the head of its answer. */
  watch(name: string, request: Request): Call {
    const call = this.begin(name, request, PORTS.client)
    this.runUntil(() => call.head !== null || call.end !== 'none')
    return call
  }

  /** Drops the connection. */
  cancel(name: string): void {
    const program = `probe-${name}`
    this.world.apply({ kind: 'kill', machine: 'm1', program, signal: 'SIGKILL' })
    this.settle()
  }

  /** Everything that is on its way arrives. */
  settle(): void {
    this.wait(SETTLING_US)
  }

  private begin(name: string, asked: Request, port: number): Call {
    const request = httpRequest(asked)
    const call: Call = { request, port, head: null, body: '', end: 'none' }
    this.calls.push(call)
    const env = { CALL: String(this.calls.length - 1) }
    const program = `probe-${name}`
    this.world.apply({ kind: 'start', machine: 'm1', program, env, args: [] })
    return call
  }

  private runUntil(holds: () => boolean): void {
    this.world.runUntil(holds, { by: this.world.now + TIMEOUT_US })
  }
}

function httpRequest(request: Request): HttpRequest {
  const { method, path, body } = request
  const headers = headersOf(request)
  return { method: methodOf(method) ?? 'GET', path, headers, body: bytesOf(body) }
}

/** UTF-8, one character for each byte. */
export const bytesOf = (text = ''): string => Buffer.from(text, 'utf8').toString('latin1')

/** Headers of a request; a body is a form unless it says otherwise. */
export function headersOf({ headers, body }: Request): Headers {
  const given = Object.entries(headers ?? {})
  const isTyped = given.some(([name]) => name.toLowerCase() === 'content-type')
  const all: (readonly [string, string])[] = body === undefined || isTyped ? [] : [FORM]
  for (const [name, value] of given) if (value !== null) all.push([name, value])
  return all
}

function worldConfig(startUs: number): WorldConfig {
  const network = {
    ...DEFAULT_NETWORK,
    loopback: AT_ONCE,
    latency: AT_ONCE,
    serviceTime: AT_ONCE,
    startTime: AT_ONCE,
    syncTime: AT_ONCE,
  }
  const machine = {
    name: 'm1',
    machineId: '1'.repeat(32),
    privateIpv4: '10.10.10.1',
    publicIpv4: null,
    bootsAt: null,
    bare: true,
    userData: null,
    userDataFile: null,
  }
  const seed = 'v2-keys'
  const world = { edition: '3.4', seed, startUs, network, discovery: null } as const
  return { ...world, machines: [machine], steps: [], bugs: [] }
}
