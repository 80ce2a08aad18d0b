// The locks that each kind of request needs. A request waits for them without a timeout.
//
// Source: etcd v3.4.23 to v3.7.1, etcdserver/api/v3rpc, etcdhttp and rafthttp; measured on all four.

import type { MethodName } from '../../api/methods.ts'
import type { V3Operation } from '../apply/v3/internal-raft-request.ts'
import { quotaCost } from '../apply/v3/quota.ts'
import { profileOf } from '../profile.ts'
import { isLocked } from '../raft/locks.ts'
import type { RequestContext } from '../raft/pending-requests.ts'
import type { Lock } from '../raft/state.ts'
import type { ApiMember } from './state.ts'

const NEEDS_MEMBER_LIST = /^\/(raft(?!\/probing)|members|version|v2\/(members|machines))/

/** Returns the lock for which an HTTP request has to wait before it is routed, if there is one. */
export function findLockOfRequest(server: ApiMember, path: string): Lock | undefined {
  if (isLocked(server, 'member-list') && NEEDS_MEMBER_LIST.test(path)) return 'member-list'
  if (!isLocked(server, 'database')) return undefined
  const hasStorageVersion = profileOf(server.config).minStorageVersion !== null
  const readsDatabase =
    path.startsWith('/members/hashkv') || (hasStorageVersion && path.startsWith('/version'))
  return readsDatabase ? 'database' : undefined
}

/** The calls that begin by reading the database, if only for the revision in their response header. */
const READS_ON_ARRIVAL: ReadonlySet<MethodName> = new Set<MethodName>([
  'etcdserverpb.Watch/Watch',
  'etcdserverpb.Lease/LeaseLeases',
  'etcdserverpb.Maintenance/Status',
  'etcdserverpb.Maintenance/Hash',
  'etcdserverpb.Maintenance/HashKV',
  'etcdserverpb.Maintenance/Snapshot',
])

/** The calls that read the caller's roles from the database if authentication is enabled. */
const CHECKS_ROLES = /\/Member(Add|Remove|Update|Promote)$/

/** Returns the lock for which a v3 request has to wait before it is handled, if there is one. */
export function findLockOfCall(
  server: ApiMember,
  method: MethodName,
  message: object,
): Lock | undefined {
  // The interceptor of every call looks up whether this member is a learner.
  if (isLocked(server, 'member-list')) return 'member-list'
  if (isLocked(server, 'auth') && identifiesCaller(server, method)) return 'auth'
  if (!isLocked(server, 'database')) return undefined
  if (isLocked(server, 'quota') && checksQuota(server, method, message)) return 'quota'
  const checksRoles = server.backend.users.isEnabled && CHECKS_ROLES.test(method)
  return checksRoles || READS_ON_ARRIVAL.has(method) ? 'database' : undefined
}

const identifiesCaller = ({ config }: ApiMember, method: MethodName): boolean =>
  profileOf(config).callsTakeAuthLock && method !== 'etcdserverpb.Cluster/MemberList'

function checksQuota({ config }: ApiMember, method: MethodName, message: object): boolean {
  if (method !== 'etcdserverpb.KV/Txn')
    return method === 'etcdserverpb.KV/Put' || method === 'etcdserverpb.Lease/LeaseGrant'
  // The cast is safe because the method determines the type of its message.
  return quotaCost({ kind: 'txn', request: message } as V3Operation, profileOf(config)) > 0
}

/** Returns true if a read goes on to the database once it is `readable`. Members are in memory. */
export function readsDatabase(context: RequestContext): boolean {
  if (context.kind === 'probe') return context.checks.some((name) => name.endsWith('_read'))
  if (context.kind !== 'v3') return context.kind === 'health'
  return context.task.kind !== 'list-members' && context.task.kind !== 'check-downgrade'
}
