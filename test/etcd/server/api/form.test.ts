import { expect, test } from 'vitest'
import { readForm } from '../../../../src/etcd/server/api/form.ts'
import type { HttpRequest, Method } from '../../../../src/sim/network/http.ts'

const FORM = 'application/x-www-form-urlencoded'

function request(method: Method, body: string, type: string | null = FORM): HttpRequest {
  const headers = type === null ? [] : ([['Content-Type', type]] as const)
  return { method, path: '', headers, body }
}

function valuesOf(asked: HttpRequest, query: string): unknown {
  const reading = readForm(asked, query)
  return reading.kind === 'form' ? Object.fromEntries(reading.form) : reading.message
}

test('what stands in the body comes before what stands in the query', () => {
  expect(valuesOf(request('PUT', 'a=body&b=1+2'), 'a=query&c')).toEqual({
    a: ['body', 'query'],
    b: ['1 2'],
    c: [''],
  })
})

test.each([
  ['GET', FORM],
  ['DELETE', FORM],
  ['PUT', 'text/plain'],
  ['PUT', null],
] as const)('the body of %s with type %s counts for nothing', (method, type) => {
  expect(valuesOf(request(method, 'a=%zz', type), 'b=1')).toEqual({ b: ['1'] })
})

test.each([
  ['a=%zz&b=%', 'invalid URL escape "%zz"'],
  ['a=1%', 'invalid URL escape "%"'],
  ['a=%zz&b;c', 'invalid semicolon separator in query'],
])('%s in the body is refused', (body, message) => {
  expect(valuesOf(request('POST', body), 'x=%yy')).toBe(message)
})

test.each([
  ['; charset=utf-8', 'mime: no media type'],
  ['a b', 'mime: expected slash after first token'],
  ['a/', 'mime: expected token after slash'],
  ['a/b c', 'mime: unexpected content after media subtype'],
  [`${FORM}; charset`, 'mime: invalid media parameter'],
  [`${FORM}; a=1; A=1`, 'mime: duplicate parameter name'],
])('the type %s is refused', (type, message) => {
  expect(valuesOf(request('PUT', 'a=1', type), '')).toBe(message)
})

test.each([`${FORM};`, `${FORM}; charset="utf-8"`, 'Application/X-WWW-Form-Urlencoded; a=1; b=1'])(
  'the type %s is a form',
  (type) => {
    expect(valuesOf(request('PUT', 'a=1', type), '')).toEqual({ a: ['1'] })
  },
)

test('more than ten mebibytes are too many', () => {
  const largest = 'a'.repeat(10 * 1024 * 1024)

  expect(valuesOf(request('PUT', largest), '')).toEqual({ [largest]: [''] })
  expect(valuesOf(request('PUT', `${largest}a`), '')).toBe('http: POST too large')
})
