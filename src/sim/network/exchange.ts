import { assert } from '../../base/assert.ts'
import { NEVER, type SimTime } from '../../base/time.ts'
import { noteBlocked } from './blocked-dial.ts'
import { addressBehind, resolve, sourceAddress } from './dns.ts'
import type { NetworkPort } from './environment.ts'
import {
  type ConnectionFailure,
  type Endpoint,
  type ExchangeId,
  type HttpRequest,
  isAlone,
  type Timeouts,
} from './http.ts'
import { type Connection, type Exchange, MAX_HOSTS, type Network, NOTHING_HELD } from './state.ts'
import { NO_CARGO, sendToServer } from './transmit.ts'

/** A server closes a connection on which nothing happened for this long (0.4: HTTP read timeout). */
const IDLE_LIMIT_US = 300_000_000
/** Idle connections a client keeps to one address, as Go's HTTP client does. */
const IDLE_KEPT = 2
/** A connection's limit is known by the low 24 bits of its number. */
const LIMIT_NUMBERS = 2 ** 24
/** A connection this many numbers old is not used again, so that they tell it from all others. */
const OLDEST_KEPT = LIMIT_NUMBERS / 2
const BODY_SHOWN = 4096
/** Of a process that has no idle connection; never added to. */
const NOBODY: number[] = []
/** Linux asks three times, a second apart, who has an address; measured: 3.07 s. */
const NO_ROUTE_US = 3_070_000

/**
 * Begins a request of a process: on an idle connection when it has one, else on a new one.
 * Failures come later as inputs, never from this call.
 */
export function openExchange(
  network: Network,
  port: NetworkPort,
  client: { readonly process: number; readonly host: number },
  target: Endpoint,
  request: HttpRequest,
  timeouts: Timeouts,
): ExchangeId {
  const resolved = resolve(network, client.host, target.host)
  const serverHost = resolved.kind === 'host' ? resolved.number : -1
  const id = network.nextExchange
  network.nextExchange += 1
  // Nothing can follow a request whose end is not known.
  const isSingle = isAlone(request) || request.isOpen === true
  const mayReuse = serverHost >= 0 && !isSingle
  const pool = ((timeouts.client ?? 0) * MAX_HOSTS + serverHost) * 65536 + target.port
  const pooled = mayReuse ? takeIdle(network, port, client, pool) : undefined
  const connection =
    pooled ?? createConnection(network, client, { serverHost, target, pool, now: port.now })
  connection.exchange = id
  const exchange: Exchange = {
    id,
    connection,
    client: client.process,
    request,
    isAlone: isSingle,
    timeouts,
    calledAt: port.now,
    quiet: quietness(client.host, serverHost, request),
    target: network.hosts[serverHost]?.name ?? target.host,
    phase: 'dialing',
    limit: 'phase',
    serving: 'unseen',
    tamper: null,
    head: null,
    reported: false,
  }
  network.exchanges.set(id, exchange)
  if (pooled !== undefined) {
    putOnWire(network, port, connection, exchange)
  } else {
    noteBlocked(network, port, client.host, target)
    // An unknown name fails at once, but as an input of its own: after this call has returned.
    const timeout = isAbsent(network, serverHost) ? NO_ROUTE_US : NEVER
    const dialUs = resolved.kind === 'unknown' ? 0 : Math.min(timeouts.dial, timeout)
    const dialLimit = port.now + dialUs
    armNext(port, connection, exchange, dialLimit)
    if (serverHost >= 0) sendToServer(network, port, connection, 'syn', NO_CARGO)
  }
  return id
}

function isAbsent(network: Network, host: number): boolean {
  return network.hosts[host]?.mode === 'absent'
}

function quietness(
  clientHost: number,
  serverHost: number,
  request: HttpRequest,
): 'no' | 'loopback' | 'peer-call' {
  if (typeof request.body !== 'string') return 'peer-call'
  return clientHost === serverHost ? 'loopback' : 'no'
}

/** Sends the request of an exchange on its open connection. */
export function putOnWire(
  network: Network,
  port: NetworkPort,
  connection: Connection,
  exchange: Exchange,
): void {
  exchange.phase = 'sent'
  armNext(port, connection, exchange, port.now + exchange.timeouts.header)
  const { request } = exchange
  if (exchange.quiet === 'no') {
    port.emit(connection.clientHost, {
      kind: 'http.requested',
      exchange: exchange.id,
      to: exchange.target,
      port: connection.port,
      method: request.method,
      path: request.path,
      headers: request.headers,
      body: typeof request.body === 'string' ? request.body.slice(0, BODY_SHOWN) : '',
    })
  }
  const cargo = { exchange: exchange.id, request, head: null, body: null }
  sendToServer(network, port, connection, 'request', cargo)
}

/**
 * Arms the limit that comes first: of this phase or of the whole exchange. One that is overdue (the
 * machine was paused) runs out now.
 */
export function armNext(
  port: NetworkPort,
  connection: Connection,
  exchange: Exchange,
  phaseLimit: number,
): void {
  const whole = exchange.calledAt + exchange.timeouts.total
  exchange.limit = whole <= phaseLimit ? 'total' : 'phase'
  const at = Math.max(port.now, Math.min(phaseLimit, whole))
  if (at === NEVER) port.restLimit(connection.client, connection.id)
  else port.armLimit(connection.client, connection.id, at)
}

/** A limit of a connection has run out: its exchange fails. `key` is the number's low 24 bits. */
export function limitReached(
  network: Network,
  port: NetworkPort,
  process: number,
  key: number,
): void {
  const id = network.nextConnection - ((network.nextConnection - key) & 0xffffff)
  const connection = network.connections.get(id)
  if (connection === undefined || connection.client !== process) return
  const exchange = network.exchanges.get(connection.exchange)
  if (exchange === undefined) return
  const failure = whyLimited(network, connection, exchange)
  failExchange(network, port, connection, exchange, failure)
}

function whyLimited(
  network: Network,
  connection: Connection,
  exchange: Exchange,
): ConnectionFailure {
  if (exchange.phase === 'dialing') {
    const isTooEarly = exchange.limit === 'total' || exchange.timeouts.dial < NO_ROUTE_US
    if (isAbsent(network, connection.serverHost) && !isTooEarly) return 'no-route'
    const isName = connection.serverHost < 0 && !/^[\d.]+$/.test(exchange.target)
    return isName && !network.names.has(exchange.target) ? 'unknown-host' : 'dial-timeout'
  }
  return exchange.limit === 'total' ? 'total-timeout' : 'header-timeout'
}

/** Ends an exchange in failure, closes its connection and tells the client. */
export function failExchange(
  network: Network,
  port: NetworkPort,
  connection: Connection,
  exchange: Exchange,
  failure: ConnectionFailure,
): void {
  dropExchange(network, exchange)
  closeAsClient(network, port, connection)
  if (exchange.quiet !== 'loopback') {
    const event = {
      kind: 'http.failed',
      exchange: exchange.id,
      to: exchange.target,
      port: connection.port,
      failure,
    } as const
    if (exchange.quiet === 'no') port.emit(connection.clientHost, event)
    else port.emitTransient(connection.clientHost, event)
  }
  port.deliver(exchange.client, { kind: 'failed', exchange: exchange.id, failure })
}

/** Forgets an exchange; its connection is idle afterwards. */
export function dropExchange(network: Network, exchange: Exchange): void {
  network.exchanges.delete(exchange.id)
  const { connection } = exchange
  if (connection.exchange === exchange.id) connection.exchange = 0
}

/** The client gives up an exchange: the connection is closed, the server learns of it. */
export function abortExchange(network: Network, port: NetworkPort, id: ExchangeId): void {
  const exchange = network.exchanges.get(id)
  if (exchange === undefined) return
  dropExchange(network, exchange)
  closeAsClient(network, port, exchange.connection)
}

/** Closes the client's end; a server that knows the connection gets a FIN. */
export function closeAsClient(network: Network, port: NetworkPort, connection: Connection): void {
  port.disarmLimit(connection.client, connection.id)
  connection.clientOpen = false
  removeIdle(network, connection)
  if (connection.serverHost < 0 || !connection.established)
    network.connections.delete(connection.id)
  else if (connection.serverOpen) sendToServer(network, port, connection, 'fin', NO_CARGO)
  else network.connections.delete(connection.id)
}

/** Puts a connection whose exchange has ended back into its client's pool. */
export function makeIdle(network: Network, port: NetworkPort, connection: Connection): void {
  port.restLimit(connection.client, connection.id)
  connection.exchange = 0
  connection.idleSince = port.now
  const idle = idleOf(network, connection.client)
  if (countLike(network, idle, connection) < IDLE_KEPT) idle.push(connection.id)
  else closeAsClient(network, port, connection)
}

function idleOf({ pools }: Network, process: number): number[] {
  const known = pools.get(process)
  if (known !== undefined) return known
  const idle: number[] = []
  pools.set(process, idle)
  return idle
}

function countLike(
  { connections }: Network,
  idle: readonly number[],
  { pool }: Connection,
): number {
  let count = 0
  for (const id of idle) if (connections.get(id)?.pool === pool) count += 1
  return count
}

/** The newest idle connection of a pool that still stands. */
function takeIdle(
  network: Network,
  port: NetworkPort,
  client: { readonly process: number },
  pool: number,
): Connection | undefined {
  const idle = network.pools.get(client.process) ?? NOBODY
  for (let place = idle.length - 1; place >= 0; place -= 1) {
    const connection = network.connections.get(idle[place] ?? 0)
    if (connection !== undefined && connection.pool !== pool) continue
    idle.splice(place, 1)
    if (connection === undefined || !connection.clientOpen) continue
    const isFresh = port.now - connection.idleSince < IDLE_LIMIT_US
    if (isFresh && network.nextConnection - connection.id < OLDEST_KEPT) return connection
    closeAsClient(network, port, connection)
  }
  return undefined
}

/**
 * How many more connections may be made until the network does something else: until a kept one is too
 * old, and until the numbers of limits begin anew. See `Program.leftUntil`.
 */
export function connectionsLeft({ nextConnection, pools }: Network): readonly number[] {
  const left = [LIMIT_NUMBERS - 1 - (nextConnection & (LIMIT_NUMBERS - 1))]
  for (const idle of pools.all()) {
    for (const id of idle) left.push(OLDEST_KEPT - 1 - (nextConnection - id))
  }
  return left
}

/** Takes a connection out of its client's pool; nothing happens when it is not there. */
function removeIdle(network: Network, connection: Connection): void {
  const idle = network.pools.get(connection.client)
  const place = idle?.indexOf(connection.id) ?? -1
  if (place >= 0) idle?.splice(place, 1)
}

/** Where a connection leads, in which pool it rests, and when it begins. */
interface Place {
  readonly serverHost: number
  readonly target: Endpoint
  readonly pool: number
  readonly now: SimTime
}

function createConnection(
  network: Network,
  client: { readonly process: number; readonly host: number },
  { serverHost, target, pool, now }: Place,
): Connection {
  const { port } = target
  const id = network.nextConnection
  network.nextConnection += 1
  assert(port > 0 && port < 65536, `port ${port} is a port`)
  const connection: Connection = {
    id,
    client: client.process,
    clientHost: client.host,
    clientAddress: sourceAddress(network, client.host, serverHost, target.host),
    serverHost,
    serverAddress: addressBehind(network, serverHost, target.host),
    port,
    pool,
    server: 0,
    clientOpen: true,
    serverOpen: false,
    established: false,
    exchange: 0,
    serving: 0,
    idleSince: now,
    sentToServer: 0,
    sentToClient: 0,
    expectedByServer: 0,
    expectedByClient: 0,
    floorToServer: now,
    floorToClient: now,
    heldForServer: NOTHING_HELD,
    heldForClient: NOTHING_HELD,
    unsentToServer: NOTHING_HELD,
    unsentToClient: NOTHING_HELD,
  }
  network.connections.set(id, connection)
  return connection
}
