import { ms } from '../../../base/time.ts'
import type { Failure } from '../../../etcd/api/errors.ts'
import { METHODS, type MethodName } from '../../../etcd/api/methods.ts'
import { lineFromWire, wireFromLine } from '../../../etcd/api/protobuf.ts'
import { CALL_METADATA } from '../../../etcd/client/v3-call.ts'
import type { Headers, Sent } from '../app-context.ts'
import { type Connection, DROPPED } from './connection.ts'
import { callRpc } from './rpc.ts'

/** The class `Metadata` of grpc-js, as far as it matters here. */
export interface Metadata {
  /** The first value of each name. */
  getMap(): Readonly<Record<string, string | Buffer>>
}

/** Who is told of a call's answer: metadata, messages, and the status at last. */
export interface Listener {
  /** The member begins to answer. */
  onReceiveMetadata(metadata: Metadata): void
  /** One message, binary. */
  onReceiveMessage(message: Buffer): void
  /** How the call has ended; nothing follows. */
  onReceiveStatus(status: {
    readonly code: number
    readonly details: string
    readonly metadata: Metadata
  }): void
}

/** What grpc-js wants to hear when a message is on its way. */
interface MessageContext {
  /** Called when the next one can be sent. */
  readonly callback?: (error?: Error | null) => void
}

/** Codes of gRPC that the client itself gives. */
const CODES = { ok: 0, deadlineExceeded: 4, internal: 13, unavailable: 14 } as const

/** The longest time that a timer of Node can wait, in milliseconds: what is later never comes. */
const MAX_TIMER_MS = 2 ** 31 - 1

/**
 * One call as grpc-js drives it: its messages are binary here and lines of JSON in the simulation.
 *
 * Source: grpc-js 1.14.7, src/subchannel-call.ts and src/resolving-call.ts.
 */
export class GrpcCall {
  private readonly connection: Connection
  private readonly path: string
  private readonly method: MethodName | undefined
  private readonly isStream: boolean
  /** Milliseconds since 1970 on the machine's clock. */
  private readonly deadlineMs: number
  private metadata: Metadata | undefined
  private listener: Listener | undefined
  private sent: Sent | undefined
  private stopTimer: () => void = () => undefined
  /** Messages that the client has not asked for yet. */
  private readonly unread: Buffer[] = []
  private isAwaited = false
  private isHandingOver = false
  private hasAll = false
  private isOver = false

  constructor(connection: Connection, path: string, deadline: Date | number) {
    const name = path.slice(1)
    this.connection = connection
    this.path = path
    this.method = Object.hasOwn(METHODS, name) ? (name as MethodName) : undefined
    this.isStream = this.method !== undefined && METHODS[this.method][2] === 'stream'
    this.deadlineMs = Number(deadline)
  }

  /** Begins; a stream is under way from now on, other calls with their message. */
  start(metadata: Metadata, listener: Listener): void {
    const { connection } = this
    this.metadata = metadata
    this.listener = listener
    if (connection.life.over.aborted) return
    const { refusal } = connection
    if (refusal !== undefined) {
      this.end({ code: CODES.unavailable, text: refusal })
      return
    }
    connection.carry(this)
    this.limit()
    if (this.isStream) this.ask('')
  }

  /** Takes a binary message. */
  sendMessageWithContext({ callback }: MessageContext, message: Uint8Array): void {
    if (callback !== undefined) process.nextTick(callback)
    if (this.isOver) return
    const bytes = Buffer.from(message).toString('latin1')
    const line = this.method === undefined ? '' : lineFromWire(this.method, bytes)
    if (line === undefined) {
      this.cancelWithStatus(CODES.internal, 'grpc: error unmarshalling request: unexpected EOF')
    } else if (this.isStream) this.sent?.sendMore(Buffer.from(line, 'latin1'))
    else if (this.sent === undefined) this.ask(line)
  }

  /** The client has said all. */
  halfClose(): void {
    if (this.isStream && !this.isOver) this.sent?.sendMore(null)
  }

  /** The client takes one more message. */
  startRead(): void {
    this.isAwaited = true
    this.handOver()
  }

  /** The client gives up, and hears this status. */
  cancelWithStatus(code: number, text: string): void {
    this.sent?.hangUp()
    this.end({ code, text })
  }

  /** Its connection is gone. */
  drop(): void {
    this.cancelWithStatus(CODES.unavailable, DROPPED)
  }

  /** See `Carried`. */
  ping(): void {
    this.sent?.sendMore(Buffer.alloc(0))
  }

  /** `10.10.10.1:2379`. */
  getPeer(): string {
    return this.connection.host
  }

  /** For logs only. */
  getCallNumber(): number {
    return 0
  }

  /** Departure: credentials of single calls are not asked; members of etcd look at its own token only. */
  setCredentials(): void {}

  /** There is no TLS. */
  getAuthContext(): null {
    return null
  }

  private ask(body: string): void {
    const { connection, path, isStream } = this
    const rpc = { host: connection.host, path, metadata: this.headers(), body, isOpen: isStream }
    this.sent = callRpc(connection.life, rpc, {
      begin: () => {
        connection.hear()
        if (!this.isOver) this.listener?.onReceiveMetadata(this.newMetadata())
      },
      line: (line) => this.hear(line),
      end: () => {
        this.hasAll = true
        this.handOver()
      },
      fail: (failure) => this.end({ code: CODES.unavailable, text: connection.lose(failure) }),
    })
  }

  private headers(): Headers {
    const given = this.metadata?.getMap() ?? {}
    const left = this.leftMs()
    const timeout = left === undefined ? {} : { 'grpc-timeout': timeoutText(left) }
    const all: Readonly<Record<string, string | Buffer>> = { ...given, ...timeout }
    return CALL_METADATA.flatMap((name) => {
      const value = all[name]
      return value === undefined ? [] : [[name, String(value)] as const]
    })
  }

  /** Undefined when there is no deadline. */
  private leftMs(): number | undefined {
    const left = this.deadlineMs - Math.floor(this.connection.life.wallClock() / 1000)
    return left <= MAX_TIMER_MS ? Math.max(0, left) : undefined
  }

  private limit(): void {
    const left = this.leftMs()
    if (left === undefined) return
    const text = `Deadline exceeded after ${(left / 1000).toFixed(3)}s,remote_addr=${this.getPeer()}`
    this.stopTimer = this.connection.life.wake(ms(left), () => {
      this.cancelWithStatus(CODES.deadlineExceeded, text)
    })
  }

  private hear(line: string): void {
    if (this.isOver) return
    const heard = wireFromLine(this.method, line)
    if (heard.kind === 'failed') {
      this.end(heard)
      return
    }
    this.unread.push(Buffer.from(heard.bytes, 'latin1'))
    this.handOver()
  }

  /** Gives the next message to a client that waits for it, and the status behind the last one. */
  private handOver(): void {
    if (this.isOver || this.isHandingOver) return
    const [message] = this.unread
    if (message === undefined) {
      if (this.hasAll) this.end({ code: CODES.ok, text: '' })
      return
    }
    if (!this.isAwaited) return
    this.isAwaited = false
    this.isHandingOver = true
    this.unread.shift()
    this.tell((listener) => {
      this.isHandingOver = false
      if (!this.isOver) listener.onReceiveMessage(message)
      this.handOver()
    })
  }

  private end({ code, text }: Failure): void {
    if (this.isOver) return
    this.isOver = true
    this.stopTimer()
    this.connection.release(this)
    this.tell((listener) =>
      listener.onReceiveStatus({ code, details: text, metadata: this.newMetadata() }),
    )
  }

  /** What the client's code throws is its own: it may not end the work here. */
  private tell(job: (listener: Listener) => void): void {
    const { listener, connection } = this
    process.nextTick(() => {
      if (listener !== undefined && !connection.life.over.aborted) job(listener)
    })
  }

  /** The package of gRPC belongs to the code under test: its class comes with what it sends. */
  private newMetadata(): Metadata {
    const { constructor: made } = this.metadata ?? {}
    return new (made as new () => Metadata)()
  }
}

/** At most eight digits. Source: grpc-js 1.14.7, src/deadline.ts, getDeadlineTimeoutString. */
const timeoutText = (left: number): string =>
  left < 1e8 ? `${Math.ceil(left)}m` : `${Math.ceil(left / 1000)}S`
