import { NEVER, seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import type { MemberChange } from '../apply/membership.ts'
import { encodeRequest, type LogRequest } from '../apply/v2.ts'
import { encodeOperation, type LoggedOperation } from '../apply/v3/internal-raft-request.ts'
import { raftIdOf } from '../ids.ts'
import { activeSince } from '../transport/transport.ts'
import { armLimit, nextRequestId, requestNumber, type Waiting } from './pending-requests.ts'
import { askRaft, submit } from './raft-node.ts'
import { beginReading, onReadTimer } from './read-index.ts'
import type { RaftMember } from './state.ts'

/** How long a request may take. Source: etcd v3.4.23, etcdserver/config.go, ReqTimeout. */
export function requestLimitUs({ config }: Pick<RaftMember, 'config'>): number {
  return seconds(5) + 2 * config.electionTicks * config.tickUs
}

/** Puts a request into the log; who asked is answered when it is applied here, or after the limit. */
export function proposeRequest(
  server: RaftMember,
  request: LogRequest,
  waiting: Waiting,
  system: System,
): void {
  const id = enlist(server, waiting, system)
  submit(server, { kind: 'request', id, data: encodeRequest({ id, request }) }, system)
}

/** The same of a request of version 3. */
export function proposeOperation(
  server: RaftMember,
  { asker, operation }: Omit<LoggedOperation, 'id'>,
  waiting: Waiting,
  system: System,
): void {
  const id = enlist(server, waiting, system)
  submit(server, { kind: 'request', id, data: encodeOperation({ id, asker, operation }) }, system)
}

/** Lets a read wait until it would not be older than this moment. */
export function awaitReadable(server: RaftMember, waiting: Waiting, system: System): void {
  if (!server.rules.member.readsByIndex) {
    server.requests.concluded.push({ waiting, outcome: { kind: 'readable' } })
    return
  }
  server.reads.waiting = [...server.reads.waiting, waiting]
  beginReads(server, system)
}

/** Begins the next round of reads, if any wait and none is under way. */
export function beginReads(server: RaftMember, system: System): void {
  beginReading(server, requestLimitUs(server), (act) => askRaft(server, act, system), system)
}

/** The timer of the read index went off. */
export function onReadTimeout(server: RaftMember, system: System): void {
  onReadTimer(server, (act) => askRaft(server, act, system), system)
}

/** Puts a change of the membership into the log. */
export function proposeMemberChange(
  server: RaftMember,
  change: MemberChange,
  waiting: Waiting,
  system: System,
): void {
  const id = enlist(server, waiting, system)
  submit(server, { kind: 'change', id, change }, system)
}

/** Notes who waits for an entry of the log; gives the id that the entry must carry. */
function enlist(server: RaftMember, waiting: Waiting, system: System): string {
  const { requests } = server
  requests.waiting.set(requests.next, waiting)
  const id = nextRequestId(requests)
  if (waiting.limitUs === NEVER) return id
  const dueUs = system.monotonic() + (waiting.limitUs ?? requestLimitUs(server))
  const { limits } = requests
  let place = limits.length
  while (place > 0 && (limits[place - 1]?.dueUs ?? 0) > dueUs) place -= 1
  if (place === limits.length) limits.push({ id, dueUs })
  else limits.splice(place, 0, { id, dueUs })
  if (place === 0) armLimit(requests, system)
  return id
}

/** A request has reached its time limit. */
export function onLimit(server: RaftMember, system: System): void {
  const { driver, requests } = server
  const now = system.monotonic()
  while (requests.limits[0] !== undefined && requests.limits[0].dueUs <= now) {
    const [first] = requests.limits.splice(0, 1)
    if (first === undefined) break
    const unheard = driver.proposals.find(({ id }) => id === first.id)
    driver.proposals = driver.proposals.filter((proposal) => proposal !== unheard)
    const number = requestNumber(requests, first.id)
    const waiting = requests.waiting.get(number)
    if (waiting === undefined) continue
    requests.waiting.delete(number)
    server.counters.failedProposals += 1
    const isTold = unheard?.kind === 'change' || waiting.purpose.kind === 'v3'
    const cause = unheard !== undefined && isTold ? UNHEARD : causeOf(server, waiting.startedUs)
    requests.concluded.push({ waiting, outcome: { kind: 'timed-out', cause } })
  }
  armLimit(requests, system)
}

const TIMED_OUT = 'etcdserver: request timed out'
/**
 * Of what Raft never took for want of a leader: a change of the membership, or a request of version 3.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, configure, and v3_server.go: they pass on why proposing failed.
 */
const UNHEARD = 'context deadline exceeded'

/**
 * Why a request got no answer, as far as this member can tell.
 *
 * Source: etcd v3.4.23, etcdserver/v3_server.go, parseProposeCtxErr.
 */
function causeOf(server: RaftMember, startedUs: number): string {
  const { leadership, raft, config } = server
  // Only a member that was elected itself knows that the leader before it failed.
  const lostUs = leadership.ownSinceUs - 2 * config.electionTicks * config.tickUs
  if (startedUs > lostUs && startedUs < leadership.ownSinceUs) {
    return `${TIMED_OUT}, possibly due to previous leader failure`
  }
  if (raft.leader === 0) return TIMED_OUT
  const isConnected =
    raft.role === 'leader'
      ? isConnectedToQuorumSince(server, startedUs)
      : isConnectedSince(server, raft.leader, startedUs)
  return isConnected ? TIMED_OUT : `${TIMED_OUT}, possibly due to connection lost`
}

/** Whether a peer has been connected since before a moment of the monotonic clock. */
function isConnectedSince({ transport }: RaftMember, raftId: number, momentUs: number): boolean {
  const since = activeSince(transport, raftId)
  return since !== null && since < momentUs
}

/** The same of enough members for a quorum, this one counted. */
function isConnectedToQuorumSince(server: RaftMember, momentUs: number): boolean {
  const { members } = server.membership
  let connected = 0
  for (const id of members.keys()) {
    if (id === server.id || isConnectedSince(server, raftIdOf(id), momentUs)) connected += 1
  }
  return connected >= Math.floor(members.size / 2) + 1
}
