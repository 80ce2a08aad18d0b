import { expect, test } from 'vitest'
import type { RequestOp } from '../../../src/etcd/mvcc/request.ts'
import { malformedTransaction } from '../../../src/etcd/mvcc/validate.ts'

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
  ['the same with an open range', [remove('a', '\0'), put('b')], undefined],
  ['two deletes', [remove('a'), remove('a')], undefined],
  ['a nested put, then a nested delete', [nested(put('a')), nested(remove('a'))], undefined],
  ['the other order', [nested(remove('a')), nested(put('a'))], 'duplicate-key'],
  ['an operation without content', [{}], 'key-not-found'],
  ['more than are allowed', [put('a'), put('b'), put('c'), put('d')], 'too-many-operations'],
  ['what a nested one has left', [nested(put('a'), put('b'), put('c'))], 'too-many-operations'],
] as const)('%s', (_, success, refusal) => {
  expect(malformedTransaction({ compare: [], success, failure: [] }, 3)).toBe(refusal)
})
