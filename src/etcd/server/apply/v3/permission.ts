import {
  type Access,
  type AuthInfo,
  checkAdminPermission,
  checkKeyPermission,
} from '../../../auth/permission.ts'
import type { AuthError } from '../../../auth/store.ts'
import type { KeyRange } from '../../../mvcc/key-range.ts'
import type { RequestOp, TxnRequest } from '../../../mvcc/request.ts'
import type { ServerProfile } from '../../profile.ts'
import type { Backend } from './backend.ts'
import type { V3Operation, V3OperationKind } from './internal-raft-request.ts'

/**
 * Operations that require the root role. Source: etcd v3.4.23, etcdserver/apply_auth.go,
 * needAdminPermission.
 */
const ADMIN_OPERATIONS: ReadonlySet<V3OperationKind> = new Set([
  'auth-enable',
  'auth-disable',
  'user-add',
  'user-delete',
  'user-change-password',
  'user-grant-role',
  'user-revoke-role',
  'role-add',
  'role-grant-permission',
  'role-revoke-permission',
  'role-delete',
  'user-list',
  'role-list',
])

type AuthState = Pick<Backend, 'users' | 'leases'>

/**
 * Checks at apply time that the user may perform the operation. Returns the error, if any.
 * Source: etcd v3.4.23, etcdserver/apply_auth.go, authApplierV3.
 */
export function checkOperationPermission(
  backend: AuthState,
  authInfo: AuthInfo,
  operation: V3Operation,
  profile: ServerProfile,
): AuthError | undefined {
  const { users } = backend
  if (!users.isEnabled) return undefined
  if (ADMIN_OPERATIONS.has(operation.kind)) return checkAdminPermission(users, authInfo)
  switch (operation.kind) {
    case 'put': {
      const { key, lease, prevKv } = operation.request
      return (
        checkKeyPermission(users, authInfo, write({ key, rangeEnd: '' })) ??
        checkLeasePermission(backend, authInfo, lease) ??
        (prevKv ? checkKeyPermission(users, authInfo, read({ key, rangeEnd: '' })) : undefined)
      )
    }
    case 'delete-range': {
      const { request } = operation
      const error = checkKeyPermission(users, authInfo, write(request))
      return (
        error ?? (request.prevKv ? checkKeyPermission(users, authInfo, read(request)) : undefined)
      )
    }
    case 'txn':
      return checkTxnPermission(backend, authInfo, operation.request, profile)
    case 'lease-revoke':
      return checkLeasePermission(backend, authInfo, operation.request.id)
    case 'auth-status':
      return profile.authStatusNeedsRoot ? checkAdminPermission(users, authInfo) : undefined
    case 'user-get': {
      // An anonymous caller passes this check for the empty user name, and then gets "user not
      // found".
      const isOwn = operation.request.name === authInfo.user
      return isOwn ? undefined : checkAdminPermission(users, authInfo)
    }
    case 'role-get': {
      const isOwn = users.users.get(authInfo.user)?.roles.includes(operation.request.role)
      return isOwn === true ? undefined : checkAdminPermission(users, authInfo)
    }
    default:
      return undefined
  }
}

const read = ({ key, rangeEnd }: KeyRange): Access => ({ kind: 'read', key, rangeEnd })
const write = ({ key, rangeEnd }: KeyRange): Access => ({ kind: 'write', key, rangeEnd })

/** Using or revoking a lease requires write permission on all keys attached to it. */
export function checkLeasePermission(
  { users, leases }: AuthState,
  authInfo: AuthInfo,
  id: string,
  kind: Access['kind'] = 'write',
): AuthError | undefined {
  for (const key of leases.byId.get(id)?.keys ?? []) {
    const error = checkKeyPermission(users, authInfo, { kind, key, rangeEnd: '' })
    if (error !== undefined) return error
  }
  return undefined
}

/**
 * Checks the compares and both branches of a txn. Unless the profile has `hasStrictAuth`, nested
 * txns and the lease and previous value of a put are not checked. Source: checkTxnAuth.
 */
export function checkTxnPermission(
  backend: AuthState,
  authInfo: AuthInfo,
  { compare, success, failure }: TxnRequest,
  profile: ServerProfile,
): AuthError | undefined {
  const { users } = backend
  for (const range of compare) {
    const error = checkKeyPermission(users, authInfo, read(range))
    if (error !== undefined) return error
  }
  for (const action of [...success, ...failure]) {
    const error = checkRequestOp(backend, authInfo, action, profile)
    if (error !== undefined) return error
  }
  return undefined
}

function checkRequestOp(
  backend: AuthState,
  authInfo: AuthInfo,
  op: RequestOp,
  profile: ServerProfile,
): AuthError | undefined {
  if (profile.hasStrictAuth && op.requestTxn !== undefined) {
    return checkTxnPermission(backend, authInfo, op.requestTxn, profile)
  }
  if (profile.hasStrictAuth && op.requestPut !== undefined) {
    return checkOperationPermission(
      backend,
      authInfo,
      { kind: 'put', request: op.requestPut },
      profile,
    )
  }
  return accessesOf(op)
    .map((access) => checkKeyPermission(backend.users, authInfo, access))
    .find((error) => error !== undefined)
}

function accessesOf({ requestRange, requestPut, requestDeleteRange }: RequestOp): Access[] {
  if (requestRange !== undefined) return [read(requestRange)]
  if (requestPut !== undefined) return [write({ key: requestPut.key, rangeEnd: '' })]
  if (requestDeleteRange === undefined) return []
  const deleted = write(requestDeleteRange)
  return requestDeleteRange.prevKv ? [read(requestDeleteRange), deleted] : [deleted]
}
