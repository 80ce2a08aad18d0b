import type { MessageName } from './schema.ts'

/**
 * An RPC method: its request and response messages, whether the response is a stream, and its JSON
 * gateway paths without the `/v3` prefix.
 */
type Method = readonly [
  request: MessageName,
  response: MessageName,
  kind: 'call' | 'stream',
  ...paths: readonly string[],
]

/**
 * All v3 API methods, by full gRPC name.
 * Source: etcd v3.6.14, etcdserverpb/rpc.proto, v3lockpb/v3lock.proto,
 * v3electionpb/v3election.proto.
 */
export const METHODS = {
  'etcdserverpb.KV/Range': ['RangeRequest', 'RangeResponse', 'call', '/kv/range'],
  'etcdserverpb.KV/Put': ['PutRequest', 'PutResponse', 'call', '/kv/put'],
  'etcdserverpb.KV/DeleteRange': [
    'DeleteRangeRequest',
    'DeleteRangeResponse',
    'call',
    '/kv/deleterange',
  ],
  'etcdserverpb.KV/Txn': ['TxnRequest', 'TxnResponse', 'call', '/kv/txn'],
  'etcdserverpb.KV/Compact': ['CompactionRequest', 'HeaderResponse', 'call', '/kv/compaction'],
  'etcdserverpb.Watch/Watch': ['WatchRequest', 'WatchResponse', 'stream', '/watch'],
  'etcdserverpb.Lease/LeaseGrant': [
    'LeaseGrantRequest',
    'LeaseGrantResponse',
    'call',
    '/lease/grant',
  ],
  'etcdserverpb.Lease/LeaseRevoke': [
    'LeaseRequest',
    'HeaderResponse',
    'call',
    '/lease/revoke',
    '/kv/lease/revoke',
  ],
  'etcdserverpb.Lease/LeaseKeepAlive': [
    'LeaseRequest',
    'LeaseKeepAliveResponse',
    'stream',
    '/lease/keepalive',
  ],
  'etcdserverpb.Lease/LeaseTimeToLive': [
    'LeaseTimeToLiveRequest',
    'LeaseTimeToLiveResponse',
    'call',
    '/lease/timetolive',
    '/kv/lease/timetolive',
  ],
  'etcdserverpb.Lease/LeaseLeases': [
    'EmptyRequest',
    'LeaseLeasesResponse',
    'call',
    '/lease/leases',
    '/kv/lease/leases',
  ],
  'etcdserverpb.Cluster/MemberAdd': [
    'MemberAddRequest',
    'MemberAddResponse',
    'call',
    '/cluster/member/add',
  ],
  'etcdserverpb.Cluster/MemberRemove': [
    'MemberRequest',
    'MembersResponse',
    'call',
    '/cluster/member/remove',
  ],
  'etcdserverpb.Cluster/MemberUpdate': [
    'MemberUpdateRequest',
    'MembersResponse',
    'call',
    '/cluster/member/update',
  ],
  'etcdserverpb.Cluster/MemberList': [
    'MemberListRequest',
    'MembersResponse',
    'call',
    '/cluster/member/list',
  ],
  'etcdserverpb.Cluster/MemberPromote': [
    'MemberRequest',
    'MembersResponse',
    'call',
    '/cluster/member/promote',
  ],
  'etcdserverpb.Maintenance/Alarm': ['AlarmRequest', 'AlarmResponse', 'call', '/maintenance/alarm'],
  'etcdserverpb.Maintenance/Status': [
    'EmptyRequest',
    'StatusResponse',
    'call',
    '/maintenance/status',
  ],
  'etcdserverpb.Maintenance/Defragment': [
    'EmptyRequest',
    'HeaderResponse',
    'call',
    '/maintenance/defragment',
  ],
  'etcdserverpb.Maintenance/Hash': ['EmptyRequest', 'HashResponse', 'call', '/maintenance/hash'],
  'etcdserverpb.Maintenance/HashKV': [
    'HashKVRequest',
    'HashKVResponse',
    'call',
    '/maintenance/hashkv',
  ],
  'etcdserverpb.Maintenance/Snapshot': [
    'EmptyRequest',
    'SnapshotResponse',
    'stream',
    '/maintenance/snapshot',
  ],
  'etcdserverpb.Maintenance/MoveLeader': [
    'MoveLeaderRequest',
    'HeaderResponse',
    'call',
    '/maintenance/transfer-leadership',
  ],
  'etcdserverpb.Maintenance/Downgrade': [
    'DowngradeRequest',
    'DowngradeResponse',
    'call',
    '/maintenance/downgrade',
  ],
  'etcdserverpb.Auth/AuthStatus': ['EmptyRequest', 'AuthStatusResponse', 'call', '/auth/status'],
  'etcdserverpb.Auth/AuthEnable': ['EmptyRequest', 'HeaderResponse', 'call', '/auth/enable'],
  'etcdserverpb.Auth/AuthDisable': ['EmptyRequest', 'HeaderResponse', 'call', '/auth/disable'],
  'etcdserverpb.Auth/Authenticate': [
    'AuthenticateRequest',
    'AuthenticateResponse',
    'call',
    '/auth/authenticate',
  ],
  'etcdserverpb.Auth/UserAdd': ['AuthUserAddRequest', 'HeaderResponse', 'call', '/auth/user/add'],
  'etcdserverpb.Auth/UserGet': ['AuthNameRequest', 'AuthRolesResponse', 'call', '/auth/user/get'],
  'etcdserverpb.Auth/UserList': ['EmptyRequest', 'AuthUsersResponse', 'call', '/auth/user/list'],
  'etcdserverpb.Auth/UserDelete': [
    'AuthNameRequest',
    'HeaderResponse',
    'call',
    '/auth/user/delete',
  ],
  'etcdserverpb.Auth/UserChangePassword': [
    'AuthenticateRequest',
    'HeaderResponse',
    'call',
    '/auth/user/changepw',
  ],
  'etcdserverpb.Auth/UserGrantRole': [
    'AuthUserGrantRoleRequest',
    'HeaderResponse',
    'call',
    '/auth/user/grant',
  ],
  'etcdserverpb.Auth/UserRevokeRole': [
    'AuthUserRevokeRoleRequest',
    'HeaderResponse',
    'call',
    '/auth/user/revoke',
  ],
  'etcdserverpb.Auth/RoleAdd': ['AuthNameRequest', 'HeaderResponse', 'call', '/auth/role/add'],
  'etcdserverpb.Auth/RoleGet': ['AuthRoleRequest', 'AuthRoleGetResponse', 'call', '/auth/role/get'],
  'etcdserverpb.Auth/RoleList': ['EmptyRequest', 'AuthRolesResponse', 'call', '/auth/role/list'],
  'etcdserverpb.Auth/RoleDelete': [
    'AuthRoleRequest',
    'HeaderResponse',
    'call',
    '/auth/role/delete',
  ],
  'etcdserverpb.Auth/RoleGrantPermission': [
    'AuthRoleGrantPermissionRequest',
    'HeaderResponse',
    'call',
    '/auth/role/grant',
  ],
  'etcdserverpb.Auth/RoleRevokePermission': [
    'AuthRoleRevokePermissionRequest',
    'HeaderResponse',
    'call',
    '/auth/role/revoke',
  ],
  'v3lockpb.Lock/Lock': ['LockRequest', 'LockResponse', 'call', '/lock/lock'],
  'v3lockpb.Lock/Unlock': ['UnlockRequest', 'HeaderResponse', 'call', '/lock/unlock'],
  'v3electionpb.Election/Campaign': [
    'CampaignRequest',
    'CampaignResponse',
    'call',
    '/election/campaign',
  ],
  'v3electionpb.Election/Proclaim': [
    'ProclaimRequest',
    'HeaderResponse',
    'call',
    '/election/proclaim',
  ],
  'v3electionpb.Election/Leader': ['LeaderRequest', 'LeaderResponse', 'call', '/election/leader'],
  'v3electionpb.Election/Observe': [
    'LeaderRequest',
    'LeaderResponse',
    'stream',
    '/election/observe',
  ],
  'v3electionpb.Election/Resign': ['ResignRequest', 'HeaderResponse', 'call', '/election/resign'],
} as const satisfies Readonly<Record<string, Method>>

/** A full gRPC method name, without the leading slash. */
export type MethodName = keyof typeof METHODS

/** The name of a method's request message. */
export type RequestOf<M extends MethodName> = (typeof METHODS)[M][0]

/** The name of a method's response message. */
export type ResponseOf<M extends MethodName> = (typeof METHODS)[M][1]

/** Maps JSON gateway paths, without the `/v3` prefix, to methods. */
export const METHOD_BY_GATEWAY_PATH: ReadonlyMap<string, MethodName> = new Map(
  Object.entries(METHODS).flatMap(([name, [, , , ...paths]]) =>
    paths.map((path) => [path, name as MethodName] as const),
  ),
)

/** The methods that block until the lock or the leadership is acquired. */
export const BLOCKING_METHODS: ReadonlySet<MethodName> = new Set([
  'v3lockpb.Lock/Lock',
  'v3electionpb.Election/Campaign',
])
