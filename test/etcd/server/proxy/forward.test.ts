import { expect, test } from 'vitest'
import { forwardedHeaders } from '../../../../src/etcd/server/proxy/forward.ts'
import type { Headers, Method } from '../../../../src/sim/network/http.ts'

/** As a member behind a proxy of Debian's etcd 3.4.23 received them; the requests are curl's. */
const forward = (method: Method, headers: Headers) =>
  forwardedHeaders({ method, path: '/v2/keys/a', headers, body: '' }, '127.0.0.1')

const HOST = ['Host', '127.0.0.1:24802'] as const
const CURL = ['User-Agent', 'curl/7.88.1'] as const
const ANY = ['Accept', '*/*'] as const
const FORWARDED = ['X-Forwarded-For', '127.0.0.1'] as const
const PACKED = ['Accept-Encoding', 'gzip'] as const

test('a proxy says whom it asks for, and that it can unpack', () => {
  expect(forward('GET', [HOST, CURL, ANY])).toEqual([HOST, CURL, ANY, FORWARDED, PACKED])
  expect(forward('HEAD', [HOST, CURL, ANY])).toEqual([HOST, CURL, ANY, FORWARDED])
})

test('earlier proxies stay in the list, and what is missing is added', () => {
  const sent: Headers = [
    ...([HOST, ANY, ['X-Forwarded-For', '1.2.3.4'], ['x-forwarded-for', '5.6.7.8']] as const),
    ...([['TE', 'x'], PACKED, ['Content-Length', '7']] as const),
    ['Content-Type', 'application/x-www-form-urlencoded'],
  ]

  expect(forward('PUT', sent)).toEqual([
    ...[HOST, ['User-Agent', 'Go-http-client/1.1'], ['Content-Length', '7'], ANY, PACKED],
    ['Content-Type', 'application/x-www-form-urlencoded'],
    ['X-Forwarded-For', '1.2.3.4, 5.6.7.8, 127.0.0.1'],
  ])
})

test('headers of one hop stay behind, those that Connection names do not', () => {
  const hop: Headers = [
    ['Connection', 'close, X-Foo'],
    ['X-Foo', '1'],
    ['Trailer', 'a'],
  ]

  const passed = forward('DELETE', [HOST, CURL, ANY, ...hop])

  expect(passed).toEqual([HOST, CURL, ANY, ['X-Foo', '1'], FORWARDED, PACKED])
})
