import { type FormValues, formValue, INVALID_ESCAPE, parseForm } from '../../../base/go/form.ts'
import { parseGoBool } from '../../../base/go/number.ts'
import { goQuote } from '../../../base/go/quote.ts'
import { memoizeLast } from '../../../base/memoize.ts'
import { getHeader, type HttpRequest } from '../../../sim/network/http.ts'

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
  if (text.includes(';')) return 'invalid semicolon separator in query'
  parseForm(text, into)
  const pair = text.includes('%') && text.split('&').find((one) => INVALID_ESCAPE.test(one))
  if (!pair) return undefined
  // Go quotes at most three bytes of the escape, and none beyond the name or the value.
  const part = pair.split(/=(.*)/s).find((one) => INVALID_ESCAPE.test(one)) ?? ''
  const index = part.search(INVALID_ESCAPE)
  return `invalid URL escape ${goQuote(part.slice(index, index + 3))}`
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
