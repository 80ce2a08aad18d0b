import { type ClientHttp2Session, connect, constants } from 'node:http2'
import { connect as dial } from 'node:net'
import seedrandom from 'seedrandom'
import { GrpcCall } from '../support/grpc-client.ts'

export interface HostileOptions {
  /** The client URL of each member. */
  readonly members: readonly string[]
  /** The number of concurrent connections. Each makes its calls sequentially. */
  readonly connections: number
  /** The total number of Put calls. */
  readonly calls: number
  /** The fraction of calls to cancel. Some are cancelled by closing their connection. */
  readonly aborts: number
  /** A callback to run after every `every` completed calls. */
  readonly pulse: { readonly every: number; readonly callback: () => void }
}

export interface HostileReport {
  readonly acknowledged: number
  readonly aborted: number
  /** Descriptions of calls that were lost, applied twice or got a wrong response. */
  readonly wrong: readonly string[]
}

const MAX_ABORT_MS = 20
const PREFIX = 'hostile/'
const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'
const SETTINGS = '\0\0\0\x04\0\0\0\0\0'
/** Malformed or truncated requests. */
const GARBAGE = [
  'PRI * HTT',
  PREFACE,
  `${PREFACE}garbage, and more of it than a frame has in front`,
  `${PREFACE}${SETTINGS}\0\0\x06\x01\x05\0\0\0\x01\xff\xff\xff\xff\xff\xff`,
  `${PREFACE}${SETTINGS}\0\0\x04\x08\0\0\0\0\0\0\0\0\0`,
  '\x16\x03\x01 a greeting of TLS',
  'POST /v3/kv/put HTTP/1.1\r\nHost: a\r\nContent-Length: 100\r\n\r\n{"key',
]

/**
 * Runs concurrent clients that put unique values, cancel calls and send garbage. Then checks the
 * responses against the events of a watch.
 */
export async function runHostileClients(options: HostileOptions): Promise<HostileReport> {
  const { members, connections, calls, aborts, pulse } = options
  const memberOf = (number: number): string => members[number % members.length] ?? ''
  const history = await watchPuts(memberOf(0))
  /** The revision of each Put, by value. Undefined for a cancelled call. */
  const revisions = new Map<string, number | undefined>()
  const wrong: string[] = []
  let next = 0
  const client = async (number: number): Promise<void> => {
    const prng = seedrandom(`hostile ${number}`)
    let session = open(memberOf(number))
    while (next < calls) {
      next += 1
      const value = `v${next}`
      const abortMs = prng() < aborts ? prng() * MAX_ABORT_MS : undefined
      const put = new GrpcCall(session, 'etcdserverpb.KV/Put')
      const cancel = (): void => {
        if (prng() < 0.2) session.destroy()
        else put.stream.close(constants.NGHTTP2_CANCEL)
      }
      const timer = abortMs === undefined ? undefined : setTimeout(cancel, abortMs)
      const { status, text, messages } = await put.finish({
        key: `${PREFIX}${number % 100}`,
        value,
      })
      clearTimeout(timer)
      if (status === '0') revisions.set(value, messages[0]?.header?.revision ?? 0)
      else revisions.set(value, undefined)
      if (status !== '0' && abortMs === undefined)
        wrong.push(`${value} ended with ${status} ${text}`)
      if (session.destroyed) session = open(memberOf(number))
      if (revisions.size % pulse.every === 0) pulse.callback()
      if (prng() < 0.02) sendGarbage(memberOf(number), GARBAGE[next % GARBAGE.length] ?? '')
    }
    session.destroy()
  }
  await Promise.all(Array.from({ length: connections }, (_, number) => client(number)))
  const puts = await history.end(memberOf(0))
  const cancelled = [...revisions].filter(([, revision]) => revision === undefined)
  return {
    acknowledged: revisions.size - cancelled.length,
    aborted: cancelled.length,
    wrong: [...wrong, ...differences(revisions, puts)],
  }
}

/**
 * Checks that each acknowledged Put was applied exactly once, at the returned revision, and each
 * cancelled Put at most once.
 */
function differences(
  revisions: ReadonlyMap<string, number | undefined>,
  puts: ReadonlyMap<string, readonly number[]>,
): readonly string[] {
  return [...revisions].flatMap(([value, revision]) => {
    const found = puts.get(value) ?? []
    const isRight = revision === undefined ? found.length < 2 : String(found) === String(revision)
    return isRight
      ? []
      : [
          `${value} was acknowledged at revision ${revision} but applied at ${found.join() || 'none'}`,
        ]
  })
}

function open(member: string): ClientHttp2Session {
  const session = connect(member)
  session.on('error', () => {})
  return session
}

/** Sends bytes and holds the connection open for a second, sometimes half-closed. */
function sendGarbage(member: string, bytes: string): void {
  const { hostname, port } = new URL(member)
  const socket = dial({ host: hostname, port: Number(port), allowHalfOpen: true })
  socket.on('error', () => {})
  socket.on('data', () => {})
  socket.write(bytes, 'latin1')
  if (bytes.length % 2 === 0) socket.end()
  setTimeout(() => socket.destroy(), 1000)
}

/**
 * Watches the prefix and collects the revisions of each value. `end` writes a sentinel and waits
 * for its event.
 */
async function watchPuts(member: string) {
  const session = open(member)
  const watch = new GrpcCall(session, 'etcdserverpb.Watch/Watch')
  watch.send({ createRequest: { key: PREFIX, rangeEnd: 'hostile0' } })
  await watch.until(() => watch.messages.length > 0)
  const end = async (at: string): Promise<ReadonlyMap<string, readonly number[]>> => {
    const own = open(at)
    await new GrpcCall(own, 'etcdserverpb.KV/Put').finish({ key: `${PREFIX}x`, value: 'last' })
    await watch.until(() => watch.messages.some(({ events }) => events?.[0]?.kv?.value === 'last'))
    own.destroy()
    session.destroy()
    const puts = new Map<string, number[]>()
    for (const { kv } of watch.messages.flatMap(({ events = [] }) => events)) {
      const { value = '', modRevision = 0 } = kv ?? {}
      puts.set(value, [...(puts.get(value) ?? []), modRevision])
    }
    return puts
  }
  return { end }
}
