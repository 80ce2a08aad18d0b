import { expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import type { Method } from '../../../src/sim/network/http.ts'
import { Lab } from './lab.ts'

// Requests that hardly anybody makes, answered as etcd 0.4.9 itself answered them.

const lab = new Lab()
lab.cluster(1)

const put = (path: string, body: string) => lab.answerTo(1, 'PUT', path, body)?.body

test.each([
  ['9223372036', '"ttl":9223372036,'],
  ['9223372037', undefined],
  ['9999999999999', '"ttl":1864712049,'],
  ['18446744074', '"ttl":1,'],
])('a lifetime of %s s turns over after 2^63 ns', (ttl, shown) => {
  expect(put(`/v2/keys/${ttl}`, `value=1&ttl=${ttl}`)?.match(/"ttl":\d+,/)?.[0]).toBe(shown)
})

test('a lifetime that does not fit into 64 bits is none', () => {
  expect(put('/v2/keys/edge', 'value=1&ttl=9223372036854775808')).toContain('"errorCode":202')
})

/** Status and headers, but for those that every answer has. */
function headOf(method: Method, url: string) {
  const id = `${method} ${url}`
  const client = { via: 'm1', headers: [], body: '', redirects: 0, timeoutUs: seconds(1) }
  lab.does({ kind: 'request', id, method, url: `http://10.10.10.1:${url}`, ...client })
  lab.wait(seconds(1))
  const answer = lab.notes.all('client.responded').find(({ event }) => event.id === id)?.event
  const names = answer?.headers.map(([name]) => name) ?? []
  return [answer?.status, ...names.filter((name) => !/^(Date|Transfer-Encoding)$/.test(name))]
}

test('HEAD of a key has no headers of etcd, unless there is none; OPTIONS are never told', () => {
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
])('settings are one JSON value, and what follows does not count: %s', (body, answer) => {
  expect(put('/v2/admin/config', body)).toBe(`${answer}\n`)
})

test('where the leader is stays known when its key is gone', () => {
  const key = `/v2/keys/_etcd/machines/${'1'.repeat(32)}`

  lab.answerTo(1, 'DELETE', key)

  const get = (path: string) => lab.answerTo(1, 'GET', path)?.body
  expect(get('/v2/leader')).toBe('http://10.10.10.1:7001')
  expect(get('/v2/machines')).toBe('http://10.10.10.1:4001')
  expect(get('/v2/admin/machines')).toBe('[]\n')
  expect(get(`/v2/admin/machines/${'1'.repeat(32)}`)).toBe('null\n')
})
