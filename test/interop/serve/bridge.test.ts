import { request } from 'node:http'
import { connect } from 'node:net'
import { afterEach, describe, expect } from 'vitest'
import { withoutChecks } from '../../../src/harness/engine/recording.ts'
import { loadScenario, type ServedCluster, type ServeOptions, serve } from '../../../src/node.ts'
import { longTest } from '../../support/long-suite.ts'
import { loopbackRangeTest as test } from '../../support/platform.ts'
import { allocateIpPrefix } from './ip-prefix.ts'

/** Each test uses its own IP prefix, because fetch keeps the previous test's connections alive. */
let ipPrefix = ''
let [M1, M2] = ['', '']
const FORM = { 'Content-Type': 'application/x-www-form-urlencoded' }
const scenario = withoutChecks(loadScenario('scenarios/new-cluster-v2-discovery.yaml'))

let cluster: ServedCluster | undefined
afterEach(() => cluster?.close())

async function start(options: ServeOptions = {}): Promise<ServedCluster> {
  ipPrefix = allocateIpPrefix()
  M1 = `http://${ipPrefix}.11:2379`
  M2 = `http://${ipPrefix}.12:2379`
  cluster = await serve(scenario, { speed: 'manual', ipPrefix, ...options })
  return cluster
}

const put = (url: string, value: string): Promise<Response> =>
  fetch(url, { method: 'PUT', body: `value=${value}`, headers: FORM })

describe.each([
  ['at manual speed', 'manual'],
  ['in real time', 1],
] as const)('%s', (_, speed) => {
  test('a value written to one member can be read from another', async () => {
    await start({ speed })

    const written = await put(`${M1}/v2/keys/colour`, 'green')
    const read = await fetch(`${M2}/v2/keys/colour?quorum=true`)

    expect(written.status).toBe(201)
    expect(await read.json()).toMatchObject({ node: { key: '/colour', value: 'green' } })
  })

  longTest('a watch receives only the change to its key', async () => {
    await start({ speed })

    const waiting = await fetch(`${M2}/v2/keys/colour?wait=true`)
    await put(`${M1}/v2/keys/other`, '1')
    await put(`${M1}/v2/keys/colour`, 'blue')

    expect(await waiting.json()).toMatchObject({ action: 'set', node: { value: 'blue' } })
  })
})

longTest('a key expires when time is advanced past its TTL', async () => {
  const etcd = await start()
  await fetch(`${M1}/v2/keys/short`, { method: 'PUT', body: 'value=1&ttl=5', headers: FORM })

  await etcd.advance('4s')
  const before = await fetch(`${M1}/v2/keys/short`)
  await etcd.advance('3s')
  const after = await fetch(`${M1}/v2/keys/short`)

  expect([before.status, after.status]).toEqual([200, 404])
})

longTest('refuses connections while etcd is down and accepts them after it restarts', async () => {
  const etcd = await start()

  await etcd.apply({ kill: 'm1' })
  const refused = await fetch(`${M1}/health`).catch((error: Error) => error.cause)
  await etcd.advance('30s')
  const again = await fetch(`${M1}/health`)

  expect(refused).toMatchObject({ code: 'ECONNREFUSED' })
  expect(await again.json()).toEqual({ health: 'true', reason: '' })
})

longTest('removes the watcher of a client that disconnects', async () => {
  const etcd = await start()
  const before = etcd.simulation.machines().length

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
  expect(etcd.simulation.machines().length).toBe(before)
})

longTest('a reset discards written keys and aborts open watches', async () => {
  const etcd = await start()
  await put(`${M1}/v2/keys/colour`, 'green')
  const waiting = await fetch(`${M2}/v2/keys/colour?wait=true`)

  await etcd.reset()
  const read = await fetch(`${M1}/v2/keys/colour`)

  expect(read.status).toBe(404)
  await expect(waiting.text()).rejects.toThrow()
})

test("rejects malformed HTTP with the same response as Go's server", async () => {
  await start()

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

longTest('real clients and the control API act on the same simulation', async () => {
  const { control } = await start()
  const post = (path: string, body: string) =>
    fetch(`${control}/_sim/${path}`, { method: 'POST', body })

  await post('faults', 'put: { key: /b, value: y, ttl: 10, from: m1, api: v2 }')
  await post('advance', '{"by": "1s"}')
  const expiry = await fetch(`${M1}/v2/keys/b?wait=true`)
  await post('advance', '{"by": "11s"}')

  expect(await expiry.json()).toMatchObject({ action: 'expire', prevNode: { value: 'y' } })
})

longTest('holds its IP prefix even while all of its hosts are down', async () => {
  const etcd = await start()
  for (const { name } of etcd.machines) await etcd.apply({ crash: name })
  await etcd.apply({ discovery: 'refusing', 'allow-failure': true })

  await expect(serve(scenario, { ipPrefix })).rejects.toThrow('SERVE_ADDRESS_IN_USE')
})

test('serves discovery without the ports that only root may open', async () => {
  await start()

  expect((await fetch(`http://${ipPrefix}.10:8087/new`)).status).toBe(200)
  await expect(fetch(`http://${ipPrefix}.10:443/new`)).rejects.toThrow()
})
