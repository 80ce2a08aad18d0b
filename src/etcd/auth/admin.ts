import { type AuthRefusal, type Permission, ROOT, type Users } from './store.ts'

// Changes of users and roles. Each gives why it is refused, or undefined when it is done.
// Source: etcd v3.4.23, auth/store.go, the functions of the same names.

/** Begins to ask who somebody is. */
export function enableAuth(auth: Users): AuthRefusal | undefined {
  if (auth.isEnabled) return undefined
  const root = auth.users.get(ROOT)
  if (root === undefined) return 'root-user-missing'
  if (!root.roles.includes(ROOT)) return 'root-role-missing'
  auth.isEnabled = true
  return undefined
}

/** Ceases to ask. */
export function disableAuth(auth: Users): undefined {
  if (!auth.isEnabled) return
  auth.isEnabled = false
  auth.revision += 1
}

/** `password`: null for a user who can have none. */
export function addUser(
  auth: Users,
  name: string,
  password: string | null,
): AuthRefusal | undefined {
  if (name === '') return 'user-name-empty'
  if (auth.users.has(name)) return 'user-exists'
  return keepUser(auth, name, { password, roles: [] })
}

function keepUser(
  auth: Users,
  name: string,
  user: { readonly password: string | null; readonly roles: readonly string[] },
): undefined {
  auth.users.set(name, user)
  auth.revision += 1
}

/** Who is `root` stays while authentication is on. */
export function deleteUser(auth: Users, name: string): AuthRefusal | undefined {
  if (auth.isEnabled && name === ROOT) return 'invalid-auth-management'
  if (!auth.users.delete(name)) return 'user-not-found'
  auth.revision += 1
  return undefined
}

/** The password is another from now on. */
export function changePassword(
  auth: Users,
  name: string,
  password: string,
): AuthRefusal | undefined {
  const user = auth.users.get(name)
  return user === undefined ? 'user-not-found' : keepUser(auth, name, { ...user, password })
}

/** Granting what a user has is no mistake, and changes nothing. */
export function grantRole(auth: Users, name: string, role: string): AuthRefusal | undefined {
  const user = auth.users.get(name)
  if (user === undefined) return 'user-not-found'
  if (role !== ROOT && !auth.roles.has(role)) return 'role-not-found'
  if (user.roles.includes(role)) return undefined
  return keepUser(auth, name, { ...user, roles: [...user.roles, role].sort() })
}

/** Takes a role from a user; `root` keeps its own while authentication is on. */
export function revokeRole(auth: Users, name: string, role: string): AuthRefusal | undefined {
  if (auth.isEnabled && name === ROOT && role === ROOT) return 'invalid-auth-management'
  const user = auth.users.get(name)
  if (user === undefined) return 'user-not-found'
  if (!user.roles.includes(role)) return 'role-not-granted'
  const roles = user.roles.filter((other) => other !== role)
  return keepUser(auth, name, { ...user, roles })
}

/** A role that may do nothing yet. */
export function addRole(auth: Users, name: string): AuthRefusal | undefined {
  if (name === '') return 'role-name-empty'
  if (auth.roles.has(name)) return 'role-exists'
  return keepRole(auth, name, [])
}

function keepRole(auth: Users, name: string, permissions: readonly Permission[]): undefined {
  auth.roles.set(name, permissions)
  auth.revision += 1
}

/** Takes the role from all who have it, too. */
export function deleteRole(auth: Users, name: string): AuthRefusal | undefined {
  if (auth.isEnabled && name === ROOT) return 'invalid-auth-management'
  if (!auth.roles.delete(name)) return 'role-not-found'
  for (const [owner, user] of auth.users) {
    if (!user.roles.includes(name)) continue
    auth.users.set(owner, { ...user, roles: user.roles.filter((role) => role !== name) })
  }
  auth.revision += 1
  return undefined
}

/**
 * Of permissions with one beginning only the first is looked at: an equal range takes the new kind, any other
 * is added.
 */
export function grantPermission(
  auth: Users,
  role: string,
  given: Permission,
): AuthRefusal | undefined {
  const permissions = auth.roles.get(role)
  if (permissions === undefined) return 'role-not-found'
  const place = permissions.findIndex(({ key }) => key >= given.key)
  const known = permissions[place]
  if (known !== undefined && known.key === given.key && known.rangeEnd === given.rangeEnd) {
    return keepRole(auth, role, permissions.with(place, given))
  }
  const all = [...permissions, given]
  return keepRole(
    auth,
    role,
    all.sort((one, other) => (one.key < other.key ? -1 : one.key > other.key ? 1 : 0)),
  )
}

/** Takes back what was granted for exactly this range. */
export function revokePermission(
  auth: Users,
  role: string,
  { key, rangeEnd }: Pick<Permission, 'key' | 'rangeEnd'>,
): AuthRefusal | undefined {
  const permissions = auth.roles.get(role)
  if (permissions === undefined) return 'role-not-found'
  const left = permissions.filter((one) => one.key !== key || one.rangeEnd !== rangeEnd)
  return left.length === permissions.length ? 'permission-not-granted' : keepRole(auth, role, left)
}
