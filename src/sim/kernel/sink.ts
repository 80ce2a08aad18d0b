/** A consumer of events. A sink cannot affect the run. */
export interface Sink<E> {
  /** Receives one event. */
  emit(event: E): void
  /** Receives a batch of repeated events. If absent, `emitAll` calls `emit` for each one. */
  repeat?(events: EventBatch<E>): void
}

/** The periodic events of a fast-forwarded idle period, in order. Each is created on demand. */
export interface EventBatch<E> {
  readonly length: number
  /** The kinds of events that occur in the batch. */
  readonly kinds: ReadonlySet<string>
  /** The kinds of the events of one cycle, in order. */
  readonly period: readonly string[]
  /** True for a retry loop. Reading all its events takes as long as executing them. */
  readonly isLoop: boolean
  /** Returns the event at `index`, from 0 to `length - 1`. */
  at(index: number): E
}

/** Passes repeated events to a sink, as a batch if it supports that. */
export function emitAll<E>(sink: Sink<E>, events: EventBatch<E>): void {
  if (sink.repeat !== undefined) sink.repeat(events)
  else for (let index = 0; index < events.length; index += 1) sink.emit(events.at(index))
}
