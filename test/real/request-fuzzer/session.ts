import { type ClientHttp2Session, connect } from 'node:http2'
import { setTimeout as sleep } from 'node:timers/promises'
import type { MessageInit } from '../../../src/etcd/api/schema.ts'
import { GrpcCall } from '../../support/grpc-client.ts'
import { WireCall } from '../wire-call.ts'
import { ADDED_MEMBER, type ObservedState, type Request } from './generate.ts'

const WATCH = 'etcdserverpb.Watch/Watch'

/** The response of a member that has exited, or that has not responded in time. */
export const NO_RESPONSE = 'no response'
const RESPONSE_TIMEOUT_MS = 30_000
/** Longer than the 100 ms after which a member serves the watchers that start in the past. */
const CATCH_UP_MS = 160

/** An empty range is always rejected, and that response shows that the stream's earlier requests were handled. */
const WATCH_BARRIER = { createRequest: { key: 'z', rangeEnd: 'y' } }

/** The fields that depend on the binary, the port, the clock or the layout of the database file. */
const MASKED =
  /^(token|clientUrls|dbSize|dbSizeInUse|hash|raft(Term|Index|AppliedIndex)|expiration)$/
/** The lists whose order comes from a Go map, from generated IDs or from expiry times. */
const UNORDERED = /^(alarms|errors|keys|leases|members)$/

/** A client of one member. It returns responses in a form that can be compared between members. */
export class Session {
  observed: ObservedState = { revision: 1, v2Index: 0, memberId: '0', isAuthEnabled: false }
  /** Additional fields to leave out of the comparison. */
  masked: readonly string[] = []
  private readonly url: string
  private readonly connection: ClientHttp2Session
  private readonly tokens = new Map<string, string>()
  /** One watch stream for each user. */
  private readonly streams = new Map<string, GrpcCall<typeof WATCH>>()
  private received: Record<string, unknown[]> = {}
  private readonly addedMembers: string[] = []

  constructor(url: string) {
    this.url = url
    this.connection = connect(url).on('error', () => {})
  }

  close(): void {
    this.connection.destroy()
  }

  async send(request: Request): Promise<unknown> {
    const response = request.kind === 'http' ? this.sendHttp(request) : this.sendGrpc(request)
    // A closed connection ends the gRPC call, which then has no response.
    const timer = setTimeout(() => this.close(), RESPONSE_TIMEOUT_MS)
    return response.finally(() => clearTimeout(timer))
  }

  /**
   * Returns the watch responses since `clearWatched`, by user and watch ID. Events are
   * listed singly, because their grouping into responses depends on timing.
   */
  watched(): Readonly<Record<string, unknown[]>> {
    for (const [user, { messages }] of this.streams) {
      for (const { watchId = '0', events = [], header, ...rest } of messages.splice(0)) {
        // A response for a watcher can overtake the rejection of another, whose ID is also -1.
        const name = `${user} ${rest.cancelReason ? 'rejected' : watchId}`
        const items = events.length > 0 ? events : [{ ...rest, revision: header?.revision }]
        this.received[name] = [...(this.received[name] ?? []), ...items]
      }
    }
    return this.received
  }

  /** Forgets the watch responses that have been compared. */
  clearWatched(): void {
    this.received = {}
  }

  private async sendGrpc({ method, message, user }: Extract<Request, { kind: 'grpc' }>) {
    if (this.connection.destroyed || this.connection.closed) return NO_RESPONSE
    const headers = user === undefined ? {} : { token: this.tokens.get(user) ?? 'invalid.1' }
    if (method === WATCH) {
      const stream = this.streams.get(user ?? '') ?? new GrpcCall(this.connection, method, headers)
      this.streams.set(user ?? '', stream)
      return this.sendToWatchStream(stream, message)
    }
    const text = JSON.stringify(message).replace(ADDED_MEMBER, this.addedMembers.at(-1) ?? '7')
    const call = await new GrpcCall(this.connection, method, headers).finish(JSON.parse(text))
    if (call.status === '') return NO_RESPONSE
    if (call.status !== '0')
      return { code: Number(call.status), text: decodeURIComponent(call.text) }
    const [response = {}] = call.messages
    this.recordResponse(method, message, response)
    return this.normalize(response)
  }

  private async sendToWatchStream(
    stream: GrpcCall<typeof WATCH>,
    message: MessageInit<'WatchRequest'>,
  ) {
    const countCreated = () => stream.messages.filter(({ created }) => created).length
    const expected = countCreated() + (message.createRequest ? 2 : 1)
    try {
      await stream
        .send(message)
        .send(WATCH_BARRIER)
        .until(() => countCreated() >= expected)
    } catch {
      return NO_RESPONSE
    }
    if (message.createRequest?.startRevision) await sleep(CATCH_UP_MS)
    return 'compared through watched()'
  }

  private recordResponse(
    method: string,
    { name = '' }: MessageInit<'AuthNameRequest'>,
    {
      header,
      token,
      member,
    }: MessageInit<'AuthenticateResponse'> & MessageInit<'MemberAddResponse'>,
  ): void {
    const { revision = this.observed.revision, memberId = this.observed.memberId } = header ?? {}
    const isSwitch = /Auth(En|Dis)able$/.test(method)
    const isAuthEnabled = isSwitch ? method.endsWith('Enable') : this.observed.isAuthEnabled
    this.observed = { ...this.observed, revision, memberId, isAuthEnabled }
    if (token !== undefined) this.tokens.set(name, token)
    if (member?.id !== undefined) this.addedMembers.push(member.id)
  }

  private async sendHttp({ method, path, body }: Extract<Request, { kind: 'http' }>) {
    const headers = [['Content-Type', 'application/x-www-form-urlencoded']] as const
    const call = new WireCall(this.url, { method, path, headers, body })
    await call.until(() => call.head !== null)
    // A v2 watch ends at once if its event is in the history, and otherwise stays open.
    await call.until(() => call.end !== 'none', path.includes('wait=') ? CATCH_UP_MS : undefined)
    call.disconnect()
    if (call.head === null) return NO_RESPONSE
    const header = (name: string) => call.head?.headers.find(([key]) => key === name)?.[1]
    const [type, index] = [header('Content-Type'), header('X-Etcd-Index')]
    this.observed = {
      ...this.observed,
      v2Index: Math.max(this.observed.v2Index, Number(index ?? 0)),
    }
    const isJson = call.body.startsWith('{')
    // The probes of /livez and /readyz are listed in random order.
    const content = isJson ? JSON.parse(call.body) : call.body.split('\n').sort()
    const isSorted = /sorted=(true|1)/.test(path)
    return { status: call.head.status, type, index, body: this.normalize(content, isSorted) }
  }

  private normalize(response: unknown, isSorted = false): unknown {
    return JSON.parse(JSON.stringify(response), (name, value) => {
      if (this.masked.includes(name)) return undefined
      if (MASKED.test(name)) return 'masked'
      // Generated TTLs are 50 s above a multiple of 100 s.
      if (name === 'ttl' && value > 0) return Math.floor(value / 100)
      if (this.addedMembers.includes(value)) return `added ${this.addedMembers.indexOf(value)}`
      if (!UNORDERED.test(name) && (name !== 'nodes' || isSorted)) return value
      return value.map((item: unknown) => JSON.stringify(item)).sort()
    })
  }
}
