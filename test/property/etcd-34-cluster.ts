import { Checker } from '../../src/analysis/invariants/checker.ts'
import { clientHistory } from '../../src/analysis/linearizability/v2-history.ts'
import { ms, seconds } from '../../src/base/time.ts'
import type { DomainEvent } from '../../src/sim/host/event.ts'
import type { Headers, Method } from '../../src/sim/network/http.ts'
import type { Action } from '../../src/world/actions/action.ts'
import { DEFAULT_NETWORK } from '../../src/world/config.ts'
import type { TraceRecord, WorldSink } from '../../src/world/trace-record.ts'
import { SimulatedWorld, type WorldExtensions } from '../../src/world/world.ts'
import { toyMachine } from '../world/toy.ts'

/** Machines without user-data, in member order. */
export const MACHINES = ['m1', 'm2', 'm3'] as const
export type MachineName = (typeof MACHINES)[number]

const START_US = Date.UTC(2024, 0, 2, 3, 4, 5) * 1000
/** Enough time to elect a leader, publish member attributes and decide the cluster version. */
const BOOTSTRAP_TIME_US = seconds(12)
/** Longer than the server's request timeout. */
const REQUEST_TIMEOUT_US = seconds(10)
/** Deadline for a healed cluster to converge after any faults. */
const HEAL_TIMEOUT_US = seconds(60)
const FORM_HEADERS: Headers = [['Content-Type', 'application/x-www-form-urlencoded']]

/** A v2 API request. The path starts with `/v2/`. */
export interface V2Request {
  readonly method: Method
  readonly path: string
  readonly body: string
  /** Default: 2379, the client port. */
  readonly port?: number
}

export interface V2Response {
  readonly status: number
  /** The `X-Etcd-Index` header, or NaN if it is missing. */
  readonly index: number
  readonly body: string
}

const EXIT_KINDS: ReadonlySet<string> = new Set<TraceRecord['event']['kind']>([
  'process.exited',
  'machine.crashed',
  'machine.powered-off',
])

const ipOf = (machine: string) => `10.0.0.${machine.slice(1)}`

/**
 * Checks invariants on every event, and records responses and the events needed for the client
 * history.
 */
class ClusterSink implements WorldSink {
  readonly checker: Checker
  readonly responses: Map<string, V2Response>
  readonly historyEvents: TraceRecord[]
  /**
   * IDs of outstanding requests other than watches, and names of machines whose member was
   * signalled but has not exited.
   */
  readonly pending: Set<string>

  constructor(from?: ClusterSink) {
    this.checker = from?.checker.fork() ?? new Checker()
    this.responses = new Map(from?.responses)
    this.historyEvents = [...(from?.historyEvents ?? [])]
    this.pending = new Set(from?.pending)
  }

  emit(record: TraceRecord<DomainEvent>): void {
    this.checker.emit(record)
    const { event } = record
    if (event.kind === 'client.responded') this.recordResponse(event)
    if ((event.kind === 'client.responded' || event.kind === 'client.failed') && 'id' in event) {
      this.pending.delete(String(event.id))
    }
    const isExit = EXIT_KINDS.has(event.kind)
    const isMember = !('program' in event) || event.program === 'etcd'
    if (isExit && isMember) this.pending.delete(String(record.machine))
    // A world only emits known event kinds, so the cast is safe.
    if (/^(client|store|action|fault|cluster|raft\.became)/.test(event.kind))
      this.historyEvents.push(record as TraceRecord)
  }

  emitTransient(record: TraceRecord<DomainEvent>): void {
    this.checker.emitTransient(record)
  }

  private recordResponse(event: object): void {
    if (!('id' in event && 'status' in event && 'headers' in event && 'body' in event)) return
    const headers = Array.isArray(event.headers) ? event.headers : []
    const index = headers.find(([name]) => name === 'X-Etcd-Index')?.[1]
    const response = {
      status: Number(event.status),
      index: Number(index),
      body: String(event.body),
    }
    this.responses.set(String(event.id), response)
  }
}

/** An etcd 3.4 cluster with the v2 API enabled, bootstrapped with `--initial-cluster`. */
export class SmallCluster {
  readonly world: SimulatedWorld
  private readonly sink: ClusterSink
  private readonly machines: readonly MachineName[]
  private requestCount: number

  private constructor(
    machines: readonly MachineName[],
    createWorld: (sink: ClusterSink) => SimulatedWorld,
    from?: SmallCluster,
  ) {
    this.machines = machines
    this.sink = new ClusterSink(from?.sink)
    this.requestCount = from?.requestCount ?? 0
    this.world = createWorld(this.sink)
  }

  /** Creates a cluster and runs it until bootstrap is complete. */
  static bootstrap(
    seed: string,
    machines: readonly MachineName[],
    extensions: WorldExtensions = {},
  ): SmallCluster {
    const worldConfig = {
      etcdVersion: '3.4',
      seed,
      startUs: START_US,
      network: DEFAULT_NETWORK,
      discovery: null,
      machines: machines.map((name) => toyMachine(name, ipOf(name))),
      steps: [],
      bugs: extensions.bugs?.map(({ name }) => name) ?? [],
    } as const
    const cluster = new SmallCluster(machines, (sink) =>
      SimulatedWorld.create(worldConfig, sink, extensions),
    )
    for (const machine of machines) cluster.apply(cluster.startAction(machine))
    cluster.wait(BOOTSTRAP_TIME_US)
    return cluster
  }

  /** Returns an independent copy. */
  fork(): SmallCluster {
    return new SmallCluster(this.machines, (sink) => this.world.fork(sink), this)
  }

  /** Returns the v2 store index of the machine's member, or 0 if no member is running. */
  storeIndex(machine: MachineName): number {
    return this.world.members().find((member) => member.machine === machine)?.view.storeIndex ?? 0
  }

  /** The client requests and responses so far. */
  get history() {
    return clientHistory(this.sink.historyEvents)
  }

  get violations() {
    return this.sink.checker.violations
  }

  /** Returns the action that starts a machine's member. */
  startAction(machine: MachineName): Action {
    const [client, peer] = [`http://${ipOf(machine)}:2379`, `http://${ipOf(machine)}:2380`]
    const initialCluster = this.machines.map((name) => `${name}=http://${ipOf(name)}:2380`)
    const args = [
      `--name=${machine}`,
      `--initial-advertise-peer-urls=${peer}`,
      `--listen-peer-urls=${peer}`,
      `--initial-cluster=${initialCluster.join(',')}`,
      `--advertise-client-urls=${client}`,
      `--listen-client-urls=${client}`,
      '--enable-v2=true',
    ]
    return { kind: 'start', machine, program: 'etcd', env: {}, args }
  }

  apply(action: Action): void {
    // A signalled member may exit later: graceful shutdown takes seconds, and a paused machine must
    // resume first.
    if (action.kind === 'kill' && this.isRunning(action.machine)) {
      this.sink.pending.add(action.machine)
    }
    this.world.apply(action)
  }

  wait(us: number): void {
    this.world.runUntil(this.world.now + us)
  }

  /** Sends a request without waiting for the response. Returns the request ID. */
  send(machine: MachineName, { method, path, body, port = 2379 }: V2Request): string {
    this.requestCount += 1
    const id = `r${this.requestCount}`
    if (!path.includes('wait=true')) this.sink.pending.add(id)
    const url = `http://${ipOf(machine)}:${port}${path}`
    const headers = body === '' ? [] : FORM_HEADERS
    const limits = { redirects: 0, timeoutUs: REQUEST_TIMEOUT_US }
    this.apply({ kind: 'request', id, from: 'operator', method, url, headers, body, ...limits })
    return id
  }

  /** Sends a request and waits for the response. Returns undefined if there is none. */
  request(machine: MachineName, request: V2Request): V2Response | undefined {
    const id = this.send(machine, request)
    const by = this.world.now + REQUEST_TIMEOUT_US + seconds(1)
    this.world.runUntil(() => this.sink.responses.has(id), { by })
    return this.sink.responses.get(id)
  }

  /**
   * Heals all faults and restarts stopped members. Returns true if the cluster converges in time.
   */
  heal(): boolean {
    this.apply({ kind: 'heal' })
    for (const machine of this.machines) {
      this.apply({ kind: 'resume', machine })
      this.apply({ kind: 'boot', machine })
    }
    for (
      const by = this.world.now + HEAL_TIMEOUT_US;
      this.world.now < by && !this.hasConverged();
    ) {
      for (const machine of this.machines) this.restart(machine)
      this.wait(ms(200))
    }
    return this.hasConverged()
  }

  /** Starts the machine's member unless it is running. */
  restart(machine: MachineName): void {
    if (!this.isRunning(machine)) this.apply(this.startAction(machine))
  }

  private isRunning(machine: string): boolean {
    return this.world.members().some((member) => member.machine === machine)
  }

  /**
   * Returns true if nothing is pending and all members have the same leader, log and store index.
   */
  private hasConverged(): boolean {
    const views = this.world.members().map(({ view }) => view)
    const [first] = views
    return (
      this.sink.pending.size === 0 &&
      first !== undefined &&
      first.leader !== '' &&
      views.length === this.machines.length &&
      views.every(
        ({ leader, commitIndex, lastIndex, storeIndex }) =>
          leader === first.leader &&
          lastIndex === first.lastIndex &&
          commitIndex === lastIndex &&
          storeIndex === first.storeIndex,
      )
    )
  }

  /** Reads the whole key space from each member's local store. */
  readStores(): readonly (V2Response | undefined)[] {
    const path = '/v2/keys/?recursive=true&sorted=true'
    return this.machines.map((machine) => this.request(machine, { method: 'GET', path, body: '' }))
  }
}

const clusterCache = new Map<string, SmallCluster>()

/** Returns a fork of a bootstrapped cluster, which is cached per machine list and seed. */
export function forkCluster(machines: readonly MachineName[], seed: number): SmallCluster {
  const name = `${machines} ${seed}`
  const cached = clusterCache.get(name) ?? SmallCluster.bootstrap(String(seed), machines)
  clusterCache.set(name, cached)
  return cached.fork()
}
