import http2, { type ClientHttp2Session, type IncomingHttpHeaders } from 'node:http2'
import type { RpcStatus } from '../../etcd/api/errors.ts'
import { encodeGrpcFrames, GrpcFrameDecoder } from '../wire/grpc/framing.ts'

/** Receives the response of a call. Each message is encoded as protobuf. */
export interface RpcHandler {
  message(bytes: Buffer): void
  /**
   * Reports the status of the call; code 0 means success. May be called again with a secondary
   * error that the first one caused.
   */
  end(status: RpcStatus): void
}

const UNAVAILABLE = 14

/**
 * A minimal gRPC client with one connection to one server. It reconnects if the connection has
 * closed.
 */
export class GrpcClient {
  private readonly url: string
  private session: ClientHttp2Session | undefined
  private openCalls = 0

  constructor(url: string) {
    this.url = url
  }

  /**
   * Starts a call with one request message. Returns a function that cancels it.
   * @param isOpen Whether to leave the request stream open.
   */
  call(
    {
      path,
      message,
      metadata,
      isOpen,
    }: { path: string; message: Uint8Array; metadata: object; isOpen: boolean },
    handler: RpcHandler,
  ): () => void {
    const session = this.connect()
    const stream = session.request({
      ':method': 'POST',
      ':path': path,
      'content-type': 'application/grpc',
      ...metadata,
    })
    const decoder = new GrpcFrameDecoder(undefined)
    let status: RpcStatus | undefined
    const readStatus = ({
      'grpc-status': code,
      'grpc-message': text = '',
    }: IncomingHttpHeaders) => {
      if (code !== undefined)
        status = { code: Number(code), text: decodeURIComponent(String(text)) }
    }
    stream.on('response', readStatus).on('trailers', readStatus)
    stream.on('data', (chunk: Buffer) => {
      decoder.add(chunk)
      for (let next = decoder.next(); next.kind === 'message'; next = decoder.next()) {
        handler.message(next.bytes)
      }
    })
    stream.on('error', ({ cause, message: text }: Error) =>
      handler.end({ code: UNAVAILABLE, text: cause instanceof Error ? cause.message : text }),
    )
    stream.on('end', () => status && handler.end(status))
    stream.on('close', () => {
      handler.end(status ?? { code: UNAVAILABLE, text: 'connection closed' })
      this.openCalls -= 1
      if (this.openCalls === 0) this.session?.unref()
    })
    this.openCalls += 1
    session.ref()
    stream.write(encodeGrpcFrames([message]))
    if (!isOpen) stream.end()
    return () => stream.close(http2.constants.NGHTTP2_CANCEL)
  }

  private connect(): ClientHttp2Session {
    if (this.session === undefined || this.session.closed || this.session.destroyed) {
      // Ignore session errors, because each of the session's streams reports the same error.
      // Any certificate is valid in the simulation.
      this.session = http2.connect(this.url, { cert: 'operator' }).on('error', () => undefined)
    }
    return this.session
  }
}
