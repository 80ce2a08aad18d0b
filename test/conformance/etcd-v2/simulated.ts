import type { ExchangeId, Headers } from '../../../src/sim/network/http.ts'
import type { StampedEvent, WorldSink } from '../../../src/world/runtime/trace-record.ts'
import type { TraceEvent } from '../../../src/world/trace/event.ts'
import { recordingMs } from './rules.ts'
import { BESIDE_PROGRAM, MEMBER_PROGRAM } from './steps.ts'
import { ENDPOINT } from './topology.ts'

/** One exchange between a machine and the endpoint in a simulated run. */
export interface SimExchange {
  readonly atMs: number
  readonly from: string
  readonly method: string
  readonly path: string
  readonly headers: Headers
  readonly body: string
  status: number | null
  answerHeaders: Headers
  answer: string
  answeredMs: number | null
  /** When the client gave it up or lost it. */
  failedMs: number | null
}

/** One line that a process printed. */
export interface SimLine {
  readonly atMs: number
  readonly text: string
}

/** What a request from outside came to. */
export interface SimAnswer {
  readonly status: number
  readonly headers: Headers
  readonly body: string
  readonly atMs: number
}

/** How a process of a machine ended. */
export interface SimExit {
  readonly machine: string
  readonly atMs: number
  readonly code: number | null
  readonly signal: string | null
}

/** One election won in a simulated run. */
export interface SimElection {
  readonly machine: string
  readonly atMs: number
}

const MEMBERS: ReadonlySet<string> = new Set([MEMBER_PROGRAM, BESIDE_PROGRAM])

/** Gathers what a recording can be compared with; times are those of the recording. */
export class Gatherer implements WorldSink {
  readonly exchanges: SimExchange[] = []
  readonly lines = new Map<string, SimLine[]>()
  readonly exits: SimExit[] = []
  readonly answers = new Map<string, SimAnswer>()
  readonly failures = new Map<string, { readonly failure: string; readonly atMs: number }>()
  readonly called = new Map<string, number>()
  private readonly open = new Map<ExchangeId, SimExchange>()
  private readonly senders = new Map<ExchangeId, string>()

  /** Machine that sent a request; empty when it left none. */
  senderOf(exchange: ExchangeId): string {
    return this.senders.get(exchange) ?? ''
  }

  emit(stamped: StampedEvent): void {
    // The world emits nothing else.
    const event = stamped.event as TraceEvent
    const machine = stamped.machine ?? ''
    const atMs = recordingMs(stamped.t)
    switch (event.kind) {
      case 'http.requested':
        if (event.to === ENDPOINT) this.requested(atMs, machine, event)
        return
      case 'http.responded':
        this.answered(atMs, event)
        return
      case 'http.failed': {
        const exchange = this.open.get(event.exchange)
        if (exchange !== undefined) exchange.failedMs = atMs
        return
      }
      case 'process.exited':
        if (!MEMBERS.has(event.program)) return
        this.exits.push({ machine, atMs, code: event.code, signal: event.signal })
        return
      case 'journal.line':
        if (MEMBERS.has(event.source)) this.line(machine, atMs, event.text)
        return
      case 'client.requested':
        this.called.set(event.id, atMs)
        return
      case 'client.responded':
        this.answers.set(event.id, { ...event, atMs })
        return
      case 'client.failed':
        this.failures.set(event.id, { failure: event.failure, atMs })
        return
      default:
    }
  }

  routine(): void {}

  packet(): void {}

  private requested(
    atMs: number,
    from: string,
    event: Extract<TraceEvent, { kind: 'http.requested' }>,
  ): void {
    const { exchange: id, method, path, headers, body } = event
    const exchange = {
      atMs,
      from,
      method,
      path,
      headers,
      body,
      status: null,
      answerHeaders: [],
      answer: '',
      answeredMs: null,
      failedMs: null,
    }
    this.senders.set(id, from)
    this.exchanges.push(exchange)
    this.open.set(id, exchange)
  }

  private answered(atMs: number, event: Extract<TraceEvent, { kind: 'http.responded' }>): void {
    const exchange = this.open.get(event.exchange)
    if (exchange === undefined) return
    exchange.status = event.status
    exchange.answerHeaders = event.headers
    exchange.answer = event.body
    exchange.answeredMs = atMs
  }

  private line(machine: string, atMs: number, text: string): void {
    const lines = this.lines.get(machine) ?? []
    lines.push({ atMs, text })
    this.lines.set(machine, lines)
  }
}
