import { assert } from '../../base/assert.ts'
import { EMPTY_ENTRY, type Entry } from './log/entry.ts'
import { firstIndex, lastEntryId, lastIndex, readEntries } from './log/log.ts'
import type { Message } from './message.ts'
import { RaftPanic } from './panic.ts'
import { startPipeline } from './progress.ts'
import { appendAsLeader } from './propose.ts'
import { hasQuorum, type VoteResult, voteResult } from './quorum.ts'
import { emit, type Raft } from './raft.ts'
import { broadcastAppends } from './replicate.ts'
import { becomeFollower, changeRole } from './role.ts'
import { send } from './send.ts'
import { findMember } from './tracker.ts'

/** The context of the vote requests in a leadership transfer. Voters then ignore the leader lease. */
const TRANSFER_CONTEXT = 'CampaignTransfer'

/** One round of voting. An election is a `VOTE` round, optionally preceded by a `PRE_VOTE` round. */
interface Round {
  readonly role: 'pre-candidate' | 'candidate'
  readonly request: 'pre-vote' | 'vote'
  readonly response: 'pre-vote-resp' | 'vote-resp'
  readonly context: string
}

const PRE_VOTE: Round = {
  role: 'pre-candidate',
  request: 'pre-vote',
  response: 'pre-vote-resp',
  context: '',
}
const VOTE: Round = { role: 'candidate', request: 'vote', response: 'vote-resp', context: '' }
const TRANSFER_VOTE: Round = { ...VOTE, context: TRANSFER_CONTEXT }

/** Returns true if the node is a voter and is not waiting for a snapshot to be written. */
export function isPromotable({ members, id, config, log }: Raft): boolean {
  const self = findMember(members, id)
  if (self === undefined || self.isLearner) return false
  return config.version.campaignChecks === 'lax' || log.pendingSnapshot === undefined
}

/**
 * Starts an election if the node is eligible.
 *
 * @param isTransfer - True if the leader requested the election, which then has no pre-vote.
 * @throws {RaftPanic} in etcd 3.4, if a snapshot is waiting to be written.
 */
export function startElection(raft: Raft, isTransfer: boolean): void {
  const reason = findIneligibilityReason(raft, isTransfer)
  emit(raft, { kind: reason ?? 'starting-election' })
  if (reason !== undefined) return
  startRound(raft, isTransfer ? TRANSFER_VOTE : raft.config.preVote ? PRE_VOTE : VOTE)
}

function findIneligibilityReason(raft: Raft, isTransfer: boolean) {
  const { log, applyCursor, config } = raft
  if (raft.role === 'leader') return 'hup-ignored-by-leader'
  if (!isPromotable(raft)) return 'unpromotable'
  const isLax = config.version.campaignChecks === 'lax'
  if (isLax && isTransfer) return undefined
  const low = applyCursor.applied + 1
  // etcd 3.4 reads the unapplied entries even if a pending snapshot has replaced them.
  if (isLax && low < firstIndex(log)) throw new RaftPanic({ kind: 'campaign-with-snapshot' })
  const unapplied = readEntries(log, low, log.committed + 1, Number.POSITIVE_INFINITY)
  const isConfChange = ({ kind, change }: Entry) =>
    change !== undefined && (!isLax || kind === 'conf-change')
  return config.hooks.mayCampaign(unapplied.some(isConfChange)) ? undefined : 'campaign-blocked'
}

function startRound(raft: Raft, round: Round): void {
  const { role, request, response, context } = round
  const term = raft.term + 1
  // A pre-candidate requests votes for the next term without entering it.
  changeRole(raft, role, role === 'candidate' ? term : raft.term, 0)
  if (role === 'candidate') raft.vote = raft.id
  emit(raft, { kind: `became-${role}` })

  const { countsSelfImmediately } = raft.config.version
  if (countsSelfImmediately && countVote(raft, round, raft.id, true) === 'won') {
    // A sole voter sends nothing. Learners find the new leader through its first heartbeat.
    finishRound(raft, round)
    return
  }
  const last = lastEntryId(raft.log)
  for (const { id: to } of raft.members.voters) {
    if (to !== raft.id) {
      emit(raft, { kind: 'vote-requested', request, last, to })
      send(raft, { kind: request, to, term, index: last.index, logTerm: last.term, context })
    } else if (!countsSelfImmediately) {
      // Like any other vote, the candidate's own counts only when it is durable.
      send(raft, { kind: response, to, term })
    }
  }
}

export function handleVoteResponse(raft: Raft, { kind, from, isRejected }: Message): void {
  const round = kind === 'pre-vote-resp' ? PRE_VOTE : VOTE
  if (raft.role !== round.role) return
  const result = countVote(raft, round, from, !isRejected)
  if (result === 'lost') becomeFollower(raft, raft.term, 0)
  if (result !== 'won') return
  finishRound(raft, round)
  if (round === VOTE) broadcastAppends(raft)
}

function countVote(raft: Raft, { response }: Round, from: number, isGranted: boolean): VoteResult {
  const { votes, members } = raft
  emit(raft, { kind: 'vote-received', response, from, isRejected: !isGranted })
  if (!votes.has(from)) votes.set(from, isGranted)
  if (raft.context.observe !== undefined) {
    const count = (vote: boolean) =>
      members.voters.filter(({ id }) => votes.get(id) === vote).length
    emit(raft, { kind: 'votes-counted', response, granted: count(true), rejected: count(false) })
  }
  return voteResult(members, raft.config.hooks, ({ id }) => votes.get(id))
}

/** Moves on from a round that was won: to the real vote after a pre-vote, otherwise to leading. */
function finishRound(raft: Raft, round: Round): void {
  if (round === PRE_VOTE) startRound(raft, VOTE)
  else becomeLeader(raft)
}

function becomeLeader(raft: Raft): void {
  changeRole(raft, 'leader', raft.term, raft.id)
  const self = findMember(raft.members, raft.id)
  if (self !== undefined) {
    startPipeline(self)
    self.isRecentlyActive = true
  } else if (raft.config.version.campaignChecks === 'lax') {
    throw new RaftPanic({ kind: 'removed-candidate-won' })
  }
  // Any inherited entry could be an unapplied configuration change.
  raft.pendingConfIndex = lastIndex(raft.log)
  // Inherited entries commit only through an entry of the leader's term (Raft paper, section 8).
  const isAppended = appendAsLeader(raft, [EMPTY_ENTRY])
  assert(isAppended, 'the empty entry of a new leader is never dropped')
  emit(raft, { kind: 'became-leader' })
}

/** Grants or rejects a vote or pre-vote. The caller has already compared the terms. */
export function handleVoteRequest(raft: Raft, request: Message): void {
  const isPreVote = request.kind === 'pre-vote'
  const isGranted = raft.config.hooks.grantsVote({
    from: request.from,
    ownVote: raft.vote,
    leader: raft.leader,
    isFuturePreVote: isPreVote && request.term > raft.term,
    last: { term: request.logTerm, index: request.index },
    ownLast: lastEntryId(raft.log),
  })
  respondToVote(raft, request, isGranted)
  if (!isGranted || isPreVote) return
  raft.electionElapsed = 0
  raft.vote = request.from
}

/** A grant carries the requested term, and a rejection the voter's own. */
export function respondToVote(raft: Raft, request: Message, isGranted: boolean): void {
  emitVote(raft, request, isGranted ? 'vote-granted' : 'vote-rejected')
  const { response } = request.kind === 'pre-vote' ? PRE_VOTE : VOTE
  const term = isGranted ? request.term : raft.term
  send(raft, { kind: response, to: request.from, term, isRejected: !isGranted })
}

/** Returns true, and emits an event, if the leader lease makes the node ignore a vote request. */
export function ignoreVoteInLease(raft: Raft, request: Message): boolean {
  const { checkQuorum, electionTicks, hooks } = raft.config
  const { leader, electionElapsed } = raft
  const isTransfer = request.context === TRANSFER_CONTEXT
  const lease = { checkQuorum, leader, electionElapsed, electionTicks, isTransfer }
  if (!hooks.isLeased(lease)) return false
  emitVote(raft, request, 'vote-ignored-in-lease')
  return true
}

function emitVote(
  raft: Raft,
  message: Message,
  kind: 'vote-granted' | 'vote-rejected' | 'vote-ignored-in-lease',
): void {
  const remainingTicks = raft.config.electionTicks - raft.electionElapsed
  emit(raft, { kind, message, last: lastEntryId(raft.log), vote: raft.vote, remainingTicks })
}

/** Makes the leader step down unless a quorum has responded since the previous check. */
export function checkQuorum(raft: Raft): void {
  const { members, config } = raft
  const isActive = hasQuorum(members, config.hooks, (peer) => peer.isRecentlyActive)
  for (const peer of members.all) if (peer.id !== raft.id) peer.isRecentlyActive = false
  if (config.hooks.keepsLeading(isActive)) return
  emit(raft, { kind: 'quorum-inactive' })
  becomeFollower(raft, raft.term, 0)
}

/** Clears a follower's leader, which ends the lease and lets it grant votes immediately. */
export function handleForgetLeader(raft: Raft): void {
  const { leader } = raft
  if (raft.config.readOnly === 'lease-based') emit(raft, { kind: 'forget-leader-ignored' })
  else if (leader !== 0) {
    emit(raft, { kind: 'forgot-leader', leader })
    raft.leader = 0
  }
}
