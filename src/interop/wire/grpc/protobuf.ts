// Converts between binary protobuf and typed v3 messages, following the table in schema.ts.
//
// @bufbuild/protobuf reads and writes the wire format. Its message layer is not used: it accepts
// input that etcd rejects, such as a field of the wrong wire type.

import { Buffer } from 'node:buffer'
import { BinaryReader, BinaryWriter, WireType } from '@bufbuild/protobuf/wire'
import { memoize } from '../../../base/memoize.ts'
import {
  type FieldDescriptor,
  fieldsOf,
  isDefaultValue,
} from '../../../etcd/api/field-descriptors.ts'
import {
  MAX_MESSAGE_DEPTH,
  type MessageInit,
  type MessageName,
  ONEOFS,
} from '../../../etcd/api/schema.ts'

type Fields = Record<string, unknown>

/** A writer to reuse, because growing a new writer's buffer costs more than encoding a message. */
let spareWriter: BinaryWriter | undefined
const MAX_SPARE_BYTES = 1024 * 1024

/** Encodes a message. Fields that have their default value are omitted. */
export function encodeMessage<N extends MessageName>(name: N, message: MessageInit<N>): Uint8Array {
  const writer = spareWriter ?? new BinaryWriter()
  spareWriter = undefined
  writeFields(writer, name, message)
  const bytes = writer.finish()
  if (bytes.length <= MAX_SPARE_BYTES) spareWriter = writer
  return bytes
}

function writeFields(writer: BinaryWriter, name: MessageName, message: Readonly<Fields>): void {
  for (const field of fieldsOf(name)) {
    const value = message[field.property]
    if (value === undefined || isDefaultValue(field.type, value)) continue
    if (field.isList) for (const item of value as readonly unknown[]) writeItem(writer, field, item)
    else writeItem(writer, field, value)
  }
}

function writeItem(writer: BinaryWriter, field: FieldDescriptor, value: unknown): void {
  const { number, message, type } = field
  writer.tag(number, isDelimited(field) ? WireType.LengthDelimited : WireType.Varint)
  if (message !== undefined) {
    writeFields(writer.fork(), message, value as Fields)
    writer.join()
  } else if (type === 'bytes' || type === 'string')
    writer.bytes(Buffer.from(value as string, 'latin1'))
  else if (type === 'bool') writer.bool(true)
  else if (type === 'uid') writer.raw(encodeUid(value as string))
  else if (Number(value) >>> 0 === Number(value)) writer.uint32(Number(value))
  else writer.uint64(toUint64(value as number | string))
}

/** Memoized because every response header repeats the same cluster and member IDs. */
const encodeUid = memoize((id: string) => new BinaryWriter().uint64(toUint64(id)).finish())

const MAX_INT64 = 2n ** 63n - 1n

/**
 * Converts an integer to its unsigned 64-bit form. A JavaScript number cannot hold the maximum
 * int64 and rounds it up to 2^63, so 2^63 stands for that maximum.
 */
const toUint64 = (value: number | string): bigint =>
  value === 2 ** 63 ? MAX_INT64 : BigInt.asUintN(64, BigInt(value))

const isDelimited = ({ message, type }: FieldDescriptor): boolean =>
  message !== undefined || type === 'bytes' || type === 'string'

/**
 * Decodes a message, skipping unknown fields. Absent fields stay absent. Returns undefined if the
 * message is malformed.
 *
 * Source: etcd v3.4.23, etcdserverpb/rpc.pb.go, Unmarshal and skipRpc.
 */
export function decodeMessage<N extends MessageName>(
  name: N,
  bytes: Buffer,
): MessageInit<N> | undefined {
  try {
    return new Decoder(bytes).readFields(name, {}, bytes.length, 1) as MessageInit<N>
  } catch {
    return undefined
  }
}

/** Decodes protobuf messages. Its methods throw if the input is malformed. */
class Decoder {
  private readonly bytes: Buffer
  private readonly reader: BinaryReader

  constructor(bytes: Buffer) {
    this.bytes = bytes
    this.reader = new BinaryReader(bytes)
  }

  /**
   * Reads fields up to the offset `end` and merges them into `message`, which may hold the fields
   * of an earlier occurrence of the same message.
   */
  readFields(name: MessageName, message: Fields, end: number, depth: number): Fields {
    if (depth > MAX_MESSAGE_DEPTH) throw new Error('message is nested too deeply')
    const [fields, oneof] = [fieldsOf(name), ONEOFS[name]]
    while (this.reader.pos < end) {
      const [number, wireType] = this.readTag()
      if (number <= 0) throw new Error('invalid field number')
      const field = fields.find((candidate) => candidate.number === number)
      if (field === undefined) {
        this.skip(wireType, end)
        continue
      }
      if (oneof?.includes(field.property)) for (const other of oneof) delete message[other]
      this.readField(field, wireType, message, end, depth)
    }
    this.checkEnd(end)
    return message
  }

  private readField(
    field: FieldDescriptor,
    wireType: WireType,
    message: Fields,
    end: number,
    depth: number,
  ): void {
    const { property, isList } = field
    const isPacked = isList && !isDelimited(field) && wireType === WireType.LengthDelimited
    if (!isPacked && wireType !== (isDelimited(field) ? WireType.LengthDelimited : WireType.Varint))
      throw new Error('unexpected wire type')
    if (!isList) {
      message[property] = this.readItem(field, message[property], end, depth)
      return
    }
    message[property] ??= []
    const list = message[property] as unknown[]
    // As in etcd, the last value of a packed list may extend past the list.
    const listEnd = isPacked ? this.readEnd(end) : this.reader.pos + 1
    while (this.reader.pos < listEnd) list.push(this.readItem(field, undefined, end, depth))
  }

  private readItem(
    { message, type }: FieldDescriptor,
    previous: unknown,
    end: number,
    depth: number,
  ): unknown {
    const { reader } = this
    if (message !== undefined)
      return this.readFields(message, (previous ?? {}) as Fields, this.readEnd(end), depth + 1)
    switch (type) {
      case 'bytes':
      case 'string': {
        const itemEnd = this.readEnd(end)
        const text = this.bytes.toString('latin1', reader.pos, itemEnd)
        reader.pos = itemEnd
        return text
      }
      case 'bool':
        return reader.bool()
      case 'id':
        return String(reader.int64())
      case 'uid':
        return String(reader.uint64())
      case 'int64':
        return Number(reader.int64())
      case 'uint64':
        return Number(reader.uint64())
      case 'uint32':
        return reader.uint32()
      default:
        return reader.int32()
    }
  }

  /**
   * Reads a tag. Go truncates the field number to 32 bits, whereas `BinaryReader.tag` would throw.
   */
  private readTag(): readonly [number: number, wireType: WireType] {
    const tag = this.readSmallVarint()
    if (typeof tag === 'number') return [tag >> 3, tag & 7]
    return [Number(BigInt.asIntN(32, tag >> 3n)), Number(tag & 7n)]
  }

  /** Reads a length and returns the offset at which the value ends. */
  private readEnd(limit: number): number {
    const end = Number(this.readSmallVarint()) + this.reader.pos
    if (end > limit) throw new Error('value extends past its message')
    return end
  }

  /**
   * Reads a varint. A one-byte varint, as most tags and lengths are, is returned as a number to
   * avoid a BigInt.
   */
  private readSmallVarint(): number | bigint {
    const { reader } = this
    return (this.bytes[reader.pos] ?? 0) < 0x80 ? reader.uint32() : BigInt(reader.uint64())
  }

  /**
   * Skips an unknown field. A group ends at any end-group tag, whatever that tag's field number.
   */
  private skip(first: WireType, end: number): void {
    const { reader } = this
    let openGroups = 0
    for (let wireType = first; ; wireType = this.readTag()[1]) {
      if (wireType === WireType.StartGroup) openGroups += 1
      else if (wireType === WireType.EndGroup && openGroups > 0) openGroups -= 1
      else if (wireType === WireType.Varint) reader.uint64()
      else if (wireType === WireType.LengthDelimited) reader.pos = this.readEnd(end)
      else reader.skip(wireType)
      this.checkEnd(end)
      if (openGroups === 0) return
    }
  }

  private checkEnd(end: number): void {
    if (this.reader.pos > end) throw new Error('field extends past its message')
  }
}
