import { expect, test } from 'vitest'
import { parseRequestForm } from '../../../../src/etcd/server/api/form.ts'
import type { HttpRequest, Method } from '../../../../src/sim/network/http.ts'

const FORM = 'application/x-www-form-urlencoded'

function request(method: Method, body: string, type: string | null = FORM): HttpRequest {
  const headers = type === null ? [] : ([['Content-Type', type]] as const)
  return { method, path: '', headers, body }
}

function valuesOf(httpRequest: HttpRequest, query: string): unknown {
  const parsed = parseRequestForm(httpRequest, query)
  return parsed.kind === 'form' ? Object.fromEntries(parsed.form) : parsed.message
}

test('orders body values before query values', () => {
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
] as const)('ignores the body of a %s request with Content-Type %s', (method, type) => {
  expect(valuesOf(request(method, 'a=%zz', type), 'b=1')).toEqual({ b: ['1'] })
})

test.each([
  ['a=%zz&b=%', 'invalid URL escape "%zz"'],
  ['a=1%', 'invalid URL escape "%"'],
  ['a=%zz&b;c', 'invalid semicolon separator in query'],
])('rejects the body %s', (body, message) => {
  expect(valuesOf(request('POST', body), 'x=%yy')).toBe(message)
})

test.each([
  ['; charset=utf-8', 'mime: no media type'],
  ['a b', 'mime: expected slash after first token'],
  ['a/', 'mime: expected token after slash'],
  ['a/b c', 'mime: unexpected content after media subtype'],
  [`${FORM}; charset`, 'mime: invalid media parameter'],
  [`${FORM}; a=1; A=1`, 'mime: duplicate parameter name'],
])('rejects the Content-Type %s', (type, message) => {
  expect(valuesOf(request('PUT', 'a=1', type), '')).toBe(message)
})

test.each([`${FORM};`, `${FORM}; charset="utf-8"`, 'Application/X-WWW-Form-Urlencoded; a=1; b=1'])(
  'accepts the Content-Type %s as a form',
  (type) => {
    expect(valuesOf(request('PUT', 'a=1', type), '')).toEqual({ a: ['1'] })
  },
)

test('rejects a body larger than 10 MiB', () => {
  const largest = 'a'.repeat(10 * 1024 * 1024)

  expect(valuesOf(request('PUT', largest), '')).toEqual({ [largest]: [''] })
  expect(valuesOf(request('PUT', `${largest}a`), '')).toBe('http: POST too large')
})
