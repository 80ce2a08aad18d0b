/** Where events go. A sink only takes: nothing it does can reach back into the run. */
export interface Sink<E> {
  /** Takes one event. */
  emit(event: E): void
  /** Takes many events at once; a sink without it gets them one by one, see `emitAll`. */
  repeat?(events: Repetition<E>): void
}

/**
 * Events that came round again and again while a quiet time was leapt over, in order. Each is made when it is
 * asked for.
 */
export interface Repetition<E> {
  readonly length: number
  /** The kinds that are among them. */
  readonly kinds: ReadonlySet<string>
  /** One of them. @param place From 0 to `length`, which is excluded. */
  at(place: number): E
}

/** Hands repeated events to a sink as it takes them. */
export function emitAll<E>(sink: Sink<E>, events: Repetition<E>): void {
  if (sink.repeat !== undefined) sink.repeat(events)
  else for (let place = 0; place < events.length; place += 1) sink.emit(events.at(place))
}
