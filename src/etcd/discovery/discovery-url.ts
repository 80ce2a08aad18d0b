// Extracts the token from a discovery URL, and builds the request URLs of 0.4 discovery.

import { cleanPath } from '../../base/go/path.ts'
import { formatUrlFailure, parseUrl } from '../../base/go/url.ts'
import { escapePath } from '../../sim/network/request-url.ts'

/** A parsed 0.4 discovery URL. */
export interface DiscoveryUrl {
  /** `scheme://host[:port]` as configured; empty if the URL has neither scheme nor host. */
  readonly base: string
  /**
   * The key prefix as etcd logs it: `/<token>`, or `_etcd/registry/<token>` for a `/v2/keys` URL.
   */
  readonly prefix: string
  /** Precedes the cleaned prefix in request paths: `/` (which doubles the slash) or `/v2/keys/`. */
  readonly root: string
  /** The last path segment. Trace events report it as the token. */
  readonly token: string
}

const KEYS_PATH = '/v2/keys/'

/** The parsed URL, or Go's parse error. */
export type DiscoveryUrlResult =
  | { readonly kind: 'parsed'; readonly url: DiscoveryUrl }
  | { readonly kind: 'invalid'; readonly error: string }

/**
 * Parses a 0.4 discovery URL, ignoring its query and fragment.
 *
 * A URL under `/v2/keys` addresses an etcd directly. Any other path is used unchanged, with an
 * extra leading slash.
 *
 * Source: etcd v0.4.9, discovery/discovery.go, Do; measured request paths.
 */
export function parseDiscoveryUrl(url: string): DiscoveryUrlResult {
  const parsed = parseUrl(url)
  if (parsed.kind === 'failed') {
    return { kind: 'invalid', error: formatUrlFailure(parsed.failure) }
  }
  const { scheme, authority, path } = parsed.url
  const base = scheme === '' && authority === '' ? '' : `${scheme}://${authority}`
  const prefix = path.startsWith(KEYS_PATH) ? path.slice(KEYS_PATH.length) : path
  const root = path.startsWith('/v2/keys') ? KEYS_PATH : '/'
  return { kind: 'parsed', url: { base, prefix, root, token: lastSegment(path) } }
}

/** Returns the token of a discovery URL: its last path segment, or '' if it has no path. */
export function discoveryToken(url: string): string {
  const parsed = parseUrl(url)
  return parsed.kind === 'url' ? lastSegment(parsed.url.path) : ''
}

function lastSegment(path: string): string {
  return cleanPath(`/${path}`).split('/').pop() ?? ''
}

/** Returns the URL of the key under which a machine registers its peer address. */
export function registrationUrl(url: DiscoveryUrl, name: string): string {
  return keyUrl(url, `${url.prefix}/${name}`)
}

/**
 * Returns the URL that atomically creates `_state`. The machine that creates it bootstraps the
 * cluster.
 */
export function createStateUrl(url: DiscoveryUrl): string {
  return `${keyUrl(url, `${url.prefix}/_state`)}?prevExist=false`
}

/** Returns the URL that lists all machines registered under the token. */
export function listPeersUrl(url: DiscoveryUrl): string {
  return `${keyUrl(url, url.prefix)}?consistent=true&recursive=true&sorted=false`
}

function keyUrl(url: DiscoveryUrl, key: string): string {
  const path = key === '' ? '' : cleanPath(key)
  // The `/v2/keys/` root already ends in a slash, so do not add a second one.
  const relative = url.root === KEYS_PATH ? path.replace(/^\//, '') : path
  return url.base + url.root + escapePath(relative)
}
