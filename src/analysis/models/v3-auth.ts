import type { RpcErrorName } from '../../etcd/api/errors.ts'
import type { Message } from '../../etcd/api/schema.ts'
import { containsKey, type KeyRange } from './v3-kv.ts'

interface User {
  /** Null for a user who cannot log in with a password. */
  readonly password: string | null
  readonly hasNoPassword: boolean
  readonly roles: readonly string[]
}

/** Users and roles. Immutable: every change returns a new value. */
export interface AuthModel {
  readonly isEnabled: boolean
  readonly users: ReadonlyMap<string, User>
  readonly roles: ReadonlyMap<string, readonly Message<'Permission'>[]>
}

export const NO_AUTH: AuthModel = { isEnabled: false, users: new Map(), roles: new Map() }

const ROOT = 'root'

/** The requests that change users and roles. */
export type AuthChange =
  | { readonly kind: 'auth-enable' | 'auth-disable' }
  | { readonly kind: 'user-add'; readonly request: Message<'AuthUserAddRequest'> }
  | { readonly kind: 'user-delete' | 'role-add'; readonly request: Message<'AuthNameRequest'> }
  | { readonly kind: 'user-change-password'; readonly request: Message<'AuthenticateRequest'> }
  | { readonly kind: 'user-grant-role'; readonly request: Message<'AuthUserGrantRoleRequest'> }
  | { readonly kind: 'user-revoke-role'; readonly request: Message<'AuthUserRevokeRoleRequest'> }
  | { readonly kind: 'role-delete'; readonly request: Message<'AuthRoleRequest'> }
  | {
      readonly kind: 'role-grant-permission'
      readonly request: Message<'AuthRoleGrantPermissionRequest'>
    }
  | {
      readonly kind: 'role-revoke-permission'
      readonly request: Message<'AuthRoleRevokePermissionRequest'>
    }

/** Returns a copy of a map with one entry replaced, or removed if `value` is undefined. */
function withEntry<V>(map: ReadonlyMap<string, V>, key: string, value?: V): ReadonlyMap<string, V> {
  const copy = new Map(map)
  if (value === undefined) copy.delete(key)
  else copy.set(key, value)
  return copy
}

const withUser = (auth: AuthModel, name: string, user?: User): AuthModel => ({
  ...auth,
  users: withEntry(auth.users, name, user),
})

const withRole = (
  auth: AuthModel,
  name: string,
  permissions?: readonly Message<'Permission'>[],
): AuthModel => ({ ...auth, roles: withEntry(auth.roles, name, permissions) })

const withoutRole = (user: User, role: string): User => ({
  ...user,
  roles: user.roles.filter((other) => other !== role),
})

/**
 * @param refusesEmptyPassword If true, a user whose password is changed to the empty string can no
 *   longer log in.
 */
export function changeAuth(
  auth: AuthModel,
  change: AuthChange,
  refusesEmptyPassword = false,
): AuthModel | RpcErrorName {
  switch (change.kind) {
    case 'auth-enable':
      if (!auth.users.has(ROOT)) return 'root-user-missing'
      return isAdmin(auth, ROOT) ? { ...auth, isEnabled: true } : 'root-role-missing'
    case 'auth-disable':
      return { ...auth, isEnabled: false }
    case 'user-add': {
      const { name, password, options } = change.request
      if (name === '') return 'user-name-empty'
      if (auth.users.has(name)) return 'user-exists'
      const hasNoPassword = options?.noPassword === true
      return withUser(auth, name, {
        password: hasNoPassword ? null : password,
        hasNoPassword,
        roles: [],
      })
    }
    case 'user-delete': {
      const { name } = change.request
      if (auth.isEnabled && name === ROOT) return 'invalid-auth-management'
      return auth.users.has(name) ? withUser(auth, name) : 'user-not-found'
    }
    case 'user-change-password': {
      const { name, password } = change.request
      const user = auth.users.get(name)
      if (user === undefined) return 'user-not-found'
      // Undocumented: a user who was added without a password never gets one.
      const isUsable = !user.hasNoPassword && !(refusesEmptyPassword && password === '')
      return withUser(auth, name, { ...user, password: isUsable ? password : null })
    }
    case 'user-grant-role':
      return grantRole(auth, change.request)
    case 'user-revoke-role':
      return revokeRole(auth, change.request)
    case 'role-add': {
      const { name } = change.request
      if (name === '') return 'role-name-empty'
      return auth.roles.has(name) ? 'role-exists' : withRole(auth, name, [])
    }
    case 'role-delete':
      return deleteRole(auth, change.request.role)
    case 'role-grant-permission':
      return grantPermission(auth, change.request)
    case 'role-revoke-permission':
      return revokePermission(auth, change.request)
  }
}

function grantRole(
  auth: AuthModel,
  { user: name, role }: Message<'AuthUserGrantRoleRequest'>,
): AuthModel | RpcErrorName {
  const user = auth.users.get(name)
  if (user === undefined) return 'user-not-found'
  if (role !== ROOT && !auth.roles.has(role)) return 'role-not-found'
  return withUser(auth, name, { ...user, roles: [...new Set([...user.roles, role])].sort() })
}

function revokeRole(
  auth: AuthModel,
  { name, role }: Message<'AuthUserRevokeRoleRequest'>,
): AuthModel | RpcErrorName {
  if (auth.isEnabled && name === ROOT && role === ROOT) return 'invalid-auth-management'
  const user = auth.users.get(name)
  if (user === undefined) return 'user-not-found'
  if (!user.roles.includes(role)) return 'role-not-granted'
  return withUser(auth, name, withoutRole(user, role))
}

function deleteRole(auth: AuthModel, role: string): AuthModel | RpcErrorName {
  if (auth.isEnabled && role === ROOT) return 'invalid-auth-management'
  if (!auth.roles.has(role)) return 'role-not-found'
  const users = new Map([...auth.users].map(([name, user]) => [name, withoutRole(user, role)]))
  return withRole({ ...auth, users }, role)
}

function grantPermission(
  auth: AuthModel,
  { name, perm }: Message<'AuthRoleGrantPermissionRequest'>,
): AuthModel | RpcErrorName {
  const granted = auth.roles.get(name)
  if (granted === undefined) return 'role-not-found'
  if (perm === undefined) return 'permission-not-granted'
  // Undocumented: only the first permission with the same key is replaced.
  const first = granted.find(({ key }) => key === perm.key)
  if (first?.rangeEnd === perm.rangeEnd) {
    return withRole(auth, name, granted.with(granted.indexOf(first), perm))
  }
  const at = granted.filter(({ key }) => key <= perm.key).length
  return withRole(auth, name, granted.toSpliced(at, 0, perm))
}

function revokePermission(
  auth: AuthModel,
  { role, key, rangeEnd }: Message<'AuthRoleRevokePermissionRequest'>,
): AuthModel | RpcErrorName {
  const granted = auth.roles.get(role)
  if (granted === undefined) return 'role-not-found'
  const kept = granted.filter((other) => other.key !== key || other.rangeEnd !== rangeEnd)
  return kept.length < granted.length ? withRole(auth, role, kept) : 'permission-not-granted'
}

export const isAdmin = ({ users }: AuthModel, name: string): boolean =>
  users.get(name)?.roles.includes(ROOT) === true

export function acceptsPassword(auth: AuthModel, login: Message<'AuthenticateRequest'>): boolean {
  // bcrypt reads only the first 72 bytes.
  const password = auth.users.get(login.name)?.password?.slice(0, 72)
  return auth.isEnabled && password === login.password.slice(0, 72)
}

/** A read or write of a key range. */
export interface Access {
  readonly isWrite: boolean
  readonly range: KeyRange
}

const [READ, WRITE, READWRITE] = [0, 1, 2]

export const ALL_ACCESS = { permType: READWRITE, key: '', rangeEnd: '\0' }

/** Whether the user's roles together grant the access to every key of its range. */
export function mayAccess(auth: AuthModel, name: string, { isWrite, range }: Access): boolean {
  const granted = (auth.users.get(name)?.roles ?? [])
    .flatMap((role) => auth.roles.get(role) ?? [])
    .filter(({ permType }) => permType === READWRITE || permType === (isWrite ? WRITE : READ))
  // A gap in the permissions can begin only at the start of the requested range, or where one
  // permission ends. Checking those keys is therefore enough.
  const ends = granted.map(({ key, rangeEnd }) => (rangeEnd === '' ? `${key}\0` : rangeEnd))
  return [range.key, ...ends.filter((end) => containsKey(range, end))].every((key) =>
    granted.some((permission) => containsKey(permission, key)),
  )
}
