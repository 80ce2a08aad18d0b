import fc from 'fast-check'
import { expect, test } from 'vitest'
import { jsonComplaint } from '../../../../src/base/go/json-syntax.ts'
import { readMembersRequest } from '../../../../src/etcd/server/api/v2-members.ts'

function read(body: string, type = 'application/json') {
  return readMembersRequest({
    method: 'POST',
    path: '',
    headers: [['Content-Type', type]],
    body,
  })
}

test.each([
  '{"peerURLs":["http://b:2","http://a:1"]}',
  '{"PEERURLS":["http://b:2"," http://a:1 "],"name":"passed over"}',
  '{"peerURLs":["http://c:3"],"peerurls":["http://b:2","http://a:1"]}',
])('%s names two URLs', (body) => {
  const urls = ['http://a:1', 'http://b:2']

  expect(read(body)).toEqual({ kind: 'urls', urls })
  expect(read(body, 'Application/JSON; charset=utf-8')).toEqual({ kind: 'urls', urls })
})

test.each([
  ['', 'unexpected end of JSON input'],
  ['{"peerURLs":["', 'unexpected end of JSON input'],
  ['nope', "invalid character 'o' in literal null (expecting 'u')"],
  ["'", "invalid character '\\'' looking for beginning of value"],
  ['{x', "invalid character 'x' looking for beginning of object key string"],
  ['{"a" 1}', "invalid character '1' after object key"],
  ['{"a":1 "b"}', "invalid character '\"' after object key:value pair"],
  ['[1 2]', "invalid character '2' after array element"],
  ['{} {', "invalid character '{' after top-level value"],
  ['[01]', "invalid character '1' after array element"],
  ['[1.]', "invalid character ']' after decimal point in numeric literal"],
  ['[1e]', "invalid character ']' in exponent of numeric literal"],
  ['[-]', "invalid character ']' in numeric literal"],
  ['["\n"]', "invalid character '\\n' in string literal"],
  ['["\\x"]', "invalid character 'x' in string escape code"],
  ['["\\u00g0"]', "invalid character 'g' in \\u hexadecimal character escape"],
  [
    'true',
    'json: cannot unmarshal bool into Go value of type struct { PeerURLs []string "json:\\"peerURLs\\"" }',
  ],
  [
    '{"peerURLs":{}}',
    'json: cannot unmarshal object into Go struct field .peerURLs of type []string',
  ],
  [
    '{"peerURLs":[[]]}',
    'json: cannot unmarshal array into Go struct field .peerURLs of type string',
  ],
  ['{"peerURLs":null}', 'no valid URLs given'],
  ['{"peerURLs":[null]}', 'URL scheme must be http, https, unix, or unixs: '],
])('%s is refused: %s', (body, message) => {
  expect(read(body)).toEqual({ kind: 'refused', status: 400, message })
})

test('what is no JSON to Go is none to JavaScript, and the other way round', () => {
  const pieces = fc.constantFrom(
    '{',
    '}',
    '[',
    ']',
    ',',
    ':',
    '"a"',
    '"',
    '1',
    '-',
    '.',
    'e',
    'null',
  )
  const broken = fc.array(pieces, { maxLength: 8 }).map((parts) => parts.join(''))
  const isJson = (text: string): boolean => {
    try {
      JSON.parse(text)
      return true
    } catch {
      return false
    }
  }

  fc.assert(
    fc.property(fc.oneof(broken, fc.json()), (text) => {
      expect(jsonComplaint(text) === undefined).toBe(isJson(text))
    }),
  )
})
