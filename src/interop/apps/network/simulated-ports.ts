import { Socket } from 'node:net'
import { formatDuration } from '../../../base/text/duration.ts'
import type { SimTime } from '../../../base/time.ts'
import { hasV3Api } from '../../../base/version.ts'
import { rawRequestProgram } from '../../../etcd/client/raw-request.ts'
import { checkHandshake } from '../../../sim/network/tls.ts'
import type { TraceEvent } from '../../../world/trace-record.ts'
import { createWireServer } from '../../wire/server.ts'
import { type Exchange, maxMessageBytesOn, type UpstreamRequest } from '../../wire/upstream.ts'
import { attachSocket } from '../node/socket.ts'
import { AppProcess, type Runtime } from '../runtime/process.ts'
import type { SentCall } from '../slow-calls.ts'
import type { Call } from './calls.ts'
import {
  type CallResult,
  classifyAnswer,
  describeRequest,
  describeResponse,
  describeWatchRequests,
  toCallFacts,
  toConnectionFacts,
} from './describe-call.ts'
import type { TcpSocket } from './tcp.ts'

/** An accepted connection, with the simulated process that parses its bytes into requests. */
interface Connection {
  readonly socket: TcpSocket
  readonly process: AppProcess
  readonly stream: Socket
}

/** A request that has been submitted to the simulation. */
interface OpenRequest {
  readonly id: string
  readonly connection: Connection
  readonly upstream: UpstreamRequest
  readonly call: Call
  /** The description of the request. */
  readonly summary: string
  /** The client's record of the call. Undefined for a gRPC stream. */
  readonly sent: SentCall | undefined
  /**
   * Request chunks that are queued until the request starts in the simulation. Undefined once it
   * has started.
   */
  unsent: Parameters<Exchange['send']>[0][] | undefined
  /** Response events that have not yet been delivered to the connection's process. */
  readonly events: TraceEvent[]
  status: number
  /** True while the first of `events` is held back by a fault. */
  isDelayed: boolean
}

/**
 * Connects applications to the ports of simulated programs, such as etcd.
 *
 * A connection's bytes cross the network first, and are parsed into requests on the server's host.
 * Each request then becomes a `raw-request` action from that host to itself, so the run can be
 * replayed without the application.
 */
export class SimulatedPorts {
  private readonly runtime: Runtime
  private readonly connections = new Set<Connection>()
  private readonly requests = new Map<string, OpenRequest>()
  /** The streams that neither side has ended. Unlike `requests`, they outlast their connection. */
  private readonly streams = new Set<OpenRequest>()
  private requestCount = 0

  constructor(runtime: Runtime) {
    this.runtime = runtime
    const { scheduler, network, hosts } = runtime
    network.acceptForProgram = (socket) => this.accept(socket)
    scheduler.on('client.requested', ({ event }) => this.handleStart(event.id))
    for (const kind of [
      'client.head',
      'client.chunk',
      'client.responded',
      'client.failed',
    ] as const) {
      scheduler.on(kind, ({ event }) => this.handleEvent(event.id, event))
    }
    scheduler.on('process.exited', ({ machine, event }) => {
      if (event.program !== rawRequestProgram.name)
        scheduler.after(0, () => this.handleExit(machine))
    })
    hosts.onPowerOff((host) => this.handleExit(host))
  }

  /** Adds a timeline row for each stream whose client has not noticed that its connection is gone. */
  reportDeadStreams(): void {
    for (const stream of this.streams) {
      if (!stream.connection.socket.peer?.isHalfOpen) continue
      const result = 'still waits on a half-open connection, which a keepalive would detect'
      this.addRow(stream.call, `${stream.summary}: ${result}`, { error: 'half-open' })
    }
  }

  /** @param text The request and its result, without the server. */
  private addRow(call: Call, text: string, result: CallResult) {
    const { error, lease } = result
    const facts = { call: toCallFacts(call, text, result), ...(lease && { lease }) }
    const kind = error === undefined ? 'call' : 'failed'
    return this.runtime.timeline.add(kind, call.caller, `${call.callee} ${text}`, facts)
  }

  closeAll(): void {
    for (const connection of this.connections) this.close(connection)
  }

  private accept(socket: TcpSocket): void {
    const { runtime } = this
    const { host } = socket.local
    const process = new AppProcess(runtime, {
      host,
      pid: 0,
      onExit(exit) {
        if (exit.kind === 'threw') runtime.scheduler.fail(exit.value)
      },
    })
    const stream = process.enter(() =>
      attachSocket(process, new Socket({ allowHalfOpen: true }), socket),
    )
    const connection = { socket, process, stream }
    this.connections.add(connection)
    process.schedule(0, () => {
      const server = createWireServer({
        upstream: {
          submit: (request) => this.submit(connection, request),
          maxMessageBytes: () => maxMessageBytesOn(runtime.scheduler.lagging, host),
        },
        servesGrpc: hasV3Api(runtime.scheduler.lagging.scenario.etcdVersion),
        onError: (error) => runtime.scheduler.fail(error),
      })
      stream.on('error', () => undefined)
      stream.on('close', () => process.schedule(0, () => this.close(connection)))
      const required = runtime.network.requiredTls(host, socket.local.port)
      if (required === undefined) server.emit('connection', stream)
      else {
        // A client such as grpc-js starts TLS only after it has connected.
        stream.once('readable', () =>
          process.schedule(0, () => {
            if (this.shakeHands(connection, required)) server.emit('connection', stream)
          }),
        )
      }
    })
  }

  /** Returns false, and closes the connection, if its client does not meet the port's TLS mode. */
  private shakeHands(connection: Connection, required: 'on' | 'mutual'): boolean {
    const { local, remote, peer } = connection.socket
    const failure = checkHandshake(peer?.tls?.mode ?? 'off', required)
    if (failure === undefined) return true
    const missing = failure === 'scheme-mismatch' ? 'https' : 'a client certificate'
    const text = `${local.host} requires ${missing}`
    peer?.contacts?.answers.set('misdirected', text)
    this.runtime.timeline.add('failed', remote.host, text, {
      call: toConnectionFacts(text, failure),
    })
    this.close(connection)
    return false
  }

  private close(connection: Connection): void {
    this.connections.delete(connection)
    connection.socket.reset()
    // Destroy the stream, so that Node can free the HTTP/2 session.
    connection.process.enter(() => connection.stream.destroy())
    connection.process.end({ kind: 'killed', reason: 'the end of its connection' })
    for (const request of this.requests.values()) {
      if (request.connection === connection) this.cancel(request)
    }
  }

  /** After a process has exited on a host, resets the connections to the ports that it closed. */
  private handleExit(host: string | null): void {
    const affected = [...this.connections].filter(({ socket }) => socket.local.host === host)
    if (affected.length === 0) return
    const open = this.runtime.scheduler.simulation.world
      .openPorts()
      .filter((port) => port.host === host)
    for (const connection of affected) {
      if (!open.some(({ port }) => port === connection.socket.local.port)) this.close(connection)
    }
  }

  private submit(connection: Connection, upstream: UpstreamRequest): Exchange {
    const { local, remote, peer } = connection.socket
    if (peer?.contacts !== undefined) peer.contacts.etcdCalls += 1
    const { method, path, body } = upstream.request
    const ends = { caller: remote.host, callee: local.host }
    const call = this.runtime.network.calls.request({
      ...ends,
      method,
      path,
      body,
      isStream: upstream.isWatch,
    })
    this.requestCount += 1
    // A walkthrough reads the sender from this ID; see `findCaller`.
    const id = `${remote.host}-${this.requestCount}`
    const summary = describeRequest(call, body)
    const request = {
      id,
      summary,
      connection,
      upstream,
      call,
      sent: this.runtime.timeline.calls.receive(connection.socket, path, summary),
      unsent: [],
      events: [],
      status: 0,
      isDelayed: false,
    }
    this.requests.set(id, request)
    if (call.isStream) this.streams.add(request)
    const to = { host: local.address, port: local.port }
    this.runtime.scheduler.apply({
      kind: 'raw-request',
      id,
      from: local.host,
      to,
      ...upstream.request,
    })
    return { send: (body) => this.send(request, body), cancel: () => this.cancel(request) }
  }

  private send(request: OpenRequest, body: Parameters<Exchange['send']>[0]): void {
    const { id, call, unsent } = request
    if (!this.requests.has(id)) return
    if (unsent !== undefined) {
      unsent.push(body)
      return
    }
    this.runtime.scheduler.apply({ kind: 'send', id, body })
    if (typeof body !== 'object' || body === null || !('messages' in body)) return
    for (const text of describeWatchRequests(call, body)) this.addRow(call, text, {})
  }

  /** Removes a request from the open ones. Returns false if it had already ended. */
  private end(request: OpenRequest): boolean {
    const { socket } = request.connection
    if (!socket.peer?.isHalfOpen) this.streams.delete(request)
    return this.requests.delete(request.id)
  }

  private cancel(request: OpenRequest): void {
    if (!this.end(request)) return
    const { id, call, sent, status, summary } = request
    this.runtime.scheduler.apply({ kind: 'disconnect', id })
    if (status !== 0 || this.runtime.scheduler.failure !== undefined) return
    const row = this.addRow(call, `${summary}: abandoned without a response`, {
      error: 'abandoned',
    })
    if (sent !== undefined) sent.placeholder = row
  }

  private handleStart(id: string): void {
    const request = this.requests.get(id)
    if (request === undefined) return
    const { unsent = [] } = request
    request.unsent = undefined
    for (const body of unsent) this.send(request, body)
  }

  private handleEvent(id: string, event: TraceEvent): void {
    const request = this.requests.get(id)
    if (request === undefined || request.events.push(event) > 1) return
    request.connection.process.schedule(0, () => this.forwardEvents(request))
  }

  private forwardEvents(request: OpenRequest): void {
    const { id, events, upstream, connection } = request
    for (let [event] = events; event !== undefined && this.requests.has(id); [event] = events) {
      const delayUs = request.isDelayed ? 0 : this.record(request, event)
      request.isDelayed = false
      if (delayUs === 'lost') {
        this.close(connection)
        return
      }
      if (delayUs > 0) {
        request.isDelayed = true
        connection.process.schedule(delayUs, () => this.forwardEvents(request))
        return
      }
      events.shift()
      try {
        if (upstream.onEvent(event) === 'all') this.end(request)
      } catch {
        upstream.reset()
      }
    }
  }

  /**
   * Adds a response chunk to the timeline. Returns `lost` if a fault drops the chunk, or else its
   * delay.
   */
  private record(request: OpenRequest, event: TraceEvent): 'lost' | SimTime {
    const { network, timeline } = this.runtime
    const { call, sent, summary } = request
    const answers = request.connection.socket.peer?.contacts?.answers
    if (event.kind === 'client.head') {
      request.status = event.status
      // Record a success on the headers already, because a v2 watch may send its body much later.
      if (classifyAnswer(call, event.status, { body: '' }) === 'success')
        answers?.set('success', '')
    }
    if (event.kind !== 'client.chunk') return 0
    const faultEffect = network.calls.respond(call)
    const { text, ...facts } = describeResponse(call, request.status, event)
    const row = `${summary}: ${text}`
    if (answers?.has('success') === false)
      answers.set(classifyAnswer(call, request.status, event), `${call.callee} ${row}`)
    if (faultEffect === 'lost') {
      this.addRow(call, `${row} (the response is lost)`, { ...facts, error: 'lost' })
      // The client gets a reset at once, so this row says everything about the call.
      timeline.calls.answer(sent)
    } else {
      // `SlowCalls` shows the delay of any call but a stream.
      const isDelayed = faultEffect > 0 && sent === undefined
      const delay = isDelayed ? ` (the response is delayed by ${formatDuration(faultEffect)})` : ''
      const added = this.addRow(call, row + delay, { ...facts, isSlow: isDelayed })
      sent?.responses.push(added)
    }
    return faultEffect
  }
}
