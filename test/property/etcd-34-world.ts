import { Checker } from '../../src/analysis/invariants/checker.ts'
import { clientHistory } from '../../src/analysis/linearizability/v2-history.ts'
import { ms, seconds } from '../../src/base/time.ts'
import type { Headers, Method } from '../../src/sim/network/http.ts'
import type { Action } from '../../src/world/runtime/action.ts'
import { DEFAULT_NETWORK } from '../../src/world/runtime/config.ts'
import type { StampedEvent, WorldSink } from '../../src/world/runtime/trace-record.ts'
import { World, type WorldParts } from '../../src/world/runtime/world.ts'
import type { Recorded } from '../../src/world/trace/event.ts'
import { toyMachine } from '../world/runtime/toy.ts'

/** Bare machines, in the order in which they become members. */
export const MACHINES = ['m1', 'm2', 'm3'] as const
export type MachineName = (typeof MACHINES)[number]

const START_US = Date.UTC(2024, 0, 2, 3, 4, 5) * 1000
/** Elected, published and agreed on the cluster's version. */
const FOUNDED = seconds(12)
/** Longer than a member keeps a request. */
const TIMEOUT = seconds(10)
/** A healed cluster has agreed by then, whatever befell it. */
const HEALED = seconds(60)
const FORM: Headers = [['Content-Type', 'application/x-www-form-urlencoded']]

/** One request of the v2 API; the path begins with `/v2/`. */
export interface Asked {
  readonly method: Method
  readonly path: string
  readonly body: string
  /** The client port unless another is named. */
  readonly port?: number
}

/** What was heard of a request. */
export interface Answer {
  readonly status: number
  /** `X-Etcd-Index`; NaN without one. */
  readonly index: number
  readonly body: string
}

const ipOf = (machine: string) => `10.0.0.${machine.slice(1)}`

/** Checks every event, keeps the answers of requests and what a history of clients consists of. */
class Ear implements WorldSink {
  readonly checker: Checker
  readonly answers: Map<string, Answer>
  readonly heard: Recorded[]
  /** Requests that nobody has answered yet, waits left out, and machines whose member will end. */
  readonly pending: Set<string>

  constructor(from?: Ear) {
    this.checker = from?.checker.fork() ?? new Checker()
    this.answers = new Map(from?.answers)
    this.heard = [...(from?.heard ?? [])]
    this.pending = new Set(from?.pending)
  }

  emit(stamped: StampedEvent): void {
    this.checker.emit(stamped)
    const { event } = stamped
    if (event.kind === 'client.responded') this.keep(event)
    if (/^client.(answered|failed)/.test(event.kind) && 'id' in event) {
      this.pending.delete(String(event.id))
    }
    const isEnd = /^(process.exited|machine.(crashed|powered-off))$/.test(event.kind)
    const isMember = !('program' in event) || event.program === 'etcd'
    if (isEnd && isMember) this.pending.delete(String(stamped.machine))
    // What a world emits is typed.
    if (/^(client|store)/.test(event.kind)) this.heard.push(stamped as Recorded)
  }

  routine(stamped: StampedEvent): void {
    this.checker.routine(stamped)
  }

  packet(): void {}

  private keep(event: object): void {
    if (!('id' in event && 'status' in event && 'headers' in event && 'body' in event)) return
    const headers = Array.isArray(event.headers) ? event.headers : []
    const index = headers.find(([name]) => name === 'X-Etcd-Index')?.[1]
    const answer = { status: Number(event.status), index: Number(index), body: String(event.body) }
    this.answers.set(String(event.id), answer)
  }
}

/** A cluster of etcd 3.4 with the v2 API on bare machines, founded by `--initial-cluster`. */
export class SmallCluster {
  readonly world: World
  private readonly ear: Ear
  private readonly machines: readonly MachineName[]
  private asked: number

  private constructor(
    machines: readonly MachineName[],
    make: (ear: Ear) => World,
    from?: SmallCluster,
  ) {
    this.machines = machines
    this.ear = new Ear(from?.ear)
    this.asked = from?.asked ?? 0
    this.world = make(this.ear)
  }

  /** A cluster that has just found itself. */
  static found(
    seed: string,
    machines: readonly MachineName[],
    parts: WorldParts = {},
  ): SmallCluster {
    const worldConfig = {
      edition: '3.4',
      seed,
      startUs: START_US,
      network: DEFAULT_NETWORK,
      discovery: null,
      machines: machines.map((name) => toyMachine(name, ipOf(name))),
      steps: [],
      bugs: parts.bugs?.map(({ name }) => name) ?? [],
    } as const
    const cluster = new SmallCluster(machines, (ear) => World.create(worldConfig, ear, parts))
    for (const machine of machines) cluster.do(cluster.starting(machine))
    cluster.wait(FOUNDED)
    return cluster
  }

  /** A copy that goes on by itself. */
  fork(): SmallCluster {
    return new SmallCluster(this.machines, (ear) => this.world.fork(ear), this)
  }

  /** Index of the key space as this machine's member knows it; 0 without one. */
  indexOn(machine: MachineName): number {
    return this.world.members().find((member) => member.machine === machine)?.view.storeIndex ?? 0
  }

  /** What clients asked and heard so far. */
  get history() {
    return clientHistory(this.ear.heard)
  }

  get violations() {
    return this.ear.checker.violations
  }

  /** The intervention that starts a machine's member. */
  starting(machine: MachineName): Action {
    const [client, peer] = [`http://${ipOf(machine)}:2379`, `http://${ipOf(machine)}:2380`]
    const founders = this.machines.map((name) => `${name}=http://${ipOf(name)}:2380`)
    const args = [
      `--name=${machine}`,
      `--initial-advertise-peer-urls=${peer}`,
      `--listen-peer-urls=${peer}`,
      `--initial-cluster=${founders.join(',')}`,
      `--advertise-client-urls=${client}`,
      `--listen-client-urls=${client}`,
      '--enable-v2=true',
    ]
    return { kind: 'start', machine, program: 'etcd', env: {}, args }
  }

  do(action: Action): void {
    // Who is asked to end does so in good order, which takes seconds, or once it is awake.
    if (action.kind === 'kill' && this.isRunning(action.machine)) {
      this.ear.pending.add(action.machine)
    }
    this.world.apply(action)
  }

  wait(us: number): void {
    this.world.runUntil(this.world.now + us)
  }

  /** Sends a request on its way; its answer, if one came, is found by the name returned. */
  send(machine: MachineName, { method, path, body, port = 2379 }: Asked): string {
    this.asked += 1
    const id = `r${this.asked}`
    if (!path.includes('wait=true')) this.ear.pending.add(id)
    const url = `http://${ipOf(machine)}:${port}${path}`
    const headers = body === '' ? [] : FORM
    const limits = { redirects: 0, timeoutUs: TIMEOUT }
    this.do({ kind: 'request', id, via: 'operator', method, url, headers, body, ...limits })
    return id
  }

  /** Makes a request and waits for its answer; undefined when none comes. */
  ask(machine: MachineName, asked: Asked): Answer | undefined {
    const id = this.send(machine, asked)
    const by = this.world.now + TIMEOUT + seconds(1)
    this.world.runUntil(() => this.ear.answers.has(id), { by })
    return this.ear.answers.get(id)
  }

  /** Everything works again and every machine runs one member; whether they agree in the end. */
  heal(): boolean {
    this.do({ kind: 'heal' })
    for (const machine of this.machines) {
      this.do({ kind: 'resume', machine })
      this.do({ kind: 'boot', machine })
    }
    for (const by = this.world.now + HEALED; this.world.now < by && !this.agrees(); ) {
      for (const machine of this.machines) this.restart(machine)
      this.wait(ms(200))
    }
    return this.agrees()
  }

  /** Starts a machine's member if none runs. */
  restart(machine: MachineName): void {
    if (!this.isRunning(machine)) this.do(this.starting(machine))
  }

  private isRunning(machine: string): boolean {
    return this.world.members().some((member) => member.machine === machine)
  }

  /** Whether nobody waits any more and all members follow one leader and have applied the same. */
  private agrees(): boolean {
    const views = this.world.members().map(({ view }) => view)
    const [first] = views
    return (
      this.ear.pending.size === 0 &&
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

  /** What each member answers from its own store when asked for all of it. */
  stores(): readonly (Answer | undefined)[] {
    const path = '/v2/keys/?recursive=true&sorted=true'
    return this.machines.map((machine) => this.ask(machine, { method: 'GET', path, body: '' }))
  }
}

const founded = new Map<string, SmallCluster>()

/** A cluster that has found itself: every sequence begins with a copy of one of a few. */
export function clusterOf(machines: readonly MachineName[], seed: number): SmallCluster {
  const name = `${machines} ${seed}`
  const known = founded.get(name) ?? SmallCluster.found(String(seed), machines)
  founded.set(name, known)
  return known.fork()
}
