import {
  checkV2Linearizability,
  type LinearizabilityResult,
} from '../../analysis/linearizability/v2-checker.ts'
import { clientHistory } from '../../analysis/linearizability/v2-history.ts'
import { checkV3Linearizability } from '../../analysis/linearizability/v3-checker.ts'
import { throwIssue } from '../../base/errors.ts'
import { minutes, type SimTime, seconds } from '../../base/time.ts'
import type { Simulation } from '../../harness/run/simulation.ts'
import { currentLife, type Life, refuseOutside, runInLife } from './app-context.ts'
import { isUp, sayStanding, sayWaited, urlOf } from './cluster.ts'
import type { FaultPlan } from './fault-plan.ts'
import { etcd3Options, type SimulatedEtcd3 } from './grpc/etcd3.ts'
import { type Answer, type AskStep, ask, type EtcdctlStep, type Printed } from './request.ts'
import type { Stage } from './scheduler.ts'
import { sleep } from './timers.ts'
import { V3Client, type V3Options } from './v3.ts'
import type { Workload } from './workload.ts'

/** What code on a machine finds around itself, for code that takes its surroundings as arguments. */
export interface Client {
  /** As everywhere, but made from this machine. */
  readonly fetch: typeof fetch
  /** Resolves after a span, such as `seconds(2)`. */
  sleep(span: SimTime): Promise<void>
  /** Milliseconds since 1970 on the machine's clock, as `Date.now()`. */
  now(): number
  /** A fraction from 0 up to 1, as `Math.random()`. */
  random(): number
  /** Aborted when this code is over: by its end, a power cut, or the end of `live`. */
  readonly signal: AbortSignal
}

/** Code of one's own on a machine. What it gives is awaited. */
export type App = (machine: string, client: Client) => unknown

/** Where and how long code runs. */
export interface LiveOptions {
  /** All machines when left out; `operator` is a host without etcd. */
  readonly on?: readonly string[]
  /** Code that has not ended by then just stops, as most servers never end; a minute when left out. */
  readonly lasts?: SimTime
  /** True when left out: after a power cut the code begins anew, and its old promises never settle. */
  readonly restarts?: boolean
}

/** What a world is made of. */
export interface WorldParts {
  readonly run: Simulation
  readonly faults: FaultPlan
  readonly stage: Stage
  /** Throws when an invariant is broken that may not. */
  readonly judge: () => void
}

/** How long a cluster may take until it is up, or has recovered. */
const TIMEOUT = minutes(1)
/** A leader that lasts this long is not about to be deposed by machines that have just come back. */
const CALM = seconds(5)
/** How often it is looked whether the cluster is up. */
const GLANCE = seconds(0.05)

/**
 * A cluster under test, in virtual time.
 *
 * @example
 * ```ts
 * import { Etcd3 } from 'etcd3'
 * import { simulate } from 'etcdsim/testing'
 *
 * await simulate(3, { seed: 7 }, async (world) => {
 *   await world.live(async (me) => {
 *     const etcd = new Etcd3(world.etcd3())
 *     await etcd.put(`machines/${me}`).value('up')
 *   })
 *   const { output } = world.ask({ etcdctl: 'get machines/ --prefix --keys-only' })
 *   if (!output.includes('machines/m3')) throw new Error(`m3 is missing: ${output}`)
 * })
 * ```
 */
export class World {
  readonly run: Simulation
  /** Names of the machines: m1, m2, ... */
  readonly machines: readonly string[]
  private readonly faults: FaultPlan
  private readonly stage: Stage
  private readonly judge: () => void
  private readonly asked = new Set<string>()

  constructor({ run, faults, stage, judge }: WorldParts) {
    this.judge = judge
    this.run = run
    this.faults = faults
    this.stage = stage
    this.machines = run.scenario.machines.map(({ name }) => name)
  }

  /**
   * Where clients find a machine's etcd: `http://10.10.10.1:2379`.
   *
   * @throws {SimError} TESTING_UNKNOWN_MACHINE.
   */
  url(machine: string): string {
    return urlOf(this.run.scenario, machine)
  }

  /**
   * What leads the npm client `etcd3` to this cluster: its hosts, and a way that needs no socket. The client runs
   * unchanged inside `live`, its deadlines, retries and leases in virtual time. Other programs on `@grpc/grpc-js` can
   * use `grpcOptions` alone.
   *
   * @param own Options that the program has besides; only its hosts are replaced.
   * @throws {SimError} TESTING_NO_VERSION_3.
   */
  etcd3<O extends object>(own?: O): O & SimulatedEtcd3 {
    this.refuseOldEdition()
    const hosts = this.machines.map((machine) => this.url(machine))
    return etcd3Options(hosts, own ?? ({} as O))
  }

  /**
   * A client of one member for keys of version 3, without any package: for code inside `live`.
   *
   * @throws {SimError} TESTING_UNKNOWN_MACHINE, TESTING_NO_VERSION_3; TESTING_NO_LIVE_CODE outside of `live`.
   */
  v3(machine: string, options: V3Options = {}): V3Client {
    this.refuseOldEdition()
    return new V3Client(currentLife() ?? refuseOutside(), new URL(this.url(machine)).host, options)
  }

  /**
   * Asks in the words of stories; time passes until the client has its answer.
   *
   * @throws {SimError} what `parseSteps` refuses; TESTING_LIVE_CODE while `live` runs.
   */
  ask(step: EtcdctlStep): Printed
  ask(step: AskStep): Answer
  ask(step: AskStep | EtcdctlStep): Answer | Printed {
    this.refuseInLive('ask')
    return ask({ run: this.run, faults: this.faults, asked: this.asked }, step)
  }

  /**
   * Lets time pass.
   *
   * @throws {Error} soon after an invariant is broken: what comes then would only hide it.
   */
  pass(span: SimTime): void {
    this.refuseInLive('pass')
    const by = this.run.now + span
    // Long times are passed in long steps: quiet ones are leapt over.
    for (let step = seconds(1); this.run.now < by; step *= 2) {
      this.faults.advance(Math.min(by, this.run.now + step))
      this.judge()
    }
  }

  /**
   * Ends all faults, also those to come, and powers all machines on. Then time passes until there is one cluster
   * again that is still one five seconds later.
   *
   * @throws {Error} when it takes longer than `within`, a minute when left out; it says who stands how.
   */
  settle(within: SimTime = TIMEOUT): void {
    this.refuseInLive('settle')
    const { run } = this
    this.faults.endAll()
    // What is done takes a microsecond.
    this.faults.advance(run.now + 1)
    const by = run.now + within
    for (let calmSince = run.now; run.now < calmSince + CALM; ) {
      if (!isUp(run, 0)) calmSince = run.now + GLANCE
      if (calmSince > by) {
        throw new Error(`The cluster has not recovered ${sayWaited(within)}: ${sayStanding(run)}.`)
      }
      this.faults.advance(run.now + GLANCE)
    }
  }

  /**
   * Runs code on machines, all at once, in virtual time. `fetch`, `node:http`, timers, `Date` and chance are the
   * simulation's inside it. Ends when all of it has ended, or at its time.
   *
   * @throws what escapes from the code. An error says so when it waits for something outside of the simulation.
   */
  live(app: App, options: LiveOptions = {}): Promise<void> {
    const { on = this.machines, lasts = TIMEOUT, restarts = true } = options
    for (const machine of on) if (machine !== 'operator') this.url(machine)
    const until = this.run.now + lasts
    const code = (life: Life) => app(life.machine, clientOf(life))
    const parts = on.map((machine) => this.stage.play({ machine, code, until, restarts }))
    const all = Promise.all(parts).then(() => undefined)
    // Who does not await it hears of its failure at the end of the test.
    all.catch(() => undefined)
    return all
  }

  /**
   * A claim inside live code. What it throws fails the test, even if the code around it catches all errors, as
   * loops that try again do.
   */
  check(claim: () => void): void {
    try {
      claim()
    } catch (value) {
      this.stage.failure ??= { value }
      throw value
    }
  }

  /** Lets clients ask what a workload says, from a host without etcd; whether they are answered is theirs to hear. */
  play(workload: Workload, options: Pick<LiveOptions, 'lasts'> = {}): Promise<void> {
    const clients = new Set(workload.map(({ client }) => client))
    const playOne = async (client: number, { sleep, fetch }: Client): Promise<void> => {
      const url = `${this.url(this.machines[client - 1] ?? `m${client}`)}/v2/keys`
      for (const { after, method, key, body } of workload.filter((one) => one.client === client)) {
        await sleep(after)
        const form = body === '' ? {} : { body: new URLSearchParams(body) }
        const signal = AbortSignal.timeout(10_000)
        await fetch(`${url}${key}`, { method, ...form, signal })
          .then((answer) => answer.text())
          .catch(() => undefined)
      }
    }
    const app: App = (_, client) => Promise.all([...clients].map((one) => playOne(one, client)))
    return this.live(app, { ...options, on: ['operator'] })
  }

  /**
   * Whether one key space for each API could have given all answers that clients got so far, for edition 3.4.
   *
   * @param options With `staleReads` a plain read of the v2 API may show what was once true: a member answers it
   * alone. Reads of version 3 say by themselves whether they may. An `etcdctl` that asks the member on its own machine
   * leaves no trace: where one has written, let it ask another's, as `{ etcdctl: { run, via: 'operator', to: 'm1' } }`.
   */
  linearizability(options: { readonly staleReads?: boolean } = {}): LinearizabilityResult {
    const members = this.run.members()
    const keys = checkV3Linearizability(this.run.trace, { members })
    if (keys.kind !== 'linearizable') return keys
    const old = this.oldLinearizability(options)
    return old.kind === 'linearizable'
      ? { ...old, operations: old.operations + keys.operations }
      : old
  }

  private oldLinearizability({ staleReads = false }): LinearizabilityResult {
    const history = clientHistory(this.run.trace)
    if (staleReads) return checkV2Linearizability(history)
    const operations = history.operations.map((operation) => {
      const { method, url } = operation
      if (method !== 'GET' || /[?&](quorum|wait)=/.test(url)) return operation
      return { ...operation, url: `${url}${url.includes('?') ? '&' : '?'}quorum=true` }
    })
    return checkV2Linearizability({ ...history, operations })
  }

  private refuseOldEdition(): void {
    if (this.run.scenario.edition !== '0.4') return
    throwIssue({
      code: 'TESTING_NO_VERSION_3',
      message: 'The members of edition 0.4 have no keys of version 3.',
      hint: "Use fetch with world.url(), or a cluster of edition '3.4'.",
    })
  }

  private refuseInLive(word: string): void {
    if (currentLife() === undefined && !this.stage.isBusy) return
    throwIssue({
      code: 'TESTING_LIVE_CODE',
      message: `world.${word}() lets time pass, while code runs on the machines.`,
      hint: 'Use fetch and timers in the code, or await live() first.',
    })
  }
}

function clientOf(life: Life): Client {
  return {
    fetch: (input, init) => runInLife(life, () => fetch(input, init)),
    sleep: (span) => sleep(life, span / 1000),
    now: () => Math.floor(life.wallClock() / 1000),
    random: () => life.random(),
    signal: life.over,
  }
}

/**
 * Lets time pass until the cluster of a run is up.
 *
 * @param atLeast Members that there must be.
 * @throws {Error} when a minute after the last boot there is none, or an invariant is broken.
 */
export function awaitCluster({ run, faults, judge }: WorldParts, atLeast: number): void {
  const { machines } = run.scenario
  if (machines.every(({ bare }) => bare)) return
  const by = Math.max(...machines.map(({ bootsAt }) => bootsAt ?? 0)) + TIMEOUT
  const least = Math.max(1, atLeast)
  for (; !isUp(run, least); faults.advance(run.now + GLANCE)) {
    judge()
    if (run.now >= by) {
      const hint = run.members().length === 0 ? " Say `from: 'power-on'` where none is wanted." : ''
      throw new Error(`There is no cluster ${sayWaited(run.now)}: ${sayStanding(run)}.${hint}`)
    }
  }
}
