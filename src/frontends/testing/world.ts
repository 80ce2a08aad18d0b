import {
  checkV2Linearizability,
  type LinearizabilityResult,
} from '../../analysis/linearizability/v2-checker.ts'
import { clientHistory } from '../../analysis/linearizability/v2-history.ts'
import { throwIssue } from '../../base/errors.ts'
import { formatDuration } from '../../base/text/duration.ts'
import { minutes, type SimTime, seconds } from '../../base/time.ts'
import { hasV3Api } from '../../base/version.ts'
import type { Simulation } from '../../harness/run/simulation.ts'
import {
  type AppInstance,
  currentAppInstance,
  runInAppInstance,
  throwOutsideApp,
} from './app-context.ts'
import { clientUrl, formatClusterStatus, isClusterUp } from './cluster.ts'
import type { FaultInjector } from './fault-injector.ts'
import { createEtcd3Options, type SimulatedEtcd3 } from './grpc/etcd3.ts'
import {
  type EtcdctlResult,
  type EtcdctlStep,
  type HttpResult,
  type RequestStep,
  runRequestStep,
} from './request.ts'
import type { Scheduler } from './scheduler.ts'
import { sleep } from './timers.ts'
import { V3Client, type V3Options } from './v3.ts'
import type { Workload } from './workload.ts'

/**
 * The network, clock and PRNG of a simulated machine, for code that takes its dependencies as
 * arguments.
 */
export interface AppContext {
  /** The standard `fetch`, sending from this machine. */
  readonly fetch: typeof fetch
  /** Resolves after a duration in microseconds, such as `seconds(2)`. */
  sleep(duration: SimTime): Promise<void>
  /** Returns milliseconds since the Unix epoch on the machine's clock, like `Date.now()`. */
  now(): number
  /** Returns a pseudorandom number in [0, 1), like `Math.random()`. */
  random(): number
  /**
   * Aborted when the application returns, its machine loses power, or the duration of `runApp`
   * elapses.
   */
  readonly signal: AbortSignal
}

/** Application code to run on a machine. A returned promise is awaited. */
export type App = (machine: string, client: AppContext) => unknown

/** Options of `World.runApp`. */
export interface RunAppOptions {
  /** The hosts to run on. `operator` is a host without etcd. Default: all machines. */
  readonly on?: readonly string[]
  /**
   * Time in microseconds after which code that is still running is stopped, without an error.
   * Default: 1 minute.
   */
  readonly duration?: SimTime
  /**
   * Whether the application starts again when its machine reboots. Promises from before a crash
   * never settle. Default: true.
   */
  readonly restarts?: boolean
}

/** The components that `simulate` assembles into a `World`. */
export interface WorldParts {
  readonly run: Simulation
  readonly faults: FaultInjector
  readonly scheduler: Scheduler
  /** Throws if an invariant is violated that the test does not allow. */
  readonly checkInvariants: () => void
}

/** Default time for a cluster to start or recover, and default duration of `runApp`. */
const DEFAULT_TIMEOUT_US = minutes(1)
/** A leader that lasts this long will not be deposed by members that have just rejoined. */
const STABLE_PERIOD_US = seconds(5)
/** Interval between checks of whether the cluster is up. */
const POLL_INTERVAL_US = seconds(0.05)

/**
 * A simulated cluster under test, running in virtual time.
 *
 * @example
 * ```ts
 * import { Etcd3 } from 'etcd3'
 * import { simulate } from 'etcdsim/testing'
 *
 * await simulate(3, { seed: 7 }, async (world) => {
 *   await world.runApp(async (machine) => {
 *     const etcd = new Etcd3(world.etcd3())
 *     await etcd.put(`machines/${machine}`).value('up')
 *   })
 *   const { output } = world.request({ etcdctl: 'get machines/ --prefix --keys-only' })
 *   if (!output.includes('machines/m3')) throw new Error(`m3 is missing: ${output}`)
 * })
 * ```
 */
export class World {
  /** The underlying simulation, for inspecting state and applying actions. */
  readonly simulation: Simulation
  /** Names of the machines: m1, m2, ... */
  readonly machines: readonly string[]
  private readonly faults: FaultInjector
  private readonly scheduler: Scheduler
  private readonly checkInvariants: () => void
  private readonly requestIds = new Set<string>()

  /** @internal */
  constructor({ run, faults, scheduler, checkInvariants }: WorldParts) {
    this.checkInvariants = checkInvariants
    this.simulation = run
    this.faults = faults
    this.scheduler = scheduler
    this.machines = run.scenario.machines.map(({ name }) => name)
  }

  /**
   * Returns the client URL of a machine's etcd, such as `http://10.10.10.1:2379`.
   * @throws {SimError} TESTING_UNKNOWN_MACHINE.
   */
  url(machine: string): string {
    return clientUrl(this.simulation.scenario, machine)
  }

  /**
   * Returns options that connect the npm client `etcd3` to this cluster without sockets. The client
   * runs unchanged inside `runApp`, with its deadlines, retries and lease keep-alives in virtual
   * time. Other clients built on `@grpc/grpc-js` need only `grpcOptions`.
   * @param options Additional client options. All are kept except `hosts`.
   * @throws {SimError} TESTING_NO_V3_API for etcd 0.4.
   */
  etcd3<O extends object>(options?: O): O & SimulatedEtcd3 {
    this.requireV3Api()
    const hosts = this.machines.map((machine) => this.url(machine))
    return createEtcd3Options(hosts, options ?? ({} as O))
  }

  /**
   * Returns a built-in v3 API client for the member on one machine. Call it inside `runApp`.
   * @throws {SimError} TESTING_UNKNOWN_MACHINE; TESTING_NO_V3_API for etcd 0.4; TESTING_OUTSIDE_APP
   *   outside `runApp`.
   */
  v3(machine: string, options: V3Options = {}): V3Client {
    this.requireV3Api()
    return new V3Client(
      currentAppInstance() ?? throwOutsideApp(),
      new URL(this.url(machine)).host,
      options,
    )
  }

  /**
   * Sends a request or runs an etcdctl command, written as a scenario step, and advances virtual
   * time until it completes (at most five minutes).
   * @throws {SimError} If the step is invalid; TESTING_APP_RUNNING while `runApp` is in progress.
   */
  request(step: EtcdctlStep): EtcdctlResult
  request(step: RequestStep): HttpResult
  request(step: RequestStep | EtcdctlStep): HttpResult | EtcdctlResult {
    this.requireNoRunningApp('request')
    return runRequestStep(
      { run: this.simulation, faults: this.faults, usedIds: this.requestIds },
      step,
    )
  }

  /**
   * Advances virtual time by a duration in microseconds.
   * @throws {Error} Soon after an invariant is violated, so that later events do not obscure the
   *   cause.
   */
  advance(duration: SimTime): void {
    this.requireNoRunningApp('advance')
    const by = this.simulation.now + duration
    // Double the step each time, so that long idle periods can be fast-forwarded.
    for (let step = seconds(1); this.simulation.now < by; step *= 2) {
      this.faults.advance(Math.min(by, this.simulation.now + step))
      this.checkInvariants()
    }
  }

  /**
   * Heals all faults, cancels the pending ones and powers on every machine. Then advances virtual
   * time until the cluster is up and has stayed up for five seconds.
   * @param within Time allowed for recovery, in microseconds. Default: 1 minute.
   * @throws {Error} If the cluster does not recover in time. The message gives the state of each
   *   machine.
   */
  healAndWait(within: SimTime = DEFAULT_TIMEOUT_US): void {
    this.requireNoRunningApp('healAndWait')
    const { simulation } = this
    this.faults.healAll()
    // The healing actions take effect 1 µs later.
    this.faults.advance(simulation.now + 1)
    const by = simulation.now + within
    for (let stableSince = simulation.now; simulation.now < stableSince + STABLE_PERIOD_US; ) {
      if (!isClusterUp(simulation, 0)) stableSince = simulation.now + POLL_INTERVAL_US
      if (stableSince > by) {
        throw new Error(
          `The cluster did not recover within ${formatDuration(within)}: ${formatClusterStatus(simulation)}.`,
        )
      }
      this.faults.advance(simulation.now + POLL_INTERVAL_US)
    }
  }

  /**
   * Runs `app` concurrently on each machine, in virtual time. Inside it, `fetch`, `node:http`,
   * timers, `Date` and random numbers are simulated. Resolves when every instance has returned or
   * the duration has elapsed.
   * @throws An error that the application does not catch, or an error if it waits for something
   *   outside the simulation.
   */
  runApp(app: App, options: RunAppOptions = {}): Promise<void> {
    const { on = this.machines, duration = DEFAULT_TIMEOUT_US, restarts = true } = options
    for (const machine of on) if (machine !== 'operator') this.url(machine)
    const until = this.simulation.now + duration
    const code = (instance: AppInstance) => app(instance.machine, createAppContext(instance))
    const instances = on.map((machine) => this.scheduler.start({ machine, code, until, restarts }))
    const all = Promise.all(instances).then(() => undefined)
    // If the caller does not await the promise, `simulate` reports the failure at the end of the
    // test.
    all.catch(() => undefined)
    return all
  }

  /**
   * Runs an assertion inside application code. If it throws, the test fails even if the application
   * catches the error, as retry loops do.
   */
  check(assertion: () => void): void {
    try {
      assertion()
    } catch (value) {
      this.scheduler.failure ??= { value }
      throw value
    }
  }

  /**
   * Runs a workload from the host `operator`. Failed requests are ignored; use `linearizability` to
   * check the responses.
   */
  runWorkload(workload: Workload, options: Pick<RunAppOptions, 'duration'> = {}): Promise<void> {
    const clients = new Set(workload.map(({ client }) => client))
    const runClient = async (client: number, { sleep, fetch }: AppContext): Promise<void> => {
      const url = `${this.url(this.machines[client - 1] ?? `m${client}`)}/v2/keys`
      for (const { after, method, key, body } of workload.filter(
        (request) => request.client === client,
      )) {
        await sleep(after)
        const form = body === '' ? {} : { body: new URLSearchParams(body) }
        const signal = AbortSignal.timeout(10_000)
        await fetch(`${url}${key}`, { method, ...form, signal })
          .then((response) => response.text())
          .catch(() => undefined)
      }
    }
    const app: App = (_, client) => Promise.all([...clients].map((id) => runClient(id, client)))
    return this.runApp(app, { ...options, on: ['operator'] })
  }

  /**
   * Checks whether the v2 and v3 client histories so far are linearizable. For etcd 3.4.
   *
   * An `etcdctl` command sent to the member on its own machine is not recorded in the history. Send
   * writes from another host: `{ etcdctl: { run, from: 'operator', to: 'm1' } }`.
   *
   * @param options `staleReads` allows v2 reads without `quorum=true` to return old values, since a
   *   member serves them locally. Default: false. A v3 read may be stale only if it is
   *   serializable.
   */
  linearizability(options: { readonly staleReads?: boolean } = {}): LinearizabilityResult {
    const v3 = this.simulation.v3Linearizability()
    if (v3.kind !== 'linearizable') return v3
    const v2 = this.v2Linearizability(options)
    return v2.kind === 'linearizable' ? { ...v2, operations: v2.operations + v3.operations } : v2
  }

  private v2Linearizability({ staleReads = false }): LinearizabilityResult {
    const history = clientHistory(this.simulation.trace)
    if (staleReads) return checkV2Linearizability(history)
    const operations = history.operations.map((operation) => {
      const { method, url } = operation
      if (method !== 'GET' || /[?&](quorum|wait)=/.test(url)) return operation
      return { ...operation, url: `${url}${url.includes('?') ? '&' : '?'}quorum=true` }
    })
    return checkV2Linearizability({ ...history, operations })
  }

  private requireV3Api(): void {
    if (hasV3Api(this.simulation.scenario.etcdVersion)) return
    throwIssue({
      code: 'TESTING_NO_V3_API',
      message: 'etcd 0.4 has no v3 API.',
      hint: "Use fetch with world.url(), or set etcdVersion to '3.4'.",
    })
  }

  private requireNoRunningApp(method: string): void {
    if (currentAppInstance() === undefined && !this.scheduler.isBusy) return
    throwIssue({
      code: 'TESTING_APP_RUNNING',
      message: `world.${method}() advances virtual time and cannot be called while an application is running.`,
      hint: 'Await world.runApp() first, or use fetch and timers inside the application.',
    })
  }
}

function createAppContext(instance: AppInstance): AppContext {
  return {
    fetch: (input, init) => runInAppInstance(instance, () => fetch(input, init)),
    sleep: (duration) => sleep(instance, duration / 1000),
    now: () => Math.floor(instance.wallClock() / 1000),
    random: () => instance.random(),
    signal: instance.signal,
  }
}

/**
 * Advances virtual time until the cluster is up with at least `minMembers` members.
 * @throws {Error} If it is not up one minute after the last boot, or an invariant is violated.
 */
export function waitForCluster(
  { run, faults, checkInvariants }: WorldParts,
  minMembers: number,
): void {
  const { machines } = run.scenario
  if (machines.every(({ bare }) => bare)) return
  const by = Math.max(...machines.map(({ bootAt }) => bootAt ?? 0)) + DEFAULT_TIMEOUT_US
  const required = Math.max(1, minMembers)
  for (; !isClusterUp(run, required); faults.advance(run.now + POLL_INTERVAL_US)) {
    checkInvariants()
    if (run.now >= by) {
      const hint =
        run.members().length === 0 ? " If the test needs no cluster, set `from: 'power-on'`." : ''
      throw new Error(
        `No cluster formed within ${formatDuration(run.now)}: ${formatClusterStatus(run)}.${hint}`,
      )
    }
  }
}
