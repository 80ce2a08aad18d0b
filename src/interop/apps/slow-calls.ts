import { formatDuration } from '../../base/text/duration.ts'
import type { Micros, SimTime } from '../../base/time.ts'
import { toCallFacts } from './network/describe-call.ts'
import type { TcpSocket } from './network/tcp.ts'
import type { TimelineRow } from './timeline-row.ts'

/** A call as its client sees it. The server fills in `arrival` and `responses`. */
export interface SentCall {
  readonly at: SimTime
  readonly host: string
  /** The client's end of the connection. `tcp` is undefined until the server's name is resolved. */
  readonly client: { readonly tcp: TcpSocket | undefined }
  readonly method: string
  readonly path: string
  /** The request as far as the client's side can read it, such as `KV/Put`. */
  readonly summary: string
  /** When the request reached the server, and its full description. */
  arrival?: { readonly at: SimTime; readonly text: string }
  /** When the response began to reach the client. */
  answeredAt?: SimTime
  /** The rows of the server's responses. */
  readonly responses: TimelineRow[]
  /** A row without a response. It is shown only if the call is not slow. */
  placeholder?: TimelineRow
}

/** A call that is answered within this time needs only the row of its response. */
const SLOW_US = 100_000

/**
 * Tracks the calls whose response came late or never. A server adds the row of a call when it
 * responds, which for these calls says neither when the application called nor what it saw.
 */
export class SlowCalls {
  /** The calls that were slow or are still unanswered, in the order in which they were made. */
  private readonly calls = new Set<SentCall>()
  private readonly clock: { readonly now: SimTime }

  constructor(clock: { readonly now: SimTime }) {
    this.clock = clock
  }

  /** Records that an application makes a call. */
  send(fields: Pick<SentCall, 'host' | 'client' | 'method' | 'path' | 'summary'>): SentCall {
    const call = { ...fields, at: this.clock.now, responses: [] }
    this.calls.add(call)
    return call
  }

  /** Records that a request has arrived at the server's end of a connection. */
  receive({ peer }: TcpSocket, path: string, text: string): SentCall | undefined {
    for (const call of this.calls) {
      if (call.client.tcp !== peer || call.path !== path) continue
      if (call.arrival !== undefined || call.answeredAt !== undefined) continue
      call.arrival = { at: this.clock.now, text }
      return call
    }
    return undefined
  }

  /** Records that the client has received a response, or a part of one. */
  answer(call: SentCall | undefined): void {
    if (call === undefined) return
    call.answeredAt ??= this.clock.now
    if (call.answeredAt - call.at <= SLOW_US) this.calls.delete(call)
  }

  /** Returns how long the client of each slow or unanswered call has waited. */
  listWaits() {
    return [...this.calls].map(({ at, path, summary, answeredAt }) => ({
      at,
      method: summary.split(' ')[0] ?? '',
      path,
      waitUs: (answeredAt ?? this.clock.now) - at,
      hasNoResponse: answeredAt === undefined,
    }))
  }

  /**
   * Adds a row for each slow call at the time when it was made. What a server did with an
   * unanswered call moves to rows of the server's host. The result is not sorted.
   */
  explain(rows: readonly TimelineRow[]): readonly TimelineRow[] {
    const slow = [...this.calls].filter(({ at }) => this.clock.now - at > SLOW_US)
    const replaced = new Set(
      slow.flatMap(({ answeredAt, responses, placeholder }) =>
        answeredAt === undefined ? [placeholder, ...responses] : [placeholder],
      ),
    )
    return [...rows.filter((row) => !replaced.has(row)), ...slow.flatMap(createRows)]
  }
}

function createRows(call: SentCall): readonly TimelineRow[] {
  const { at, host, client, summary, arrival, answeredAt, responses } = call
  const server = client.tcp?.remote.host ?? ''
  const request = arrival?.text ?? summary
  const toRow = (result: string, error?: string): TimelineRow => ({
    at,
    host,
    kind: error === undefined ? 'call' : 'failed',
    text: `${server} ${request}: ${result}`.trimStart(),
    call: toCallFacts(call, `${request}: ${error ?? 'slow'}`, error ? { error } : { isSlow: true }),
  })
  if (answeredAt !== undefined)
    return [toRow(`waits ${formatDelay(answeredAt - at)} for the response`)]
  const made = toRow('no response', 'no response')
  if (arrival === undefined) return [made]
  const onServer = { host: server, kind: 'server' } as const
  const omitServer = (text: string): string => text.slice(server.length + 1)
  const delayUs = arrival.at - at
  const text = `receives ${host}'s call ${formatDelay(delayUs)} late: ${request}`
  return [
    made,
    ...(delayUs > SLOW_US ? [{ ...onServer, at: arrival.at, text }] : []),
    ...responses.map((row) => ({
      ...onServer,
      at: row.at,
      text: `sends a response that ${host} never sees: ${omitServer(row.text)}`,
    })),
  ]
}

const formatDelay = (us: Micros): string => formatDuration(Math.round(us / 1000) * 1000)
