import { expect, test } from 'vitest'
import { suggestNames } from '../../../src/base/text/suggest.ts'

test.each([
  ['leader-partitoin', ['leader-partition']],
  ['partition', ['leader-partition', 'split-partition']],
  ['cut', []],
])('for %s, suggests %j', (word, likely) => {
  expect(suggestNames(word, ['leader-partition', 'lease-ends', 'split-partition'])).toEqual(likely)
})
