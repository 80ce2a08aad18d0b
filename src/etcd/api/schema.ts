// The messages of etcd's v3 API, shared by the simulated server, the clients and the gRPC front
// ends.
//
// `MESSAGES` and `ENUMS` transcribe the .proto files, and the `Message` and `MessageInit` types are
// derived from them. methods.ts lists the RPCs and errors.ts the gRPC errors. Inside the
// simulation, messages travel as objects (message-forms.ts). read-json.ts and write-json.ts convert
// them for the JSON gateway, and size.ts computes the size that they would have in protobuf.
//
// Upstream: etcd v3.6.14, etcdserverpb, mvccpb, authpb and rpctypes.

/**
 * A field: its number, its type and, if it is not the snake_case property name, its JSON name.
 *
 * `int64` and `uint64` are held as numbers. `id` (int64) and `uid` (uint64) are held as decimal
 * strings, because they must be exact. Enums and messages are referenced by name, and `[]` marks a
 * repeated field.
 */
type Field = readonly [number: number, type: string, name?: string]

const HEADER = { header: [1, 'ResponseHeader'] } as const

/**
 * The protobuf enums. `type` is the Go type name used in error messages, and `names` is indexed by
 * value.
 * Source: etcd v3.4.23, etcdserverpb/rpc.proto, authpb/auth.proto, mvccpb/kv.proto.
 */
export const ENUMS = {
  SortOrder: { type: 'etcdserverpb.RangeRequest_SortOrder', names: ['NONE', 'ASCEND', 'DESCEND'] },
  SortTarget: {
    type: 'etcdserverpb.RangeRequest_SortTarget',
    names: ['KEY', 'VERSION', 'CREATE', 'MOD', 'VALUE'],
  },
  CompareResult: {
    type: 'etcdserverpb.Compare_CompareResult',
    names: ['EQUAL', 'GREATER', 'LESS', 'NOT_EQUAL'],
  },
  CompareTarget: {
    type: 'etcdserverpb.Compare_CompareTarget',
    names: ['VERSION', 'CREATE', 'MOD', 'VALUE', 'LEASE'],
  },
  EventType: { type: 'mvccpb.Event_EventType', names: ['PUT', 'DELETE'] },
  FilterType: {
    type: 'etcdserverpb.WatchCreateRequest_FilterType',
    names: ['NOPUT', 'NODELETE'],
  },
  PermissionType: { type: 'authpb.Permission_Type', names: ['READ', 'WRITE', 'READWRITE'] },
  AlarmType: { type: 'etcdserverpb.AlarmType', names: ['NONE', 'NOSPACE', 'CORRUPT'] },
  AlarmAction: {
    type: 'etcdserverpb.AlarmRequest_AlarmAction',
    names: ['GET', 'ACTIVATE', 'DEACTIVATE'],
  },
  DowngradeAction: {
    type: 'etcdserverpb.DowngradeRequest_DowngradeAction',
    names: ['VALIDATE', 'ENABLE', 'CANCEL'],
  },
} as const

/**
 * All v3 API messages. Both the JSON and the binary encoding are driven by this table. Fields are
 * in declaration order, which is also the JSON order.
 * Source: etcd v3.4.23, the .proto files of mvccpb, authpb, etcdserverpb, v3lockpb and
 * v3electionpb.
 */
export const MESSAGES = {
  KeyValue: {
    key: [1, 'bytes'],
    createRevision: [2, 'int64'],
    modRevision: [3, 'int64'],
    version: [4, 'int64'],
    value: [5, 'bytes'],
    lease: [6, 'id'],
  },
  Event: { type: [1, 'EventType'], kv: [2, 'KeyValue'], prevKv: [3, 'KeyValue'] },
  ResponseHeader: {
    clusterId: [1, 'uid'],
    memberId: [2, 'uid'],
    revision: [3, 'int64'],
    raftTerm: [4, 'uint64'],
  },
  RangeRequest: {
    key: [1, 'bytes'],
    rangeEnd: [2, 'bytes'],
    limit: [3, 'int64'],
    revision: [4, 'int64'],
    sortOrder: [5, 'SortOrder'],
    sortTarget: [6, 'SortTarget'],
    serializable: [7, 'bool'],
    keysOnly: [8, 'bool'],
    countOnly: [9, 'bool'],
    minModRevision: [10, 'int64'],
    maxModRevision: [11, 'int64'],
    minCreateRevision: [12, 'int64'],
    maxCreateRevision: [13, 'int64'],
  },
  RangeResponse: {
    ...HEADER,
    kvs: [2, 'KeyValue[]'],
    more: [3, 'bool'],
    count: [4, 'int64'],
  },
  PutRequest: {
    key: [1, 'bytes'],
    value: [2, 'bytes'],
    lease: [3, 'id'],
    prevKv: [4, 'bool'],
    ignoreValue: [5, 'bool'],
    ignoreLease: [6, 'bool'],
  },
  PutResponse: { ...HEADER, prevKv: [2, 'KeyValue'] },
  DeleteRangeRequest: { key: [1, 'bytes'], rangeEnd: [2, 'bytes'], prevKv: [3, 'bool'] },
  DeleteRangeResponse: { ...HEADER, deleted: [2, 'int64'], prevKvs: [3, 'KeyValue[]'] },
  RequestOp: {
    requestRange: [1, 'RangeRequest'],
    requestPut: [2, 'PutRequest'],
    requestDeleteRange: [3, 'DeleteRangeRequest'],
    requestTxn: [4, 'TxnRequest'],
  },
  ResponseOp: {
    responseRange: [1, 'RangeResponse'],
    responsePut: [2, 'PutResponse'],
    responseDeleteRange: [3, 'DeleteRangeResponse'],
    responseTxn: [4, 'TxnResponse'],
  },
  Compare: {
    result: [1, 'CompareResult'],
    target: [2, 'CompareTarget'],
    key: [3, 'bytes'],
    rangeEnd: [64, 'bytes'],
    version: [4, 'int64'],
    createRevision: [5, 'int64'],
    modRevision: [6, 'int64'],
    value: [7, 'bytes'],
    lease: [8, 'id'],
  },
  TxnRequest: {
    compare: [1, 'Compare[]'],
    success: [2, 'RequestOp[]'],
    failure: [3, 'RequestOp[]'],
  },
  TxnResponse: { ...HEADER, succeeded: [2, 'bool'], responses: [3, 'ResponseOp[]'] },
  CompactionRequest: { revision: [1, 'int64'], physical: [2, 'bool'] },
  /** Stands in for every response that has only a header. */
  HeaderResponse: HEADER,
  /** Stands in for every request that has no fields. */
  EmptyRequest: {},
  HashKVRequest: { revision: [1, 'int64'] },
  HashKVResponse: {
    ...HEADER,
    hash: [2, 'uint32'],
    compactRevision: [3, 'int64'],
    hashRevision: [4, 'int64'],
  },
  HashResponse: { ...HEADER, hash: [2, 'uint32'] },
  SnapshotResponse: {
    ...HEADER,
    remainingBytes: [2, 'uint64'],
    blob: [3, 'bytes'],
    version: [4, 'string'],
  },
  WatchRequest: {
    createRequest: [1, 'WatchCreateRequest'],
    cancelRequest: [2, 'WatchCancelRequest'],
    progressRequest: [3, 'EmptyRequest'],
  },
  WatchCreateRequest: {
    key: [1, 'bytes'],
    rangeEnd: [2, 'bytes'],
    startRevision: [3, 'int64'],
    progressNotify: [4, 'bool'],
    filters: [5, 'FilterType[]'],
    prevKv: [6, 'bool'],
    watchId: [7, 'id'],
    fragment: [8, 'bool'],
  },
  WatchCancelRequest: { watchId: [1, 'id'] },
  WatchResponse: {
    ...HEADER,
    watchId: [2, 'id'],
    created: [3, 'bool'],
    canceled: [4, 'bool'],
    compactRevision: [5, 'int64'],
    cancelReason: [6, 'string'],
    fragment: [7, 'bool'],
    events: [11, 'Event[]'],
  },
  LeaseCheckpoint: { id: [1, 'id', 'ID'], remainingTtl: [2, 'int64', 'remaining_TTL'] },
  LeaseCheckpointRequest: { checkpoints: [1, 'LeaseCheckpoint[]'] },
  LeaseGrantRequest: { ttl: [1, 'int64', 'TTL'], id: [2, 'id', 'ID'] },
  LeaseGrantResponse: {
    ...HEADER,
    id: [2, 'id', 'ID'],
    ttl: [3, 'int64', 'TTL'],
    error: [4, 'string'],
  },
  /** Stands in for every message that has only a lease ID. */
  LeaseRequest: { id: [1, 'id', 'ID'] },
  LeaseKeepAliveResponse: { ...HEADER, id: [2, 'id', 'ID'], ttl: [3, 'int64', 'TTL'] },
  LeaseTimeToLiveRequest: { id: [1, 'id', 'ID'], keys: [2, 'bool'] },
  LeaseTimeToLiveResponse: {
    ...HEADER,
    id: [2, 'id', 'ID'],
    ttl: [3, 'int64', 'TTL'],
    grantedTtl: [4, 'int64', 'grantedTTL'],
    keys: [5, 'bytes[]'],
  },
  LeaseLeasesResponse: { ...HEADER, leases: [2, 'LeaseRequest[]'] },
  Member: {
    id: [1, 'uid', 'ID'],
    name: [2, 'string'],
    peerUrls: [3, 'string[]', 'peerURLs'],
    clientUrls: [4, 'string[]', 'clientURLs'],
    isLearner: [5, 'bool', 'isLearner'],
  },
  MemberAddRequest: {
    peerUrls: [1, 'string[]', 'peerURLs'],
    isLearner: [2, 'bool', 'isLearner'],
  },
  MemberAddResponse: { ...HEADER, member: [2, 'Member'], members: [3, 'Member[]'] },
  /** Stands in for every request that has only a member ID. */
  MemberRequest: { id: [1, 'uid', 'ID'] },
  MemberUpdateRequest: { id: [1, 'uid', 'ID'], peerUrls: [2, 'string[]', 'peerURLs'] },
  MemberListRequest: { linearizable: [1, 'bool'] },
  MembersResponse: { ...HEADER, members: [2, 'Member[]'] },
  MoveLeaderRequest: { targetId: [1, 'uid', 'targetID'] },
  AlarmRequest: {
    action: [1, 'AlarmAction'],
    memberId: [2, 'uid', 'memberID'],
    alarm: [3, 'AlarmType'],
  },
  AlarmMember: { memberId: [1, 'uid', 'memberID'], alarm: [2, 'AlarmType'] },
  AlarmResponse: { ...HEADER, alarms: [2, 'AlarmMember[]'] },
  StatusResponse: {
    ...HEADER,
    version: [2, 'string'],
    dbSize: [3, 'int64', 'dbSize'],
    leader: [4, 'uid'],
    raftIndex: [5, 'uint64', 'raftIndex'],
    raftTerm: [6, 'uint64', 'raftTerm'],
    raftAppliedIndex: [7, 'uint64', 'raftAppliedIndex'],
    errors: [8, 'string[]'],
    dbSizeInUse: [9, 'int64', 'dbSizeInUse'],
    isLearner: [10, 'bool', 'isLearner'],
    storageVersion: [11, 'string', 'storageVersion'],
    dbSizeQuota: [12, 'int64', 'dbSizeQuota'],
    downgradeInfo: [13, 'DowngradeInfo', 'downgradeInfo'],
  },
  DowngradeInfo: { enabled: [1, 'bool'], targetVersion: [2, 'string', 'targetVersion'] },
  DowngradeRequest: { action: [1, 'DowngradeAction'], version: [2, 'string'] },
  DowngradeResponse: { ...HEADER, version: [2, 'string'] },
  AuthStatusResponse: {
    ...HEADER,
    enabled: [2, 'bool'],
    authRevision: [3, 'uint64', 'authRevision'],
  },
  AuthenticateRequest: { name: [1, 'string'], password: [2, 'string'] },
  AuthenticateResponse: { ...HEADER, token: [2, 'string'] },
  UserAddOptions: { noPassword: [1, 'bool'] },
  AuthUserAddRequest: {
    name: [1, 'string'],
    password: [2, 'string'],
    options: [3, 'UserAddOptions'],
  },
  /** Stands in for every auth request that has only a `name` field. */
  AuthNameRequest: { name: [1, 'string'] },
  AuthUserGrantRoleRequest: { user: [1, 'string'], role: [2, 'string'] },
  AuthUserRevokeRoleRequest: { name: [1, 'string'], role: [2, 'string'] },
  /** Stands in for every auth request that has only a `role` field. */
  AuthRoleRequest: { role: [1, 'string'] },
  Permission: {
    permType: [1, 'PermissionType', 'permType'],
    key: [2, 'bytes'],
    rangeEnd: [3, 'bytes'],
  },
  AuthRoleGrantPermissionRequest: { name: [1, 'string'], perm: [2, 'Permission'] },
  AuthRoleRevokePermissionRequest: {
    role: [1, 'string'],
    key: [2, 'bytes'],
    rangeEnd: [3, 'bytes'],
  },
  AuthRolesResponse: { ...HEADER, roles: [2, 'string[]'] },
  AuthUsersResponse: { ...HEADER, users: [2, 'string[]'] },
  AuthRoleGetResponse: { ...HEADER, perm: [2, 'Permission[]'] },
  LockRequest: { name: [1, 'bytes'], lease: [2, 'id'] },
  LockResponse: { ...HEADER, key: [2, 'bytes'] },
  UnlockRequest: { key: [1, 'bytes'] },
  CampaignRequest: { name: [1, 'bytes'], lease: [2, 'id'], value: [3, 'bytes'] },
  LeaderKey: { name: [1, 'bytes'], key: [2, 'bytes'], rev: [3, 'int64'], lease: [4, 'id'] },
  CampaignResponse: { ...HEADER, leader: [2, 'LeaderKey'] },
  LeaderRequest: { name: [1, 'bytes'] },
  LeaderResponse: { ...HEADER, kv: [2, 'KeyValue'] },
  ResignRequest: { leader: [1, 'LeaderKey'] },
  ProclaimRequest: { leader: [1, 'LeaderKey'], value: [2, 'bytes'] },
} as const satisfies Readonly<Record<string, Readonly<Record<string, Field>>>>

/**
 * For each message with a protobuf `oneof`, the fields of which at most one may be set. In
 * protobuf, the last one sent wins.
 */
export const ONEOFS: Readonly<Partial<Record<MessageName, readonly string[]>>> = {
  RequestOp: Object.keys(MESSAGES.RequestOp),
  WatchRequest: Object.keys(MESSAGES.WatchRequest),
  Compare: ['version', 'createRevision', 'modRevision', 'value', 'lease'],
}

/**
 * Decoders stop at this nesting depth, so that a request cannot exhaust the stack. Only transactions
 * nest, two messages per level, and etcd's default `--max-txn-ops` allows 128 levels.
 */
export const MAX_MESSAGE_DEPTH = 500

/** The name of a protobuf message of the v3 API, such as `PutRequest`. */
export type MessageName = keyof typeof MESSAGES

/** The name of a protobuf enum of the v3 API. */
export type EnumName = keyof typeof ENUMS

/** The TypeScript representation of each scalar type. */
interface Scalars {
  readonly bytes: string
  readonly string: string
  readonly bool: boolean
  readonly int64: number
  readonly uint64: number
  readonly uint32: number
  readonly id: string
  readonly uid: string
}

/** Extracts the declared type of a field. */
type TypeAt<F> = F extends readonly [number, infer T, ...unknown[]] ? T : never

/** The TypeScript type of a field in a decoded message. */
type DecodedValue<T> = T extends keyof Scalars
  ? Scalars[T]
  : T extends EnumName
    ? number
    : T extends `${infer Item}[]`
      ? readonly DecodedValue<Item>[]
      : T extends MessageName
        ? Message<T>
        : never

/** The TypeScript type of a field in a message to be encoded. */
type InitValue<T> = T extends keyof Scalars
  ? Scalars[T]
  : T extends EnumName
    ? number
    : T extends `${infer Item}[]`
      ? readonly InitValue<Item>[]
      : T extends MessageName
        ? MessageInit<T>
        : never

/**
 * A decoded message. Absent scalar fields have their default value, and absent nested messages are
 * undefined. Strings and bytes hold one character per byte.
 */
export type Message<N extends MessageName> = {
  readonly [F in keyof (typeof MESSAGES)[N]]: TypeAt<
    (typeof MESSAGES)[N][F]
  > extends infer T extends MessageName
    ? Message<T> | undefined
    : DecodedValue<TypeAt<(typeof MESSAGES)[N][F]>>
}

/** A message to be encoded. All fields are optional. */
export type MessageInit<N extends MessageName> = {
  readonly [F in keyof (typeof MESSAGES)[N]]?:
    | InitValue<TypeAt<(typeof MESSAGES)[N][F]>>
    | undefined
}
