import fc from 'fast-check'
import { expect, test } from 'vitest'
import { readTarget } from '../../../../src/etcd/server/api/request-target.ts'

test('escapes are bytes, a plus is a plus, and the query stays as it is', () => {
  expect(readTarget('/v2/keys/a%2Fb%20c+d?x=%zz')).toEqual({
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
])('%s has moved to %s', (asked, location) => {
  expect(readTarget(asked)).toEqual({ kind: 'moved', location })
})

test.each(['/%zz', '/a%', '/a%4'])('%s is malformed', (asked) => {
  expect(readTarget(asked)).toEqual({ kind: 'malformed' })
})

test('whoever follows a redirect arrives', () => {
  const segments = fc.array(fc.constantFrom('', '.', '..', 'a', '%2e', 'b%20c'), { maxLength: 6 })

  fc.assert(
    fc.property(segments, (parts) => {
      const first = readTarget(`/${parts.join('/')}`)
      const second = first.kind === 'moved' ? readTarget(first.location) : first
      expect(second.kind).toBe('target')
    }),
  )
})
