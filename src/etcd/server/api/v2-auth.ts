import { validateGoJson } from '../../../base/go/json-syntax.ts'
import type { System } from '../../../sim/host/system.ts'
import { quoteJson } from '../../v2store/go-json-quote.ts'
import { getKey } from '../../v2store/read.ts'
import type { Store } from '../../v2store/store.ts'
import {
  type ApiResponse,
  INTERNAL_ERROR,
  jsonError,
  jsonResponse,
  methodNotAllowed,
} from './responses.ts'

const ROOT_ROLE = '{"role":"root","permissions":{"kv":{"read":["/*"],"write":["/*"]}}}'
const PREFIX = '/v2/auth'

export function isV2AuthPath(path: string): boolean {
  return path === `${PREFIX}/enable` || /^\/v2\/auth\/(users|roles)(\/|$)/.test(path)
}

/** Response to an auth path with extra segments. It is sent without the cluster ID header. */
export const INVALID_PATH: ApiResponse = jsonError(400, 'Invalid path')

export interface V2AuthRequest {
  readonly method: string
  readonly path: string
  /** A byte string. */
  readonly body: string
}

/**
 * Handles `/v2/auth`. Authentication is always disabled, there are no users, and the only role is
 * the built-in `root`.
 * Departure: users and roles cannot be created, so v2 authentication cannot be enabled. A valid
 * create request gets an internal error.
 * Source: etcd v3.4.23, etcdserver/api/v2http/client_auth.go.
 */
export function v2AuthResponse({ method, path, body }: V2AuthRequest): ApiResponse {
  const [, , , collection = '', name = '', ...rest] = path.replace(/\/$/, '').split('/')
  if (collection === 'enable') return enableResponse(method)
  if (rest.length > 0) return INVALID_PATH
  if (name === '') return listResponse(method, collection)
  const kind = collection === 'users' ? 'User' : 'Role'
  switch (method) {
    case 'GET':
      if (kind === 'Role' && name === 'root') return jsonResponse(`${ROOT_ROLE}\n`)
      return jsonError(404, `auth: ${kind} ${name} does not exist.`)
    case 'PUT':
      return rejectCreate(kind, name, body)
    case 'DELETE':
      if (kind === 'User') return jsonError(404, `auth: User ${name} does not exist`)
      return name === 'root'
        ? ROOT_ROLE_IMMUTABLE
        : jsonError(404, `auth: Role ${name} doesn't exist.`)
    default:
      return methodNotAllowed('GET,PUT,DELETE')
  }
}

const ROOT_ROLE_IMMUTABLE = jsonError(403, 'auth: Cannot modify role root: is root role.')

function enableResponse(method: string): ApiResponse {
  switch (method) {
    case 'GET':
      return jsonResponse('{"enabled":false}\n')
    case 'PUT':
      return jsonError(409, 'auth: No root user available, please create one')
    case 'DELETE':
      return jsonError(409, 'auth: already disabled')
    default:
      return methodNotAllowed('GET,PUT,DELETE')
  }
}

function listResponse(method: string, collection: string): ApiResponse {
  if (method !== 'GET') return methodNotAllowed('GET')
  return jsonResponse(collection === 'users' ? '{"users":null}\n' : `{"roles":[${ROOT_ROLE}]}\n`)
}

function rejectCreate(kind: 'User' | 'Role', name: string, body: string): ApiResponse {
  const nameField = kind === 'User' ? 'user' : 'role'
  const parsed: unknown = validateGoJson(body) === undefined ? JSON.parse(body) : undefined
  if (typeof parsed !== 'object' || Array.isArray(parsed)) {
    return jsonError(400, 'Invalid JSON in request body.')
  }
  const fields = new Map(Object.entries(parsed ?? {}))
  if (quoteJson(String(fields.get(nameField) ?? '')) !== quoteJson(name)) {
    return jsonError(400, `${kind} JSON name does not match the name in the URL`)
  }
  if (kind === 'Role') return name === 'root' ? ROOT_ROLE_IMMUTABLE : INTERNAL_ERROR
  if ((fields.get('password') ?? '') !== '') return INTERNAL_ERROR
  return jsonError(400, `auth: Cannot create user ${name} with an empty password`)
}

/**
 * Reads the v2 auth-enabled key. The key never exists, but the lookup counts as a failed read in
 * the store statistics.
 * Source: etcd v3.4.23, etcdserver/api/v2auth/auth.go, AuthEnabled.
 */
export function readAuthFlag({ store }: { readonly store: Store }, system: System): void {
  const draw = (low: number) => low
  const nowUs = system.wallClock()
  getKey(store, '/2/enabled', { isRecursive: false, isSorted: false, draw, nowUs })
}
