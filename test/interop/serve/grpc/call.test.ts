import { once } from 'node:events'
import { mkdtempSync, writeFileSync } from 'node:fs'
import { request } from 'node:http'
import { type ClientHttp2Session, connect, constants } from 'node:http2'
import { connect as dial } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { afterEach, expect, test } from 'vitest'
import type { MethodName } from '../../../../src/etcd/api/methods.ts'
import type { ScenarioArgument } from '../../../../src/harness/scenario/build.ts'
import { runScenario } from '../../../../src/index.ts'
import { loadScenario, type ServedCluster, type ServeOptions, serve } from '../../../../src/node.ts'
import { isFlowControl } from '../../../../src/sim/network/http.ts'
import { GrpcCall } from '../../../support/grpc-client.ts'
import { describeLong, longTest } from '../../../support/long-suite.ts'

let serving: ServedCluster | undefined
let session: ClientHttp2Session | undefined

afterEach(() => {
  session?.destroy()
  return serving?.close()
})

/** Serves three members at manual speed and connects to the first. Returns its port. */
async function open(options: ServeOptions = {}, cluster: ScenarioArgument = 3): Promise<number> {
  serving = await serve(cluster, { speed: 'manual', record: true, ...options })
  const url = new URL(serving.endpoints[0] ?? '')
  session = connect(url)
  session.on('error', () => {})
  return Number(url.port)
}

function call<M extends MethodName>(method: M, headers: Record<string, string> = {}): GrpcCall<M> {
  if (session === undefined) throw new Error('No HTTP/2 session is open.')
  return new GrpcCall(session, method, headers)
}

const PUT = 'etcdserverpb.KV/Put'
const RANGE = 'etcdserverpb.KV/Range'
const WATCH = 'etcdserverpb.Watch/Watch'
const A = { key: 'a' }

async function watchA(): Promise<GrpcCall<typeof WATCH>> {
  const watch = call(WATCH).send({ createRequest: A })
  await watch.until(() => watch.messages.length > 0)
  return watch
}

test('accepts a whole URL as :authority', async () => {
  const port = await open()

  await call(PUT, { ':authority': `http://127.0.0.1:${port}` }).finish({ ...A, value: 'b' })
  const { messages, status } = await call(RANGE).finish(A)

  expect(messages).toMatchObject([{ kvs: [{ ...A, value: 'b' }], count: 1 }])
  expect(status).toBe('0')
})

test('a watch continues after the client half-closes', async () => {
  await open()
  const watch = await watchA()
  watch.stream.end()

  await call(PUT).finish(A)
  await watch.until(() => watch.messages.length === 2)

  expect(watch.messages).toMatchObject([{ created: true }, { events: [{ kv: A }] }])
})

test('a watch from a past revision receives its events without an advance of time', async () => {
  await open()
  await call(PUT).finish(A)

  const watch = call(WATCH).send({ createRequest: { ...A, startRevision: 1 } })
  await watch.until(() => watch.messages.length === 2)

  expect(watch.messages[1]).toMatchObject({ events: [{ kv: A }] })
})

test('a cancelled stream is closed in the simulation, even if it has only just been opened', async () => {
  await open()
  const disconnects = () =>
    serving?.simulation.actions.filter(({ action }) => action.kind === 'disconnect')

  ;(await watchA()).stream.close(constants.NGHTTP2_CANCEL)
  call(WATCH).stream.close(constants.NGHTTP2_CANCEL)

  await expect.poll(disconnects, { timeout: 20_000 }).toHaveLength(2)
})

test('answers LeaseKeepAlive requests in order and ends the stream when the client does', async () => {
  await open()
  const ids = [{ id: '7' }, { id: '9223372036854775807' }] as const

  const renewal = await call('etcdserverpb.Lease/LeaseKeepAlive').send(ids[0]).finish(ids[1])

  expect(renewal).toMatchObject({ messages: ids, status: '0' })
})

test.each([
  ['/nosuch.KV/Put', '12', 'unknown service nosuch.KV'],
  ['/etcdserverpb.KV/Nosuch', '12', 'unknown method Nosuch for service etcdserverpb.KV'],
  ['/x', '8', 'malformed method name: "/x"'],
  ['/etcdserverpb.KV/Put', '2', 'EOF'],
])('rejects a call of %s without a message with status %s: %s', async (path, status, text) => {
  await open()
  const result = call(PUT, { ':path': path })
  result.stream.end()
  await result.ended

  expect([result.status, result.text]).toEqual([status, text])
})

test("returns etcd's status code and message for a failed call", async () => {
  await open()

  const { status, text } = await call(PUT).finish({ ...A, lease: '5' })

  expect([status, text]).toEqual(['5', 'etcdserver: requested lease not found'])
})

longTest('rejects a transaction with 200,000 empty comparisons as etcd does', async () => {
  await open()

  const { status, text } = await call('etcdserverpb.KV/Txn').finish(
    Buffer.alloc(400_000, '0a00', 'hex'),
  )

  expect([status, text]).toEqual(['3', 'etcdserver: too many operations in txn request'])
})

longTest('the size limit of a message follows --max-request-bytes', async () => {
  const cluster = { size: 1, flags: ['--max-request-bytes=2200000'] }
  await open({ record: false }, { cluster })
  const put = (size: number) => call(PUT).finish({ ...A, value: 'v'.repeat(size) })

  expect([await put(2_150_000), await put(2_800_000)]).toMatchObject([
    { status: '0' },
    { status: '8', text: 'grpc: received message larger than max (2800008 vs. 2724288)' },
  ])
})

test('a call that the server ends is closed even if the client keeps its side open', async () => {
  await open()

  const calls = [
    call(PUT).send(A),
    call(WATCH).send(Buffer.from('0a05', 'hex')),
    (await watchA()).send(Buffer.from('0a05', 'hex')),
  ]

  expect(await Promise.all(calls.map(({ ended }) => ended))).toMatchObject([
    { status: '0', messages: [{ header: { revision: 2 } }] },
    { status: '13' },
    { status: '13' },
  ])
})

test('restoring a fork closes the streams that were open in it', async () => {
  await open()
  const countWatchers = async () => {
    const metrics = await (await fetch(`${serving?.endpoints[0]}/metrics`)).text()
    return /^etcd_debugging_mvcc_watcher_total (\d+)/m.exec(metrics)?.[1]
  }
  await watchA()
  const before = await countWatchers()

  await serving?.reset(await serving.fork())
  await serving?.advance('100ms')

  expect([before, await countWatchers()]).toEqual(['1', '0'])
  expectReplay()
})

test('a session that was reset replays with the same fingerprint', async () => {
  await open()
  await call(PUT).finish(A)

  await serving?.reset()
  await call(RANGE).finish(A)

  expectReplay()
})

test('a health watch responds immediately and stays open', async () => {
  await open()
  const watch = async (service: string) => {
    // This request has the wire format of `HealthCheckRequest`: one string.
    const { stream } = call('etcdserverpb.Auth/UserGet', {
      ':path': '/grpc.health.v1.Health/Watch',
    }).send({ name: service })
    const [message] = await once(stream.removeAllListeners('data').end(), 'data')
    return [message.toString('hex'), stream]
  }

  const [[serving, first], [unknown, second]] = [await watch(''), await watch('etcdserverpb.KV')]
  await call(PUT).finish(A)

  // etcd reports only the health of the whole server.
  expect([serving, unknown]).toEqual(['00000000020801', '00000000020803'])
  expect([first.closed, second.closed]).toEqual([false, false])
})

test('a recording with binary keys and extreme integers replays with the same fingerprint', async () => {
  await open()
  const key = String.fromCharCode(...Array.from({ length: 256 }, (_, byte) => byte))
  call(WATCH).send({ createRequest: { key } })
  await call(PUT).finish({ key, value: key.repeat(20) })
  await call('etcdserverpb.Auth/RoleAdd').finish({ name: '\xff' })
  await call(RANGE).finish({ key, limit: 2 ** 63, revision: -1 })

  expectReplay()
})

function expectReplay(): void {
  const folder = mkdtempSync(join(tmpdir(), 'recording-'))
  const { yaml = '', files = [] } = serving?.recording() ?? {}
  for (const [name, bytes] of files) writeFileSync(join(folder, name), bytes, 'latin1')
  writeFileSync(join(folder, 'session.yaml'), yaml)
  expect(runScenario(loadScenario(join(folder, 'session.yaml'))).fingerprint).toBe(
    serving?.simulation.fingerprint,
  )
}

describeLong('a watcher that stops reading', () => {
  const isPaused = () =>
    serving?.simulation.actions.some(
      ({ action }) => action.kind === 'send' && isFlowControl(action.body ?? ''),
    )

  /** Writes until the member has been told to hold back, and twice more. Returns the revisions. */
  async function overflow(): Promise<number[]> {
    const revisions: number[] = []
    const put = async (value: string): Promise<void> => {
      const { messages } = await call(PUT).finish({ ...A, value })
      revisions.push(messages[0]?.header?.revision ?? 0)
    }
    while (!isPaused() && revisions.length < 100) await put('v'.repeat(1_000_000))
    await put('')
    await put('')
    return revisions
  }

  const revisionsOf = ({ messages }: GrpcCall<typeof WATCH>) =>
    messages.flatMap(({ events = [] }) => events.map(({ kv }) => kv?.modRevision))

  longTest('receives every event once it reads again', async () => {
    await open()
    const watch = await watchA()
    watch.stream.pause()

    const revisions = await overflow()
    watch.stream.resume()
    await watch.until(() => revisionsOf(watch).length >= revisions.length)

    expect(revisionsOf(watch)).toEqual(revisions)
    expectReplay()
  })

  longTest('is cancelled if the events that it has not been sent are compacted', async () => {
    await open()
    const watch = await watchA()
    watch.stream.pause()

    const revisions = await overflow()
    await call('etcdserverpb.KV/Compact').finish({ revision: revisions.at(-1) })
    watch.stream.resume()
    await watch.until(() => watch.messages.at(-1)?.canceled === true)

    expect(revisionsOf(watch)).toEqual(revisions.slice(0, -2))
    expect(watch.messages.at(-1)?.compactRevision).toBe(revisions.at(-1))
  })

  longTest('is held back over the JSON gateway too', async () => {
    const port = await open()
    const watch = request({ host: '127.0.0.1', port, path: '/v3/watch', method: 'POST' })
    const [response] = await once(watch.end('{"create_request": {"key": "YQ=="}}'), 'response')

    const revisions = await overflow()
    const received: number[] = []
    const lines = createInterface(response.on('error', () => {}))
    for await (const line of lines) {
      for (const { kv } of JSON.parse(line).result.events ?? [])
        received.push(Number(kv.mod_revision))
      if (received.length >= revisions.length) break
    }
    lines.close()
    watch.destroy()

    expect([isPaused(), received]).toEqual([true, revisions])
  })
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
  const { status } = await call(RANGE).finish(A)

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
