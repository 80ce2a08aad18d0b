import { assert, present } from '../../base/assert.ts'
import type { SimTime } from '../../base/time.ts'
import type { Recorded } from './event.ts'

/**
 * Events that follow each other, in little memory: a tenth of what they take as objects, and nothing that
 * the garbage collector has to look into.
 */
export interface PackedEvents {
  /** How many. */
  readonly count: number
  /**
   * Numbers of seven bits a byte, the low ones first; the highest bit says that more follow. An event
   * is its time after the one before, how many events back its cause is, its machine, and its fields.
   */
  readonly bytes: Uint8Array
  /** All texts one after the other, each once. */
  readonly text: string
  /** Where each text ends. */
  readonly textEnds: Uint32Array
  readonly shapes: readonly Shape[]
}

/** The same with its texts apart. */
type Readable = Pick<PackedEvents, 'count' | 'bytes' | 'shapes'> & {
  readonly texts: readonly string[]
}

/** Names of all fields of an object, in their order; objects of another `kind` have another shape. */
type Shape = readonly string[]

/**
 * What a value is, in the two lowest bits of its number: the place of a text, a whole number from 0
 * on, one below 0, or one of the rest.
 */
const TEXT = 0
const WHOLE = 1
const NEGATIVE = 2
const REST = 3

/**
 * The rest: what the same slot held before, as it mostly does; values that need no more said; what is
 * followed by its content; and then all shapes.
 */
const SAME = 0
const CONSTANTS: readonly unknown[] = [SAME, null, true, false, undefined]
const DOUBLE = CONSTANTS.length
const LIST = DOUBLE + 1
/** The very list that ended last: a client tells the headers that the network has told right before. */
const LAST_LIST = LIST + 1
const FIRST_SHAPE = LAST_LIST + 1

/** Two bits more, and a number still has at most 53. */
const LARGEST_WHOLE = 2 ** 50
/** Of a packed number. */
const MAX_BYTES = 8
/** Bytes: a thousand events take no more, as a rule. */
const FIRST_ROOM = 2 ** 15

type Fields = Readonly<Record<string, unknown>>

/** A place that is filled again and again: a field of a shape, or an item of a list in such a place. */
class Slot {
  /** The last text, number, constant or list. */
  value: unknown
  private readonly items: Slot[] = []

  item(place: number): Slot {
    const known = this.items[place]
    if (known !== undefined) return known
    const slot = new Slot()
    this.items[place] = slot
    return slot
  }
}

/** A shape while events are packed. */
interface LiveShape {
  readonly place: number
  readonly names: Shape
  readonly slot: Slot
}

/** Packs events that follow each other. What they hold must be plain data; -0 becomes 0. */
export class EventPacker {
  /** Events so far. */
  count = 0
  private bytes = new Uint8Array(0)
  private readonly texts: string[] = []
  private readonly shapes: Shape[] = []
  private length = 0
  private readonly places = new Map<string, number>()
  /** By their kind. */
  private readonly alike = new Map<unknown, LiveShape[]>()
  private lastList: readonly unknown[] | undefined
  private lastAt: SimTime = 0
  private readonly machine = new Slot()

  /** Adds the next event. */
  add({ seq, t, machine, cause, event }: Recorded): void {
    this.count += 1
    this.addNumber(t - this.lastAt)
    this.addNumber(seq - cause)
    this.addValue(machine, this.machine)
    this.addFields(event as unknown as Fields)
    this.lastAt = t
  }

  /** All events so far. */
  packed(): PackedEvents {
    const { count, texts, shapes } = this
    const textEnds = new Uint32Array(texts.length)
    let end = 0
    for (const [place, text] of texts.entries()) {
      end += text.length
      textEnds[place] = end
    }
    const bytes = this.bytes.slice(0, this.length)
    return { count, bytes, text: texts.join(''), textEnds, shapes }
  }

  private addValue(value: unknown, slot: Slot): void {
    if (value === slot.value) {
      this.addNumber(SAME * 4 + REST)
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
    if (typeof value === 'string') this.addNumber(this.placeOf(value) * 4 + TEXT)
    else if (typeof value === 'number') this.addFigure(value)
    else this.addConstant(value)
    slot.value = value
  }

  private placeOf(text: string): number {
    const known = this.places.get(text)
    if (known !== undefined) return known
    const place = this.texts.push(text) - 1
    this.places.set(text, place)
    return place
  }

  private addFigure(value: number): void {
    const size = Math.abs(value)
    if (Number.isInteger(value) && size < LARGEST_WHOLE) {
      this.addNumber(size * 4 + (value < 0 ? NEGATIVE : WHOLE))
      return
    }
    this.addNumber(DOUBLE * 4 + REST)
    for (const half of new Uint32Array(Float64Array.of(value).buffer)) this.addNumber(half)
  }

  private addConstant(value: unknown): void {
    const place = CONSTANTS.indexOf(value)
    assert(place > 0, 'events hold plain data')
    this.addNumber(place * 4 + REST)
  }

  private addList(list: readonly unknown[], slot: Slot): void {
    if (list === this.lastList) {
      this.addNumber(LAST_LIST * 4 + REST)
      return
    }
    this.addNumber(LIST * 4 + REST)
    this.addNumber(list.length)
    for (let place = 0; place < list.length; place += 1) {
      this.addValue(list[place], slot.item(place))
    }
    this.lastList = list
  }

  private addFields(fields: Fields): void {
    const { place, slot } = this.shapeOf(fields)
    this.addNumber((FIRST_SHAPE + place) * 4 + REST)
    let field = 0
    for (const name in fields) {
      this.addValue(fields[name], slot.item(field))
      field += 1
    }
  }

  private shapeOf(fields: Fields): LiveShape {
    const alike = this.alike.get(fields.kind)
    if (alike !== undefined) for (const shape of alike) if (fits(shape, fields)) return shape
    const names = Object.keys(fields)
    const shape = { place: this.shapes.push(names) - 1, names, slot: new Slot() }
    if (alike === undefined) this.alike.set(fields.kind, [shape])
    else alike.push(shape)
    return shape
  }

  private addNumber(number: number): void {
    if (this.length + MAX_BYTES > this.bytes.length) this.grow()
    const { bytes } = this
    let at = this.length
    let rest = number
    // Beyond 31 bits there are no shifts.
    for (; rest >= 0x80000000; rest = Math.floor(rest / 128), at += 1) bytes[at] = rest | 0x80
    for (; rest >= 0x80; rest >>>= 7, at += 1) bytes[at] = rest | 0x80
    bytes[at] = rest
    this.length = at + 1
  }

  private grow(): void {
    const larger = new Uint8Array(Math.max(FIRST_ROOM, this.bytes.length * 2))
    larger.set(this.bytes)
    this.bytes = larger
  }
}

function fits({ names }: LiveShape, fields: Fields): boolean {
  let field = 0
  for (const name in fields) {
    if (names[field] !== name) return false
    field += 1
  }
  return field === names.length
}

/** Makes packed events anew. */
export class EventReader {
  private readonly source: Readable
  private readonly read: Recorded[] = []
  private readonly first: number
  private readonly machine = new Slot()
  /** Slots of each shape's fields. */
  private readonly shapes = new Slot()
  private position = 0
  private lastAt: SimTime = 0
  private lastList: readonly unknown[] = []

  /** @param first Number of the first event. */
  constructor(source: PackedEvents, first: number) {
    this.source = withTexts(source)
    this.first = first
  }

  /** The event with this number, which must be among them. */
  at(seq: number): Recorded {
    const { read, first } = this
    while (read.length <= seq - first) read.push(this.next(first + read.length))
    return present(read[seq - first], 'an event is read where it was packed')
  }

  private next(seq: number): Recorded {
    this.lastAt += this.number()
    const cause = seq - this.number()
    const machine = this.value(this.machine)
    const event = this.value(this.shapes)
    // It is what was packed, which the types do not follow.
    return { seq, t: this.lastAt, machine, cause, event } as Recorded
  }

  private number(): number {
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
    const number = this.number()
    const what = Math.floor(number / 4)
    const kind = number % 4
    if (kind === REST) {
      if (what === SAME) return slot.value
      if (what >= FIRST_SHAPE) return this.fields(what - FIRST_SHAPE)
      if (what === LIST) slot.value = this.list(slot)
      else if (what === LAST_LIST) slot.value = this.lastList
      else slot.value = what === DOUBLE ? this.double() : CONSTANTS[what]
    } else if (kind === TEXT) slot.value = this.source.texts[what]
    else slot.value = kind === WHOLE ? what : -what
    return slot.value
  }

  private double(): number | undefined {
    return new Float64Array(Uint32Array.of(this.number(), this.number()).buffer)[0]
  }

  private list(slot: Slot): readonly unknown[] {
    const length = this.number()
    const list: unknown[] = []
    for (let place = 0; place < length; place += 1) list.push(this.value(slot.item(place)))
    this.lastList = list
    return list
  }

  private fields(place: number): Fields {
    const slots = this.shapes.item(place)
    const fields: Record<string, unknown> = {}
    let field = 0
    for (const name of this.source.shapes[place] ?? []) {
      fields[name] = this.value(slots.item(field))
      field += 1
    }
    return fields
  }
}

function withTexts({ text, textEnds, ...packed }: PackedEvents): Readable {
  const texts: string[] = []
  let from = 0
  for (const end of textEnds) {
    texts.push(text.slice(from, end))
    from = end
  }
  return { ...packed, texts }
}
