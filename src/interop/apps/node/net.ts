import dns from 'node:dns'
import http from 'node:http'
import net, { isIP, type LookupFunction, Server, Socket } from 'node:net'
import tls from 'node:tls'
import type { TcpSocket } from '../network/tcp.ts'
import { type AppProcess, type Handle, throwOutsideApp } from '../runtime/process.ts'
import { captureContext } from './async-hook.ts'
import { trackServerSessions } from './http2.ts'
import { type Callback, createSystemError, type InterceptedCall, shim } from './shim.ts'
import { backendOf, SocketBackend, toAddressInfo } from './socket.ts'
import { acceptTls } from './tls.ts'

/** The options of `connect` and `listen` that are either simulated or rejected. */
interface Options {
  readonly host?: string
  readonly port?: number | string
  readonly path?: string
  readonly lookup?: LookupFunction
  readonly keepAlive?: boolean
  readonly keepAliveInitialDelay?: number
  readonly signal?: AbortSignal
}

/** The internals of `net.Server` that are used here. */
interface NodeServer extends Server {
  _handle: object | null
  _connections: number
  readonly allowHalfOpen: boolean
  readonly pauseOnConnect: boolean
}

/** Puts TCP clients and servers of applications on the simulated network. */
export function shimNet(): void {
  shim(Socket.prototype, 'connect', connect)
  shim(Server.prototype as NodeServer, 'listen', listen)
  shim(Socket.prototype, '_writeGeneric', ({ process, self, real }, ...args) =>
    // Allow writes to the native-handle socket in which Node's HTTP/2 code wraps a simulated
    // socket.
    self.remoteAddress === undefined || backendOf(Reflect.get(self, 'stream'))
      ? real(...args)
      : forbidRealConnection(process),
  )
  // Processes that share an agent, such as the global one, must not share its connections.
  shim(http.Agent.prototype, 'getName', ({ process, real }, options: unknown) => {
    return `${real(options)}:${process.local(http.Agent, nextAgentPartition)}`
  })
  shim(http.ServerResponse.prototype, '_storeHeader', storeHeaderWithVirtualDate)
}

let agentPartitions = 0

function nextAgentPartition(): number {
  agentPartitions += 1
  return agentPartitions
}

function forbidRealConnection(process: AppProcess): never {
  return process.forbid(
    'use a real connection that was opened outside it',
    'Create the client inside the application.',
  )
}

const forbidUnixSocket = (process: AppProcess): never =>
  process.forbid('use a Unix socket or an inherited one', 'Use a TCP port.')

/**
 * Splits the arguments of `connect` or `listen` into options and a callback. `net.connect` passes
 * them already split.
 */
function parseArguments(args: readonly unknown[]): readonly [Options, Callback | null] {
  const normalize: Callback = Reflect.get(net, '_normalizeArgs')
  return (Array.isArray(args[0]) ? args[0] : normalize(args)) as [Options, Callback | null]
}

/**
 * The test's own code runs on no simulated host and must not use the network: a client created
 * there by mistake would reach a real etcd at its default address.
 */
function requireApp(process: AppProcess): void {
  if (!process.isTest) return
  try {
    throwOutsideApp()
  } catch (error) {
    process.runtime.scheduler.fail(error)
    throw error
  }
}

function connect({ process, self: socket }: InterceptedCall<Socket>, ...args: unknown[]): Socket {
  requireApp(process)
  const [options, callback] = parseArguments(args)
  if (options.path) forbidUnixSocket(process)
  const { host: name = 'localhost', lookup = dns.lookup as LookupFunction } = options
  const port = Number(options.port)
  if (!Number.isInteger(port) || port < 0 || port > 65_535) {
    const error = new RangeError(`Port should be >= 0 and < 65536. Received ${options.port}.`)
    throw Object.assign(error, { code: 'ERR_SOCKET_BAD_PORT' })
  }
  if (socket.destroyed) {
    // A socket can be connected again after it has closed.
    Reflect.apply(Reflect.get(socket, '_undestroy'), socket, [])
    socket.write = Socket.prototype.write
  }
  if (callback !== null) socket.once('connect', callback)
  Object.assign(socket, { connecting: true })
  const backend = new SocketBackend(process, socket)
  if (options.keepAlive === true) socket.setKeepAlive(true, options.keepAliveInitialDelay)
  const dial = (address: string): void => {
    if (socket.destroyed || !process.isAlive) return
    backend.attach(
      process.runtime.network.connect(process.host, address, port, process.options.contacts),
    )
  }
  if (isIP(name) !== 0) dial(name)
  else {
    lookup(name || 'localhost', {}, (error, found, family) => {
      const address = typeof found === 'string' ? found : (found?.[0]?.address ?? '')
      socket.emit('lookup', error, address, family, name)
      if (error) backend.notify(() => socket.destroy(error))
      else dial(address)
    })
  }
  return socket
}

function listen(
  { process, self: server }: InterceptedCall<NodeServer>,
  ...args: unknown[]
): Server {
  requireApp(process)
  const [options, callback] = parseArguments(args)
  if (options.path || 'fd' in options || 'handle' in options || '_handle' in options)
    forbidUnixSocket(process)
  if (server.listening) {
    const error = new Error('Listen method has been called more than once without closing.')
    throw Object.assign(error, { code: 'ERR_SERVER_ALREADY_LISTEN' })
  }
  if (callback !== null) server.once('listening', callback)
  if (!process.isAlive) return server
  const { network } = process.runtime
  const { contacts } = process.options
  const name = options.host || '::'
  const address = isIP(name) === 0 ? (network.lookup(name, contacts)[0] ?? name) : name
  const port = typeof options.port === 'function' ? 0 : Number(options.port ?? 0)
  const context = captureContext()
  const bound = network.listen(
    { host: process.host, address, port },
    (tcp) => context.runInAsyncScope(() => accept(process, server, tcp)),
    contacts,
  )
  if (typeof bound === 'string') {
    const error = createSystemError(bound, 'listen', `${address}:${port}`, { address, port })
    globalThis.process.nextTick(() => server.emit('error', error))
    return server
  }
  let isReferenced = true
  const release = (): void => {
    network.unlisten(bound)
    process.handles.delete(handle)
  }
  const handle: Handle = { hasRef: () => isReferenced, release }
  process.handles.add(handle)
  server._handle = {
    close: release,
    ref: () => {
      isReferenced = true
    },
    unref: () => {
      isReferenced = false
    },
    getsockname: (out: object) => void Object.assign(out, toAddressInfo(bound)),
  }
  trackServerSessions(process, server)
  options.signal?.addEventListener('abort', () => server.close(), { once: true })
  globalThis.process.nextTick(() => server.listening && server.emit('listening'))
  return server
}

function accept(process: AppProcess, server: NodeServer, tcp: TcpSocket): void {
  const socket = new Socket({ allowHalfOpen: server.allowHalfOpen })
  const backend = new SocketBackend(process, socket)
  backend.reportsCalls = true
  backend.attach(tcp)
  if (server.pauseOnConnect) socket.pause()
  server._connections += 1
  Object.assign(socket, { server, _server: server })
  backend.notify(() =>
    server instanceof tls.Server
      ? acceptTls(server, socket, tcp)
      : server.emit('connection', socket),
  )
}

/**
 * Replaces a response's Date header, which Node takes from the real clock, with the virtual date.
 */
function storeHeaderWithVirtualDate(
  { self, real }: InterceptedCall<http.ServerResponse>,
  ...args: unknown[]
): void {
  const { sendDate } = self
  self.sendDate = false
  real(...args)
  self.sendDate = sendDate
  const head: string = Reflect.get(self, '_header')
  if (!sendDate || /\r\ndate:/i.test(head)) return
  Reflect.set(self, '_header', `${head.slice(0, -2)}Date: ${new Date().toUTCString()}\r\n\r\n`)
}
