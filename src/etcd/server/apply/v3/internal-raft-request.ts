import type { Message, MessageName } from '../../../api/schema.ts'
import type { AuthInfo } from '../../../auth/permission.ts'

/** The request type of each v3 operation that goes through the Raft log. */
export interface V3OperationRequests {
  readonly put: Message<'PutRequest'>
  readonly 'delete-range': Message<'DeleteRangeRequest'>
  readonly txn: Message<'TxnRequest'>
  readonly compaction: Message<'CompactionRequest'>
  readonly 'lease-grant': Message<'LeaseGrantRequest'>
  readonly 'lease-revoke': Message<'LeaseRequest'>
  /** The remaining TTLs of leases, as recorded by the leader. */
  readonly 'lease-checkpoint': Message<'LeaseCheckpointRequest'>
  readonly alarm: Message<'AlarmRequest'>
  /** `prefix` is the token's 16 random letters. */
  readonly authenticate: Message<'AuthenticateRequest'> & { readonly prefix: string }
  readonly 'auth-enable': Message<'EmptyRequest'>
  readonly 'auth-disable': Message<'EmptyRequest'>
  readonly 'auth-status': Message<'EmptyRequest'>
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

export type V3OperationKind = keyof V3OperationRequests

/**
 * The `InternalRaftRequest` field and the protobuf message of each operation.
 * Source: etcd v3.4.23, etcdserver/etcdserverpb/raft_internal.proto.
 */
export const RAFT_REQUEST_FIELDS: {
  readonly [K in V3OperationKind]: readonly [field: string, message: MessageName]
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
  'auth-status': ['auth_status', 'EmptyRequest'],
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

/** A v3 operation, discriminated by `kind`. */
export type V3Operation<K extends V3OperationKind = V3OperationKind> = {
  [Kind in K]: { readonly kind: Kind; readonly request: V3OperationRequests[Kind] }
}[K]

/** A v3 request as stored in the Raft log. */
export interface InternalRaftRequest {
  /** Unique within the cluster. The proposer uses it to match the result to the pending request. */
  readonly id: string
  readonly authInfo: AuthInfo
  readonly operation: V3Operation
}

const V3_PAYLOAD_PREFIX = '{"v3":'

/**
 * Encodes a v3 request as an entry payload.
 * Source: etcd v3.4.23, etcdserver/etcdserverpb/raft_internal.proto, InternalRaftRequest.
 */
export function encodeOperation({ id, authInfo, operation }: InternalRaftRequest): string {
  const { kind: v3, request } = operation
  const { user, revision } = authInfo
  return JSON.stringify(revision === 0 ? { v3, id, request } : { v3, id, user, revision, request })
}

/** Whether an entry payload is a v3 request. */
export function isV3Payload(data: string): boolean {
  return data.startsWith(V3_PAYLOAD_PREFIX)
}

export function decodeOperation(data: string): InternalRaftRequest {
  const { v3: kind, id, user = '', revision = 0, request } = JSON.parse(data)
  return { id, authInfo: { user, revision }, operation: { kind, request } }
}
