import { constants, type ServerHttp2Session, type ServerHttp2Stream } from 'node:http2'
import type { Socket } from 'node:net'
import { Duplex } from 'node:stream'
import { InFlightMap } from '../../../sim/network/in-flight.ts'

const PREFACE_BYTES = 24
const FRAME_HEADER_BYTES = 9
const FRAME = { data: 0, headers: 1, reset: 3, goAway: 7 } as const
const RESET_PAYLOAD_BYTES = 4
/** The default SETTINGS_MAX_FRAME_SIZE. A header with a greater length is not a valid frame. */
const MAX_FRAME_BYTES = 16_384
/** Node writes a response's trailers within this many event loop turns of its message. */
const TURNS_UNTIL_TRAILERS = 3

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
 * Wraps a socket to make Node's HTTP/2 server behave like etcd's in three respects.
 *
 * The first request may have a whole URL as its `:authority`. The Go client sends that for `etcdctl
 * endpoint status --cluster`, and Node would reset the stream. Also, a protocol error closes the
 * connection immediately and without a GOAWAY frame, whereas Node sends one and sometimes keeps the
 * connection open.
 *
 * Finally, a client may cancel any number of calls. nghttp2 treats a burst of more than 1000
 * RST_STREAM frames as an attack and drops the connection, and Node 20 cannot raise that limit.
 * These frames are therefore removed from the input, and their streams are closed from this side.
 *
 * Source: etcd v3.4.23, clientv3/client.go, dial; grpc-go v1.33.3,
 * internal/transport/http2_server.go, HandleStreams.
 */
export class GrpcConnection extends Duplex {
  /** Number of DATA and HEADERS frames sent. */
  responseFrames = 0
  private readonly socket: Socket
  /**
   * The start of an incoming frame, buffered until enough of the frame has arrived to inspect it.
   */
  private heldInput: Buffer = Buffer.alloc(0)
  /** How many bytes of the HTTP/2 preface or of the current incoming frame have yet to arrive. */
  private inputRemainder = PREFACE_BYTES
  private readonly streams = new InFlightMap<ServerHttp2Stream>()
  /**
   * The ID of the last stream that the client opened, and of the last stream for which Node emitted
   * `stream`.
   */
  private lastOpenedId = 0
  private lastAnnouncedId = 0
  /** The IDs of streams that were cancelled before Node emitted `stream` for them. */
  private readonly cancelledEarly = new Set<number>()

  /**
   * Node writes the three or more frames of a response separately. They are batched into one socket
   * write.
   */
  private outgoing: Buffer[] = []
  /** The number of event loop turns for which frames are collected in `outgoing`. */
  private readonly batchTurns: number
  /** Bytes of the current outgoing frame that have yet to be written. */
  private frameRemainder = 0

  /** @param batchesTrailers Whether a response waits for its trailers, to share a socket write. */
  constructor(socket: Socket, batchesTrailers: boolean) {
    super()
    this.socket = socket
    this.batchTurns = batchesTrailers ? TURNS_UNTIL_TRAILERS : 1
    socket.on('data', (chunk: Buffer) => this.handleInput(chunk))
    // The end of the input closes the connection, as in grpc-go. Passing it on would make Node shut
    // down the output while the session can still write, and such a write fails an assertion in
    // Node that cannot be caught.
    socket.on('end', () => {
      this.flush()
      socket.destroySoon()
    })
    socket.on('close', () => this.destroy())
  }

  /** Tracks the streams of the HTTP/2 session that runs on this connection. */
  attach(session: ServerHttp2Session): void {
    session.on('stream', (stream) => {
      const id = stream.id ?? 0
      this.lastAnnouncedId = id
      this.streams.set(id, stream)
      stream.on('close', () => this.streams.delete(id))
      if (this.cancelledEarly.delete(id)) this.cancelStream(id)
    })
  }

  /** The number of calls in progress. */
  get activeCalls(): number {
    return this.streams.size
  }

  override _read(): void {
    this.socket.resume()
  }

  override _write(chunk: Buffer, _: BufferEncoding, done: (error?: Error | null) => void): void {
    const end = this.scanOutgoing(chunk)
    if (this.outgoing.length === 0) this.flushAfter(this.batchTurns)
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

  private flushAfter(turns: number): void {
    if (turns === 0) this.flush()
    else setImmediate(() => this.flushAfter(turns - 1))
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
    const bytes = this.heldInput.length === 0 ? chunk : Buffer.concat([this.heldInput, chunk])
    let from = 0
    let at = this.inputRemainder
    while (at + FRAME_HEADER_BYTES <= bytes.length) {
      const length = bytes.readUIntBE(at, 3)
      const kind = bytes[at + 3]
      const id = bytes.readUInt32BE(at + 5) & 0x7fff_ffff
      const next = at + FRAME_HEADER_BYTES + length
      const isReset = kind === FRAME.reset && length === RESET_PAYLOAD_BYTES && id !== 0
      const isFirstRequest =
        kind === FRAME.headers && this.lastOpenedId === 0 && length <= MAX_FRAME_BYTES
      if ((isReset || isFirstRequest) && next > bytes.length) break
      if (isFirstRequest) patchAuthority(bytes.subarray(at, next))
      if (kind === FRAME.headers) this.lastOpenedId = Math.max(this.lastOpenedId, id)
      else if (isReset) {
        this.forward(bytes.subarray(from, at))
        this.cancelStream(id)
        from = next
      }
      at = next
    }
    this.heldInput = bytes.subarray(at)
    this.inputRemainder = Math.max(0, at - bytes.length)
    this.forward(bytes.subarray(from, at))
  }

  private forward(bytes: Buffer): void {
    if (bytes.length > 0 && !this.push(bytes)) this.socket.pause()
  }

  private cancelStream(id: number): void {
    if (id <= this.lastAnnouncedId) this.streams.get(id)?.close(constants.NGHTTP2_CANCEL)
    else if (id <= this.lastOpenedId) this.cancelledEarly.add(id)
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
