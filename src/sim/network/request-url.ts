import { parseUrl } from '../../base/go/url.ts'
import type { Endpoint } from './http.ts'

/** The parts of a URL that are needed to send a request. */
export interface RequestTarget {
  /** `scheme://host[:port]`. */
  readonly base: string
  /** `host[:port]` as written: the value of the Host header. */
  readonly authority: string
  readonly endpoint: Endpoint
  /** Path and query; `/` if the URL has no path. */
  readonly path: string
}

/**
 * Parses an absolute HTTP or HTTPS URL. Returns undefined for another scheme, a missing host or a
 * port outside 1 to 65535. The default ports are 80 and 443. An HTTPS client is assumed to have a
 * client certificate.
 */
export function parseRequestTarget(url: string): RequestTarget | undefined {
  const parsed = parseUrl(url)
  if (parsed.kind === 'failed') return undefined
  const { scheme, host, authority, path, query } = parsed.url
  if ((scheme !== 'http' && scheme !== 'https') || host === '') return undefined
  const port = parsed.url.port ?? (scheme === 'https' ? 443 : 80)
  if (port < 1 || port > 65_535) return undefined
  return {
    base: `${scheme}://${authority}`,
    authority,
    endpoint: { host, port, tls: scheme === 'https' ? 'certificate' : 'off' },
    path: `${path === '' ? '/' : path}${query === '' ? '' : `?${query}`}`,
  }
}

/**
 * Resolves a Location header against the request URL `from`. Returns undefined if the location is
 * relative and `from` is invalid.
 */
export function resolveLocation(from: string, location: string): string | undefined {
  if (/^[a-z][a-z0-9+.-]*:/i.test(location)) return location
  const origin = parseRequestTarget(from)
  if (origin === undefined) return undefined
  if (location.startsWith('//')) return origin.base.replace(/\/\/.*$/, location)
  if (location.startsWith('/')) return origin.base + location
  const directory = origin.path.replace(/\?.*$/, '').replace(/[^/]*$/, '')
  return origin.base + directory + location
}

/** Escapes a form name or value like Go's `url.QueryEscape`: a space becomes `+`. */
function escapeForm(text: string): string {
  return encodeURIComponent(toWellFormed(text))
    .replace(/[!'()*]/g, (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`)
    .replaceAll('%20', '+')
}

/** Encodes fields as `application/x-www-form-urlencoded`, in the given order. */
export function encodeForm(fields: readonly (readonly [name: string, value: string])[]): string {
  return fields.map(([name, value]) => `${escapeForm(name)}=${escapeForm(value)}`).join('&')
}

/** Percent-encodes spaces and non-ASCII characters in a path, keeping existing escapes. */
export function escapePath(path: string): string {
  return encodeURI(toWellFormed(path)).replaceAll('%25', '%')
}

/** Percent-encodes one path segment, including any `/`, `?` and `#`. */
export function escapeSegment(segment: string): string {
  return encodeURIComponent(toWellFormed(segment))
}

/** Replaces lone surrogates, which cannot be encoded as UTF-8. */
function toWellFormed(text: string): string {
  return text.replace(/\p{Surrogate}/gu, '\uFFFD')
}
