import { assert } from '../../base/assert.ts'
import { EMPTY_ENTRY } from './log/entry.ts'
import { endOf, firstIndex, lastIndex, slice } from './log/log.ts'
import type { Message } from './message.ts'
import { RaftPanic } from './panic.ts'
import { becomeReplicate } from './progress.ts'
import { appendOwn } from './propose.ts'
import { jointVote, majorityVote, type VoteResult } from './quorum.ts'
import { type Raft, tell } from './raft.ts'
import { broadcastAppends } from './replicate.ts'
import { becomeCandidate, becomeFollower, becomePreCandidate, resetTo } from './role.ts'
import { send } from './send.ts'
import { findMember } from './tracker.ts'

/** Marks the vote requests of a candidate that the leader itself asked to campaign. */
const TRANSFER_CONTEXT = 'CampaignTransfer'

/** Whether the node may campaign at all, as for its place in the cluster. */
export function isPromotable(raft: Raft): boolean {
  const own = findMember(raft.members, raft.id)
  if (own === undefined || own.isLearner) return false
  return raft.config.rules.campaignChecks === 'lax' || raft.log.unstable.snapshot === undefined
}

/**
 * Begins a campaign, unless the node leads, may not, or has a change of the configuration to apply first.
 *
 * @param isTransfer The leader asked for it: votes are then asked for at once, and leases do not count.
 * @throws {RaftPanic} as etcd 3.4 does with a snapshot that is not stored yet.
 *
 * Source: etcd-io/raft, raft.go, hup.
 */
export function hup(raft: Raft, isTransfer: boolean): void {
  if (raft.role === 'leader') tell(raft, { kind: 'hup-ignored-by-leader' })
  else if (!isPromotable(raft)) tell(raft, { kind: 'unpromotable' })
  else if (!mayCampaign(raft, isTransfer)) tell(raft, { kind: 'campaign-blocked' })
  else {
    tell(raft, { kind: 'starting-election' })
    campaign(raft, isTransfer ? 'transfer' : raft.config.preVote ? 'pre-election' : 'election')
  }
}

function mayCampaign(raft: Raft, isTransfer: boolean): boolean {
  const { rules } = raft.config
  if (isTransfer && rules.campaignChecks === 'lax') return true
  return rules.mayCampaign(hasUnappliedConfChange(raft))
}

const SCAN = 1024

function hasUnappliedConfChange({ log, config }: Raft): boolean {
  const isLax = config.rules.campaignChecks === 'lax'
  // The entries before a snapshot that is not stored yet are gone, and etcd 3.4 asks for them.
  if (isLax && log.applied + 1 < firstIndex(log)) {
    throw new RaftPanic({ kind: 'campaign-with-snapshot' })
  }
  for (let low = log.applied + 1; low <= log.committed; low += SCAN) {
    const high = Math.min(low + SCAN, log.committed + 1)
    for (const { change, kind } of slice(log, low, high, Number.POSITIVE_INFINITY)) {
      if (change !== undefined && (!isLax || kind === 'conf-change')) return true
    }
  }
  return false
}

function campaign(raft: Raft, kind: 'pre-election' | 'election' | 'transfer'): void {
  const isPre = kind === 'pre-election'
  if (isPre) becomePreCandidate(raft)
  else becomeCandidate(raft)
  const term = isPre ? raft.term + 1 : raft.term
  const request = isPre ? 'pre-vote' : 'vote'
  const { countsOwnAtOnce } = raft.config.rules
  if (countsOwnAtOnce && countVote(raft, raft.id, false) === 'won') {
    // Who needs no other vote tells nobody: learners hear of it by the next heartbeat.
    if (isPre) campaign(raft, 'election')
    else becomeLeader(raft)
    return
  }
  const last = endOf(raft.log)
  for (const { id: to } of raft.members.voters) {
    if (to !== raft.id) {
      tell(raft, { kind: 'vote-requested', request, last, to })
      const context = kind === 'transfer' ? TRANSFER_CONTEXT : ''
      send(raft, { kind: request, to, term, index: last.index, logTerm: last.term, context })
    } else if (!countsOwnAtOnce) {
      // The own vote counts when it is durable, as everybody's.
      send(raft, { kind: responseOf(raft), to, term })
    }
  }
}

/** The answers that the present campaign waits for. */
function responseOf({ role }: Raft): 'vote-resp' | 'pre-vote-resp' {
  return role === 'pre-candidate' ? 'pre-vote-resp' : 'vote-resp'
}

/**
 * Judges a request for a vote; terms have been settled.
 *
 * Source: etcd-io/raft, raft.go, Step, MsgVote and MsgPreVote.
 */
export function judgeVote(raft: Raft, message: Message): void {
  const isPre = message.kind === 'pre-vote'
  const isGranted = raft.config.rules.grantsVote({
    from: message.from,
    ownVote: raft.vote,
    leader: raft.leader,
    isFuturePreVote: isPre && message.term > raft.term,
    last: { term: message.logTerm, index: message.index },
    ownLast: endOf(raft.log),
  })
  answerVote(raft, message, isGranted)
  if (!isGranted || isPre) return
  raft.electionElapsed = 0
  raft.vote = message.from
}

/** Grants a vote for the term it is asked for, or refuses it in the own one. */
export function answerVote(raft: Raft, message: Message, isGranted: boolean): void {
  tellVote(raft, message, isGranted ? 'vote-granted' : 'vote-rejected')
  const kind = message.kind === 'pre-vote' ? 'pre-vote-resp' : 'vote-resp'
  const term = isGranted ? message.term : raft.term
  send(raft, { kind, to: message.from, term, isRejected: !isGranted })
}

/** Whether a request for a vote is not even heard, because the leader is alive. */
export function ignoresVote(raft: Raft, message: Message): boolean {
  const { checkQuorum, electionTicks, rules } = raft.config
  const { leader, electionElapsed } = raft
  const isTransfer = message.context === TRANSFER_CONTEXT
  const isLeased = rules.isLeased({
    checkQuorum,
    leader,
    electionElapsed,
    electionTicks,
    isTransfer,
  })
  if (isLeased) tellVote(raft, message, 'vote-ignored-in-lease')
  return isLeased
}

function tellVote(
  raft: Raft,
  message: Message,
  kind: 'vote-granted' | 'vote-rejected' | 'vote-ignored-in-lease',
): void {
  const remainingTicks = raft.config.electionTicks - raft.electionElapsed
  tell(raft, { kind, message, last: endOf(raft.log), vote: raft.vote, remainingTicks })
}

/** Takes in an answer to the present campaign. */
export function takeVote(raft: Raft, { kind, from, isRejected }: Message): void {
  if (kind !== responseOf(raft)) return
  const result = countVote(raft, from, isRejected)
  if (result === 'won') winCampaign(raft)
  else if (result === 'lost') becomeFollower(raft, raft.term, 0)
}

function winCampaign(raft: Raft): void {
  if (raft.role === 'pre-candidate') {
    campaign(raft, 'election')
    return
  }
  becomeLeader(raft)
  broadcastAppends(raft)
}

function becomeLeader(raft: Raft): void {
  assert(raft.role !== 'follower', 'a follower campaigns before it leads')
  resetTo(raft, raft.term)
  raft.role = 'leader'
  raft.leader = raft.id
  const own = findMember(raft.members, raft.id)
  if (own !== undefined) {
    becomeReplicate(own)
    own.isRecentlyActive = true
  } else if (raft.config.rules.campaignChecks === 'lax') {
    throw new RaftPanic({ kind: 'removed-candidate-won' })
  }
  // Whatever was inherited may hold a change of the configuration that is not applied yet.
  raft.pendingConfIndex = lastIndex(raft.log)
  const isAppended = appendOwn(raft, [EMPTY_ENTRY])
  assert(isAppended, 'the empty entry of a new leader is never refused')
  tell(raft, { kind: 'became-leader' })
}

function countVote(raft: Raft, from: number, isRejected: boolean): VoteResult {
  const { votes, members } = raft
  const response = responseOf(raft)
  tell(raft, { kind: 'vote-received', response, from, isRejected })
  if (!votes.has(from)) votes.set(from, !isRejected)
  if (raft.context.observe !== undefined) {
    const cast = members.voters.flatMap(({ id }) => votes.get(id) ?? [])
    const granted = cast.filter((vote) => vote).length
    tell(raft, { kind: 'votes-counted', response, granted, rejected: cast.length - granted })
  }
  return voteOn(raft, (id) => votes.get(id))
}

function voteOn(raft: Raft, voteOf: (id: number) => boolean | undefined): VoteResult {
  const { voters, votersOutgoing } = raft.members.configuration
  const { rules } = raft.config
  return jointVote(majorityVote(voters, voteOf, rules), majorityVote(votersOutgoing, voteOf, rules))
}

/**
 * A leader that has not heard of a quorum for an election timeout steps down.
 *
 * Source: etcd-io/raft, raft.go, stepLeader, MsgCheckQuorum.
 */
export function checkQuorum(raft: Raft): void {
  const { members } = raft
  const isActive =
    voteOn(raft, (id) => findMember(members, id)?.isRecentlyActive ?? false) === 'won'
  if (!raft.config.rules.keepsLeading(isActive)) {
    tell(raft, { kind: 'quorum-inactive' })
    becomeFollower(raft, raft.term, 0)
  }
  for (const peer of members.all) {
    if (peer.id !== raft.id) peer.isRecentlyActive = false
  }
}
