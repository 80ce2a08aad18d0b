import { EventEmitter } from 'eventemitter3'
import type { DomainEvent } from '../../sim/host/event.ts'
import type { EventBatch } from '../../sim/kernel/sink.ts'
import type { TraceEvent, TraceRecord, WorldSink } from '../trace-record.ts'
import { isOnDemand } from './event-schema.ts'

/** An event kind to subscribe to, or `*` for all kinds. */
export type EventKind = TraceEvent['kind'] | '*'

/** A trace record of the given kind, or of any kind for `*`. */
export type TraceRecordOf<K extends EventKind> = K extends '*'
  ? TraceRecord
  : TraceRecord<Extract<TraceEvent, { readonly kind: K }>>

/** Receives a trace record. The return value is ignored. */
export type RunListener<K extends EventKind = '*'> = (record: TraceRecordOf<K>) => void

type GroupOf<K> = K extends `${infer Group}.${string}` ? Group : never

/** An event kind, or the kinds with one prefix, such as `raft.*`, `raft.became-*` or `*`. */
export type EventKindPattern = EventKind | `${GroupOf<TraceEvent['kind']>}.${string}*`

type KindsOf<P extends string> = P extends `${infer Prefix}*` ? `${Prefix}${string}` : P

/** An event of one of the selected kinds, with the fields of a line of a trace file. */
export type FlatEvent<P extends EventKindPattern = '*'> = Omit<TraceRecord, 'event'> &
  Extract<TraceEvent, { readonly kind: KindsOf<P> }>

type RunEventMap = { [K in EventKind]: [recorded: TraceRecordOf<K>] }

interface Registration {
  readonly listener: unknown
  readonly guarded: (record: TraceRecord) => void
}

/**
 * Dispatches trace records to subscribers.
 *
 * Listeners cannot affect the run. If one throws, the other listeners are still called and the
 * event is handled completely. `rethrow` then reports the exception.
 */
export class RunEvents implements WorldSink {
  private readonly emitter = new EventEmitter<RunEventMap>()
  private readonly registrations = new Map<EventKind, Registration[]>()
  private thrown: { readonly value: unknown } | undefined

  /** Subscribes to future events of a kind. Listeners are called in registration order. */
  on<K extends EventKind>(kind: K, listener: RunListener<K>): this {
    return this.add(kind, listener, listener)
  }

  /** Subscribes to the next event of a kind only. */
  once<K extends EventKind>(kind: K, listener: RunListener<K>): this {
    return this.add(kind, listener, (record: TraceRecordOf<K>) => {
      this.off(kind, listener)
      listener(record)
    })
  }

  /** Removes the oldest registration of a listener for a kind, if there is one. */
  off<K extends EventKind>(kind: K, listener: RunListener<K>): this {
    const registrations = this.registrations.get(kind) ?? []
    const index = registrations.findIndex((registration) => registration.listener === listener)
    const [registration] = index < 0 ? [] : registrations.splice(index, 1)
    if (registration !== undefined) this.emitter.off(kind, registration.guarded)
    return this
  }

  hasListener(kind: string): boolean {
    return this.emitter.listenerCount(kind as EventKind) > 0 || this.emitter.listenerCount('*') > 0
  }

  /** Whether a listener has ever been registered. */
  get isUsed(): boolean {
    return this.registrations.size > 0
  }

  /** Calls the listeners for the event's kind, then the listeners for `*`. */
  emit(event: TraceRecord<DomainEvent>): void {
    if (this.registrations.size === 0) return
    const args = [event] as RunEventMap[TraceEvent['kind']]
    const { kind } = args[0].event
    if (this.registrations.has(kind)) this.emitter.emit(kind, ...args)
    if (this.registrations.has('*')) this.emitter.emit('*', args[0])
  }

  /** Returns true if a listener has subscribed to this very kind, and not just to `*`. */
  namesKind(kind: string): boolean {
    return this.isUsed && this.emitter.listenerCount(kind as EventKind) > 0
  }

  emitTransient(record: TraceRecord<DomainEvent>): void {
    const args = [record] as RunEventMap[TraceEvent['kind']]
    if (isOnDemand(record.event.kind)) this.emitter.emit(args[0].event.kind, ...args)
  }

  /** Emits the events of a fast-forwarded period, if any of their kinds has a listener. */
  repeat(events: EventBatch<TraceRecord<DomainEvent>>): void {
    if (![...events.kinds].some((kind) => this.hasListener(kind))) return
    for (let index = 0; index < events.length; index += 1) this.emit(events.at(index))
  }

  /** Whether a listener has thrown an exception that `rethrow` has not reported yet. */
  get hasThrown(): boolean {
    return this.thrown !== undefined
  }

  /** Throws the first exception that a listener threw since the last call, if any. */
  rethrow(): void {
    const { thrown } = this
    this.thrown = undefined
    if (thrown !== undefined) throw thrown.value
  }

  private add<K extends EventKind>(
    kind: K,
    listener: RunListener<K>,
    callback: RunListener<K>,
  ): this {
    const guarded = (record: TraceRecord): void => {
      try {
        // The emitter passes only events of the registered kind.
        callback(record as TraceRecordOf<K>)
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
