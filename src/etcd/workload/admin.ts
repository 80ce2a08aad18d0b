// The calls of an administrator: maintenance, alarms, leadership transfer, membership and auth.

import { hostOf } from '../../base/address.ts'
import { seconds } from '../../base/time.ts'
import type { Message } from '../api/schema.ts'
import {
  type Call,
  type CallContext,
  type CallGenerator,
  type CallOptions,
  oneOf,
  rpc,
} from './call.ts'
import { drawKeyRange, drawRevision, KV_CALLS, put, SHARED_KEYS } from './kv.ts'

const listMembers = (): Call => rpc('etcdserverpb.Cluster/MemberList', {})

const compareHashes: CallGenerator = (context) => {
  const hash = rpc('etcdserverpb.Maintenance/HashKV', { revision: drawRevision(context) })
  return { ...hash, next: [hash] }
}

export const MAINTENANCE_CALLS = oneOf(
  [1, () => rpc('etcdserverpb.Maintenance/Status', {})],
  [1, () => rpc('etcdserverpb.Maintenance/Defragment', {})],
  [1, listMembers],
  [2, compareHashes],
)

export const ALARM_ACTION = { GET: 0, ACTIVATE: 1, DEACTIVATE: 2 } as const
const NOSPACE = 1

/**
 * Returns an Alarm call for NOSPACE. Any member ID will do, because etcd does not check it and an
 * alarm affects the whole cluster.
 */
const alarm = (action: number, options?: CallOptions, memberId = '1'): Call =>
  rpc('etcdserverpb.Maintenance/Alarm', { action, memberId, alarm: NOSPACE }, options)

const disarm = (): Call => alarm(ALARM_ACTION.DEACTIVATE)

export const listAlarms = (options: CallOptions): Call => alarm(ALARM_ACTION.GET, options)

/**
 * Returns the calls that clear a NOSPACE alarm: compact, defragment, and disarm. They use the
 * revision and the alarms learned from earlier responses, so clearing the alarm can take several
 * attempts.
 */
export function reclaimSpace({ known }: CallContext, { endpoint }: Call): readonly Call[] {
  const options = { endpoint, isImmediate: true }
  return [
    rpc('etcdserverpb.KV/Compact', { revision: known.revision }, options),
    rpc('etcdserverpb.Maintenance/Defragment', {}, options),
    ...known.alarmed.map((id) => alarm(ALARM_ACTION.DEACTIVATE, options, id)),
    rpc('etcdserverpb.KV/Range', { ...SHARED_KEYS, countOnly: true }, options),
    listAlarms(options),
  ]
}

export const ALARM_CALLS = oneOf(
  [2, (context) => alarm(ALARM_ACTION.ACTIVATE, { next: [put(context)] })],
  [2, () => alarm(ALARM_ACTION.GET)],
  [3, disarm],
)

/**
 * Starts a leadership transfer with a Status call. The response identifies the leader, to which
 * `transferLeadership` then sends its request.
 */
export const TRANSFER_CALLS: CallGenerator = ({ known }) =>
  known.members.length === 0 ? listMembers() : rpc('etcdserverpb.Maintenance/Status', {})

export function transferLeadership(
  { known, random }: CallContext,
  leader: string,
): readonly Call[] {
  const endpoint = known.members.find(({ id }) => id === leader)?.clientUrls[0]
  if (endpoint === undefined) return []
  const targetId = random.pick(known.members).id
  return [
    rpc('etcdserverpb.Maintenance/MoveLeader', { targetId }, { endpoint, isBackground: true }),
  ]
}

/** The address of the learners that never start. It is reserved for documentation (RFC 5737). */
export const ABSENT_HOST = '192.0.2.1'

const isAbsent = ({ peerUrls }: Message<'Member'>): boolean =>
  peerUrls.some((url) => hostOf(url) === ABSENT_HOST)

/** Adds a learner that never starts. Its port is random, because etcd derives the member ID from the peer URL and the current second. */
const addAbsentLearner = ({ random }: CallContext): Call =>
  rpc('etcdserverpb.Cluster/MemberAdd', {
    peerUrls: [`http://${ABSENT_HOST}:${random.between(1024, 65535)}`],
    isLearner: true,
  })

/**
 * Returns the MemberAdd call for the next machine in `config.joiners`. Each machine is added at
 * most once, because a second member ID would not match its data directory. Once all members have
 * started, a learner without a machine comes and goes, which keeps the membership changing without a
 * risk to the quorum.
 */
function addMember(context: CallContext): Call {
  const { config, known } = context
  const joiner = config.joiners[known.added]
  if (joiner === undefined)
    return known.members.some(({ name }) => name === '') ? listMembers() : addAbsentLearner(context)
  known.added += 1
  const { peerUrl, isLearner } = joiner
  return rpc('etcdserverpb.Cluster/MemberAdd', { peerUrls: [peerUrl], isLearner })
}

/** Returns a learner that has started, if there is one. Only such a member can be promoted. */
const findLearner = ({ known }: CallContext) =>
  known.members.find(({ isLearner, name }) => isLearner && name !== '')

function promoteMember(context: CallContext): Call {
  const { id } = findLearner(context) ?? context.random.pick(context.known.members)
  return rpc('etcdserverpb.Cluster/MemberPromote', { id })
}

/**
 * Removes a random member. At least `minMembers` initial members remain, even if all removals that
 * are in flight succeed.
 */
function removeMember({ config, known, random }: CallContext): Call {
  const isInitial = (member: Message<'Member'>) =>
    !isAbsent(member) && !config.joiners.some(({ peerUrl }) => member.peerUrls.includes(peerUrl))
  const spared = known.members.filter(
    (member) => isInitial(member) && !known.removed.includes(member.id),
  )
  const removable = known.members.filter(
    (member) => spared.length > config.minMembers || !spared.includes(member),
  )
  if (removable.length === 0) return listMembers()
  const { id } = random.pick(removable)
  known.removed = [...known.removed, id]
  return rpc('etcdserverpb.Cluster/MemberRemove', { id })
}

/** Updates a member with the peer URLs that it already has, so that it stays reachable. */
function updateMember({ known, random }: CallContext): Call {
  const { id, peerUrls } = random.pick(known.members.filter((member) => !isAbsent(member)))
  return rpc('etcdserverpb.Cluster/MemberUpdate', { id, peerUrls })
}

const changeMembers = oneOf(
  [7, addMember],
  [1, promoteMember],
  [5, removeMember],
  [1, updateMember],
)

/**
 * Generates membership calls. It often sends two changes concurrently, to test that Raft accepts
 * only one at a time.
 */
export const MEMBERSHIP_CALLS: CallGenerator = (context) => {
  const { known, random } = context
  if (known.members.length === 0 || random.chance(20)) return listMembers()
  const absent = known.members.find(isAbsent)
  if (absent !== undefined && random.chance(80))
    return rpc('etcdserverpb.Cluster/MemberRemove', { id: absent.id })
  if (known.members.some(({ isLearner }) => isLearner) && random.chance(60)) {
    return findLearner(context) === undefined ? listMembers() : promoteMember(context)
  }
  if (random.chance(50)) return changeMembers(context)
  const change = random.pick([changeMembers, removeMember])
  return {
    ...change(context),
    isBackground: true,
    next: [{ ...change(context), isImmediate: true }],
  }
}

const ROOT = 'root'
const USER = 'user'
const ROLE = 'writer'
const PASSWORD = 'secret'

/** The name and password with which a workload creates the user root, and with which an audit logs in. */
export const ROOT_CREDENTIALS = `${ROOT}:${PASSWORD}`
const READ_WRITE = 2

/**
 * Returns the user that a client logs in as. Even-numbered clients are root, and the others are
 * `USER`, with the permissions of `ROLE`.
 */
const userOf = (client: number): string => (client % 2 === 0 ? ROOT : USER)

export const authenticate = (client: number): Call =>
  rpc(
    'etcdserverpb.Auth/Authenticate',
    { name: userOf(client), password: PASSWORD },
    { timeoutUs: seconds(1) },
  )

const addUser = (name: string) => rpc('etcdserverpb.Auth/UserAdd', { name, password: PASSWORD })
const addRole = (name: string) => rpc('etcdserverpb.Auth/RoleAdd', { name })
const grantRole = (user: string, role: string) =>
  rpc('etcdserverpb.Auth/UserGrantRole', { user, role })
const changePassword = (password: string) =>
  rpc('etcdserverpb.Auth/UserChangePassword', { name: USER, password })
const enableAuth = rpc('etcdserverpb.Auth/AuthEnable', {})
const grantSharedKeys = rpc('etcdserverpb.Auth/RoleGrantPermission', {
  name: ROLE,
  perm: { ...SHARED_KEYS, permType: READ_WRITE },
})

/** The calls that enable auth, in order. */
export const AUTH_SETUP: readonly Call[] = [
  addUser(ROOT),
  addRole(ROOT),
  grantRole(ROOT, ROOT),
  addUser(USER),
  addRole(ROLE),
  grantRole(USER, ROLE),
  grantSharedKeys,
  enableAuth,
]

/**
 * Returns a generator that sends the `revoke` call, then two KV calls, and then the `restore` calls
 * that undo the revocation.
 */
const revokeAndRestore =
  (revoke: Call, ...restore: readonly Call[]): CallGenerator =>
  (context) => ({ ...revoke, next: [KV_CALLS(context), KV_CALLS(context), ...restore] })

const changeAuth = oneOf(
  [
    4,
    (context) =>
      rpc('etcdserverpb.Auth/RoleGrantPermission', {
        name: ROLE,
        perm: { ...drawKeyRange(context), permType: context.random.between(0, READ_WRITE) },
      }),
  ],
  [
    4,
    (context) =>
      rpc('etcdserverpb.Auth/RoleRevokePermission', { role: ROLE, ...drawKeyRange(context) }),
  ],
  [
    2,
    revokeAndRestore(
      rpc('etcdserverpb.Auth/UserRevokeRole', { name: USER, role: ROLE }),
      grantRole(USER, ROLE),
    ),
  ],
  [
    1,
    revokeAndRestore(
      rpc('etcdserverpb.Auth/RoleDelete', { role: ROLE }),
      addRole(ROLE),
      grantSharedKeys,
    ),
  ],
  [1, revokeAndRestore(rpc('etcdserverpb.Auth/UserDelete', { name: USER }), addUser(USER))],
  [1, revokeAndRestore(rpc('etcdserverpb.Auth/AuthDisable', {}), enableAuth)],
  [2, revokeAndRestore(changePassword('other'), changePassword(PASSWORD))],
  [1, () => rpc('etcdserverpb.Auth/Authenticate', { name: ROOT, password: 'wrong' })],
  [
    1,
    ({ random }) =>
      random.pick([rpc('etcdserverpb.Auth/UserList', {}), rpc('etcdserverpb.Auth/RoleList', {})]),
  ],
  [1, () => rpc('etcdserverpb.Auth/RoleGet', { role: ROLE })],
  [1, () => rpc('etcdserverpb.Auth/UserGet', { name: USER })],
  [4, ({ random }) => random.pick(AUTH_SETUP.slice(3))],
)

export const AUTH_CALLS: CallGenerator = (context) => {
  const { known, client, random } = context
  const isAllowed = userOf(client) === ROOT || random.chance(15)
  return AUTH_SETUP[known.authSteps] ?? (isAllowed ? changeAuth : KV_CALLS)(context)
}
