import type { ClientHttp2Session, ClientHttp2Stream } from 'node:http2'
import {
  METHODS,
  type MethodName,
  type RequestOf,
  type ResponseOf,
} from '../../src/etcd/api/methods.ts'
import type { MessageInit } from '../../src/etcd/api/schema.ts'
import { encodeGrpcFrames } from '../../src/interop/wire/grpc/framing.ts'
import { decodeMessage, encodeMessage } from '../../src/interop/wire/grpc/protobuf.ts'

/** A request message, or its encoding. */
type Request<M extends MethodName> = MessageInit<RequestOf<M>> | Uint8Array

/** A gRPC call over a real connection, with the response received so far. */
export class GrpcCall<M extends MethodName> {
  readonly stream: ClientHttp2Stream
  readonly messages: MessageInit<ResponseOf<M>>[] = []
  /** The `grpc-status`, or empty if the call has not ended with one. */
  status = ''
  /** The `grpc-message`, or the error of the stream. */
  text = ''
  readonly ended: Promise<this>
  private readonly method: M
  private input = Buffer.alloc(0)

  /** @param headers Additional headers, or replacements for the usual ones. */
  constructor(
    session: ClientHttp2Session,
    method: M,
    headers: Readonly<Record<string, string>> = {},
  ) {
    this.method = method
    const type = { 'content-type': 'application/grpc', te: 'trailers' }
    this.stream = session.request({ ':method': 'POST', ':path': `/${method}`, ...type, ...headers })
    const recordStatus = (trailers: Readonly<Record<string, unknown>>): void => {
      this.status = String(trailers['grpc-status'] ?? this.status)
      this.text = String(trailers['grpc-message'] ?? this.text)
    }
    this.stream.on('response', recordStatus).on('trailers', recordStatus)
    this.stream.on('error', (error) => recordStatus({ 'grpc-message': error.message }))
    this.stream.on('data', (chunk: Buffer) => this.receive(chunk))
    this.ended = new Promise((resolve) => this.stream.on('close', () => resolve(this)))
  }

  send(request: Request<M>): this {
    this.stream.write(this.toFrame(request))
    return this
  }

  /** Sends a last message and waits for the end of the call. */
  finish(request: Request<M>): Promise<this> {
    this.stream.end(this.toFrame(request))
    return this.ended
  }

  /** Waits until a condition holds. Throws if the call ends first. */
  async until(isMet: () => boolean): Promise<void> {
    while (!isMet()) {
      if (this.stream.destroyed) throw new Error(`The call ended: ${this.status} ${this.text}`)
      await new Promise<void>((resolve) => {
        const wake = (): void => {
          this.stream.off('data', wake).off('close', wake)
          resolve()
        }
        this.stream.on('data', wake).on('close', wake)
      })
    }
  }

  private toFrame(request: Request<M>): Buffer {
    const name: RequestOf<M> = METHODS[this.method][0]
    return encodeGrpcFrames([
      request instanceof Uint8Array ? request : encodeMessage(name, request),
    ])
  }

  private receive(chunk: Buffer): void {
    const name: ResponseOf<M> = METHODS[this.method][1]
    this.input = Buffer.concat([this.input, chunk])
    while (this.input.length >= 5 && this.input.length >= 5 + this.input.readUInt32BE(1)) {
      const end = 5 + this.input.readUInt32BE(1)
      const message = decodeMessage(name, this.input.subarray(5, end))
      if (message === undefined) throw new Error(`Received a malformed ${name}.`)
      this.messages.push(message)
      this.input = this.input.subarray(end)
    }
  }
}
