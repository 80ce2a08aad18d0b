import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { RequestOp } from '../../../src/etcd/mvcc/request.ts'
import { validateTxnRequest } from '../../../src/etcd/mvcc/validate.ts'
import { longTest } from '../../support/long-suite.ts'

const put = (key: string): RequestOp => ({
  requestPut: {
    key,
    value: '',
    lease: '0',
    prevKv: false,
    ignoreValue: false,
    ignoreLease: false,
  },
})
const remove = (key: string, rangeEnd = ''): RequestOp => ({
  requestDeleteRange: { key, rangeEnd, prevKv: false },
})
const nested = (...success: RequestOp[]): RequestOp => ({
  requestTxn: { compare: [], success, failure: [] },
})

/** Source: the recording txn-rules. */
test.each([
  ['two puts of one key', [put('a'), put('a')], 'duplicate-key'],
  ['a put in a range that is deleted', [remove('a', 'c'), put('b')], 'duplicate-key'],
  ['a put in an open-ended range that is deleted', [remove('a', '\0'), put('b')], undefined],
  ['two deletes', [remove('a'), remove('a')], undefined],
  ['a nested put, then a nested delete', [nested(put('a')), nested(remove('a'))], undefined],
  ['a nested delete, then a nested put', [nested(remove('a')), nested(put('a'))], 'duplicate-key'],
  ['an empty operation', [{}], 'key-not-found'],
  [
    'more operations than the limit',
    [put('a'), put('b'), put('c'), put('d')],
    'too-many-operations',
  ],
  [
    'a nested transaction over the remaining limit',
    [nested(put('a'), put('b'), put('c'))],
    'too-many-operations',
  ],
] as const)('validates %s', (_, success, expected) => {
  expect(validateTxnRequest({ compare: [], success, failure: [] }, 3)).toBe(expected)
})

const range = (length: number): number[] => Array.from({ length }, (_, index) => index)

// Comparing every put with every delete would take a billion steps.
longTest('validates 27,000 nested puts and as many deletes', () => {
  const tree = (leaf: (key: string) => RequestOp): RequestOp[] =>
    range(30).map((a) =>
      nested(...range(30).map((b) => nested(...range(30).map((c) => leaf(`${a}/${b}/${c}`))))),
    )
  const deletes = tree((key) => remove(`${key}/a`, `${key}/z`))
  const validate = (...last: RequestOp[]) => {
    const success = [...deletes, ...tree(put), ...last]
    return validateTxnRequest({ compare: [], success, failure: [] }, 256)
  }

  expect([validate(), validate(put('7/7/7/m'))]).toEqual([undefined, 'duplicate-key'])
})

test('finds a put in any set of overlapping, adjacent or empty deleted ranges', () => {
  const key = fc.string({ unit: fc.constantFrom('\0', 'a', 'b', 'c'), minLength: 1, maxLength: 2 })
  const ranges = fc.array(fc.tuple(key, fc.oneof(key, fc.constant(''))))
  fc.assert(
    fc.property(ranges, key, (deleted, written) => {
      const success = [...deleted.map(([from, to]) => nested(remove(from, to))), put(written)]
      const isDeleted = deleted.some(([from, to]) =>
        to === '' ? from === written : from <= written && written < to,
      )

      expect(validateTxnRequest({ compare: [], success, failure: [] }, 128)).toBe(
        isDeleted ? 'duplicate-key' : undefined,
      )
    }),
  )
})
