import type { System } from '../../../../sim/host/system.ts'
import type { FailureName } from '../../../api/errors.ts'
import { sizeOfMessage, withLength } from '../../../api/size.ts'
import { type Asker, NOBODY } from '../../../auth/permission.ts'
import { TOKEN_LIFE_US } from '../../apply/v3/auth.ts'
import { ALARM_TYPE } from '../../apply/v3/backend.ts'
import { LOG_FIELDS, type Operation } from '../../apply/v3/internal-raft-request.ts'
import { hasRoom } from '../../apply/v3/quota.ts'
import { decimalId } from '../../ids.ts'
import { say } from '../../logger.ts'
import type { Call, Task } from '../../raft/continuation.ts'
import { awaitReadable, proposeOperation } from '../../raft/propose.ts'
import type { ApiMember } from '../state.ts'
import { fail } from './reply.ts'

/**
 * Who asks, by the token of the call; using it prolongs its life.
 *
 * Source: etcd v3.4.23, auth/store.go, AuthInfoFromCtx; auth/simple_token.go, info.
 */
export function whoAsks(
  { backend }: ApiMember,
  { token }: Call,
  system: System,
): Asker | { readonly refused: FailureName } {
  if (token === '') return NOBODY
  const { tokens, users } = backend
  const now = system.monotonic()
  const known = tokens.get(token)
  if (known === undefined || known.untilUs < now) {
    say(system, 'W', 'auth', `invalid auth token: ${token}`)
    return { refused: 'invalid-token' }
  }
  tokens.set(token, { ...known, untilUs: now + TOKEN_LIFE_US })
  return { user: known.user, revision: users.revision }
}

/** Entries that may be committed and not applied yet. Source: maxGapBetweenApplyAndCommitIndex. */
const LONGEST_BACKLOG = 5000

/**
 * Puts an operation into the log; the task goes on when it is applied here.
 *
 * Source: etcd v3.4.23, etcdserver/v3_server.go, processInternalRaftRequestOnce.
 */
export function propose(
  server: ApiMember,
  { call, operation, task = { kind: 'answer', call } }: Proposing,
  system: System,
): void {
  const { raft, applied, config } = server
  if (raft.log.committed > applied.index + LONGEST_BACKLOG) {
    fail(server, call, 'too-many-requests', system)
    return
  }
  const asker = whoAsks(server, call, system)
  if ('refused' in asker) {
    fail(server, call, asker.refused, system)
    return
  }
  if (server.leaving?.kind === 'expelled') {
    fail(server, call, { code: 2, text: 'raft: stopped' }, system)
    return
  }
  if (loggedSize(operation) > config.v3.mostRequestBytes) {
    fail(server, call, 'request-too-large', system)
    return
  }
  const { exchange } = call
  const purpose = { kind: 'v3', task } as const
  const waiting = { exchange, purpose, startedUs: system.monotonic() }
  proposeOperation(server, { asker, operation }, waiting, system)
}

/** What a call puts into the log. */
interface Proposing {
  readonly call: Call
  readonly operation: Operation
  /** The call is answered by the result when it is left out. */
  readonly task?: Task
}

/** Of the log's entry: its header with a number of 64 bits. */
const HEADER_BYTES = 14

function loggedSize({ kind, request }: Operation): number {
  const [field, message] = LOG_FIELDS[kind]
  const tag = field.startsWith('auth') ? 2 : 1
  return HEADER_BYTES + tag + withLength(sizeOfMessage(message, request))
}

/**
 * Refuses what the database has no room for, and raises the alarm; gives whether it did.
 *
 * Source: etcd v3.4.23, etcdserver/api/v3rpc/quota.go, check.
 */
export function refuseForQuota(
  server: ApiMember,
  call: Call,
  operation: Operation,
  system: System,
): boolean {
  if (hasRoom(server.backend, server.config, operation)) return false
  const memberId = decimalId(server.id)
  const request = { action: 1, memberId, alarm: ALARM_TYPE.NOSPACE }
  const task = { kind: 'refuse-write', call } as const
  propose(server, { call, operation: { kind: 'alarm', request }, task }, system)
  return true
}

/** Puts an operation of this member itself into the log; nobody waits for what comes of it. */
export function proposeAlone(server: ApiMember, operation: Operation, system: System): void {
  const call = { exchange: 0, method: 'etcdserverpb.KV/Range', face: 'rpc', token: '' } as const
  const purpose = { kind: 'v3', task: { kind: 'answer', call } } as const
  const waiting = { exchange: 0, purpose, startedUs: system.monotonic() }
  proposeOperation(server, { asker: NOBODY, operation }, waiting, system)
}

/** The task goes on when a read would not be older than this moment. */
export function whenReadable(server: ApiMember, call: Call, task: Task, system: System): void {
  const { exchange } = call
  const purpose = { kind: 'v3', task } as const
  awaitReadable(server, { exchange, purpose, startedUs: system.monotonic() }, system)
}
