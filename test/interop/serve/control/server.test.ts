import { once } from 'node:events'
import { type IncomingHttpHeaders, request } from 'node:http'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { afterEach, describe, expect, test } from 'vitest'
import { longTest } from '../../../support/long-suite.ts'
import { type ControlHarness, ManualGateway, startControlServer } from '../control-harness.ts'

const opened: ControlHarness[] = []
const start = async (...parts: Parameters<typeof startControlServer>): Promise<ControlHarness> => {
  const control = await startControlServer(...parts)
  opened.push(control)
  return control
}

afterEach(async () => {
  for (const { server } of opened.splice(0)) {
    server.close()
    server.closeAllConnections()
    await once(server, 'close')
  }
})

interface RawRequest {
  readonly method?: string
  readonly path?: string
  readonly headers?: Record<string, string>
  readonly body?: string
}

interface RawResponse {
  readonly status: number | undefined
  readonly headers: IncomingHttpHeaders
  readonly body: string
}

/** Sends a request with exactly the given headers, which fetch does not allow. */
async function sendRequest({ port }: ControlHarness, sent: RawRequest): Promise<RawResponse> {
  const { method = 'GET', path = '/_sim/', headers = {}, body = '' } = sent
  const outgoing = request({ host: '127.0.0.1', port, method, path, headers })
  outgoing.end(body)
  const [response] = await once(outgoing, 'response')
  return { status: response.statusCode, headers: response.headers, body: await text(response) }
}

describe('origin checks', () => {
  test.each([
    ['a cross-origin page', { origin: 'https://example.com' }],
    ['an opaque origin', { origin: 'null' }],
    ['an origin with another port', { origin: 'http://127.0.0.1:1' }],
    ['a cross-site image or link', { 'sec-fetch-site': 'cross-site' }],
    ['a same-site page on another local server', { 'sec-fetch-site': 'same-site' }],
    ['a DNS rebinding host', { host: 'rebound.example.com' }],
    ['a host that only starts with a loopback address', { host: '127.0.0.1.example.com:80' }],
    ['a host that only ends with localhost', { host: 'example.com#localhost' }],
    [
      'a cross-site form',
      {
        origin: 'https://example.com',
        'sec-fetch-site': 'cross-site',
        'content-type': 'text/plain',
      },
    ],
  ])('rejects %s and applies no action', async (_, headers) => {
    const control = await start()

    const sent = {
      method: 'POST',
      path: '/_sim/faults',
      headers,
      body: '{"crash": "m1", "allow-failure": true}',
    }
    const response = await sendRequest(control, sent)

    expect([response.status, response.headers['access-control-allow-origin']]).toEqual([
      403,
      undefined,
    ])
    expect(JSON.parse(response.body)).toMatchObject({
      issues: [{ code: expect.stringMatching(/^CONTROL_(INVALID_HOST|CROSS_ORIGIN)$/) }],
    })
    expect(control.gateway.session.run.actions).toEqual([])
  })

  test('rejects a CORS preflight request', async () => {
    const control = await start()

    const headers = { origin: 'https://example.com', 'access-control-request-method': 'POST' }
    const response = await sendRequest(control, {
      method: 'OPTIONS',
      path: '/_sim/faults',
      headers,
    })

    expect(response.status).toBe(403)
    expect(Object.keys(response.headers).filter((name) => name.startsWith('access'))).toEqual([])
  })

  test.each([
    ['curl with any content type', { 'content-type': 'application/x-www-form-urlencoded' }],
    ['the host localhost', { host: 'localhost:8080' }],
    ['the IPv6 loopback address', { host: '[::1]' }],
    ['a URL typed into the address bar', { 'sec-fetch-site': 'none' }],
  ])('accepts %s', async (_, headers) => {
    const control = await start()

    const sent = {
      method: 'POST',
      path: '/_sim/faults',
      headers,
      body: '{"crash": "m1", "allow-failure": true}',
    }
    expect((await sendRequest(control, sent)).status).toBe(200)
  })

  test('accepts a same-origin request', async () => {
    const control = await start()

    const headers = { origin: control.url, 'sec-fetch-site': 'same-origin' }
    expect((await sendRequest(control, { headers })).status).toBe(200)
  })
})

describe('routing', () => {
  test('GET /_sim/ lists all routes', async () => {
    const control = await start()
    const headers = { host: 'localhost:8080' }

    const full = await sendRequest(control, { headers })
    const bare = await sendRequest(control, { headers, path: '/_sim' })

    expect(full.headers['content-type']).toBe('text/plain; charset=utf-8')
    expect(full.body).toMatchSnapshot()
    expect(bare.body).toBe(full.body)
  })

  test('responds with 404 or 405 and names the valid paths or method', async () => {
    const control = await start()

    const [path, method, get] = [
      await sendRequest(control, { path: '/_sim/stat?x' }),
      await sendRequest(control, { path: '/_sim/advance', headers: { host: 'localhost:8080' } }),
      await sendRequest(control, { path: '/_sim/state', method: 'DELETE' }),
    ]

    expect([path.status, method.status, method.headers.allow]).toEqual([404, 405, 'POST'])
    expect([get.status, get.headers.allow]).toEqual([405, 'GET, HEAD'])
    expect([path.body, method.body]).toMatchSnapshot()
  })

  test('HEAD returns the headers of GET without a body', async () => {
    const control = await start()

    const { status, headers, body } = await sendRequest(control, { method: 'HEAD' })

    const { headers: full } = await sendRequest(control, {})
    expect([status, headers['content-length'], body]).toEqual([200, full['content-length'], ''])
  })
})

describe('request bodies', () => {
  const large = ' '.repeat(1_048_577)

  test.each([
    ['with Content-Length', { 'content-length': String(large.length) }],
    ['chunked', { 'transfer-encoding': 'chunked' }],
  ])('rejects a body over 1 MiB and serves the next request: %s', async (_, headers) => {
    const control = await start()

    const sent = { method: 'POST', path: '/_sim/faults', headers, body: large }
    const response = await sendRequest(control, sent)

    expect(response.status).toBe(413)
    expect(response.body).toContain('larger than 1 MiB')
    expect((await sendRequest(control, {})).status).toBe(200)
  })

  longTest('accepts a body of exactly 1 MiB', async () => {
    const { post } = await start()

    const body = '{"crash": "m1", "allow-failure": true}'.padEnd(1_048_576)
    expect((await post('/_sim/faults', body)).status).toBe(200)
  })

  test('sends 100 Continue only for a body that it will read', async () => {
    const control = await start()
    const head = 'POST /_sim/faults HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\n'
    const sendRaw = async (rest: string): Promise<string> => {
      const socket = connect(control.port, '127.0.0.1')
      socket.write(head + rest)
      return (await text(socket)).slice(0, 40)
    }

    expect(await sendRaw('Content-Length: 9999999\r\n\r\n')).toContain('HTTP/1.1 413')
    expect(await sendRaw('Content-Length: 4\r\n\r\nheal')).toContain('HTTP/1.1 100 Continue')
  })

  test('responds with 408 if the body does not arrive in time', async () => {
    const control = await start(undefined, 50)

    const socket = connect(control.port, '127.0.0.1')
    socket.write('POST /_sim/faults HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\n{')

    expect(await text(socket)).toContain('HTTP/1.1 408')
    expect(control.gateway.session.run.actions).toEqual([])
  })
})

test('responds with 500 to an internal error and keeps serving', async () => {
  const gateway = new ManualGateway()
  gateway.advance = () => Promise.reject(new TypeError('nothing there'))
  const control = await start(gateway)

  const { status, body } = await control.post('/_sim/advance', '{"by": "1ms"}')

  expect(status).toBe(500)
  expect(body).toMatchSnapshot()
  expect((await control.post('/_sim/faults', '{ crash: m1, allow-failure: true }')).status).toBe(
    200,
  )
})
