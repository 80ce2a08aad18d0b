import type { System } from '../../../../sim/host/system.ts'
import type { RpcErrorName } from '../../../api/errors.ts'
import { sizeOfMessage, withLengthPrefix } from '../../../api/size.ts'
import { ANONYMOUS, type AuthInfo, checkAdminPermission } from '../../../auth/permission.ts'
import { TOKEN_TTL_US } from '../../apply/v3/auth.ts'
import { ALARM_TYPE } from '../../apply/v3/backend.ts'
import { RAFT_REQUEST_FIELDS, type V3Operation } from '../../apply/v3/internal-raft-request.ts'
import { isWithinQuota, quotaCost } from '../../apply/v3/quota.ts'
import { formatDecimalId } from '../../ids.ts'
import { logLine } from '../../logger.ts'
import { profileOf } from '../../profile.ts'
import type { Continuation, V3Call } from '../../raft/continuation.ts'
import {
  awaitLinearizableRead,
  isOverloaded,
  proposeV3Request,
  startLocalRead,
} from '../../raft/propose.ts'
import type { ApiMember } from '../state.ts'
import { failCall } from './reply.ts'

/**
 * Resolves the call's auth token to a user, and refreshes the token's TTL.
 * Source: etcd v3.4.23, auth/store.go, AuthInfoFromCtx; auth/simple_token.go, info.
 */
export function resolveAuthInfo(
  { backend }: ApiMember,
  { token }: Pick<V3Call, 'token'>,
  system: System,
): AuthInfo | { readonly error: RpcErrorName } {
  if (token === '') return ANONYMOUS
  const { tokens, users } = backend
  if (!users.isEnabled && profileOf(system).hasStrictAuth) return ANONYMOUS
  const now = system.monotonic()
  const entry = tokens.get(token)
  if (entry === undefined || entry.expiresUs < now) {
    logLine(system, 'W', 'auth', `invalid auth token: ${token}`)
    return { error: 'invalid-token' }
  }
  tokens.set(token, { ...entry, expiresUs: now + TOKEN_TTL_US })
  return { user: entry.user, revision: users.revision }
}

/** Returns an error unless auth is disabled or the token belongs to a user with the root role. */
export function checkAdminToken(
  server: ApiMember,
  token: string,
  system: System,
): RpcErrorName | undefined {
  const authInfo = resolveAuthInfo(server, { token }, system)
  return 'error' in authInfo ? authInfo.error : checkAdminPermission(server.backend.users, authInfo)
}

/**
 * Proposes a v3 operation. The continuation runs when this member applies the entry or the request
 * times out.
 * Source: etcd v3.4.23, etcdserver/v3_server.go, processInternalRaftRequestOnce.
 */
export function proposeForCall(
  server: ApiMember,
  { call, operation, task = { kind: 'respond', call } }: CallProposal,
  system: System,
): void {
  const { config } = server
  if (isOverloaded(server)) {
    failCall(server, call, 'too-many-requests', system)
    return
  }
  const isAnonymous = operation.kind === 'authenticate' && profileOf(system).ignoresTokenAtLogin
  const authInfo = isAnonymous ? ANONYMOUS : resolveAuthInfo(server, call, system)
  if ('error' in authInfo) {
    failCall(server, call, authInfo.error, system)
    return
  }
  if (server.leaving?.kind === 'removed-by-peer') {
    failCall(server, call, { code: 2, text: 'raft: stopped' }, system)
    return
  }
  if (entrySize(operation) > config.v3.maxRequestBytes) {
    failCall(server, call, 'request-too-large', system)
    return
  }
  const { exchange } = call
  const context = { kind: 'v3', task } as const
  const pending = { exchange, context, startedUs: system.monotonic() }
  proposeV3Request(server, { authInfo, operation }, pending, system)
}

interface CallProposal {
  readonly call: V3Call
  readonly operation: V3Operation
  /** Default: send the result to the caller. */
  readonly task?: Continuation
}

/** Encoded size of the entry's `RequestHeader`, which holds a 64-bit request ID. */
const HEADER_BYTES = 14

function entrySize({ kind, request }: V3Operation): number {
  const [field, message] = RAFT_REQUEST_FIELDS[kind]
  const tag = field.startsWith('auth') ? 2 : 1
  return HEADER_BYTES + tag + withLengthPrefix(sizeOfMessage(message, request))
}

/**
 * If the operation would exceed the backend quota, raises the NOSPACE alarm, fails the call and
 * returns true.
 * Source: etcd v3.4.23, etcdserver/api/v3rpc/quota.go, check.
 */
export function rejectOverQuota(
  server: ApiMember,
  call: V3Call,
  operation: V3Operation,
  system: System,
): boolean {
  if (isWithinQuota(server.backend, server.config, quotaCost(operation, profileOf(system))))
    return false
  const memberId = formatDecimalId(server.id)
  const request = { action: 1, memberId, alarm: ALARM_TYPE.NOSPACE }
  const task = { kind: 'reject-write', call } as const
  proposeForCall(server, { call, operation: { kind: 'alarm', request }, task }, system)
  return true
}

/** Proposes an operation on the member's own behalf and discards the result. */
export function proposeInternal(server: ApiMember, operation: V3Operation, system: System): void {
  const context = { kind: 'v3', task: { kind: 'discard' } } as const
  const pending = { exchange: 0, context, startedUs: system.monotonic() }
  proposeV3Request(server, { authInfo: ANONYMOUS, operation }, pending, system)
}

/**
 * Starts a ReadIndex. The continuation runs once local state is recent enough for a linearizable
 * read.
 */
export function startLinearizableRead(
  server: ApiMember,
  call: V3Call,
  task: Continuation,
  system: System,
): void {
  const { exchange } = call
  const context = { kind: 'v3', task } as const
  awaitLinearizableRead(server, { exchange, context, startedUs: system.monotonic() }, system)
}

/** Starts a read of the local state. The continuation runs once the database is not locked. */
export function startSerializableRead(
  server: ApiMember,
  { exchange }: V3Call,
  task: Continuation,
  system: System,
): void {
  startLocalRead(server, { exchange, context: { kind: 'v3', task }, startedUs: system.monotonic() })
}
