import { describe, expect, test } from 'vitest'
import { ms, seconds } from '../../../src/base/time.ts'
import { curl } from '../../../src/etcd/client/request.ts'
import type { CurlFields } from '../../../src/etcd/client/v2-requests.ts'
import { curlRequest } from '../../../src/etcd/client/v2-requests.ts'
import type { Program } from '../../../src/sim/host/program.ts'
import type { Headers } from '../../../src/sim/network/http.ts'
import { Lab } from '../discovery/lab.ts'

const SERVER = '10.10.10.1'
const URL = `http://${SERVER}:4001/v2/keys/a`

interface Reply {
  readonly status: number
  readonly location?: string
  readonly body?: string
  /** Keep the response open after the body. */
  readonly isOpen?: boolean
}

/** A stub server that sends the replies in order, then stops responding. */
const replying: Program<Reply[], readonly Reply[]> = {
  name: 'replying',
  timers: [],
  start(system, replies) {
    system.listen(4001)
    return [...replies]
  },
  handle(rest, input, system) {
    if (input.kind !== 'request') return
    const reply = rest.shift()
    if (reply === undefined) return
    const { status, location, body = '', isOpen = false } = reply
    const headers: Headers = location === undefined ? [] : [['Location', location]]
    if (!isOpen) {
      system.sendResponse(input.exchange, { status, headers }, body)
      return
    }
    system.writeHead(input.exchange, { status, headers })
    system.write(input.exchange, body)
  },
  clone: (rest) => [...rest],
}

function call(replies: readonly Reply[], fields: Partial<CurlFields> = {}, lab = new Lab()) {
  lab.start(SERVER, replying, replies)
  const request = curlRequest({ url: URL, redirects: 0, ...fields })
  lab.start('10.10.10.2', curl, { id: 'r1', request })
  lab.run(seconds(300))
  return { lab, events: lab.events.map(({ event }) => event), exits: lab.exits }
}

const requested = { kind: 'client.requested', id: 'r1', method: 'GET', url: URL, body: '' }
const responded = (status: number, body = '', headers: Headers = []) => ({
  kind: 'client.responded',
  id: 'r1',
  status,
  headers,
  body,
})
const failed = (failure: string) => ({ kind: 'client.failed', id: 'r1', failure })

test('emits the request and the response, and exits with 0', () => {
  const { lab, events, exits } = call([{ status: 200, body: 'yes' }])

  expect(events).toEqual([requested, responded(200, 'yes')])
  expect(exits).toEqual([{ t: ms(1), ip: '10.10.10.2', code: 0 }])
  expect(lab.wire[0]?.request).toEqual({
    method: 'GET',
    path: '/v2/keys/a',
    headers: [
      ['Host', '10.10.10.1:4001'],
      ['User-Agent', 'curl/7.88.1'],
      ['Accept', '*/*'],
    ],
    body: '',
  })
})

test('sends Content-Length and Content-Type after the user headers', () => {
  const { lab } = call([{ status: 201 }], { body: 'value=1', headers: [['X-A', 'b']] })

  expect(lab.wire[0]?.request.headers.slice(3)).toEqual([
    ['X-A', 'b'],
    ['Content-Length', '7'],
    ['Content-Type', 'application/x-www-form-urlencoded'],
  ])
})

describe('redirects', () => {
  const moved = (location: string): Reply => ({ status: 307, location })

  test('are returned as the response when the limit is 0', () => {
    const { events, exits } = call([moved('/b')])

    expect(events).toEqual([requested, responded(307, '', [['Location', '/b']])])
    expect(exits[0]?.code).toBe(0)
  })

  test('are followed with method and body, absolute or relative', () => {
    const { lab, events } = call(
      [moved(`http://${SERVER}:4001/b`), moved('/c?d'), { status: 200 }],
      {
        redirects: 5,
        body: 'value=1',
      },
    )

    expect(events.at(-1)).toEqual(responded(200))
    expect(lab.wire.map(({ request }) => [request.method, request.path, request.body])).toEqual([
      ['PUT', '/v2/keys/a', 'value=1'],
      ['PUT', '/b', 'value=1'],
      ['PUT', '/c?d', 'value=1'],
    ])
  })

  test('cause exit code 47 when they exceed the limit', () => {
    const { events, exits } = call([moved('/b'), moved('/c'), moved('/d')], { redirects: 2 })

    expect(events.at(-1)).toEqual(responded(307, '', [['Location', '/d']]))
    expect(exits[0]?.code).toBe(47)
  })

  test('share one timeout', () => {
    const { exits } = call([moved('/b'), moved('/c')], { redirects: 5, timeoutUs: ms(10) })

    expect(exits).toEqual([{ t: ms(10), ip: '10.10.10.2', code: 28 }])
  })
})

describe('curl exit codes', () => {
  test('7 when the connection is refused', () => {
    const { events, exits } = call([], { url: `http://${SERVER}:7001/` })
    expect(events[1]).toEqual(failed('refused'))
    expect(exits[0]?.code).toBe(7)
  })

  test('28 when the response times out', () => {
    const { events, exits } = call([], { timeoutUs: seconds(3) })
    expect(events[1]).toEqual(failed('total-timeout'))
    expect(exits).toEqual([{ t: seconds(3), ip: '10.10.10.2', code: 28 }])
  })

  test('28 after 127 s when the host drops packets and no timeout is set', () => {
    const lab = new Lab()
    lab.reach.set(SERVER, 'silent')
    const { events, exits } = call([], { timeoutUs: Number.POSITIVE_INFINITY }, lab)
    expect(events[1]).toEqual(failed('dial-timeout'))
    expect(exits).toEqual([{ t: seconds(127), ip: '10.10.10.2', code: 28 }])
  })

  test('6 for an unknown host', () => {
    const { events, exits } = call([], { url: 'http://no-such-host/' })
    expect(events[1]).toEqual(failed('unknown-host'))
    expect(exits[0]?.code).toBe(6)
  })

  test('56 when the server is killed', () => {
    const lab = new Lab()
    lab.at(ms(2), () => lab.kill(SERVER))
    const { events, exits } = call([], {}, lab)
    expect(events[1]).toEqual(failed('reset'))
    expect(exits[0]?.code).toBe(56)
  })

  test('3 for an invalid URL', () => {
    const { events, exits } = call([], { url: 'nonsense' })
    expect(events[1]).toEqual(failed('unknown-host'))
    expect(exits[0]?.code).toBe(3)
  })
})

test('reports the partial body of a watch that times out', () => {
  const { events, exits } = call([{ status: 200, body: '{"a":1}', isOpen: true }], {
    timeoutUs: seconds(2),
  })

  expect(events).toEqual([requested, responded(200, '{"a":1}')])
  expect(exits).toEqual([{ t: seconds(2), ip: '10.10.10.2', code: 28 }])
})
