import { describe, expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import { headerOf } from '../../../src/sim/network/http.ts'
import { Lab } from './lab.ts'
import {
  discover,
  entry,
  JOINS,
  LOOKS,
  list,
  ME,
  REGISTRY,
  refused,
  type Scripted,
  size,
  sizedDiscoverer,
} from './v2-machine.ts'

const SELF = ['a1', 'm1=http://10.10.10.1:2380', 5] as const
const OTHER = ['b2', 'm2=http://10.10.10.2:2380', 6] as const
const THIRD = ['c3', 'm3=http://10.10.10.3:2380', 7] as const
const REGISTERED: readonly Scripted[] = [size('2'), list([]), entry(...SELF), entry(...SELF)]
const CHECKED: readonly Scripted[] = [...REGISTERED, size('2'), list([SELF], 5)]
const PLAIN = 'quorum=false&recursive=false&sorted=false'
const ASK_SIZE = `GET /t/abc/_config/size?${PLAIN}`
const ASK_LIST = `GET /t/abc?${PLAIN}`

const failed = (reason: string, error = 'other') => ({ kind: 'failed', error, reason })

describe('the sequence', () => {
  test('is size, list, registration, own echo, size, list and one wait for each missing peer', () => {
    const { outcome, asked, lines, wire } = discover([...CHECKED, entry(...OTHER)])

    expect(asked).toEqual([
      ASK_SIZE,
      ASK_LIST,
      'PUT /t/abc/a1?prevExist=false',
      'GET /t/abc/a1?recursive=false&wait=true&waitIndex=5',
      ASK_SIZE,
      ASK_LIST,
      'GET /t/abc?recursive=true&wait=true&waitIndex=6',
    ])
    expect(wire[2]?.request.body).toBe('value=m1%3Dhttp%3A%2F%2F10.10.10.1%3A2380')
    expect(wire[2]?.request.headers).toEqual([
      ['Host', REGISTRY],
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

  test('a full cluster costs two requests and leaves no trace', () => {
    const { outcome, asked } = discover([size('2'), list([OTHER, THIRD])])

    expect(asked).toEqual([ASK_SIZE, ASK_LIST])
    expect(outcome).toEqual({ kind: 'full' })
  })

  test('a lost race leaves the late registration behind', () => {
    const late = ['a1', SELF[1], 8] as const
    const { outcome, asked } = discover([...REGISTERED, size('2'), list([OTHER, THIRD, late])])

    expect(asked).toContain('PUT /t/abc/a1?prevExist=false')
    expect(outcome).toEqual({ kind: 'full' })
  })

  test('whatever is heard while waiting counts as a peer, even that one is gone', () => {
    const { outcome } = discover([...CHECKED, entry('b2', '', 6)])

    expect(outcome).toEqual(failed('discovery: found duplicate name', 'duplicate-name'))
  })

  test('a value that is no name=url makes the list unreadable', () => {
    const { outcome } = discover([...CHECKED, entry('b2', 'http://10.10.10.2:7001', 6)])

    expect(outcome).toEqual(failed('discovery: invalid URL'))
  })

  test('an address of its own, a doubled or a closing slash: longer keys are joined by one', () => {
    const url = `http://${REGISTRY}//t/abc/?x=1`
    const { asked } = discover([size('2'), list([]), refused(403, 107, 'Root is read only')], {
      ...JOINS,
      url,
    })

    expect(asked).toEqual([ASK_SIZE, `GET //t/abc/?${PLAIN}`, 'PUT /t/abc/a1?prevExist=false'])
  })
})

describe('a proxy', () => {
  test('takes a full cluster as it is, without registering', () => {
    const { outcome, asked } = discover([size('2'), list([THIRD, OTHER])], LOOKS)

    expect(asked).toEqual([ASK_SIZE, ASK_LIST])
    expect(outcome).toEqual({ kind: 'cluster', text: `${OTHER[1]},${THIRD[1]}` })
  })

  test('waits for what is missing', () => {
    const script = [size('2'), list([], 4), entry(...OTHER), entry(...THIRD)]
    const { outcome, asked, lines } = discover(script, LOOKS)

    expect(asked.slice(2)).toEqual([
      'GET /t/abc?recursive=true&wait=true&waitIndex=5',
      'GET /t/abc?recursive=true&wait=true&waitIndex=7',
    ])
    expect(lines[0]).toBe('N | discovery: found 0 peer(s), waiting for 2 more')
    expect(outcome).toEqual({ kind: 'cluster', text: `${OTHER[1]},${THIRD[1]}` })
  })

  test('is left out when the cluster fills up while its wait is cut', () => {
    const script = [size('1'), list([]), 'cut', size('1'), list([OTHER])] as const

    expect(discover(script, LOOKS).outcome).toEqual({ kind: 'full' })
  })

  test('judges a full cluster, too', () => {
    const twin = ['c3', 'm2=http://10.10.10.3:2380', 7] as const
    const { outcome } = discover([size('2'), list([OTHER, twin])], LOOKS)

    expect(outcome).toEqual(failed('discovery: found duplicate name', 'duplicate-name'))
  })
})

describe('a size', () => {
  test.each(['-1', 'abc', '3 ', '', '18446744073709551616'])('of "%s" is refused', (text) => {
    expect(discover([size(text)]).outcome).toEqual(failed('discovery: size key is bad', 'bad-size'))
  })

  test('of 0 is never full and ends in a panic; a proxy finds a cluster of nobody', () => {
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
    expect(discover([size('0'), list([OTHER])], LOOKS).outcome).toEqual({
      kind: 'cluster',
      text: '',
    })
  })
})

const BAD_GATEWAY = 'client: etcd member http://10.10.10.200 returns server error [Bad Gateway]'
const NO_LEADER = 'client: etcd member http://10.10.10.200 has no leader'

describe('before the registration', () => {
  test.each<[string, Scripted, string]>([
    ['500', { status: 500, body: '' }, NO_LEADER],
    ['503', { status: 503, body: '' }, NO_LEADER],
    ['502', { status: 502, body: '' }, BAD_GATEWAY],
    ['a reset', 'drop', 'EOF'],
    ['a cut', 'cut', 'unexpected EOF'],
    ['a redirect without address', { status: 302, body: '' }, 'location header not set'],
  ])('%s is tried again from the size on, then it registers', (_, answer, detail) => {
    const retry =
      'I | discovery: cluster status check: error connecting to http://10.10.10.200, retrying in'
    for (const before of [[], [size('2')]]) {
      const { asked, lines } = discover([...before, answer, ...REGISTERED])

      expect(asked.slice(before.length + 1, before.length + 4)).toEqual([
        ASK_SIZE,
        ASK_LIST,
        'PUT /t/abc/a1?prevExist=false',
      ])
      expect(lines).toEqual([`E | discovery: error #0: ${detail}`, `${retry} 2s`])
    }
  })

  test.each<[string, Scripted, string, string?]>([
    ['text', { status: 404, body: '404 page not found\n' }, 'discovery: bad discovery endpoint'],
    ['garbage', { status: 200, body: 'hello' }, 'discovery: bad discovery endpoint'],
    ['a list', { status: 200, body: '[]' }, 'discovery: bad discovery endpoint'],
    [
      'a number as value',
      { status: 200, body: '{"node":{"value":3}}' },
      'discovery: bad discovery endpoint',
    ],
    ['an empty body', { status: 200, body: '' }, 'client: response body is empty'],
    ['an empty refusal', { status: 400, body: '' }, 'discovery: bad discovery endpoint'],
    ['null as refusal', { status: 400, body: 'null' }, '0:  () [0]'],
    ['an error', refused(404, 100, 'Key not found'), '100: Key not found (/t/abc) [7]'],
  ])('%s as the size ends it', (_, answer, reason) => {
    expect(discover([answer]).outcome).toEqual(failed(reason))
  })

  test('what is no JSON is named otherwise as the list', () => {
    expect(discover([size('2'), { status: 200, body: 'hello' }]).outcome).toEqual(
      failed(
        'client: response is invalid json. The endpoint is probably not valid etcd cluster endpoint',
      ),
    )
  })

  test('an answer without node ends in a panic', () => {
    expect(discover([{ status: 200, body: '{}' }]).outcome?.kind).toBe('panic')
    expect(discover([size('2'), { status: 200, body: 'null' }]).outcome?.kind).toBe('panic')
  })

  test('no answer within five seconds ends it, however far it came', () => {
    const late = failed('context deadline exceeded', 'unanswered')

    expect(discover(['hang']).outcome).toEqual(late)
    expect(discover([size('2'), 'hang']).outcome).toEqual(late)
    expect(discover([...REGISTERED, 'hang']).outcome).toEqual(late)
  })

  test('a silent host is one that does not answer; one that refuses is tried at 0, 2, 6, 14 s', () => {
    const meet = (reach: 'silent' | 'refusing') => {
      const lab = new Lab()
      lab.reach.set(REGISTRY, reach)
      const state = lab.start(ME, sizedDiscoverer, JOINS)
      lab.run(seconds(63))
      return { state, lab }
    }

    expect(meet('silent').state.outcomes).toEqual([
      failed('context deadline exceeded', 'unanswered'),
    ])
    const { lab } = meet('refusing')
    expect(lab.wire.map(({ t }) => Math.floor(t / seconds(1)))).toEqual([0, 2, 6, 14, 30, 62])
    expect(lab.lines(ME)[0]).toBe(
      'E | discovery: error #0: dial tcp 10.10.10.200:80: connect: connection refused',
    )
  })

  test('a URL that leads nowhere is tried for ever', () => {
    const texts = [
      ['not a url', 'unsupported protocol scheme ""'],
      ['ftp://10.10.10.200/t', 'unsupported protocol scheme "ftp"'],
      ['http:///t', 'http: no Host in request URL'],
    ] as const
    for (const [url, detail] of texts) {
      const { outcome, asked, lines } = discover([], { ...JOINS, url }, seconds(13))

      expect(asked).toEqual([])
      expect(outcome).toBeUndefined()
      expect(lines.filter((line) => line.startsWith('E'))).toEqual(
        [0, 2, 6].map(() => `E | discovery: error #0: ${detail}`),
      )
    }
  })
})

describe('redirects', () => {
  const to = (location: string): Scripted => ({
    status: 307,
    body: '',
    headers: [['Location', location]],
  })
  const there = 'http://registry.example/there'

  test('are followed ten times, with the Host of the first request', () => {
    const followed = Array.from({ length: 10 }, () => to(there))
    const { outcome, wire } = discover([...followed, size('1'), list([OTHER])])
    const tooMany = discover([...followed, to(there)], JOINS, seconds(1))

    expect(outcome).toEqual({ kind: 'full' })
    expect(wire[10]?.request.path).toBe('/there')
    expect(new Set(wire.map(({ request }) => headerOf(request.headers, 'Host')))).toEqual(
      new Set([REGISTRY]),
    )
    expect(tooMany.lines[0]).toBe('E | discovery: error #0: client: too many redirects')
  })

  test('to a relative address lead nowhere', () => {
    expect(discover([to('/there')], JOINS, seconds(1)).lines[0]).toBe(
      'E | discovery: error #0: unsupported protocol scheme ""',
    )
  })

  test('take the registration along', () => {
    const { wire, outcome } = discover([
      size('1'),
      list([]),
      to(there),
      refused(412, 105, 'Key already exists'),
    ])

    expect(wire.at(-1)?.request).toMatchObject({
      method: 'PUT',
      path: '/there',
      body: wire[2]?.request.body,
    })
    expect(outcome).toEqual(failed('105: Key already exists (/t/abc) [7]', 'duplicate-id'))
  })
})

describe('the registration is made once', () => {
  test.each<[string, Scripted, string, string?]>([
    [
      'taken',
      refused(412, 105, 'Key already exists'),
      '105: Key already exists (/t/abc) [7]',
      'duplicate-id',
    ],
    ['refused', refused(400, 107, 'Root is read only'), '107: Root is read only (/t/abc) [7]'],
    ['answered with 500', { status: 500, body: '' }, NO_LEADER],
    ['answered with 502', { status: 502, body: '' }, BAD_GATEWAY],
    ['cut off', 'drop', 'EOF'],
    ['unanswered', 'hang', 'context deadline exceeded', 'unanswered'],
    [
      'redirected nowhere',
      { status: 307, body: '', headers: [['Location', '/x']] },
      'unsupported protocol scheme ""',
    ],
  ])('%s: it is over', (_, answer, reason, error) => {
    expect(discover([size('2'), list([]), answer]).outcome).toEqual(failed(reason, error))
  })

  test('and so is looking at it', () => {
    const script = [size('2'), list([]), entry(...SELF)]
    const unavailable = 'client: etcd cluster is unavailable or misconfigured; error #0:'

    expect(discover([...script, 'drop']).outcome).toEqual(failed(`${unavailable} EOF\n`))
    expect(discover([...script, { status: 503, body: '' }]).outcome).toEqual(
      failed(`${unavailable} ${NO_LEADER}\n`),
    )
  })
})

describe('while waiting', () => {
  const WAIT = 'GET /t/abc?recursive=true&wait=true&waitIndex=6'

  test('an empty answer is asked again, with the same index', () => {
    const { asked } = discover([...CHECKED, { status: 200, body: '' }, entry(...OTHER)])

    expect(asked.slice(-2)).toEqual([WAIT, WAIT])
  })

  test('a cut leads back to size and list after a pause, never to the registration', () => {
    const { asked, atSeconds, lines } = discover([
      ...CHECKED,
      'cut',
      size('2'),
      { status: 503, body: '' },
      size('2'),
      list([SELF, OTHER]),
    ])

    expect(asked.slice(6)).toEqual([WAIT, ASK_SIZE, ASK_LIST, ASK_SIZE, ASK_LIST])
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

  test('an error ends it', () => {
    const cleared = refused(400, 401, 'The event in requested index is outdated and cleared')

    expect(discover([...CHECKED, cleared]).outcome).toEqual(
      failed('401: The event in requested index is outdated and cleared (/t/abc) [7]'),
    )
  })

  test('nothing happens for as long as nobody comes', () => {
    const { outcome, asked } = discover(CHECKED, JOINS, seconds(100_000))

    expect(asked.length).toBe(7)
    expect(outcome).toBeUndefined()
  })

  test('an index that is no number ends it', () => {
    const odd: Scripted = { status: 200, body: '{"node":{}}', headers: [['X-Etcd-Index', 'x']] }

    expect(discover([odd]).outcome).toEqual(
      failed('strconv.ParseUint: parsing "x": invalid syntax'),
    )
  })
})
