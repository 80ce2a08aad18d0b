// Serves gRPC to real clients on top of Node's HTTP/2 server.
//
// Simulated members exchange JSON lines, so each call is translated here: framing.ts splits the
// stream into protobuf messages, which are converted to JSON and submitted to the upstream,
// and responses go the opposite way. health.ts answers the gRPC health service. connection.ts and
// pings.ts reproduce the connection-level behaviour of the upstream counterpart, grpc-go v1.33.3.

import { constants, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2'
import type { RpcStatus } from '../../../etcd/api/errors.ts'
import { parseGrpcTimeout } from '../../../etcd/api/grpc-timeout.ts'
import { METHODS, type MethodName } from '../../../etcd/api/methods.ts'
import { lineFromWire, wireFromLine } from '../../../etcd/api/protobuf.ts'
import {
  GRPC_MARKER_HEADER,
  GRPC_METADATA_KEYS,
  LineSplitter,
} from '../../../etcd/client/v3-call.ts'
import type { TraceEvent } from '../../../world/runtime/trace-record.ts'
import type { Exchange, Received, Upstream } from '../upstream.ts'
import { encodeGrpcFrame, encodeGrpcMessage, GrpcFrameDecoder } from './framing.ts'
import {
  type HealthMethod,
  handleHealthRequest,
  parseHealthMethod,
  unmarshalError,
} from './health.ts'

/** A call is cancelled when this much output is buffered for it, since a stream may never end. */
const MAX_BUFFERED_BYTES = 64 * 1024 * 1024
const GRPC_TYPE = /^application\/grpc(?:$|[+;])/

/** Node supports this option, but its type definitions omit it. */
const NO_DATE = { sendDate: false }

const OK: RpcStatus = { code: 0, text: '' }

/**
 * Handles one gRPC call: forwards its messages to the simulation as JSON lines and returns the
 * responses as protobuf.
 * Source: grpc-go v1.33.3, internal/transport/http2_server.go, operateHeaders; server.go,
 * handleStream.
 */
export function handleGrpcCall(
  upstream: Upstream,
  stream: ServerHttp2Stream,
  headers: IncomingHttpHeaders,
): void {
  stream.on('error', () => {})
  const type = headers['content-type'] ?? ''
  const timeout = headers['grpc-timeout']
  const isTimeoutValid = timeout === undefined || parseGrpcTimeout(String(timeout)) !== undefined
  if (!GRPC_TYPE.test(type) || !isTimeoutValid) {
    stream.close(constants.NGHTTP2_PROTOCOL_ERROR)
    return
  }
  new ServerCall({ upstream, stream, headers, type }).start()
}

interface CallOptions {
  readonly upstream: Upstream
  readonly stream: ServerHttp2Stream
  readonly headers: IncomingHttpHeaders
  readonly type: string
}

class ServerCall {
  private readonly options: CallOptions
  private readonly path: string
  /** Undefined for an unknown method. */
  private readonly method: MethodName | undefined
  private readonly health: HealthMethod | RpcStatus | undefined
  private readonly isStream: boolean
  private readonly unframer: GrpcFrameDecoder
  private exchange: Exchange | undefined
  private readonly lines = new LineSplitter()
  /**
   * The response of a unary call. It is sent together with the end of the stream, which halves the
   * work.
   */
  private unaryResponse: string | undefined
  private headersSent = false
  private isEnded = false

  constructor(options: CallOptions) {
    const { headers } = options
    this.options = options
    this.path = String(headers[':path'] ?? '')
    const name = this.path.slice(1)
    this.method = Object.hasOwn(METHODS, name) ? (name as MethodName) : undefined
    this.health = parseHealthMethod(this.path)
    const isStream = this.method !== undefined && METHODS[this.method][2] === 'stream'
    this.isStream = isStream || this.health === 'Watch'
    this.unframer = new GrpcFrameDecoder(headers['grpc-encoding']?.toString())
  }

  start(): void {
    const { stream } = this.options
    if (!/^\/.*\//.test(this.path)) {
      this.end({ code: 8, text: `malformed method name: ${JSON.stringify(this.path)}` })
      return
    }
    if (typeof this.health === 'object') {
      this.end(this.health)
      return
    }
    stream.on('close', () => {
      this.isEnded = true
      this.exchange?.cancel()
    })
    // An unknown method is forwarded too, so that the simulated member produces the error.
    const isUnary = this.method !== undefined && !this.isStream
    if (!isUnary && this.health === undefined) this.submit('')
    stream.on('data', (chunk: Buffer) => {
      // Discard data after the single message of a unary call.
      if (!this.acceptsInput) return
      this.unframer.add(chunk)
      this.readMessages()
    })
    stream.on('end', () => this.halfClose())
  }

  private get acceptsInput(): boolean {
    return !this.isEnded && (this.isStream || this.exchange === undefined)
  }

  private readMessages(): void {
    while (this.acceptsInput) {
      const result = this.unframer.next()
      if (result.kind === 'incomplete') return
      if (result.kind === 'error') this.abort(result)
      else this.handleMessage(result.bytes)
    }
  }

  private handleMessage(bytes: Buffer): void {
    if (this.method === undefined) {
      this.respondToHealthRequest(bytes)
      return
    }
    const line = lineFromWire(this.method, bytes.toString('latin1'))
    if (line === undefined) {
      this.abort(unmarshalError(this.isStream))
      return
    }
    if (this.isStream) this.exchange?.send(line)
    else this.submit(line)
  }

  private respondToHealthRequest(request: Buffer): void {
    if (typeof this.health !== 'string' || this.headersSent) return
    const { message, status } = handleHealthRequest(this.health, request)
    if (message !== undefined) this.send(message)
    if (status !== undefined) this.end(status)
  }

  private submit(body: string): void {
    const { upstream, stream } = this.options
    this.exchange = upstream.submit({
      isWatch: this.isStream,
      request: {
        method: 'POST',
        path: this.path,
        headers: [GRPC_MARKER_HEADER, ...this.metadata()],
        body,
        ...(this.isStream ? { isOpen: true } : {}),
      },
      onEvent: (event) => this.handleEvent(event),
      reset: () => stream.session?.destroy(),
    })
  }

  private metadata(): readonly (readonly [string, string])[] {
    const { headers } = this.options
    return GRPC_METADATA_KEYS.flatMap((name) => {
      const value = headers[name]
      return value === undefined ? [] : [[name, String(value)] as const]
    })
  }

  private halfClose(): void {
    if (this.isEnded) return
    if (this.isStream && this.exchange !== undefined) this.exchange.send(null)
    else if (this.exchange === undefined && !this.headersSent) {
      this.end({ code: 2, text: this.unframer.hasPartialMessage ? 'unexpected EOF' : 'EOF' })
    }
  }

  private handleEvent(event: TraceEvent): Received {
    switch (event.kind) {
      case 'client.head':
        return 'head'
      case 'client.chunk':
        for (const line of this.lines.take(event.body)) this.handleLine(line)
        return 'head'
      case 'client.responded':
        for (const line of this.lines.end()) this.handleLine(line)
        this.end(OK)
        return 'all'
      default:
        this.options.stream.session?.destroy()
        return 'all'
    }
  }

  private handleLine(line: string): void {
    const decoded = wireFromLine(this.method, line)
    if (decoded.kind === 'failed') this.end(decoded)
    else this.send(decoded.bytes)
  }

  private send(message: string): void {
    const { stream } = this.options
    if (stream.destroyed) return
    if (!this.isStream) {
      this.unaryResponse = message
      return
    }
    this.sendHeaders()
    stream.write(encodeGrpcFrame(message))
    if (stream.writableLength > MAX_BUFFERED_BYTES) stream.close(constants.NGHTTP2_CANCEL)
  }

  /** Sends the response headers if they have not been sent yet. */
  private sendHeaders(): void {
    if (this.headersSent) return
    this.headersSent = true
    const head = { ':status': 200, 'content-type': this.options.type }
    this.options.stream.respond(head, { waitForTrailers: true, ...NO_DATE })
  }

  /** Ends the call with an error and cancels it in the simulation. */
  private abort(status: RpcStatus): void {
    this.end(status)
    this.exchange?.cancel()
  }

  private end({ code, text }: RpcStatus): void {
    const { stream, type } = this.options
    if (this.isEnded || stream.destroyed) return
    this.isEnded = true
    const trailers = { 'grpc-status': String(code), 'grpc-message': encodeGrpcMessage(text) }
    const { unaryResponse } = this
    if (unaryResponse !== undefined) this.sendHeaders()
    if (this.headersSent) {
      stream.on('wantTrailers', () => stream.sendTrailers(trailers))
      stream.end(unaryResponse === undefined ? undefined : encodeGrpcFrame(unaryResponse))
    } else {
      const head = { ':status': 200, 'content-type': type, ...trailers }
      stream.respond(head, { endStream: true, ...NO_DATE })
    }
    // Discard further input, so that the client's side of the stream can close.
    stream.resume()
  }
}
