import { expect, test } from 'vitest'
import { forwardedHeaders } from '../../../../src/etcd/server/proxy/forward.ts'
import type { Headers, Method } from '../../../../src/sim/network/http.ts'

/**
 * The expected headers were captured behind a Debian etcd 3.4.23 proxy, with requests sent by curl.
 */
const forward = (method: Method, headers: Headers) =>
  forwardedHeaders({ method, path: '/v2/keys/a', headers, body: '' }, '127.0.0.1')

const HOST = ['Host', '127.0.0.1:24802'] as const
const CURL = ['User-Agent', 'curl/7.88.1'] as const
const ANY = ['Accept', '*/*'] as const
const FORWARDED = ['X-Forwarded-For', '127.0.0.1'] as const
const GZIP = ['Accept-Encoding', 'gzip'] as const

test('adds X-Forwarded-For, and Accept-Encoding except for HEAD', () => {
  expect(forward('GET', [HOST, CURL, ANY])).toEqual([HOST, CURL, ANY, FORWARDED, GZIP])
  expect(forward('HEAD', [HOST, CURL, ANY])).toEqual([HOST, CURL, ANY, FORWARDED])
})

test('appends to an existing X-Forwarded-For and adds a default User-Agent', () => {
  const sent: Headers = [
    HOST,
    ANY,
    ['X-Forwarded-For', '1.2.3.4'],
    ['x-forwarded-for', '5.6.7.8'],
    ['TE', 'x'],
    GZIP,
    ['Content-Length', '7'],
    ['Content-Type', 'application/x-www-form-urlencoded'],
  ]

  expect(forward('PUT', sent)).toEqual([
    HOST,
    ['User-Agent', 'Go-http-client/1.1'],
    ['Content-Length', '7'],
    ANY,
    GZIP,
    ['Content-Type', 'application/x-www-form-urlencoded'],
    ['X-Forwarded-For', '1.2.3.4, 5.6.7.8, 127.0.0.1'],
  ])
})

test('strips hop-by-hop headers but not those named in Connection', () => {
  const hop: Headers = [
    ['Connection', 'close, X-Foo'],
    ['X-Foo', '1'],
    ['Trailer', 'a'],
  ]

  const passed = forward('DELETE', [HOST, CURL, ANY, ...hop])

  expect(passed).toEqual([HOST, CURL, ANY, ['X-Foo', '1'], FORWARDED, GZIP])
})
