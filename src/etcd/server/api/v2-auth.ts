import { validateGoJson } from '../../../base/go/json-syntax.ts'
import type { System } from '../../../sim/host/system.ts'
import { quoteJson } from '../../v2store/go-json-quote.ts'
import { getKey } from '../../v2store/read.ts'
import type { Store } from '../../v2store/store.ts'
import { findNode } from '../../v2store/tree.ts'
import { createV2LogRequest } from '../apply/v2.ts'
import { proposeV2Request } from '../raft/propose.ts'
import { sendWithClusterId } from './cluster.ts'
import {
  type ApiResponse,
  INTERNAL_ERROR,
  jsonError,
  jsonResponse,
  methodNotAllowed,
  type ResponseRecipient,
  sendResponse,
} from './responses.ts'
import type { ApiMember, CompletionHandlers, RoutedRequest } from './state.ts'

const ROOT_ROLE = '{"role":"root","permissions":{"kv":{"read":["/*"],"write":["/*"]}}}'
const PREFIX = '/v2/auth'
/** The directory of the v2 store that holds users and roles, and the key in it that enables them. */
const STORE_PREFIX = '/2'
const FLAG = 'enabled'

export function isV2AuthPath(path: string): boolean {
  return path === `${PREFIX}/enable` || /^\/v2\/auth\/(users|roles)(\/|$)/.test(path)
}

/** Response to an auth path with extra segments. It is sent without the cluster ID header. */
const INVALID_PATH: ApiResponse = jsonError(400, 'Invalid path')

interface V2AuthRequest {
  readonly method: string
  /** `enable`, `users` or `roles`. */
  readonly collection: string
  /** The user or role, or empty. */
  readonly name: string
  /** A byte string. */
  readonly body: string
}

/**
 * Handles `/v2/auth`. Authentication is always disabled, there are no users, and the only role is
 * the built-in `root`.
 * Departure: users and roles cannot be created; a valid request gets an internal error.
 * See `v2-auth` in docs/fidelity.md.
 * Source: etcd v3.4.23, etcdserver/api/v2http/client_auth.go.
 */
export function handleV2Auth(server: ApiMember, routed: RoutedRequest, system: System): void {
  const { recipient, path } = routed
  const { method, body } = routed.request
  const [, , , collection = '', name = '', ...rest] = path.replace(/\/$/, '').split('/')
  const request = { method, collection, name, body: typeof body === 'string' ? body : '' }
  const response = rest.length > 0 ? INVALID_PATH : responseTo(request)
  // An unknown method or path is rejected before the cluster ID header is set.
  if (response.status === 405 || response === INVALID_PATH) {
    sendResponse(system, recipient, response)
    return
  }
  for (const key of keysReadBy(request)) readAuthKey(server, key, system)
  if (method === 'DELETE' && response.status === 404) {
    proposeDeletion(
      server,
      `${STORE_PREFIX}/${collection}/${name}`,
      { recipient, response },
      system,
    )
  } else sendWithClusterId(server, recipient, response, system)
}

/** Returns the keys that a request looks up, which the store statistics count. */
function keysReadBy({ method, collection, name }: V2AuthRequest): readonly string[] {
  if (collection === 'enable') {
    if (method === 'GET') return [FLAG]
    return method === 'PUT' ? [FLAG, FLAG, FLAG, 'users/root'] : [FLAG, FLAG, FLAG]
  }
  const key = `${collection}/${name}`
  if (method === 'GET' && key !== 'roles/root') return [FLAG, key]
  return method === 'DELETE' && collection === 'users' ? [FLAG, FLAG] : [FLAG]
}

/**
 * Proposes to delete a user or role that does not exist. The first such request creates the `users`
 * and `roles` directories and the auth-enabled key, which advances the store index.
 * Source: etcd v3.4.23, v2auth/auth_requests.go, deleteResource and ensureAuthDirectories.
 */
function proposeDeletion(
  server: ApiMember,
  path: string,
  {
    recipient,
    response,
  }: { readonly recipient: ResponseRecipient; readonly response: ApiResponse },
  system: System,
): void {
  const propose = (request: Parameters<typeof createV2LogRequest>[0], exchange = 0) => {
    const context = { kind: 'v2-auth', status: response.status, body: response.body } as const
    const pending = { exchange, context, startedUs: system.monotonic() }
    proposeV2Request(server, createV2LogRequest(request), pending, system)
  }
  if (findNode(server.store, `${STORE_PREFIX}/${FLAG}`).kind !== 'found') {
    const create = { method: 'PUT', prevExist: false } as const
    for (const directory of ['', '/users', '/roles']) {
      propose({ ...create, path: STORE_PREFIX + directory, isDirectory: true })
    }
    propose({ ...create, path: `${STORE_PREFIX}/${FLAG}`, value: 'false' })
  }
  propose({ method: 'DELETE', path }, recipient.exchange)
}

export const V2_AUTH_COMPLETIONS: CompletionHandlers<'v2-auth'> = {
  'v2-auth': (server, { exchange, context: { status, body } }, { kind }, system) => {
    if (exchange === 0) return
    const response = kind === 'stored' ? jsonResponse(body, status) : INTERNAL_ERROR
    sendWithClusterId(server, { exchange, port: 'client', isHead: false }, response, system)
  },
}

function responseTo({ method, collection, name, body }: V2AuthRequest): ApiResponse {
  if (collection === 'enable') return enableResponse(method)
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
 * Reads the v2 auth-enabled key. It is never true, but the lookup counts in the store statistics.
 * Source: etcd v3.4.23, etcdserver/api/v2auth/auth.go, AuthEnabled.
 */
export function readAuthFlag(server: { readonly store: Store }, system: System): void {
  readAuthKey(server, FLAG, system)
}

function readAuthKey({ store }: { readonly store: Store }, key: string, system: System): void {
  const draw = (low: number) => low
  const nowUs = system.wallClock()
  getKey(store, `${STORE_PREFIX}/${key}`, { isRecursive: false, isSorted: false, draw, nowUs })
}
