import { type ClientHttp2Session, type ClientHttp2Stream, connect } from 'node:http2'
import { connect as dial } from 'node:net'
import { afterEach, expect, test } from 'vitest'
import { METHODS, type MethodName } from '../../../../src/etcd/api/methods.ts'
import { fromWire, type JsonMessage, toWire } from '../../../../src/etcd/api/protobuf.ts'
import { encodeGrpcFrame, GrpcFrameDecoder } from '../../../../src/frontends/wire/grpc/framing.ts'
import { type ServedCluster, serve } from '../../../../src/node.ts'

let serving: ServedCluster | undefined
let session: ClientHttp2Session | undefined

afterEach(() => {
  session?.destroy()
  return serving?.close()
})

/** Serves three members at manual speed and connects to the first. Returns its port. */
async function open(): Promise<number> {
  serving = await serve({ speed: 'manual' })
  const url = new URL(serving.endpoints[0] ?? '')
  session = connect(url)
  session.on('error', () => {})
  return Number(url.port)
}

/** The response of one call, as received so far. */
interface CallResult {
  readonly stream: ClientHttp2Stream
  readonly messages: readonly (JsonMessage | undefined)[]
  status: string
  text: string
  readonly ended: Promise<void>
}

function request(path: string, headers: Readonly<Record<string, string>> = {}): ClientHttp2Stream {
  if (session === undefined) throw new Error('No HTTP/2 session is open.')
  const type = { 'content-type': 'application/grpc', te: 'trailers' }
  return session.request({ ':method': 'POST', ':path': path, ...type, ...headers })
}

function call(path: string, headers: Readonly<Record<string, string>> = {}): CallResult {
  const stream = request(path, headers)
  const messages: (JsonMessage | undefined)[] = []
  const unframer = new GrpcFrameDecoder(undefined)
  const recordStatus = (trailers: Readonly<Record<string, unknown>>): void => {
    result.status = String(trailers['grpc-status'] ?? result.status)
    result.text = String(trailers['grpc-message'] ?? result.text)
  }
  stream.on('response', recordStatus)
  stream.on('trailers', recordStatus)
  stream.on('error', (error) => {
    result.text = error.message
  })
  stream.on('data', (chunk: Buffer) => {
    unframer.add(chunk)
    for (let frame = unframer.next(); frame.kind === 'message'; frame = unframer.next()) {
      messages.push(
        fromWire(METHODS[path.slice(1) as MethodName][1], frame.bytes.toString('latin1')),
      )
    }
  })
  const ended = new Promise<void>((resolve) => stream.on('close', () => resolve()))
  const result: CallResult = { stream, messages, status: '', text: '', ended }
  return result
}

async function unaryCall(
  method: MethodName,
  message: JsonMessage,
  headers = {},
): Promise<CallResult> {
  const result = call(`/${method}`, headers)
  result.stream.end(encodeGrpcFrame(toWire(METHODS[method][0], message)))
  await result.ended
  return result
}

const A = { key: 'YQ==' }

test('accepts a whole URL as :authority', async () => {
  const port = await open()

  await unaryCall(
    'etcdserverpb.KV/Put',
    { ...A, value: 'Yg==' },
    { ':authority': `http://127.0.0.1:${port}` },
  )
  const { messages, status } = await unaryCall('etcdserverpb.KV/Range', A)

  expect(messages).toMatchObject([{ kvs: [{ ...A, value: 'Yg==' }], count: '1' }])
  expect(status).toBe('0')
})

test('a watch continues after the client half-closes', async () => {
  await open()
  const watch = call('/etcdserverpb.Watch/Watch')
  watch.stream.end(encodeGrpcFrame(toWire('WatchRequest', { create_request: A })))
  await new Promise((resolve) => watch.stream.once('data', resolve))

  await unaryCall('etcdserverpb.KV/Put', { ...A, value: 'Yg==' })
  if (watch.messages.length < 2) await new Promise((go) => watch.stream.once('data', go))

  expect(watch.messages).toMatchObject([{ created: true }, { events: [{ kv: A }] }])
})

test('answers LeaseKeepAlive requests in order and ends the stream when the client does', async () => {
  await open()
  const renewal = call('/etcdserverpb.Lease/LeaseKeepAlive')

  renewal.stream.write(encodeGrpcFrame(toWire('LeaseRequest', { ID: '7' })))
  renewal.stream.end(encodeGrpcFrame(toWire('LeaseRequest', { ID: '9223372036854775807' })))
  await renewal.ended

  expect(renewal.messages).toMatchObject([{ ID: '7' }, { ID: '9223372036854775807' }])
  expect(renewal.status).toBe('0')
})

test.each([
  ['/nosuch.KV/Put', '12', 'unknown service nosuch.KV'],
  ['/etcdserverpb.KV/Nosuch', '12', 'unknown method Nosuch for service etcdserverpb.KV'],
  ['/x', '8', 'malformed method name: "/x"'],
  ['/etcdserverpb.KV/Put', '2', 'EOF'],
])('rejects a call of %s without a message with status %s: %s', async (path, status, text) => {
  await open()
  const result = call(path)
  result.stream.end()
  await result.ended

  expect([result.status, result.text]).toEqual([status, text])
})

test("returns etcd's status code and message for a failed call", async () => {
  await open()

  const { status, text } = await unaryCall('etcdserverpb.KV/Put', { ...A, lease: '5' })

  expect([status, text]).toEqual(['5', 'etcdserver: requested lease not found'])
})

test('rejects a transaction with 40,000 empty comparisons as etcd 3.4.23 does', async () => {
  await open()
  const response = call('/etcdserverpb.KV/Txn')

  response.stream.end(encodeGrpcFrame('\x0a\x00'.repeat(40_000)))
  await response.ended

  expect(response.status).toBe('3')
  expect(response.text).toBe('etcdserver: too many operations in txn request')
})

test('a health watch responds immediately and stays open', async () => {
  await open()
  const watch = async (service: string) => {
    const stream = request('/grpc.health.v1.Health/Watch')
    // `AuthNameRequest` has the same wire format as `HealthCheckRequest`.
    stream.end(encodeGrpcFrame(toWire('AuthNameRequest', { name: service })))
    const message = await new Promise<Buffer>((resolve) => stream.once('data', resolve))
    return { stream, message }
  }

  const [server, other] = [await watch(''), await watch('etcdserverpb.KV')]
  await unaryCall('etcdserverpb.KV/Put', { ...A, value: 'Yg==' })

  // SERVING and SERVICE_UNKNOWN: etcd reports only the health of the whole server.
  expect([server.message, other.message]).toEqual([
    encodeGrpcFrame('\x08\x01'),
    encodeGrpcFrame('\x08\x03'),
  ])
  expect([server.stream.closed, other.stream.closed]).toEqual([false, false])
})

test('sends GOAWAY to a client that pings too often', async () => {
  await open()
  const goaway = new Promise<unknown[]>((resolve) => {
    session?.on('goaway', (code, _, debugData) => resolve([code, String(debugData)]))
  })
  await new Promise((resolve) => session?.once('connect', resolve))

  for (let count = 0; count < 4; count += 1) session?.ping(() => {})

  expect(await goaway).toEqual([11, 'too_many_pings'])
})

test('closes only the offending connection on a protocol error, without GOAWAY', async () => {
  const port = await open()
  const socket = dial(port, '127.0.0.1')
  const chunks: Buffer[] = []
  socket.on('data', (chunk) => chunks.push(chunk))
  const ended = new Promise((resolve) => socket.once('end', resolve))

  socket.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n and then something else')
  await ended
  const { status } = await unaryCall('etcdserverpb.KV/Range', A)

  const [settings, ...rest] = chunks
  expect([settings?.at(3), rest, status]).toEqual([4, [], '0'])
})

test('distinguishes HTTP/1.1 from HTTP/2 when the first bytes arrive one at a time', async () => {
  const port = await open()
  const first = async (text: string): Promise<string> => {
    const socket = dial(port, '127.0.0.1').setNoDelay(true)
    const response = new Promise<string>((resolve) => {
      socket.once('data', (chunk) => resolve(chunk.toString('latin1')))
    })
    for (const letter of text) {
      socket.write(letter)
      await new Promise((resolve) => setImmediate(resolve))
    }
    const result = await response
    socket.destroy()
    return result
  }

  const responses = [
    await first('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'),
    await first('PUT /version HTTP/1.1\r\nHost: a\r\n\r\n'),
  ]

  expect(responses[0]?.charCodeAt(3)).toBe(4)
  expect(responses[1]).toMatch(/^HTTP\/1\.1 405 /)
})
