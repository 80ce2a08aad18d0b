import type { ConfState } from '../../raft/conf-change.ts'
import type { EntryId } from '../../raft/log/entry.ts'
import type { MessageKind } from '../../raft/message.ts'
import type { PanicReason } from '../../raft/panic.ts'
import type { RaftEvent } from '../../raft/trace-events.ts'
import { formatDecimalId, type HexId } from '../ids.ts'
import type { LogLevel } from '../logger.ts'

/** A log line of upstream's raft package. */
export interface RaftLogLine {
  readonly level: LogLevel
  readonly text: string
}

/** Maps a Raft ID to the member's hex ID. */
export type MemberIdLookup = (raftId: number) => HexId

const MESSAGE_TYPE_NAMES: Partial<Record<MessageKind, string>> = {
  app: 'MsgApp',
  'app-resp': 'MsgAppResp',
  vote: 'MsgVote',
  'vote-resp': 'MsgVoteResp',
  'pre-vote': 'MsgPreVote',
  'pre-vote-resp': 'MsgPreVoteResp',
  snap: 'MsgSnap',
  heartbeat: 'MsgHeartbeat',
  'heartbeat-resp': 'MsgHeartbeatResp',
  'timeout-now': 'MsgTimeoutNow',
  'transfer-leader': 'MsgTransferLeader',
}

const messageTypeName = (kind: MessageKind): string => MESSAGE_TYPE_NAMES[kind] ?? kind
const formatEntryId = ({ term, index }: EntryId): string => `logterm: ${term}, index: ${index}`

/**
 * Returns the line that etcd 3.4's raft package logs for an event, or undefined if it logs nothing.
 *
 * Source: etcd v3.4.23, raft/raft.go, raft/log.go, raft/log_unstable.go.
 */
export function formatRaftEvent(
  event: RaftEvent,
  toMemberId: MemberIdLookup,
): RaftLogLine | undefined {
  const localId = toMemberId(event.node)
  const line = (text: string, level: LogLevel = 'I'): RaftLogLine => ({ level, text })
  switch (event.kind) {
    case 'switched-configuration':
      return line(
        `${localId} switched to configuration ${formatConfState(event.configuration, toMemberId)}`,
      )
    case 'became-follower':
    case 'became-candidate':
    case 'became-leader':
    case 'became-pre-candidate':
      return line(`${localId} became ${event.kind.slice('became-'.length)} at term ${event.term}`)
    case 'started': {
      const peers = event.voters.map(toMemberId).join(',')
      const { term, commit, applied, lastIndex, lastTerm } = event
      const position = `commit: ${commit}, applied: ${applied}, lastindex: ${lastIndex}, lastterm: ${lastTerm}`
      return line(`newRaft ${localId} [peers: [${peers}], term: ${term}, ${position}]`)
    }
    case 'starting-election':
      return line(`${localId} is starting a new election at term ${event.term}`)
    case 'quorum-inactive':
      return line(`${localId} stepped down to follower since quorum is not active`, 'W')
    case 'unpromotable':
      return line(`${localId} is unpromotable and can not campaign; ignoring MsgHup`, 'W')
    case 'log-conflict': {
      const terms = `existing term: ${event.existingTerm}, conflicting term: ${event.conflictingTerm}`
      return line(`found conflict at index ${event.index} [${terms}]`)
    }
    case 'unstable-replaced':
      return line(`replace the unstable entries from index ${event.index}`)
    case 'unstable-truncated':
      return line(`truncate the unstable entries before index ${event.index}`)
    case 'proposal-dropped-leaderless':
      return line(`${localId} no leader at term ${event.term}; dropping proposal`)
    default:
      return (
        formatVoteEvent(event, localId, toMemberId) ??
        formatTransferEvent(event, localId, toMemberId)
      )
  }
}

/**
 * Returns upstream's message for a Raft panic.
 *
 * Source: etcd v3.4.23, raft/log.go, commitTo; raft/raft.go, Step and becomeLeader.
 */
export function formatRaftPanic(reason: PanicReason): string {
  switch (reason.kind) {
    case 'commit-beyond-log': {
      const { commit, lastIndex } = reason
      const range = `tocommit(${commit}) is out of range [lastIndex(${lastIndex})]`
      return `${range}. Was the raft log corrupted, truncated, or lost?`
    }
    case 'campaign-with-snapshot': {
      const detail = 'requested index is unavailable due to compaction'
      return `unexpected error getting unapplied entries (${detail})`
    }
    case 'empty-snapshot':
      return 'need non-empty snapshot'
    case 'removed-all-voters':
      return 'removed all voters'
    case 'removed-candidate-won':
      return 'runtime error: invalid memory address or nil pointer dereference'
  }
}

function formatVoteEvent(
  event: RaftEvent,
  localId: HexId,
  toMemberId: MemberIdLookup,
): RaftLogLine | undefined {
  const line = (text: string): RaftLogLine => ({ level: 'I', text })
  switch (event.kind) {
    case 'vote-requested': {
      const request = `sent ${messageTypeName(event.request)} request to ${toMemberId(event.to)}`
      return line(`${localId} [${formatEntryId(event.last)}] ${request} at term ${event.term}`)
    }
    case 'vote-granted':
    case 'vote-rejected':
    case 'vote-ignored-in-lease': {
      const vote = event.vote === 0 ? '0' : toMemberId(event.vote)
      const verb = {
        'vote-granted': 'cast',
        'vote-rejected': 'rejected',
        'vote-ignored-in-lease': 'ignored',
      }[event.kind]
      const preposition = event.kind === 'vote-granted' ? 'for' : 'from'
      const lease = `: lease is not expired (remaining ticks: ${event.remainingTicks})`
      const tail = event.kind === 'vote-ignored-in-lease' ? lease : ''
      const { logTerm, index } = event.message
      const candidateLast = { term: logTerm, index }
      const candidate = `${toMemberId(event.message.from)} [${formatEntryId(candidateLast)}]`
      const head = `${localId} [${formatEntryId(event.last)}, vote: ${vote}]`
      return line(
        `${head} ${verb} ${messageTypeName(event.message.kind)} ${preposition} ${candidate} at term ${event.term}${tail}`,
      )
    }
    case 'vote-received': {
      const response = `${messageTypeName(event.response)}${event.isRejected ? ' rejection' : ''}`
      return line(
        `${localId} received ${response} from ${toMemberId(event.from)} at term ${event.term}`,
      )
    }
    case 'votes-counted': {
      // etcd 3.4 logs the tally only when a response arrives, not for the candidate's own vote.
      if (event.granted + event.rejected === 1) return undefined
      const votes = `${event.granted} ${messageTypeName(event.response)} votes`
      return line(`${localId} has received ${votes} and ${event.rejected} vote rejections`)
    }
    case 'higher-term':
    case 'lower-term-ignored': {
      const isHigher = event.kind === 'higher-term'
      const verb = isHigher ? 'received' : 'ignored'
      const description = `${messageTypeName(event.message.kind)} message with ${isHigher ? 'higher' : 'lower'} term`
      const from = `${toMemberId(event.message.from)} [term: ${event.message.term}]`
      return line(`${localId} [term: ${event.term}] ${verb} a ${description} from ${from}`)
    }
    default:
      return undefined
  }
}

function formatTransferEvent(
  event: RaftEvent,
  localId: HexId,
  toMemberId: MemberIdLookup,
): RaftLogLine | undefined {
  const line = (text: string): RaftLogLine => ({ level: 'I', text })
  switch (event.kind) {
    case 'transfer-started':
      return line(
        `${localId} [term ${event.term}] starts to transfer leadership to ${toMemberId(event.target)}`,
      )
    case 'timeout-now-sent-at-once': {
      const target = toMemberId(event.target)
      const detail = `immediately as ${target} already has up-to-date log`
      return line(`${localId} sends MsgTimeoutNow to ${target} ${detail}`)
    }
    case 'timeout-now-sent-after-append': {
      const detail = 'after received MsgAppResp'
      return line(`${localId} sent MsgTimeoutNow to ${toMemberId(event.target)} ${detail}`)
    }
    case 'timeout-now-received': {
      const description = `received MsgTimeoutNow from ${toMemberId(event.from)}`
      return line(
        `${localId} [term ${event.term}] ${description} and starts an election to get leadership.`,
      )
    }
    default:
      return undefined
  }
}

/** Formats the voters and learners as decimal IDs in ascending order. */
function formatConfState({ voters, learners }: ConfState, toMemberId: MemberIdLookup): string {
  // A snapshot taken while the bootstrap entries are being applied has voters whose member IDs are
  // not known yet. Their Raft IDs are printed instead.
  const list = (ids: readonly number[]) =>
    ids.map((id) => formatDecimalId(toMemberId(id) || id.toString(16))).join(' ')
  const tail = learners.length === 0 ? '' : ` learners=(${list(learners)})`
  return `voters=(${list(voters)})${tail}`
}
