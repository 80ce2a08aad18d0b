import { assert, assertDefined } from '../../base/assert.ts'
import type { SimTime } from '../../base/time.ts'
import type { TraceRecord } from '../trace-record.ts'

/**
 * A compact encoding of consecutive events. It takes a tenth of the memory of the objects, and its
 * bytes need no scanning by the garbage collector.
 */
export interface PackedEvents {
  readonly count: number
  /**
   * A sequence of LEB128 varints. Each event is encoded as its time delta, the distance back to its
   * cause, its machine and its fields.
   */
  readonly bytes: Uint8Array
  /** The string table: all distinct strings, concatenated. */
  readonly text: string
  /** The end offset of each string in `text`. */
  readonly textEnds: Uint32Array
  readonly shapes: readonly Shape[]
  /** The `kind` of each event and of each object in one. A search for other kinds need not decode them. */
  readonly kinds: ReadonlySet<unknown>
}

/** `PackedEvents` with the string table split into strings. */
type DecoderSource = Pick<PackedEvents, 'count' | 'bytes' | 'shapes'> & {
  readonly texts: readonly string[]
}

/** An object's field names, in order. Objects with different `kind`s never share a shape. */
type Shape = readonly string[]

/**
 * Value tags, stored in the two lowest bits of a varint: an index into the string table, a
 * non-negative integer, a negative integer, or one of the special codes below.
 */
const TEXT = 0
const NON_NEGATIVE = 1
const NEGATIVE = 2
const SPECIAL = 3

/**
 * Special codes, in order: the slot's previous value (the common case), constants, doubles and
 * lists (followed by their content), and one code per shape.
 */
const SAME = 0
const CONSTANTS: readonly unknown[] = [SAME, null, true, false, undefined]
const DOUBLE = CONSTANTS.length
const LIST = DOUBLE + 1
/**
 * Refers to the most recently encoded list. A client event usually has the same headers as the
 * network event before it.
 */
const LAST_LIST = LIST + 1
const FIRST_SHAPE = LAST_LIST + 1

/** Leaves room for the two tag bits within the 53 bits of a safe integer. */
const MAX_INTEGER = 2 ** 50
/** Maximum length of a varint. */
const MAX_BYTES = 8
/** Initial buffer size in bytes, usually enough for 1000 events. */
const INITIAL_CAPACITY = 2 ** 15

type Fields = Readonly<Record<string, unknown>>

/**
 * Holds the previous value of one field of a shape, or of one list position within such a field.
 */
class Slot {
  /** The last string, number, constant or list. */
  value: unknown
  private readonly items: Slot[] = []

  item(index: number): Slot {
    const existing = this.items[index]
    if (existing !== undefined) return existing
    const slot = new Slot()
    this.items[index] = slot
    return slot
  }
}

/** A shape with its index and slots, used while encoding. */
interface ShapeEncoder {
  readonly index: number
  readonly names: Shape
  readonly slot: Slot
}

/** Encodes consecutive events, which must contain only plain data. -0 is encoded as 0. */
export class EventPacker {
  count = 0
  private bytes = new Uint8Array(0)
  private readonly texts: string[] = []
  private readonly shapes: Shape[] = []
  private length = 0
  private readonly stringIndexes = new Map<string, number>()
  /** Shapes by `kind`. */
  private readonly shapesByKind = new Map<unknown, ShapeEncoder[]>()
  private lastList: readonly unknown[] | undefined
  private lastAt: SimTime = 0
  private readonly machine = new Slot()

  add({ seq, t, machine, cause, event }: TraceRecord): void {
    this.count += 1
    this.addVarint(t - this.lastAt)
    this.addVarint(seq - cause)
    this.addValue(machine, this.machine)
    this.addFields(event as unknown as Fields)
    this.lastAt = t
  }

  /** Returns the encoding of all events added so far. */
  packed(): PackedEvents {
    const { count, texts, shapes } = this
    const textEnds = new Uint32Array(texts.length)
    let end = 0
    for (const [index, text] of texts.entries()) {
      end += text.length
      textEnds[index] = end
    }
    const bytes = this.bytes.slice(0, this.length)
    const kinds = new Set(this.shapesByKind.keys())
    return { count, bytes, text: texts.join(''), textEnds, shapes, kinds }
  }

  private addValue(value: unknown, slot: Slot): void {
    if (value === slot.value) {
      this.addVarint(SAME * 4 + SPECIAL)
      return
    }
    if (typeof value === 'object' && value !== null) {
      if (Array.isArray(value)) {
        this.addList(value, slot)
        slot.value = value
      } else {
        this.addFields(value as Fields)
      }
      return
    }
    if (typeof value === 'string') this.addVarint(this.intern(value) * 4 + TEXT)
    else if (typeof value === 'number') this.addNumericValue(value)
    else this.addConstant(value)
    slot.value = value
  }

  private intern(text: string): number {
    const existing = this.stringIndexes.get(text)
    if (existing !== undefined) return existing
    const index = this.texts.push(text) - 1
    this.stringIndexes.set(text, index)
    return index
  }

  private addNumericValue(value: number): void {
    const size = Math.abs(value)
    if (Number.isInteger(value) && size < MAX_INTEGER) {
      this.addVarint(size * 4 + (value < 0 ? NEGATIVE : NON_NEGATIVE))
      return
    }
    this.addVarint(DOUBLE * 4 + SPECIAL)
    for (const half of new Uint32Array(Float64Array.of(value).buffer)) this.addVarint(half)
  }

  private addConstant(value: unknown): void {
    const index = CONSTANTS.indexOf(value)
    assert(index > 0, 'events contain only plain data')
    this.addVarint(index * 4 + SPECIAL)
  }

  private addList(list: readonly unknown[], slot: Slot): void {
    if (list === this.lastList) {
      this.addVarint(LAST_LIST * 4 + SPECIAL)
      return
    }
    this.addVarint(LIST * 4 + SPECIAL)
    this.addVarint(list.length)
    for (let index = 0; index < list.length; index += 1) {
      this.addValue(list[index], slot.item(index))
    }
    this.lastList = list
  }

  private addFields(fields: Fields): void {
    const { index, slot } = this.shapeOf(fields)
    this.addVarint((FIRST_SHAPE + index) * 4 + SPECIAL)
    let field = 0
    for (const name in fields) {
      this.addValue(fields[name], slot.item(field))
      field += 1
    }
  }

  private shapeOf(fields: Fields): ShapeEncoder {
    const candidates = this.shapesByKind.get(fields.kind)
    if (candidates !== undefined)
      for (const shape of candidates) if (hasShape(shape, fields)) return shape
    const names = Object.keys(fields)
    const shape = { index: this.shapes.push(names) - 1, names, slot: new Slot() }
    if (candidates === undefined) this.shapesByKind.set(fields.kind, [shape])
    else candidates.push(shape)
    return shape
  }

  private addVarint(number: number): void {
    if (this.length + MAX_BYTES > this.bytes.length) this.grow()
    const { bytes } = this
    let at = this.length
    let rest = number
    // JavaScript shifts work on 32 bits, so use division for larger values.
    for (; rest >= 0x80000000; rest = Math.floor(rest / 128), at += 1) bytes[at] = rest | 0x80
    for (; rest >= 0x80; rest >>>= 7, at += 1) bytes[at] = rest | 0x80
    bytes[at] = rest
    this.length = at + 1
  }

  private grow(): void {
    const larger = new Uint8Array(Math.max(INITIAL_CAPACITY, this.bytes.length * 2))
    larger.set(this.bytes)
    this.bytes = larger
  }
}

function hasShape({ names }: ShapeEncoder, fields: Fields): boolean {
  let field = 0
  for (const name in fields) {
    if (names[field] !== name) return false
    field += 1
  }
  return field === names.length
}

/** Decodes packed events. */
export class EventReader {
  private readonly source: DecoderSource
  private readonly read: TraceRecord[] = []
  private readonly first: number
  private readonly machine = new Slot()
  /** The field slots of each shape. */
  private readonly shapes = new Slot()
  private position = 0
  private lastAt: SimTime = 0
  private lastList: readonly unknown[] = []

  /** @param first The `seq` of the first event. */
  constructor(source: PackedEvents, first: number) {
    this.source = withTexts(source)
    this.first = first
  }

  /** Returns the event with this `seq`, which must be in range. */
  at(seq: number): TraceRecord {
    const { read, first } = this
    while (read.length <= seq - first) read.push(this.next(first + read.length))
    return assertDefined(read[seq - first], 'the event is in this chunk')
  }

  private next(seq: number): TraceRecord {
    this.lastAt += this.readVarint()
    const cause = seq - this.readVarint()
    const machine = this.value(this.machine)
    const event = this.value(this.shapes)
    // The decoded values are those of an encoded record, which the compiler cannot verify.
    return { seq, t: this.lastAt, machine, cause, event } as TraceRecord
  }

  private readVarint(): number {
    const { bytes } = this.source
    let number = 0
    for (let unit = 1; ; unit *= 128) {
      const byte = bytes[this.position] ?? 0
      this.position += 1
      number += (byte & 0x7f) * unit
      if (byte < 0x80) return number
    }
  }

  private value(slot: Slot): unknown {
    const number = this.readVarint()
    const payload = Math.floor(number / 4)
    const kind = number % 4
    if (kind === SPECIAL) {
      if (payload === SAME) return slot.value
      if (payload >= FIRST_SHAPE) return this.fields(payload - FIRST_SHAPE)
      if (payload === LIST) slot.value = this.list(slot)
      else if (payload === LAST_LIST) slot.value = this.lastList
      else slot.value = payload === DOUBLE ? this.double() : CONSTANTS[payload]
    } else if (kind === TEXT) slot.value = this.source.texts[payload]
    else slot.value = kind === NON_NEGATIVE ? payload : -payload
    return slot.value
  }

  private double(): number | undefined {
    return new Float64Array(Uint32Array.of(this.readVarint(), this.readVarint()).buffer)[0]
  }

  private list(slot: Slot): readonly unknown[] {
    const length = this.readVarint()
    const list: unknown[] = []
    for (let index = 0; index < length; index += 1) list.push(this.value(slot.item(index)))
    this.lastList = list
    return list
  }

  private fields(index: number): Fields {
    const slots = this.shapes.item(index)
    const fields: Record<string, unknown> = {}
    let field = 0
    for (const name of this.source.shapes[index] ?? []) {
      fields[name] = this.value(slots.item(field))
      field += 1
    }
    return fields
  }
}

function withTexts({ text, textEnds, ...packed }: PackedEvents): DecoderSource {
  const texts: string[] = []
  let from = 0
  for (const end of textEnds) {
    texts.push(text.slice(from, end))
    from = end
  }
  return { ...packed, texts }
}
