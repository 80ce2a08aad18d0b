import { isIPv6, Socket } from 'node:net'
import { seconds } from '../../../base/time.ts'
import type { Call } from '../network/calls.ts'
import { toCallFacts, toConnectionFacts } from '../network/describe-call.ts'
import type { TcpAddress, TcpError, TcpSocket, TlsHello } from '../network/tcp.ts'
import type { AppProcess, Handle } from '../runtime/process.ts'
import type { SentCall } from '../slow-calls.ts'
import { captureContext } from './async-hook.ts'
import { createSystemError } from './shim.ts'

type Done = (error?: Error | null) => void

/** The internals of `net.Socket`, and of the HTTP client on top of it, that are used here. */
interface NodeSocket extends Socket {
  connecting: boolean
  _unrefTimer(): void
  readonly _httpMessage?: { readonly method?: string; readonly path?: string } | null
  readonly parser?: { close(): void; remove(): void } | null
}

const backends = new WeakMap<object, SocketBackend>()

/** Returns the simulated side of a socket, or undefined for a real one. */
export const backendOf = (socket: object): SocketBackend | undefined => backends.get(socket)

/** Makes a `net.Socket` the server's end of a simulated connection. */
export function attachSocket(process: AppProcess, socket: Socket, tcp: TcpSocket): Socket {
  new SocketBackend(process, socket).attach(tcp)
  return socket
}

export const toAddressInfo = ({ address, port }: TcpAddress) => ({
  address,
  family: isIPv6(address) ? 'IPv6' : 'IPv4',
  port,
})

/** Returns empty strings unless the bytes start an HTTP/1 request. */
function parseRequestLine(bytes: Buffer): { method: string; path: string } {
  const [, method = '', path = ''] =
    /^([A-Z]+) (\/\S*) HTTP\/1/.exec(bytes.toString('latin1', 0, 2048)) ?? []
  return { method, path }
}

/**
 * Takes the place of the operating system behind a `net.Socket`. The socket has no native handle,
 * so Node's HTTP modules treat it as a plain stream, and it cannot reach the real network.
 */
export class SocketBackend implements Handle {
  /**
   * Whether to record this socket's requests and responses as calls. True only for a socket that a
   * server accepted.
   */
  reportsCalls = false
  tcp: TcpSocket | undefined
  private readonly process: AppProcess
  private readonly socket: NodeSocket
  private readonly context = captureContext()
  private tls: TlsHello | undefined
  private isReferenced = true
  private keepAliveUs = 0
  private bytes = { read: 0, written: 0 }
  /** The request to which the server has not yet started to respond. */
  private call: Call | undefined
  /** The last HTTP/1 request that a client has written to this socket. */
  private sent: SentCall | undefined

  constructor(process: AppProcess, socket: Socket) {
    this.process = process
    this.socket = socket as NodeSocket
    backends.set(socket, this)
    process.handles.add(this)
    this.overrideMethods()
  }

  attach(tcp: TcpSocket): void {
    const { socket } = this
    this.tcp = tcp
    tcp.tls = this.tls
    tcp.setKeepAlive(this.keepAliveUs)
    tcp.listener = {
      connected: () =>
        this.notify(() => {
          socket.connecting = false
          socket.emit('connect')
          socket.emit('ready')
        }),
      data: (bytes) => this.notify(() => this.receive(bytes)),
      end: () =>
        this.notify(() => {
          socket.push(null)
          socket.read(0)
        }),
      error: (code) => this.notify(() => this.fail(code, tcp.remote)),
    }
  }

  /** Marks a client's socket as using TLS, before or after it has connected. */
  startTls(hello: TlsHello): void {
    this.tls = hello
    if (this.tcp !== undefined) this.tcp.tls = hello
  }

  /** Runs the socket's callbacks in a task of its process. */
  notify(code: () => void): void {
    const run = (): void => {
      this.socket._unrefTimer()
      this.context.runInAsyncScope(code)
    }
    this.process.schedule(0, run, () => this.socket.destroyed)
  }

  hasRef(): boolean {
    return this.isReferenced
  }

  release(): void {
    const { socket, tcp } = this
    tcp?.close()
    // Remove the socket from its agent. An agent that was created outside the process would keep it
    // forever.
    socket.emit('agentRemove')
    socket.removeAllListeners().on('error', () => undefined)
    // Detach the HTTP parser. Node frees it only when the socket closes, and closing would run
    // application code.
    const { parser } = socket
    Object.assign(socket, { parser: null })
    parser?.remove()
    if (parser) setImmediate(() => parser.close())
  }

  describeCall(): string | undefined {
    const { socket, tcp } = this
    if (tcp === undefined || tcp.isServer) return undefined
    const target = `${tcp.remote.host} (${tcp.remote.address}:${tcp.remote.port})`
    if (socket.connecting) return `connecting to ${target}`
    const request = socket._httpMessage
    return request ? `${request.method} ${request.path} to ${target}` : undefined
  }

  /** The name of the host at the other end. */
  get peerName(): string {
    return this.tcp?.remote.host ?? ''
  }

  private overrideMethods(): void {
    const { socket } = this
    const setReferenced = (isReferenced: boolean) => () => {
      this.isReferenced = isReferenced
      return socket
    }
    Object.assign(socket, {
      _read: () => undefined,
      _write: (chunk: Buffer | string, encoding: BufferEncoding, done: Done) =>
        this.write([{ chunk, encoding }], done),
      _writev: (chunks: Parameters<SocketBackend['write']>[0], done: Done) =>
        this.write(chunks, done),
      _final: (done: Done) => this.whenConnected(done, (tcp) => tcp.end()),
      _destroy: (error: Error | null, done: Done) => {
        this.tcp?.close()
        this.process.handles.delete(this)
        Socket.prototype._destroy.call(socket, error, done)
      },
      _getsockname: () => (this.tcp === undefined ? {} : toAddressInfo(this.tcp.local)),
      _getpeername: () =>
        this.tcp === undefined || socket.connecting ? {} : toAddressInfo(this.tcp.remote),
      resetAndDestroy: () => {
        this.tcp?.reset()
        return socket.destroy()
      },
      setKeepAlive: (isEnabled = false, delayMs = 0) => {
        // Linux waits two hours if no delay is set.
        this.keepAliveUs = isEnabled ? seconds(Math.floor(delayMs / 1000) || 7200) : 0
        this.tcp?.setKeepAlive(this.keepAliveUs)
        return socket
      },
      ref: setReferenced(true),
      unref: setReferenced(false),
    })
    Object.defineProperties(socket, {
      pending: { get: () => socket.connecting, configurable: true },
      bytesRead: { get: () => this.bytes.read, configurable: true },
      bytesWritten: { get: () => this.bytes.written, configurable: true },
    })
  }

  private write(
    chunks: readonly { chunk: Buffer | string; encoding: BufferEncoding }[],
    done: Done,
  ): void {
    // Copy the bytes, because the caller may reuse its buffers.
    const bytes = Buffer.concat(
      chunks.map(({ chunk, encoding }) =>
        typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk,
      ),
    )
    const { method, path } = parseRequestLine(bytes)
    if (method !== '') {
      const { host, runtime } = this.process
      const summary = `${method} ${path}`
      this.sent = runtime.timeline.calls.send({ host, client: this, method, path, summary })
    }
    this.whenConnected(done, (tcp) => {
      const { network, scheduler } = this.process.runtime
      scheduler.eventLoop.activity += 1
      this.socket._unrefTimer()
      this.bytes.written += bytes.length
      const { call } = this
      this.call = undefined
      if (call !== undefined && network.calls.respond(call) === 'lost') tcp.fail('ECONNRESET', true)
      else if (bytes.length > 0) tcp.write(bytes)
    })
  }

  private whenConnected(done: Done, action: (tcp: TcpSocket) => void): void {
    const { socket, tcp } = this
    if (!this.process.isAlive) return
    if (socket.connecting) {
      const onClose = () => done(createSystemError('ECANCELED', 'write', ''))
      socket.once('close', onClose).once('connect', () => {
        socket.off('close', onClose)
        this.whenConnected(done, action)
      })
      return
    }
    if (tcp !== undefined) action(tcp)
    done()
  }

  private receive(bytes: Buffer): void {
    const { tcp, process } = this
    const { timeline } = process.runtime
    this.bytes.read += bytes.length
    timeline.calls.answer(this.sent)
    // Whatever the protocol, bytes that follow a response start the next request.
    if (this.reportsCalls && this.call === undefined && tcp !== undefined) {
      const { method, path } = parseRequestLine(bytes)
      const [caller, callee] = [tcp.remote.host, tcp.local.host]
      this.call = process.runtime.network.calls.request({
        caller,
        callee,
        method,
        path,
        isStream: false,
      })
      if (method !== '') {
        const summary = `${method} ${path}`
        const call = toCallFacts(this.call, summary)
        const row = timeline.add('call', caller, `${callee} ${summary}`, { call })
        const sent = timeline.calls.receive(tcp, path, summary)
        if (sent !== undefined) sent.placeholder = row
      }
    }
    this.socket.push(bytes)
  }

  private fail(code: TcpError, { host, address, port }: TcpAddress): void {
    const { socket, process } = this
    const error = socket.connecting
      ? createSystemError(code, 'connect', `${address}:${port}`, { address, port })
      : createSystemError(code, 'read', '')
    if (this.tcp?.isServer === false) {
      const text = `connection to ${host}: ${error.message}`
      const call = toConnectionFacts(text, `${host} ${code}`)
      process.runtime.timeline.add('failed', process.host, text, { call })
    }
    socket.destroy(error)
  }
}
