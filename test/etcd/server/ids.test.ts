import { expect, test } from 'vitest'
import { formatDecimalId, parseDecimalId } from '../../../src/etcd/server/ids.ts'

test.each(['9dee5ef1a41de0', '8e9e05c52164694d', 'ffffffffffffffff', '1', '0'])(
  'ID %s round-trips through its decimal form',
  (id) => {
    expect(parseDecimalId(formatDecimalId(id))).toBe(id)
  },
)

test.each(['', '-1', '1a', '18446744073709551616'])('rejects "%s" as a decimal ID', (text) => {
  expect(parseDecimalId(text)).toBeUndefined()
})
