import { once } from 'node:events'
import { type IncomingHttpHeaders, request } from 'node:http'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { afterEach, describe, expect, test } from 'vitest'
import { ManualGateway, type Opened, open } from '../control-harness.ts'

const opened: Opened[] = []
const start = async (...parts: Parameters<typeof open>): Promise<Opened> => {
  const control = await open(...parts)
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

interface Sent {
  readonly method?: string
  readonly path?: string
  readonly headers?: Record<string, string>
  readonly body?: string
}

interface Heard {
  readonly status: number | undefined
  readonly headers: IncomingHttpHeaders
  readonly body: string
}

/** Sends a request with the very headers that are given, as fetch would not. */
async function ask({ port }: Opened, sent: Sent): Promise<Heard> {
  const { method = 'GET', path = '/_sim/', headers = {}, body = '' } = sent
  const asked = request({ host: '127.0.0.1', port, method, path, headers })
  asked.end(body)
  const [answer] = await once(asked, 'response')
  return { status: answer.statusCode, headers: answer.headers, body: await text(answer) }
}

describe('who may ask', () => {
  test.each([
    ['a page from elsewhere', { origin: 'https://example.com' }],
    ['a page without a place', { origin: 'null' }],
    ['a page of another port', { origin: 'http://127.0.0.1:1' }],
    ['a picture or link on a page from elsewhere', { 'sec-fetch-site': 'cross-site' }],
    ['a page of another local server', { 'sec-fetch-site': 'same-site' }],
    ['a page whose name leads here', { host: 'rebound.example.com' }],
    ['a name that only begins like an address', { host: '127.0.0.1.example.com:80' }],
    ['a name that only ends like one', { host: 'example.com#localhost' }],
    [
      'a form',
      {
        origin: 'https://example.com',
        'sec-fetch-site': 'cross-site',
        'content-type': 'text/plain',
      },
    ],
  ])('%s is refused and changes nothing', async (_, headers) => {
    const control = await start()

    const sent = { method: 'POST', path: '/_sim/faults', headers, body: '{"heal": true}' }
    const answer = await ask(control, sent)

    expect([answer.status, answer.headers['access-control-allow-origin']]).toEqual([403, undefined])
    expect(JSON.parse(answer.body)).toMatchObject({
      issues: [{ code: expect.stringMatching(/^CONTROL_FOREIGN/) }],
    })
    expect(control.gateway.session.run.actions).toEqual([])
  })

  test('a browser that asks first is refused as well', async () => {
    const control = await start()

    const headers = { origin: 'https://example.com', 'access-control-request-method': 'POST' }
    const answer = await ask(control, { method: 'OPTIONS', path: '/_sim/faults', headers })

    expect(answer.status).toBe(403)
    expect(Object.keys(answer.headers).filter((name) => name.startsWith('access'))).toEqual([])
  })

  test.each([
    ['curl, whatever type it names', { 'content-type': 'application/x-www-form-urlencoded' }],
    ['curl by name', { host: 'localhost:8080' }],
    ['curl by an address of version 6', { host: '[::1]' }],
    ['an address that is typed into a browser', { 'sec-fetch-site': 'none' }],
  ])('%s is answered', async (_, headers) => {
    const control = await start()

    const sent = { method: 'POST', path: '/_sim/faults', headers, body: '{"heal": true}' }
    expect((await ask(control, sent)).status).toBe(200)
  })

  test('a page of its own is answered', async () => {
    const control = await start()

    const headers = { origin: control.url, 'sec-fetch-site': 'same-origin' }
    expect((await ask(control, { headers })).status).toBe(200)
  })
})

describe('what can be asked', () => {
  test('the first page lists everything', async () => {
    const control = await start()
    const headers = { host: 'localhost:8080' }

    const whole = await ask(control, { headers })
    const bare = await ask(control, { headers, path: '/_sim' })

    expect(whole.headers['content-type']).toBe('text/plain; charset=utf-8')
    expect(whole.body).toMatchSnapshot()
    expect(bare.body).toBe(whole.body)
  })

  test('another path, and another method, are refused with the right ones', async () => {
    const control = await start()

    const [path, method, get] = [
      await ask(control, { path: '/_sim/stat?x' }),
      await ask(control, { path: '/_sim/advance', headers: { host: 'localhost:8080' } }),
      await ask(control, { path: '/_sim/state', method: 'DELETE' }),
    ]

    expect([path.status, method.status, method.headers.allow]).toEqual([404, 405, 'POST'])
    expect([get.status, get.headers.allow]).toEqual([405, 'GET, HEAD'])
    expect([path.body, method.body]).toMatchSnapshot()
  })

  test('HEAD gives the head of what GET gives', async () => {
    const control = await start()

    const { status, headers, body } = await ask(control, { method: 'HEAD' })

    const { headers: whole } = await ask(control, {})
    expect([status, headers['content-length'], body]).toEqual([200, whole['content-length'], ''])
  })
})

describe('a body', () => {
  const large = ' '.repeat(1_048_577)

  test.each([
    ['that says so', { 'content-length': String(large.length) }],
    ['that does not say so', { 'transfer-encoding': 'chunked' }],
  ])('larger than 1 MiB is refused, and the next request answered: %s', async (_, headers) => {
    const control = await start()

    const sent = { method: 'POST', path: '/_sim/faults', headers, body: large }
    const answer = await ask(control, sent)

    expect(answer.status).toBe(413)
    expect(answer.body).toContain('more than 1 MiB')
    expect((await ask(control, {})).status).toBe(200)
  })

  test('of just 1 MiB is taken', async () => {
    const { post } = await start()

    const body = '{"heal": true}'.padEnd(1_048_576)
    expect((await post('/_sim/faults', body)).status).toBe(200)
  })

  test('is asked for only when it will be read', async () => {
    const control = await start()
    const head = 'POST /_sim/faults HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\n'
    const talk = async (rest: string): Promise<string> => {
      const socket = connect(control.port, '127.0.0.1')
      socket.write(head + rest)
      return (await text(socket)).slice(0, 40)
    }

    expect(await talk('Content-Length: 9999999\r\n\r\n')).toContain('HTTP/1.1 413')
    expect(await talk('Content-Length: 4\r\n\r\nheal')).toContain('HTTP/1.1 100 Continue')
  })

  test('that does not come is not waited for', async () => {
    const control = await start(undefined, 50)

    const socket = connect(control.port, '127.0.0.1')
    socket.write('POST /_sim/faults HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\n{')

    expect(await text(socket)).toContain('HTTP/1.1 408')
    expect(control.gateway.session.run.actions).toEqual([])
  })
})

test('a defect is told as one, and the server goes on', async () => {
  const gateway = new ManualGateway()
  gateway.advance = () => Promise.reject(new TypeError('nothing there'))
  const control = await start(gateway)

  const { status, body } = await control.post('/_sim/advance', '{"ms": 1}')

  expect(status).toBe(500)
  expect(body).toMatchSnapshot()
  expect((await control.post('/_sim/faults', 'heal')).status).toBe(200)
})
