import { answerVote, checkQuorum, hup, ignoresVote, judgeVote, takeVote } from './election.ts'
import { takeAppend, takeHeartbeat, takeSnapshot } from './follower.ts'
import {
  takeAppendResponse,
  takeHeartbeatResponse,
  takeSnapshotStatus,
  takeUnreachable,
} from './leader-responses.ts'
import { takeStorageAppend, takeStorageApply, takeStoredSnapshot } from './log/storage-responses.ts'
import { draftMessage, type Message, type MessageKind } from './message.ts'
import { proposeAsLeader } from './propose.ts'
import { type Raft, tell } from './raft.ts'
import { takeRead } from './read-index.ts'
import type { StepError } from './ready.ts'
import { broadcastHeartbeats } from './replicate.ts'
import { becomeFollower } from './role.ts'
import { acknowledge, post } from './send.ts'
import { findMember } from './tracker.ts'
import { beginTransfer } from './transfer.ts'

type Handler = (raft: Raft, message: Message) => void
type Handlers = { readonly [Kind in MessageKind]?: Handler }

/** What all roles do alike. */
const EVERYBODY: Handlers = {
  hup: (raft) => hup(raft, false),
  vote: judgeVote,
  'pre-vote': judgeVote,
  'storage-append-resp': takeStorageAppend,
  'storage-apply-resp': takeStorageApply,
}

const FOLLOWER: Handlers = {
  ...EVERYBODY,
  'transfer-leader': forward,
  'read-index': forward,
  'forget-leader': forgetLeader,
  'timeout-now': (raft, { from }) => {
    tell(raft, { kind: 'timeout-now-received', from })
    hup(raft, true)
  },
  'read-index-resp': takeReadAnswer,
}

const CANDIDATE: Handlers = {
  ...EVERYBODY,
  'vote-resp': takeVote,
  'pre-vote-resp': takeVote,
  'timeout-now': (raft, { from }) =>
    tell(raft, { kind: 'timeout-now-ignored', role: raft.role, from }),
}

const LEADER: Handlers = {
  ...EVERYBODY,
  beat: broadcastHeartbeats,
  'check-quorum': checkQuorum,
  'read-index': takeRead,
  'forget-leader': () => {},
}

/**
 * Handles one message: terms first, then what the role does with it.
 *
 * Source: etcd-io/raft, raft.go, Step.
 */
export function stepRaft(raft: Raft, message: Message): StepError | undefined {
  const { kind, term } = message
  if (term > raft.term) {
    if (!takeHigherTerm(raft, message)) return undefined
  } else if (term < raft.term && term !== 0) {
    takeLowerTerm(raft, message)
    return undefined
  }
  if (kind === 'prop') return takeProposal(raft, message)
  if (raft.role === 'leader') stepLeader(raft, message)
  else stepOther(raft, message)
  return undefined
}

/** What is frequent is told apart without a look into a table, which would take a tenth of all time. */
function stepLeader(raft: Raft, message: Message): void {
  const { kind, from } = message
  const peer = findMember(raft.members, from)
  const handle = kind === 'app-resp' || kind === 'heartbeat-resp' ? undefined : LEADER[kind]
  if (handle !== undefined) handle(raft, message)
  else if (peer === undefined) tell(raft, { kind: 'no-progress', peer: from })
  else if (kind === 'app-resp') takeAppendResponse(raft, peer, message)
  else if (kind === 'heartbeat-resp') takeHeartbeatResponse(raft, peer, message)
  else if (kind === 'snap-status') takeSnapshotStatus(raft, peer, message)
  else if (kind === 'unreachable') takeUnreachable(raft, peer)
  else if (kind === 'transfer-leader') beginTransfer(raft, peer)
}

function stepOther(raft: Raft, message: Message): void {
  const { kind, from, term } = message
  if (!isFromLeader(kind)) {
    const handlers = raft.role === 'follower' ? FOLLOWER : CANDIDATE
    handlers[kind]?.(raft, message)
    return
  }
  // Somebody else has won this term.
  if (raft.role !== 'follower') becomeFollower(raft, term, from)
  raft.electionElapsed = 0
  raft.leader = from
  if (kind === 'app') takeAppend(raft, message)
  else if (kind === 'heartbeat') takeHeartbeat(raft, message)
  else takeSnapshot(raft, message)
}

/** Whether only the leader of a term sends such messages. */
function isFromLeader(kind: MessageKind): boolean {
  return kind === 'app' || kind === 'heartbeat' || kind === 'snap'
}

/** False when the message is not to be handled at all. */
function takeHigherTerm(raft: Raft, message: Message): boolean {
  const { kind, from, term } = message
  if ((kind === 'vote' || kind === 'pre-vote') && ignoresVote(raft, message)) return false
  // Pre-votes are about a term that may never begin.
  if (kind === 'pre-vote' || (kind === 'pre-vote-resp' && !message.isRejected)) return true
  tell(raft, { kind: 'higher-term', message })
  becomeFollower(raft, term, isFromLeader(kind) ? from : 0)
  return true
}

function takeLowerTerm(raft: Raft, message: Message): void {
  const { kind, from } = message
  const { checkQuorum: checks, preVote, rules } = raft.config
  if (!rules.answersOldTerms) tell(raft, { kind: 'lower-term-ignored', message })
  else if ((checks || preVote) && (kind === 'app' || kind === 'heartbeat')) {
    // A leader of an old term would never hear of the new one otherwise: votes of its peers may be
    // ignored by everybody who still trusts it.
    acknowledge(raft, from, 0)
  } else if (kind === 'pre-vote') answerVote(raft, message, false)
  else if (kind === 'storage-append-resp') {
    // What was written under an old term may have been written over since: only a snapshot counts.
    if (message.index !== 0) tell(raft, { kind: 'stale-append-ack', message })
    takeStoredSnapshot(raft, message)
  } else tell(raft, { kind: 'lower-term-ignored', message })
}

function takeProposal(raft: Raft, message: Message): StepError | undefined {
  const { role, leader } = raft
  if (role === 'leader') return proposeAsLeader(raft, message.entries)
  const isKept = raft.config.disableProposalForwarding
  if (isKept && leader !== 0) tell(raft, { kind: 'proposal-not-forwarded', leader })
  else forward(raft, message)
  return isKept || leader === 0 ? 'proposal-dropped' : undefined
}

/** Passes a message on to the leader. Proposals and reads carry no term and live through a change of it. */
function forward(raft: Raft, message: Message): void {
  const { kind, entries } = message
  const { leader } = raft
  const what = kind === 'prop' ? 'proposal' : kind === 'read-index' ? 'read' : 'transfer'
  const term = kind === 'transfer-leader' ? raft.term : 0
  if (leader === 0) tell(raft, { kind: `${what}-dropped-leaderless` })
  else {
    const from = raft.config.rules.forwardsAsOwn ? raft.id : message.from || raft.id
    const forwarded = draftMessage(kind, from, leader, term)
    forwarded.entries = entries
    post(raft, forwarded)
  }
}

function forgetLeader(raft: Raft): void {
  const { leader } = raft
  if (raft.config.readOnly === 'lease-based') tell(raft, { kind: 'forget-leader-ignored' })
  else if (leader !== 0) {
    tell(raft, { kind: 'forgot-leader', leader })
    raft.leader = 0
  }
}

function takeReadAnswer(raft: Raft, { from, index, entries }: Message): void {
  const [entry] = entries
  if (entry !== undefined && entries.length === 1)
    raft.readStates.push({ index, token: entry.data })
  else tell(raft, { kind: 'read-answer-malformed', from, count: entries.length })
}
