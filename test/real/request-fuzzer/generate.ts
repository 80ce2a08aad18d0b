// Generates the requests of the differential fuzzer. They use few keys, users and IDs, so that they
// interact, and a few percent of their fields have a boundary value.
//
// Nothing here may depend on real time: TTLs outlast a sequence, and compactions are physical.

import { Random } from '../../../src/base/random.ts'
import type { MethodName, RequestOf } from '../../../src/etcd/api/methods.ts'
import type { MessageInit } from '../../../src/etcd/api/schema.ts'

/** A request, with placeholders for what each member chooses itself. */
export type Request =
  | {
      readonly kind: 'grpc'
      readonly method: MethodName
      /** `ADDED_MEMBER` stands for the ID of the member that was added last. */
      readonly message: object
      /** The user whose latest token is attached. The token is invalid if there is none. */
      readonly user: string | undefined
    }
  | { readonly kind: 'http'; readonly method: string; readonly path: string; readonly body: string }

export const ADDED_MEMBER = '$added'

/**
 * The state of a member, as its responses have shown it. Revisions and indexes are drawn relative to
 * this state, so that a request keeps its meaning when shrinking deletes earlier requests.
 */
export interface ObservedState {
  readonly revision: number
  readonly v2Index: number
  readonly memberId: string
  readonly isAuthEnabled: boolean
}

interface Context extends ObservedState {
  readonly random: Random
}

/** Creates a request just before it is sent. */
export type RequestFactory = (observed: ObservedState) => Request

type RequestGenerator = (context: Context) => Request

/** Returns one of the usual values, or sometimes one of the unusual ones. */
function pickUsually<T>({ random }: Context, usual: readonly T[], unusual: readonly T[]): T {
  return random.weighted((random.chance(6) ? unusual : usual).map((choice) => [1, choice]))
}

function grpc<M extends MethodName>(
  method: M,
  draw: (context: Context) => MessageInit<RequestOf<M>>,
): RequestGenerator {
  return (context) => {
    const users = context.isAuthEnabled ? ['root', 'root', 'root', 'u1', 'u1', 'u2'] : [undefined]
    const message = draw(context)
    return {
      kind: 'grpc',
      method,
      message,
      user: pickUsually(context, users, [undefined, 'u1', 'x']),
    }
  }
}

const LARGE = 2 ** 53 - 1

const key = (c: Context) => pickUsually(c, ['a', 'a/1', 'b', 'c'], ['', '\0', '\xff', 'a\0'])
const value = (c: Context) => pickUsually(c, ['1', '2', 'three'], ['', '\0\xff', 'x'.repeat(5000)])
const flag = ({ random }: Context, percent = 20) => random.chance(percent)
const leaseId = (c: Context) => pickUsually(c, ['1', '2', '3'], ['-1', '9223372036854775807'])
const enumeration = (c: Context, count: number) =>
  pickUsually(c, [c.random.between(0, count - 1)], [count, -1])
const revision = (c: Context) =>
  pickUsually(c, [Math.max(0, c.revision + c.random.between(-6, 1))], [-2, -1, 0, 1, LARGE])
const optional = <T>(c: Context, draw: (context: Context) => T, percent = 15) =>
  flag(c, percent) ? draw(c) : undefined
const several = <T>(c: Context, max: number, draw: (context: Context) => T) =>
  Array.from({ length: c.random.between(0, max) }, () => draw(c))

const keyRange = (c: Context) => ({
  key: key(c),
  rangeEnd: pickUsually(c, ['', '', '', 'b', 'd', '\0'], ['a', '\xff', '\0\0']),
})

const range = (c: Context): MessageInit<'RangeRequest'> => ({
  ...keyRange(c),
  limit: optional(c, () => pickUsually(c, [1, 2, 3], [-1, LARGE])),
  revision: optional(c, revision, 30),
  sortOrder: optional(c, () => enumeration(c, 3), 30),
  // An unknown target can crash the real member, which ends the sequence.
  sortTarget: optional(c, () => (flag(c, 5) ? enumeration(c, 5) : c.random.between(0, 4)), 30),
  serializable: flag(c),
  keysOnly: flag(c),
  countOnly: flag(c, 10),
  minModRevision: optional(c, revision, 8),
  maxModRevision: optional(c, revision, 8),
  minCreateRevision: optional(c, revision, 8),
  maxCreateRevision: optional(c, revision, 8),
})

function put(c: Context): MessageInit<'PutRequest'> {
  const [ignoreValue, ignoreLease] = [flag(c, 6), flag(c, 6)]
  return {
    key: key(c),
    value: ignoreValue ? optional(c, value) : value(c),
    lease: optional(c, leaseId, 20),
    prevKv: flag(c),
    ignoreValue,
    ignoreLease,
  }
}

const deleteRange = (c: Context) => ({ ...keyRange(c), prevKv: flag(c) })

function compare(c: Context): MessageInit<'Compare'> {
  const operands = [
    { version: c.random.between(0, 2) },
    { createRevision: revision(c) },
    { modRevision: revision(c) },
    { value: value(c) },
    { lease: leaseId(c) },
  ]
  const target = enumeration(c, operands.length)
  const operand = pickUsually(c, [operands[target]], [...operands, undefined])
  return { ...keyRange(c), result: enumeration(c, 4), target, ...operand }
}

function txn(c: Context, depth = 2): MessageInit<'TxnRequest'> {
  const operation = () =>
    c.random.weighted<() => MessageInit<'RequestOp'>>([
      [12, () => ({ requestPut: put(c) })],
      [10, () => ({ requestRange: range(c) })],
      [5, () => ({ requestDeleteRange: deleteRange(c) })],
      [2 * depth, () => ({ requestTxn: txn(c, depth - 1) })],
      [Number(flag(c)), () => ({})],
    ])()
  const branch = () => several(c, 3, operation)
  return { compare: several(c, 2, compare), success: branch(), failure: branch() }
}

const watchId = (c: Context) => pickUsually(c, ['0', '1', '2', '3'], ['-1', '99'])

const watchCreation = (c: Context): MessageInit<'WatchCreateRequest'> => ({
  ...keyRange(c),
  startRevision: optional(c, revision, 30),
  filters: optional(c, () => several(c, 2, () => enumeration(c, 2))),
  prevKv: flag(c, 40),
  watchId: optional(c, watchId),
  fragment: flag(c),
})

const user = (c: Context) => pickUsually(c, ['u1', 'u1', 'u2', 'u3'], ['', 'root'])
const role = (c: Context) => pickUsually(c, ['r1', 'r1', 'r2', 'r3'], ['', 'root'])
const password = (c: Context) =>
  pickUsually(c, ['p', 'p', 'p', 'q'], ['', 'p'.repeat(72), 'p'.repeat(73)])

const memberId = (c: Context) => pickUsually(c, [ADDED_MEMBER], ['0', '7'])

/** A new member's ID depends on its URLs and the current second, so no valid URL is used twice. */
function peerUrls(c: Context): readonly string[] {
  const unique = `http://127.250.${c.random.between(0, 255)}.${c.random.between(1, 254)}:1`
  return pickUsually(
    c,
    [[unique]],
    [[], [''], ['http://no-port'], ['ftp://a:1'], [`${unique}/path`]],
  )
}

const http = (method: string, path: string, body = ''): Request => ({
  kind: 'http',
  method,
  path,
  body,
})

function v2Keys(c: Context): Request {
  const method = pickUsually(
    c,
    ['GET', 'GET', 'PUT', 'PUT', 'PUT', 'POST', 'DELETE'],
    ['HEAD', 'PATCH'],
  )
  const path = pickUsually(
    c,
    ['a', 'b', 'd', 'd/x', 'd/y', 'd/e/z'],
    ['', '_h', 'd/_h', 'a/', '%C3%A9'],
  )
  const bool = () => pickUsually(c, ['true', 'true', 'false'], ['', '1', 'yes'])
  const index = () =>
    pickUsually(c, [String(c.v2Index - c.random.between(0, 3))], ['', '0', '-1', 'x'])
  const isWrite = method === 'PUT' || method === 'POST'
  const parameters = {
    value: optional(c, () => pickUsually(c, ['1', '2'], ['', '"<é>\n']), isWrite ? 65 : 3),
    dir: optional(c, bool, 25),
    ttl: optional(c, () => pickUsually(c, ['1050', '5050'], ['', '-1', '1.5']), 20),
    refresh: optional(c, bool, 6),
    prevExist: optional(c, bool),
    prevValue: optional(c, () => pickUsually(c, ['1', '2'], ['']), 10),
    prevIndex: optional(c, index, 10),
    recursive: optional(c, bool, 30),
    sorted: optional(c, bool),
    quorum: optional(c, bool, 10),
    noValueOnSuccess: optional(c, bool, 5),
    ...optional(c, () => ({ wait: 'true', waitIndex: index() }), 4),
  }
  const given = Object.entries(parameters).flatMap(([name, text]): [string, string][] =>
    text === undefined ? [] : [[name, text]],
  )
  const form = String(new URLSearchParams(given))
  return isWrite && flag(c, 70)
    ? http(method, `/v2/keys/${path}`, form)
    : http(method, `/v2/keys/${path}?${form}`)
}

/** Neither users nor roles are created: see the departure `v2-auth`. */
function v2Auth(c: Context): Request {
  const path = c.random.pick(['enable', 'users', 'users/x', 'roles', 'roles/x', 'roles/root'])
  return http(pickUsually(c, ['GET', 'GET', 'DELETE'], ['PUT', 'POST']), `/v2/auth/${path}`)
}

type Mix = readonly (readonly [weight: number, generator: RequestGenerator])[]

const KV: Mix = [
  [10, grpc('etcdserverpb.KV/Put', put)],
  [8, grpc('etcdserverpb.KV/Range', range)],
  [3, grpc('etcdserverpb.KV/DeleteRange', deleteRange)],
  [8, grpc('etcdserverpb.KV/Txn', txn)],
  [1, grpc('etcdserverpb.KV/Compact', (c) => ({ revision: revision(c), physical: true }))],
]

const LEASE: Mix = [
  [
    6,
    grpc('etcdserverpb.Lease/LeaseGrant', (c) => ({
      id: leaseId(c),
      ttl: pickUsually(c, [1050, 5050], [9_000_000_001, LARGE]),
    })),
  ],
  [2, grpc('etcdserverpb.Lease/LeaseRevoke', (c) => ({ id: leaseId(c) }))],
  [2, grpc('etcdserverpb.Lease/LeaseKeepAlive', (c) => ({ id: leaseId(c) }))],
  [3, grpc('etcdserverpb.Lease/LeaseTimeToLive', (c) => ({ id: leaseId(c), keys: flag(c, 70) }))],
  [1, grpc('etcdserverpb.Lease/LeaseLeases', () => ({}))],
]

const WATCH: Mix = [
  [4, grpc('etcdserverpb.Watch/Watch', (c) => ({ createRequest: watchCreation(c) }))],
  [2, grpc('etcdserverpb.Watch/Watch', (c) => ({ cancelRequest: { watchId: watchId(c) } }))],
  [1, grpc('etcdserverpb.Watch/Watch', () => ({ progressRequest: {} }))],
]

const login = (c: Context) => ({ name: flag(c) ? 'root' : user(c), password: password(c) })
const permission = (c: Context) => ({ ...keyRange(c), permType: enumeration(c, 3) })

const AUTH: Mix = [
  [8, grpc('etcdserverpb.Auth/Authenticate', login)],
  [2, grpc('etcdserverpb.Auth/AuthEnable', () => ({}))],
  [1, grpc('etcdserverpb.Auth/AuthDisable', () => ({}))],
  [1, grpc('etcdserverpb.Auth/AuthStatus', () => ({}))],
  [
    2,
    grpc('etcdserverpb.Auth/UserAdd', (c) => ({
      name: user(c),
      password: password(c),
      options: optional(c, () => ({ noPassword: flag(c, 70) }), 30),
    })),
  ],
  [1, grpc('etcdserverpb.Auth/UserGet', (c) => ({ name: user(c) }))],
  [1, grpc('etcdserverpb.Auth/UserList', () => ({}))],
  [1, grpc('etcdserverpb.Auth/UserDelete', (c) => ({ name: user(c) }))],
  [2, grpc('etcdserverpb.Auth/UserChangePassword', (c) => ({ ...login(c), name: user(c) }))],
  [3, grpc('etcdserverpb.Auth/UserGrantRole', (c) => ({ user: user(c), role: role(c) }))],
  [1, grpc('etcdserverpb.Auth/UserRevokeRole', (c) => ({ name: user(c), role: role(c) }))],
  [2, grpc('etcdserverpb.Auth/RoleAdd', (c) => ({ name: role(c) }))],
  [2, grpc('etcdserverpb.Auth/RoleGet', (c) => ({ role: role(c) }))],
  [1, grpc('etcdserverpb.Auth/RoleList', () => ({}))],
  [1, grpc('etcdserverpb.Auth/RoleDelete', (c) => ({ role: role(c) }))],
  [
    8,
    grpc('etcdserverpb.Auth/RoleGrantPermission', (c) => ({
      name: role(c),
      perm: optional(c, permission, 99),
    })),
  ],
  [2, grpc('etcdserverpb.Auth/RoleRevokePermission', (c) => ({ role: role(c), ...keyRange(c) }))],
]

const MAINTENANCE: Mix = [
  [
    5,
    grpc('etcdserverpb.Maintenance/Alarm', (c) => ({
      action: c.random.pick([0, 1, 2, 2, 2]),
      memberId: pickUsually(c, [c.memberId], ['0', '7']),
      alarm: pickUsually(c, [1, 1, 2], [0, 3]),
    })),
  ],
  [2, grpc('etcdserverpb.Maintenance/Status', () => ({}))],
  [1, grpc('etcdserverpb.Maintenance/Defragment', () => ({}))],
  [1, grpc('etcdserverpb.Maintenance/Hash', () => ({}))],
  [2, grpc('etcdserverpb.Maintenance/HashKV', (c) => ({ revision: revision(c) }))],
  [
    1,
    grpc('etcdserverpb.Maintenance/MoveLeader', (c) => ({ targetId: flag(c) ? c.memberId : '7' })),
  ],
  [1, (c) => http('GET', c.random.pick(['/health', '/version', '/readyz', '/livez?verbose']))],
]

/** Only learners are added, because a second voter would cost the quorum. */
const MEMBERSHIP: Mix = [
  [3, grpc('etcdserverpb.Cluster/MemberAdd', (c) => ({ peerUrls: peerUrls(c), isLearner: true }))],
  [2, grpc('etcdserverpb.Cluster/MemberRemove', (c) => ({ id: memberId(c) }))],
  [
    1,
    grpc('etcdserverpb.Cluster/MemberUpdate', (c) => ({ id: memberId(c), peerUrls: peerUrls(c) })),
  ],
  [
    1,
    grpc('etcdserverpb.Cluster/MemberPromote', (c) => ({ id: flag(c) ? c.memberId : memberId(c) })),
  ],
  [2, grpc('etcdserverpb.Cluster/MemberList', (c) => ({ linearizable: flag(c) }))],
]

const V2: Mix = [
  [40, v2Keys],
  [2, v2Auth],
  [2, () => http('GET', '/v2/stats/store')],
]

const asRoot =
  <M extends MethodName>(method: M, message: MessageInit<RequestOf<M>>): RequestFactory =>
  ({ isAuthEnabled }) => ({
    kind: 'grpc',
    method,
    message,
    user: isAuthEnabled ? 'root' : undefined,
  })

const USERS = ['root', 'u1', 'u2']

/** Random requests would optional get as far as enabling authentication. */
const ENABLE_AUTH: readonly RequestFactory[] = [
  ...USERS.map((name) => asRoot('etcdserverpb.Auth/UserAdd', { name, password: 'p' })),
  asRoot('etcdserverpb.Auth/RoleAdd', { name: 'r1' }),
  asRoot('etcdserverpb.Auth/RoleGrantPermission', {
    name: 'r1',
    perm: { permType: 2, key: 'a', rangeEnd: 'b' },
  }),
  asRoot('etcdserverpb.Auth/UserGrantRole', { user: 'u1', role: 'r1' }),
  asRoot('etcdserverpb.Auth/UserGrantRole', { user: 'root', role: 'root' }),
  asRoot('etcdserverpb.Auth/AuthEnable', {}),
  ...USERS.map((name) => asRoot('etcdserverpb.Auth/Authenticate', { name, password: 'p' })),
]

/** Returns a sequence of requests to a random subset of the services. */
export function generateSequence(
  seed: string,
  length: number,
  hasV2Api: boolean,
): readonly RequestFactory[] {
  const random = new Random(seed)
  const mixes = [
    KV,
    ...[LEASE, WATCH, AUTH, MAINTENANCE, MEMBERSHIP, V2].filter(() => random.chance(45)),
  ].filter((mix) => hasV2Api || mix !== V2)
  const prelude = mixes.includes(AUTH) ? ENABLE_AUTH : []
  const requests = Array.from(
    { length: length - prelude.length },
    (_, position): RequestFactory => {
      const generate = random.weighted(mixes.flat())
      return (observed) => generate({ ...observed, random: new Random(`${seed} ${position}`) })
    },
  )
  return [...prelude, ...requests]
}
