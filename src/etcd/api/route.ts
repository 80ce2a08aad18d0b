// What an HTTP request asks of etcd, however its path, query and form are spelled. Captions, reports,
// the verdict, the search and the checkers read a `Route` instead of the text of a request.

import { pathOf } from '../../base/address.ts'
import { type FormValues, formValue, parseForm, unescapeBytes } from '../../base/go/form.ts'
import { parseGoBool } from '../../base/go/number.ts'
import { cleanPath, cleanRoute } from '../../base/go/path.ts'
import type { Headers } from '../../sim/network/http.ts'
import { METHOD_BY_GATEWAY_PATH, METHODS, type MethodName } from './methods.ts'

/** A request with an absolute `url`, or with a `path` that includes the query. */
export type RoutableRequest = {
  readonly method: string
  /** Without headers, as in `client.requested`, a body is taken to be a form. */
  readonly headers?: Headers
  readonly body?: unknown
} & ({ readonly url: string } | { readonly path: string })

/** A request to `/v2/keys`. */
export interface KeysRoute {
  readonly kind: 'keys'
  /** A `read` is served from the member's own store, and may be stale. */
  readonly operation: 'read' | 'quorum-read' | 'watch' | 'write' | 'delete'
  /** A byte string, as the store names the key. */
  readonly key: string
  readonly form: FormValues
  /** Returns the value of a boolean parameter. */
  isSet(name: string): boolean
}

/** `path` is unescaped and canonical, and has no query. */
export type Route = { readonly path: string } & (
  | KeysRoute
  /** A call of the v3 API, over gRPC or through the JSON gateway. */
  | { readonly kind: 'rpc'; readonly rpc: MethodName }
  /** The member list of the v2 API or of etcd 0.4, or one of its members. */
  | { readonly kind: 'members'; readonly member?: string }
  /** The cluster settings of etcd 0.4. */
  | { readonly kind: 'cluster-config' }
  | { readonly kind: 'other' }
)

/**
 * Parses a request as a member does. A path that is not canonical has the route that it redirects to.
 * @param isV04 True for etcd 0.4, which takes only `true` for true. Later versions take Go's booleans.
 */
export function routeOf(request: RoutableRequest, isV04 = false): Route {
  const [target = '', ...query] = ('url' in request ? pathOf(request.url) : request.path).split('?')
  const path = cleanRoute(unescapeBytes(target, 'path') ?? target)
  const key = /^\/v2\/keys(\/.*|$)/s.exec(path)?.[1]
  if (key !== undefined) {
    const form = readForm(request, query.join('?'))
    const isSet = (name: string) =>
      isV04 ? formValue(form, name) === 'true' : parseGoBool(formValue(form, name)) === true
    const operation = toOperation(request.method, isSet)
    return { kind: 'keys', path, operation, key: cleanPath(`/${key}`), form, isSet }
  }
  const gatewayPath = /^\/v3(?:beta)?(\/.*)/.exec(path)?.[1] ?? ''
  const rpc = grpcMethodOf({ path }) ?? METHOD_BY_GATEWAY_PATH.get(gatewayPath)
  if (rpc !== undefined) return { kind: 'rpc', path, rpc }
  const members = /^\/(?:v2\/members|v2\/admin\/machines|remove)(?:\/(.*)|$)/s.exec(path)
  if (members) return { kind: 'members', path, ...(members[1] && { member: members[1] }) }
  return { kind: path === '/v2/admin/config' ? 'cluster-config' : 'other', path }
}

const FORM_HEADER = /^content-type:\s*application\/x-www-form-urlencoded\b/i

/** Parses the form body and then the query, so that a value in the body takes precedence. */
export function readForm({ method, headers, body }: RoutableRequest, query: string): FormValues {
  const isForm = headers?.some((header) => FORM_HEADER.test(header.join(':'))) ?? true
  const readsBody = (method === 'PUT' || method === 'POST') && isForm && typeof body === 'string'
  return parseForm(readsBody ? `${body}&${query}` : query)
}

function toOperation(method: string, isSet: KeysRoute['isSet']): KeysRoute['operation'] {
  if (method === 'PUT' || method === 'POST') return 'write'
  if (method === 'DELETE') return 'delete'
  if (isSet('quorum')) return 'quorum-read'
  return isSet('wait') ? 'watch' : 'read'
}

/** Returns the RPC of a gRPC request. */
export function grpcMethodOf({ path }: { readonly path: string }): MethodName | undefined {
  const name = path.slice(1)
  return Object.hasOwn(METHODS, name) ? (name as MethodName) : undefined
}
