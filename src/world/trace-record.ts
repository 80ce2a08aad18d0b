import type { SimTime } from '../base/time.ts'
import type { DomainEvent } from '../sim/host/event.ts'
import type { Sink } from '../sim/kernel/sink.ts'
import type { WorldEvent } from './event.ts'

/** Any event that can appear in a trace, discriminated by `kind`. */
export type TraceEvent = WorldEvent

/**
 * One entry of a trace: an event with its sequence number, time, machine and cause.
 *
 * @experimental
 */
export interface TraceRecord<E extends DomainEvent = TraceEvent> {
  /**
   * Sequence number, starting at 1, without gaps. A transient event has the number of the last
   * recorded event.
   */
  readonly seq: number
  /** Virtual time, in microseconds since the start of the run. */
  readonly t: SimTime
  /** The machine on which the event occurred, or null for world-level events. */
  readonly machine: string | null
  /** The `seq` of the event that caused this one, or 0 if there is none. */
  readonly cause: number
  /** The event. Its `kind` determines its other fields. */
  readonly event: E
}

/** Receives the output of a world. A sink must not affect the run or retain transient events. */
export interface WorldSink extends Sink<TraceRecord<DomainEvent>> {
  /** Receives a recorded event. */
  emit(event: TraceRecord<DomainEvent>): void
  /** Receives a transient event, which is visible to checkers but not recorded. */
  emitTransient?(event: TraceRecord<DomainEvent>): void
  /**
   * Receives a delivered or dropped packet. Hosts, `PacketKind` and `PacketFate` are numeric codes.
   * `size` is the body length in bytes, or 0 for gRPC and for messages between Raft peers.
   */
  packet?(
    at: SimTime,
    from: number,
    to: number,
    kind: number,
    exchange: number,
    fate: number,
    size: number,
  ): void
  /**
   * Signals that an idle period was fast-forwarded. Its transient events and packets are not
   * reported.
   */
  skip?(from: SimTime, to: SimTime): void
}
