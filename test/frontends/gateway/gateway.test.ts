import { request } from 'node:http'
import { connect } from 'node:net'
import { afterEach, describe, expect, test } from 'vitest'
import {
  type RunningServer,
  type ServeOptions,
  serveScenario,
} from '../../../src/frontends/gateway/serve.ts'
import { loadScenario, seconds } from '../../../src/node.ts'
import { allocateIpPrefix } from './ip-prefix.ts'

/** Each test uses its own IP prefix, because fetch keeps the previous test's connections alive. */
let ipPrefix = ''
let [M1, M2] = ['', '']
const FORM = { 'Content-Type': 'application/x-www-form-urlencoded' }

let serving: RunningServer | undefined

afterEach(() => {
  serving?.close()
  serving = undefined
})

async function serve(options: Partial<ServeOptions> = {}): Promise<RunningServer> {
  ipPrefix = allocateIpPrefix()
  M1 = `http://${ipPrefix}.11:2379`
  M2 = `http://${ipPrefix}.12:2379`
  serving = await serveScenario(loadScenario('scenarios/new-cluster-v2-discovery.yaml'), {
    speed: { kind: 'manual' },
    ipPrefix,
    control: 0,
    isRecording: false,
    onError: (error) => expect.fail(error.message),
    ...options,
  })
  return serving
}

const put = (url: string, value: string): Promise<Response> =>
  fetch(url, { method: 'PUT', body: `value=${value}`, headers: FORM })

describe.each([
  ['at manual speed', { kind: 'manual' }],
  ['in real time', { kind: 'scaled', factor: 1 }],
] as const)('%s', (_, speed) => {
  test('a value written to one member can be read from another', async () => {
    await serve({ speed })

    const written = await put(`${M1}/v2/keys/colour`, 'green')
    const read = await fetch(`${M2}/v2/keys/colour?quorum=true`)

    expect(written.status).toBe(201)
    expect(await read.json()).toMatchObject({ node: { key: '/colour', value: 'green' } })
  })

  test('a watch receives only the change to its key', async () => {
    await serve({ speed })

    const waiting = await fetch(`${M2}/v2/keys/colour?wait=true`)
    await put(`${M1}/v2/keys/other`, '1')
    await put(`${M1}/v2/keys/colour`, 'blue')

    expect(await waiting.json()).toMatchObject({ action: 'set', node: { value: 'blue' } })
  })
})

test('a key expires when time is advanced past its TTL', async () => {
  const { gateway } = await serve()
  await fetch(`${M1}/v2/keys/short`, { method: 'PUT', body: 'value=1&ttl=5', headers: FORM })

  await gateway.advance(gateway.session.run.now + seconds(4))
  const before = await fetch(`${M1}/v2/keys/short`)
  await gateway.advance(gateway.session.run.now + seconds(3))
  const after = await fetch(`${M1}/v2/keys/short`)

  expect([before.status, after.status]).toEqual([200, 404])
})

test('refuses connections while etcd is down and accepts them after it restarts', async () => {
  const { gateway } = await serve()

  gateway.session.apply({ kind: 'kill', machine: 'm1', program: 'etcd', signal: 'SIGKILL' })
  gateway.kick()
  const refused = await fetch(`${M1}/health`).catch((error: Error) => error.cause)
  await gateway.advance(gateway.session.run.now + seconds(30))
  const again = await fetch(`${M1}/health`)

  expect(refused).toMatchObject({ code: 'ECONNREFUSED' })
  expect(await again.json()).toEqual({ health: 'true' })
})

test('removes the watcher of a client that disconnects', async () => {
  const { gateway } = await serve()
  const before = gateway.session.run.machines().length

  await new Promise<void>((resolve) => {
    const waiting = request(`${M1}/v2/keys/never?wait=true`, (response) => {
      response.on('error', () => undefined)
      waiting.destroy()
      resolve()
    })
    waiting.on('error', () => undefined)
    waiting.end()
  })
  await new Promise((resolve) => setTimeout(resolve, 20))
  const watchers = await (await fetch(`${M1}/v2/stats/store`)).json()

  expect(watchers).toMatchObject({ watchers: 0 })
  expect(gateway.session.run.machines().length).toBe(before)
})

test('a reset discards written keys and aborts open watches', async () => {
  const { gateway } = await serve()
  await put(`${M1}/v2/keys/colour`, 'green')
  const waiting = await fetch(`${M2}/v2/keys/colour?wait=true`)

  await gateway.reset()
  const read = await fetch(`${M1}/v2/keys/colour`)

  expect(read.status).toBe(404)
  await expect(waiting.text()).rejects.toThrow()
})

test("rejects malformed HTTP with the same response as Go's server", async () => {
  await serve()

  const response = await new Promise<string>((resolve) => {
    const socket = connect(2380, `${ipPrefix}.11`, () => socket.write('nonsense\r\n\r\n'))
    let text = ''
    socket.on('data', (chunk) => {
      text += chunk
    })
    socket.on('close', () => resolve(text))
  })

  expect(response).toBe(
    'HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain; charset=utf-8\r\nConnection: close\r\n\r\n400 Bad Request',
  )
})

test('fails to start if an address is already in use', async () => {
  await serve()

  const second = serveScenario(loadScenario('scenarios/new-cluster-v2-discovery.yaml'), {
    speed: { kind: 'manual' },
    ipPrefix,
    control: 0,
    isRecording: false,
    onError: () => undefined,
  })

  await expect(second).rejects.toThrow(/Address 127\.\d+\.\d+\.\d+:\d+ is already in use/)
})
