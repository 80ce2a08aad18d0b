import { type ClientHttp2Session, type ClientHttp2Stream, connect } from 'node:http2'
import { connect as dial } from 'node:net'
import { afterEach, expect, test } from 'vitest'
import { METHODS, type MethodName } from '../../../../src/etcd/api/methods.ts'
import { fromWire, type JsonMessage, toWire } from '../../../../src/etcd/api/protobuf.ts'
import { threeMembers } from '../../../../src/frontends/gateway/default-scenario.ts'
import { framed, Unframer } from '../../../../src/frontends/gateway/grpc/framing.ts'
import { type Serving, serveScenario } from '../../../../src/frontends/gateway/serve.ts'
import { ownAddresses } from '../own-addresses.ts'

let serving: Serving | undefined
let session: ClientHttp2Session | undefined

afterEach(() => {
  session?.destroy()
  serving?.close()
})

/** A connection to the first of three members, in a world without a clock. */
async function open(): Promise<string> {
  const base = ownAddresses()
  serving = await serveScenario(threeMembers(), {
    pace: { kind: 'manual' },
    base,
    control: 0,
    isRecording: false,
    onTrouble: (trouble) => expect.fail(trouble.message),
  })
  session = connect(`http://${base}.11:2379`)
  session.on('error', () => {})
  return `${base}.11`
}

/** What a client hears of one call. */
interface Heard {
  readonly stream: ClientHttp2Stream
  readonly messages: readonly (JsonMessage | undefined)[]
  status: string
  text: string
  readonly ended: Promise<void>
}

function request(path: string, headers: Readonly<Record<string, string>> = {}): ClientHttp2Stream {
  if (session === undefined) throw new Error('Nothing is open.')
  const type = { 'content-type': 'application/grpc', te: 'trailers' }
  return session.request({ ':method': 'POST', ':path': path, ...type, ...headers })
}

function call(path: string, headers: Readonly<Record<string, string>> = {}): Heard {
  const stream = request(path, headers)
  const messages: (JsonMessage | undefined)[] = []
  const unframer = new Unframer(undefined)
  const hearStatus = (trailers: Readonly<Record<string, unknown>>): void => {
    heard.status = String(trailers['grpc-status'] ?? heard.status)
    heard.text = String(trailers['grpc-message'] ?? heard.text)
  }
  stream.on('response', hearStatus)
  stream.on('trailers', hearStatus)
  stream.on('error', (error) => {
    heard.text = error.message
  })
  stream.on('data', (piece: Buffer) => {
    unframer.add(piece)
    for (let found = unframer.next(); found.kind === 'message'; found = unframer.next()) {
      messages.push(
        fromWire(METHODS[path.slice(1) as MethodName][1], found.bytes.toString('latin1')),
      )
    }
  })
  const ended = new Promise<void>((resolve) => stream.on('close', () => resolve()))
  const heard: Heard = { stream, messages, status: '', text: '', ended }
  return heard
}

async function ask(method: MethodName, message: JsonMessage, headers = {}): Promise<Heard> {
  const heard = call(`/${method}`, headers)
  heard.stream.end(framed(toWire(METHODS[method][0], message)))
  await heard.ended
  return heard
}

const A = { key: 'YQ==' }

test('what was put is read, by a client that names a whole URL as its host', async () => {
  const ip = await open()

  await ask('etcdserverpb.KV/Put', { ...A, value: 'Yg==' }, { ':authority': `http://${ip}:2379` })
  const { messages, status } = await ask('etcdserverpb.KV/Range', A)

  expect(messages).toMatchObject([{ kvs: [{ ...A, value: 'Yg==' }], count: '1' }])
  expect(status).toBe('0')
})

test('a watch whose client has said all goes on', async () => {
  await open()
  const watch = call('/etcdserverpb.Watch/Watch')
  watch.stream.end(framed(toWire('WatchRequest', { create_request: A })))
  await new Promise((resolve) => watch.stream.once('data', resolve))

  await ask('etcdserverpb.KV/Put', { ...A, value: 'Yg==' })
  if (watch.messages.length < 2) await new Promise((go) => watch.stream.once('data', go))

  expect(watch.messages).toMatchObject([{ created: true }, { events: [{ kv: A }] }])
})

test('leases are kept alive one after the other, and the stream ends with its client', async () => {
  await open()
  const renewal = call('/etcdserverpb.Lease/LeaseKeepAlive')

  renewal.stream.write(framed(toWire('LeaseRequest', { ID: '7' })))
  renewal.stream.end(framed(toWire('LeaseRequest', { ID: '9223372036854775807' })))
  await renewal.ended

  expect(renewal.messages).toMatchObject([{ ID: '7' }, { ID: '9223372036854775807' }])
  expect(renewal.status).toBe('0')
})

test.each([
  ['/nosuch.KV/Put', '12', 'unknown service nosuch.KV'],
  ['/etcdserverpb.KV/Nosuch', '12', 'unknown method Nosuch for service etcdserverpb.KV'],
  ['/x', '8', 'malformed method name: "/x"'],
  ['/etcdserverpb.KV/Put', '2', 'EOF'],
])('a call of %s without a message is refused by %s %s', async (path, status, text) => {
  await open()
  const heard = call(path)
  heard.stream.end()
  await heard.ended

  expect([heard.status, heard.text]).toEqual([status, text])
})

test('a failure has the words that clients know it by', async () => {
  await open()

  const { status, text } = await ask('etcdserverpb.KV/Put', { ...A, lease: '5' })

  expect([status, text]).toEqual(['5', 'etcdserver: requested lease not found'])
})

test('rejects a transaction with 40,000 empty comparisons as etcd 3.4.23 does', async () => {
  await open()
  const response = call('/etcdserverpb.KV/Txn')

  response.stream.end(framed('\x0a\x00'.repeat(40_000)))
  await response.ended

  expect(response.status).toBe('3')
  expect(response.text).toBe('etcdserver: too many operations in txn request')
})

test('who watches the health of a server hears of it at once, and goes on listening', async () => {
  await open()
  const watch = async (service: string) => {
    const stream = request('/grpc.health.v1.Health/Watch')
    // A message with a name and nothing else.
    stream.end(framed(toWire('AuthNameRequest', { name: service })))
    const said = await new Promise<Buffer>((resolve) => stream.once('data', resolve))
    return { stream, said }
  }

  const [server, other] = [await watch(''), await watch('etcdserverpb.KV')]
  await ask('etcdserverpb.KV/Put', { ...A, value: 'Yg==' })

  // SERVING, and SERVICE_UNKNOWN: etcd knows its server as a whole only.
  expect([server.said, other.said]).toEqual([framed('\x08\x01'), framed('\x08\x03')])
  expect([server.stream.closed, other.stream.closed]).toEqual([false, false])
})

test('who asks too often whether the server is there is sent away', async () => {
  await open()
  const away = new Promise<unknown[]>((resolve) => {
    session?.on('goaway', (code, _, why) => resolve([code, String(why)]))
  })
  await new Promise((resolve) => session?.once('connect', resolve))

  for (let count = 0; count < 4; count += 1) session?.ping(() => {})

  expect(await away).toEqual([11, 'too_many_pings'])
})

test('a connection that breaks the rules ends without a word, and no other does', async () => {
  const ip = await open()
  const socket = dial(2379, ip)
  const pieces: Buffer[] = []
  socket.on('data', (piece) => pieces.push(piece))
  const ended = new Promise((resolve) => socket.once('end', resolve))

  socket.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n and then something else')
  await ended
  const { status } = await ask('etcdserverpb.KV/Range', A)

  const [settings, ...further] = pieces
  expect([settings?.at(3), further, status]).toEqual([4, [], '0'])
})

test('HTTP/1.1 and HTTP/2 are told apart though their first bytes come one by one', async () => {
  const ip = await open()
  const first = async (text: string): Promise<string> => {
    const socket = dial(2379, ip).setNoDelay(true)
    const answer = new Promise<string>((resolve) => {
      socket.once('data', (piece) => resolve(piece.toString('latin1')))
    })
    for (const letter of text) {
      socket.write(letter)
      await new Promise((resolve) => setImmediate(resolve))
    }
    const heard = await answer
    socket.destroy()
    return heard
  }

  const answers = [
    await first('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'),
    await first('PUT /version HTTP/1.1\r\nHost: a\r\n\r\n'),
  ]

  expect(answers[0]?.charCodeAt(3)).toBe(4)
  expect(answers[1]).toMatch(/^HTTP\/1\.1 405 /)
})
