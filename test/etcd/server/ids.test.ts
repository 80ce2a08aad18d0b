import { expect, test } from 'vitest'
import { decimalId, idOfDecimal } from '../../../src/etcd/server/ids.ts'

test.each(['9dee5ef1a41de0', '8e9e05c52164694d', 'ffffffffffffffff', '1', '0'])(
  'id %s survives the way through decimal',
  (id) => {
    expect(idOfDecimal(decimalId(id))).toBe(id)
  },
)

test.each(['', '-1', '1a', '18446744073709551616'])('"%s" is no decimal id', (text) => {
  expect(idOfDecimal(text)).toBeUndefined()
})
