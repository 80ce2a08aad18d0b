import { expect, test } from 'vitest'
import { readKeysRequest } from '../../../../src/etcd/server/api/v2-keys.ts'
import { parseForm } from '../../../../src/etcd/shared/form.ts'

const NOW_US = 1_700_000_000_000_000

function read(query: string, method = 'PUT') {
  return readKeysRequest({ method, form: parseForm(query), nowUs: NOW_US })
}

/** Everything wrong at once; what is refused first is put right, one after the other. */
const IN_ORDER = [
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

test.each(IN_ORDER.map((wrong, position) => [position, ...wrong] as const))(
  'check %i finds %s',
  (position, _, code, cause) => {
    const query = IN_ORDER.slice(position)
      .map(([text]) => text)
      .join('&')

    expect(read(query)).toEqual({ kind: 'refused', code, cause })
  },
)

test.each(['PUT', 'POST', 'DELETE', 'HEAD'])('%s cannot wait', (method) => {
  const cause = '"wait" can only be used with GET requests'

  expect(read('wait=true&prevValue=', method)).toEqual({ kind: 'refused', code: 209, cause })
})

test.each([
  ['refresh=1&value=v&ttl=3', 211, 'A value was provided on a refresh'],
  ['refresh=1&value=&ttl=', 212, 'No TTL value set'],
] as const)('%s is refused', (query, code, cause) => {
  expect(read(query)).toEqual({ kind: 'refused', code, cause })
})

test('nothing given means nothing wanted', () => {
  expect(read('')).toEqual({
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
  // Nanoseconds of 64 bits wrap around.
  ['18446744073', -709_552],
  ['18446744074', 290_448],
  ['18446744073709551615', -1_000_000],
])('ttl=%s ends %i µs from now', (ttl, offset) => {
  const reading = read(`ttl=${ttl}`)

  expect(reading.kind === 'request' && reading.request.expirationUs).toBe(NOW_US + offset)
})

test('numbers of more than 64 bits are none', () => {
  expect(read('ttl=18446744073709551616').kind).toBe('refused')
})
