/** A message on the wire: a byte that says whether it is compressed, four of its length, its bytes. */
const HEAD_BYTES = 5

/** The longest request that a server reads. Source: etcd v3.4.23, etcdserver/api/v3rpc/grpc.go, Server. */
const MAX_REQUEST_BYTES = 2_097_152

/** What was found in the bytes of a call. */
export type Found =
  | { readonly kind: 'message'; readonly bytes: Buffer }
  | { readonly kind: 'refused'; readonly code: number; readonly text: string }
  | { readonly kind: 'nothing' }

/** Cuts the bytes of a call into messages. Source: grpc-go v1.33.3, rpc_util.go, recvMsg and checkRecvPayload. */
export class Unframer {
  private pieces: Buffer[] = []
  private size = 0
  private readonly encoding: string | undefined

  /** @param encoding What the call says of compressed messages. */
  constructor(encoding: string | undefined) {
    this.encoding = encoding
  }

  /** Whether bytes are left that are no whole message. */
  get isWithin(): boolean {
    return this.size > 0
  }

  /** Takes bytes as they come. */
  add(piece: Buffer): void {
    this.pieces.push(piece)
    this.size += piece.length
  }

  /** The next message; the same refusal again and again. */
  next(): Found {
    if (this.size < HEAD_BYTES) return { kind: 'nothing' }
    const head = this.joined(HEAD_BYTES)
    const length = head.readUInt32BE(1)
    if (length > MAX_REQUEST_BYTES) {
      const text = `grpc: received message larger than max (${length} vs. ${MAX_REQUEST_BYTES})`
      return { kind: 'refused', code: 8, text }
    }
    const end = HEAD_BYTES + length
    if (this.size < end) return { kind: 'nothing' }
    if (head[0] !== 0) return this.refuseCompressed()
    const whole = this.joined(end)
    this.pieces = whole.length === end ? [] : [whole.subarray(end)]
    this.size -= end
    return { kind: 'message', bytes: whole.subarray(HEAD_BYTES, end) }
  }

  /** The first piece, at least so long. */
  private joined(length: number): Buffer {
    const [first = Buffer.alloc(0)] = this.pieces
    if (first.length >= length) return first
    const all = Buffer.concat(this.pieces)
    this.pieces = [all]
    return all
  }

  private refuseCompressed(): Found {
    const { encoding = 'identity' } = this
    return encoding === 'identity'
      ? refused(13, 'grpc: compressed flag set with identity or empty encoding')
      : refused(12, `grpc: Decompressor is not installed for grpc-encoding "${encoding}"`)
  }
}

const refused = (code: number, text: string): Found => ({ kind: 'refused', code, text })

/** A message as it stands on the wire, from bytes with one character each. */
export function framed(message: string): Buffer {
  const frame = Buffer.allocUnsafe(HEAD_BYTES + message.length)
  frame[0] = 0
  frame.writeUInt32BE(message.length, 1)
  frame.write(message, HEAD_BYTES, 'latin1')
  return frame
}

/**
 * A text for a header: what is not printable, and the percent sign, by its bytes. Clients tell failures by the text and
 * some do not decode more than they must.
 *
 * Source: grpc-go v1.33.3, internal/transport/http_util.go, encodeGrpcMessage.
 */
export function headerText(text: string): string {
  if (/^[ -$&-~]*$/.test(text)) return text
  return Array.from(Buffer.from(text, 'utf8'), (byte) =>
    byte >= 0x20 && byte <= 0x7e && byte !== 0x25
      ? String.fromCharCode(byte)
      : `%${byte.toString(16).toUpperCase().padStart(2, '0')}`,
  ).join('')
}
