import type { DomainEvent } from '../../../src/sim/host/event.ts'
import type { ExchangeId, Headers } from '../../../src/sim/network/http.ts'
import type { TraceEvent, TraceRecord, WorldSink } from '../../../src/world/trace-record.ts'
import { recordingMs } from './rules.ts'
import { MEMBER_PROGRAM, SECONDARY_PROGRAM } from './steps.ts'
import { ENDPOINT_HOST } from './topology.ts'

/** A simulated request from a machine to the discovery endpoint, with its response. */
export interface SimExchange {
  readonly atMs: number
  readonly from: string
  readonly method: string
  readonly path: string
  readonly headers: Headers
  readonly body: string
  status: number | null
  responseHeaders: Headers
  responseBody: string
  respondedMs: number | null
  /** When the request timed out or its connection was lost. */
  failedMs: number | null
}

/** A log line of a simulated process. */
export interface SimLine {
  readonly atMs: number
  readonly text: string
}

/** The response to an external request. */
export interface SimResponse {
  readonly status: number
  readonly headers: Headers
  readonly body: string
  readonly atMs: number
}

export interface SimExit {
  readonly machine: string
  readonly atMs: number
  readonly code: number | null
  readonly signal: string | null
}

const MEMBERS: ReadonlySet<string> = new Set([MEMBER_PROGRAM, SECONDARY_PROGRAM])

/** Collects the output of a simulated run for comparison. Times are converted to recording time. */
export class OutputCollector implements WorldSink {
  readonly exchanges: SimExchange[] = []
  readonly lines = new Map<string, SimLine[]>()
  readonly exits: SimExit[] = []
  readonly responses = new Map<string, SimResponse>()
  readonly failures = new Map<string, { readonly failure: string; readonly atMs: number }>()
  readonly requestedAt = new Map<string, number>()
  private readonly open = new Map<ExchangeId, SimExchange>()
  private readonly senders = new Map<ExchangeId, string>()

  /**
   * Returns the machine that sent a request to the endpoint, or an empty string if it is unknown.
   */
  senderOf(exchange: ExchangeId): string {
    return this.senders.get(exchange) ?? ''
  }

  emit(record: TraceRecord<DomainEvent>): void {
    // The world emits only trace events.
    const event = record.event as TraceEvent
    const machine = record.machine ?? ''
    const atMs = recordingMs(record.t)
    switch (event.kind) {
      case 'http.requested':
        if (event.to === ENDPOINT_HOST) this.recordRequest(atMs, machine, event)
        return
      case 'http.responded':
        this.recordResponse(atMs, event)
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
        if (MEMBERS.has(event.source)) this.recordLine(machine, atMs, event.text)
        return
      case 'client.requested':
        this.requestedAt.set(event.id, atMs)
        return
      case 'client.responded':
        this.responses.set(event.id, { ...event, atMs })
        return
      case 'client.failed':
        this.failures.set(event.id, { failure: event.failure, atMs })
        return
      default:
    }
  }

  private recordRequest(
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
      responseHeaders: [],
      responseBody: '',
      respondedMs: null,
      failedMs: null,
    }
    this.senders.set(id, from)
    this.exchanges.push(exchange)
    this.open.set(id, exchange)
  }

  private recordResponse(
    atMs: number,
    event: Extract<TraceEvent, { kind: 'http.responded' }>,
  ): void {
    const exchange = this.open.get(event.exchange)
    if (exchange === undefined) return
    exchange.status = event.status
    exchange.responseHeaders = event.headers
    exchange.responseBody = event.body
    exchange.respondedMs = atMs
  }

  private recordLine(machine: string, atMs: number, text: string): void {
    const lines = this.lines.get(machine) ?? []
    lines.push({ atMs, text })
    this.lines.set(machine, lines)
  }
}
