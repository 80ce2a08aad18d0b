import type { Method } from '../../../../sim/network/http.ts'

/** The handler that the 2014 discovery service selects for a request. */
export type ServiceRoute2014 =
  /** Create a token. `size` is the raw query parameter, or null if absent. */
  | { readonly kind: 'new'; readonly size: string | null }
  | { readonly kind: 'health' }
  /** Redirect to the documentation. */
  | { readonly kind: 'home' }
  /**
   * Proxy to the backing etcd. `path` is relative to the registry and includes the query:
   * `/<token>/<key>?a=b`.
   */
  | { readonly kind: 'forward'; readonly path: string; readonly streams: boolean }
  | { readonly kind: 'not-found' }

const TOKEN_PATH = /^\/[a-f0-9]{32}\/?$/
const KEY_PATH = /^\/[a-f0-9]{32}\/[^/]+$/
/** The first key that a v2 discovery client reads. */
const SIZE_PATH = /^\/[a-f0-9]{32}\/_config\/size$/

const TOKEN_METHODS: ReadonlySet<Method> = new Set<Method>(['GET', 'PUT'])
const KEY_METHODS: ReadonlySet<Method> = new Set<Method>(['GET', 'PUT', 'DELETE'])

/**
 * Routes a request to the 2014 discovery service. Repeated leading slashes count as one, because
 * etcd 0.4 sends two. An unsupported method gets 404.
 *
 * Source: discovery.etcd.io of August 2014, http/http.go.
 */
export function routeService2014(method: Method, target: string): ServiceRoute2014 {
  const queryStart = target.indexOf('?')
  const rawPath = queryStart === -1 ? target : target.slice(0, queryStart)
  const query = queryStart === -1 ? '' : target.slice(queryStart)
  const path = rawPath.replace(/^\/{2,}/, '/')
  if (path === '/') return { kind: 'home' }
  if (path === '/new') return { kind: 'new', size: /[?&]size=([^&]*)/.exec(query)?.[1] ?? null }
  if (path === '/health') return { kind: 'health' }
  const isRouted =
    (TOKEN_PATH.test(path) && TOKEN_METHODS.has(method)) ||
    (KEY_PATH.test(path) && KEY_METHODS.has(method)) ||
    (SIZE_PATH.test(path) && method === 'GET')
  if (!isRouted) return { kind: 'not-found' }
  const streams = /[?&](wait|stream)=true(&|$)/.test(query)
  return { kind: 'forward', path: path.replace(/\/$/, '') + query, streams }
}
