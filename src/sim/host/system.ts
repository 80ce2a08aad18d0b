import type { Micros } from '../../base/time.ts'
import type { Body, Endpoint, ExchangeId, Head, HttpRequest, Timeouts } from '../network/http.ts'
import type { Disk } from './disk.ts'
import type { DomainEvent } from './event.ts'
import type { ProcessId, Signal, StartOptions, TimerName } from './process.ts'

/** How a program begins a line that it prints at a time of its wall clock, microseconds since 1970. */
export type DateLine = (wallClock: Micros) => string

/** Whether a port could be opened; the words about it are the program's own. */
export type ListenResult = 'listening' | 'address-in-use'

/**
 * What an operating system offers a program. Everything a program learns or does goes through here.
 */
export interface System {
  /** This process's number. */
  readonly process: ProcessId
  /** Name of the machine in the scenario ("m1"). For events and messages, never for decisions. */
  readonly machine: string
  /** Microseconds on the machine's monotonic clock (true time with the machine's drift). */
  monotonic(): Micros
  /** Microseconds since 1970-01-01T00:00:00Z on the machine's own wall clock. */
  wallClock(): Micros
  /**
   * Arms a timer of this process, or overwrites the deadline of the armed one of that name and key.
   * @param key 0..2^24-1, so that one name can serve many.
   * @param delay On the machine's monotonic clock; at least 0.
   */
  setTimer(timer: TimerName, key: number, delay: Micros): void
  /** Disarms a timer; nothing happens when it is not armed. */
  clearTimer(timer: TimerName, key: number): void
  /** Sends a request; exactly one of `ended` and `failed` will follow, after `head` and `chunk`s. */
  request(target: Endpoint, request: HttpRequest, timeouts: Timeouts): ExchangeId
  /** Sends more of the body of a request that is open (`isOpen`). */
  send(exchange: ExchangeId, body: Body): void
  /** Ends the body of a request that is open; its answer may go on. */
  closeSend(exchange: ExchangeId): void
  /** Gives up an exchange of this client; no further input about it follows. */
  abort(exchange: ExchangeId): void
  /**
   * Opens a port. It is this process's until the process ends: whoever else asks for it meanwhile, this
   * process included, is told that it is in use.
   * @param address One of the machine's own; all of them when left out, empty, `0.0.0.0` or `::`.
   */
  listen(port: number, address?: string): ListenResult
  /** Whether an address can be bound: one of the machine's own, or what stands for all. */
  hasAddress(ip: string): boolean
  /** Begins the answer to a request that this process was handed; `write` and `end` follow. */
  respond(exchange: ExchangeId, head: Head): void
  /** Sends a further part of the answer's body. */
  write(exchange: ExchangeId, body: Body): void
  /** Ends the answer. */
  end(exchange: ExchangeId): void
  /** The whole answer at once: one packet, where three calls would send three. */
  answer(exchange: ExchangeId, head: Head, body: Body): void
  /** Closes the connection of an exchange without an answer: the client sees `reset`. */
  drop(exchange: ExchangeId): void
  readonly disk: Disk
  /**
   * A whole number from `low` to `high`, both included, drawn from the stream named
   * `<purpose> <machine>`. The purpose is a literal.
   */
  draw(purpose: string, low: number, high: number): number
  /**
   * Writes a line to standard output: it lands in the machine's journal.
   * @param date What the program itself puts before the text; nothing when left out.
   */
  log(text: string, date?: DateLine): void
  /** Tells the trace. */
  emit<E extends DomainEvent>(event: E): void
  /**
   * Tells the checks about something that happens for ever in an idle cluster (a clock entry in the
   * log): never kept in the chronicle.
   */
  emitTransient<E extends DomainEvent>(event: E): void
  /** Tells whoever started this process that it is up now, as by sd_notify; once is enough. */
  notifyReady(): void
  /** Ends this process; nothing else is handled afterwards. */
  exit(code: number): void
  /** Ends this process as if nobody had handled the signal, when all is in order. */
  exitBySignal(signal: Signal): void
}

/** What init may do besides: start and end other processes of its machine. */
export interface InitSystem extends System {
  /**
   * Loads a program by name; it starts after its drawn start time.
   * `source` is the journal's identifier of its lines.
   */
  spawn(program: string, source: string, options: StartOptions): ProcessId
  kill(process: ProcessId, signal: Signal): void
  /**
   * Writes a journal line as another source, e.g. "systemd".
   * @param position Which of the processes that read user-data it is, from 0; 0 when left out.
   */
  logAs(source: string, text: string, position?: number): void
}
