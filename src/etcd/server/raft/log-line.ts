import type { ConfState } from '../../raft/conf-change.ts'
import type { EntryId } from '../../raft/log/entry.ts'
import type { MessageKind } from '../../raft/message.ts'
import type { PanicReason } from '../../raft/panic.ts'
import type { RaftEvent } from '../../raft/trace-events.ts'
import { decimalId, type HexId } from '../ids.ts'
import type { Level } from '../logger.ts'

/** A line of package raft. */
export interface RaftLine {
  readonly level: Level
  readonly text: string
}

/** Names members by their numbers inside Raft. */
export type NameOf = (raftId: number) => HexId

const KINDS: Partial<Record<MessageKind, string>> = {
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

const kindName = (kind: MessageKind): string => KINDS[kind] ?? kind
const endText = ({ term, index }: EntryId): string => `logterm: ${term}, index: ${index}`

/**
 * What etcd 3.4's raft prints about an observation; undefined where it prints nothing.
 *
 * Source: etcd v3.4.23, raft/raft.go, raft/log.go, raft/log_unstable.go.
 */
export function raftLineOf(seen: RaftEvent, nameOf: NameOf): RaftLine | undefined {
  const own = nameOf(seen.node)
  const line = (text: string, level: Level = 'I'): RaftLine => ({ level, text })
  switch (seen.kind) {
    case 'switched-configuration':
      return line(
        `${own} switched to configuration ${configurationText(seen.configuration, nameOf)}`,
      )
    case 'became-follower':
    case 'became-candidate':
    case 'became-leader':
    case 'became-pre-candidate':
      return line(`${own} became ${seen.kind.slice('became-'.length)} at term ${seen.term}`)
    case 'started': {
      const peers = seen.voters.map(nameOf).join(',')
      const { term, commit, applied, lastIndex, lastTerm } = seen
      const place = `commit: ${commit}, applied: ${applied}, lastindex: ${lastIndex}, lastterm: ${lastTerm}`
      return line(`newRaft ${own} [peers: [${peers}], term: ${term}, ${place}]`)
    }
    case 'starting-election':
      return line(`${own} is starting a new election at term ${seen.term}`)
    case 'quorum-inactive':
      return line(`${own} stepped down to follower since quorum is not active`, 'W')
    case 'unpromotable':
      return line(`${own} is unpromotable and can not campaign; ignoring MsgHup`, 'W')
    case 'log-conflict': {
      const terms = `existing term: ${seen.existingTerm}, conflicting term: ${seen.conflictingTerm}`
      return line(`found conflict at index ${seen.index} [${terms}]`)
    }
    case 'unstable-replaced':
      return line(`replace the unstable entries from index ${seen.index}`)
    case 'unstable-truncated':
      return line(`truncate the unstable entries before index ${seen.index}`)
    case 'proposal-dropped-leaderless':
      return line(`${own} no leader at term ${seen.term}; dropping proposal`)
    default:
      return voteLine(seen, own, nameOf) ?? transferLine(seen, own, nameOf)
  }
}

/**
 * What a member says that ends because Raft cannot go on.
 *
 * Source: etcd v3.4.23, raft/log.go, commitTo; raft/raft.go, Step and becomeLeader.
 */
export function panicText(reason: PanicReason): string {
  switch (reason.kind) {
    case 'commit-beyond-log': {
      const { commit, lastIndex } = reason
      const range = `tocommit(${commit}) is out of range [lastIndex(${lastIndex})]`
      return `${range}. Was the raft log corrupted, truncated, or lost?`
    }
    case 'campaign-with-snapshot': {
      const why = 'requested index is unavailable due to compaction'
      return `unexpected error getting unapplied entries (${why})`
    }
    case 'removed-all-voters':
      return 'removed all voters'
    case 'removed-candidate-won':
      return 'runtime error: invalid memory address or nil pointer dereference'
  }
}

function voteLine(seen: RaftEvent, own: HexId, nameOf: NameOf): RaftLine | undefined {
  const line = (text: string): RaftLine => ({ level: 'I', text })
  switch (seen.kind) {
    case 'vote-requested': {
      const request = `sent ${kindName(seen.request)} request to ${nameOf(seen.to)}`
      return line(`${own} [${endText(seen.last)}] ${request} at term ${seen.term}`)
    }
    case 'vote-granted':
    case 'vote-rejected':
    case 'vote-ignored-in-lease': {
      const vote = seen.vote === 0 ? '0' : nameOf(seen.vote)
      const verb = {
        'vote-granted': 'cast',
        'vote-rejected': 'rejected',
        'vote-ignored-in-lease': 'ignored',
      }[seen.kind]
      const way = seen.kind === 'vote-granted' ? 'for' : 'from'
      const lease = `: lease is not expired (remaining ticks: ${seen.remainingTicks})`
      const tail = seen.kind === 'vote-ignored-in-lease' ? lease : ''
      const { logTerm, index } = seen.message
      const candidateLast = { term: logTerm, index }
      const candidate = `${nameOf(seen.message.from)} [${endText(candidateLast)}]`
      const head = `${own} [${endText(seen.last)}, vote: ${vote}]`
      return line(
        `${head} ${verb} ${kindName(seen.message.kind)} ${way} ${candidate} at term ${seen.term}${tail}`,
      )
    }
    case 'vote-received': {
      const answer = `${kindName(seen.response)}${seen.isRejected ? ' rejection' : ''}`
      return line(`${own} received ${answer} from ${nameOf(seen.from)} at term ${seen.term}`)
    }
    case 'votes-counted': {
      // The own vote alone is not worth a line: 3.4 counts when an answer comes.
      if (seen.granted + seen.rejected === 1) return undefined
      const votes = `${seen.granted} ${kindName(seen.response)} votes`
      return line(`${own} has received ${votes} and ${seen.rejected} vote rejections`)
    }
    case 'higher-term':
    case 'lower-term-ignored': {
      const isHigher = seen.kind === 'higher-term'
      const verb = isHigher ? 'received' : 'ignored'
      const what = `${kindName(seen.message.kind)} message with ${isHigher ? 'higher' : 'lower'} term`
      const from = `${nameOf(seen.message.from)} [term: ${seen.message.term}]`
      return line(`${own} [term: ${seen.term}] ${verb} a ${what} from ${from}`)
    }
    default:
      return undefined
  }
}

function transferLine(seen: RaftEvent, own: HexId, nameOf: NameOf): RaftLine | undefined {
  const line = (text: string): RaftLine => ({ level: 'I', text })
  switch (seen.kind) {
    case 'transfer-started':
      return line(
        `${own} [term ${seen.term}] starts to transfer leadership to ${nameOf(seen.target)}`,
      )
    case 'timeout-now-sent-at-once': {
      const target = nameOf(seen.target)
      const why = `immediately as ${target} already has up-to-date log`
      return line(`${own} sends MsgTimeoutNow to ${target} ${why}`)
    }
    case 'timeout-now-sent-after-append': {
      const why = 'after received MsgAppResp'
      return line(`${own} sent MsgTimeoutNow to ${nameOf(seen.target)} ${why}`)
    }
    case 'timeout-now-received': {
      const what = `received MsgTimeoutNow from ${nameOf(seen.from)}`
      return line(`${own} [term ${seen.term}] ${what} and starts an election to get leadership.`)
    }
    default:
      return undefined
  }
}

/** Voters and learners in decimal, by ascending id. */
function configurationText({ voters, learners }: ConfState, nameOf: NameOf): string {
  const list = (ids: readonly number[]) => ids.map((id) => decimalId(nameOf(id))).join(' ')
  const tail = learners.length === 0 ? '' : ` learners=(${list(learners)})`
  return `voters=(${list(voters)})${tail}`
}
