import fc from 'fast-check'
import { expect, test } from 'vitest'
import { fromWire, toWire } from '../../../src/etcd/api/protobuf.ts'
import { bytesFromText } from '../../../src/sim/network/http.ts'

const bytes = (...codes: readonly number[]): string => String.fromCharCode(...codes)

const bytesAsText = fc.uint8Array().map((codes) => Buffer.from(codes).toString('base64'))
const int64 = fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n).map(String)
const uint64 = fc.bigInt(0n, 2n ** 64n - 1n).map(String)

test('a message comes back as it was, 64 bits and negative numbers included', () => {
  const keyValue = fc.record({ key: bytesAsText, mod_revision: int64, lease: int64 })
  const response = fc.record({
    header: fc.record({ cluster_id: uint64, member_id: uint64, revision: int64 }),
    watch_id: int64,
    created: fc.boolean(),
    cancel_reason: fc.string({ unit: 'grapheme' }).map(bytesFromText),
    events: fc.array(fc.record({ type: fc.constantFrom('PUT', 'DELETE'), kv: keyValue }), {
      minLength: 1,
    }),
  })
  fc.assert(
    fc.property(response, (message) => {
      expect(fromWire('WatchResponse', toWire('WatchResponse', message))).toEqual(message)
    }),
  )
})

/** Numbers as protobuf's own documentation has them. */
test.each([
  ['150', '9601'],
  ['-2', 'feffffffffffffffff01'],
])('the lease %s of a put is written as %s', (lease, number) => {
  const written = toWire('PutRequest', { key: 'YQ==', value: 'Yg==', lease })

  expect(Buffer.from(written, 'latin1').toString('hex')).toBe(`0a016112016218${number}`)
})

test('lists of numbers are read packed and one by one; unknown fields are passed over', () => {
  const packed = bytes(0x2a, 2, 0, 1, 0x78, 5, 0xa1, 6, 1, 2, 3, 4, 5, 6, 7, 8)
  const single = bytes(0x28, 0, 0x28, 1)

  const read = [packed, single].map((piece) => fromWire('WatchCreateRequest', piece))

  expect(read).toEqual([{ filters: ['NOPUT', 'NODELETE'] }, { filters: ['NOPUT', 'NODELETE'] }])
})

test('any bytes are a message or none, and never an error', () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 60 }), (codes) => {
      expect(() => fromWire('TxnRequest', bytes(...codes))).not.toThrow()
    }),
  )
  expect(fromWire('PutRequest', bytes(0x0a, 5, 1))).toBeUndefined()
})
