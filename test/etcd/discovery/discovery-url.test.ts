import { expect, test } from 'vitest'
import {
  createStateUrl,
  discoveryToken,
  listPeersUrl,
  parseDiscoveryUrl,
  registrationUrl,
} from '../../../src/etcd/discovery/discovery-url.ts'
import {
  encodeForm,
  parseRequestTarget,
  resolveLocation,
} from '../../../src/sim/network/request-url.ts'

function urlsOf(url: string) {
  const result = parseDiscoveryUrl(url)
  if (result.kind === 'invalid') return result.error
  const parsed = result.url
  return [registrationUrl(parsed, 'n'), createStateUrl(parsed), listPeersUrl(parsed)]
}

test('doubles the leading slash for a public URL but not for a /v2/keys URL', () => {
  const query = '?consistent=true&recursive=true&sorted=false'
  expect(urlsOf('https://discovery.etcd.io/t')).toEqual([
    'https://discovery.etcd.io//t/n',
    'https://discovery.etcd.io//t/_state?prevExist=false',
    `https://discovery.etcd.io//t${query}`,
  ])
  expect(urlsOf('http://10.0.0.1:4001/v2/keys/a/t/')).toEqual([
    'http://10.0.0.1:4001/v2/keys/a/t/n',
    'http://10.0.0.1:4001/v2/keys/a/t/_state?prevExist=false',
    `http://10.0.0.1:4001/v2/keys/a/t${query}`,
  ])
})

test('uses the root directory when the URL has no path', () => {
  expect(urlsOf('http://h')).toEqual([
    'http://h//n',
    'http://h//_state?prevExist=false',
    'http://h/?consistent=true&recursive=true&sorted=false',
  ])
})

test('returns the Go parse error for an invalid URL', () => {
  expect(urlsOf('http://h:port/t')).toBe('parse "http://h:port/t": invalid port ":port" after host')
})

test('the token is the last segment of the path', () => {
  const urls = ['https://discovery.etcd.io/t', 'http://h:4001/v2/keys/a/b/t/?x=y', 'http://h', ':']
  expect(urls.map(discoveryToken)).toEqual(['t', 't', '', ''])
})

test('defaults to ports 80 and 443, and returns no target for a URL that cannot be dialed', () => {
  const urls = [
    'http://a/x?y',
    'https://a',
    'http://a:8080',
    'ftp://a',
    'a/b',
    'http://a:0',
    'http:',
  ]
  expect(urls.map((url) => parseRequestTarget(url)?.endpoint)).toEqual([
    { host: 'a', port: 80, tls: 'off' },
    { host: 'a', port: 443, tls: 'certificate' },
    { host: 'a', port: 8080, tls: 'off' },
    undefined,
    undefined,
    undefined,
    undefined,
  ])
  expect(parseRequestTarget('http://a:81/x?y=z')).toEqual({
    base: 'http://a:81',
    authority: 'a:81',
    endpoint: { host: 'a', port: 81, tls: 'off' },
    path: '/x?y=z',
  })
})

test('resolves absolute, root-relative and relative Location headers', () => {
  const locations = ['http://b:1/c', '//b/c', '/c?d', 'c', '']
  expect(locations.map((location) => resolveLocation('http://a/x/y?q', location))).toEqual([
    'http://b:1/c',
    'http://b/c',
    'http://a/c?d',
    'http://a/x/c',
    'http://a/x/',
  ])
})

test('escapes form values as Go does', () => {
  expect(
    encodeForm([
      ['ttl', '604800'],
      ['value', "http://h:1/a b*'(é)\ud800"],
    ]),
  ).toBe('ttl=604800&value=http%3A%2F%2Fh%3A1%2Fa+b%2A%27%28%C3%A9%29%EF%BF%BD')
})
