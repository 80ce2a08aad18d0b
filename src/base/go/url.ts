import { rememberLast, rememberSome } from '../memoize.ts'
import { goQuote } from './quote.ts'

/** A URL taken apart. */
export interface ParsedUrl {
  /** Lower case: "http". Empty for a path alone. */
  readonly scheme: string
  /** Name or address without port; brackets of an IPv6 address removed. Empty when missing. */
  readonly host: string
  /** Null when none is written. */
  readonly port: number | null
  /** Host and port as written: "10.10.10.1:7001". */
  readonly authority: string
  /** From the first slash, percent signs as written; empty when missing. */
  readonly path: string
  /** Without the question mark; empty when missing. */
  readonly query: string
}

/** Why a text is no URL, in Go's words. */
export interface UrlFailure {
  /** The text that was read. */
  readonly url: string
  /** "missing protocol scheme", without the text. */
  readonly reason: string
}

export type UrlResult =
  | { readonly kind: 'url'; readonly url: ParsedUrl }
  | { readonly kind: 'failed'; readonly failure: UrlFailure }

/** Which Go release a program was built with: since 1.14 the text is quoted in messages. */
export type GoEra = 'unquoted' | 'quoted'

/**
 * Reads a URL by Go's rules, which accept more than browsers: relative paths, placeholders, blanks.
 *
 * Source: Go 1.3 to 1.14, net/url/url.go, Parse.
 */
export const parseUrl = rememberLast((text: string): UrlResult => {
  const hash = text.indexOf('#')
  return parse(text, hash === -1 ? text : text.slice(0, hash), false)
})

/**
 * Reads a URL as it stands in a request: with a scheme, or a path that starts with a slash.
 *
 * Source: Go, net/url/url.go, ParseRequestURI.
 */
export function parseRequestUri(text: string): UrlResult {
  return parse(text, text, true)
}

/** The message of Go's `url.Error`: `parse :4001: missing protocol scheme`. */
export function formatUrlFailure(failure: UrlFailure, era: GoEra): string {
  const url = era === 'quoted' ? goQuote(failure.url) : failure.url
  return `parse ${url}: ${failure.reason}`
}

/** `host:port` of an address text; undefined when the port is missing or no port number. */
export function splitHostPort(text: string): { host: string; port: number } | undefined {
  const match = /^(?:\[([^\]]*)\]|([^:[\]]*)):(\d{1,5})$/.exec(text)
  const port = Number(match?.[3])
  if (match === null || port > 65535) return undefined
  return { host: match[1] ?? match[2] ?? '', port }
}

const failed = (url: string, reason: string): UrlResult => ({
  kind: 'failed',
  failure: { url, reason },
})

function parse(whole: string, text: string, isRequest: boolean): UrlResult {
  if (/[^ -~\x80-\uffff]/.test(text))
    return failed(whole, 'net/url: invalid control character in URL')
  if (text === '' && isRequest) return failed(whole, 'empty url')
  const scheme = readScheme(text)
  if (scheme === undefined) return failed(whole, 'missing protocol scheme')
  let rest = scheme === '' ? text : text.slice(scheme.length + 1)
  const mark = rest.indexOf('?')
  const query = mark === -1 ? '' : rest.slice(mark + 1)
  if (mark !== -1) rest = rest.slice(0, mark)
  if (!rest.startsWith('/')) {
    // What follows the scheme without a slash is opaque to Go: it is kept, not looked into.
    if (scheme !== '') return result(scheme, readServer(''), rest, query)
    if (isRequest) return failed(whole, 'invalid URI for request')
    const colon = rest.indexOf(':')
    const slash = rest.indexOf('/')
    if (colon !== -1 && (slash === -1 || colon < slash)) {
      return failed(whole, 'first path segment in URL cannot contain colon')
    }
  }
  return parseHierarchy(whole, rest, { scheme, query, isRequest })
}

interface Rest {
  readonly scheme: string
  readonly query: string
  readonly isRequest: boolean
}

function parseHierarchy(whole: string, text: string, about: Rest): UrlResult {
  const { scheme, query, isRequest } = about
  const hasAuthority =
    text.startsWith('//') && (scheme !== '' || (!isRequest && !text.startsWith('///')))
  let path = text
  let authority = ''
  if (hasAuthority) {
    const slash = text.indexOf('/', 2)
    authority = slash === -1 ? text.slice(2) : text.slice(2, slash)
    path = slash === -1 ? '' : text.slice(slash)
  }
  const server = readServer(authority)
  const wrong = server.wrong ?? wrongEscape(path)
  return wrong === undefined ? result(scheme, server, path, query) : failed(whole, wrong)
}

function result(scheme: string, server: UrlServer, path: string, query: string): UrlResult {
  const { host, port, authority } = server
  const url = { scheme: scheme.toLowerCase(), host, port, authority, path, query }
  return { kind: 'url', url }
}

/** The part of a URL between two slashes and the path, and what is wrong with it. */
interface UrlServer extends Pick<ParsedUrl, 'host' | 'port' | 'authority'> {
  readonly wrong: string | undefined
}

/** Takes apart `user@host:port`. A cluster has few of them, and each is asked again and again. */
const readServer = rememberSome((text: string): UrlServer => {
  const at = text.lastIndexOf('@')
  const user = text.slice(0, Math.max(at, 0))
  const authority = text.slice(at + 1)
  const colon = authority.lastIndexOf(':')
  const hasPort = colon > authority.lastIndexOf(']')
  const named = hasPort ? authority.slice(0, colon) : authority
  const digits = hasPort ? authority.slice(colon + 1) : ''
  const host = named.startsWith('[') ? named.slice(1, -1) : named
  const port = digits === '' ? null : Number(digits)
  return { host, port, authority, wrong: wrongHost(authority) ?? wrongUser(user) }
})

/** The scheme; empty when there is none; undefined when the text starts with its colon. */
function readScheme(text: string): string | undefined {
  if (text.startsWith(':')) return undefined
  if (text.startsWith('http://')) return 'http'
  return /^([A-Za-z][A-Za-z0-9+.-]*):/.exec(text)?.[1] ?? ''
}

function wrongHost(authority: string): string | undefined {
  const isBracketed = authority.startsWith('[')
  if (isBracketed && !authority.includes(']')) return "missing ']' in host"
  const colon = authority.lastIndexOf(':')
  const end = isBracketed ? authority.lastIndexOf(']') + 1 : colon === -1 ? authority.length : colon
  const port = authority.slice(end)
  if (port !== '' && !/^:\d*$/.test(port)) return `invalid port "${port}" after host`
  // Only what is no ASCII may be escaped in a host, but for the percent sign before a zone.
  const bad = /%(?!25|[89A-Fa-f][0-9A-Fa-f])|[\s\\^`{|}]/.exec(authority)
  if (bad === null) return undefined
  if (bad[0] !== '%') return `invalid character ${goQuote(bad[0])} in host name`
  return `invalid URL escape ${goQuote(authority.slice(bad.index, bad.index + 3))}`
}

function wrongUser(user: string): string | undefined {
  const isPlain = /^[A-Za-z0-9\-._:~!$&'()*+,;=%@]*$/.test(user)
  return isPlain ? wrongEscape(user) : 'net/url: invalid userinfo'
}

function wrongEscape(text: string): string | undefined {
  const bad = text.includes('%') ? /%(?![0-9A-Fa-f]{2})/.exec(text) : null
  if (bad === null) return undefined
  return `invalid URL escape ${goQuote(text.slice(bad.index, bad.index + 3))}`
}
