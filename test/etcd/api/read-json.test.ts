import fc from 'fast-check'
import { expect, test } from 'vitest'
import { readMessage, readMessages } from '../../../src/etcd/api/read-json.ts'
import { textOf, written } from '../../../src/etcd/api/typed-message.ts'

/** Source: github.com/golang/protobuf v1.3.2, jsonpb; most of them recorded in gateway.json. */
test.each([
  ['{"lease":" 5 "}', undefined],
  ['{"lease":""}', 'unexpected end of JSON input'],
  ['{"lease":"5.0"}', 'json: cannot unmarshal number 5.0 into Go value of type int64'],
  ['{"lease":true}', 'json: cannot unmarshal bool into Go value of type int64'],
  ['{"lease":"true"}', 'json: cannot unmarshal bool into Go value of type int64'],
  ['{"lease":9223372036854775807}', undefined],
  [
    '{"lease":9223372036854775808}',
    'json: cannot unmarshal number 9223372036854775808 into Go value of type int64',
  ],
  ['{"key":5}', 'json: cannot unmarshal number into Go value of type []uint8'],
  ['{"key":{}}', 'json: cannot unmarshal object into Go value of type []uint8'],
  ['{"key":[97,98]}', undefined],
  ['{"key":"YQ=="}rest', undefined],
  ['{"key":"YQ=x"}', 'illegal base64 data at input byte 2'],
  ['{"key":"YWJj="}', 'illegal base64 data at input byte 4'],
  ['{"key" "YQ=="}', `invalid character '"' after object key`],
] as const)('a put of %s', (text, complaint) => {
  const reading = readMessage('PutRequest', text)

  expect(reading.kind === 'refused' ? reading.complaint : undefined).toBe(complaint)
})

test('a 64-bit number keeps all its digits', () => {
  expect(readMessage('LeaseRequest', '{"ID":7587862094072345865}')).toEqual({
    kind: 'message',
    message: { id: '7587862094072345865' },
  })
})

test('a body can hold several messages, until one is broken', () => {
  const { messages, complaint } = readMessages('LeaseRequest', '{"ID":1} {"ID":"2"}\n{"ID":x}')

  expect(messages).toEqual([{ id: '1' }, { id: '2' }])
  expect(complaint).toBe("invalid character 'x' looking for beginning of value")
})

test('what is written is read back', () => {
  const bytes = fc.string({
    unit: fc.integer({ min: 0, max: 255 }).map((code) => String.fromCharCode(code)),
  })
  const put = fc.record({
    key: bytes,
    value: bytes,
    lease: fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }).map(String),
    prevKv: fc.boolean(),
    ignoreValue: fc.boolean(),
    ignoreLease: fc.boolean(),
  })
  fc.assert(
    fc.property(put, (message) => {
      const text = textOf(written('PutRequest', message))

      expect(readMessage('PutRequest', text)).toEqual({ kind: 'message', message })
    }),
  )
})

const nestedTxn = (levels: number, innermost: string): string =>
  `${'{"success":[{"request_txn":'.repeat(levels)}${innermost}${'}]}'.repeat(levels)}`

test('reads transactions nested as deeply as etcd allows', () => {
  expect(readMessage('TxnRequest', nestedTxn(128, '{}')).kind).toBe('message')
})

test.each([
  ['etcdserver: too many operations in txn request', nestedTxn(3000, '{}')],
  ["invalid character 'x' looking for beginning of value", nestedTxn(3000, 'x')],
  ['unexpected EOF', '{"a":'.repeat(9999)],
  ["invalid character '[' exceeded max depth", '['.repeat(100_000)],
])('rejects extreme nesting with "%s" instead of overflowing the stack', (complaint, text) => {
  expect(readMessage('TxnRequest', text)).toEqual({ kind: 'refused', complaint })
})
