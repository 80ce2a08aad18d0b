import { foldValue } from '../../base/hash.ts'

// Users and what they may do, a pure core. Source: etcd v3.4.23, auth/store.go.

/** Kinds of permissions, as messages number them. */
export const PERMISSION = { READ: 0, WRITE: 1, READWRITE: 2 } as const

/** What a role may do with a range of keys; ends as in the key space. */
export interface Permission {
  readonly permType: number
  readonly key: string
  readonly rangeEnd: string
}

/** One user. `password`: as given; null for one that has none. Roles in byte order. */
export interface User {
  readonly password: string | null
  readonly roles: readonly string[]
}

/** Users and roles by name. All values are immutable. */
export interface Users {
  isEnabled: boolean
  /** Counts the changes; 1 at the beginning. */
  revision: number
  readonly users: Map<string, User>
  readonly roles: Map<string, readonly Permission[]>
}

/** Why a change or a question is refused. */
export type AuthRefusal =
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

/** The user, and the role, that may do everything. */
export const ROOT = 'root'

/** Nobody, and authentication is off. */
export function createUsers(): Users {
  return { isEnabled: false, revision: 1, users: new Map(), roles: new Map() }
}

/** A copy that goes its own way. */
export function cloneUsers({ users, roles, ...rest }: Users): Users {
  return { ...rest, users: new Map(users), roles: new Map(roles) }
}

/** Users as a snapshot holds them. */
export interface SavedUsers {
  readonly isEnabled: boolean
  readonly revision: number
  readonly users: readonly (readonly [string, User])[]
  readonly roles: readonly (readonly [string, readonly Permission[]])[]
}

/** What a snapshot holds of users. */
export function saveUsers({ isEnabled, revision, users, roles }: Users): SavedUsers {
  return { isEnabled, revision, users: [...users], roles: [...roles] }
}

/** The users that were saved. */
export function recoverUsers({ isEnabled, revision, users, roles }: SavedUsers): Users {
  return { isEnabled, revision, users: new Map(users), roles: new Map(roles) }
}

/** 32-bit hash; 0 before the first change. */
export function digestUsers(users: Users): number {
  return users.revision === 1 ? 0 : foldValue(0, saveUsers(users))
}

/** Whether a user may do everything. */
export function isRoot({ users }: Users, name: string): boolean {
  return users.get(name)?.roles.includes(ROOT) ?? false
}

/**
 * Whether a password is right, as far as there can be one; why not otherwise.
 *
 * Source: etcd v3.4.23, auth/store.go, CheckPassword.
 */
export function refuseLogin(
  { isEnabled, users }: Users,
  { name, password }: { readonly name: string; readonly password: string },
): AuthRefusal | undefined {
  if (!isEnabled) return 'auth-not-enabled'
  const user = users.get(name)
  if (user === undefined) return 'auth-failed'
  if (user.password === null) return 'no-password-user'
  return user.password === password ? undefined : 'auth-failed'
}
