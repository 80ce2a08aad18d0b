import { constants } from 'node:http2'
import type { Socket } from 'node:net'
import { Duplex } from 'node:stream'

const PREFACE_BYTES = 24
const FRAME_HEADER_BYTES = 9
const FRAME = { data: 0, headers: 1, goAway: 7 } as const
/** The default SETTINGS_MAX_FRAME_SIZE. A header with a greater length is not a valid frame. */
const MAX_FRAME_BYTES = 16_384

/**
 * HPACK bytes for an `:authority` that starts with "http://", as Go clients encode it: a literal
 * field, its length, then 41 bits of Huffman code. "http:.." has a code of the same length, so it
 * can be patched in place.
 */
const LITERAL_AUTHORITY = 0x41
const WITH_SLASHES = Buffer.from([0x9d, 0x29, 0xae, 0xe3, 0x0c])
const WITH_DOTS = Buffer.from([0x9d, 0x29, 0xae, 0xe2, 0xeb])
const LAST_BIT = 0x80

/**
 * Wraps a socket to make Node's HTTP/2 server behave like etcd's in two respects.
 *
 * The first request may have a whole URL as its `:authority`. The Go client sends that for `etcdctl
 * endpoint status --cluster`, and Node would reset the stream. Also, a protocol error closes the
 * connection immediately and without a GOAWAY frame, whereas Node sends one and sometimes keeps the
 * connection open.
 *
 * Source: etcd v3.4.23, clientv3/client.go, dial; grpc-go v1.33.3,
 * internal/transport/http2_server.go, HandleStreams.
 */
export class GrpcConnection extends Duplex {
  /** Number of DATA and HEADERS frames sent. */
  responseFrames = 0
  private readonly socket: Socket
  /** Input buffered while waiting for the first HEADERS frame. Undefined afterwards. */
  private initialInput: Buffer | undefined = Buffer.alloc(0)

  /**
   * Node writes the three or more frames of a response separately. They are batched into one socket
   * write.
   */
  private outgoing: Buffer[] = []
  /** Bytes of the current outgoing frame that have yet to be written. */
  private frameRemainder = 0

  constructor(socket: Socket) {
    super()
    this.socket = socket
    socket.on('data', (chunk: Buffer) => this.handleInput(chunk))
    socket.on('end', () => this.push(null))
    socket.on('close', () => this.destroy())
  }

  override _read(): void {
    this.socket.resume()
  }

  override _write(chunk: Buffer, _: BufferEncoding, done: (error?: Error | null) => void): void {
    const end = this.scanOutgoing(chunk)
    if (this.outgoing.length === 0) setImmediate(() => this.flush())
    this.outgoing.push(end === undefined ? chunk : chunk.subarray(0, end))
    if (end !== undefined) {
      this.flush()
      this.socket.destroySoon()
    }
    if (this.socket.writableNeedDrain) this.socket.once('drain', done)
    else done()
  }

  override _final(done: () => void): void {
    this.flush()
    this.socket.end(done)
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.socket.destroy()
    done(error)
  }

  private flush(): void {
    const { outgoing, socket } = this
    this.outgoing = []
    if (outgoing.length > 0 && socket.writable) socket.write(Buffer.concat(outgoing))
  }

  /**
   * Scans outgoing frames. Returns the offset at which to close the connection, if they include a
   * GOAWAY with an error.
   */
  private scanOutgoing(chunk: Buffer): number | undefined {
    let at = this.frameRemainder
    while (at + FRAME_HEADER_BYTES <= chunk.length) {
      const kind = chunk[at + 3]
      const next = at + FRAME_HEADER_BYTES + chunk.readUIntBE(at, 3)
      if (kind === FRAME.data || kind === FRAME.headers) this.responseFrames += 1
      else if (kind === FRAME.goAway && next <= chunk.length) {
        // The error code follows the last stream ID.
        const errorCode = chunk.readUInt32BE(at + FRAME_HEADER_BYTES + 4)
        if (errorCode === constants.NGHTTP2_ENHANCE_YOUR_CALM) return next
        if (errorCode !== constants.NGHTTP2_NO_ERROR) return at
      }
      at = next
    }
    this.frameRemainder = Math.max(0, at - chunk.length)
    return undefined
  }

  private handleInput(chunk: Buffer): void {
    const hasCapacity =
      this.initialInput === undefined
        ? this.push(chunk)
        : this.handleInitialInput(this.initialInput, chunk)
    if (!hasCapacity) this.socket.pause()
  }

  /** Forwards only complete frames until the first HEADERS frame, which it patches. */
  private handleInitialInput(buffered: Buffer, chunk: Buffer): boolean {
    const bytes = buffered.length === 0 ? chunk : Buffer.concat([buffered, chunk])
    let end = bytes.toString('latin1', 0, 3) === 'PRI' ? PREFACE_BYTES : 0
    while (bytes.length >= end + FRAME_HEADER_BYTES) {
      const length = bytes.readUIntBE(end, 3)
      const next = end + FRAME_HEADER_BYTES + length
      const isRequest = bytes[end + 3] === FRAME.headers && bytes.length >= next
      if (isRequest || length > MAX_FRAME_BYTES) {
        if (isRequest) patchAuthority(bytes.subarray(end, next))
        this.initialInput = undefined
        return this.push(bytes)
      }
      if (bytes.length < next) break
      end = next
    }
    const completeBytes = Math.min(end, bytes.length)
    this.initialInput = bytes.subarray(completeBytes)
    return completeBytes === 0 || this.push(bytes.subarray(0, completeBytes))
  }
}

function patchAuthority(frame: Buffer): void {
  const at = frame.indexOf(WITH_SLASHES)
  const isInBounds = at >= FRAME_HEADER_BYTES + 2 && at + WITH_SLASHES.length < frame.length
  if (!isInBounds || frame[at - 2] !== LITERAL_AUTHORITY) return
  const last = at + WITH_SLASHES.length
  WITH_DOTS.copy(frame, at)
  frame[last] = (frame[last] ?? 0) | LAST_BIT
}
