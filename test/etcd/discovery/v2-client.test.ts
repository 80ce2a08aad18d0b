import { describe, expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import { getHeader } from '../../../src/sim/network/http.ts'
import { Lab } from './lab.ts'
import {
  CLIENT_IP,
  discover,
  entry,
  errorResponse,
  list,
  MEMBER_OPTIONS,
  PROXY_OPTIONS,
  REGISTRY_IP,
  type ScriptedResponse,
  size,
  v2Discoverer,
} from './v2-machine.ts'

const SELF = ['a1', 'm1=http://10.10.10.1:2380', 5] as const
const OTHER = ['b2', 'm2=http://10.10.10.2:2380', 6] as const
const THIRD = ['c3', 'm3=http://10.10.10.3:2380', 7] as const
const REGISTERED: readonly ScriptedResponse[] = [
  size('2'),
  list([]),
  entry(...SELF),
  entry(...SELF),
]
const CHECKED: readonly ScriptedResponse[] = [...REGISTERED, size('2'), list([SELF], 5)]
const GET_QUERY = 'quorum=false&recursive=false&sorted=false'
const GET_SIZE = `GET /t/abc/_config/size?${GET_QUERY}`
const GET_LIST = `GET /t/abc?${GET_QUERY}`

const failed = (error: string, reason = 'service-error') => ({ kind: 'failed', reason, error })

describe('joining', () => {
  test('reads size and members, registers, confirms, rereads, then watches for each missing peer', () => {
    const { outcome, requests, lines, wire } = discover([...CHECKED, entry(...OTHER)])

    expect(requests).toEqual([
      GET_SIZE,
      GET_LIST,
      'PUT /t/abc/a1?prevExist=false',
      'GET /t/abc/a1?recursive=false&wait=true&waitIndex=5',
      GET_SIZE,
      GET_LIST,
      'GET /t/abc?recursive=true&wait=true&waitIndex=6',
    ])
    expect(wire[2]?.request.body).toBe('value=m1%3Dhttp%3A%2F%2F10.10.10.1%3A2380')
    expect(wire[2]?.request.headers).toEqual([
      ['Host', REGISTRY_IP],
      ['User-Agent', 'Go-http-client/1.1'],
      ['Content-Length', '41'],
      ['Content-Type', 'application/x-www-form-urlencoded'],
      ['Accept-Encoding', 'gzip'],
    ])
    expect(lines).toEqual([
      'N | discovery: found self a1 in the cluster',
      'N | discovery: found 1 peer(s), waiting for 1 more',
      'N | discovery: found peer b2 in the cluster',
      'N | discovery: found 2 needed peer(s)',
    ])
    expect(outcome).toEqual({ kind: 'cluster', text: `${SELF[1]},${OTHER[1]}` })
  })

  test('stops after two requests without registering when the cluster is full', () => {
    const { outcome, requests } = discover([size('2'), list([OTHER, THIRD])])

    expect(requests).toEqual([GET_SIZE, GET_LIST])
    expect(outcome).toEqual({ kind: 'full' })
  })

  test('leaves its registration behind after losing the race for the last slot', () => {
    const late = ['a1', SELF[1], 8] as const
    const { outcome, requests } = discover([...REGISTERED, size('2'), list([OTHER, THIRD, late])])

    expect(requests).toContain('PUT /t/abc/a1?prevExist=false')
    expect(outcome).toEqual({ kind: 'full' })
  })

  test('counts every watch event as a peer, even a deletion', () => {
    const { outcome } = discover([...CHECKED, entry('b2', '', 6)])

    expect(outcome).toEqual(failed('discovery: found duplicate name', 'duplicate-name'))
  })

  test('fails when a registration is not a name=url pair', () => {
    const { outcome } = discover([...CHECKED, entry('b2', 'http://10.10.10.2:7001', 6)])

    expect(outcome).toEqual(failed('discovery: invalid URL'))
  })

  test('normalizes slashes in key paths but not in the token path', () => {
    const url = `http://${REGISTRY_IP}//t/abc/?x=1`
    const { requests } = discover(
      [size('2'), list([]), errorResponse(403, 107, 'Root is read only')],
      {
        ...MEMBER_OPTIONS,
        url,
      },
    )

    expect(requests).toEqual([
      GET_SIZE,
      `GET //t/abc/?${GET_QUERY}`,
      'PUT /t/abc/a1?prevExist=false',
    ])
  })
})

describe('a proxy', () => {
  test('returns a full cluster without registering', () => {
    const { outcome, requests } = discover([size('2'), list([THIRD, OTHER])], PROXY_OPTIONS)

    expect(requests).toEqual([GET_SIZE, GET_LIST])
    expect(outcome).toEqual({ kind: 'cluster', text: `${OTHER[1]},${THIRD[1]}` })
  })

  test('waits for missing members', () => {
    const script = [size('2'), list([], 4), entry(...OTHER), entry(...THIRD)]
    const { outcome, requests, lines } = discover(script, PROXY_OPTIONS)

    expect(requests.slice(2)).toEqual([
      'GET /t/abc?recursive=true&wait=true&waitIndex=5',
      'GET /t/abc?recursive=true&wait=true&waitIndex=7',
    ])
    expect(lines[0]).toBe('N | discovery: found 0 peer(s), waiting for 2 more')
    expect(outcome).toEqual({ kind: 'cluster', text: `${OTHER[1]},${THIRD[1]}` })
  })

  test('reports a full cluster when it fills up during an interrupted watch', () => {
    const script = [size('1'), list([]), 'cut', size('1'), list([OTHER])] as const

    expect(discover(script, PROXY_OPTIONS).outcome).toEqual({ kind: 'full' })
  })

  test('rejects duplicate names in a full cluster', () => {
    const duplicate = ['c3', 'm2=http://10.10.10.3:2380', 7] as const
    const { outcome } = discover([size('2'), list([OTHER, duplicate])], PROXY_OPTIONS)

    expect(outcome).toEqual(failed('discovery: found duplicate name', 'duplicate-name'))
  })
})

describe('cluster size', () => {
  test.each(['-1', 'abc', '3 ', '', '18446744073709551616'])('rejects "%s"', (text) => {
    expect(discover([size(text)]).outcome).toEqual(failed('discovery: size key is bad', 'bad-size'))
  })

  test('size 0 panics a joining member and gives a proxy an empty cluster', () => {
    const { outcome, lines } = discover([
      size('0'),
      list([]),
      entry(...SELF),
      entry(...SELF),
      size('0'),
      list([SELF]),
    ])

    expect(lines).toEqual(['N | discovery: found 0 needed peer(s)'])
    expect(outcome?.kind).toBe('panic')
    expect(discover([size('0'), list([OTHER])], PROXY_OPTIONS).outcome).toEqual({
      kind: 'cluster',
      text: '',
    })
  })
})

const BAD_GATEWAY = 'client: etcd member http://10.10.10.200 returns server error [Bad Gateway]'
const NO_LEADER = 'client: etcd member http://10.10.10.200 has no leader'

describe('before registering', () => {
  test.each<[string, ScriptedResponse, string]>([
    ['500', { status: 500, body: '' }, NO_LEADER],
    ['503', { status: 503, body: '' }, NO_LEADER],
    ['502', { status: 502, body: '' }, BAD_GATEWAY],
    ['a reset', 'drop', 'EOF'],
    ['a truncated response', 'cut', 'unexpected EOF'],
    ['a redirect without Location', { status: 302, body: '' }, 'location header not set'],
  ])('restarts from the size request after %s, then registers', (_, response, detail) => {
    const retry =
      'I | discovery: cluster status check: error connecting to http://10.10.10.200, retrying in'
    for (const before of [[], [size('2')]]) {
      const { requests, lines } = discover([...before, response, ...REGISTERED])

      expect(requests.slice(before.length + 1, before.length + 4)).toEqual([
        GET_SIZE,
        GET_LIST,
        'PUT /t/abc/a1?prevExist=false',
      ])
      expect(lines).toEqual([`E | discovery: error #0: ${detail}`, `${retry} 2s`])
    }
  })

  test.each<[string, ScriptedResponse, string, string?]>([
    ['text', { status: 404, body: '404 page not found\n' }, 'discovery: bad discovery endpoint'],
    ['garbage', { status: 200, body: 'hello' }, 'discovery: bad discovery endpoint'],
    ['a JSON array', { status: 200, body: '[]' }, 'discovery: bad discovery endpoint'],
    [
      'a node with a numeric value',
      { status: 200, body: '{"node":{"value":3}}' },
      'discovery: bad discovery endpoint',
    ],
    ['an empty body', { status: 200, body: '' }, 'client: response body is empty'],
    ['a 400 with an empty body', { status: 400, body: '' }, 'discovery: bad discovery endpoint'],
    ['a 400 with a null body', { status: 400, body: 'null' }, '0:  () [0]'],
    ['an error', errorResponse(404, 100, 'Key not found'), '100: Key not found (/t/abc) [7]'],
  ])('fails when the size response is %s', (_, response, error) => {
    expect(discover([response]).outcome).toEqual(failed(error))
  })

  test('reports invalid JSON in the listing with a different error than in the size response', () => {
    expect(discover([size('2'), { status: 200, body: 'hello' }]).outcome).toEqual(
      failed(
        'client: response is invalid json. The endpoint is probably not valid etcd cluster endpoint',
      ),
    )
  })

  test('panics on a response without a node', () => {
    expect(discover([{ status: 200, body: '{}' }]).outcome?.kind).toBe('panic')
    expect(discover([size('2'), { status: 200, body: 'null' }]).outcome?.kind).toBe('panic')
  })

  test('fails discovery when a request times out after 5 s, at any stage', () => {
    const late = failed('context deadline exceeded', 'service-unreachable')

    expect(discover(['hang']).outcome).toEqual(late)
    expect(discover([size('2'), 'hang']).outcome).toEqual(late)
    expect(discover([...REGISTERED, 'hang']).outcome).toEqual(late)
  })

  test('fails on a dial timeout, but retries a refused connection with exponential backoff', () => {
    const runAgainst = (reach: 'silent' | 'refusing') => {
      const lab = new Lab()
      lab.reach.set(REGISTRY_IP, reach)
      const state = lab.start(CLIENT_IP, v2Discoverer, MEMBER_OPTIONS)
      lab.run(seconds(63))
      return { state, lab }
    }

    expect(runAgainst('silent').state.outcomes).toEqual([
      failed('context deadline exceeded', 'service-unreachable'),
    ])
    const { lab } = runAgainst('refusing')
    expect(lab.wire.map(({ t }) => Math.floor(t / seconds(1)))).toEqual([0, 2, 6, 14, 30, 62])
    expect(lab.lines(CLIENT_IP)[0]).toBe(
      'E | discovery: error #0: dial tcp 10.10.10.200:80: connect: connection refused',
    )
  })

  test('keeps retrying a URL that cannot be dialed', () => {
    const texts = [
      ['not a url', 'unsupported protocol scheme ""'],
      ['ftp://10.10.10.200/t', 'unsupported protocol scheme "ftp"'],
      ['http:///t', 'http: no Host in request URL'],
    ] as const
    for (const [url, detail] of texts) {
      const { outcome, requests, lines } = discover([], { ...MEMBER_OPTIONS, url }, seconds(13))

      expect(requests).toEqual([])
      expect(outcome).toBeUndefined()
      expect(lines.filter((line) => line.startsWith('E'))).toEqual(
        [0, 2, 6].map(() => `E | discovery: error #0: ${detail}`),
      )
    }
  })
})

describe('redirects', () => {
  const redirectTo = (location: string): ScriptedResponse => ({
    status: 307,
    body: '',
    headers: [['Location', location]],
  })
  const targetUrl = 'http://registry.example/there'

  test('are followed up to ten times, keeping the original Host header', () => {
    const followed = Array.from({ length: 10 }, () => redirectTo(targetUrl))
    const { outcome, wire } = discover([...followed, size('1'), list([OTHER])])
    const tooMany = discover([...followed, redirectTo(targetUrl)], MEMBER_OPTIONS, seconds(1))

    expect(outcome).toEqual({ kind: 'full' })
    expect(wire[10]?.request.path).toBe('/there')
    expect(new Set(wire.map(({ request }) => getHeader(request.headers, 'Host')))).toEqual(
      new Set([REGISTRY_IP]),
    )
    expect(tooMany.lines[0]).toBe('E | discovery: error #0: client: too many redirects')
  })

  test('to a relative URL fail', () => {
    expect(discover([redirectTo('/there')], MEMBER_OPTIONS, seconds(1)).lines[0]).toBe(
      'E | discovery: error #0: unsupported protocol scheme ""',
    )
  })

  test('keep the method and body of a registration', () => {
    const { wire, outcome } = discover([
      size('1'),
      list([]),
      redirectTo(targetUrl),
      errorResponse(412, 105, 'Key already exists'),
    ])

    expect(wire.at(-1)?.request).toMatchObject({
      method: 'PUT',
      path: '/there',
      body: wire[2]?.request.body,
    })
    expect(outcome).toEqual(failed('discovery: found duplicate id', 'previously-registered'))
  })
})

describe('registration is not retried', () => {
  test.each<[string, ScriptedResponse, string, string?]>([
    [
      'an existing key',
      errorResponse(412, 105, 'Key already exists'),
      'discovery: found duplicate id',
      'previously-registered',
    ],
    [
      'an etcd error',
      errorResponse(400, 107, 'Root is read only'),
      '107: Root is read only (/t/abc) [7]',
    ],
    ['status 500', { status: 500, body: '' }, NO_LEADER],
    ['status 502', { status: 502, body: '' }, BAD_GATEWAY],
    ['a connection reset', 'drop', 'EOF'],
    ['a timeout', 'hang', 'context deadline exceeded', 'service-unreachable'],
    [
      'a relative redirect',
      { status: 307, body: '', headers: [['Location', '/x']] },
      'unsupported protocol scheme ""',
    ],
  ])('fails discovery on %s', (_, response, error, reason) => {
    expect(discover([size('2'), list([]), response]).outcome).toEqual(failed(error, reason))
  })

  test('fails discovery when the confirming watch fails', () => {
    const script = [size('2'), list([]), entry(...SELF)]
    const unavailable = 'client: etcd cluster is unavailable or misconfigured; error #0:'

    expect(discover([...script, 'drop']).outcome).toEqual(failed(`${unavailable} EOF\n`))
    expect(discover([...script, { status: 503, body: '' }]).outcome).toEqual(
      failed(`${unavailable} ${NO_LEADER}\n`),
    )
  })
})

describe('while waiting for peers', () => {
  const WAIT = 'GET /t/abc?recursive=true&wait=true&waitIndex=6'

  test('restarts the watch at the same index after an empty response', () => {
    const { requests } = discover([...CHECKED, { status: 200, body: '' }, entry(...OTHER)])

    expect(requests.slice(-2)).toEqual([WAIT, WAIT])
  })

  test('backs off and rereads size and members after an interrupted watch, without registering again', () => {
    const { requests, atSeconds, lines } = discover([
      ...CHECKED,
      'cut',
      size('2'),
      { status: 503, body: '' },
      size('2'),
      list([SELF, OTHER]),
    ])

    expect(requests.slice(6)).toEqual([WAIT, GET_SIZE, GET_LIST, GET_SIZE, GET_LIST])
    expect(atSeconds.slice(6)).toEqual([0, 2, 2, 6, 6])
    expect(lines.slice(2)).toEqual([
      'E | discovery: error #0: unexpected EOF',
      'I | discovery: waiting for other nodes: error connecting to http://10.10.10.200, retrying in 2s',
      `E | discovery: error #0: ${NO_LEADER}`,
      'I | discovery: cluster status check: error connecting to http://10.10.10.200, retrying in 4s',
      'N | discovery: found self a1 in the cluster',
      'N | discovery: found peer b2 in the cluster',
      'N | discovery: found 2 needed peer(s)',
    ])
  })

  test('fails on an etcd error', () => {
    const cleared = errorResponse(400, 401, 'The event in requested index is outdated and cleared')

    expect(discover([...CHECKED, cleared]).outcome).toEqual(
      failed('401: The event in requested index is outdated and cleared (/t/abc) [7]'),
    )
  })

  test('waits indefinitely if no peer registers', () => {
    const { outcome, requests } = discover(CHECKED, MEMBER_OPTIONS, seconds(100_000))

    expect(requests.length).toBe(7)
    expect(outcome).toBeUndefined()
  })

  test('fails on a non-numeric X-Etcd-Index', () => {
    const badIndex: ScriptedResponse = {
      status: 200,
      body: '{"node":{}}',
      headers: [['X-Etcd-Index', 'x']],
    }

    expect(discover([badIndex]).outcome).toEqual(
      failed('strconv.ParseUint: parsing "x": invalid syntax'),
    )
  })
})
