import { expect, test } from 'vitest'
import { likelyNames } from '../../../src/base/text/suggest.ts'

test.each([
  ['leader-partitoin', ['leader-partition']],
  ['partition', ['leader-partition', 'split-partition']],
  ['cut', []],
])('%s is likely to mean %j', (word, likely) => {
  expect(likelyNames(word, ['leader-partition', 'lease-ends', 'split-partition'])).toEqual(likely)
})
