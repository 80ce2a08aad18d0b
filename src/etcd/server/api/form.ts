import { parseGoBool } from '../../../base/go/number.ts'
import { goQuote } from '../../../base/go/quote.ts'
import { memoizeLast } from '../../../base/memoize.ts'
import { getHeader, type HttpRequest } from '../../../sim/network/http.ts'
import { type FormValues, formValue, unescapeBytes } from '../../shared/form.ts'

/** The parsed form values of a request, or Go's error message. */
export type ParsedForm =
  | { readonly kind: 'form'; readonly form: FormValues }
  | { readonly kind: 'error'; readonly message: string }

/** Source: Go 1.19, net/http/request.go, parsePostForm, maxFormSize. */
const MAX_FORM_BYTES = 10 * 1024 * 1024
const FORM_TYPE = 'application/x-www-form-urlencoded'
const METHODS_WITH_BODY: ReadonlySet<string> = new Set(['PUT', 'POST', 'PATCH'])

/**
 * Parses the form body and the query string. Body values and body errors take precedence. Unlike in
 * etcd 0.4, any parse error rejects the whole request.
 * Source: Go 1.19, net/http/request.go, ParseForm.
 */
export function parseRequestForm(request: HttpRequest, query: string): ParsedForm {
  const form = new Map<string, string[]>()
  const bodyError = parseBody(request, form)
  const queryError = parsePairs(query, form)
  const message = bodyError ?? queryError
  return message === undefined ? { kind: 'form', form } : { kind: 'error', message }
}

function parseBody(
  { method, headers, body }: HttpRequest,
  into: Map<string, string[]>,
): string | undefined {
  if (!METHODS_WITH_BODY.has(method)) return undefined
  const { type, error } = parseMediaType(getHeader(headers, 'Content-Type') || 'application/none')
  if (type !== FORM_TYPE) return error ?? undefined
  const text = typeof body === 'string' ? body : ''
  if (text.length > MAX_FORM_BYTES) return 'http: POST too large'
  const pairsError = parsePairs(text, into)
  return error ?? pairsError
}

/**
 * Adds the pairs in `text` to `into` and returns the error, if any. A semicolon error takes
 * precedence over the first invalid escape. Source: net/url, parseQuery.
 */
function parsePairs(text: string, into: Map<string, string[]>): string | undefined {
  if (text === '') return undefined
  let error: string | undefined
  for (let from = 0, to = 0; to < text.length; from = to + 1) {
    to = endOfPair(text, from)
    const pair = text.slice(from, to)
    if (pair === '') continue
    if (pair.includes(';')) {
      error = 'invalid semicolon separator in query'
      continue
    }
    const equals = pair.indexOf('=')
    const key = equals === -1 ? pair : pair.slice(0, equals)
    const content = equals === -1 ? '' : pair.slice(equals + 1)
    const name = unescapeBytes(key, 'form')
    const value = unescapeBytes(content, 'form')
    if (name === undefined || value === undefined) error ??= formatEscapeError([key, content])
    else addTo(into, name, value)
  }
  return error
}

function endOfPair(text: string, from: number): number {
  const end = text.indexOf('&', from)
  return end === -1 ? text.length : end
}

function addTo(form: Map<string, string[]>, name: string, value: string): void {
  const values = form.get(name)
  if (values === undefined) form.set(name, [value])
  else values.push(value)
}

/** Formats Go's error for the first invalid percent escape, quoting at most three bytes of it. */
function formatEscapeError(parts: readonly string[]): string {
  for (const part of parts) {
    const index = part.search(/%(?![0-9A-Fa-f]{2})/)
    if (index !== -1) return `invalid URL escape ${goQuote(part.slice(index, index + 3))}`
  }
  return 'invalid URL escape ""'
}

/**
 * Parses a boolean parameter. Returns false if it is absent and undefined if it is invalid. Source:
 * Go, strconv.ParseBool.
 */
export function parseBoolParam(form: FormValues, name: string): boolean | undefined {
  return form.has(name) ? parseGoBool(formValue(form, name)) : false
}

const MAX_UINT64 = 2n ** 64n - 1n

/** Parses a uint64 parameter. Returns 0 if it is absent and undefined if it is invalid. */
export function parseUint64Param(form: FormValues, name: string): bigint | undefined {
  if (!form.has(name)) return 0n
  const text = formValue(form, name)
  if (!/^\d+$/.test(text)) return undefined
  const value = BigInt(text)
  return value <= MAX_UINT64 ? value : undefined
}

/**
 * A parsed `Content-Type`. After an `invalid media parameter` error, `type` is still set.
 * - `type`: lower case, without parameters; empty if it could not be parsed.
 * - `error`: Go's error message, or null.
 */
interface MediaType {
  readonly type: string
  readonly error: string | null
}

const TOKEN = /^[!#$%&'*+\-.^_`|~0-9A-Za-z]+/

/** Source: Go 1.19, mime/mediatype.go, ParseMediaType and checkMediaTypeDisposition. */
const parseMediaType = memoizeLast((text: string): MediaType => {
  const semicolon = text.indexOf(';')
  const base = semicolon === -1 ? text : text.slice(0, semicolon)
  const type = base.trim().toLowerCase()
  const error = validateMediaType(type)
  if (error !== undefined) return { type: '', error: `mime: ${error}` }
  return checkParameters(type, text.slice(base.length))
})

function validateMediaType(type: string): string | undefined {
  const [first] = TOKEN.exec(type) ?? ['']
  if (first === '') return 'no media type'
  const rest = type.slice(first.length)
  if (rest === '') return undefined
  if (!rest.startsWith('/')) return 'expected slash after first token'
  const [second] = TOKEN.exec(rest.slice(1)) ?? ['']
  if (second === '') return 'expected token after slash'
  return second.length + 1 < rest.length ? 'unexpected content after media subtype' : undefined
}

/** Matches `; name=token` or `; name="text"`, with backslash escapes inside the quotes. */
const PARAMETER =
  /^\s*;\s*([!#$%&'*+\-.^_`|~0-9A-Za-z]+)\s*=\s*(?:[!#$%&'*+\-.^_`|~0-9A-Za-z]+|"(?:\\.|[^"\\\r\n])*")/

function checkParameters(type: string, parameters: string): MediaType {
  const names = new Set<string>()
  let rest = parameters.trimStart()
  while (rest !== '') {
    const match = PARAMETER.exec(rest)
    if (match === null) {
      // A trailing semicolon is allowed.
      return { type, error: rest.trim() === ';' ? null : 'mime: invalid media parameter' }
    }
    const [whole, name = ''] = match
    if (names.has(name.toLowerCase())) return { type: '', error: 'mime: duplicate parameter name' }
    names.add(name.toLowerCase())
    rest = rest.slice(whole.length).trimStart()
  }
  return { type, error: null }
}
