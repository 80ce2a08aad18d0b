import { unescapeBytes } from '../../../base/go/form.ts'
import { cleanRoute } from '../../../base/go/path.ts'
import { memoizeLast } from '../../../base/memoize.ts'
import { formatHexByte } from '../../../base/text/bytes.ts'
import type { Method } from '../../../sim/network/http.ts'

/** An HTTP request target, parsed as Go's server parses it. */
export type RequestTarget =
  /** `path` is an unescaped byte string. `query` is raw, without the leading `?`. */
  | { readonly kind: 'target'; readonly path: string; readonly query: string }
  /** The path is not canonical, so the client is redirected to `location`. */
  | { readonly kind: 'moved'; readonly location: string }
  /** The path has an invalid escape, or the target contains a control character. */
  | { readonly kind: 'malformed' }

/**
 * Parses the target of a request line. Empty, `.` and `..` segments, escaped or not, cause a
 * redirect to the cleaned path. A trailing slash is kept.
 * Source: Go 1.19, net/http/server.go, ServeMux.Handler and cleanPath.
 */
export function parseRequestTarget(target: string, method: Method = 'GET'): RequestTarget {
  return method === 'CONNECT' ? parseTarget(target, true) : parseTargetCached(target)
}

const parseTargetCached = memoizeLast((target: string) => parseTarget(target, false))

function parseTarget(target: string, isConnect: boolean): RequestTarget {
  const queryStart = target.indexOf('?')
  if (CONTROL.test(target)) return { kind: 'malformed' }
  const path = unescapeBytes(queryStart === -1 ? target : target.slice(0, queryStart), 'path')
  if (path === undefined) return { kind: 'malformed' }
  const query = queryStart === -1 ? '' : target.slice(queryStart + 1)
  const clean = cleanRoute(path)
  // CONNECT requests are not canonicalized.
  if (clean === path || isConnect) return { kind: 'target', path, query }
  return { kind: 'moved', location: escapePath(clean) + (query === '' ? '' : `?${query}`) }
}

/**
 * Matches control characters, which are invalid in a URL. Source: Go 1.19, net/url/url.go,
 * stringContainsCTLByte.
 */
const CONTROL = /[^ -~\x80-\uffff]/

/**
 * Matches the bytes that must be escaped in a path. Source: Go 1.19, net/url/url.go, shouldEscape,
 * encodePath.
 */
const ESCAPED = /[^A-Za-z0-9\-_.~$&+,/:;=@]/g

function escapePath(path: string): string {
  return path.replace(ESCAPED, (byte) => `%${formatHexByte(byte).toUpperCase()}`)
}
