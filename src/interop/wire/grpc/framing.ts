import { formatHexByte } from '../../../base/text/bytes.ts'
import { encodeUtf8 } from '../../../base/text/utf8.ts'

/** The prefix of a gRPC message: a one-byte compressed flag and a four-byte length. */
const PREFIX_BYTES = 5

/** Every member accepts a message of this size, whatever its `--max-request-bytes`. */
const ALWAYS_ACCEPTED_BYTES = 512 * 1024

export type FrameResult =
  | { readonly kind: 'message'; readonly bytes: Buffer }
  | { readonly kind: 'error'; readonly code: number; readonly text: string }
  | { readonly kind: 'incomplete' }

/**
 * Splits the byte stream of a call into length-prefixed messages.
 * Source: grpc-go v1.33.3, rpc_util.go, recvMsg and checkRecvPayload.
 */
export class GrpcFrameDecoder {
  private chunks: Buffer[] = []
  private size = 0
  private readonly getMaxBytes: () => number
  private readonly encoding: string | undefined

  /**
   * @param encoding The call's `grpc-encoding` header.
   * @param getMaxBytes Returns the size limit of a message. Called only for messages larger than
   *   `ALWAYS_ACCEPTED_BYTES`.
   */
  constructor(encoding: string | undefined, getMaxBytes = () => Number.POSITIVE_INFINITY) {
    this.getMaxBytes = getMaxBytes
    this.encoding = encoding
  }

  /** True if part of a message is buffered. */
  get hasPartialMessage(): boolean {
    return this.size > 0
  }

  add(chunk: Buffer): void {
    this.chunks.push(chunk)
    this.size += chunk.length
  }

  /** Returns the next message. An error consumes no input, so later calls return it again. */
  next(): FrameResult {
    if (this.size < PREFIX_BYTES) return { kind: 'incomplete' }
    const head = this.peek(PREFIX_BYTES)
    const length = head.readUInt32BE(1)
    const maxBytes = length > ALWAYS_ACCEPTED_BYTES ? this.getMaxBytes() : ALWAYS_ACCEPTED_BYTES
    if (length > maxBytes)
      return frameError(8, `grpc: received message larger than max (${length} vs. ${maxBytes})`)
    const end = PREFIX_BYTES + length
    if (this.size < end) return { kind: 'incomplete' }
    if (head[0] !== 0) return this.compressionError()
    const buffer = this.peek(end)
    this.chunks = buffer.length === end ? [] : [buffer.subarray(end)]
    this.size -= end
    return { kind: 'message', bytes: buffer.subarray(PREFIX_BYTES, end) }
  }

  /** Returns the first chunk, after merging all chunks if it is shorter than `length`. */
  private peek(length: number): Buffer {
    const [first = Buffer.alloc(0)] = this.chunks
    if (first.length >= length) return first
    const all = Buffer.concat(this.chunks)
    this.chunks = [all]
    return all
  }

  private compressionError(): FrameResult {
    const { encoding = 'identity' } = this
    return encoding === 'identity'
      ? frameError(13, 'grpc: compressed flag set with identity or empty encoding')
      : frameError(12, `grpc: Decompressor is not installed for grpc-encoding "${encoding}"`)
  }
}

const frameError = (code: number, text: string): FrameResult => ({ kind: 'error', code, text })

/** Joins messages, each with its gRPC prefix. */
export function encodeGrpcFrames(messages: readonly Uint8Array[]): Buffer {
  const frames = Buffer.allocUnsafe(
    messages.reduce((size, { length }) => size + PREFIX_BYTES + length, 0),
  )
  let at = 0
  for (const message of messages) {
    frames[at] = 0
    frames.writeUInt32BE(message.length, at + 1)
    frames.set(message, at + PREFIX_BYTES)
    at += PREFIX_BYTES + message.length
  }
  return frames
}

/**
 * Percent-encodes a `grpc-message` header. Only non-printable bytes and "%" are encoded, because
 * clients match errors by their text and some do not decode it fully.
 * Source: grpc-go v1.33.3, internal/transport/http_util.go, encodeGrpcMessage.
 */
export function encodeGrpcMessage(text: string): string {
  return encodeUtf8(text).replace(/[^ -$&-~]/g, (byte) => `%${formatHexByte(byte).toUpperCase()}`)
}
