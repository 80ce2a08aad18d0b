import { ms } from '../../../base/time.ts'
import type { RpcStatus } from '../../../etcd/api/errors.ts'
import { METHODS, type MethodName } from '../../../etcd/api/methods.ts'
import { lineFromWire, wireFromLine } from '../../../etcd/api/protobuf.ts'
import { GRPC_METADATA_KEYS } from '../../../etcd/client/v3-call.ts'
import type { HeaderList, RequestHandle } from '../app-context.ts'
import { CONNECTION_DROPPED, type Connection } from './connection.ts'
import { callRpc } from './rpc.ts'

/** The part of grpc-js's `Metadata` class that is used here. */
export interface Metadata {
  /** Returns the first value of each key. */
  getMap(): Readonly<Record<string, string | Buffer>>
}

/** Receives the response of a call: metadata, then messages, then the status. */
export interface CallListener {
  /** Called when the response headers arrive. */
  onReceiveMetadata(metadata: Metadata): void
  /** Called with each protobuf-encoded message. */
  onReceiveMessage(message: Buffer): void
  /** Called last, with the status of the call. */
  onReceiveStatus(status: {
    readonly code: number
    readonly details: string
    readonly metadata: Metadata
  }): void
}

/** The per-message context that grpc-js passes to a write. */
interface MessageContext {
  /** Called when the next message can be sent. */
  readonly callback?: (error?: Error | null) => void
}

/** The gRPC status codes that the client side generates. */
const CODES = { ok: 0, deadlineExceeded: 4, internal: 13, unavailable: 14 } as const

/** The maximum delay of a Node timer. A later deadline is treated as no deadline. */
const MAX_TIMER_MS = 2 ** 31 - 1

/**
 * Implements the call interface of grpc-js. Converts between protobuf messages and the JSON lines
 * that the simulation uses.
 * Source: grpc-js 1.14.7, src/subchannel-call.ts and src/resolving-call.ts.
 */
export class GrpcCall {
  private readonly connection: Connection
  private readonly path: string
  private readonly method: MethodName | undefined
  private readonly isStream: boolean
  /** Milliseconds since the Unix epoch on the machine's clock. */
  private readonly deadlineMs: number
  private metadata: Metadata | undefined
  private listener: CallListener | undefined
  private sent: RequestHandle | undefined
  private stopTimer: () => void = () => undefined
  /** Messages received but not yet requested by `startRead`. */
  private readonly unread: Buffer[] = []
  private isReadPending = false
  private isDelivering = false
  private isResponseComplete = false
  private isEnded = false

  constructor(connection: Connection, path: string, deadline: Date | number) {
    const name = path.slice(1)
    this.connection = connection
    this.path = path
    this.method = Object.hasOwn(METHODS, name) ? (name as MethodName) : undefined
    this.isStream = this.method !== undefined && METHODS[this.method][2] === 'stream'
    this.deadlineMs = Number(deadline)
  }

  /**
   * Starts the call. A streaming call is sent immediately; any other waits for its request message.
   */
  start(metadata: Metadata, listener: CallListener): void {
    const { connection } = this
    this.metadata = metadata
    this.listener = listener
    if (connection.instance.signal.aborted) return
    const { backoffError } = connection
    if (backoffError !== undefined) {
      this.end({ code: CODES.unavailable, text: backoffError })
      return
    }
    connection.addCall(this)
    this.startDeadlineTimer()
    if (this.isStream) this.sendRequest('')
  }

  /** Sends a protobuf-encoded message. */
  sendMessageWithContext({ callback }: MessageContext, message: Uint8Array): void {
    if (callback !== undefined) process.nextTick(callback)
    if (this.isEnded) return
    const bytes = Buffer.from(message).toString('latin1')
    const line = this.method === undefined ? '' : lineFromWire(this.method, bytes)
    if (line === undefined) {
      this.cancelWithStatus(CODES.internal, 'grpc: error unmarshalling request: unexpected EOF')
    } else if (this.isStream) this.sent?.sendMore(Buffer.from(line, 'latin1'))
    else if (this.sent === undefined) this.sendRequest(line)
  }

  /** Ends the request stream. */
  halfClose(): void {
    if (this.isStream && !this.isEnded) this.sent?.sendMore(null)
  }

  /** Requests the next response message. */
  startRead(): void {
    this.isReadPending = true
    this.deliverNext()
  }

  /** Cancels the call and reports the given status to the listener. */
  cancelWithStatus(code: number, text: string): void {
    this.sent?.disconnect()
    this.end({ code, text })
  }

  /** Fails the call because its connection was lost. */
  drop(): void {
    this.cancelWithStatus(CODES.unavailable, CONNECTION_DROPPED)
  }

  /** See `ActiveCall.ping`. */
  ping(): void {
    this.sent?.sendMore(Buffer.alloc(0))
  }

  /** Returns the host and port, such as `10.10.10.1:2379`. */
  getPeer(): string {
    return this.connection.host
  }

  /** grpc-js uses the number only for logging. */
  getCallNumber(): number {
    return 0
  }

  /** Departure: per-call credentials are ignored. etcd reads only its own `token` metadata. */
  setCredentials(): void {}

  /** Returns null: the simulation has no TLS. */
  getAuthContext(): null {
    return null
  }

  private sendRequest(body: string): void {
    const { connection, path, isStream } = this
    const rpc = { host: connection.host, path, metadata: this.headers(), body, isOpen: isStream }
    this.sent = callRpc(connection.instance, rpc, {
      begin: () => {
        connection.handleResponse()
        if (!this.isEnded) this.listener?.onReceiveMetadata(this.newMetadata())
      },
      line: (line) => this.handleLine(line),
      end: () => {
        this.isResponseComplete = true
        this.deliverNext()
      },
      fail: (failure) =>
        this.end({ code: CODES.unavailable, text: connection.handleFailure(failure) }),
    })
  }

  private headers(): HeaderList {
    const metadata = this.metadata?.getMap() ?? {}
    const remaining = this.remainingMs()
    const timeout = remaining === undefined ? {} : { 'grpc-timeout': formatGrpcTimeout(remaining) }
    const all: Readonly<Record<string, string | Buffer>> = { ...metadata, ...timeout }
    return GRPC_METADATA_KEYS.flatMap((name) => {
      const value = all[name]
      return value === undefined ? [] : [[name, String(value)] as const]
    })
  }

  /** Returns the time until the deadline, or undefined if there is none. */
  private remainingMs(): number | undefined {
    const remaining = this.deadlineMs - Math.floor(this.connection.instance.wallClock() / 1000)
    return remaining <= MAX_TIMER_MS ? Math.max(0, remaining) : undefined
  }

  private startDeadlineTimer(): void {
    const remaining = this.remainingMs()
    if (remaining === undefined) return
    const text = `Deadline exceeded after ${(remaining / 1000).toFixed(3)}s,remote_addr=${this.getPeer()}`
    this.stopTimer = this.connection.instance.setTimer(ms(remaining), () => {
      this.cancelWithStatus(CODES.deadlineExceeded, text)
    })
  }

  private handleLine(line: string): void {
    if (this.isEnded) return
    const decoded = wireFromLine(this.method, line)
    if (decoded.kind === 'failed') {
      this.end(decoded)
      return
    }
    this.unread.push(Buffer.from(decoded.bytes, 'latin1'))
    this.deliverNext()
  }

  /** Delivers the next message if a read is pending, and the status after the last message. */
  private deliverNext(): void {
    if (this.isEnded || this.isDelivering) return
    const [message] = this.unread
    if (message === undefined) {
      if (this.isResponseComplete) this.end({ code: CODES.ok, text: '' })
      return
    }
    if (!this.isReadPending) return
    this.isReadPending = false
    this.isDelivering = true
    this.unread.shift()
    this.notify((listener) => {
      this.isDelivering = false
      if (!this.isEnded) listener.onReceiveMessage(message)
      this.deliverNext()
    })
  }

  private end({ code, text }: RpcStatus): void {
    if (this.isEnded) return
    this.isEnded = true
    this.stopTimer()
    this.connection.removeCall(this)
    this.notify((listener) =>
      listener.onReceiveStatus({ code, details: text, metadata: this.newMetadata() }),
    )
  }

  /**
   * Calls the listener on the next tick, so that an exception in client code cannot interrupt this
   * class.
   */
  private notify(job: (listener: CallListener) => void): void {
    const { listener, connection } = this
    process.nextTick(() => {
      if (listener !== undefined && !connection.instance.signal.aborted) job(listener)
    })
  }

  /**
   * grpc-js is a dependency of the application, not of etcdsim, so take the class from the metadata
   * that it sent.
   */
  private newMetadata(): Metadata {
    const { constructor: metadataClass } = this.metadata ?? {}
    return new (metadataClass as new () => Metadata)()
  }
}

/**
 * Formats a `grpc-timeout` value, which has at most eight digits.
 * Source: grpc-js 1.14.7, src/deadline.ts, getDeadlineTimeoutString.
 */
const formatGrpcTimeout = (remaining: number): string =>
  remaining < 1e8 ? `${Math.ceil(remaining)}m` : `${Math.ceil(remaining / 1000)}S`
