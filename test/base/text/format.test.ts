import { expect, test } from 'vitest'
import { goQuote } from '../../../src/base/go/quote.ts'
import { findClosestName } from '../../../src/base/text/suggest.ts'

test.each([
  ['dicsovery', 'discovery'],
  ['comand', 'command'],
  ['Private_IPv4', 'private-ipv4'],
  ['unit', 'units'],
  ['xyz', undefined],
  ['', undefined],
])('the closest name to %s is %s', (name, nearest) => {
  const known = ['discovery', 'command', 'private-ipv4', 'units']

  expect(findClosestName(name, known)).toBe(nearest)
})

test('prefers the first of two equally close names', () => {
  expect(findClosestName('m9', ['m1', 'm2'])).toBe('m1')
})

test.each([
  ['etcd', '"etcd"'],
  ['a"b\\c', '"a\\"b\\\\c"'],
  ['\u00a0\n\x00', '"\\u00a0\\n\\x00"'],
  ['“né”', '"“né”"'],
])('quotes %j like Go', (text, quoted) => {
  expect(goQuote(text)).toBe(quoted)
})
