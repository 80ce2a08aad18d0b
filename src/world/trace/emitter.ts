import { EventEmitter } from 'eventemitter3'
import type { Repetition } from '../../sim/kernel/sink.ts'
import type { StampedEvent, WorldSink } from '../runtime/trace-record.ts'
import type { Recorded, TraceEvent } from './event.ts'

/** What can be listened to: one kind of event, or `*` for all. */
export type EventKind = TraceEvent['kind'] | '*'

/** A chronicled event of a kind; of any kind for `*`. */
export type RecordedOf<K extends EventKind> = K extends '*'
  ? Recorded
  : StampedEvent<Extract<TraceEvent, { readonly kind: K }>>

/** Gets a chronicled event. What it returns changes nothing in the run. */
export type RunListener<K extends EventKind = '*'> = (recorded: RecordedOf<K>) => void

/** The emitter's event map: each kind has its own payload type. */
type RunEventMap = { [K in EventKind]: [recorded: RecordedOf<K>] }

interface Registration {
  readonly listener: unknown
  readonly guarded: (recorded: Recorded) => void
}

/**
 * The subscription face of a run. It is fed only for kinds that somebody listens to.
 *
 * Listeners cannot steer: when one throws, the others still hear, and the event is handled in full.
 * Then `rethrow` hands on what was thrown.
 */
export class RunEvents implements WorldSink {
  private readonly emitter = new EventEmitter<RunEventMap>()
  private readonly registrations = new Map<EventKind, Registration[]>()
  private thrown: { readonly value: unknown } | undefined

  /** Calls the listener for each event of the kind from now on, in order of registration. */
  on<K extends EventKind>(kind: K, listener: RunListener<K>): this {
    return this.add(kind, listener, listener)
  }

  /** Like `on`, for the next event only. */
  once<K extends EventKind>(kind: K, listener: RunListener<K>): this {
    return this.add(kind, listener, (recorded: RecordedOf<K>) => {
      this.off(kind, listener)
      listener(recorded)
    })
  }

  /** Ends the oldest registration of this listener for this kind; nothing happens without one. */
  off<K extends EventKind>(kind: K, listener: RunListener<K>): this {
    const registrations = this.registrations.get(kind) ?? []
    const position = registrations.findIndex((registration) => registration.listener === listener)
    const [registration] = position < 0 ? [] : registrations.splice(position, 1)
    if (registration !== undefined) this.emitter.off(kind, registration.guarded)
    return this
  }

  /** Whether a listener would hear an event of this kind. */
  wants(kind: string): boolean {
    return this.emitter.listenerCount(kind as EventKind) > 0 || this.emitter.listenerCount('*') > 0
  }

  /** True when there has ever been a listener. */
  get isUsed(): boolean {
    return this.registrations.size > 0
  }

  /** Tells those who listen for the kind, then those who listen for everything. */
  emit(event: StampedEvent): void {
    if (this.registrations.size === 0) return
    const args = [event] as RunEventMap[TraceEvent['kind']]
    const { kind } = args[0].event
    if (this.registrations.has(kind)) this.emitter.emit(kind, ...args)
    if (this.registrations.has('*')) this.emitter.emit('*', args[0])
  }

  /** The same for repeated events. */
  repeat(events: Repetition<StampedEvent>): void {
    if (![...events.kinds].some((kind) => this.wants(kind))) return
    for (let place = 0; place < events.length; place += 1) this.emit(events.at(place))
  }

  /** Drops the event: routine events are for checks only. */
  routine(_event: StampedEvent): void {}

  /** Drops the packet: packets have no listeners. */
  packet(): void {}

  /** Whether a listener has thrown something that `rethrow` has not handed on yet. */
  get hasThrown(): boolean {
    return this.thrown !== undefined
  }

  /** Throws what the first listener threw since the last call; returns when none did. */
  rethrow(): void {
    const { thrown } = this
    this.thrown = undefined
    if (thrown !== undefined) throw thrown.value
  }

  private add<K extends EventKind>(
    kind: K,
    listener: RunListener<K>,
    called: RunListener<K>,
  ): this {
    const guarded = (recorded: Recorded): void => {
      try {
        // The emitter hands on events of this kind only.
        called(recorded as RecordedOf<K>)
      } catch (value) {
        this.thrown ??= { value }
      }
    }
    const registrations = this.registrations.get(kind) ?? []
    this.registrations.set(kind, [...registrations, { listener, guarded }])
    this.emitter.on(kind, guarded)
    return this
  }
}
