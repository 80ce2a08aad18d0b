import { compareStrings } from '../../base/sorted.ts'
import {
  type AuthError,
  type AuthStore,
  type Permission,
  ROOT,
  refreshPermissions,
  type User,
} from './store.ts'

// User and role administration. Each function returns an error, or undefined on success.
//
// Source: etcd v3.4.23, auth/store.go.

function commitChange(auth: AuthStore): void {
  auth.revision += 1
  refreshPermissions(auth)
}

/** Enables authentication. Requires a `root` user with the `root` role. */
export function enableAuth(auth: AuthStore): AuthError | undefined {
  if (auth.isEnabled) return undefined
  const root = auth.users.get(ROOT)
  if (root === undefined) return 'root-user-missing'
  if (!root.roles.includes(ROOT)) return 'root-role-missing'
  auth.isEnabled = true
  refreshPermissions(auth)
  return undefined
}

export function disableAuth(auth: AuthStore): undefined {
  if (!auth.isEnabled) return
  auth.isEnabled = false
  commitChange(auth)
}

/** @param password Null for a user created with `--no-password`. */
export function addUser(
  auth: AuthStore,
  name: string,
  password: string | null,
): AuthError | undefined {
  if (name === '') return 'user-name-empty'
  if (auth.users.has(name)) return 'user-exists'
  return putUser(auth, name, { password, roles: [] })
}

function putUser(auth: AuthStore, name: string, user: User): undefined {
  auth.users.set(name, user)
  commitChange(auth)
}

/** Deletes a user. `root` cannot be deleted while authentication is enabled. */
export function deleteUser(auth: AuthStore, name: string): AuthError | undefined {
  if (auth.isEnabled && name === ROOT) return 'invalid-auth-management'
  if (!auth.users.delete(name)) return 'user-not-found'
  commitChange(auth)
  return undefined
}

/**
 * Changes a user's password. A user who was added without a password remains without one.
 * @param password Null stores an empty hash, which no password matches.
 */
export function changePassword(
  auth: AuthStore,
  name: string,
  password: string | null,
): AuthError | undefined {
  const user = auth.users.get(name)
  if (user === undefined) return 'user-not-found'
  if (user.password === null) return putUser(auth, name, user)
  const { roles } = user
  return putUser(
    auth,
    name,
    password === null ? { password: '', roles, isLocked: true } : { password, roles },
  )
}

/** Grants a role to a user. Does nothing if the user already has it. */
export function grantRole(auth: AuthStore, name: string, role: string): AuthError | undefined {
  const user = auth.users.get(name)
  if (user === undefined) return 'user-not-found'
  if (role !== ROOT && !auth.roles.has(role)) return 'role-not-found'
  if (user.roles.includes(role)) return undefined
  return putUser(auth, name, { ...user, roles: [...user.roles, role].sort() })
}

/**
 * Revokes a role from a user. `root` cannot lose the `root` role while authentication is enabled.
 */
export function revokeRole(auth: AuthStore, name: string, role: string): AuthError | undefined {
  if (auth.isEnabled && name === ROOT && role === ROOT) return 'invalid-auth-management'
  const user = auth.users.get(name)
  if (user === undefined) return 'user-not-found'
  if (!user.roles.includes(role)) return 'role-not-granted'
  const roles = user.roles.filter((other) => other !== role)
  return putUser(auth, name, { ...user, roles })
}

export function addRole(auth: AuthStore, name: string): AuthError | undefined {
  if (name === '') return 'role-name-empty'
  if (auth.roles.has(name)) return 'role-exists'
  return putRole(auth, name, [])
}

function putRole(auth: AuthStore, name: string, permissions: readonly Permission[]): undefined {
  auth.roles.set(name, permissions)
  commitChange(auth)
}

/** Deletes a role and revokes it from all users. */
export function deleteRole(auth: AuthStore, name: string): AuthError | undefined {
  if (auth.isEnabled && name === ROOT) return 'invalid-auth-management'
  if (!auth.roles.delete(name)) return 'role-not-found'
  for (const [owner, user] of auth.users) {
    if (!user.roles.includes(name)) continue
    auth.users.set(owner, { ...user, roles: user.roles.filter((role) => role !== name) })
  }
  commitChange(auth)
  return undefined
}

/**
 * Grants a permission to a role. Only the first permission with the same key is examined: if its
 * range is equal, its type is replaced. Otherwise the permission is added.
 */
export function grantPermission(
  auth: AuthStore,
  role: string,
  permission: Permission,
): AuthError | undefined {
  const permissions = auth.roles.get(role)
  if (permissions === undefined) return 'role-not-found'
  const index = permissions.findIndex(({ key }) => key >= permission.key)
  const existing = permissions[index]
  if (
    existing !== undefined &&
    existing.key === permission.key &&
    existing.rangeEnd === permission.rangeEnd
  ) {
    return putRole(auth, role, permissions.with(index, permission))
  }
  const all = [...permissions, permission]
  return putRole(
    auth,
    role,
    all.sort((a, b) => compareStrings(a.key, b.key)),
  )
}

/** Revokes the permissions with exactly this range. */
export function revokePermission(
  auth: AuthStore,
  role: string,
  { key, rangeEnd }: Pick<Permission, 'key' | 'rangeEnd'>,
): AuthError | undefined {
  const permissions = auth.roles.get(role)
  if (permissions === undefined) return 'role-not-found'
  const remaining = permissions.filter(
    (permission) => permission.key !== key || permission.rangeEnd !== rangeEnd,
  )
  return remaining.length === permissions.length
    ? 'permission-not-granted'
    : putRole(auth, role, remaining)
}
