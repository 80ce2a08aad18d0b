import type { SimTime } from '../../../base/time.ts'
import type { RpcErrorName } from '../../../etcd/api/errors.ts'
import type { Message } from '../../../etcd/api/schema.ts'
import { attachedKeys, type V3Request } from '../../models/v3.ts'
import { type Access, acceptsPassword, isAdmin, mayAccess } from '../../models/v3-auth.ts'
import { containsKey, type KeyRange } from '../../models/v3-kv.ts'
import type { KnownBug } from '../known-bugs.ts'
import { allOperations, readOf } from './kv.ts'
import {
  type Call,
  type Context,
  type History,
  MAX_RETAINED,
  nameOf,
  type Outcome,
  requestOf,
  responseOf,
} from './state.ts'

/**
 * The expected result of a permission check. It is `either` if releases differ or the documentation
 * does not say.
 */
type Decision = 'allow' | 'deny' | 'either'

const read = (range: KeyRange): Access => ({ isWrite: false, range })
const write = (range: KeyRange): Access => ({ isWrite: true, range })

function leaseAccesses({ history }: Context, id: string): readonly Access[] {
  return attachedKeys(history.model, id).map(({ key }) => write({ key, rangeEnd: '' }))
}

function putAccesses(context: Context, put: Message<'PutRequest'>): readonly Access[] {
  const range = { key: put.key, rangeEnd: '' }
  return [write(range), ...(put.prevKv ? [read(range)] : []), ...leaseAccesses(context, put.lease)]
}

const deleteAccesses = (range: Message<'DeleteRangeRequest'>): readonly Access[] =>
  range.prevKv ? [write(range), read(range)] : [write(range)]

/**
 * Returns the reads and writes that a txn's compares and the given operations perform, for the
 * permission check.
 *
 * @param accessesOfPut Returns the accesses that one put performs.
 */
function txnAccesses(
  { compare }: Message<'TxnRequest'>,
  operations: readonly Message<'RequestOp'>[],
  accessesOfPut: (put: Message<'PutRequest'>) => readonly Access[],
): readonly Access[] {
  const nested = operations.flatMap(({ requestRange, requestPut, requestDeleteRange }) => [
    ...(requestRange ? [read(requestRange)] : []),
    ...(requestPut ? accessesOfPut(requestPut) : []),
    ...(requestDeleteRange ? deleteAccesses(requestDeleteRange) : []),
  ])
  return [...compare.map(read), ...nested]
}

/**
 * Decides whether a user may make a set of accesses.
 *
 * @param required The accesses that every release checks.
 * @param all The required accesses, plus those that only some releases check.
 */
function decideAccesses(
  { history }: Context,
  user: string,
  required: readonly Access[],
  all = required,
): Decision {
  const isDenied = (access: Access) => !mayAccess(history.model.auth, user, access)
  if (all.some(({ range }) => !containsKey(range, range.key))) return 'either'
  if (required.some(isDenied)) return 'deny'
  return user === '' || all.some(isDenied) ? 'either' : 'allow'
}

/** @param checked The operations whose keys must be permitted. Default: all, at any depth. */
function decideTxn(
  context: Context,
  user: string,
  txn: Message<'TxnRequest'>,
  checked = allOperations(txn),
): Decision {
  const all = allOperations(txn)
  const compared = all.flatMap(({ requestTxn }) => requestTxn?.compare.map(read) ?? [])
  return decideAccesses(
    context,
    user,
    txnAccesses(txn, checked, ({ key }) => [write({ key, rangeEnd: '' })]),
    [...txnAccesses(txn, all, (put) => putAccesses(context, put)), ...compared],
  )
}

function decide(context: Context, user: string, operation: V3Request): Decision {
  const { auth } = context.history.model
  if (!auth.isEnabled || isAdmin(auth, user)) return 'allow'
  if (user !== '' && !auth.users.has(user)) return operation.kind === 'range' ? 'deny' : 'either'
  switch (operation.kind) {
    case 'range':
      return decideAccesses(context, user, [read(operation.request)])
    case 'put':
      return decideAccesses(context, user, putAccesses(context, operation.request))
    case 'delete-range':
      return decideAccesses(context, user, deleteAccesses(operation.request))
    case 'txn':
      return decideTxn(context, user, operation.request)
    case 'lease-revoke':
      return decideAccesses(context, user, leaseAccesses(context, operation.request.id))
    case 'user-get':
      return operation.request.name === user ? 'either' : 'deny'
    case 'role-get':
      return auth.users.get(user)?.roles.includes(operation.request.role) ? 'allow' : 'deny'
    case 'auth-status':
      return context.profile.authStatusNeedsRoot ? 'deny' : 'allow'
    default:
      return /^(auth|user|role)-/.test(operation.kind) ? 'deny' : 'either'
  }
}

/** Decides whether the caller may read a range now. */
export function decideRead(context: Context, { user }: Call, range: KeyRange): Decision {
  const { auth } = context.history.model
  if (user === undefined) return 'either'
  if (!auth.isEnabled || isAdmin(auth, user)) return 'allow'
  return decideAccesses(context, user, [read(range)])
}

/**
 * Checks a member's decision to execute or refuse a request.
 * @param isApplied False for a read that the member serves without a log entry.
 */
export function checkPermission(
  context: Context,
  user: string,
  operation: V3Request,
  refusal: unknown,
  isApplied = true,
): void {
  const isDenied = refusal === 'permission-denied' || refusal === 'user-name-empty'
  const { isEnabled } = context.history.model.auth
  if (!isDenied && (refusal !== undefined || !isEnabled)) return
  context.state.checked['auth-enforced'] += 1
  // A request that was proposed before authentication was enabled has no user, so `decide` may
  // return `either`, which is never a violation.
  if (decide(context, user, operation) !== (isDenied ? 'allow' : 'deny')) return
  const knownBug = isDenied ? undefined : findSkippedCheck(context, user, operation, isApplied)
  const verb = isDenied ? 'denied a permitted' : 'allowed a forbidden'
  context.report('auth-enforced', `user "${user}" was ${verb} ${operation.kind}`, {}, knownBug)
}

/** Updates `alarmedAt`. Call it whenever the model's alarms may have changed. */
export function trackAlarms(history: History, now: SimTime): void {
  history.alarmedAt = history.model.alarms.length > 0 ? (history.alarmedAt ?? now) : undefined
}

/** Returns the known upstream bug through which a member executes a forbidden request. */
function findSkippedCheck(
  context: Context,
  user: string,
  operation: V3Request,
  isApplied: boolean,
): KnownBug | undefined {
  const { profile, history, shadow, now } = context
  if (isApplied && !profile.keepsChecksUnderAlarm && history.alarmedAt !== undefined) {
    const text = `an alarm became active in the cluster of ${shadow.machine}`
    return { name: 'alarm-disables-auth', cause: { at: history.alarmedAt, text } }
  }
  if (profile.hasStrictAuth || operation.kind !== 'txn') return undefined
  const { request } = operation
  const topLevel = decideTxn(context, user, request, [...request.success, ...request.failure])
  if (topLevel === 'deny') return undefined
  const text = `${shadow.machine} handled a transaction of "${user}" that has another nested in it`
  return { name: 'nested-txn-unchecked', cause: { at: now, text } }
}

const ADMIN_CALL =
  /^etcdserverpb\.(Cluster\/Member(Add|Remove|Update|Promote)|Maintenance\/(Defragment|Hash|HashKV|Snapshot|Downgrade))$/

/** The calls that need a user in releases with `hasStrictAuth`, and were open to anyone before. */
const STRICT_CALL =
  /^etcdserverpb\.(Lease\/.*|KV\/Compact|Cluster\/MemberList|Maintenance\/(Status|Alarm|MoveLeader))$/

/**
 * Returns true if the member must reject a request as soon as it arrives. KV requests are checked
 * later, when they execute.
 */
export function isForbidden(context: Context, call: Call): boolean {
  const { model } = context.history
  const { method, user } = call
  if (!model.auth.isEnabled || user === undefined || isAdmin(model.auth, user)) return false
  if (ADMIN_CALL.test(method)) return true
  if (!context.profile.hasStrictAuth || !STRICT_CALL.test(method)) return false
  const changesAlarm = Boolean(requestOf(call, 'etcdserverpb.Maintenance/Alarm')?.action)
  if (user === '' || /\/(Compact|MoveLeader)$/.test(method) || changesAlarm) return true
  const renewed = requestOf(call, 'etcdserverpb.Lease/LeaseKeepAlive')
  const inspected = requestOf(call, 'etcdserverpb.Lease/LeaseTimeToLive')
  const revealed = [
    ...(inspected?.keys ? [inspected.id] : []),
    ...(method === 'etcdserverpb.Lease/LeaseLeases' ? model.leases.keys() : []),
  ]
  const accesses = [
    ...(renewed === undefined ? [] : leaseAccesses(context, renewed.id)),
    ...revealed.flatMap((id) => leaseAccesses(context, id)).map(({ range }) => read(range)),
  ]
  return accesses.some((access) => !mayAccess(model.auth, user, access))
}

/** Identifies the caller of a request that has just arrived. */
export function identifyCaller(
  { state, history }: Context,
  token: string,
): Pick<Call, 'user' | 'isTokenRevoked'> {
  const issued = token === '' ? undefined : state.tokens.get(token)
  if (issued === undefined) return { user: token === '' ? '' : undefined, isTokenRevoked: false }
  const { tokensRevokedAt, model } = history
  const isRevoked = [issued.user, ''].some(
    (name) => (tokensRevokedAt.get(name) ?? 0) > issued.index,
  )
  return { user: issued.user, isTokenRevoked: isRevoked && model.auth.isEnabled }
}

/**
 * Records the tokens that an auth change revokes. Call it after an entry has changed users or
 * roles.
 */
export function trackAuthChange(context: Context, operation: V3Request, index: number): void {
  const { tokensRevokedAt } = context.history
  if (operation.kind === 'auth-disable') tokensRevokedAt.set('', index)
  if (operation.kind === 'user-delete' || operation.kind === 'user-change-password') {
    tokensRevokedAt.set(operation.request.name, index)
  }
  trackLogins(context)
}

/**
 * Adds the current auth state to each Authenticate call in progress, which may check its password
 * against any state since its arrival.
 */
export function trackLogins({ shadow, history }: Context): void {
  for (const call of shadow.calls.all()) {
    if (call.auths.length > 0) call.auths = [...call.auths, history.model.auth]
  }
}

const LOGIN_ERRORS: readonly RpcErrorName[] = ['auth-failed', 'auth-not-enabled']

export function checkAuthOutcome(context: Context, call: Call, outcome: Outcome): void {
  const error = 'error' in outcome ? outcome.error : undefined
  const operation = readOf(call)
  if (operation && call.user !== undefined)
    checkPermission(context, call.user, operation, error, false)
  if (call.isForbidden && error === undefined) {
    context.report('auth-enforced', `user "${call.user}" was allowed a forbidden ${nameOf(call)}`)
  }
  // Check again that authentication is enabled. A read's token is resolved when the read is served,
  // and authentication may have been disabled since it arrived.
  const isRevoked = call.isTokenRevoked && context.history.model.auth.isEnabled
  if (isRevoked && error === undefined && call.method.startsWith('etcdserverpb.KV/')) {
    context.report('auth-enforced', `a revoked token of user "${call.user}" was accepted`)
  }
  const login = requestOf(call, 'etcdserverpb.Auth/Authenticate')
  if (login === undefined) return
  const { tokens, checked } = context.state
  checked['auth-enforced'] += 1
  const verdicts = call.auths.map((auth) => acceptsPassword(auth, login))
  if ('error' in outcome) {
    if (!LOGIN_ERRORS.some((name) => name === error) || verdicts.includes(false)) return
    context.report('auth-enforced', `the correct password of user "${login.name}" was refused`)
  } else if (!verdicts.includes(true)) {
    context.report('auth-enforced', `a wrong password of user "${login.name}" was accepted`)
  } else if (call.entry !== undefined && tokens.size < MAX_RETAINED) {
    const { token = '' } = responseOf('etcdserverpb.Auth/Authenticate', outcome)
    tokens.set(token, { user: login.name, index: call.entry.index })
  }
}
