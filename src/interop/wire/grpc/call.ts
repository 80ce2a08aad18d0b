// Serves gRPC to real clients on top of Node's HTTP/2 server.
//
// framing.ts splits each call's stream into messages, which protobuf.ts decodes for the upstream,
// and responses go the opposite way. health.ts implements the gRPC health service. connection.ts
// and pings.ts reproduce the connection-level behaviour of grpc-go v1.33.3, which etcd uses.

import { constants, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2'
import type { RpcStatus } from '../../../etcd/api/errors.ts'
import { parseGrpcTimeout } from '../../../etcd/api/grpc-timeout.ts'
import { METHODS, type MethodName } from '../../../etcd/api/methods.ts'
import { GRPC_MARKER_HEADER, GRPC_METADATA_KEYS } from '../../../etcd/client/v3-call.ts'
import type { GrpcBody, Headers } from '../../../sim/network/http.ts'
import type { TraceEvent } from '../../../world/trace-record.ts'
import { Backpressure } from '../backpressure.ts'
import type { Exchange, ResponseProgress, Upstream } from '../upstream.ts'
import { encodeGrpcFrames, encodeGrpcMessage, GrpcFrameDecoder } from './framing.ts'
import {
  type HealthMethod,
  handleHealthRequest,
  parseHealthMethod,
  unmarshalError,
} from './health.ts'
import { decodeMessage, encodeMessage } from './protobuf.ts'

const GRPC_TYPE = /^application\/grpc(?:$|[+;])/

/** Node supports this option, but its type definitions omit it. */
const NO_DATE = { sendDate: false }

/** The events of a stream that a `ServerCall` listens to. */
const CALL_EVENTS = ['data', 'end', 'wantTrailers', 'close'] as const

const ignoreError = (): void => {}

const OK: RpcStatus = { code: 0, text: '' }

/**
 * Handles one gRPC call: forwards its messages to the simulation and returns the responses.
 * Source: grpc-go v1.33.3, internal/transport/http2_server.go, operateHeaders; server.go,
 * handleStream.
 */
export function handleGrpcCall(
  upstream: Upstream,
  stream: ServerHttp2Stream,
  headers: IncomingHttpHeaders,
): void {
  stream.on('error', ignoreError)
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
  /**
   * Messages not yet written. Each write is expensive, so a stream's messages are batched, and a
   * unary response is sent together with the end of the call.
   */
  private readonly output: Uint8Array[] = []
  private readonly backpressure = new Backpressure()
  private headersSent = false
  private isEnded = false

  constructor(options: CallOptions) {
    const { headers, upstream } = options
    this.options = options
    this.path = String(headers[':path'] ?? '')
    const name = this.path.slice(1)
    this.method = Object.hasOwn(METHODS, name) ? (name as MethodName) : undefined
    this.health = parseHealthMethod(this.path)
    const isStream = this.method !== undefined && METHODS[this.method][2] === 'stream'
    this.isStream = isStream || this.health === 'Watch'
    this.unframer = new GrpcFrameDecoder(headers['grpc-encoding']?.toString(), () =>
      upstream.maxMessageBytes(),
    )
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
      // Node's session keeps a closed stream reachable until the next major garbage collection, and
      // these listeners would keep the whole call alive with it.
      for (const name of CALL_EVENTS) stream.removeAllListeners(name)
    })
    // An unknown method is forwarded too, so that the simulated member produces the error.
    const isUnary = this.method !== undefined && !this.isStream
    if (!isUnary && this.health === undefined) this.submit({ kind: 'grpc', messages: [] })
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

  private get hasResponse(): boolean {
    return this.headersSent || this.output.length > 0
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
    const message = decodeMessage(METHODS[this.method][0], bytes)
    if (message === undefined) this.abort(unmarshalError(this.isStream))
    else if (this.isStream) this.exchange?.send({ kind: 'grpc', messages: [message] })
    else this.submit({ kind: 'grpc', messages: [message] })
  }

  private respondToHealthRequest(request: Buffer): void {
    if (typeof this.health !== 'string' || this.hasResponse) return
    const { message, status } = handleHealthRequest(this.health, request)
    if (message !== undefined) this.send(message)
    if (status !== undefined) this.end(status)
  }

  private submit(body: GrpcBody): void {
    const { upstream, stream, headers } = this.options
    this.exchange = upstream.submit({
      isWatch: this.isStream,
      userAgent: headers['user-agent'],
      request: {
        method: 'POST',
        path: this.path,
        headers: toSimulatedHeaders(headers),
        body,
        ...(this.isStream ? { isOpen: true } : {}),
      },
      onEvent: (event) => this.handleEvent(event),
      reset: () => stream.session?.destroy(),
    })
  }

  private halfClose(): void {
    if (this.isEnded) return
    if (this.isStream && this.exchange !== undefined) this.exchange.send(null)
    else if (this.exchange === undefined && !this.hasResponse) {
      this.end({ code: 2, text: this.unframer.hasPartialMessage ? 'unexpected EOF' : 'EOF' })
    }
  }

  private handleEvent(event: TraceEvent): ResponseProgress {
    switch (event.kind) {
      case 'client.head':
        return 'head'
      case 'client.chunk':
        this.handleResponse(event.grpc)
        return 'head'
      case 'client.responded':
        this.end(OK)
        return 'all'
      default:
        this.options.stream.session?.destroy()
        return 'all'
    }
  }

  private handleResponse(body: GrpcBody | undefined): void {
    const { method } = this
    if (body === undefined) throw new Error('The server does not speak gRPC.')
    if (method !== undefined)
      for (const message of body.messages) this.send(encodeMessage(METHODS[method][1], message))
    if (body.error !== undefined) this.end(body.error)
  }

  private send(message: Uint8Array): void {
    if (this.output.push(message) === 1 && this.isStream) queueMicrotask(() => this.flush())
  }

  private flush(): void {
    const { stream } = this.options
    if (this.isEnded || !stream.writable) return
    this.sendHeaders()
    stream.write(encodeGrpcFrames(this.output.splice(0)))
    if (this.exchange === undefined || stream.isPaused()) return
    // Stop reading while the client is slow, because more requests would only cause more responses.
    if (this.backpressure.check(stream, this.exchange))
      stream.pause().once('drain', () => stream.resume())
  }

  /** Sends the response headers if they have not been sent yet. */
  private sendHeaders(): void {
    if (this.headersSent) return
    this.headersSent = true
    const head = { ':status': 200, 'content-type': this.options.type }
    this.options.stream.respond(head, { endStream: false, waitForTrailers: true, ...NO_DATE })
  }

  /** Ends the call with an error and cancels it in the simulation. */
  private abort(status: RpcStatus): void {
    this.end(status)
    this.exchange?.cancel()
  }

  private end({ code, text }: RpcStatus): void {
    const { stream, type } = this.options
    if (this.isEnded || stream.destroyed || stream.closed) return
    this.isEnded = true
    const trailers = { 'grpc-status': String(code), 'grpc-message': encodeGrpcMessage(text) }
    const hasOutput = this.output.length > 0
    if (hasOutput) this.sendHeaders()
    if (this.headersSent) {
      stream.on('wantTrailers', () => {
        stream.sendTrailers(trailers)
        closeAfterTrailers(stream)
      })
      stream.end(hasOutput ? encodeGrpcFrames(this.output) : undefined)
    } else {
      const head = { ':status': 200, 'content-type': type, ...trailers }
      stream.respond(head, { endStream: true, ...NO_DATE })
      closeAfterTrailers(stream)
    }
    // Discard further input, so that the client's side of the stream can close.
    stream.resume()
  }
}

/** Shared by all calls without metadata, so that the trace stores it once. */
const NO_METADATA: Headers = [GRPC_MARKER_HEADER]

/** Returns the headers of the simulated request: the metadata that etcd reads. */
function toSimulatedHeaders(received: IncomingHttpHeaders): Headers {
  let headers = NO_METADATA
  for (const name of GRPC_METADATA_KEYS) {
    const value = received[name]
    if (value !== undefined) headers = [...headers, [name, String(value)]]
  }
  return headers
}

/**
 * Ends a stream on which the client is still sending. Node submits trailers in an immediate, and the
 * reset must follow them.
 * Source: grpc-go v1.33.3, internal/transport/http2_server.go, WriteStatus.
 */
function closeAfterTrailers(stream: ServerHttp2Stream): void {
  if (stream.readableEnded) return
  setImmediate(() => {
    if (stream.state.remoteClose === 0) stream.close(constants.NGHTTP2_NO_ERROR)
  })
}
