import { type ClientHttp2Session, connect, constants } from 'node:http2'
import { connect as dial } from 'node:net'
import seedrandom from 'seedrandom'
import { METHODS, type MethodName } from '../../src/etcd/api/methods.ts'
import { fromWire, type JsonMessage, toWire } from '../../src/etcd/api/protobuf.ts'
import { framed, Unframer } from '../../src/frontends/gateway/grpc/framing.ts'

/** How members are troubled. */
export interface Hostility {
  /** Client URL of each member. */
  readonly members: readonly string[]
  /** All open at once, each with one call after the other. */
  readonly connections: number
  /** Puts in all. */
  readonly calls: number
  /** Part of the calls that are given up, some of them with their connection. */
  readonly aborts: number
  /** Called each time so many calls are over. */
  readonly pulse: { readonly every: number; readonly look: () => void }
}

/** What became of all calls. */
export interface HostilityReport {
  readonly answered: number
  readonly aborted: number
  /** Calls that were lost, done twice or answered wrongly. */
  readonly wrong: readonly string[]
}

const MAX_ABORT_MS = 20
const PREFIX = 'hostile/'
const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'
const SETTINGS = '\0\0\0\x04\0\0\0\0\0'
/** What is no HTTP/2, or ends before it should. */
const GARBAGE = [
  'PRI * HTT',
  PREFACE,
  `${PREFACE}garbage, and more of it than a frame has in front`,
  `${PREFACE}${SETTINGS}\0\0\x06\x01\x05\0\0\0\x01\xff\xff\xff\xff\xff\xff`,
  `${PREFACE}${SETTINGS}\0\0\x04\x08\0\0\0\0\0\0\0\0\0`,
  '\x16\x03\x01 a greeting of TLS',
  'POST /v3/kv/put HTTP/1.1\r\nHost: a\r\nContent-Length: 100\r\n\r\n{"key',
]

/** Lets many clients put values of their own while others send garbage, and compares the answers with the history. */
export async function troubleMembers(hostility: Hostility): Promise<HostilityReport> {
  const { members, connections, calls, aborts, pulse } = hostility
  const memberOf = (number: number): string => members[number % members.length] ?? ''
  const history = await followPuts(memberOf(0))
  /** Revisions by the value that was put; undefined for calls that were given up. */
  const answers = new Map<string, number | undefined>()
  const wrong: string[] = []
  let next = 0
  const client = async (number: number): Promise<void> => {
    const chance = seedrandom(`hostile ${number}`)
    let session = open(memberOf(number))
    while (next < calls) {
      next += 1
      const value = `v${next}`
      const abortMs = chance() < aborts ? chance() * MAX_ABORT_MS : undefined
      const put = call(session, 'etcdserverpb.KV/Put', {
        key: btoa(`${PREFIX}${number % 100}`),
        value: btoa(value),
      })
      const timer =
        abortMs === undefined
          ? undefined
          : setTimeout(() => put.giveUp(chance() < 0.2 ? session : undefined), abortMs)
      const { status, messages } = await put.ended
      clearTimeout(timer)
      if (status === '0') answers.set(value, revisionOf(messages[0]))
      else answers.set(value, undefined)
      if (status !== '0' && abortMs === undefined) wrong.push(`${value} ended with ${status}`)
      if (session.destroyed) session = open(memberOf(number))
      if (answers.size % pulse.every === 0) pulse.look()
      if (chance() < 0.02) sendGarbage(memberOf(number), GARBAGE[next % GARBAGE.length] ?? '')
    }
    session.destroy()
  }
  await Promise.all(Array.from({ length: connections }, (_, number) => client(number)))
  const puts = await history.end(memberOf(0))
  const given = [...answers].filter(([, revision]) => revision === undefined)
  return {
    answered: answers.size - given.length,
    aborted: given.length,
    wrong: [...wrong, ...differences(answers, puts)],
  }
}

const revisionOf = (message: JsonMessage | undefined): number =>
  Number((message?.header as JsonMessage | undefined)?.revision)

/** Each put that was answered is there once, at the revision that was told; one that was given up at most once. */
function differences(
  answers: ReadonlyMap<string, number | undefined>,
  puts: ReadonlyMap<string, readonly number[]>,
): readonly string[] {
  return [...answers].flatMap(([value, revision]) => {
    const found = puts.get(value) ?? []
    const isRight = revision === undefined ? found.length < 2 : String(found) === String(revision)
    return isRight ? [] : [`${value} was answered ${revision} and is at ${found.join() || 'none'}`]
  })
}

function open(member: string): ClientHttp2Session {
  const session = connect(member)
  session.on('error', () => {})
  return session
}

interface Ended {
  /** Of gRPC; a word when there was none. */
  readonly status: string
  readonly messages: readonly JsonMessage[]
}

function call(
  session: ClientHttp2Session,
  method: MethodName,
  message: JsonMessage,
  hear: (message: JsonMessage) => void = () => {},
) {
  const stream = session.request({
    ':method': 'POST',
    ':path': `/${method}`,
    'content-type': 'application/grpc',
    te: 'trailers',
  })
  const messages: JsonMessage[] = []
  const unframer = new Unframer(undefined)
  let status = 'nothing'
  const hearStatus = (headers: Readonly<Record<string, unknown>>): void => {
    status = String(headers['grpc-status'] ?? status)
  }
  stream.on('response', hearStatus).on('trailers', hearStatus)
  stream.on('error', (error) => {
    status = error.message
  })
  stream.on('data', (piece: Buffer) => {
    unframer.add(piece)
    for (let found = unframer.next(); found.kind === 'message'; found = unframer.next()) {
      const read = fromWire(METHODS[method][1], found.bytes.toString('latin1')) ?? {}
      messages.push(read)
      hear(read)
    }
  })
  stream.end(framed(toWire(METHODS[method][0], message)))
  const ended = new Promise<Ended>((resolve) => {
    stream.on('close', () => resolve({ status, messages }))
  })
  const giveUp = (whole: ClientHttp2Session | undefined): void => {
    if (whole === undefined) stream.close(constants.NGHTTP2_CANCEL)
    else whole.destroy()
  }
  return { ended, giveUp }
}

/** Sends bytes and leaves them there for a while, now and then with the other half closed. */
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

/** Collects the revisions of all values, until a last one that it puts itself. */
async function followPuts(member: string) {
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
