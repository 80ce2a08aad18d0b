import { isPromise } from 'node:util/types'
import {
  checkV2Linearizability,
  type LinearizabilityResult,
} from '../../analysis/linearizability/v2-checker.ts'
import { clientHistory } from '../../analysis/linearizability/v2-history.ts'
import { throwIssue } from '../../base/errors.ts'
import { formatDuration } from '../../base/text/duration.ts'
import { type Micros, minutes, ms, seconds } from '../../base/time.ts'
import { hasV3Api } from '../../base/version.ts'
import type { Simulation } from '../../harness/run/simulation.ts'
import { parseSteps } from '../../harness/scenario/parse-steps.ts'
import type { Step } from '../../harness/scenario/schema.ts'
import { latestBootOf } from '../../world/runtime/config.ts'
import {
  type App,
  createService,
  RUN_APP_OPTIONS,
  type RunAppOptions,
  SERVICE_OPTIONS,
  type Service,
  type ServiceOptions,
  toAppSpec,
} from './app.ts'
import { clientUrl, formatClusterStatus, isClusterUp, requireHost } from './cluster.ts'
import { type Duration, toDuration, toMicros } from './duration.ts'
import type { FaultSchedule } from './faults/schedule.ts'
import { validateOptions } from './options.ts'
import {
  type EtcdctlResult,
  type EtcdctlStep,
  type HttpResult,
  type MemberStep,
  type RequestStep,
  runRequestStep,
} from './request.ts'
import type { AppSpec, Apps, RunningApp } from './runtime/apps.ts'
import { currentProcess, outsideApps, type Runtime, throwOutsideApp } from './runtime/process.ts'
import type { Scheduler } from './runtime/scheduler.ts'
import { V3Client, type V3Options } from './v3.ts'

/** The components that `simulate` assembles into a `World`. */
export interface WorldParts {
  readonly runtime: Runtime
  readonly apps: Apps
  readonly faults: FaultSchedule
  readonly machines: readonly string[]
}

/** Default time for a cluster to start or recover, and for an application to finish. */
const DEFAULT_TIMEOUT_US = minutes(1)
/** Interval between the attempts of `eventually`. */
const RETRY_INTERVAL_US = ms(250)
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
 *     const etcd = new Etcd3({ hosts: world.endpoints })
 *     await etcd.put(`machines/${machine}`).value('up')
 *   })
 *   const { output } = world.request({ etcdctl: 'get machines/ --prefix --keys-only' })
 *   if (!output.includes('machines/m3')) throw new Error(`m3 is missing: ${output}`)
 * })
 * ```
 */
export class World {
  /** Names of the cluster's machines: m1, m2, ... */
  readonly machines: readonly string[]
  /** The client URLs of all members, such as `http://10.10.10.1:2379`. */
  readonly endpoints: string[]
  private readonly parts: WorldParts
  private readonly scheduler: Scheduler
  private readonly requestIds = new Set<string>()
  /** The pending calls of `runApp` and `eventually`. */
  private readonly clients = new Set<Promise<void>>()
  /** The services that have not run yet, because no virtual time has passed since `start`. */
  private waitingServices: RunningApp[] = []

  /** @internal */
  constructor(parts: WorldParts) {
    this.parts = parts
    this.scheduler = parts.runtime.scheduler
    this.machines = parts.machines
    this.endpoints = parts.machines.map((machine) => this.url(machine))
  }

  /** The underlying simulation, for inspecting state and applying actions. */
  get simulation(): Simulation {
    return this.scheduler.simulation
  }

  /**
   * A hash of the run so far: the simulation's history, and the packets and output of applications.
   */
  get fingerprint(): string {
    return `${this.simulation.fingerprint}-${this.parts.runtime.timeline.fingerprint}`
  }

  /**
   * Returns the client URL of a machine's etcd, such as `http://10.10.10.1:2379`.
   * @throws {SimError} TESTING_UNKNOWN_MACHINE.
   */
  url(machine: string): string {
    return clientUrl(this.scheduler.lagging.scenario, machine)
  }

  /**
   * Returns a built-in v3 API client for the member on one machine. Call it in an application.
   * @throws {SimError} TESTING_UNKNOWN_MACHINE; TESTING_NO_V3_API for etcd 0.4; TESTING_OUTSIDE_APP
   *   outside an application.
   */
  v3(machine: string, options: V3Options = {}): V3Client {
    this.requireV3Api()
    if (currentProcess() === undefined) throwOutsideApp()
    return new V3Client(this.url(machine), options)
  }

  /**
   * Sends a request or runs an etcdctl command, written as a scenario step, and advances virtual
   * time until it completes (at most five minutes).
   * @throws {SimError} If the step is invalid; TESTING_APP_RUNNING while an application is running.
   */
  request(step: EtcdctlStep): EtcdctlResult
  request(step: RequestStep): HttpResult
  /** Changes the membership, and waits for the result. */
  request(step: MemberStep): HttpResult | EtcdctlResult
  request(step: RequestStep | EtcdctlStep | MemberStep): HttpResult | EtcdctlResult {
    this.requireNoRunningApp('request')
    return runRequestStep({ scheduler: this.scheduler, usedIds: this.requestIds }, step)
  }

  /**
   * Advances virtual time while no application is running.
   * @throws {Error} As soon as an invariant is found violated.
   * @throws {SimError} TESTING_APP_RUNNING, TESTING_BAD_DURATION.
   */
  advance(duration: Duration): void {
    this.requireNoRunningApp('advance')
    const { scheduler } = this
    const by = scheduler.now + toMicros(duration, 'duration')
    // Invariants are checked between steps. The step size grows quickly, because fast-forwarding
    // has to start over in each step.
    for (let step = seconds(1); scheduler.now < by; step *= 16) {
      scheduler.runWithoutApps(Math.min(by, scheduler.now + step))
    }
  }

  /**
   * Lets virtual time pass for the cluster and all applications.
   * @throws An error that fails the test, such as one that an application does not catch.
   */
  run(duration: Duration): Promise<void> {
    const by = this.scheduler.now + toMicros(duration, 'duration')
    return this.track(outsideApps(() => this.scheduler.runUntil(by)))
  }

  /**
   * Applies a step, such as a fault. No time passes.
   * @throws {SimError} If the step is invalid.
   */
  inject(step: Step): void {
    const { simulation } = this
    simulation.scheduleSteps(parseSteps(step, simulation.stepScope))
  }

  /** Heals all faults, cancels the pending ones and powers on every machine. No time passes. */
  heal(): void {
    const { scheduler, simulation } = this
    this.parts.faults.cancel()
    scheduler.apply({ kind: 'heal' })
    for (const { name: machine, power } of simulation.machines()) {
      scheduler.apply({ kind: power === 'off' ? 'boot' : 'resume', machine })
    }
  }

  /**
   * Heals all faults, then advances virtual time until the cluster is up and has stayed up for five
   * seconds. While applications are running, use `heal` and `eventually` instead.
   * @param within Time allowed for recovery. Default: 1 minute.
   * @throws {Error} If the cluster does not recover in time. The message gives the state of each
   *   machine.
   */
  healAndWait(within: Duration = '1m'): void {
    this.requireNoRunningApp('healAndWait')
    const { simulation, scheduler } = this
    const withinUs = toMicros(within, 'within')
    this.heal()
    // The healing actions take effect 1 µs later.
    scheduler.runWithoutApps(simulation.now + 1)
    const by = simulation.now + withinUs
    for (let stableSince = simulation.now; simulation.now < stableSince + STABLE_PERIOD_US; ) {
      const isUp = isClusterUp(simulation, 0)
      if (!isUp) stableSince = simulation.now + POLL_INTERVAL_US
      if (stableSince > by) {
        throw new Error(
          `The cluster did not recover within ${formatDuration(withinUs)}: ${formatClusterStatus(simulation)}.`,
        )
      }
      scheduler.runWithoutApps(simulation.now + POLL_INTERVAL_US)
    }
  }

  /**
   * Runs an application that must finish, concurrently on each host, and lets virtual time pass. A
   * function has finished when it has returned, and an entry module when its process has exited.
   * Resolves when all processes have exited. As in Node, a process stays alive while it has timers
   * or sockets; such a process is stopped when `options.duration` has elapsed.
   * @throws {Error} If the application has not finished within `options.duration`; the message
   *   lists its pending calls. An error that the application does not catch is rethrown.
   */
  runApp(app: App, options: RunAppOptions = {}): Promise<void> {
    validateOptions('runApp', options, RUN_APP_OPTIONS)
    const { on = this.machines, duration } = options
    const limitUs =
      duration === undefined
        ? DEFAULT_TIMEOUT_US + this.parts.faults.extraTimeUs
        : toMicros(duration, 'duration')
    if (!Array.isArray(on) || on.length === 0) {
      throwIssue({
        code: 'TESTING_NO_HOSTS',
        message: 'runApp has no host to run on.',
        hint: "List at least one, such as on: ['operator'].",
      })
    }
    const finishes = typeof app === 'function' ? 'on-return' : 'on-exit'
    const specs = on.map((host) => this.createSpec(host, app, options, finishes))
    // Create the error now, so that its stack shows the call in the test.
    const error = new Error()
    return this.runClients(specs, limitUs, (unfinished) => {
      const hosts = unfinished.map(({ spec }) => spec.host).join(', ')
      return withMessage(error, [
        `The application on ${hosts} did not finish within ${formatDuration(limitUs)}. Pending:`,
        ...listPendingCalls(unfinished),
        'Give runApp a longer duration if it needs one, or use world.start() for code that never finishes.',
      ])
    })
  }

  /**
   * Starts an application that keeps running, such as a server. The application runs whenever the
   * test awaits `run`, `runApp` or `eventually`, and restarts after a fault has killed it.
   * @throws {SimError} TESTING_UNKNOWN_MACHINE, TESTING_ENTRY_NOT_FOUND.
   */
  start<Exports = Record<string, unknown>>(
    host: string,
    app: App,
    options: ServiceOptions = {},
  ): Service<Exports> {
    validateOptions('start', options, SERVICE_OPTIONS)
    const { apps } = this.parts
    const running = apps.start(this.createSpec(host, app, options, 'never'))
    if (this.clients.size === 0) this.waitingServices.push(running)
    return createService(apps, running)
  }

  /**
   * Lets virtual time pass until `assertion` stops throwing. The assertion runs as an application
   * on `operator`, so it may use the network.
   * @param options `within` is the time allowed. Default: 1 minute.
   * @throws The last error of `assertion`, if it has not passed in time.
   */
  eventually(
    assertion: () => unknown,
    options: { readonly within?: Duration } = {},
  ): Promise<void> {
    validateOptions('eventually', options, { within: true })
    const withinUs = toMicros(options.within ?? '1m', 'within')
    const error = new Error()
    let last: { readonly value: unknown } | undefined
    const retry: App = async (_, { sleep }) => {
      for (;;) {
        try {
          if ((await assertion()) !== false) return
          last = { value: withMessage(error, ['The condition of eventually() is false.']) }
        } catch (value) {
          last = { value }
        }
        await sleep(toDuration(RETRY_INTERVAL_US))
      }
    }
    const spec = {
      ...this.createSpec('operator', retry, {}, 'on-return'),
      staysAliveWhenFinished: false,
    }
    return this.runClients([spec], withinUs, (unfinished) => {
      const text = `did not hold within ${formatDuration(withinUs)}`
      this.parts.runtime.timeline.add('failed', 'operator', `eventually() ${text}`)
      return last === undefined
        ? withMessage(error, [`The assertion ${text}. Pending:`, ...listPendingCalls(unfinished)])
        : last.value
    })
  }

  /**
   * Checks a synchronous assertion now and after every later task of an application. The test fails
   * as soon as the assertion throws or returns false.
   */
  always(assertion: () => unknown): void {
    const error = new Error('The condition of always() is false.')
    const observe = (): void => {
      const result = assertion()
      if (result === false) throw error
      requireSynchronous('always', result)
    }
    observe()
    this.scheduler.observers.add(observe)
  }

  /**
   * Waits for the calls of `runApp`, `run` and `eventually` that the test has not awaited.
   * @internal
   */
  async finishClients(): Promise<void> {
    while (this.clients.size > 0) await Promise.all(this.clients)
    // Rethrow the test's failure, in case the error was caught where it was first thrown.
    if (this.scheduler.failure !== undefined) throw this.scheduler.failure.value
    const unused = this.waitingServices.find(({ isStopped }) => !isStopped)
    if (unused === undefined) return
    throwIssue({
      code: 'TESTING_APP_NEVER_RAN',
      message: `The test ended before the application on ${unused.spec.host} could run.`,
      hint: "After world.start(), let time pass: await world.run('10s').",
    })
  }

  /**
   * Runs an assertion inside application code. If it throws, the test fails even if the application
   * catches the error, as retry loops do.
   */
  check(assertion: () => void): void {
    try {
      requireSynchronous('check', assertion())
    } catch (value) {
      this.scheduler.fail(value)
      throw value
    }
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

  private createSpec(
    host: string,
    app: App,
    options: RunAppOptions & ServiceOptions,
    finishes: AppSpec['finishes'],
  ): AppSpec {
    requireHost(this.scheduler.lagging.scenario, host)
    return outsideApps(() => toAppSpec(host, app, options, finishes))
  }

  /** Runs applications until all have exited. Fails the test if one has not finished in time. */
  private runClients(
    specs: readonly AppSpec[],
    limitUs: Micros,
    describeFailure: (unfinished: readonly RunningApp[]) => unknown,
  ): Promise<void> {
    const { scheduler, parts } = this
    const run = async (): Promise<void> => {
      const clients = specs.map((spec) => parts.apps.start(spec))
      await scheduler.runUntil(scheduler.now + limitUs, () =>
        clients.every(({ isStopped }) => isStopped),
      )
      const unfinished = clients.filter(({ isFinished }) => !isFinished)
      if (unfinished.length > 0) scheduler.fail(describeFailure(unfinished))
      for (const client of clients) parts.apps.stop(client, 'its time limit')
      if (scheduler.failure !== undefined) throw scheduler.failure.value
    }
    return this.track(outsideApps(run))
  }

  private track(client: Promise<void>): Promise<void> {
    const forget = () => this.clients.delete(client)
    this.clients.add(client)
    this.waitingServices = []
    // Ignore a rejection here. If the test does not await the promise, `finishClients` reports the
    // failure.
    client.then(forget, forget)
    return client
  }

  private requireV3Api(): void {
    if (hasV3Api(this.scheduler.lagging.scenario.etcdVersion)) return
    throwIssue({
      code: 'TESTING_NO_V3_API',
      message: 'etcd 0.4 has no v3 API.',
      hint: "Use fetch with world.url(), or set etcdVersion to '3.4'.",
    })
  }

  private requireNoRunningApp(method: string): void {
    if (currentProcess() === undefined && !this.parts.apps.isAnyRunning) return
    throwIssue({
      code: 'TESTING_APP_RUNNING',
      message: `world.${method}() advances virtual time and cannot be called while an application is running.`,
      hint: 'Await world.run() to let time pass, and send requests from world.runApp().',
    })
  }
}

function requireSynchronous(method: string, result: unknown): void {
  if (!isPromise(result)) return
  result.catch(() => undefined)
  throwIssue({
    code: 'TESTING_ASYNC_ASSERTION',
    message: `The assertion of world.${method}() must be synchronous.`,
    hint: 'Await the values first, or use world.eventually().',
  })
}

const listPendingCalls = (apps: readonly RunningApp[]): readonly string[] =>
  apps.flatMap((app) => app.describePendingCalls().map((call) => `  ${app.spec.host}: ${call}`))

const withMessage = (error: Error, lines: readonly string[]): Error =>
  Object.assign(error, { message: lines.join('\n') })

/**
 * Advances virtual time until the cluster is up with at least `minMembers` members.
 * @throws {Error} If it is not up one minute after the last boot, or an invariant is violated.
 */
export function waitForCluster(scheduler: Scheduler, minMembers: number): void {
  const run = scheduler.simulation
  const { machines } = run.scenario
  if (machines.every(({ bare }) => bare)) return
  const by = Math.max(...machines.map(latestBootOf)) + DEFAULT_TIMEOUT_US
  const required = Math.max(1, minMembers)
  for (; !isClusterUp(run, required); scheduler.runWithoutApps(run.now + POLL_INTERVAL_US)) {
    if (run.now >= by) {
      const hint =
        run.members().length === 0 ? " If the test needs no cluster, set `from: 'power-on'`." : ''
      throw new Error(
        `No cluster formed within ${formatDuration(run.now)}: ${formatClusterStatus(run)}.${hint}`,
      )
    }
  }
}
