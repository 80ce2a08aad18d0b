import { type AuthRefusal, isRoot, PERMISSION, type Permission, type Users } from './store.ts'

/** Who asks: nobody has the empty name and revision 0. */
export interface Asker {
  readonly user: string
  /** Revision of the users when the request came. */
  readonly revision: number
}

/** Somebody who has not said who it is. */
export const NOBODY: Asker = { user: '', revision: 0 }

/** What is asked for. */
export interface Access {
  readonly kind: 'read' | 'write'
  readonly key: string
  readonly rangeEnd: string
}

/**
 * Why somebody may not read or write keys; undefined when all is well, as it is without authentication.
 *
 * Source: etcd v3.4.23, auth/store.go, isOpPermitted.
 */
export function refuseAccess(auth: Users, asker: Asker, access: Access): AuthRefusal | undefined {
  if (!auth.isEnabled) return undefined
  if (asker.revision === 0) return 'user-name-empty'
  if (asker.revision < auth.revision) return 'old-auth-revision'
  const user = auth.users.get(asker.user)
  if (user === undefined) return 'permission-denied'
  if (isRoot(auth, asker.user)) return undefined
  const granted = user.roles.flatMap((role) => auth.roles.get(role) ?? [])
  const other = access.kind === 'read' ? PERMISSION.WRITE : PERMISSION.READ
  const useful = granted.filter(({ permType }) => permType !== other)
  return isCovered(useful, access) ? undefined : 'permission-denied'
}

/** Why somebody may not do what only `root` may. Source: auth/store.go, IsAdminPermitted. */
export function refuseAdministration(auth: Users, { user }: Asker): AuthRefusal | undefined {
  if (!auth.isEnabled) return undefined
  if (user === '') return 'user-name-empty'
  return isRoot(auth, user) ? undefined : 'permission-denied'
}

/** From a key up to another, that one excluded; null: without end. */
interface Interval {
  readonly from: string
  readonly to: string | null
}

function intervalOf({ key, rangeEnd }: Pick<Permission, 'key' | 'rangeEnd'>): Interval {
  if (rangeEnd === '') return { from: key, to: `${key}\0` }
  return { from: key, to: rangeEnd === '\0' ? null : rangeEnd }
}

/** Whether ranges that touch each other hold all of another. Source: auth/range_perm_cache.go. */
function isCovered(granted: readonly Permission[], access: Access): boolean {
  const wanted = intervalOf(access)
  const intervals = granted
    .map(intervalOf)
    .sort((one, other) => (one.from < other.from ? -1 : one.from > other.from ? 1 : 0))
  // Everything before this key is granted.
  let covered = wanted.from
  for (const { from, to } of intervals) {
    if (from > covered) break
    if (to === null) return true
    if (to > covered) covered = to
  }
  return wanted.to !== null && covered >= wanted.to && covered > wanted.from
}
