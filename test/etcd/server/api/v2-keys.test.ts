import { expect, test } from 'vitest'
import { parseForm } from '../../../../src/base/go/form.ts'
import { parseKeysRequest } from '../../../../src/etcd/server/api/v2-keys.ts'

const NOW_US = 1_700_000_000_000_000

function parse(query: string, method = 'PUT') {
  return parseKeysRequest({ method, form: parseForm(query), nowUs: NOW_US })
}

/**
 * Invalid parameters in validation order. Each test sends a suffix of this list and expects its
 * first error.
 */
const INVALID_PARAMS = [
  ['prevIndex=x', 203, 'invalid value for "prevIndex"'],
  ['waitIndex=-1', 203, 'invalid value for "waitIndex"'],
  ['recursive=', 209, 'invalid value for "recursive"'],
  ['sorted=yes', 209, 'invalid value for "sorted"'],
  ['wait=2', 209, 'invalid value for "wait"'],
  ['dir=tRUE', 209, 'invalid value for "dir"'],
  ['quorum=x', 209, 'invalid value for "quorum"'],
  ['stream=x', 209, 'invalid value for "stream"'],
  ['prevValue=', 201, '"prevValue" cannot be empty'],
  ['noValueOnSuccess=x', 209, 'invalid value for "noValueOnSuccess"'],
  ['ttl=1.5', 202, 'invalid value for "ttl"'],
  ['prevExist=x', 209, 'invalid value for prevExist'],
  ['refresh=x', 209, 'invalid value for refresh'],
] as const

test.each(INVALID_PARAMS.map((invalid, position) => [position, ...invalid] as const))(
  "validates parameters in upstream's order (%i: %s)",
  (position, _, code, cause) => {
    const query = INVALID_PARAMS.slice(position)
      .map(([text]) => text)
      .join('&')

    expect(parse(query)).toEqual({ kind: 'invalid', code, cause })
  },
)

test.each(['PUT', 'POST', 'DELETE', 'HEAD'])('rejects wait=true on %s', (method) => {
  const cause = '"wait" can only be used with GET requests'

  expect(parse('wait=true&prevValue=', method)).toEqual({ kind: 'invalid', code: 209, cause })
})

test.each([
  ['refresh=1&value=v&ttl=3', 211, 'A value was provided on a refresh'],
  ['refresh=1&value=&ttl=', 212, 'No TTL value set'],
] as const)('rejects %s', (query, code, cause) => {
  expect(parse(query)).toEqual({ kind: 'invalid', code, cause })
})

test('uses defaults when no parameters are given', () => {
  expect(parse('')).toEqual({
    kind: 'request',
    request: {
      value: '',
      isDirectory: false,
      prevValue: '',
      prevIndex: 0,
      prevExist: null,
      expirationUs: null,
      isRefresh: false,
      isRecursive: false,
      isSorted: false,
      isQuorum: false,
      isWaiting: false,
      isStream: false,
      waitIndex: 0,
      isSilent: false,
    },
  })
})

test.each([
  ['0', 0],
  ['100', 100_000_000],
  // The expiration time overflows int64 nanoseconds.
  ['18446744073', -709_552],
  ['18446744074', 290_448],
  ['18446744073709551615', -1_000_000],
])('ttl=%s expires %i µs from now', (ttl, offset) => {
  const parsed = parse(`ttl=${ttl}`)

  expect(parsed.kind === 'request' && parsed.request.expirationUs).toBe(NOW_US + offset)
})

test('rejects a TTL that exceeds 64 bits', () => {
  expect(parse('ttl=18446744073709551616').kind).toBe('invalid')
})
