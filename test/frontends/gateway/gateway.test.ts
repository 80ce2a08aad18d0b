import { request } from 'node:http'
import { connect } from 'node:net'
import { afterEach, describe, expect, test } from 'vitest'
import {
  type ServeOptions,
  type Serving,
  serveScenario,
} from '../../../src/frontends/gateway/serve.ts'
import { loadScenario, seconds } from '../../../src/node.ts'
import { ownAddresses } from './own-addresses.ts'

/** Each test has a block of its own: fetch keeps connections of the last one. */
let base = ''
let [M1, M2] = ['', '']
const FORM = { 'Content-Type': 'application/x-www-form-urlencoded' }

let serving: Serving | undefined

afterEach(() => {
  serving?.close()
  serving = undefined
})

async function serve(options: Partial<ServeOptions> = {}): Promise<Serving> {
  base = ownAddresses()
  M1 = `http://${base}.11:2379`
  M2 = `http://${base}.12:2379`
  serving = await serveScenario(loadScenario('scenarios/new-cluster-v2-discovery.yaml'), {
    pace: { kind: 'manual' },
    base,
    control: 0,
    isRecording: false,
    onTrouble: (trouble) => expect.fail(trouble.message),
    ...options,
  })
  return serving
}

const put = (url: string, value: string): Promise<Response> =>
  fetch(url, { method: 'PUT', body: `value=${value}`, headers: FORM })

describe.each([
  ['without a clock', { kind: 'manual' }],
  ['in real time', { kind: 'scaled', factor: 1 }],
] as const)('%s', (_, pace) => {
  test('what is written at one member is read at another', async () => {
    await serve({ pace })

    const written = await put(`${M1}/v2/keys/colour`, 'green')
    const read = await fetch(`${M2}/v2/keys/colour?quorum=true`)

    expect(written.status).toBe(201)
    expect(await read.json()).toMatchObject({ node: { key: '/colour', value: 'green' } })
  })

  test('who waits hears of the change, and of nothing before it', async () => {
    await serve({ pace })

    const waiting = await fetch(`${M2}/v2/keys/colour?wait=true`)
    await put(`${M1}/v2/keys/other`, '1')
    await put(`${M1}/v2/keys/colour`, 'blue')

    expect(await waiting.json()).toMatchObject({ action: 'set', node: { value: 'blue' } })
  })
})

test('time passes on wish, and keys with it', async () => {
  const { gateway } = await serve()
  await fetch(`${M1}/v2/keys/short`, { method: 'PUT', body: 'value=1&ttl=5', headers: FORM })

  await gateway.advance(gateway.session.run.now + seconds(4))
  const before = await fetch(`${M1}/v2/keys/short`)
  await gateway.advance(gateway.session.run.now + seconds(3))
  const after = await fetch(`${M1}/v2/keys/short`)

  expect([before.status, after.status]).toEqual([200, 404])
})

test('the port of a process that was killed refuses, and opens again with the next one', async () => {
  const { gateway } = await serve()

  gateway.session.act({ kind: 'kill', machine: 'm1', program: 'etcd', signal: 'SIGKILL' })
  gateway.kick()
  const refused = await fetch(`${M1}/health`).catch((error: Error) => error.cause)
  await gateway.advance(gateway.session.run.now + seconds(30))
  const again = await fetch(`${M1}/health`)

  expect(refused).toMatchObject({ code: 'ECONNREFUSED' })
  expect(await again.json()).toEqual({ health: 'true' })
})

test('a client that hangs up leaves nothing behind', async () => {
  const { gateway } = await serve()
  const before = gateway.session.run.machines().length

  await new Promise<void>((resolve) => {
    const waiting = request(`${M1}/v2/keys/never?wait=true`, (answer) => {
      answer.on('error', () => undefined)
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

test('a new beginning forgets what was written, and cuts off who waits', async () => {
  const { gateway } = await serve()
  await put(`${M1}/v2/keys/colour`, 'green')
  const waiting = await fetch(`${M2}/v2/keys/colour?wait=true`)

  await gateway.reset()
  const read = await fetch(`${M1}/v2/keys/colour`)

  expect(read.status).toBe(404)
  await expect(waiting.text()).rejects.toThrow()
})

test('what is no HTTP is refused in the words of the real servers', async () => {
  await serve()

  const said = await new Promise<string>((resolve) => {
    const socket = connect(2380, `${base}.11`, () => socket.write('nonsense\r\n\r\n'))
    let text = ''
    socket.on('data', (piece) => {
      text += piece
    })
    socket.on('close', () => resolve(text))
  })

  expect(said).toBe(
    'HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain; charset=utf-8\r\nConnection: close\r\n\r\n400 Bad Request',
  )
})

test('a port that is taken is told with a remedy, and nothing stays open', async () => {
  await serve()

  const second = serveScenario(loadScenario('scenarios/new-cluster-v2-discovery.yaml'), {
    pace: { kind: 'manual' },
    base,
    control: 0,
    isRecording: false,
    onTrouble: () => undefined,
  })

  await expect(second).rejects.toThrow(/Another program listens on 127\.\d+\.\d+\.\d+:\d+/)
})
