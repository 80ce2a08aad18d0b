import fc from 'fast-check'
import { expect, test } from 'vitest'
import { encodeVarint } from '../../../src/base/varint.ts'
import { fromWire, lineFromWire, toWire, wireFromLine } from '../../../src/etcd/api/protobuf.ts'

const bytes = (...codes: readonly number[]): string => String.fromCharCode(...codes)

const bytesAsText = fc.uint8Array().map((codes) => Buffer.from(codes).toString('base64'))
const int64 = fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n).map(String)
const uint64 = fc.bigInt(0n, 2n ** 64n - 1n).map(String)

test('round-trips a message, including 64-bit and negative integers', () => {
  const keyValue = fc.record({ key: bytesAsText, mod_revision: int64, lease: int64 })
  const response = fc.record({
    header: fc.record({ cluster_id: uint64, member_id: uint64, revision: int64 }),
    watch_id: int64,
    created: fc.boolean(),
    cancel_reason: fc.string({ unit: 'grapheme' }),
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

/** The varint examples are from the protobuf encoding guide. */
test.each([
  ['150', '9601'],
  ['-2', 'feffffffffffffffff01'],
])('encodes lease %s in a put as %s', (lease, number) => {
  const encoded = toWire('PutRequest', { key: 'YQ==', value: 'Yg==', lease })

  expect(Buffer.from(encoded, 'latin1').toString('hex')).toBe(`0a016112016218${number}`)
})

test('decodes packed and unpacked repeated fields, and skips unknown fields', () => {
  const packed = bytes(0x2a, 2, 0, 1, 0x78, 5, 0xa1, 6, 1, 2, 3, 4, 5, 6, 7, 8)
  const single = bytes(0x28, 0, 0x28, 1)

  const decoded = [packed, single].map((input) => fromWire('WatchCreateRequest', input))

  expect(decoded).toEqual([{ filters: ['NOPUT', 'NODELETE'] }, { filters: ['NOPUT', 'NODELETE'] }])
})

test('never throws on arbitrary bytes', () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 60 }), (codes) => {
      expect(() => fromWire('TxnRequest', bytes(...codes))).not.toThrow()
    }),
  )
  expect(fromWire('PutRequest', bytes(0x0a, 5, 1))).toBeUndefined()
})

const fromHex = (hex: string): string => Buffer.from(hex, 'hex').toString('latin1')

test.each([
  ['a field that extends past its parent', 'TxnRequest', '0a021a0161'],
  ['a packed value that extends past its list', 'WatchCreateRequest', '2a018001'],
  ['a length of 2^32', 'PutRequest', '0a8080808010'],
  ['a varint of eleven bytes', 'PutRequest', `78${'80'.repeat(10)}00`],
  ['field number zero', 'PutRequest', '0000'],
  ['a group', 'PutRequest', '7b7c'],
  ['a varint in a bytes field', 'PutRequest', '080161'],
  ['bytes in an integer field', 'PutRequest', '1a00'],
] as const)('rejects %s', (_, name, hex) => {
  expect(fromWire(name, fromHex(hex))).toBeUndefined()
})

test('keeps unknown enum values and accepts strings that are not UTF-8', () => {
  expect(fromWire('RangeRequest', fromHex('2809'))).toEqual({ sort_order: 9 })
  expect(fromWire('AuthRoleRequest', fromHex('0a01ff'))).toEqual({ role: '\ufffd' })
})

test('converts non-ASCII strings to and from JSON lines as UTF-8', () => {
  const line = lineFromWire('etcdserverpb.Auth/RoleGet', fromHex('0a02c3bc'))
  const response = wireFromLine('etcdserverpb.Auth/RoleList', '{"result":{"roles":["\xc3\xbc"]}}')

  expect(line).toBe('{"role":"\xc3\xbc"}\n')
  expect(response).toEqual({ kind: 'message', bytes: fromHex('1202c3bc') })
})

// These inputs take minutes to decode if appending an element copies the list.
test.each([
  ['TxnRequest', 'compare', '0a00'],
  ['MemberAddRequest', 'peerURLs', '0a00'],
  ['WatchCreateRequest', 'filters', '2800'],
] as const)('decodes a %s with 200,000 elements in %s', (name, field, hex) => {
  expect(fromWire(name, fromHex(hex.repeat(200_000)))?.[field]).toHaveLength(200_000)
})

function nestedTxn(levels: number): string {
  const wrap = (tag: string, content: string) => tag + encodeVarint(content.length) + content
  let txn = ''
  for (let level = 0; level < levels; level += 1) txn = wrap('\x12', wrap('\x22', txn))
  return txn
}

test('decodes transactions nested as deeply as etcd allows, and rejects extreme nesting', () => {
  const deepest = nestedTxn(128)

  expect(toWire('TxnRequest', fromWire('TxnRequest', deepest) ?? {})).toBe(deepest)
  expect(fromWire('TxnRequest', nestedTxn(20_000))).toBeUndefined()
})
