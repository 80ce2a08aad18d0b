import { AsyncResource } from 'node:async_hooks'
import type { SimTime } from '../../base/time.ts'
import type { Simulation } from '../../harness/run/simulation.ts'
import { parseHttpMethod } from '../../sim/network/http.ts'
import type { TraceEvent } from '../../world/runtime/trace-record.ts'
import type { AppInstance, AppRequest, RequestHandle, ResponseHandler } from './app-context.ts'

type ClientEvent = Extract<
  TraceEvent,
  { readonly kind: 'client.head' | 'client.chunk' | 'client.responded' | 'client.failed' }
>

/** The part of an application instance that its requests use. */
export interface RequestOwner extends Pick<AppInstance, 'machine' | 'signal' | 'setTimer'> {
  /** Number of in-flight requests. */
  pendingRequests: number
}

interface PendingRequest {
  readonly id: string
  readonly owner: RequestOwner
  readonly request: AppRequest
  readonly handler: ResponseHandler
  /** The async context of the caller, in which the response handler runs. */
  readonly context: AsyncResource
  /** Undefined until an asynchronous request body has been read completely. */
  body: Buffer | undefined
  /**
   * Chunks of a streaming body that were written before the request was sent. Null ends the body.
   */
  readonly queuedChunks: (Buffer | null)[]
  readonly events: ClientEvent[]
  sentAt: SimTime
  lastActivityAt: SimTime
  cancelTimeout: () => void
}

/**
 * Sends the HTTP requests of application code into the simulation and delivers the responses. Each
 * request becomes a raw-request action, so the run can be replayed without the application.
 */
export class RequestDispatcher {
  private readonly run: Simulation
  private readonly enqueue: (job: () => void) => void
  private readonly inFlight = new Map<string, PendingRequest>()
  /**
   * Requests not yet sent, oldest first. A request waits here until its body is available, and
   * later ones may overtake it.
   */
  private readonly unsent: PendingRequest[] = []
  /** Counter for request IDs, which are part of the trace and so must be deterministic. */
  private count = 0

  /** @param enqueue Queues a task to run before virtual time advances. */
  constructor(run: Simulation, enqueue: (job: () => void) => void) {
    this.run = run
    this.enqueue = enqueue
    const handleEvent = ({ event }: { readonly event: ClientEvent }): void =>
      this.handleEvent(event)
    run.on('client.head', handleEvent)
    run.on('client.chunk', handleEvent)
    run.on('client.responded', handleEvent)
    run.on('client.failed', handleEvent)
  }

  /** Queues a request. The next `flush` sends it. */
  add(owner: RequestOwner, request: AppRequest, handler: ResponseHandler): RequestHandle {
    this.count += 1
    const call: PendingRequest = {
      id: `${owner.machine}-${this.count}`,
      owner,
      request,
      handler,
      context: new AsyncResource('ETCDSIMCALL'),
      body: undefined,
      queuedChunks: [],
      events: [],
      sentAt: 0,
      lastActivityAt: 0,
      cancelTimeout: () => undefined,
    }
    this.inFlight.set(call.id, call)
    this.unsent.push(call)
    owner.pendingRequests += 1
    this.awaitBody(call)
    return {
      sendMore: (body) => this.sendMore(call, body),
      disconnect: () => this.disconnect(call),
    }
  }

  /** Closes the streaming requests of an instance that exits while its machine stays up. */
  closeStreams(owner: RequestOwner): void {
    for (const call of [...this.inFlight.values()]) {
      if (call.owner === owner && call.request.isOpen === true) this.disconnect(call)
    }
  }

  /** Sends every queued request whose body is available. */
  flush(): void {
    for (const call of [...this.unsent]) {
      const isClosed = call.owner.signal.aborted || !this.inFlight.has(call.id)
      if (!isClosed && call.body === undefined) continue
      this.unsent.splice(this.unsent.indexOf(call), 1)
      if (!isClosed) this.sendRequest(call, call.body ?? Buffer.alloc(0))
    }
  }

  private awaitBody(call: PendingRequest): void {
    const { body } = call.request
    if (!(body instanceof Promise)) call.body = body
    else {
      body.then(
        (bytes) => {
          call.body = bytes
        },
        // The code that supplied the body reports the error.
        () => this.close(call),
      )
    }
  }

  private sendRequest(call: PendingRequest, body: Buffer): void {
    const { request, owner } = call
    const { url, headers, connectTimeoutUs, isOpen = false } = request
    this.run.schedule(this.run.now, {
      kind: 'raw-request',
      id: call.id,
      from: owner.machine,
      to: { host: url.hostname, port: Number(url.port || 80) },
      method: parseHttpMethod(request.method) ?? 'GET',
      path: url.pathname + url.search,
      headers,
      body: body.toString('latin1'),
      ...(Number.isFinite(connectTimeoutUs) ? { connectTimeoutUs } : {}),
      ...(isOpen ? { isOpen } : {}),
    })
    call.sentAt = this.run.now
    for (const chunk of call.queuedChunks.splice(0)) this.sendMore(call, chunk)
    call.lastActivityAt = this.run.now
    this.startReadTimer(call, request.readTimeoutUs)
  }

  private sendMore(call: PendingRequest, chunk: Buffer | null): void {
    const { id, owner, queuedChunks } = call
    if (owner.signal.aborted || !this.inFlight.has(id)) return
    if (this.unsent.includes(call)) queuedChunks.push(chunk)
    else {
      // An action scheduled for now can run up to 1 µs later. The chunk must follow the start of
      // the request.
      const at = Math.max(this.run.now, call.sentAt + 2)
      this.run.schedule(at, {
        kind: 'send',
        id,
        body: chunk === null ? null : chunk.toString('latin1'),
      })
    }
  }

  private handleEvent(event: ClientEvent): void {
    const call = this.inFlight.get(event.id)
    if (call === undefined) return
    call.events.push(event)
    if (call.events.length === 1) this.enqueue(() => this.deliverEvents(call))
  }

  /** Delivers all buffered events. One packet may have carried several chunks. */
  private deliverEvents(call: PendingRequest): void {
    for (const event of call.events.splice(0)) {
      if (call.owner.signal.aborted || !this.inFlight.has(call.id)) return
      call.lastActivityAt = this.run.now
      call.context.runInAsyncScope(() => this.deliverEvent(call, event))
    }
  }

  private deliverEvent(call: PendingRequest, event: ClientEvent): void {
    const { handler } = call
    if (event.kind === 'client.head') handler.head(event.status, event.headers)
    else if (event.kind === 'client.chunk') handler.data(Buffer.from(event.body, 'latin1'))
    else {
      this.close(call)
      if (event.kind === 'client.responded') handler.end()
      else handler.fail(event.failure)
    }
  }

  /** Fails the request once no data has arrived for its read timeout. */
  private startReadTimer(call: PendingRequest, delay: SimTime): void {
    if (!Number.isFinite(delay)) return
    call.cancelTimeout = call.owner.setTimer(delay, () => {
      const remaining = call.lastActivityAt + call.request.readTimeoutUs - this.run.now
      if (remaining > 0) return this.startReadTimer(call, remaining)
      this.disconnect(call)
      call.context.runInAsyncScope(() => call.handler.fail('read-timeout'))
    })
  }

  private disconnect(call: PendingRequest): void {
    const { id, owner } = call
    if (!this.inFlight.has(id)) return
    const isSent = !this.unsent.includes(call)
    this.close(call)
    // A machine without power has no connections to close.
    if (isSent && !owner.signal.aborted) this.run.schedule(this.run.now, { kind: 'disconnect', id })
  }

  private close(call: PendingRequest): void {
    call.cancelTimeout()
    if (this.inFlight.delete(call.id)) call.owner.pendingRequests -= 1
  }
}
