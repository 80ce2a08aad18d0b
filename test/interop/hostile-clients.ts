import { type ClientHttp2Session, connect, constants } from 'node:http2'
import { connect as dial } from 'node:net'
import seedrandom from 'seedrandom'
import { METHODS, type MethodName } from '../../src/etcd/api/methods.ts'
import { fromWire, type JsonMessage, toWire } from '../../src/etcd/api/protobuf.ts'
import { encodeGrpcFrame, GrpcFrameDecoder } from '../../src/frontends/wire/grpc/framing.ts'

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
      const put = call(session, 'etcdserverpb.KV/Put', {
        key: btoa(`${PREFIX}${number % 100}`),
        value: btoa(value),
      })
      const timer =
        abortMs === undefined
          ? undefined
          : setTimeout(() => put.cancel(prng() < 0.2 ? session : undefined), abortMs)
      const { status, messages } = await put.ended
      clearTimeout(timer)
      if (status === '0') revisions.set(value, revisionOf(messages[0]))
      else revisions.set(value, undefined)
      if (status !== '0' && abortMs === undefined) wrong.push(`${value} ended with ${status}`)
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

const revisionOf = (message: JsonMessage | undefined): number =>
  Number((message?.header as JsonMessage | undefined)?.revision)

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

interface CallResult {
  /** The gRPC status code, or a description if none was received. */
  readonly status: string
  readonly messages: readonly JsonMessage[]
}

function call(
  session: ClientHttp2Session,
  method: MethodName,
  message: JsonMessage,
  onMessage: (message: JsonMessage) => void = () => {},
) {
  const stream = session.request({
    ':method': 'POST',
    ':path': `/${method}`,
    'content-type': 'application/grpc',
    te: 'trailers',
  })
  const messages: JsonMessage[] = []
  const decoder = new GrpcFrameDecoder(undefined)
  let status = 'nothing'
  const recordStatus = (headers: Readonly<Record<string, unknown>>): void => {
    status = String(headers['grpc-status'] ?? status)
  }
  stream.on('response', recordStatus).on('trailers', recordStatus)
  stream.on('error', (error) => {
    status = error.message
  })
  stream.on('data', (chunk: Buffer) => {
    decoder.add(chunk)
    for (let found = decoder.next(); found.kind === 'message'; found = decoder.next()) {
      const read = fromWire(METHODS[method][1], found.bytes.toString('latin1')) ?? {}
      messages.push(read)
      onMessage(read)
    }
  })
  stream.end(encodeGrpcFrame(toWire(METHODS[method][0], message)))
  const ended = new Promise<CallResult>((resolve) => {
    stream.on('close', () => resolve({ status, messages }))
  })
  const cancel = (connection: ClientHttp2Session | undefined): void => {
    if (connection === undefined) stream.close(constants.NGHTTP2_CANCEL)
    else connection.destroy()
  }
  return { ended, cancel }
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

interface PutEvent {
  readonly kv: { readonly value: string; readonly mod_revision: string }
}

/**
 * Watches the prefix and collects the revisions of each value. `end` writes a sentinel and waits
 * for its event.
 */
async function watchPuts(member: string) {
  const puts = new Map<string, number[]>()
  const session = open(member)
  const range = { key: btoa(PREFIX), range_end: btoa('hostile0') }
  let onLast = (): void => {}
  await new Promise<void>((resolve) => {
    call(session, 'etcdserverpb.Watch/Watch', { create_request: range }, ({ events }) => {
      resolve()
      for (const { kv } of (events ?? []) as readonly PutEvent[]) {
        const value = atob(kv.value)
        puts.set(value, [...(puts.get(value) ?? []), Number(kv.mod_revision)])
        if (value === 'last') onLast()
      }
    })
  })
  const end = async (at: string): Promise<ReadonlyMap<string, readonly number[]>> => {
    const last = new Promise<void>((resolve) => {
      onLast = resolve
    })
    const own = open(at)
    await call(own, 'etcdserverpb.KV/Put', { key: btoa(`${PREFIX}x`), value: btoa('last') }).ended
    await last
    own.destroy()
    session.destroy()
    return puts
  }
  return { end }
}
