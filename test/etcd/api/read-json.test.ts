import fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseJsonMessage, parseJsonMessages } from '../../../src/etcd/api/read-json.ts'
import { encodeTypedMessage, typedMessage } from '../../../src/etcd/api/typed-message.ts'

/**
 * Source: github.com/golang/protobuf v1.3.2, jsonpb. Most of these cases are recorded in
 * gateway.json.
 */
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
] as const)('accepts or rejects the PutRequest %s as jsonpb does', (text, error) => {
  const parsed = parseJsonMessage('PutRequest', text)

  expect(parsed.kind === 'invalid' ? parsed.error : undefined).toBe(error)
})

test('keeps the full precision of a 64-bit integer', () => {
  expect(parseJsonMessage('LeaseRequest', '{"ID":7587862094072345865}')).toEqual({
    kind: 'message',
    message: { id: '7587862094072345865' },
  })
})

test('decodes consecutive messages up to the first invalid one', () => {
  const { messages, error } = parseJsonMessages('LeaseRequest', '{"ID":1} {"ID":"2"}\n{"ID":x}')

  expect(messages).toEqual([{ id: '1' }, { id: '2' }])
  expect(error).toBe("invalid character 'x' looking for beginning of value")
})

test('round-trips a PutRequest through JSON', () => {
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
      const text = encodeTypedMessage(typedMessage('PutRequest', message))

      expect(parseJsonMessage('PutRequest', text)).toEqual({ kind: 'message', message })
    }),
  )
})

const nestedTxn = (levels: number, innermost: string): string =>
  `${'{"success":[{"request_txn":'.repeat(levels)}${innermost}${'}]}'.repeat(levels)}`

test('reads transactions nested as deeply as etcd allows', () => {
  expect(parseJsonMessage('TxnRequest', nestedTxn(128, '{}')).kind).toBe('message')
})

test.each([
  ['etcdserver: too many operations in txn request', nestedTxn(3000, '{}')],
  ["invalid character 'x' looking for beginning of value", nestedTxn(3000, 'x')],
  ['unexpected EOF', '{"a":'.repeat(9999)],
  ["invalid character '[' exceeded max depth", '['.repeat(100_000)],
])('rejects extreme nesting with "%s" instead of overflowing the stack', (error, text) => {
  expect(parseJsonMessage('TxnRequest', text)).toEqual({ kind: 'invalid', error })
})
