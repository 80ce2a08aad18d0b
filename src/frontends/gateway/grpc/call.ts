import { constants, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2'
import type { Failure } from '../../../etcd/api/errors.ts'
import { readTimeout } from '../../../etcd/api/grpc-timeout.ts'
import { METHODS, type MethodName } from '../../../etcd/api/methods.ts'
import { lineFromWire, wireFromLine } from '../../../etcd/api/protobuf.ts'
import { AnswerLines, CALL_MARK, CALL_METADATA } from '../../../etcd/client/v3-call.ts'
import type { TraceEvent } from '../../../world/trace/event.ts'
import { type Bridging, enter, leave, type OutsideRequest } from '../external-request.ts'
import type { Door } from '../ports.ts'
import { framed, headerText, Unframer } from './framing.ts'
import { answerHealth, type HealthMethod, healthMethod, unreadable } from './health.ts'

/** A client that reads so slowly that this much waits is cut off: a stream may have no end. */
const MAX_WAITING_BYTES = 64 * 1024 * 1024
const GRPC_TYPE = /^application\/grpc(?:$|[+;])/

/** Node knows it, its types do not. */
const NO_DATE = { sendDate: false }

const OK: Failure = { code: 0, text: '' }

/**
 * Takes one call of gRPC into the world as lines of JSON, and its answer out as binary messages.
 *
 * Source: grpc-go v1.33.3, internal/transport/http2_server.go, operateHeaders; server.go, handleStream.
 */
export function takeCall(
  bridging: Bridging,
  door: Door,
  stream: ServerHttp2Stream,
  headers: IncomingHttpHeaders,
): void {
  stream.on('error', () => {})
  const type = headers['content-type'] ?? ''
  const timeout = headers['grpc-timeout']
  const isTime = timeout === undefined || readTimeout(String(timeout)) !== undefined
  if (!GRPC_TYPE.test(type) || !isTime) {
    stream.close(constants.NGHTTP2_PROTOCOL_ERROR)
    return
  }
  new Call({ bridging, door, stream, headers, type }).begin()
}

interface CallOptions {
  readonly bridging: Bridging
  readonly door: Door
  readonly stream: ServerHttp2Stream
  readonly headers: IncomingHttpHeaders
  readonly type: string
}

class Call {
  private readonly options: CallOptions
  private readonly path: string
  /** Undefined for what the members do not know; they say so. */
  private readonly method: MethodName | undefined
  private readonly health: HealthMethod | Failure | undefined
  private readonly isStream: boolean
  private readonly unframer: Unframer
  private outside: OutsideRequest | undefined
  private readonly lines = new AnswerLines()
  /** The only message of an answer; it leaves with the end, which takes half the work of a stream. */
  private single: string | undefined
  private isBegun = false
  private isOver = false

  constructor(options: CallOptions) {
    const { headers } = options
    this.options = options
    this.path = String(headers[':path'] ?? '')
    const name = this.path.slice(1)
    this.method = Object.hasOwn(METHODS, name) ? (name as MethodName) : undefined
    this.health = healthMethod(this.path)
    const isStream = this.method !== undefined && METHODS[this.method][2] === 'stream'
    this.isStream = isStream || this.health === 'Watch'
    this.unframer = new Unframer(headers['grpc-encoding']?.toString())
  }

  begin(): void {
    const { stream, bridging } = this.options
    if (!/^\/.*\//.test(this.path)) {
      this.end({ code: 8, text: `malformed method name: ${JSON.stringify(this.path)}` })
      return
    }
    if (typeof this.health === 'object') {
      this.end(this.health)
      return
    }
    stream.on('close', () => {
      this.isOver = true
      if (this.outside !== undefined) leave(bridging, this.outside)
    })
    // The members themselves say that they do not know a method.
    const isUnary = this.method !== undefined && !this.isStream
    if (!isUnary && this.health === undefined) this.enter('')
    stream.on('data', (piece: Buffer) => {
      // What follows the one message of a call does not count, and is not kept.
      if (!this.isHearing) return
      this.unframer.add(piece)
      this.takeMessages()
    })
    stream.on('end', () => this.halfClose())
  }

  private get isHearing(): boolean {
    return !this.isOver && (this.isStream || this.outside === undefined)
  }

  private takeMessages(): void {
    while (this.isHearing) {
      const found = this.unframer.next()
      if (found.kind === 'nothing') return
      if (found.kind === 'refused') this.abandon(found)
      else this.take(found.bytes)
    }
  }

  private take(bytes: Buffer): void {
    if (this.method === undefined) {
      this.tellHealth(bytes)
      return
    }
    const line = lineFromWire(this.method, bytes.toString('latin1'))
    if (line === undefined) {
      this.abandon(unreadable(this.isStream))
      return
    }
    if (this.isStream) this.sendOn(line)
    else this.enter(line)
  }

  private tellHealth(request: Buffer): void {
    if (typeof this.health !== 'string' || this.isBegun) return
    const { message, status } = answerHealth(this.health, request)
    if (message !== undefined) this.send(message)
    if (status !== undefined) this.end(status)
  }

  private enter(body: string): void {
    const { bridging, door, stream } = this.options
    bridging.catchUp('new')
    this.outside = enter(bridging, door, {
      isWait: this.isStream,
      asked: {
        method: 'POST',
        path: this.path,
        headers: [CALL_MARK, ...this.metadata()],
        body,
        ...(this.isStream ? { isOpen: true } : {}),
      },
      hear: (event) => this.hear(event),
      reset: () => stream.session?.destroy(),
    })
  }

  private metadata(): readonly (readonly [string, string])[] {
    const { headers } = this.options
    return CALL_METADATA.flatMap((name) => {
      const value = headers[name]
      return value === undefined ? [] : [[name, String(value)] as const]
    })
  }

  private sendOn(body: string | null): void {
    const { bridging } = this.options
    const { outside } = this
    if (outside === undefined || outside.heard === 'all') return
    bridging.catchUp('more')
    bridging.session.act({ kind: 'send', id: outside.id, body })
    bridging.entered(outside)
  }

  private halfClose(): void {
    if (this.isOver) return
    if (this.isStream && this.outside !== undefined) this.sendOn(null)
    else if (this.outside === undefined && !this.isBegun) {
      this.end({ code: 2, text: this.unframer.isWithin ? 'unexpected EOF' : 'EOF' })
    }
  }

  private hear(event: TraceEvent): OutsideRequest['heard'] {
    switch (event.kind) {
      case 'client.head':
        return 'head'
      case 'client.chunk':
        for (const line of this.lines.take(event.body)) this.hearLine(line)
        return 'head'
      case 'client.responded':
        for (const line of this.lines.end()) this.hearLine(line)
        this.end(OK)
        return 'all'
      default:
        this.options.stream.session?.destroy()
        return 'all'
    }
  }

  private hearLine(line: string): void {
    const heard = wireFromLine(this.method, line)
    if (heard.kind === 'failed') this.end(heard)
    else this.send(heard.bytes)
  }

  private send(message: string): void {
    const { stream } = this.options
    if (stream.destroyed) return
    if (!this.isStream) {
      this.single = message
      return
    }
    this.open()
    stream.write(framed(message))
    if (stream.writableLength > MAX_WAITING_BYTES) stream.close(constants.NGHTTP2_CANCEL)
  }

  /** Answers the head, unless that has happened. */
  private open(): void {
    if (this.isBegun) return
    this.isBegun = true
    const head = { ':status': 200, 'content-type': this.options.type }
    this.options.stream.respond(head, { waitForTrailers: true, ...NO_DATE })
  }

  /** Ends a call that the members may still be at. */
  private abandon(status: Failure): void {
    this.end(status)
    if (this.outside !== undefined) leave(this.options.bridging, this.outside)
  }

  private end({ code, text }: Failure): void {
    const { stream, type } = this.options
    if (this.isOver || stream.destroyed) return
    this.isOver = true
    const trailers = { 'grpc-status': String(code), 'grpc-message': headerText(text) }
    const { single } = this
    if (single !== undefined) this.open()
    if (this.isBegun) {
      stream.on('wantTrailers', () => stream.sendTrailers(trailers))
      stream.end(single === undefined ? undefined : framed(single))
    } else {
      const head = { ':status': 200, 'content-type': type, ...trailers }
      stream.respond(head, { endStream: true, ...NO_DATE })
    }
    // What the client still says is read and dropped, so that its half can end.
    stream.resume()
  }
}
