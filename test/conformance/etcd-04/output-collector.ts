import type { DomainEvent } from '../../../src/sim/host/event.ts'
import type { Headers } from '../../../src/sim/network/http.ts'
import type { TraceEvent, TraceRecord, WorldSink } from '../../../src/world/trace-record.ts'

/** An HTTP request and its response in the simulated run. */
export interface SimExchange {
  readonly at: number
  readonly from: string
  readonly to: string
  readonly port: number
  readonly method: string
  readonly path: string
  readonly body: string
  status: number | null
  headers: Headers
  responseBody: string
  /** Milliseconds until the request failed, or null if it did not fail. */
  failedAfterMs: number | null
}

/** A journal line of a simulated etcd. */
export interface SimLine {
  readonly at: number
  readonly boot: number
  readonly text: string
}

/** Called for every request that a host sends. */
export type OnRequest = (from: string, to: string, path: string) => void

/** Collects the output of a simulated run for comparison with the recording. */
export class OutputCollector implements WorldSink {
  readonly exchanges: SimExchange[] = []
  readonly lines = new Map<string, SimLine[]>()
  readonly exits: {
    machine: string
    boot: number
    at: number
    code: number | null
    signal: string | null
  }[] = []
  readonly starts: { machine: string; boot: number; at: number }[] = []
  readonly responses = new Map<
    string,
    { status: number; headers: Headers; body: string; at: number }
  >()
  /** Each transition to candidate. */
  readonly campaigns: { readonly machine: string; readonly at: number }[] = []
  /** Start time of each client request, by request ID. */
  readonly requestedAt = new Map<string, number>()
  readonly failures: { at: number; from: string; to: string; port: number; failure: string }[] = []
  private readonly open = new Map<number, SimExchange>()
  private readonly boots = new Map<string, number>()
  private readonly onRequest: OnRequest

  constructor(onRequest: OnRequest) {
    this.onRequest = onRequest
  }

  emit(record: TraceRecord<DomainEvent>): void {
    const event = record.event as TraceEvent
    const machine = record.machine ?? ''
    switch (event.kind) {
      case 'http.requested':
        this.recordRequest(record.t, machine, event)
        return
      case 'http.responded': {
        const exchange = this.open.get(event.exchange)
        if (exchange === undefined) return
        exchange.status = event.status
        exchange.headers = event.headers
        exchange.responseBody = event.body
        return
      }
      case 'http.failed': {
        const exchange = this.open.get(event.exchange)
        if (exchange !== undefined) exchange.failedAfterMs = (record.t - exchange.at) / 1000
        this.failures.push({ at: record.t, from: machine, ...event })
        return
      }
      case 'process.started':
        if (event.program !== 'etcd') return
        this.boots.set(machine, (this.boots.get(machine) ?? 0) + 1)
        this.starts.push({ machine, boot: this.bootOf(machine), at: record.t })
        return
      case 'process.exited':
        if (event.program !== 'etcd') return
        this.exits.push({ machine, boot: this.bootOf(machine), at: record.t, ...event })
        return
      case 'journal.line':
        if (event.source === 'etcd') this.recordLine(machine, record.t, event.text)
        return
      case 'raft.became-candidate':
        this.campaigns.push({ machine, at: record.t })
        return
      case 'client.requested':
        this.requestedAt.set(event.id, record.t)
        return
      case 'client.responded':
        this.responses.set(event.id, { ...event, at: record.t })
        return
      default:
    }
  }

  emitTransient(record: TraceRecord<DomainEvent>): void {
    const event = record.event as TraceEvent
    if (event.kind !== 'http.failed') return
    this.failures.push({ at: record.t, from: record.machine ?? '', ...event })
  }

  private bootOf(machine: string): number {
    return this.boots.get(machine) ?? 0
  }

  private recordRequest(
    at: number,
    from: string,
    event: Extract<TraceEvent, { kind: 'http.requested' }>,
  ): void {
    const { exchange: id, to, port, method, path, body } = event
    this.onRequest(from, to, path)
    const exchange = {
      at,
      from,
      to,
      port,
      method,
      path,
      body,
      status: null,
      headers: [],
      responseBody: '',
      failedAfterMs: null,
    }
    this.exchanges.push(exchange)
    this.open.set(id, exchange)
  }

  private recordLine(machine: string, at: number, text: string): void {
    const lines = this.lines.get(machine) ?? []
    lines.push({ at, boot: this.bootOf(machine), text })
    this.lines.set(machine, lines)
  }
}
