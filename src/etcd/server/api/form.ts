import { parseGoBool } from '../../../base/go/number.ts'
import { goQuote } from '../../../base/go/quote.ts'
import { memoizeLast } from '../../../base/memoize.ts'
import { type HttpRequest, headerOf } from '../../../sim/network/http.ts'
import { type FormValues, formValue, unescapeBytes } from '../../shared/form.ts'

/** The parameters of a request, or why they are none, in Go's words. */
export type FormReading =
  | { readonly kind: 'form'; readonly form: FormValues }
  | { readonly kind: 'error'; readonly message: string }

/** Source: Go 1.19, net/http/request.go, parsePostForm, maxFormSize. */
const LARGEST_BODY = 10 * 1024 * 1024
const FORM_TYPE = 'application/x-www-form-urlencoded'
const WITH_BODY: ReadonlySet<string> = new Set(['PUT', 'POST', 'PATCH'])

/**
 * Reads body and query; what stands in the body comes first. Unlike in etcd 0.4, anything that
 * cannot be read refuses the whole request; what is wrong with the body is told before what is
 * wrong with the query.
 *
 * Source: Go 1.19, net/http/request.go, ParseForm.
 */
export function readForm(request: HttpRequest, query: string): FormReading {
  const form = new Map<string, string[]>()
  const ofBody = readBody(request, form)
  const ofQuery = readPairs(query, form)
  const message = ofBody ?? ofQuery
  return message === undefined ? { kind: 'form', form } : { kind: 'error', message }
}

function readBody(
  { method, headers, body }: HttpRequest,
  into: Map<string, string[]>,
): string | undefined {
  if (!WITH_BODY.has(method)) return undefined
  const { type, error } = parseMediaType(headerOf(headers, 'Content-Type') || 'application/none')
  if (type !== FORM_TYPE) return error ?? undefined
  const text = typeof body === 'string' ? body : ''
  if (text.length > LARGEST_BODY) return 'http: POST too large'
  const wrong = readPairs(text, into)
  return error ?? wrong
}

/** What is wrong: the last semicolon, else the first broken escape. Source: net/url, parseQuery. */
function readPairs(text: string, into: Map<string, string[]>): string | undefined {
  if (text === '') return undefined
  let wrong: string | undefined
  for (let from = 0, to = 0; to < text.length; from = to + 1) {
    to = endOfPair(text, from)
    const pair = text.slice(from, to)
    if (pair === '') continue
    if (pair.includes(';')) {
      wrong = 'invalid semicolon separator in query'
      continue
    }
    const equals = pair.indexOf('=')
    const key = equals === -1 ? pair : pair.slice(0, equals)
    const content = equals === -1 ? '' : pair.slice(equals + 1)
    const name = unescapeBytes(key, 'form')
    const value = unescapeBytes(content, 'form')
    if (name === undefined || value === undefined) wrong ??= brokenEscape([key, content])
    else addTo(into, name, value)
  }
  return wrong
}

function endOfPair(text: string, from: number): number {
  const end = text.indexOf('&', from)
  return end === -1 ? text.length : end
}

function addTo(form: Map<string, string[]>, name: string, value: string): void {
  const known = form.get(name)
  if (known === undefined) form.set(name, [value])
  else known.push(value)
}

/** Names the first escape that is none, by the at most three bytes it begins with. */
function brokenEscape(ends: readonly string[]): string {
  for (const end of ends) {
    const place = end.search(/%(?![0-9A-Fa-f]{2})/)
    if (place !== -1) return `invalid URL escape ${goQuote(end.slice(place, place + 3))}`
  }
  return 'invalid URL escape ""'
}

/** False when it is not given, undefined when it is neither. Source: Go, strconv.ParseBool. */
export function flagOf(form: FormValues, name: string): boolean | undefined {
  return form.has(name) ? parseGoBool(formValue(form, name)) : false
}

const LARGEST = 2n ** 64n - 1n

/** Zero when it is not given, undefined when it is no unsigned decimal of 64 bits. */
export function wholeOf(form: FormValues, name: string): bigint | undefined {
  if (!form.has(name)) return 0n
  const text = formValue(form, name)
  if (!/^\d+$/.test(text)) return undefined
  const value = BigInt(text)
  return value <= LARGEST ? value : undefined
}

/**
 * A `Content-Type`. With `invalid media parameter` the type was read all the same.
 *
 * - `type`: lower case, without parameters; empty when it could not be read.
 * - `error`: in Go's words; null when all is in order.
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
  const complaint = complaintAbout(type)
  if (complaint !== undefined) return { type: '', error: `mime: ${complaint}` }
  return checkParameters(type, text.slice(base.length))
})

function complaintAbout(type: string): string | undefined {
  const [first] = TOKEN.exec(type) ?? ['']
  if (first === '') return 'no media type'
  const rest = type.slice(first.length)
  if (rest === '') return undefined
  if (!rest.startsWith('/')) return 'expected slash after first token'
  const [second] = TOKEN.exec(rest.slice(1)) ?? ['']
  if (second === '') return 'expected token after slash'
  return second.length + 1 < rest.length ? 'unexpected content after media subtype' : undefined
}

/** `; name=token` or `; name="text"`, a backslash before a quote or backslash. */
const PARAMETER =
  /^\s*;\s*([!#$%&'*+\-.^_`|~0-9A-Za-z]+)\s*=\s*(?:[!#$%&'*+\-.^_`|~0-9A-Za-z]+|"(?:\\.|[^"\\\r\n])*")/

function checkParameters(type: string, parameters: string): MediaType {
  const names = new Set<string>()
  let rest = parameters.trimStart()
  while (rest !== '') {
    const match = PARAMETER.exec(rest)
    if (match === null) {
      // One semicolon too many does no harm.
      return { type, error: rest.trim() === ';' ? null : 'mime: invalid media parameter' }
    }
    const [whole, name = ''] = match
    if (names.has(name.toLowerCase())) return { type: '', error: 'mime: duplicate parameter name' }
    names.add(name.toLowerCase())
    rest = rest.slice(whole.length).trimStart()
  }
  return { type, error: null }
}
