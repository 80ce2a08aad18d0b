import { present } from '../../../src/base/assert.ts'
import {
  refuseAddition,
  refuseRemoval,
} from '../../../src/etcd/server/api/strict-reconfig-check.ts'
import { logRequest } from '../../../src/etcd/server/apply/v2.ts'
import { addedMemberId } from '../../../src/etcd/server/ids.ts'
import type { Member } from '../../../src/etcd/server/member.ts'
import { readUrls } from '../../../src/etcd/server/options/urls.ts'
import { proposeMemberChange, proposeRequest } from '../../../src/etcd/server/raft/propose.ts'
import type { Etcd34, Server } from '../../../src/etcd/server/state.ts'
import type { ProgramInput } from '../../../src/sim/host/program.ts'
import type { System } from '../../../src/sim/host/system.ts'

/** Changes the members without what the second version's API says about it; its requests otherwise. */
export const MEMBERS_PATH = '/driver/members'

/** Puts a value of the third version. */
export const PUT_PATH = '/driver/put'

type Request = Extract<ProgramInput, { kind: 'request' }>

/** Nobody's exchange: a member that is told of its end does nothing. */
const NOTHING: ProgramInput = { kind: 'aborted', exchange: 0 }

const MICROS_PER_SECOND = 1_000_000

/**
 * E2: what a member handles instead of an input: calls of the third version that the simulated
 * program does not have turn into what they put into the log.
 */
export function withRemoteCalls(etcd: Etcd34, input: ProgramInput, system: System): ProgramInput {
  if (input.kind !== 'request' || etcd.stage.kind !== 'member') return input
  const { server } = etcd.stage
  if (input.request.path.startsWith(MEMBERS_PATH)) return changeMembers(server, input, system)
  if (input.request.path !== PUT_PATH) return input
  if (server.membership.members.get(server.id)?.isLearner === true) {
    system.answer(input.exchange, { status: 503, headers: [] }, 'rpc not supported for learner')
    return NOTHING
  }
  // A read with quorum takes the place of the value in the log; that store is not simulated.
  const read = logRequest({ method: 'QGET', path: '/1' })
  const { exchange } = input
  const waiting = { exchange, purpose: CALL, startedUs: system.monotonic() }
  proposeRequest(server, read, waiting, system)
  return NOTHING
}

const CALL = { kind: 'remote-call' } as const

/** What the driver wrote into the body of a change. */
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
  const kind = present(CHANGES[request.method], 'the driver knows what it asks for')
  const reading = kind === 'remove' ? NO_URLS : readUrls(peerURLs)
  const peerUrls = reading.kind === 'urls' ? reading.urls : []
  const unixSeconds = Math.floor(system.wallClock() / MICROS_PER_SECOND)
  const named = request.path.slice(MEMBERS_PATH.length + 1)
  const id = named === '' ? addedMemberId(peerUrls, unixSeconds) : named
  const member: Member = { id, peerUrls, name: '', clientUrls: [], isLearner }
  const refusal = reading.kind === 'urls' ? refuse(server, kind, member, system) : reading.message
  if (refusal !== undefined) {
    system.answer(exchange, { status: 503, headers: [] }, refusal)
    return NOTHING
  }
  const waiting = { exchange, purpose: CALL, startedUs: system.monotonic() }
  proposeMemberChange(server, { kind, member }, waiting, system)
  return NOTHING
}

const NO_URLS = { kind: 'urls', urls: [] } as const

function refuse(
  server: Server,
  kind: 'add' | 'update' | 'remove',
  member: Member,
  system: System,
): string | undefined {
  if (kind === 'add') return refuseAddition(server, member, system)
  return kind === 'remove' ? refuseRemoval(server, member.id, system) : undefined
}
