import { jsonComplaint } from '../../../base/go/json-syntax.ts'
import type { System } from '../../../sim/host/system.ts'
import { quoteJson } from '../../v2store/go-json-quote.ts'
import { getKey } from '../../v2store/read.ts'
import type { Store } from '../../v2store/store.ts'
import { type Answer, INTERNAL_ERROR, json, jsonError, methodNotAllowed } from './responses.ts'

const ROOT_ROLE = '{"role":"root","permissions":{"kv":{"read":["/*"],"write":["/*"]}}}'
const PREFIX = '/v2/auth'

/** Whether a path belongs to authentication. */
export function isAuthPath(path: string): boolean {
  return path === `${PREFIX}/enable` || /^\/v2\/auth\/(users|roles)(\/|$)/.test(path)
}

/** A path that nothing of authentication can have: refused before the cluster is named. */
export const INVALID_PATH: Answer = jsonError(400, 'Invalid path')

/** A request about authentication. */
export interface AuthRequest {
  readonly method: string
  readonly path: string
  /** Bytes. */
  readonly body: string
}

/**
 * Answers a request about authentication: it is off, there are no users, and the only role is the
 * built-in one.
 *
 * Departure: users and roles cannot be made, so authentication cannot be switched on. Who tries with
 * everything in order gets an internal error.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2http/client_auth.go.
 */
export function authAnswer({ method, path, body }: AuthRequest): Answer {
  const [, , , collection = '', name = '', ...rest] = path.replace(/\/$/, '').split('/')
  if (collection === 'enable') return enableAnswer(method)
  if (rest.length > 0) return INVALID_PATH
  if (name === '') return collectionAnswer(method, collection)
  const kind = collection === 'users' ? 'User' : 'Role'
  switch (method) {
    case 'GET':
      if (kind === 'Role' && name === 'root') return json(`${ROOT_ROLE}\n`)
      return jsonError(404, `auth: ${kind} ${name} does not exist.`)
    case 'PUT':
      return refuseMaking(kind, name, body)
    case 'DELETE':
      if (kind === 'User') return jsonError(404, `auth: User ${name} does not exist`)
      return name === 'root' ? ROOT_IS_FIXED : jsonError(404, `auth: Role ${name} doesn't exist.`)
    default:
      return methodNotAllowed('GET,PUT,DELETE')
  }
}

const ROOT_IS_FIXED = jsonError(403, 'auth: Cannot modify role root: is root role.')

function enableAnswer(method: string): Answer {
  switch (method) {
    case 'GET':
      return json('{"enabled":false}\n')
    case 'PUT':
      return jsonError(409, 'auth: No root user available, please create one')
    case 'DELETE':
      return jsonError(409, 'auth: already disabled')
    default:
      return methodNotAllowed('GET,PUT,DELETE')
  }
}

function collectionAnswer(method: string, collection: string): Answer {
  if (method !== 'GET') return methodNotAllowed('GET')
  return json(collection === 'users' ? '{"users":null}\n' : `{"roles":[${ROOT_ROLE}]}\n`)
}

function refuseMaking(kind: 'User' | 'Role', name: string, body: string): Answer {
  const member = kind === 'User' ? 'user' : 'role'
  const given: unknown = jsonComplaint(body) === undefined ? JSON.parse(body) : undefined
  if (typeof given !== 'object' || Array.isArray(given)) {
    return jsonError(400, 'Invalid JSON in request body.')
  }
  const named = new Map(Object.entries(given ?? {}))
  if (quoteJson(String(named.get(member) ?? '')) !== quoteJson(name)) {
    return jsonError(400, `${kind} JSON name does not match the name in the URL`)
  }
  if (kind === 'Role') return name === 'root' ? ROOT_IS_FIXED : INTERNAL_ERROR
  if ((named.get('password') ?? '') !== '') return INTERNAL_ERROR
  return jsonError(400, `auth: Cannot create user ${name} with an empty password`)
}

/**
 * Looks whether authentication is on: it never is, but the look counts in the store's statistics
 * as a read that failed.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2auth/auth.go, AuthEnabled.
 */
export function readAuthFlag({ store }: { readonly store: Store }, system: System): void {
  const draw = (low: number) => low
  const nowUs = system.wallClock()
  getKey(store, '/2/enabled', { isRecursive: false, isSorted: false, draw, nowUs })
}
