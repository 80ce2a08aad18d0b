import { assertDefined } from '../../../src/base/assert.ts'
import { MEMBERSHIP_ERRORS } from '../../../src/etcd/server/api/membership-errors.ts'
import {
  validateMemberAdd,
  validateMemberRemove,
} from '../../../src/etcd/server/api/strict-reconfig-check.ts'
import { createV2LogRequest } from '../../../src/etcd/server/apply/v2.ts'
import { computeAddedMemberId } from '../../../src/etcd/server/ids.ts'
import type { Member } from '../../../src/etcd/server/member.ts'
import { parseEtcdUrls } from '../../../src/etcd/server/options/urls.ts'
import { proposeMemberChange, proposeV2Request } from '../../../src/etcd/server/raft/propose.ts'
import type { EtcdServer, Server } from '../../../src/etcd/server/state.ts'
import type { ProgramInput } from '../../../src/sim/host/program.ts'
import type { System } from '../../../src/sim/host/system.ts'

/** Driver-only path for v3 membership RPCs. It bypasses the v2 members API and its log output. */
export const MEMBERS_PATH = '/driver/members'

/** Driver-only path for a v3 Put. */
export const PUT_PATH = '/driver/put'

type Request = Extract<ProgramInput, { kind: 'request' }>

/** A no-op input: the abort of an exchange that does not exist. */
const NO_OP: ProgramInput = { kind: 'aborted', exchange: 0 }

const MICROS_PER_SECOND = 1_000_000

/**
 * E2: intercepts the driver's stand-ins for v3 RPCs and proposes the corresponding Raft entries.
 * Returns the input that the member should handle instead.
 */
export function interceptV3Rpc(
  etcd: EtcdServer,
  input: ProgramInput,
  system: System,
): ProgramInput {
  if (input.kind !== 'request' || etcd.phase.kind !== 'member') return input
  const { server } = etcd.phase
  if (input.request.path.startsWith(MEMBERS_PATH)) return changeMembers(server, input, system)
  if (input.request.path !== PUT_PATH) return input
  if (server.membership.members.get(server.id)?.isLearner === true) {
    system.sendResponse(
      input.exchange,
      { status: 503, headers: [] },
      'rpc not supported for learner',
    )
    return NO_OP
  }
  // A quorum read stands in for the Put's log entry. The v3 store is not compared here.
  const read = createV2LogRequest({ method: 'QGET', path: '/1' })
  const { exchange } = input
  const pending = { exchange, context: CALL, startedUs: system.monotonic() }
  proposeV2Request(server, read, pending, system)
  return NO_OP
}

const CALL = { kind: 'remote-call' } as const

/** JSON body of a request to `MEMBERS_PATH`. */
export interface MemberBody {
  readonly peerURLs: readonly string[]
  readonly isLearner: boolean
}

const CHANGES: Readonly<Record<string, 'add' | 'update' | 'remove'>> = {
  POST: 'add',
  PUT: 'update',
  DELETE: 'remove',
}

function changeMembers(
  server: Server,
  { exchange, request }: Request,
  system: System,
): ProgramInput {
  const { peerURLs, isLearner } = JSON.parse(String(request.body)) as MemberBody
  const kind = assertDefined(
    CHANGES[request.method],
    'a membership request must use POST, PUT or DELETE',
  )
  const parsed = kind === 'remove' ? NO_URLS : parseEtcdUrls(peerURLs)
  const peerUrls = parsed.kind === 'urls' ? parsed.urls : []
  const unixSeconds = Math.floor(system.wallClock() / MICROS_PER_SECOND)
  const pathId = request.path.slice(MEMBERS_PATH.length + 1)
  const id = pathId === '' ? computeAddedMemberId(peerUrls, unixSeconds) : pathId
  const member: Member = { id, peerUrls, name: '', clientUrls: [], isLearner }
  const error =
    parsed.kind === 'urls' ? validateChange(server, kind, member, system) : parsed.message
  if (error !== undefined) {
    system.sendResponse(exchange, { status: 503, headers: [] }, error)
    return NO_OP
  }
  const pending = { exchange, context: CALL, startedUs: system.monotonic() }
  proposeMemberChange(server, { kind, member }, pending, system)
  return NO_OP
}

const NO_URLS = { kind: 'urls', urls: [] } as const

function validateChange(
  server: Server,
  kind: 'add' | 'update' | 'remove',
  member: Member,
  system: System,
): string | undefined {
  if (kind === 'update') return undefined
  const error =
    kind === 'add'
      ? validateMemberAdd(server, member, system)
      : validateMemberRemove(server, member.id, system)
  return error && MEMBERSHIP_ERRORS[error]
}
