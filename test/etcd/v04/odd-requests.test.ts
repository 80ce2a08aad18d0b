import { expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import type { Method } from '../../../src/sim/network/http.ts'
import { Lab } from './lab.ts'

// Edge cases of the API. The expected responses are those of real etcd 0.4.9.

const lab = new Lab()
lab.cluster(1)

const put = (path: string, body: string) => lab.request(1, 'PUT', path, body)?.body

test.each([
  ['9223372036', '"ttl":9223372036,'],
  ['9223372037', undefined],
  ['9999999999999', '"ttl":1864712049,'],
  ['18446744074', '"ttl":1,'],
])('a TTL of %s s is converted to int64 nanoseconds with wraparound', (ttl, expected) => {
  expect(put(`/v2/keys/${ttl}`, `value=1&ttl=${ttl}`)?.match(/"ttl":\d+,/)?.[0]).toBe(expected)
})

test('rejects a TTL that does not fit in an int64', () => {
  expect(put('/v2/keys/edge', 'value=1&ttl=9223372036854775808')).toContain('"errorCode":202')
})

/** Returns the status and the header names, except those common to all responses. */
function headOf(method: Method, url: string) {
  const id = `${method} ${url}`
  const client = { from: 'm1', headers: [], body: '', redirects: 0, timeoutUs: seconds(1) }
  lab.action({ kind: 'request', id, method, url: `http://10.10.10.1:${url}`, ...client })
  lab.wait(seconds(1))
  const response = lab.recorder.all('client.responded').find(({ event }) => event.id === id)?.event
  const names = response?.headers.map(([name]) => name) ?? []
  return [response?.status, ...names.filter((name) => !/^(Date|Transfer-Encoding)$/.test(name))]
}

test('HEAD of a key has etcd headers only on a 404, and OPTIONS always returns an empty 200', () => {
  put('/v2/keys/there', 'value=1')

  expect(headOf('HEAD', '4001/v2/keys/there')).toEqual([200])
  expect(headOf('HEAD', '4001/v2/keys/none')).toEqual([404, 'Content-Type', 'X-Etcd-Index'])
  expect(headOf('HEAD', '4001/v2/machines')).toEqual([200, 'Content-Type'])
  expect(headOf('HEAD', '4001/version')[0]).toBe(404)
  expect(headOf('OPTIONS', '4001/v2/keys/there')).toEqual([200])
  expect(headOf('OPTIONS', '7001/nowhere')).toEqual([200])
})

test.each([
  ['activeSize=4', "invalid character 'a' looking for beginning of value"],
  ['[4]', 'json: cannot unmarshal array into Go value of type map[string]interface {}'],
  [' ', 'EOF'],
  ['{', 'unexpected EOF'],
  ['tru', 'unexpected EOF'],
  ['{"activeSize" 4}', "invalid character '4' after object key"],
  ['null', '{"activeSize":9,"removeDelay":1800,"syncInterval":5}'],
  ['{"activeSize":4} # four', '{"activeSize":4,"removeDelay":1800,"syncInterval":5}'],
])('parses only the first JSON value of a cluster config body: %s', (body, response) => {
  expect(put('/v2/admin/config', body)).toBe(`${response}\n`)
})

test("still returns the leader's cached URLs after its registry key is deleted", () => {
  const key = `/v2/keys/_etcd/machines/${'1'.repeat(32)}`

  lab.request(1, 'DELETE', key)

  const get = (path: string) => lab.request(1, 'GET', path)?.body
  expect(get('/v2/leader')).toBe('http://10.10.10.1:7001')
  expect(get('/v2/machines')).toBe('http://10.10.10.1:4001')
  expect(get('/v2/admin/machines')).toBe('[]\n')
  expect(get(`/v2/admin/machines/${'1'.repeat(32)}`)).toBe('null\n')
})
