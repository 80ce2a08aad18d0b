import { describe, expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import { curl } from '../../../src/etcd/client/request.ts'
import { discoveryService2014 } from '../../../src/etcd/discovery/service/2014/program.ts'
import type { Program } from '../../../src/sim/host/program.ts'
import type { Headers, Method } from '../../../src/sim/network/http.ts'
import { Lab } from './lab.ts'
import { readRecording } from './recording.ts'
import { storage } from './storage.ts'

const TOKEN = '506f6c1bc729377252232a0121247119'
const SERVICE = '10.10.10.200'
const NO_OPTIONS = { env: new Map<string, string>(), args: [] }

/**
 * Starts a service, by default with a backing etcd. `send` makes a request and returns the
 * response.
 */
function service({ hasBackend = true } = {}) {
  const lab = new Lab()
  const backend = hasBackend ? lab.start(SERVICE, storage, { port: 4001 }) : undefined
  const state = lab.start(SERVICE, discoveryService2014, NO_OPTIONS)
  const send = (method: Method, path: string, body = '', timeoutUs = seconds(5)) => {
    const url = `http://${SERVICE}${path}`
    const request = { method, url, headers: [], body, redirects: 0, timeoutUs }
    lab.start('10.10.10.9', curl, { id: 'request', request })
    lab.run(lab.now + seconds(6))
    const { event } = lab.events.at(-1) ?? {}
    if (event?.kind === 'client.failed') return { failed: Reflect.get(event, 'failure') }
    return {
      status: Reflect.get(event ?? {}, 'status'),
      headers: withoutDate(Reflect.get(event ?? {}, 'headers')),
      body: Reflect.get(event ?? {}, 'body'),
    }
  }
  return { lab, backend, state, send }
}

const withoutDate = (headers: Headers) => headers.filter(([name]) => name !== 'Date')

describe('/new', () => {
  test('creates a token and its directory, and matches the recorded response', () => {
    const { lab, backend, send } = service()
    lab.draws.push(0x506f, 0x6c1b, 0xc729, 0x3772, 0x5223, 0x2a01, 0x2124, 0x7119)
    const recorded = readRecording('three-machine-timeline').timeline[0]
    const token = recorded?.responseBody?.split('/').pop() ?? ''

    expect(send('GET', '/new')).toEqual({
      status: recorded?.status,
      headers: [
        ['Content-Length', recorded?.responseHeaders?.['Content-Length']],
        ['Content-Type', recorded?.responseHeaders?.['Content-Type']],
      ],
      body: recorded?.responseBody?.replace(token, TOKEN),
    })
    expect(backend?.requests).toEqual([
      `PUT /v2/keys/_etcd/registry/${TOKEN}?dir=true&prevExist=false`,
    ])
  })

  test('returns 400 when the backing etcd is down', () => {
    expect(service({ hasBackend: false }).send('GET', '/new')).toMatchObject({
      status: 400,
      body: 'Unable to generate token\n',
    })
  })
})

describe('token routes', () => {
  test('forwards the request to the backing etcd and relays its response unchanged', () => {
    const { backend, send } = service()

    expect(send('PUT', `/${TOKEN}/name1?prevExist=false`, 'value=a')).toEqual({
      status: 201,
      headers: [
        ['Content-Type', 'application/json'],
        ['X-Etcd-Index', '3'],
      ],
      body: `{"action":"set","node":{"key":"/_etcd/registry/${TOKEN}/name1","value":"a"}}`,
    })
    expect(send('PUT', `/${TOKEN}/name1?prevExist=false`, 'value=a')).toMatchObject({ status: 412 })
    expect(send('GET', `/${TOKEN}/name2`)).toMatchObject({ status: 404 })
    expect(send('DELETE', `/${TOKEN}/name1`)).toMatchObject({ status: 200 })
    expect(backend?.requests).toEqual([
      `PUT /v2/keys/_etcd/registry/${TOKEN}/name1?prevExist=false`,
      `PUT /v2/keys/_etcd/registry/${TOKEN}/name1?prevExist=false`,
      `GET /v2/keys/_etcd/registry/${TOKEN}/name2`,
      `DELETE /v2/keys/_etcd/registry/${TOKEN}/name1`,
    ])
  })

  test('drops a trailing slash and collapses a doubled leading slash', () => {
    const { backend, send } = service()
    send('GET', `/${TOKEN}/?recursive=true`)
    send('GET', `//${TOKEN}`)

    expect(backend?.requests).toEqual([
      `GET /v2/keys/_etcd/registry/${TOKEN}?recursive=true`,
      `GET /v2/keys/_etcd/registry/${TOKEN}`,
    ])
  })

  test('returns 404 for unknown paths and methods', () => {
    const { backend, send } = service()
    const notFound = { status: 404, body: '404 page not found\n' }

    expect(send('GET', '/my-token')).toMatchObject(notFound)
    expect(send('GET', `/${TOKEN}0`)).toMatchObject(notFound)
    expect(send('GET', `/${TOKEN.toUpperCase()}`)).toMatchObject(notFound)
    expect(send('GET', `/${TOKEN}/a/b`)).toMatchObject(notFound)
    expect(send('DELETE', `/${TOKEN}`)).toMatchObject(notFound)
    expect(send('POST', `/${TOKEN}/a`, 'value=1')).toMatchObject(notFound)
    expect(backend?.requests).toEqual([])
  })

  test('closes the connection without a response when the backing etcd is down', () => {
    expect(service({ hasBackend: false }).send('GET', `/${TOKEN}`)).toEqual({ failed: 'reset' })
  })

  test('streams a watch and aborts it when the client disconnects', () => {
    const { lab, backend, state, send } = service()

    expect(send('GET', `/${TOKEN}?wait=true`, '', seconds(2))).toMatchObject({
      status: 200,
      body: '{"action":"set"}',
    })
    expect(lab.exits.at(-1)?.code).toBe(28)
    expect(backend?.requests).toEqual([`GET /v2/keys/_etcd/registry/${TOKEN}?wait=true`, 'aborted'])
    expect(state.pending.size).toBe(0)
  })

  test('switches to the new leader after a redirected write, and gives up after 11 requests', () => {
    const lab = new Lab()
    const follower = lab.start(SERVICE, redirecting, { to: 'http://10.10.10.210:4001' })
    const leader = lab.start('10.10.10.210', storage, { port: 4001 })
    const state = lab.start(SERVICE, discoveryService2014, NO_OPTIONS)
    const put = () => {
      const url = `http://${SERVICE}/${TOKEN}/a`
      const limits = { redirects: 0, timeoutUs: seconds(5) }
      const request = { method: 'PUT', url, headers: [], body: 'value=1', ...limits } as const
      lab.start('10.10.10.9', curl, { id: 'put', request })
      lab.run(lab.now + seconds(6))
    }

    put()
    put()

    expect(follower.count).toBe(1)
    expect(leader.requests.length).toBe(2)
    expect(state.storage).toEqual({ host: '10.10.10.210', port: 4001, tls: 'off' })

    lab.kill('10.10.10.210')
    const circle = lab.start('10.10.10.210', redirecting, { to: 'http://10.10.10.210:4001' })
    put()
    expect(circle.count).toBe(11)
    expect(lab.events.at(-1)?.event).toMatchObject({ kind: 'client.failed', failure: 'reset' })
  })
})

describe('other routes', () => {
  test('/health creates and deletes a token', () => {
    const { backend, send } = service()

    expect(send('GET', '/health')).toMatchObject({ status: 200, body: 'OK' })
    expect(backend?.requests).toEqual([
      `PUT /v2/keys/_etcd/registry/${'0'.repeat(32)}?dir=true&prevExist=false`,
      `DELETE /v2/keys/_etcd/registry/${'0'.repeat(32)}?recursive=true`,
    ])
    expect(backend?.values.size).toBe(0)
    expect(service({ hasBackend: false }).send('GET', '/health')).toMatchObject({ status: 400 })
  })

  test('/ redirects to the documentation', () => {
    expect(service().send('GET', '/')).toMatchObject({ status: 301 })
  })
})

test('a clone of the service shares no mutable state with the original', () => {
  const { state } = service()
  const waiting = {
    client: 1,
    continuation: { kind: 'forward', streams: false },
    request: { method: 'GET', path: '/', headers: [], body: '' },
    redirects: 0,
    head: null,
    body: '',
  } as const
  state.pending.set(7, { ...waiting })

  const copy = discoveryService2014.clone(state)
  expect(copy).toEqual(state)

  const inCopy = copy.pending.get(7)
  if (inCopy !== undefined) inCopy.body = 'more'
  expect(state.pending.get(7)?.body).toBe('')
})

/** Redirects and counts every request. */
const redirecting: Program<{ count: number; to: string }, { to: string }> = {
  name: 'redirecting',
  timers: [],
  start(system, { to }) {
    system.listen(4001)
    return { count: 0, to }
  },
  handle(state, input, system) {
    if (input.kind !== 'request') return
    state.count += 1
    const headers: Headers = [['Location', state.to + input.request.path]]
    system.sendResponse(input.exchange, { status: 307, headers }, '')
  },
  clone: (state) => ({ ...state }),
}
