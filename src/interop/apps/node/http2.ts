import type { EventEmitter } from 'node:events'
import http2, {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  type Http2Session,
  type Http2Stream,
  type OutgoingHttpHeaders,
} from 'node:http2'
import type { Server, Socket } from 'node:net'
import { PassThrough } from 'node:stream'
import { describePath, isStreamingRpc } from '../network/describe-call.ts'
import type { AppProcess, Handle } from '../runtime/process.ts'
import { shim } from './shim.ts'
import { backendOf } from './socket.ts'

let sessionPrototype: ClientHttp2Session | undefined

/** Ties HTTP/2 sessions to their process, and records the calls that are in progress on them. */
export function shimHttp2(): void {
  sessionPrototype ??= findSessionPrototype()
  shim(
    sessionPrototype,
    'request',
    ({ process, self, real }, headers?: OutgoingHttpHeaders, options?: unknown) => {
      const socket = socketOf(self)
      if (self.socket !== undefined && socket === undefined) {
        process.forbid(
          'use a real HTTP/2 session that was opened outside it',
          'Create the client inside the application.',
        )
      }
      const stream = real(headers, options) as ClientHttp2Stream
      const path = String(headers?.[':path'] ?? '/')
      const client = socket && backendOf(socket)
      destroyOnExit(process, stream, { describeCall: () => `${path} to ${client?.peerName}` })
      // A stream may be idle for any time before its first message, so its wait means nothing.
      if (client !== undefined && !isStreamingRpc(path)) {
        const { calls } = process.runtime.timeline
        const sent = calls.send({
          host: process.host,
          client,
          method: 'POST',
          path,
          summary: describePath(path),
        })
        stream.once('response', () => calls.answer(sent))
      }
      return stream
    },
  )
  shim(http2, 'connect', ({ process, real }, ...args) => {
    const session = real(...args) as ClientHttp2Session
    trackSession(process, session)
    return session
  })
  // Node wraps a socket that has no native handle in a second socket, which does not forward `ref`
  // and `unref`.
  for (const name of ['ref', 'unref'] as const) {
    shim(
      Object.getPrototypeOf(sessionPrototype) as Http2Session,
      name,
      ({ self }) => void socketOf(self)?.[name](),
    )
  }
}

/** Ties a server's HTTP/2 sessions and streams to its process, as `shimHttp2` does for clients. */
export function trackServerSessions(process: AppProcess, server: Server): void {
  server.on('session', (session: Http2Session) => {
    trackSession(process, session)
    session.on('stream', (stream: Http2Stream) => destroyOnExit(process, stream))
  })
}

/**
 * Finds the prototype of `ClientHttp2Session` by creating a session, because Node does not export
 * the class.
 */
function findSessionPrototype(): ClientHttp2Session {
  const session = http2.connect('http://localhost', { createConnection: () => new PassThrough() })
  session.on('error', () => undefined).destroy()
  return Object.getPrototypeOf(session)
}

/** Returns the simulated socket of a session that is open. */
function socketOf(session: Http2Session): Socket | undefined {
  const socket: Socket | undefined = session.destroyed
    ? undefined
    : Reflect.get(session.socket ?? {}, 'stream')
  return socket !== undefined && backendOf(socket) !== undefined ? socket : undefined
}

function trackSession(process: AppProcess, session: Http2Session): void {
  // Copy the address getters to Node's wrapper socket, which would otherwise report no addresses.
  const simulated = socketOf(session)
  for (const name of simulated ? ['_getpeername', '_getsockname'] : [])
    Reflect.set(session.socket, name, Reflect.get(simulated ?? {}, name))
  // Destroying a session calls the callbacks of its pending pings, which must not run after the
  // process has exited.
  const { ping } = session
  const guard = (arg: unknown) =>
    typeof arg === 'function' ? (...results: unknown[]) => process.isAlive && arg(...results) : arg
  Object.assign(session, {
    ping: (...args: unknown[]) => Reflect.apply(ping, session, args.map(guard)),
  })
  // grpc-js holds its calls back until the server has sent its settings.
  let isReady = false
  session.once('remoteSettings', () => {
    isReady = true
  })
  const describeCall = () => {
    const socket = socketOf(session)
    if (isReady || socket === undefined || socket.connecting) return undefined
    return `gRPC or other calls, waiting for the HTTP/2 handshake with ${backendOf(socket)?.peerName}`
  }
  destroyOnExit(process, session, { describeCall })
}

/** Destroys a session or stream when its process ends, since Node would never free it otherwise. */
function destroyOnExit(
  process: AppProcess,
  resource: EventEmitter & { destroy(): void },
  extra: Pick<Handle, 'describeCall'> = {},
): void {
  const release = (): void => {
    resource.emit = () => true
    // Destroying a session or stream can make related ones emit events. Wait for a microtask, by
    // which time all handles of the ended process have been silenced like this one.
    queueMicrotask(() => resource.destroy())
  }
  const handle: Handle = { hasRef: () => false, release, ...extra }
  process.handles.add(handle)
  resource.once('close', () => process.handles.delete(handle))
}
