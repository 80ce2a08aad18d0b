import {
  type Access,
  type Asker,
  refuseAccess,
  refuseAdministration,
} from '../../../auth/permission.ts'
import type { AuthRefusal, Users } from '../../../auth/store.ts'
import type { KeyRange } from '../../../mvcc/key-range.ts'
import type { RequestOp, TxnRequest } from '../../../mvcc/request.ts'
import type { Backend } from './backend.ts'
import type { Operation, OperationKind } from './internal-raft-request.ts'

/** Only `root` may do these. Source: etcd v3.4.23, etcdserver/apply_auth.go, needAdminPermission. */
const ADMINISTRATION: ReadonlySet<OperationKind> = new Set([
  ...(['auth-enable', 'auth-disable', 'user-add', 'user-delete', 'user-change-password'] as const),
  ...(['user-grant-role', 'user-revoke-role', 'role-add', 'role-grant-permission'] as const),
  ...(['role-revoke-permission', 'role-delete', 'user-list', 'role-list'] as const),
])

type Backed = Pick<Backend, 'users' | 'leases'>

/**
 * Why somebody may not do something when it is applied; undefined when all is well.
 *
 * Source: etcd v3.4.23, etcdserver/apply_auth.go, authApplierV3.
 */
export function refuseOperation(
  backend: Backed,
  asker: Asker,
  operation: Operation,
): AuthRefusal | undefined {
  const { users } = backend
  if (!users.isEnabled) return undefined
  if (ADMINISTRATION.has(operation.kind)) return refuseAdministration(users, asker)
  switch (operation.kind) {
    case 'put': {
      const { key, lease, prevKv } = operation.request
      return (
        refuseAccess(users, asker, write({ key, rangeEnd: '' })) ??
        refuseLease(backend, asker, lease) ??
        (prevKv ? refuseAccess(users, asker, read({ key, rangeEnd: '' })) : undefined)
      )
    }
    case 'delete-range': {
      const { request } = operation
      const refusal = refuseAccess(users, asker, write(request))
      return refusal ?? (request.prevKv ? refuseAccess(users, asker, read(request)) : undefined)
    }
    case 'txn':
      return refuseTransaction(users, asker, operation.request)
    case 'lease-revoke':
      return refuseLease(backend, asker, operation.request.id)
    case 'user-get': {
      // Whoever has no name may ask for the user without one, who is not there.
      const isOwn = operation.request.name === asker.user
      return isOwn ? undefined : refuseAdministration(users, asker)
    }
    case 'role-get': {
      const isOwn = users.users.get(asker.user)?.roles.includes(operation.request.role)
      return isOwn === true ? undefined : refuseAdministration(users, asker)
    }
    default:
      return undefined
  }
}

const read = ({ key, rangeEnd }: KeyRange): Access => ({ kind: 'read', key, rangeEnd })
const write = ({ key, rangeEnd }: KeyRange): Access => ({ kind: 'write', key, rangeEnd })

/** A lease that holds a key which one may not write can neither be used nor revoked. */
function refuseLease({ users, leases }: Backed, asker: Asker, id: string): AuthRefusal | undefined {
  for (const key of leases.byId.get(id)?.keys ?? []) {
    const refusal = refuseAccess(users, asker, write({ key, rangeEnd: '' }))
    if (refusal !== undefined) return refusal
  }
  return undefined
}

/** Both branches count. Nested transactions are not looked at. Source: checkTxnAuth. */
export function refuseTransaction(
  users: Users,
  asker: Asker,
  { compare, success, failure }: TxnRequest,
): AuthRefusal | undefined {
  for (const range of compare) {
    const refusal = refuseAccess(users, asker, read(range))
    if (refusal !== undefined) return refusal
  }
  for (const does of [...success, ...failure]) {
    for (const access of accessesOf(does)) {
      const refusal = refuseAccess(users, asker, access)
      if (refusal !== undefined) return refusal
    }
  }
  return undefined
}

function accessesOf({ requestRange, requestPut, requestDeleteRange }: RequestOp): Access[] {
  if (requestRange !== undefined) return [read(requestRange)]
  if (requestPut !== undefined) return [write({ key: requestPut.key, rangeEnd: '' })]
  if (requestDeleteRange === undefined) return []
  const deleted = write(requestDeleteRange)
  return requestDeleteRange.prevKv ? [read(requestDeleteRange), deleted] : [deleted]
}
