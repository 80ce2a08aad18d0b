import fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseRequestTarget } from '../../../../src/etcd/server/api/request-target.ts'

test('unescapes the path, keeps plus signs and leaves the query unchanged', () => {
  expect(parseRequestTarget('/v2/keys/a%2Fb%20c+d?x=%zz')).toEqual({
    kind: 'target',
    path: '/v2/keys/a/b c+d',
    query: 'x=%zz',
  })
})

test.each([
  ['/v2/keys//a', '/v2/keys/a'],
  ['/v2/keys/a/../b/', '/v2/keys/b/'],
  ['/v2/keys/..', '/v2'],
  ['/v2/keys/%2e%2e/up', '/v2/up'],
  ['/../..', '/'],
  ['/v2/keys/./%C3%BC%3f!?wait=true', '/v2/keys/%C3%BC%3F%21?wait=true'],
])('redirects %s to %s', (target, location) => {
  expect(parseRequestTarget(target)).toEqual({ kind: 'moved', location })
})

test.each(['/%zz', '/a%', '/a%4'])('rejects %s as malformed', (target) => {
  expect(parseRequestTarget(target)).toEqual({ kind: 'malformed' })
})

test('redirects at most once', () => {
  const segments = fc.array(fc.constantFrom('', '.', '..', 'a', '%2e', 'b%20c'), { maxLength: 6 })

  fc.assert(
    fc.property(segments, (parts) => {
      const first = parseRequestTarget(`/${parts.join('/')}`)
      const second = first.kind === 'moved' ? parseRequestTarget(first.location) : first
      expect(second.kind).toBe('target')
    }),
  )
})
