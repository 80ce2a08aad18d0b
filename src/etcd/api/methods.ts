import type { MessageName } from './schema.ts'

/**
 * One method of the API: what it takes and gives, whether it answers by a stream, and the paths at which the JSON
 * gateway takes it, `/v3` left out.
 */
type Method = readonly [
  request: MessageName,
  response: MessageName,
  kind: 'call' | 'stream',
  ...paths: readonly string[],
]

/**
 * All methods of version 3's API by their names on the wire.
 *
 * Source: etcd v3.4.23, etcdserverpb/rpc.proto, v3lockpb/lock.proto, v3electionpb/election.proto.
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
    'EmptyRequest',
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
  // The gateway's path belongs to this one, though HashKV claims it, too.
  'etcdserverpb.Maintenance/Hash': ['EmptyRequest', 'HashResponse', 'call', '/maintenance/hash'],
  'etcdserverpb.Maintenance/HashKV': ['HashKVRequest', 'HashKVResponse', 'call'],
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

/** Names of methods as they stand on the wire, a slash in front left out. */
export type MethodName = keyof typeof METHODS

/** What a method takes. */
export type RequestOf<M extends MethodName> = (typeof METHODS)[M][0]

/** What a method gives. */
export type ResponseOf<M extends MethodName> = (typeof METHODS)[M][1]

/** Methods by their paths in the JSON gateway, `/v3` left out. */
export const METHOD_AT: ReadonlyMap<string, MethodName> = new Map(
  Object.entries(METHODS).flatMap(([name, [, , , ...paths]]) =>
    paths.map((path) => [path, name as MethodName] as const),
  ),
)
