// Exposes a simulation on real TCP ports, so that unmodified etcd clients can connect to it.
//
// serve.ts is the entry point, for the library and for `etcdsim serve`. It opens a `Bridge`, and a
// `Controller` for faults, which the control API (control.ts) offers over HTTP. The bridge listens
// (listeners.ts) on the real ports that a `Router` assigns to simulated ones, terminates TLS
// (tls.ts), and turns the requests that ../wire/ decodes into actions (external-request.ts) on a
// `Session`, which owns the simulation. clients.ts decides from which host a request comes. Since
// every input becomes an action, a session can be saved as a scenario and replayed (recording.ts).
// Virtual time follows real time at a configurable speed, or advances only on demand (speed.ts).

import type { Socket } from 'node:net'
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { SimTime } from '../../base/time.ts'
import { hasV3Api } from '../../base/version.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import { DISCOVERY_HOST } from '../../world/host-roles.ts'
import { createWireServer } from '../wire/server.ts'
import { createClientUpstream } from './client-upstream.ts'
import { type ClientConnection, Clients, listClientHosts } from './clients.ts'
import { type BridgeContext, createUpstream, type ExternalRequest } from './external-request.ts'
import { Listeners, type RealPort, type Route } from './listeners.ts'
import { listHosts, Router } from './router.ts'
import type { TlsOptions } from './served-cluster.ts'
import { Session } from './session.ts'
import { type Speed, Ticker } from './speed.ts'
import { TlsTerminator } from './tls.ts'

export interface BridgeOptions {
  readonly speed: Speed
  /** Virtual time to run to before accepting requests. */
  readonly from: SimTime
  /** Whether to retain all external actions, so that the session can be saved as a scenario. */
  readonly isRecording: boolean
  /** See `SimulationOptions`. Default: false. */
  readonly failOnKnownBugs?: boolean | undefined
  /** Where to listen. See `Addressing`. */
  readonly binding:
    | { readonly kind: 'ports'; readonly first: RealPort; readonly advertiseHost: string }
    | { readonly kind: 'loopback'; readonly ipPrefix: string }
  readonly tls: TlsOptions | undefined
  /** Whether all clients use the same ports, so that their hosts are guessed. See clients.ts. */
  readonly sharesPorts?: boolean
  /** Called for non-fatal errors, such as a port that cannot be opened after startup. */
  readonly onError: (error: Error) => void
  readonly onCall?: BridgeContext['onCall']
}

const PEER_PORT = 2380
/** Where clients have their own ports if the hosts have loopback addresses. */
const FREE_PORTS = { first: { address: '127.0.0.1', port: 0 }, advertiseHost: '127.0.0.1' }
/**
 * The difference between the real ports of consecutive hosts. The gap leaves etcd's peer port,
 * 2380, free.
 */
const PORT_STEP = 10
/**
 * An address and port that no machine uses. A bridge listens there to keep other bridges from
 * using the same IP prefix.
 */
const PREFIX_LOCK = { octet: 7, port: 7378 }
/**
 * Minimum real time between two checks for opened and closed ports while virtual time is running.
 */
const SYNC_INTERVAL_MS = 20

/** At manual speed, the maximum virtual time that one external request advances. */
const MAX_REQUEST_US = 10_000_000
/**
 * At manual speed, each request on a stream advances virtual time by this much, which is enough for
 * a response.
 */
const STREAM_REQUEST_US = 20_000
/**
 * A request on a v3 watch stream needs longer, because members send past events only every 100 ms.
 */
const V3_WATCH_REQUEST_US = 120_000
/**
 * At manual speed, extra time for the effects of a request to reach other clients, such as
 * watchers.
 */
const PROPAGATION_US = 5_000
/** Events to process before yielding to the event loop. */
const MAX_EVENTS_PER_TURN = 50_000

/** Connects real listeners to a simulation, and advances its virtual time. */
export class Bridge {
  readonly session: Session
  readonly clients: Clients
  readonly router: Router
  /** The router of each client that has its own ports, by the client's host. */
  readonly clientRouters = new Map<string, Router>()
  readonly tls: TlsTerminator
  private readonly options: BridgeOptions
  private readonly ticker: Ticker
  private readonly listeners: Listeners
  private readonly ports = new Map<string, RealPort>()
  private currentSpeed: Speed
  private lastSyncMs = 0

  private constructor(scenario: Scenario, options: BridgeOptions) {
    const { speed, from, isRecording, binding, tls, onError } = options
    this.options = options
    this.currentSpeed = speed
    const hosts =
      binding.kind === 'ports'
        ? [binding.advertiseHost]
        : scenario.machines.map(({ privateIpv4 }) => privateIpv4)
    this.tls = new TlsTerminator(tls ?? {}, [...new Set([...hosts, '127.0.0.1', 'localhost'])])
    this.router = new Router(
      binding.kind === 'ports' ? { ...binding, ports: this.ports } : binding,
      tls !== undefined,
    )
    this.clients = new Clients(listClientHosts(scenario), () =>
      this.router
        .routes(this.session.run)
        .flatMap(({ to, isStarting }) => (isStarting || to.host === DISCOVERY_HOST ? [] : to.host)),
    )
    this.session = new Session(scenario, {
      from,
      isRecording,
      failOnKnownBugs: options.failOnKnownBugs,
      onError,
      // The simulation has a connection for each request, and so knows nothing of an idle client.
      onResetConnections: (action) => {
        for (const { socket } of this.clients.connectionsOf(action.host)) {
          this.session.run.world.effects.countFor(action, 1)
          socket.destroy()
        }
      },
    })
    this.listeners = new Listeners({
      createHandler: (route) => this.createHandler(route),
      onWaiting: (route) => this.runUntilReady(route),
      onError,
    })
    this.ticker = new Ticker(this.session, () => {
      if (performance.now() - this.lastSyncMs >= SYNC_INTERVAL_MS) void this.syncListeners()
    })
  }

  /**
   * Runs a scenario to the time at which serving starts, and opens its real ports.
   * @throws {SimError} SERVE_BAD_TLS, or the codes of `listen`. No port is left open after an
   *   error.
   */
  static async open(scenario: Scenario, options: BridgeOptions): Promise<Bridge> {
    const failures: Error[] = []
    let isOpen = false
    const onError = (error: Error): void => {
      if (isOpen) options.onError(error)
      else failures.push(error)
    }
    const bridge = new Bridge(scenario, { ...options, onError })
    await bridge.openPorts().catch(onError)
    isOpen = true
    const [failure] = failures
    if (failure === undefined) return bridge
    await bridge.close()
    throw failure
  }

  get speed(): Speed {
    return this.currentSpeed
  }

  set speed(speed: Speed) {
    this.currentSpeed = speed
    this.ticker.setSpeed(speed)
  }

  /** See `ControlTarget`. */
  get portsInUse(): ReadonlySet<string> {
    return this.listeners.portsInUse
  }

  /** Stops virtual time and closes all ports and connections. */
  close(): Promise<void> {
    this.ticker.stop()
    // Close the requests first, so that closing their connections adds no `disconnect` actions to a
    // recording.
    this.session.closeAllRequests()
    return this.listeners.close()
  }

  /**
   * Advances virtual time. Resolves when all due events have run and their responses have been
   * sent.
   */
  async advance(toUs: SimTime): Promise<void> {
    const { run } = this.session
    while (run.now < toUs && this.session.run === run) {
      this.session.runTo(toUs, { maxEvents: MAX_EVENTS_PER_TURN })
      this.ticker.anchor()
      await this.syncListeners()
      await nextTurn()
    }
  }

  /**
   * Restarts the scenario or restores a fork, and aborts all external requests. Returns false if
   * the fork does not exist.
   */
  async reset(forkId?: number): Promise<boolean> {
    if (!this.session.reset(forkId)) return false
    this.clients.forgetLeases()
    this.ticker.anchor()
    await this.syncListeners()
    return true
  }

  /** See `ControlTarget`. */
  async settle(): Promise<void> {
    if (this.speed.kind === 'manual') this.advanceBy(PROPAGATION_US)
    else this.catchUp('more')
    this.ticker.kick()
    await this.syncListeners()
  }

  private async openPorts(): Promise<void> {
    const { binding, tls, sharesPorts = false } = this.options
    if (binding.kind === 'loopback') {
      const address = `${binding.ipPrefix}.${PREFIX_LOCK.octet}`
      await this.listeners.reserve({ address, port: PREFIX_LOCK.port })
    } else await this.reservePorts(this.ports, binding.first, 0)
    const { first, advertiseHost } = binding.kind === 'ports' ? binding : FREE_PORTS
    for (const [index, client] of sharesPorts ? [] : this.clients.hosts.entries()) {
      const ports = new Map<string, RealPort>()
      await this.reservePorts(ports, first, index + 1)
      const router = new Router({ kind: 'ports', ports, advertiseHost }, tls !== undefined)
      this.clientRouters.set(client, router)
    }
    await this.syncListeners()
    this.ticker.setSpeed(this.speed)
  }

  /** Reserves a port for each host, after `block` earlier sets of such ports. */
  private async reservePorts(ports: Map<string, RealPort>, first: RealPort, block: number) {
    const hosts = listHosts(this.session.scenario)
    for (const [index, host] of hosts.entries()) {
      const port = first.port === 0 ? 0 : first.port + PORT_STEP * (block * hosts.length + index)
      ports.set(host, await this.listeners.reserve({ address: first.address, port }))
    }
  }

  private createHandler(route: Route): (socket: Socket) => void {
    const { clients } = this
    const { to, client } = route
    if (this.options.sharesPorts === true)
      return (socket) =>
        this.createServer(route, clients.accept(socket, to.host, undefined))(socket)
    const serve = this.createServer(route)
    if (client === undefined) return serve
    return (socket) => {
      clients.accept(socket, to.host, client)
      serve(socket)
    }
  }

  /** @param connection The server's only connection, if the host of its client has to be guessed. */
  private createServer(
    { to, tls, client = 'operator' }: Route,
    connection?: ClientConnection,
  ): (socket: Socket) => void {
    const { session, clients } = this
    const router = this.clientRouters.get(client) ?? this.router
    const context: BridgeContext = {
      session,
      onCall: this.options.onCall,
      catchUp: (input) => this.catchUp(input),
      translateUrls: (sender, text) => router.translateUrls(session.run, sender, text),
      onScheduled: (request) => this.handleScheduled(request),
    }
    const upstreamFrom = (host: string) => createUpstream(context, host, to)
    const server = createWireServer({
      upstream:
        connection === undefined
          ? upstreamFrom(client)
          : createClientUpstream(clients, connection, upstreamFrom),
      servesGrpc:
        hasV3Api(session.scenario.etcdVersion) &&
        to.host !== DISCOVERY_HOST &&
        to.port !== PEER_PORT,
      batchesTrailers: true,
      onError: this.options.onError,
    })
    if (tls !== 'off') return this.tls.wrap(server, tls === 'mutual')
    return (socket) => void server.emit('connection', socket)
  }

  private catchUp(input: 'new' | 'more'): void {
    const { session, speed, ticker } = this
    if (speed.kind !== 'scaled') return
    // Requests that arrive together share a virtual time, so that Raft handles them as one batch.
    if (input === 'new' && ticker.isTickScheduled) return
    const { now } = session.run
    const present = ticker.presentUs
    // Advance at least 1 µs, so that the request has started before its next chunk is sent.
    session.runTo(Math.max(present, now + 1))
  }

  private handleScheduled(request: ExternalRequest): void {
    if (this.speed.kind === 'scaled') this.ticker.kick()
    else this.runUntilComplete(request)
  }

  /**
   * At manual speed, advances virtual time until the request completes or its time limit is
   * reached.
   */
  private runUntilComplete(request: ExternalRequest): void {
    const { session } = this
    const { run } = session
    const streamUs = /\/watch$/i.test(request.path) ? V3_WATCH_REQUEST_US : STREAM_REQUEST_US
    const by = run.now + (request.isWatch ? streamUs : MAX_REQUEST_US)
    session.runGuarded(() => run.runUntil(() => !session.isOpen(request.id), { by }))
    if (session.hasOpenRequests) this.advanceBy(PROPAGATION_US)
    void this.syncListeners()
  }

  /**
   * At manual speed, advances virtual time until the member that a connection waits for is ready. If
   * that takes longer than a request may, no time passes: the client may be using another member.
   */
  private runUntilReady({ to }: Route): void {
    if (this.speed.kind !== 'manual') return
    const { run } = this.session
    const ahead = run.fork()
    const isReady = () =>
      ahead.world
        .openPorts()
        .some(({ host, port, isStarting }) => host === to.host && port === to.port && !isStarting)
    this.session.runGuarded(() => ahead.runUntil(isReady, { by: run.now + MAX_REQUEST_US }))
    if (isReady()) this.advanceBy(ahead.now - run.now)
  }

  private advanceBy(us: number): void {
    this.session.runTo(this.session.run.now + us)
    void this.syncListeners()
  }

  private syncListeners(): Promise<void> {
    this.lastSyncMs = performance.now()
    const { run } = this.session
    const ofClients = [...this.clientRouters].flatMap(([client, router]) =>
      router.routes(run).map((route) => ({ ...route, client })),
    )
    return this.listeners.sync([...this.router.routes(run), ...ofClients])
  }
}
