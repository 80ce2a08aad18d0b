import { seconds } from '../../../../base/time.ts'
import type { System } from '../../../../sim/host/system.ts'
import { ENUMS } from '../../../api/schema.ts'
import { type Result, written } from '../../../api/typed-message.ts'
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
import { type AuthRefusal, digestUsers } from '../../../auth/store.ts'
import { say } from '../../logger.ts'
import { endBroken } from '../fatal.ts'
import type { Replica } from '../state-machine.ts'
import type { Carrier } from './applier.ts'
import type { Backend } from './backend.ts'
import type { OperationKind } from './internal-raft-request.ts'

/** How long a token is good without use. Source: etcd v3.4.23, auth/simple_token.go; --auth-token-ttl. */
export const TOKEN_LIFE_US = seconds(300)

/** Operations on users and roles. */
type UserKind = Extract<OperationKind, `auth${string}` | `user-${string}` | `role-${string}`>

const headerOf = ({ keys }: Backend) => ({ revision: keys.revision })

/** Answers a change, and tells the journal of it. */
function settle(
  { backend, applied }: Replica,
  refused: AuthRefusal | undefined,
  text: string,
  system: System,
): Result {
  if (refused !== undefined) return { refused }
  backend.usersDigest = digestUsers(backend.users)
  if (applied.index > backend.replaysTo) say(system, 'N', 'auth', text)
  return written('HeaderResponse', { header: headerOf(backend) })
}

/** Tokens of a user whose password is another now, or who is gone. */
function endTokens({ tokens }: Backend, name: string): void {
  for (const [token, { user }] of tokens) if (user === name) tokens.delete(token)
}

/** Source: etcd v3.4.23, auth/store.go. */
export const USER_OPERATIONS: { readonly [K in UserKind]: Carrier<K> } = {
  authenticate: ({ backend, applied }, { name, prefix }, system) => {
    const { tokens } = backend
    const token = `${prefix}.${applied.index}`
    tokens.set(token, { user: name, untilUs: system.monotonic() + TOKEN_LIFE_US })
    return written('AuthenticateResponse', { header: headerOf(backend), token })
  },
  'auth-enable': (replica, _, system) => {
    const { backend } = replica
    return settle(replica, enableAuth(backend.users), 'Authentication enabled', system)
  },
  'auth-disable': (replica, _, system) => {
    const { backend } = replica
    backend.tokens.clear()
    return settle(replica, disableAuth(backend.users), 'Authentication disabled', system)
  },
  'user-add': (replica, { name, password, options }, system) => {
    const given = options?.noPassword === true ? null : password
    const refused = addUser(replica.backend.users, name, given)
    return settle(replica, refused, `added a new user: ${name}`, system)
  },
  'user-get': ({ backend }, { name }) => {
    const user = backend.users.users.get(name)
    if (user === undefined) return { refused: 'user-not-found' }
    return written('AuthRolesResponse', { header: headerOf(backend), roles: user.roles })
  },
  'user-list': ({ backend }) => {
    const users = [...backend.users.users.keys()].sort()
    return written('AuthUsersResponse', { header: headerOf(backend), users })
  },
  'user-delete': (replica, { name }, system) => {
    const refused = deleteUser(replica.backend.users, name)
    if (refused === undefined) endTokens(replica.backend, name)
    return settle(replica, refused, `deleted a user: ${name}`, system)
  },
  'user-change-password': (replica, { name, password }, system) => {
    const refused = changePassword(replica.backend.users, name, password)
    if (refused === undefined) endTokens(replica.backend, name)
    return settle(replica, refused, `changed a password of a user: ${name}`, system)
  },
  'user-grant-role': (replica, { user, role }, system) => {
    const refused = grantRole(replica.backend.users, user, role)
    return settle(replica, refused, `granted role ${role} to user ${user}`, system)
  },
  'user-revoke-role': (replica, { name, role }, system) => {
    const refused = revokeRole(replica.backend.users, name, role)
    return settle(replica, refused, `revoked role ${role} from user ${name}`, system)
  },
  'role-add': (replica, { name }, system) => {
    const refused = addRole(replica.backend.users, name)
    return settle(replica, refused, `Role ${name} is created`, system)
  },
  'role-get': ({ backend }, { role }) => {
    const perm = backend.users.roles.get(role)
    if (perm === undefined) return { refused: 'role-not-found' }
    return written('AuthRoleGetResponse', { header: headerOf(backend), perm })
  },
  'role-list': ({ backend }) => {
    const roles = [...backend.users.roles.keys()].sort()
    return written('AuthRolesResponse', { header: headerOf(backend), roles })
  },
  'role-delete': (replica, { role }, system) => {
    const refused = deleteRole(replica.backend.users, role)
    return settle(replica, refused, `deleted role ${role}`, system)
  },
  'role-grant-permission': (replica, { name, perm }, system) => {
    if (perm === undefined) {
      // The real one looks for a permission that is not there.
      if (!replica.backend.users.roles.has(name)) return { refused: 'role-not-found' }
      endBroken(replica, { kind: 'nothing-there' }, system)
      return { refused: 'permission-not-granted' }
    }
    const refused = grantPermission(replica.backend.users, name, perm)
    const kind = ENUMS.PermissionType.names[perm.permType] ?? perm.permType
    const text = `role ${name}'s permission of key ${perm.key} is updated as ${kind}`
    return settle(replica, refused, text, system)
  },
  'role-revoke-permission': (replica, { role, key, rangeEnd }, system) => {
    const refused = revokePermission(replica.backend.users, role, { key, rangeEnd })
    return settle(replica, refused, `revoked key ${key} from role ${role}`, system)
  },
}
