import { parseGoBool } from '../../../../base/go/number.ts'
import type { Method } from '../../../../sim/network/http.ts'

/** The handler that the 2019 discovery service selects for a request. */
export type ServiceRoute2019 =
  /** Create a token. `size` is the raw query parameter, or '' if absent. */
  | { readonly kind: 'new'; readonly size: string }
  | { readonly kind: 'health' }
  | { readonly kind: 'home' }
  | { readonly kind: 'robots' }
  /** `key` is `/<token>` or `/<token>/<key>`. */
  | { readonly kind: 'read'; readonly key: string; readonly isRecursive: boolean }
  /** Watch a key, starting at `index`. Default index: 1. */
  | {
      readonly kind: 'wait'
      readonly key: string
      readonly isRecursive: boolean
      readonly index: number
    }
  | { readonly kind: 'set'; readonly key: string }
  | { readonly kind: 'delete'; readonly key: string }
  | { readonly kind: 'wrong-method' }
  | { readonly kind: 'not-found' }

const TOKEN_PATH = /^\/[a-f0-9]{32}\/?$/
const KEY_PATH = /^\/[a-f0-9]{32}\/[^/]+$/
const SIZE_PATH = /^\/[a-f0-9]{32}\/_config\/size$/

/**
 * Routes a request to the 2019 discovery service. A token must be exactly 32 lowercase hex digits.
 *
 * A watch starts at `waitIndex` itself. Upstream's handler adds one, but the revisions of its v3
 * store are also one ahead of the v2 indexes that it reports.
 *
 * Source: discoveryserver of 2019, http/http.go; handlers/token.go, TokenHandler; etcd v3.4,
 * etcdserver/api/v2v3/watcher.go, Watch.
 */
export function routeService2019(method: Method, target: string): ServiceRoute2019 {
  const queryStart = target.indexOf('?')
  const path = queryStart === -1 ? target : target.slice(0, queryStart)
  const query = queryStart === -1 ? '' : target.slice(queryStart + 1)
  switch (path) {
    case '/':
      return { kind: 'home' }
    case '/new':
      return { kind: 'new', size: queryParam(query, 'size') }
    case '/health':
      return { kind: 'health' }
    case '/robots.txt':
      return { kind: 'robots' }
    default:
      return routeToken(method, path, query)
  }
}

function routeToken(method: Method, path: string, query: string): ServiceRoute2019 {
  const methods = allowedMethods(path)
  if (methods.length === 0) return { kind: 'not-found' }
  if (!methods.includes(method)) return { kind: 'wrong-method' }
  const key = path.replace(/\/$/, '')
  if (method === 'PUT') return { kind: 'set', key }
  if (method === 'DELETE') return { kind: 'delete', key }
  const isRecursive = parseGoBool(queryParam(query, 'recursive')) === true
  if (queryParam(query, 'wait') === '') return { kind: 'read', key, isRecursive }
  const index = queryParam(query, 'waitIndex')
  return {
    kind: 'wait',
    key,
    isRecursive,
    index: /^\d{1,15}$/.test(index) ? Math.max(1, Number(index)) : 1,
  }
}

function allowedMethods(path: string): readonly Method[] {
  if (TOKEN_PATH.test(path)) return ['GET', 'PUT']
  if (SIZE_PATH.test(path)) return ['GET']
  return KEY_PATH.test(path) ? ['GET', 'PUT', 'DELETE'] : []
}

/** Returns the first value of a query parameter, undecoded, or '' if it is absent. */
function queryParam(query: string, name: string): string {
  const pair = query.split('&').find((entry) => entry === name || entry.startsWith(`${name}=`))
  return pair?.slice(name.length + 1) ?? ''
}

/** A valid cluster size, or the error from Go's `strconv.Atoi`. */
export type TokenSizeResult =
  | { readonly kind: 'size'; readonly size: string }
  | { readonly kind: 'invalid'; readonly error: string }

const DEFAULT_SIZE = '3'
const INT64_LIMIT = 2n ** 63n

/**
 * Parses the `size` parameter of `/new`. An empty string means 3. Zero and negative sizes are
 * accepted.
 *
 * Source: discoveryserver of 2019, handlers/new.go, NewTokenHandler.
 */
export function parseTokenSize(text: string): TokenSizeResult {
  if (text === '') return { kind: 'size', size: DEFAULT_SIZE }
  const invalid = (reason: string): TokenSizeResult => ({
    kind: 'invalid',
    error: `strconv.Atoi: parsing ${JSON.stringify(text)}: ${reason}`,
  })
  if (!/^[+-]?\d+$/.test(text)) return invalid('invalid syntax')
  const size = BigInt(text.replace('+', ''))
  if (size >= INT64_LIMIT || size < -INT64_LIMIT) return invalid('value out of range')
  return { kind: 'size', size: String(size) }
}
