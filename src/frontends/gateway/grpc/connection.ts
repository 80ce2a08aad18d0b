import { constants } from 'node:http2'
import type { Socket } from 'node:net'
import { Duplex } from 'node:stream'

const PREFACE_BYTES = 24
const FRAME_HEAD_BYTES = 9
const FRAME = { data: 0, headers: 1, goAway: 7 } as const
/** Nobody was allowed to send longer ones: what says that it is longer is no frame. */
const MAX_FRAME_BYTES = 16_384

/**
 * `:authority` as Go's clients write it, Huffman-coded: a literal, its length, and then "http://" in 41 bits. With two
 * dots in place of the slashes it is as long.
 */
const LITERAL_AUTHORITY = 0x41
const WITH_SLASHES = Buffer.from([0x9d, 0x29, 0xae, 0xe3, 0x0c])
const WITH_DOTS = Buffer.from([0x9d, 0x29, 0xae, 0xe2, 0xeb])
const LAST_BIT = 0x80

/**
 * A connection of HTTP/2 as etcd has it, in two things that Node does otherwise.
 *
 * The first request may name a whole URL as its `:authority`. Go's client sends that with `etcdctl endpoint status
 * --cluster`, and Node ends such a stream before anybody hears of it. And who breaks the rules of HTTP/2 is left at once,
 * without a word: Node says why, and some such connections it keeps.
 *
 * Source: etcd v3.4.23, clientv3/client.go, dial; grpc-go v1.33.3, internal/transport/http2_server.go, HandleStreams.
 */
export class GrpcConnection extends Duplex {
  /** Frames of answers that have left. */
  answers = 0
  private readonly socket: Socket
  /** Bytes up to the first request; undefined behind it. */
  private start: Buffer | undefined = Buffer.alloc(0)

  /** An answer is three frames or more, each handed over by itself: they leave together. */
  private outgoing: Buffer[] = []
  /** So much of what comes next belongs to the last frame. */
  private within = 0

  constructor(socket: Socket) {
    super()
    this.socket = socket
    socket.on('data', (chunk: Buffer) => this.pass(chunk))
    socket.on('end', () => this.push(null))
    socket.on('close', () => this.destroy())
  }

  override _read(): void {
    this.socket.resume()
  }

  override _write(chunk: Buffer, _: BufferEncoding, done: (error?: Error | null) => void): void {
    const end = this.endIn(chunk)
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

  /** Goes over the frames that leave; gives the place where the connection ends, if it does. */
  private endIn(chunk: Buffer): number | undefined {
    let at = this.within
    while (at + FRAME_HEAD_BYTES <= chunk.length) {
      const kind = chunk[at + 3]
      const next = at + FRAME_HEAD_BYTES + chunk.readUIntBE(at, 3)
      if (kind === FRAME.data || kind === FRAME.headers) this.answers += 1
      else if (kind === FRAME.goAway && next <= chunk.length) {
        // Behind the last stream's number.
        const why = chunk.readUInt32BE(at + FRAME_HEAD_BYTES + 4)
        if (why === constants.NGHTTP2_ENHANCE_YOUR_CALM) return next
        if (why !== constants.NGHTTP2_NO_ERROR) return at
      }
      at = next
    }
    this.within = Math.max(0, at - chunk.length)
    return undefined
  }

  private pass(chunk: Buffer): void {
    const isRoom = this.start === undefined ? this.push(chunk) : this.passStart(this.start, chunk)
    if (!isRoom) this.socket.pause()
  }

  /** Hands on whole frames, until the first request has passed. */
  private passStart(held: Buffer, chunk: Buffer): boolean {
    const bytes = held.length === 0 ? chunk : Buffer.concat([held, chunk])
    let end = bytes.toString('latin1', 0, 3) === 'PRI' ? PREFACE_BYTES : 0
    while (bytes.length >= end + FRAME_HEAD_BYTES) {
      const length = bytes.readUIntBE(end, 3)
      const next = end + FRAME_HEAD_BYTES + length
      const isRequest = bytes[end + 3] === FRAME.headers && bytes.length >= next
      if (isRequest || length > MAX_FRAME_BYTES) {
        if (isRequest) mend(bytes.subarray(end, next))
        this.start = undefined
        return this.push(bytes)
      }
      if (bytes.length < next) break
      end = next
    }
    const whole = Math.min(end, bytes.length)
    this.start = bytes.subarray(whole)
    return whole === 0 || this.push(bytes.subarray(0, whole))
  }
}

function mend(frame: Buffer): void {
  const at = frame.indexOf(WITH_SLASHES)
  const isWhole = at >= FRAME_HEAD_BYTES + 2 && at + WITH_SLASHES.length < frame.length
  if (!isWhole || frame[at - 2] !== LITERAL_AUTHORITY) return
  const last = at + WITH_SLASHES.length
  WITH_DOTS.copy(frame, at)
  frame[last] = (frame[last] ?? 0) | LAST_BIT
}
