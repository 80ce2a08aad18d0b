import fc from 'fast-check'
import { expect, test } from 'vitest'
import { validateGoJson } from '../../../../src/base/go/json-syntax.ts'
import { parseMembersRequest } from '../../../../src/etcd/server/api/v2-members.ts'

function parse(body: string, type = 'application/json') {
  return parseMembersRequest({
    method: 'POST',
    path: '',
    headers: [['Content-Type', type]],
    body,
  })
}

test.each([
  '{"peerURLs":["http://b:2","http://a:1"]}',
  '{"PEERURLS":["http://b:2"," http://a:1 "],"name":"ignored"}',
  '{"peerURLs":["http://c:3"],"peerurls":["http://b:2","http://a:1"]}',
])('parses two sorted peer URLs from %s', (body) => {
  const urls = ['http://a:1', 'http://b:2']

  expect(parse(body)).toEqual({ kind: 'urls', urls })
  expect(parse(body, 'Application/JSON; charset=utf-8')).toEqual({ kind: 'urls', urls })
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
])('rejects %s with: %s', (body, message) => {
  expect(parse(body)).toEqual({ kind: 'invalid', status: 400, message })
})

test('the Go JSON scanner and JSON.parse accept the same inputs', () => {
  const tokens = fc.constantFrom(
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
  const tokenSequences = fc.array(tokens, { maxLength: 8 }).map((parts) => parts.join(''))
  const isJson = (text: string): boolean => {
    try {
      JSON.parse(text)
      return true
    } catch {
      return false
    }
  }

  fc.assert(
    fc.property(fc.oneof(tokenSequences, fc.json()), (text) => {
      expect(validateGoJson(text) === undefined).toBe(isJson(text))
    }),
  )
})
