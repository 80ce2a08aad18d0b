import { BinaryWriter } from '@bufbuild/protobuf/wire'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { decodeVarint, encodeVarint, varintSize } from '../../src/base/varint.ts'

test('encodes every int64 as the protobuf library does', () => {
  fc.assert(
    fc.property(fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n), (value) => {
      const expected = String.fromCharCode(...new BinaryWriter().int64(value).finish())
      expect(encodeVarint(String(value))).toBe(expected)
    }),
  )
})

test('decodes what it encodes, ignoring trailing bytes', () => {
  fc.assert(
    fc.property(fc.maxSafeNat(), (value) => {
      expect(decodeVarint(`${encodeVarint(value)}\x01`)).toBe(value)
    }),
  )
})

test.each([0, 127, 128, 16_383, 16_384, 2 ** 53 - 1, -1])('predicts the size of %d', (value) => {
  expect(varintSize(value)).toBe(encodeVarint(value).length)
})
