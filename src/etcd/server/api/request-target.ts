import { memoizeLast } from '../../../base/memoize.ts'
import type { Method } from '../../../sim/network/http.ts'
import { unescapeBytes } from '../../shared/form.ts'

/** What a request is for, taken apart as Go's server does it. */
export type RequestTarget =
  /** `path`: bytes, without escapes. `query`: as it stands, without its question mark. */
  | { readonly kind: 'target'; readonly path: string; readonly query: string }
  /** The path has to be asked for in its clean form. */
  | { readonly kind: 'moved'; readonly location: string }
  /** An escape in the path is broken, or a control character stands in the target. */
  | { readonly kind: 'malformed' }

/**
 * Reads the target of a request line. Empty, `.` and `..` segments, escaped or not, are cut out of
 * the path by a redirect; one slash at the end stays.
 *
 * Source: Go 1.19, net/http/server.go, ServeMux.Handler and normalizeKey.
 */
export function readTarget(target: string, method: Method = 'GET'): RequestTarget {
  return method === 'CONNECT' ? takeApart(target, true) : readOrdinary(target)
}

const readOrdinary = memoizeLast((target: string) => takeApart(target, false))

function takeApart(target: string, isTunnel: boolean): RequestTarget {
  const mark = target.indexOf('?')
  if (CONTROL.test(target)) return { kind: 'malformed' }
  const path = unescapeBytes(mark === -1 ? target : target.slice(0, mark), 'path')
  if (path === undefined) return { kind: 'malformed' }
  const query = mark === -1 ? '' : target.slice(mark + 1)
  const clean = withoutDots(path)
  // A tunnel has no path that could be cleaned.
  if (clean === path || isTunnel) return { kind: 'target', path, query }
  return { kind: 'moved', location: escapePath(clean) + (query === '' ? '' : `?${query}`) }
}

/** No URL holds them. Source: Go 1.19, net/url/url.go, stringContainsCTLByte. */
const CONTROL = /[^ -~\x80-\uffff]/

function withoutDots(path: string): string {
  if (path.startsWith('/') && !path.includes('//') && !path.includes('/.')) return path
  const segments: string[] = []
  for (const segment of path.split('/')) {
    if (segment === '..') segments.pop()
    else if (segment !== '' && segment !== '.') segments.push(segment)
  }
  const slash = segments.length > 0 && path.endsWith('/') ? '/' : ''
  return `/${segments.join('/')}${slash}`
}

/** What a path may hold as it is. Source: Go 1.19, net/url/url.go, shouldEscape, encodePath. */
const ESCAPED = /[^A-Za-z0-9\-_.~$&+,/:;=@]/g

function escapePath(path: string): string {
  return path.replace(ESCAPED, (byte) => {
    return `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`
  })
}
