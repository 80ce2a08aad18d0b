import type { SimTime } from '../../base/time.ts'
import type { DomainEvent } from '../../sim/host/event.ts'
import { type EventBatch, emitAll } from '../../sim/kernel/sink.ts'
import type { TraceRecord, WorldSink } from '../trace-record.ts'

/** Forwards a world's output to several sinks, in order. */
export class FanOut implements WorldSink {
  private readonly sinks: readonly WorldSink[]
  private readonly packets: Pick<WorldSink, 'packet' | 'skip'>

  /**
   * @param packets The only sink that receives packets, which are too frequent to send to every
   *   sink.
   */
  constructor(sinks: readonly WorldSink[], packets: Pick<WorldSink, 'packet' | 'skip'>) {
    this.sinks = sinks
    this.packets = packets
  }

  emit(event: TraceRecord<DomainEvent>): void {
    for (const sink of this.sinks) sink.emit(event)
  }

  repeat(events: EventBatch<TraceRecord<DomainEvent>>): void {
    for (const sink of this.sinks) emitAll(sink, events)
  }

  emitTransient(event: TraceRecord<DomainEvent>): void {
    for (const sink of this.sinks) sink.emitTransient?.(event)
  }

  packet(
    at: SimTime,
    from: number,
    to: number,
    kind: number,
    exchange: number,
    fate: number,
    size: number,
  ): void {
    this.packets.packet?.(at, from, to, kind, exchange, fate, size)
  }

  skip(from: SimTime, to: SimTime): void {
    this.packets.skip?.(from, to)
    for (const sink of this.sinks) sink.skip?.(from, to)
  }
}
