import fc from 'fast-check'
import { expect, test } from 'vitest'
import { encodeVarint } from '../../../src/base/varint.ts'
import { compactMessage, completeMessage } from '../../../src/etcd/api/message-forms.ts'
import type { MessageName } from '../../../src/etcd/api/schema.ts'
import { decodeMessage, encodeMessage } from '../../../src/interop/wire/grpc/protobuf.ts'
import { longTest } from '../../support/long-suite.ts'

const decodeHex = <N extends MessageName>(name: N, hex: string) =>
  decodeMessage(name, Buffer.from(hex, 'hex'))

const bytes = fc.uint8Array().map((codes) => Buffer.from(codes).toString('latin1'))
const id = fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n).map(String)
const uid = fc.bigInt(0n, 2n ** 64n - 1n).map(String)

test('round-trips a message, including 64-bit and negative integers', () => {
  const keyValue = fc.record({ key: bytes, modRevision: fc.maxSafeInteger(), lease: id })
  const response = fc.record({
    header: fc.record({ clusterId: uid, memberId: uid, revision: fc.integer() }),
    watchId: id,
    created: fc.boolean(),
    cancelReason: bytes,
    events: fc.array(fc.record({ type: fc.integer(), kv: keyValue })),
  })
  fc.assert(
    fc.property(response, (message) => {
      const encoded = Buffer.from(encodeMessage('WatchResponse', message))

      expect(decodeMessage('WatchResponse', encoded)).toEqual(
        compactMessage('WatchResponse', message),
      )
    }),
  )
})

/** The varint examples are from the protobuf encoding guide. */
test.each([
  ['150', '9601'],
  ['-2', 'feffffffffffffffff01'],
])('encodes lease %s in a put as %s', (lease, number) => {
  const encoded = encodeMessage('PutRequest', { key: 'a', value: 'b', lease })

  expect(Buffer.from(encoded).toString('hex')).toBe(`0a016112016218${number}`)
})

test.each([
  ['a packed list', 'WatchCreateRequest', '2a020001', { filters: [0, 1] }],
  ['an unpacked list', 'WatchCreateRequest', '28002801', { filters: [0, 1] }],
  ['unknown fields', 'PutRequest', '7805a10601020304050607080a0161', { key: 'a' }],
  ['an unknown group', 'PutRequest', '0a01617b08017c', { key: 'a' }],
  ['an unknown enum value', 'RangeRequest', '2809', { sortOrder: 9 }],
  ['a string that is not UTF-8', 'AuthRoleRequest', '0a01ff', { role: '\xff' }],
  ['two fields of a oneof', 'RequestOp', '0a030a016112030a0162', { requestPut: { key: 'b' } }],
  [
    'a message in two parts',
    'ResignRequest',
    '0a030a01610a03120162',
    { leader: { name: 'a', key: 'b' } },
  ],
] as const)('decodes %s', (_, name, hex, expected) => {
  expect(decodeHex(name, hex)).toEqual(expected)
})

test.each([
  ['a field that extends past its parent', 'TxnRequest', '0a021a0161'],
  ['a length of 2^32', 'PutRequest', '0a8080808010'],
  ['a varint of eleven bytes', 'PutRequest', `78${'80'.repeat(10)}00`],
  ['field number zero', 'PutRequest', '0000'],
  ['a group without an end', 'PutRequest', '7b0801'],
  ['the end of no group', 'PutRequest', '7c'],
  ['a varint in a bytes field', 'PutRequest', '0a01611001'],
  ['bytes in an integer field', 'PutRequest', '1a00'],
] as const)('rejects %s', (_, name, hex) => {
  expect(decodeHex(name, hex)).toBeUndefined()
})

test('whatever is decoded from arbitrary bytes is well-typed', () => {
  const byte = fc.oneof(fc.nat(0x40), fc.nat(0xff))
  fc.assert(
    fc.property(fc.array(byte, { maxLength: 6 }), (codes) => {
      const message = decodeMessage('Compare', Buffer.from(codes))

      expect(completeMessage('Compare', message ?? {})).toBeDefined()
    }),
  )
})

test.each([{ key: 1 }, { lease: 'x' }, { prevKv: null }])(
  '%j is not a well-typed put',
  (message) => {
    expect(completeMessage('TxnRequest', { success: [{ requestPut: message }] })).toBeUndefined()
  },
)

// These inputs take minutes to decode if appending an element copies the list.
longTest.each([
  ['MemberAddRequest', '0a00'],
  ['WatchCreateRequest', '2800'],
] as const)('decodes a %s with a list of 200,000 elements', (name, hex) => {
  expect(Object.values(decodeHex(name, hex.repeat(200_000)) ?? {})[0]).toHaveLength(200_000)
})

function nestedTxn(levels: number): Buffer {
  const wrap = (tag: string, content: string) => tag + encodeVarint(content.length) + content
  let txn = ''
  for (let level = 0; level < levels; level += 1) txn = wrap('\x12', wrap('\x22', txn))
  return Buffer.from(txn, 'latin1')
}

longTest(
  'decodes transactions nested as deeply as etcd allows, and rejects extreme nesting',
  () => {
    const deepest = nestedTxn(128)
    const decoded = decodeMessage('TxnRequest', deepest) ?? {}

    expect(Buffer.from(encodeMessage('TxnRequest', decoded))).toEqual(deepest)
    expect(decodeMessage('TxnRequest', nestedTxn(20_000))).toBeUndefined()
  },
)
