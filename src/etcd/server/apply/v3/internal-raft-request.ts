import type { Message, MessageName } from '../../../api/schema.ts'
import type { Asker } from '../../../auth/permission.ts'

/** What a request of version 3 asks of all members, by its name in the log. */
export interface Operations {
  readonly put: Message<'PutRequest'>
  readonly 'delete-range': Message<'DeleteRangeRequest'>
  readonly txn: Message<'TxnRequest'>
  readonly compaction: Message<'CompactionRequest'>
  readonly 'lease-grant': Message<'LeaseGrantRequest'>
  readonly 'lease-revoke': Message<'LeaseRequest'>
  /** What the leader knows of the time that leases have left. */
  readonly 'lease-checkpoint': Message<'LeaseCheckpointRequest'>
  readonly alarm: Message<'AlarmRequest'>
  /** `prefix`: the sixteen letters that the token begins with. */
  readonly authenticate: Message<'AuthenticateRequest'> & { readonly prefix: string }
  readonly 'auth-enable': Message<'EmptyRequest'>
  readonly 'auth-disable': Message<'EmptyRequest'>
  readonly 'user-add': Message<'AuthUserAddRequest'>
  readonly 'user-get': Message<'AuthNameRequest'>
  readonly 'user-list': Message<'EmptyRequest'>
  readonly 'user-delete': Message<'AuthNameRequest'>
  readonly 'user-change-password': Message<'AuthenticateRequest'>
  readonly 'user-grant-role': Message<'AuthUserGrantRoleRequest'>
  readonly 'user-revoke-role': Message<'AuthUserRevokeRoleRequest'>
  readonly 'role-add': Message<'AuthNameRequest'>
  readonly 'role-get': Message<'AuthRoleRequest'>
  readonly 'role-list': Message<'EmptyRequest'>
  readonly 'role-delete': Message<'AuthRoleRequest'>
  readonly 'role-grant-permission': Message<'AuthRoleGrantPermissionRequest'>
  readonly 'role-revoke-permission': Message<'AuthRoleRevokePermissionRequest'>
}

/** Names of operations. */
export type OperationKind = keyof Operations

/**
 * The field of the log that holds a request, and the message it is on the wire.
 *
 * Source: etcd v3.4.23, etcdserver/etcdserverpb/raft_internal.proto.
 */
export const LOG_FIELDS: {
  readonly [K in OperationKind]: readonly [field: string, message: MessageName]
} = {
  put: ['put', 'PutRequest'],
  'delete-range': ['delete_range', 'DeleteRangeRequest'],
  txn: ['txn', 'TxnRequest'],
  compaction: ['compaction', 'CompactionRequest'],
  'lease-grant': ['lease_grant', 'LeaseGrantRequest'],
  'lease-revoke': ['lease_revoke', 'LeaseRequest'],
  'lease-checkpoint': ['lease_checkpoint', 'LeaseCheckpointRequest'],
  alarm: ['alarm', 'AlarmRequest'],
  authenticate: ['authenticate', 'AuthenticateRequest'],
  'auth-enable': ['auth_enable', 'EmptyRequest'],
  'auth-disable': ['auth_disable', 'EmptyRequest'],
  'user-add': ['auth_user_add', 'AuthUserAddRequest'],
  'user-get': ['auth_user_get', 'AuthNameRequest'],
  'user-list': ['auth_user_list', 'EmptyRequest'],
  'user-delete': ['auth_user_delete', 'AuthNameRequest'],
  'user-change-password': ['auth_user_change_password', 'AuthenticateRequest'],
  'user-grant-role': ['auth_user_grant_role', 'AuthUserGrantRoleRequest'],
  'user-revoke-role': ['auth_user_revoke_role', 'AuthUserRevokeRoleRequest'],
  'role-add': ['auth_role_add', 'AuthNameRequest'],
  'role-get': ['auth_role_get', 'AuthRoleRequest'],
  'role-list': ['auth_role_list', 'EmptyRequest'],
  'role-delete': ['auth_role_delete', 'AuthRoleRequest'],
  'role-grant-permission': ['auth_role_grant_permission', 'AuthRoleGrantPermissionRequest'],
  'role-revoke-permission': ['auth_role_revoke_permission', 'AuthRoleRevokePermissionRequest'],
}

/** One request; of one kind, or of any. */
export type Operation<K extends OperationKind = OperationKind> = {
  [Kind in K]: { readonly kind: Kind; readonly request: Operations[Kind] }
}[K]

/** A request of version 3 as it stands in the log. */
export interface LoggedOperation {
  /** Unique within the cluster; who waits for the outcome knows it. */
  readonly id: string
  readonly asker: Asker
  readonly operation: Operation
}

const START = '{"v3":'

/**
 * The request as the payload of an entry.
 *
 * Source: etcd v3.4.23, etcdserver/etcdserverpb/raft_internal.proto, InternalRaftRequest.
 */
export function encodeOperation({ id, asker, operation }: LoggedOperation): string {
  const { kind: v3, request } = operation
  const { user, revision } = asker
  return JSON.stringify(revision === 0 ? { v3, id, request } : { v3, id, user, revision, request })
}

/** Whether the payload of an entry is of version 3. */
export function isOperation(data: string): boolean {
  return data.startsWith(START)
}

/** Reads back what `encodeOperation` wrote. */
export function decodeOperation(data: string): LoggedOperation {
  const { v3: kind, id, user = '', revision = 0, request } = JSON.parse(data)
  return { id, asker: { user, revision }, operation: { kind, request } }
}
