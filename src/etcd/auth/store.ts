import { foldValue } from '../../base/hash.ts'

// The v3 auth store: users, roles and key-range permissions, as plain data without I/O.
//
// This file defines `AuthStore`, its snapshots and the password check. `admin.ts` changes users and
// roles, and `permission.ts` authorizes requests. The server issues the tokens.
//
// Upstream: etcd v3.4.23, auth/store.go.

/** The values of `authpb.Permission.Type`. */
export const PERMISSION = { READ: 0, WRITE: 1, READWRITE: 2 } as const

/** A role's access to a key range. `rangeEnd` has the same meaning as in `KeyRange`. */
export interface Permission {
  readonly permType: number
  readonly key: string
  readonly rangeEnd: string
}

/** `password` is in plain text, or null for a user without one. `roles` is sorted in byte order. */
export interface User {
  readonly password: string | null
  /** Set if the stored hash is empty, so that no password matches. */
  readonly isLocked?: true
  readonly roles: readonly string[]
}

/** The permissions of all the roles of each user, by user name. */
export type PermissionCache = ReadonlyMap<string, readonly Permission[]>

/** Users and roles by name. The map values are immutable. */
export interface AuthStore {
  isEnabled: boolean
  /** Incremented when users or roles change and when authentication is disabled. Starts at 1. */
  revision: number
  readonly users: Map<string, User>
  readonly roles: Map<string, readonly Permission[]>
  /**
   * The cache against which key permissions are checked. Rebuilt whenever users or roles change.
   */
  granted: PermissionCache
}

/** The reasons for which the auth store rejects a request. */
export type AuthError =
  | 'root-user-missing'
  | 'root-role-missing'
  | 'user-exists'
  | 'user-name-empty'
  | 'user-not-found'
  | 'role-exists'
  | 'role-name-empty'
  | 'role-not-found'
  | 'auth-failed'
  | 'no-password-user'
  | 'permission-denied'
  | 'role-not-granted'
  | 'permission-not-granted'
  | 'auth-not-enabled'
  | 'invalid-auth-management'
  | 'old-auth-revision'

/** The longest password that bcrypt hashes in full. */
export const MAX_PASSWORD_BYTES = 72

/** Name of the superuser and of its role. */
export const ROOT = 'root'

/** Creates an empty store with authentication disabled. */
export function createAuthStore(): AuthStore {
  return { isEnabled: false, revision: 1, users: new Map(), roles: new Map(), granted: new Map() }
}

/** Source: etcd v3.5.30, auth/range_perm_cache.go, refreshRangePermCache. */
export function refreshPermissions(auth: AuthStore): void {
  const grantedTo = ({ roles }: User) => roles.flatMap((role) => auth.roles.get(role) ?? [])
  auth.granted = new Map([...auth.users].map(([name, user]) => [name, grantedTo(user)]))
}

export function cloneAuthStore({ users, roles, ...rest }: AuthStore): AuthStore {
  return { ...rest, users: new Map(users), roles: new Map(roles) }
}

/** A snapshot of the auth store. */
export interface SavedAuthStore {
  readonly isEnabled: boolean
  readonly revision: number
  readonly users: readonly (readonly [string, User])[]
  readonly roles: readonly (readonly [string, readonly Permission[]])[]
}

export function saveAuthStore({ isEnabled, revision, users, roles }: AuthStore): SavedAuthStore {
  return { isEnabled, revision, users: [...users], roles: [...roles] }
}

export function recoverAuthStore({ isEnabled, revision, users, roles }: SavedAuthStore): AuthStore {
  const auth = {
    ...createAuthStore(),
    isEnabled,
    revision,
    users: new Map(users),
    roles: new Map(roles),
  }
  refreshPermissions(auth)
  return auth
}

/** Returns a 32-bit hash of the store; 0 before the first change. */
export function digestAuthStore(auth: AuthStore): number {
  return auth.revision === 1 ? 0 : foldValue(0, saveAuthStore(auth))
}

export function hasRootRole({ users }: AuthStore, name: string): boolean {
  return users.get(name)?.roles.includes(ROOT) ?? false
}

/**
 * Returns an error unless authentication is enabled and the password matches.
 *
 * Source: etcd v3.4.23, auth/store.go, CheckPassword.
 */
export function checkPassword(
  { isEnabled, users }: AuthStore,
  { name, password }: { readonly name: string; readonly password: string },
): AuthError | undefined {
  if (!isEnabled) return 'auth-not-enabled'
  const user = users.get(name)
  if (user === undefined) return 'auth-failed'
  if (user.password === null) return 'no-password-user'
  const isSame =
    user.password.slice(0, MAX_PASSWORD_BYTES) === password.slice(0, MAX_PASSWORD_BYTES)
  return isSame && !user.isLocked ? undefined : 'auth-failed'
}
