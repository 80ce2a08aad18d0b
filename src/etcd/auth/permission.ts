import { compareStrings } from '../../base/sorted.ts'
import {
  type AuthError,
  type AuthStore,
  hasRootRole,
  PERMISSION,
  type Permission,
} from './store.ts'

/** The identity behind a request. */
export interface AuthInfo {
  readonly user: string
  /** Revision of the auth store when the request arrived. */
  readonly revision: number
}

/** The identity of an unauthenticated request. */
export const ANONYMOUS: AuthInfo = { user: '', revision: 0 }

/** A read or write of a key range. */
export interface Access {
  readonly kind: 'read' | 'write'
  readonly key: string
  readonly rangeEnd: string
}

/**
 * Returns an error if the user may not access the range. Always passes when authentication is
 * disabled.
 *
 * Source: etcd v3.4.23, auth/store.go, isOpPermitted.
 */
export function checkKeyPermission(
  auth: AuthStore,
  authInfo: AuthInfo,
  access: Access,
): AuthError | undefined {
  if (!auth.isEnabled) return undefined
  if (authInfo.revision === 0) return 'user-name-empty'
  if (authInfo.revision < auth.revision) return 'old-auth-revision'
  if (hasRootRole(auth, authInfo.user)) return undefined
  const granted = auth.granted.get(authInfo.user) ?? []
  const type = access.kind === 'read' ? PERMISSION.READ : PERMISSION.WRITE
  const applicable = granted.filter(
    ({ permType }) => permType === type || permType === PERMISSION.READWRITE,
  )
  return isCovered(applicable, access) ? undefined : 'permission-denied'
}

/**
 * Returns an error if authentication is enabled and the user lacks the `root` role.
 *
 * Source: auth/store.go, IsAdminPermitted.
 */
export function checkAdminPermission(auth: AuthStore, { user }: AuthInfo): AuthError | undefined {
  if (!auth.isEnabled) return undefined
  if (user === '') return 'user-name-empty'
  return hasRootRole(auth, user) ? undefined : 'permission-denied'
}

/** The half-open key interval [from, to). A null `to` is unbounded. */
interface Interval {
  readonly from: string
  readonly to: string | null
}

function toInterval({ key, rangeEnd }: Pick<Permission, 'key' | 'rangeEnd'>): Interval {
  if (rangeEnd === '') return { from: key, to: `${key}\0` }
  return { from: key, to: rangeEnd === '\0' ? null : rangeEnd }
}

/**
 * Returns true if the union of the granted ranges contains the accessed range.
 *
 * Source: auth/range_perm_cache.go.
 */
function isCovered(granted: readonly Permission[], access: Access): boolean {
  const requested = toInterval(access)
  const intervals = granted.map(toInterval).sort((a, b) => compareStrings(a.from, b.from))
  // All requested keys below this one are covered.
  let covered = requested.from
  for (const { from, to } of intervals) {
    if (from > covered) break
    if (to === null) return true
    if (to > covered) covered = to
  }
  return requested.to !== null && covered >= requested.to && covered > requested.from
}
