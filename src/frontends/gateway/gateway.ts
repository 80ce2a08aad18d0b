// Exposes a simulation on real TCP ports, so that unmodified etcd clients can connect to it
// (`etcdsim serve`).
//
// serve.ts is the entry point. It moves the scenario to loopback addresses, opens a `Gateway` and
// starts the control API (control.ts). The gateway keeps one real listener for each simulated port
// (ports.ts) and turns the requests that ../wire/ decodes into actions (external-request.ts) on a
// `Session`, which owns the simulation. Since all input is actions, a session can be saved as a
// scenario and replayed (recording.ts). Virtual time follows real time at some speed, or advances
// only on demand (speed.ts).

import { setImmediate as nextOneOffAt } from 'node:timers/promises'
import type { SimTime } from '../../base/time.ts'
import { hasV3Api } from '../../base/version.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import { createWireServer } from '../wire/server.ts'
import { type BridgeContext, createUpstream, type ExternalRequest } from './external-request.ts'
import { type ExposedPort, PortListeners } from './ports.ts'
import { Session } from './session.ts'
import { type Speed, Ticker } from './speed.ts'

export interface GatewayOptions {
  readonly speed: Speed
  /**
   * Virtual time to run to before accepting requests, at startup and after each restart of the
   * scenario.
   */
  readonly from: SimTime
  /** Whether to retain all external actions, so that the session can be saved as a scenario. */
  readonly isRecording: boolean
  /** Whether to expose the first machine's etcd 3.4 at 127.0.0.1:2379 too, if that port is free. */
  readonly usesDefaultEndpoint?: boolean
  /** Called for non-fatal errors, such as a port that cannot be opened after startup. */
  readonly onError: (error: Error) => void
}

const PEER_PORT = 2380
const CLIENT_PORT = 2379

/** At manual speed, the maximum virtual time that one external request advances. */
const MAX_REQUEST_US = 10_000_000
/** At manual speed, the time that a watch advances: enough to register it and send past events. */
const WATCH_SETUP_US = 20_000
/**
 * At manual speed, extra time for the effects of a request to reach other clients, such as
 * watchers.
 */
const PROPAGATION_US = 5_000
/**
 * Requests within this interval are submitted at the same virtual time, because advancing time
 * costs more than a request.
 */
const BATCH_WINDOW_US = 500
/** Events to process before yielding to the event loop. */
const MAX_EVENTS_PER_TURN = 50_000

/**
 * Connects real listeners at the machines' addresses to a simulation, and advances its virtual
 * time.
 */
export class Gateway {
  readonly session: Session
  readonly speed: Speed
  private readonly from: SimTime
  private readonly ticker: Ticker
  private readonly listeners: PortListeners
  private readonly open = new Set<ExternalRequest>()

  private constructor(scenario: Scenario, options: GatewayOptions) {
    const { speed, from, isRecording, usesDefaultEndpoint = false, onError } = options
    this.speed = speed
    this.from = from
    this.session = new Session(scenario, { isRecording, onError })
    this.session.run.runUntil(from)
    const context: BridgeContext = {
      session: this.session,
      catchUp: (input) => this.catchUp(input),
      onScheduled: (request) => this.handleScheduled(request),
      onComplete: (request) => void this.open.delete(request),
    }
    this.listeners = new PortListeners({
      createServer: (endpoint) => {
        const { host, port } = endpoint
        const servesGrpc =
          hasV3Api(scenario.etcdVersion) && host !== 'discovery' && port !== PEER_PORT
        return createWireServer({
          upstream: createUpstream(context, endpoint),
          servesGrpc,
          onError,
        })
      },
      isDefaultEndpoint: ({ host, port }) =>
        usesDefaultEndpoint &&
        hasV3Api(scenario.etcdVersion) &&
        host === scenario.machines[0]?.name &&
        port === CLIENT_PORT,
      onError,
    })
    this.ticker = new Ticker(this.session, speed, () => void this.syncListeners())
  }

  /**
   * Opens real ports for a scenario that has loopback addresses (see `relocateToLoopback`).
   * @throws {SimError} GATEWAY_ADDRESS_IN_USE, GATEWAY_ADDRESS_NOT_AVAILABLE, GATEWAY_CANNOT_LISTEN.
   */
  static async open(scenario: Scenario, options: GatewayOptions): Promise<Gateway> {
    const failures: Error[] = []
    let isOpen = false
    const onError = (error: Error): void => {
      if (isOpen) options.onError(error)
      else failures.push(error)
    }
    const gateway = new Gateway(scenario, { ...options, onError })
    await gateway.syncListeners()
    isOpen = true
    const [failure] = failures
    if (failure === undefined) return gateway
    gateway.close()
    throw failure
  }

  /** The ports that are currently open, by host in scenario order. */
  get ports(): readonly ExposedPort[] {
    return this.listeners.ports
  }

  /** True if the first machine is reachable at 127.0.0.1:2379. */
  get usesDefaultEndpoint(): boolean {
    return this.listeners.isDefaultEndpointOpen
  }

  /** See `ControlTarget`. */
  get portsInUse(): ReadonlySet<string> {
    return this.listeners.portsInUse
  }

  /** Aborts all external requests and closes all ports. */
  close(): void {
    this.ticker.stop()
    this.listeners.closeAll()
  }

  /**
   * Advances virtual time. Resolves when all due events have run and their responses have been
   * sent.
   */
  async advance(toUs: SimTime): Promise<void> {
    const { run } = this.session
    while (run.now < toUs && this.session.run === run) {
      this.session.runGuarded(() => run.runUntil(toUs, { maxEvents: MAX_EVENTS_PER_TURN }))
      await this.syncListeners()
      await nextOneOffAt()
    }
  }

  /**
   * Restarts the scenario or restores a fork, and aborts all external requests. Returns false if
   * the fork does not exist.
   */
  async reset(forkId?: number): Promise<boolean> {
    if (!this.session.reset(forkId)) return false
    for (const request of this.open) request.abort()
    this.open.clear()
    if (forkId === undefined) this.session.run.runUntil(this.from)
    this.ticker.anchor()
    await this.syncListeners()
    return true
  }

  /** Runs the actions scheduled by `session.apply`. */
  kick(): void {
    if (this.speed.kind === 'manual') this.advanceBy(PROPAGATION_US)
    else this.ticker.kick()
  }

  private catchUp(input: 'new' | 'more'): void {
    const { session, speed, ticker } = this
    if (speed.kind !== 'scaled') return
    const { now } = session.run
    const present = ticker.presentUs
    if (input === 'new' && present - now < BATCH_WINDOW_US) return
    // Advance at least 1 µs, so that the request has started before its next chunk is sent.
    session.runGuarded(() => session.run.runUntil(Math.max(present, now + 1)))
  }

  private handleScheduled(request: ExternalRequest): void {
    if (request.received === 'all') this.open.delete(request)
    else this.open.add(request)
    if (this.speed.kind === 'scaled') this.ticker.kick()
    else this.runUntilComplete(request)
  }

  /**
   * At manual speed, advances virtual time until the request completes or its time limit is
   * reached.
   */
  private runUntilComplete(request: ExternalRequest): void {
    const { run } = this.session
    const by = run.now + (request.isWatch ? WATCH_SETUP_US : MAX_REQUEST_US)
    this.session.runGuarded(() => run.runUntil(() => request.received === 'all', { by }))
    if (this.open.size > 0) this.advanceBy(PROPAGATION_US)
    void this.syncListeners()
  }

  private advanceBy(us: number): void {
    const { run } = this.session
    const until = run.now + us
    this.session.runGuarded(() => run.runUntil(until))
    void this.syncListeners()
  }

  private syncListeners(): Promise<void> {
    return this.listeners.sync(this.session.run.openPorts())
  }
}
