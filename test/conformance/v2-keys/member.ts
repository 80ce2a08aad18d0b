import { seconds } from '../../../src/base/time.ts'
import { type Headers, type HttpRequest, parseHttpMethod } from '../../../src/sim/network/http.ts'
import { DEFAULT_NETWORK, type WorldConfig } from '../../../src/world/config.ts'
import { eraseProgramTypes } from '../../../src/world/processes/programs.ts'
import { SimulatedWorld } from '../../../src/world/world.ts'
import { type Call, createProbe, NULL_SINK } from './probe.ts'
import type { Request } from './sequence.ts'
import type { TargetMember } from './target-member.ts'

const CLIENT_URL = 'http://127.0.0.1:2379'
const PEER_URL = 'http://127.0.0.1:2380'

const NO_DELAY = { from: 0, to: 0 }
const FORM: Headers[number] = ['Content-Type', 'application/x-www-form-urlencoded']

/** An upper bound for any response. The server times out a request after seven seconds. */
const TIMEOUT_US = seconds(30)
export const PORTS = { client: 2379, peer: 2380 } as const

const BOOT_US = seconds(5)
/** Network latency is zero here, but starting a program still takes time. */
const SETTLING_US = 20

/**
 * An in-process single-member cluster with a client on the same machine. Network, disk and start-up
 * latencies are zero, so the clock advances only when the test waits.
 */
export class InProcessMember implements TargetMember {
  readonly clientUrl = CLIENT_URL
  readonly peerUrl = PEER_URL
  private readonly world: SimulatedWorld
  private readonly calls: Call[] = []
  private readonly startUs = Date.UTC(2024, 0, 2, 3, 4, 5) * 1000 + 250_000

  /** @param watches - Names of the watches, which can be cancelled individually. */
  constructor(watches: readonly string[], flags: readonly string[]) {
    const names = ['once', ...watches]
    const programs = names.map((name) =>
      eraseProgramTypes(createProbe(`probe-${name}`, this.calls)),
    )
    this.world = SimulatedWorld.create(worldConfig(this.startUs), NULL_SINK, { programs })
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

  /** The machine's wall clock, in microseconds since the Unix epoch. */
  get nowUs(): number {
    return this.startUs + this.world.now
  }

  wait(us: number): void {
    this.world.runUntil(this.world.now + us)
  }

  /** Sends a request and waits for the complete response. */
  request(request: Request, port: keyof typeof PORTS = 'client'): Call {
    const call = this.begin('once', request, PORTS[port])
    this.runUntil(() => call.end !== 'none')
    return call
  }

  /** Sends a request and waits for the response headers. */
  watch(name: string, request: Request): Call {
    const call = this.begin(name, request, PORTS.client)
    this.runUntil(() => call.head !== null || call.end !== 'none')
    return call
  }

  /** Closes the connection of a watch. */
  cancel(name: string): void {
    const program = `probe-${name}`
    this.world.apply({ kind: 'kill', machine: 'm1', program, signal: 'SIGKILL' })
    this.settle()
  }

  /** Waits until all in-flight data is delivered. */
  settle(): void {
    this.wait(SETTLING_US)
  }

  private begin(name: string, recorded: Request, port: number): Call {
    const request = httpRequest(recorded)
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
  const headers = buildHeaders(request)
  return { method: parseHttpMethod(method) ?? 'GET', path, headers, body: toByteString(body) }
}

/** Encodes text as a UTF-8 byte string (one character per byte). */
export const toByteString = (text = ''): string => Buffer.from(text, 'utf8').toString('latin1')

/** Builds a request's headers. A body is form-encoded unless `Content-Type` is given. */
export function buildHeaders({ headers, body }: Request): Headers {
  const given = Object.entries(headers ?? {})
  const hasContentType = given.some(([name]) => name.toLowerCase() === 'content-type')
  const all: (readonly [string, string])[] = body === undefined || hasContentType ? [] : [FORM]
  for (const [name, value] of given) if (value !== null) all.push([name, value])
  return all
}

function worldConfig(startUs: number): WorldConfig {
  const network = {
    ...DEFAULT_NETWORK,
    loopback: NO_DELAY,
    latency: NO_DELAY,
    serviceTime: NO_DELAY,
    startTime: NO_DELAY,
    fsyncLatency: NO_DELAY,
  }
  const machine = {
    name: 'm1',
    machineId: '1'.repeat(32),
    privateIpv4: '10.10.10.1',
    publicIpv4: null,
    bootAt: null,
    bare: true,
    userData: null,
    userDataFile: null,
  }
  const seed = 'v2-keys'
  const world = { etcdVersion: '3.4', seed, startUs, network, discovery: null } as const
  return { ...world, machines: [machine], steps: [], bugs: [] }
}
