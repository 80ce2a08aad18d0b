import { assert } from '../../base/assert.ts'
import { throwIssue } from '../../base/errors.ts'
import { emitAll, type Repetition } from '../../sim/kernel/sink.ts'
import type { StampedEvent, WorldSink } from '../runtime/trace-record.ts'
import type { Recorded, TraceEvent } from './event.ts'
import { EventPacker, EventReader, type PackedEvents } from './packed-events.ts'

/**
 * Events that are packed together. With fewer, texts that come again and again are kept more often. With
 * more, their objects have grown old when they are packed: with four times as many, a write takes a quarter
 * more time.
 */
const CHUNK = 1024
/** So many events are packed in a row, soon after they were told: the processor still has them at hand. */
const AT_ONCE = 128
/** Fewer repeated events than these are kept like any others. */
const WORTH_A_PART = CHUNK
/** How many parts stay unpacked that were read last: causes lie in other parts than their effects. */
const OPEN_PARTS = 8

/**
 * Characters of texts that a chronicle of bounded length keeps: some events hold whole requests. A sixteenth of
 * them makes a part of its own.
 */
const MAX_TEXT = 2 ** 26
const TEXT_OF_PART = MAX_TEXT / 16

/** Events that follow each other and never change, packed or as the rule by which they repeat themselves. */
interface Part {
  /** Number of the first. */
  readonly first: number
  readonly length: number
  readonly events: PackedEvents | Repetition<StampedEvent>
}

/**
 * A chronicle for reading: events by their number, in order. An event is made anew when it is read:
 * compare them by value. Whoever begins before `first` is refused with TRACE_NOT_RETAINED.
 */
export interface Trace extends Iterable<Recorded> {
  /** Number of the last event; 0 before the first. */
  readonly length: number
  /** Number of the oldest event that is kept; 1 when all are. */
  readonly first: number
  /**
   * The event with this number; undefined when there is none yet.
   *
   * @throws {SimError} TRACE_NOT_RETAINED when there is none any more.
   */
  at(seq: number): Recorded | undefined
  /**
   * Events with this number and higher, in order; those that come while reading are included.
   *
   * @throws {SimError} TRACE_NOT_RETAINED when the first of them is not kept any more.
   */
  from(seq: number): Iterable<Recorded>
  /**
   * Events of these kinds, in order.
   *
   * @throws {SimError} TRACE_NOT_RETAINED unless all events are kept.
   */
  of(kinds: ReadonlySet<string>): Iterable<Recorded>
  /**
   * All events but those that only repeated what was told right before, while a quiet time was leapt over.
   *
   * @throws {SimError} TRACE_NOT_RETAINED unless all events are kept.
   */
  unrepeated(): Iterable<Recorded>
}

/**
 * All domain events of a run, or its last ones, in order of `seq` (dense, from 1).
 *
 * It keeps the event objects it is handed, and packs them when there are enough: they must not be changed
 * afterwards. Routine events are not kept.
 */
export class TraceStore implements WorldSink, Trace {
  /** In order, without gaps. */
  private parts: Part[] = []
  /** The events after all parts. */
  private recent: Recorded[] = []
  /** Number of the first of them. */
  private recentFrom = 1
  /** It has taken in the first of them, but for the last few. */
  private packer = new EventPacker()
  /** Parts that were read last, each at a place of its own. */
  private readonly opened: { readonly part: Part; readonly reader: EventReader }[] = []
  private readonly atLeast: number
  /** Characters of the texts of all parts. */
  private textLength = 0
  /** Characters of the bodies in the events after all parts. */
  private recentText = 0

  /**
   * @param atLeast How many events are kept, the last ones; all when left out. There are fewer when their texts
   * are longer than 64 million characters.
   */
  constructor(atLeast = Number.POSITIVE_INFINITY) {
    this.atLeast = atLeast
  }

  get length(): number {
    return this.recentFrom + this.recent.length - 1
  }

  get first(): number {
    return this.parts[0]?.first ?? this.recentFrom
  }

  /** Keeps an event. Its `seq` must be the next one. */
  emit(event: StampedEvent): void {
    assert(event.seq === this.length + 1, 'chronicled events are numbered densely from 1')
    // The world's sink is typed by the events' common shape; what a world emits is a TraceEvent.
    const recorded = event as Recorded
    this.recent.push(recorded)
    this.recentText += Number.isFinite(this.atLeast) ? textIn(recorded.event) : 0
    if (this.recent.length === CHUNK || this.recentText > TEXT_OF_PART) this.seal()
    else if (this.recent.length % AT_ONCE === 0) this.pack()
  }

  /** Keeps repeated events by their rule: however many they are, they take no memory. */
  repeat(events: Repetition<StampedEvent>): void {
    if (events.length < WORTH_A_PART) {
      emitAll({ emit: (event) => this.emit(event) }, events)
      return
    }
    this.seal()
    this.add(events, events.length)
  }

  /** Drops the event: routine events are for checks only. */
  routine(_event: StampedEvent): void {}

  /** Drops the packet: `Packets` keeps those. */
  packet(): void {}

  at(seq: number): Recorded | undefined {
    if (seq < 1 || seq > this.length) return undefined
    this.checkKept(seq)
    const part = this.partOf(seq)
    return part === undefined ? this.recent[seq - this.recentFrom] : this.eventOf(part, seq)
  }

  from(seq: number): Generator<Recorded> {
    return this.read(seq, () => true)
  }

  *of(kinds: ReadonlySet<string>): Generator<Recorded> {
    for (const recorded of this.read(1, (part) => mayHold(part, kinds))) {
      if (kinds.has(recorded.event.kind)) yield recorded
    }
  }

  unrepeated(): Generator<Recorded> {
    return this.read(1, ({ events }) => !isRepetition(events))
  }

  /**
   * All events in order.
   *
   * @throws {SimError} TRACE_NOT_RETAINED unless all are kept.
   */
  [Symbol.iterator](): Generator<Recorded> {
    return this.from(1)
  }

  /** A chronicle that goes on by itself from here; all parts are shared. */
  fork(): TraceStore {
    const copy = new TraceStore(this.atLeast)
    copy.parts = [...this.parts]
    copy.textLength = this.textLength
    copy.recentText = this.recentText
    copy.recent = [...this.recent]
    copy.recentFrom = this.recentFrom
    return copy
  }

  /** Events from a number on, without those of parts that do not pass. */
  private *read(from: number, passes: (part: Part) => boolean): Generator<Recorded> {
    let next = Math.max(1, from)
    while (next <= this.length) {
      this.checkKept(next)
      const part = this.partOf(next)
      const end = part === undefined ? this.length + 1 : part.first + part.length
      if (part !== undefined && !passes(part)) next = end
      for (; next < end; next += 1) {
        const event =
          part === undefined ? this.recent[next - this.recentFrom] : this.eventOf(part, next)
        // The last events may have been packed since the last one was read.
        if (event === undefined) break
        yield event
      }
    }
  }

  private checkKept(seq: number): void {
    const { first } = this
    if (seq >= first) return
    throwIssue({
      code: 'TRACE_NOT_RETAINED',
      message: `Event ${seq} is needed here, but the run has kept only those from number ${first} on.`,
      hint: 'Run it without `keep`, or with a greater one.',
    })
  }

  /** The part that holds an event; undefined for one of the last. */
  private partOf(seq: number): Part | undefined {
    let [low, high] = [0, this.parts.length]
    while (low < high) {
      const middle = (low + high) >> 1
      const part = this.parts[middle]
      if (part === undefined || seq < part.first) high = middle
      else if (seq >= part.first + part.length) low = middle + 1
      else return part
    }
    return undefined
  }

  private eventOf(part: Part, seq: number): Recorded {
    const { first, events } = part
    if (isRepetition(events)) return events.at(seq - first) as Recorded
    const place = Math.floor(first / CHUNK) % OPEN_PARTS
    const known = this.opened[place]
    if (known?.part === part) return known.reader.at(seq)
    const reader = new EventReader(events, first)
    this.opened[place] = { part, reader }
    return reader.at(seq)
  }

  private pack(): void {
    const { recent, packer } = this
    for (const event of recent.slice(packer.count)) packer.add(event)
  }

  private seal(): void {
    this.pack()
    const { packer } = this
    this.packer = new EventPacker()
    if (packer.count > 0) this.add(packer.packed(), packer.count)
  }

  private add(events: Part['events'], length: number): void {
    this.parts.push({ first: this.recentFrom, length, events })
    this.textLength += textLengthOf(events)
    this.recent = []
    this.recentText = 0
    this.recentFrom += length
    for (let [oldest] = this.parts; this.isSpare(oldest); [oldest] = this.parts) {
      this.textLength -= textLengthOf(oldest.events)
      this.parts.shift()
    }
  }

  /** Whether there are events enough without the oldest part. */
  private isSpare(oldest: Part | undefined): oldest is Part {
    if (oldest === undefined || !Number.isFinite(this.atLeast)) return false
    const isTooMuch = this.textLength > MAX_TEXT
    return isTooMuch || this.recentFrom - oldest.first - oldest.length >= this.atLeast
  }
}

const isRepetition = (events: Part['events']): events is Repetition<StampedEvent> => 'kinds' in events

/** Only whole requests and answers are long. */
function textIn(event: TraceEvent): number {
  if (event.kind === 'action.applied')
    return 'body' in event.does ? (event.does.body?.length ?? 0) : 0
  return 'body' in event ? event.body.length : 0
}

const textLengthOf = (events: Part['events']): number =>
  isRepetition(events) ? 0 : events.text.length

function mayHold({ events }: Part, kinds: ReadonlySet<string>): boolean {
  return !isRepetition(events) || [...events.kinds].some((kind) => kinds.has(kind))
}
