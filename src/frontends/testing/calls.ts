import { AsyncResource } from 'node:async_hooks'
import type { SimTime } from '../../base/time.ts'
import type { Simulation } from '../../harness/run/simulation.ts'
import { methodOf } from '../../sim/network/http.ts'
import type { TraceEvent } from '../../world/trace/event.ts'
import type { Caller, Life, Sent, WebRequest } from './app-context.ts'

type ClientEvent = Extract<
  TraceEvent,
  { readonly kind: 'client.head' | 'client.chunk' | 'client.responded' | 'client.failed' }
>

/** What the requests of a machine's code need of it. */
export interface CallingLife extends Pick<Life, 'machine' | 'over' | 'wake'> {
  /** Timers and requests that can still wake it. */
  waits: number
}

interface Call {
  readonly id: string
  readonly life: CallingLife
  readonly request: WebRequest
  readonly caller: Caller
  /** The code that has asked is told within its own asynchronous context. */
  readonly context: AsyncResource
  /** The request's body once it is whole. */
  body: Buffer | undefined
  /** What follows the body of an open request that is still to be sent. */
  readonly further: (Buffer | null)[]
  readonly news: ClientEvent[]
  sentAt: SimTime
  heardAt: SimTime
  stopWaiting: () => void
}

/**
 * The requests of simulated code. Each is a `relay` step of the run: whoever repeats the run needs the code no
 * more.
 */
export class Calls {
  private readonly run: Simulation
  private readonly tell: (job: () => void) => void
  private readonly open = new Map<string, Call>()
  /** In the order in which they were made: a body may be whole later than that of a later request. */
  private readonly unsent: Call[] = []
  /** The names of requests are part of a run's history. */
  private count = 0

  /** @param tell Takes what is to be done before time goes on. */
  constructor(run: Simulation, tell: (job: () => void) => void) {
    this.run = run
    this.tell = tell
    const hear = ({ event }: { readonly event: ClientEvent }): void => this.hear(event)
    run.on('client.head', hear)
    run.on('client.chunk', hear)
    run.on('client.responded', hear)
    run.on('client.failed', hear)
  }

  /** Takes a request. */
  take(life: CallingLife, request: WebRequest, caller: Caller): Sent {
    this.count += 1
    const call: Call = {
      id: `${life.machine}-${this.count}`,
      life,
      request,
      caller,
      context: new AsyncResource('ETCDSIMCALL'),
      body: undefined,
      further: [],
      news: [],
      sentAt: 0,
      heardAt: 0,
      stopWaiting: () => undefined,
    }
    this.open.set(call.id, call)
    this.unsent.push(call)
    life.waits += 1
    this.awaitBody(call)
    return {
      sendMore: (body) => this.sendMore(call, body),
      hangUp: () => this.hangUp(call),
    }
  }

  /** Closes the open requests of code that is over while its machine goes on. */
  leave(life: CallingLife): void {
    for (const call of [...this.open.values()]) {
      if (call.life === life && call.request.isOpen === true) this.hangUp(call)
    }
  }

  /** Sends what can be sent. */
  send(): void {
    for (const call of [...this.unsent]) {
      const isOver = call.life.over.aborted || !this.open.has(call.id)
      if (!isOver && call.body === undefined) continue
      this.unsent.splice(this.unsent.indexOf(call), 1)
      if (!isOver) this.relay(call, call.body ?? Buffer.alloc(0))
    }
  }

  private awaitBody(call: Call): void {
    const { body } = call.request
    if (!(body instanceof Promise)) call.body = body
    else {
      body.then(
        (whole) => {
          call.body = whole
        },
        // Whoever gives the body knows of its failure.
        () => this.close(call),
      )
    }
  }

  private relay(call: Call, body: Buffer): void {
    const { request, life } = call
    const { url, headers, connectUs, isOpen = false } = request
    this.run.plan(this.run.now, {
      kind: 'relay',
      id: call.id,
      via: life.machine,
      to: { host: url.hostname, port: Number(url.port || 80) },
      method: methodOf(request.method) ?? 'GET',
      path: url.pathname + url.search,
      headers,
      body: body.toString('latin1'),
      ...(Number.isFinite(connectUs) ? { connectTimeoutUs: connectUs } : {}),
      ...(isOpen ? { isOpen } : {}),
    })
    call.sentAt = this.run.now
    for (const piece of call.further.splice(0)) this.sendMore(call, piece)
    call.heardAt = this.run.now
    this.waitOn(call, request.silenceUs)
  }

  private sendMore(call: Call, piece: Buffer | null): void {
    const { id, life, further } = call
    if (life.over.aborted || !this.open.has(id)) return
    if (this.unsent.includes(call)) further.push(piece)
    else {
      // What is planned for now is done a microsecond later at most, and only then it is under way.
      const at = Math.max(this.run.now, call.sentAt + 2)
      this.run.plan(at, {
        kind: 'send',
        id,
        body: piece === null ? null : piece.toString('latin1'),
      })
    }
  }

  private hear(event: ClientEvent): void {
    const call = this.open.get(event.id)
    if (call === undefined) return
    call.news.push(event)
    if (call.news.length === 1) this.tell(() => this.pass(call))
  }

  /** Hands over all that has come: several pieces may have come in one packet. */
  private pass(call: Call): void {
    for (const event of call.news.splice(0)) {
      if (call.life.over.aborted || !this.open.has(call.id)) return
      call.heardAt = this.run.now
      call.context.runInAsyncScope(() => this.passOne(call, event))
    }
  }

  private passOne(call: Call, event: ClientEvent): void {
    const { caller } = call
    if (event.kind === 'client.head') caller.head(event.status, event.headers)
    else if (event.kind === 'client.chunk') caller.data(Buffer.from(event.body, 'latin1'))
    else {
      this.close(call)
      if (event.kind === 'client.responded') caller.end()
      else caller.fail(event.failure)
    }
  }

  /** Gives up when the client has waited for long enough since it last heard something. */
  private waitOn(call: Call, span: SimTime): void {
    if (!Number.isFinite(span)) return
    call.stopWaiting = call.life.wake(span, () => {
      const left = call.heardAt + call.request.silenceUs - this.run.now
      if (left > 0) return this.waitOn(call, left)
      this.hangUp(call)
      call.context.runInAsyncScope(() => call.caller.fail('silence'))
    })
  }

  private hangUp(call: Call): void {
    const { id, life } = call
    if (!this.open.has(id)) return
    const isSent = !this.unsent.includes(call)
    this.close(call)
    // A machine without power has no connections left.
    if (isSent && !life.over.aborted) this.run.plan(this.run.now, { kind: 'hang-up', id })
  }

  private close(call: Call): void {
    call.stopWaiting()
    if (this.open.delete(call.id)) call.life.waits -= 1
  }
}
