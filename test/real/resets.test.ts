// Resets, disconnects and signals at random moments, while clients keep `etcdsim serve` busy.

import { once } from 'node:events'
import { get } from 'node:http'
import { connect } from 'node:http2'
import { createConnection } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { type ServedWorld, serve } from './served-world.ts'

/** gRPC calls on the key "a", each with its first frame. Only a watch keeps its stream open. */
const CALLS = [
  { path: 'Watch/Watch', frame: '00000000050a030a0161' },
  { path: 'KV/Put', frame: '00000000060a0161120162' },
  { path: 'KV/Range', frame: '00000000030a0161' },
] as const

/** Connects a client that watches, writes and reads. Resolves once its watch has started or failed. */
async function startClient(url: string) {
  const { hostname, port } = new URL(url)
  const socket = createConnection(Number(port), hostname).on('error', () => {})
  const session = connect(url, { createConnection: () => socket }).on('error', () => {})
  const send = (call: (typeof CALLS)[number]) => {
    const { path, frame } = call
    const headers = { ':path': `/etcdserverpb.${path}`, 'content-type': 'application/grpc' }
    const stream = session.request({ ':method': 'POST', ...headers })
    stream.on('error', () => {}).resume()
    stream.write(Buffer.from(frame, 'hex'))
    if (path !== 'Watch/Watch') {
      stream.end().on('close', () => session.closed || session.destroyed || send(call))
    }
    return stream
  }
  const [watch] = CALLS.map(send)
  await new Promise((resolve) => watch?.once('data', resolve).once('close', resolve))
  return { socket, session }
}

type Client = Awaited<ReturnType<typeof startClient>>

const DISCONNECTS: Record<string, (client: Client) => unknown> = {
  fin: ({ socket }: Client) => socket.end(),
  rst: ({ socket }: Client) => socket.destroyed || socket.resetAndDestroy(),
  goaway: ({ session }: Client) => session.destroy(),
  'goaway with an error': ({ session }: Client) => session.destroy(new Error()),
}

const ROUND = fc.record({
  member: fc.nat(2),
  disconnect: fc.constantFrom(...Object.values(DISCONNECTS)),
  delayMs: fc.nat(3),
  isResetFirst: fc.boolean(),
  /** A frozen server receives the disconnect and the reset together, as when a test exits. */
  isFrozen: fc.boolean(),
})

const post = async ({ control }: ServedWorld, path: string, body = '') => {
  const response = await fetch(`${control}/_sim/${path}`, { method: 'POST', body })
  await response.text()
  return response.status
}

test('serve survives 1,000 resets and disconnects under load', { timeout: 600_000 }, async () => {
  const world = await serve()
  try {
    for (const round of fc.sample(ROUND, { numRuns: 1000, seed: 1 })) {
      const urls = [round.member, 0].map((index) => world.endpoints[index] ?? '')
      const clients = await Promise.all(urls.map(startClient))
      const disconnect = () => clients.map(round.disconnect)
      if (round.isFrozen) world.process.kill('SIGSTOP')
      if (!round.isResetFirst) disconnect()
      const reset = post(world, 'reset').catch(() => world.process.ended.then(({ err }) => err))
      await sleep(round.delayMs)
      if (round.isResetFirst) disconnect()
      world.process.kill('SIGCONT')
      expect(await reset).toBe(200)
      for (const { session } of clients) session.destroy()
    }
    expect(await post(world, 'faults', 'put: { key: a, value: b }')).toBe(200)
  } finally {
    expect(await world.stop()).toMatchObject({ code: 0, err: '' })
  }
})

const SIGNALS = fc.sample(
  fc.record({
    signal: fc.constantFrom('SIGINT', 'SIGTERM', 'SIGHUP'),
    delayMs: fc.nat(100),
    speed: fc.constantFrom('real', 'manual', '100'),
  }),
  { numRuns: 6, seed: 1 },
)

test.each(SIGNALS)(
  'serve exits with 0 on $signal at speed $speed, whatever it is waiting for',
  async ({ signal, delayMs, speed }) => {
    const world = await serve('--speed', speed)
    const follow = async () => {
      const request = get(`${world.control}/_sim/trace?only=machine.powered-off&follow`)
      await once(
        request.on('error', () => {}),
        'response',
      )
      return request
    }
    const [abandoned] = await Promise.all([follow(), follow()])
    abandoned.destroy()
    const clients = await Promise.all(world.endpoints.map(startClient))
    const pending = Promise.allSettled([
      post(world, 'faults', 'watch: { key: never }'),
      post(world, 'reset'),
      post(world, 'advance', '{"by": "100d"}'),
    ])

    await sleep(delayMs)
    const result = await world.process.stop(signal)
    await pending
    for (const { session } of clients) session.destroy()

    expect(result).toMatchObject({ code: 0, err: '' })
  },
)
