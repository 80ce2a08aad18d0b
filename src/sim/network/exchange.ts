import { isIpAddress } from '../../base/address.ts'
import { assert } from '../../base/assert.ts'
import { NEVER, type SimTime } from '../../base/time.ts'
import { reportBlockedDial } from './blocked-dial.ts'
import {
  applyDnsFaults,
  destinationAddress,
  LOOKUP_TIMEOUT_US,
  resolveHost,
  sourceAddress,
} from './dns.ts'
import type { NetworkEnv } from './environment.ts'
import { withGrpcPreview } from './grpc-preview.ts'
import {
  type ConnectionFailure,
  type Endpoint,
  type ExchangeId,
  type HttpRequest,
  hasConnectionClose,
  labelOf,
  peerMessageOf,
  type Timeouts,
} from './http.ts'
import { type Connection, type Exchange, MAX_HOSTS, type Network, NO_PACKETS } from './state.ts'
import { isConnectionSevered, NO_PAYLOAD, sendToServer } from './transmit.ts'

/** Servers close connections that have been idle for this long (the HTTP read timeout in 0.4). */
const IDLE_TIMEOUT_US = 300_000_000
/** Maximum idle connections per client and address, as in Go's `DefaultMaxIdleConnsPerHost`. */
const MAX_IDLE_PER_HOST = 2
/** A connection's timeout is keyed by the low 24 bits of its ID. */
const TIMEOUT_KEY_COUNT = 2 ** 24
/** A connection is not reused once this many newer ones exist, which keeps timeout keys unique. */
const MAX_REUSE_AGE = TIMEOUT_KEY_COUNT / 2
const MAX_TRACED_BODY_LENGTH = 4096
/** The pool of a process without idle connections. Must stay empty. */
const EMPTY_POOL: number[] = []
/**
 * Time until "no route to host": Linux sends three ARP requests one second apart. Measured: 3.07 s.
 */
export const NO_ROUTE_TIMEOUT_US = 3_070_000
/**
 * TCP keep-alive: the silence before the first probe, the interval between probes, and their number.
 *
 * Source: etcd v3.5.30, client/pkg/transport/transport.go (30 s); Go 1.23, net, KeepAliveConfig.
 */
const KEEP_ALIVE_IDLE_US = 30_000_000
const KEEP_ALIVE_INTERVAL_US = 15_000_000
const KEEP_ALIVE_PROBES = 9

/**
 * Starts a request on an idle connection, or dials a new one. Failures are always reported
 * asynchronously, as inputs.
 */
export function openExchange(
  network: Network,
  env: NetworkEnv,
  client: { readonly process: number; readonly host: number },
  target: Endpoint,
  request: HttpRequest,
  timeouts: Timeouts,
): ExchangeId {
  const resolved = resolveHost(network, client.host, target.host)
  const owner = resolved.kind === 'host' ? resolved.number : -1
  // The connection of a streaming request is never reused.
  const isSingleUse = hasConnectionClose(request) || request.isOpen === true
  const mayReuse = owner >= 0 && !isSingleUse
  const clientAndScheme = (timeouts.client ?? 0) + (target.tls === 'off' ? 0 : 2)
  const pool = (clientAndScheme * MAX_HOSTS + owner) * 65536 + target.port
  const pooled = mayReuse ? takeIdle(network, env, client, pool) : undefined
  const lookup = pooled ? undefined : applyDnsFaults(network, env, client.host, target.host)
  if (lookup?.answer !== undefined)
    return openExchange(network, env, client, { ...target, host: lookup.answer }, request, timeouts)
  const serverHost = lookup === undefined ? owner : -1
  const id = network.nextExchange
  network.nextExchange += 1
  const connection =
    pooled ??
    createConnection(network, client, { serverHost, target, pool, timeouts, now: env.now })
  connection.exchange = id
  const exchange: Exchange = {
    id,
    connection,
    client: client.process,
    request,
    isSingleUse,
    timeouts,
    startedAt: env.now,
    traffic: classifyTraffic(client.host, serverHost, request),
    target: network.hosts[serverHost]?.name ?? target.host,
    lookupFailure: lookup?.failure,
    phase: 'dialing',
    armedTimeout: 'phase',
    unansweredProbes: 0,
    serving: 'unseen',
    responseFault: null,
    head: null,
    reported: false,
  }
  network.exchanges.set(id, exchange)
  if (pooled !== undefined) {
    transmitRequest(network, env, connection, exchange)
  } else if (lookup !== undefined) {
    const lookupUs = lookup.failure === 'lookup-timeout' ? LOOKUP_TIMEOUT_US : 0
    armNextTimeout(env, connection, exchange, env.now + Math.min(timeouts.dial, lookupUs))
  } else {
    if (!request.isProbe) reportBlockedDial(network, env, client.host, target)
    // An unknown name fails with a zero timeout, so the failure arrives after this call returns.
    const timeout = isAbsent(network, serverHost) ? NO_ROUTE_TIMEOUT_US : NEVER
    const dialUs = resolved.kind === 'unknown' ? 0 : Math.min(timeouts.dial, timeout)
    const dialDeadline = env.now + dialUs
    armNextTimeout(env, connection, exchange, dialDeadline)
    if (serverHost >= 0) sendToServer(network, env, connection, 'syn', NO_PAYLOAD)
  }
  return id
}

function isAbsent(network: Network, host: number): boolean {
  return network.hosts[host]?.mode === 'absent'
}

function classifyTraffic(
  clientHost: number,
  serverHost: number,
  request: HttpRequest,
): Exchange['traffic'] {
  if (peerMessageOf(request.body) !== undefined) return 'peer-call'
  return clientHost === serverHost || request.isProbe ? 'unrecorded' : 'recorded'
}

/** Sends an exchange's request on its established connection. */
export function transmitRequest(
  network: Network,
  env: NetworkEnv,
  connection: Connection,
  exchange: Exchange,
): void {
  exchange.phase = 'sent'
  armNextTimeout(env, connection, exchange, env.now + exchange.timeouts.header)
  const { request } = exchange
  if (exchange.traffic === 'recorded') {
    env.emit(
      connection.clientHost,
      withGrpcPreview(
        {
          kind: 'http.requested',
          exchange: exchange.id,
          to: exchange.target,
          port: connection.port,
          method: request.method,
          path: request.path,
          headers: request.headers,
          body:
            typeof request.body === 'string' ? request.body.slice(0, MAX_TRACED_BODY_LENGTH) : '',
          ...labelOf(request),
        },
        request.body,
      ),
    )
  }
  const payload = { exchange: exchange.id, request, head: null, body: null }
  sendToServer(network, env, connection, 'request', payload)
}

/**
 * Arms the timeout of the current phase or the total timeout, whichever is earlier. An overdue
 * timeout (after the machine was paused) fires immediately.
 */
export function armNextTimeout(
  env: NetworkEnv,
  connection: Connection,
  exchange: Exchange,
  phaseDeadline: number,
): void {
  const totalDeadline = exchange.startedAt + exchange.timeouts.total
  exchange.armedTimeout = totalDeadline <= phaseDeadline ? 'total' : 'phase'
  const at = Math.max(env.now, Math.min(phaseDeadline, totalDeadline))
  if (at !== NEVER) env.armTimeout(connection.client, connection.id, at)
  else if (exchange.timeouts.hasKeepAlive === true) restartKeepAlive(env, exchange)
  else env.suspendTimeout(connection.client, connection.id)
}

/** Schedules the first keep-alive probe, after the server's host has been heard from. */
export function restartKeepAlive(env: NetworkEnv, exchange: Exchange): void {
  exchange.armedTimeout = 'keep-alive'
  exchange.unansweredProbes = 0
  env.armTimeout(exchange.client, exchange.connection.id, env.now + KEEP_ALIVE_IDLE_US)
}

/**
 * Probes a silent connection. The server's kernel answers, even if the process is paused. A connection
 * with unacknowledged data is not probed, so it fails only after the last retransmission.
 *
 * Departure: a probe is answered at once, and random packet loss does not affect it.
 * See `keep-alive-probes` in docs/fidelity.md.
 */
function probeConnection(network: Network, env: NetworkEnv, exchange: Exchange): void {
  const { connection } = exchange
  if (connection.unsentToServer.length > 0) restartKeepAlive(env, exchange)
  else if (exchange.unansweredProbes === KEEP_ALIVE_PROBES) {
    failExchange(network, env, connection, exchange, 'header-timeout')
  } else if (isConnectionSevered(network, connection)) {
    exchange.unansweredProbes += 1
    env.armTimeout(exchange.client, connection.id, env.now + KEEP_ALIVE_INTERVAL_US)
  } else if (connection.serverOpen) restartKeepAlive(env, exchange)
  else failExchange(network, env, connection, exchange, 'reset')
}

/**
 * Fails the exchange of a connection whose timeout has fired. `key` is the low 24 bits of the
 * connection ID.
 */
export function handleConnectionTimeout(
  network: Network,
  env: NetworkEnv,
  process: number,
  key: number,
): void {
  const id = network.nextConnection - ((network.nextConnection - key) & 0xffffff)
  const connection = network.connections.get(id)
  if (connection === undefined || connection.client !== process) return
  const exchange = network.exchanges.get(connection.exchange)
  if (exchange === undefined) return
  if (exchange.armedTimeout === 'keep-alive') probeConnection(network, env, exchange)
  else
    failExchange(network, env, connection, exchange, classifyTimeout(network, connection, exchange))
}

function classifyTimeout(
  network: Network,
  connection: Connection,
  exchange: Exchange,
): ConnectionFailure {
  if (exchange.lookupFailure !== undefined) return exchange.lookupFailure
  if (exchange.phase === 'dialing') {
    const isTooEarly =
      exchange.armedTimeout === 'total' || exchange.timeouts.dial < NO_ROUTE_TIMEOUT_US
    if (isAbsent(network, connection.serverHost) && !isTooEarly) return 'no-route'
    const isName = connection.serverHost < 0 && !isIpAddress(exchange.target)
    return isName && !network.names.has(exchange.target) ? 'unknown-host' : 'dial-timeout'
  }
  return exchange.armedTimeout === 'total' ? 'total-timeout' : 'header-timeout'
}

/** Fails an exchange, closes its connection and notifies the client. */
export function failExchange(
  network: Network,
  env: NetworkEnv,
  connection: Connection,
  exchange: Exchange,
  failure: ConnectionFailure,
): void {
  removeExchange(network, exchange)
  closeAsClient(network, env, connection)
  if (exchange.traffic !== 'unrecorded') {
    const event = {
      kind: 'http.failed',
      exchange: exchange.id,
      to: exchange.target,
      port: connection.port,
      failure,
      ...labelOf(exchange.request),
    } as const
    if (exchange.traffic === 'recorded') env.emit(connection.clientHost, event)
    else env.emitTransient(connection.clientHost, event)
  }
  env.deliver(exchange.client, { kind: 'failed', exchange: exchange.id, failure })
}

/** Removes an exchange, leaving its connection idle. */
export function removeExchange(network: Network, exchange: Exchange): void {
  network.exchanges.delete(exchange.id)
  const { connection } = exchange
  if (connection.exchange === exchange.id) connection.exchange = 0
}

/** Cancels an exchange on behalf of the client by closing its connection. */
export function abortExchange(network: Network, env: NetworkEnv, id: ExchangeId): void {
  const exchange = network.exchanges.get(id)
  if (exchange === undefined) return
  removeExchange(network, exchange)
  closeAsClient(network, env, exchange.connection)
}

/** Closes the client's end of a connection, sending a FIN if the server's end is open. */
export function closeAsClient(network: Network, env: NetworkEnv, connection: Connection): void {
  env.disarmTimeout(connection.client, connection.id)
  connection.clientOpen = false
  removeIdle(network, connection)
  if (connection.serverHost < 0 || !connection.established)
    network.connections.delete(connection.id)
  else if (connection.serverOpen) sendToServer(network, env, connection, 'fin', NO_PAYLOAD)
  else network.connections.delete(connection.id)
}

/** Returns a connection to its client's pool, or closes it if the pool is full. */
export function returnToPool(network: Network, env: NetworkEnv, connection: Connection): void {
  env.suspendTimeout(connection.client, connection.id)
  connection.exchange = 0
  connection.idleSince = env.now
  const idle = idleConnections(network, connection.client)
  if (countInPool(network, idle, connection) < MAX_IDLE_PER_HOST) idle.push(connection.id)
  else closeAsClient(network, env, connection)
}

function idleConnections({ pools }: Network, process: number): number[] {
  const existing = pools.get(process)
  if (existing !== undefined) return existing
  const idle: number[] = []
  pools.set(process, idle)
  return idle
}

function countInPool(
  { connections }: Network,
  idle: readonly number[],
  { pool }: Connection,
): number {
  let count = 0
  for (const id of idle) if (connections.get(id)?.pool === pool) count += 1
  return count
}

/**
 * Removes and returns the most recently used idle connection of a pool, closing expired ones.
 *
 * Departure: an idle connection sends no keep-alive probes. If its server has lost power and booted
 * again, the next request fails, even a GET that Go would repeat on a new connection.
 * See `stale-idle-connection` in docs/fidelity.md.
 */
function takeIdle(
  network: Network,
  env: NetworkEnv,
  client: { readonly process: number },
  pool: number,
): Connection | undefined {
  const idle = network.pools.get(client.process) ?? EMPTY_POOL
  for (let index = idle.length - 1; index >= 0; index -= 1) {
    const connection = network.connections.get(idle[index] ?? 0)
    if (connection !== undefined && connection.pool !== pool) continue
    idle.splice(index, 1)
    if (connection === undefined || !connection.clientOpen) continue
    const isFresh = env.now - connection.idleSince < IDLE_TIMEOUT_US
    if (isFresh && network.nextConnection - connection.id < MAX_REUSE_AGE) return connection
    closeAsClient(network, env, connection)
  }
  return undefined
}

/**
 * Returns how many more connections can be created before the timeout keys wrap around, and before
 * each idle connection becomes too old to reuse, and how many more keep-alive probes can go
 * unanswered before an exchange fails. See `Program.fastForwardLimits`.
 */
export function networkFastForwardLimits(network: Network): readonly number[] {
  const { nextConnection, pools, exchanges } = network
  const left = [TIMEOUT_KEY_COUNT - 1 - (nextConnection & (TIMEOUT_KEY_COUNT - 1))]
  for (const idle of pools.all()) {
    for (const id of idle) left.push(MAX_REUSE_AGE - 1 - (nextConnection - id))
  }
  const probes = exchanges.all().reduce((most, one) => Math.max(most, one.unansweredProbes), 0)
  return [...left, KEEP_ALIVE_PROBES - probes]
}

function removeIdle(network: Network, connection: Connection): void {
  const idle = network.pools.get(connection.client)
  const index = idle?.indexOf(connection.id) ?? -1
  if (index >= 0) idle?.splice(index, 1)
}

interface ConnectionOptions {
  readonly serverHost: number
  readonly target: Endpoint
  readonly pool: number
  readonly timeouts: Timeouts
  readonly now: SimTime
}

function createConnection(
  network: Network,
  client: { readonly process: number; readonly host: number },
  { serverHost, target, pool, timeouts, now }: ConnectionOptions,
): Connection {
  const { port } = target
  const id = network.nextConnection
  network.nextConnection += 1
  assert(port > 0 && port < 65536, `port ${port} must be 1..65535`)
  const connection: Connection = {
    id,
    client: client.process,
    clientHost: client.host,
    clientAddress: sourceAddress(network, client.host, serverHost, target.host),
    serverHost,
    serverAddress: destinationAddress(network, serverHost, target.host),
    port,
    tls: target.tls,
    handshakeFailure: undefined,
    pool,
    server: 0,
    clientOpen: true,
    serverOpen: false,
    established: false,
    awaitsHandshake: false,
    userTimeoutUs: timeouts.unacknowledged ?? NEVER,
    exchange: 0,
    serving: 0,
    hasUnreadRequest: false,
    idleSince: now,
    sentToServer: 0,
    sentToClient: 0,
    expectedByServer: 0,
    expectedByClient: 0,
    minArrivalAtServer: now,
    minArrivalAtClient: now,
    outOfOrderAtServer: NO_PACKETS,
    outOfOrderAtClient: NO_PACKETS,
    unsentToServer: NO_PACKETS,
    unsentToClient: NO_PACKETS,
  }
  network.connections.set(id, connection)
  return connection
}
