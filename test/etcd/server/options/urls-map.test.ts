import { expect, test } from 'vitest'
import { parseUrlsMap } from '../../../../src/etcd/server/options/urls-map.ts'

test('merges and sorts the URLs of a repeated name', () => {
  expect(parseUrlsMap('b=http://1.1.1.2:1,a=http://1.1.1.1:2,,b=http://1.1.1.1:1')).toEqual({
    kind: 'map',
    urls: new Map([
      ['b', ['http://1.1.1.1:1', 'http://1.1.1.2:1']],
      ['a', ['http://1.1.1.1:2']],
    ]),
  })
})

test.each([
  ['a', 'URL scheme must be http, https, unix, or unixs: '],
  ['a=http://1.1.1.1', 'URL address does not have the form "host:port": http://1.1.1.1'],
  ['a=http://1.1.1.1:1/', 'URL must not contain a path: http://1.1.1.1:1/'],
  ['a=1.1.1.1:1', 'parse "1.1.1.1:1": first path segment in URL cannot contain colon'],
])('rejects %s', (text, message) => {
  expect(parseUrlsMap(text)).toEqual({ kind: 'error', message })
})
