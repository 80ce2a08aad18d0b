import { expect, test } from 'vitest'
import type { RequestOp } from '../../../src/etcd/mvcc/request.ts'
import { validateTxnRequest } from '../../../src/etcd/mvcc/validate.ts'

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
