import fc from 'fast-check'
import { expect, test } from 'vitest'
import { jsonOf } from '../../src/base/json.ts'

test('plain data is written as JSON.stringify writes it', () => {
  const plain = fc.jsonValue({ stringUnit: 'binary' })
  fc.assert(
    fc.property(plain, fc.option(plain, { nil: undefined }), (value, perhaps) => {
      const data = { value, perhaps, last: [value] }
      expect(jsonOf(data)).toBe(JSON.stringify(data))
    }),
  )
})
