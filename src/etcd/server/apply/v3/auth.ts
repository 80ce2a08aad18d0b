import { seconds } from '../../../../base/time.ts'
import type { System } from '../../../../sim/host/system.ts'
import { ENUMS } from '../../../api/schema.ts'
import { type RpcResult, typedMessage } from '../../../api/typed-message.ts'
import {
  addRole,
  addUser,
  changePassword,
  deleteRole,
  deleteUser,
  disableAuth,
  enableAuth,
  grantPermission,
  grantRole,
  revokePermission,
  revokeRole,
} from '../../../auth/admin.ts'
import { type AuthError, digestAuthStore, PERMISSION, ROOT } from '../../../auth/store.ts'
import { type KeyRange, OPEN_RANGE_END } from '../../../mvcc/key-range.ts'
import { logLine } from '../../logger.ts'
import { profileOf } from '../../profile.ts'
import { crashDuringApply } from '../fatal.ts'
import type { Replica } from '../state-machine.ts'
import type { Applier } from './applier.ts'
import type { Backend } from './backend.ts'
import type { V3OperationKind } from './internal-raft-request.ts'

/**
 * A token expires after this long without use. Source: etcd v3.4.23, auth/simple_token.go;
 * --auth-token-ttl.
 */
export const TOKEN_TTL_US = seconds(300)

type AuthOperationKind = Extract<
  V3OperationKind,
  `auth${string}` | `user-${string}` | `role-${string}`
>

const headerOf = ({ keys }: Backend) => ({ revision: keys.revision })

/**
 * Completes an auth change: returns the error, or updates the digest, logs `text` and returns an
 * empty response.
 */
function finishAuthChange(
  { backend }: Replica,
  error: AuthError | undefined,
  text: string,
  system: System,
): RpcResult {
  if (error !== undefined) return { error }
  backend.usersDigest = digestAuthStore(backend.users)
  logLine(system, 'N', 'auth', text)
  return typedMessage('HeaderResponse', { header: headerOf(backend) })
}

/** Source: etcd v3.5.30, auth/range_perm_cache.go, isValidPermissionRange. */
const isValidRange = ({ key, rangeEnd }: KeyRange): boolean =>
  key !== '' && (rangeEnd === '' || rangeEnd === OPEN_RANGE_END || key < rangeEnd)

/** Invalidates a user's tokens after a password change or deletion. */
function invalidateTokens({ tokens }: Backend, name: string): void {
  for (const [token, { user }] of tokens) if (user === name) tokens.delete(token)
}

/** Source: etcd v3.4.23, auth/store.go. */
export const AUTH_APPLIERS: { readonly [K in AuthOperationKind]: Applier<K> } = {
  authenticate: ({ backend, applied }, { name, prefix }, system) => {
    const { tokens } = backend
    const token = `${prefix}.${applied.index}`
    tokens.set(token, { user: name, expiresUs: system.monotonic() + TOKEN_TTL_US })
    return typedMessage('AuthenticateResponse', { header: headerOf(backend), token })
  },
  'auth-enable': (replica, _, system) => {
    const { backend } = replica
    return finishAuthChange(replica, enableAuth(backend.users), 'Authentication enabled', system)
  },
  'auth-disable': (replica, _, system) => {
    const { backend } = replica
    backend.tokens.clear()
    return finishAuthChange(replica, disableAuth(backend.users), 'Authentication disabled', system)
  },
  'auth-status': ({ backend }) => {
    const { isEnabled: enabled, revision: authRevision } = backend.users
    return typedMessage('AuthStatusResponse', { header: headerOf(backend), enabled, authRevision })
  },
  'user-add': (replica, { name, password, options }, system) => {
    const storedPassword = options?.noPassword === true ? null : password
    const error = addUser(replica.backend.users, name, storedPassword)
    return finishAuthChange(replica, error, `added a new user: ${name}`, system)
  },
  'user-get': ({ backend }, { name }) => {
    const user = backend.users.users.get(name)
    if (user === undefined) return { error: 'user-not-found' }
    return typedMessage('AuthRolesResponse', { header: headerOf(backend), roles: user.roles })
  },
  'user-list': ({ backend }) => {
    const users = [...backend.users.users.keys()].sort()
    return typedMessage('AuthUsersResponse', { header: headerOf(backend), users })
  },
  'user-delete': (replica, { name }, system) => {
    const error = deleteUser(replica.backend.users, name)
    if (error === undefined) invalidateTokens(replica.backend, name)
    return finishAuthChange(replica, error, `deleted a user: ${name}`, system)
  },
  'user-change-password': (replica, { name, password }, system) => {
    const hasNoHash = password === '' && profileOf(replica.config).hashesPasswordFirst
    const error = changePassword(replica.backend.users, name, hasNoHash ? null : password)
    if (error === undefined) invalidateTokens(replica.backend, name)
    return finishAuthChange(replica, error, `changed a password of a user: ${name}`, system)
  },
  'user-grant-role': (replica, { user, role }, system) => {
    const error = grantRole(replica.backend.users, user, role)
    return finishAuthChange(replica, error, `granted role ${role} to user ${user}`, system)
  },
  'user-revoke-role': (replica, { name, role }, system) => {
    const error = revokeRole(replica.backend.users, name, role)
    return finishAuthChange(replica, error, `revoked role ${role} from user ${name}`, system)
  },
  'role-add': (replica, { name }, system) => {
    const error = addRole(replica.backend.users, name)
    return finishAuthChange(replica, error, `Role ${name} is created`, system)
  },
  'role-get': (replica, { role }) => {
    const { backend } = replica
    const stored = backend.users.roles.get(role)
    if (stored === undefined) return { error: 'role-not-found' }
    const isAll = role === ROOT && profileOf(replica.config).showsRootPermission
    const perm = isAll ? [{ permType: PERMISSION.READWRITE, rangeEnd: OPEN_RANGE_END }] : stored
    return typedMessage('AuthRoleGetResponse', { header: headerOf(backend), perm })
  },
  'role-list': ({ backend }) => {
    const roles = [...backend.users.roles.keys()].sort()
    return typedMessage('AuthRolesResponse', { header: headerOf(backend), roles })
  },
  'role-delete': (replica, { role }, system) => {
    const error = deleteRole(replica.backend.users, role)
    return finishAuthChange(replica, error, `deleted role ${role}`, system)
  },
  'role-grant-permission': (replica, { name, perm }, system) => {
    if (profileOf(replica.config).hasStrictAuth) {
      if (perm === undefined) return { error: 'permission-not-given' }
      if (!isValidRange(perm)) return { error: 'invalid-auth-management' }
    }
    if (perm === undefined) {
      // etcd dereferences the nil permission, but only after it has found the role.
      if (!replica.backend.users.roles.has(name)) return { error: 'role-not-found' }
      crashDuringApply(replica, { kind: 'nil-dereference' }, system)
      return { error: 'permission-not-granted' }
    }
    const error = grantPermission(replica.backend.users, name, perm)
    const kind = ENUMS.PermissionType.names[perm.permType] ?? perm.permType
    const text = `role ${name}'s permission of key ${perm.key} is updated as ${kind}`
    return finishAuthChange(replica, error, text, system)
  },
  'role-revoke-permission': (replica, { role, key, rangeEnd }, system) => {
    const error = revokePermission(replica.backend.users, role, { key, rangeEnd })
    return finishAuthChange(replica, error, `revoked key ${key} from role ${role}`, system)
  },
}
