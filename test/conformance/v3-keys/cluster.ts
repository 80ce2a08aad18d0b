import { seconds } from '../../../src/base/time.ts'
import type { EtcdVersion } from '../../../src/base/version.ts'
import { Simulation } from '../../../src/harness/engine/simulation.ts'
import { scenario } from '../../../src/harness/scenario/build.ts'
import { type Headers, parseHttpMethod } from '../../../src/sim/network/http.ts'
import { fromJsonLines, toJsonLines } from '../../support/grpc-json.ts'

/** The part of a response received so far. */
export interface ReceivedResponse {
  status: number | undefined
  headers: Headers
  /** A byte string (one character per byte). */
  body: string
  end: 'none' | 'whole' | 'failed'
}

/** An HTTP or gRPC request. The body is a byte string. */
export interface RawRequest {
  readonly method: string
  readonly path: string
  readonly headers: Headers
  readonly body: string
  readonly isOpen?: boolean
}

/** The name and addresses of a simulated member. */
export interface Member {
  readonly name: string
  readonly ip: string
  readonly peer: string
  readonly client: string
}

const createMember = (name: string, position: number): Member => {
  const ip = `10.0.0.${position + 1}`
  return { name, ip, peer: `http://${ip}:2380`, client: `http://${ip}:2379` }
}

/** Time for the new leader to set the cluster version. */
const SETTLE_US = seconds(0.2)
const DEFAULT_TIMEOUT_US = seconds(40)
/** The client's delay between requests, during which pending disk writes complete. */
const PAUSE_US = seconds(0.008)

/** A simulated cluster with one client. The clock advances only when the test waits. */
export class Cluster {
  readonly members: readonly Member[]
  readonly etcdVersion: EtcdVersion
  private readonly run: Simulation
  private readonly paths = new Map<string, string>()
  private readonly responses = new Map<string, ReceivedResponse>()
  private readonly flags: readonly string[]
  private calls = 0

  constructor({
    count,
    joins,
    flags,
    etcdVersion = '3.4',
  }: { count: number; joins: number; flags: readonly string[]; etcdVersion?: EtcdVersion }) {
    this.etcdVersion = etcdVersion
    this.flags = flags
    const names = [
      ...Array.from({ length: count }, (_, position) => `m${position + 1}`),
      ...(joins > 0 ? ['j1'] : []),
    ]
    this.members = names.map(createMember)
    const machines = this.members.map(({ name, ip }) => {
      return { name, 'private-ipv4': ip, bare: true }
    })
    const definition = scenario({
      title: 'v3 API conformance',
      'etcd-version': etcdVersion,
      seed: 'v3-keys',
      machines,
      duration: '1h',
    })
    this.run = Simulation.start(definition, { keepSteps: false, retainEvents: 1 })
    this.listen()
    const initialMembers = this.members.slice(0, count)
    for (const member of initialMembers) this.start(member, initialMembers, 'new')
    this.awaitServing(count)
  }

  /**
   * A recording begins as soon as the cluster serves, which can be before its members have been
   * connected for the five seconds that a membership change requires.
   */
  private awaitServing(count: number): void {
    const serving = new Set<string | null>()
    this.run.on('server.listening', ({ machine }) => void serving.add(machine))
    this.until(() => serving.size === count)
    this.wait(SETTLE_US)
  }

  private listen(): void {
    const { run, responses } = this
    run.on('client.head', ({ event }) => {
      const call = responses.get(event.id)
      if (call !== undefined) Object.assign(call, { status: event.status, headers: event.headers })
    })
    run.on('client.chunk', ({ event }) => {
      const call = responses.get(event.id)
      if (call !== undefined)
        call.body += event.body + toJsonLines(this.paths.get(event.id) ?? '', event.grpc)
    })
    run.on('client.responded', ({ event }) => {
      const call = responses.get(event.id)
      if (call !== undefined) call.end = 'whole'
    })
    run.on('client.failed', ({ event }) => {
      const call = responses.get(event.id)
      if (call !== undefined) call.end = 'failed'
    })
  }

  /** Microseconds since the start of the simulation. */
  get now(): number {
    return this.run.now
  }

  /** The invariant violations so far, as truncated JSON. */
  get violations(): readonly string[] {
    return this.run.violations().map((violation) => JSON.stringify(violation).slice(0, 300))
  }

  start(member: Member, cluster: readonly Member[], state: 'new' | 'existing'): void {
    const { name, peer, client } = member
    const args = [
      `--name=${name}`,
      `--initial-advertise-peer-urls=${peer}`,
      `--listen-peer-urls=${peer}`,
      `--advertise-client-urls=${client}`,
      `--listen-client-urls=${client}`,
      `--initial-cluster=${cluster.map((other) => `${other.name}=${other.peer}`).join(',')}`,
      `--initial-cluster-state=${state}`,
      ...this.flags,
    ]
    this.run.applyAction({ kind: 'start', machine: name, program: 'etcd', env: {}, args })
  }

  stop({ name: machine }: Member, signal: 'SIGKILL' | 'SIGTERM'): void {
    this.run.applyAction({ kind: 'kill', machine, program: 'etcd', signal })
    this.wait(seconds(0.05))
  }

  wait(us: number): void {
    this.run.runUntil(this.run.now + us)
  }

  /** Starts a request. The returned response is filled in as the simulation advances. */
  begin(
    member: Member,
    request: RawRequest,
  ): { readonly id: string; readonly response: ReceivedResponse } {
    this.calls += 1
    const id = `call-${this.calls}`
    const response: ReceivedResponse = { status: undefined, headers: [], body: '', end: 'none' }
    this.responses.set(id, response)
    const { path, headers, body, isOpen = false } = request
    this.paths.set(id, path)
    this.run.applyAction({
      kind: 'raw-request',
      id,
      from: 'operator',
      to: { host: member.ip, port: 2379 },
      method: parseHttpMethod(request.method) ?? 'GET',
      path,
      headers,
      body: fromJsonLines(path, body),
      ...(isOpen ? { isOpen } : {}),
    })
    return { id, response }
  }

  send(id: string, body: string): void {
    this.run.applyAction({ kind: 'send', id, body: fromJsonLines(this.paths.get(id) ?? '', body) })
  }

  disconnect(id: string): void {
    this.run.applyAction({ kind: 'disconnect', id })
    this.wait(seconds(0.01))
  }

  /** Runs the simulation until a condition holds or the timeout expires. */
  until(holds: () => boolean, timeoutUs = DEFAULT_TIMEOUT_US): void {
    if (!holds()) this.run.runUntil(holds, { by: this.run.now + timeoutUs })
  }

  /** Sends a request and waits for the complete response. */
  request(member: Member, request: RawRequest): ReceivedResponse {
    const { response } = this.begin(member, request)
    this.until(() => response.end !== 'none')
    this.wait(PAUSE_US)
    return response
  }
}
