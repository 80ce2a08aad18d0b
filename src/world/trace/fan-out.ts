import type { SimTime } from '../../base/time.ts'
import { emitAll, type Repetition } from '../../sim/kernel/sink.ts'
import type { StampedEvent, WorldSink } from '../runtime/trace-record.ts'

/** One sink for a world that writes to several, in the given order. */
export class FanOut implements WorldSink {
  private readonly sinks: readonly WorldSink[]
  private readonly packets: Pick<WorldSink, 'packet' | 'skip'>

  /** @param packets The one that hears of packets: they are too many to ask everybody. */
  constructor(sinks: readonly WorldSink[], packets: Pick<WorldSink, 'packet' | 'skip'>) {
    this.sinks = sinks
    this.packets = packets
  }

  /** Hands a chronicled event to every sink. */
  emit(event: StampedEvent): void {
    for (const sink of this.sinks) sink.emit(event)
  }

  /** Hands repeated events to every sink, as it takes them. */
  repeat(events: Repetition<StampedEvent>): void {
    for (const sink of this.sinks) emitAll(sink, events)
  }

  /** Hands a routine event to every sink. */
  routine(event: StampedEvent): void {
    for (const sink of this.sinks) sink.routine(event)
  }

  /** Hands a packet to the one that keeps them. */
  packet(
    at: SimTime,
    from: number,
    to: number,
    kind: number,
    exchange: number,
    fate: number,
    size: number,
  ): void {
    this.packets.packet(at, from, to, kind, exchange, fate, size)
  }

  /** Tells the one that keeps packets of a time without any. */
  skip(from: SimTime, to: SimTime): void {
    this.packets.skip?.(from, to)
  }
}
