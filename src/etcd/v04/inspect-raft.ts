import { decodeUtf8 } from '../../base/text/utf8.ts'
import {
  describeConfigEntry,
  type MachineResolver,
  NO_OP_ENTRY,
  type RaftEntryContent,
  type RaftEntryView,
  type RaftMessageView,
  type RaftStatus,
  type RaftView,
  SYNC_ENTRY,
} from '../../sim/host/raft-view.ts'
import { entryAt } from '../goraft/log.ts'
import type {
  AppendReply,
  AppendRequest,
  Command,
  LogEntry,
  SnapshotRecoveryReply,
  SnapshotRecoveryRequest,
  SnapshotReply,
  SnapshotRequest,
  VoteReply,
  VoteRequest,
} from '../goraft/message.ts'
import type { GoRaft } from '../goraft/raft.ts'
import { isEtcdCommand } from './apply/command.ts'
import { ELECTION_TIMER } from './raft/raft-driver.ts'
import type { Etcd04 } from './state.ts'

/**
 * Returns a view of the Raft node of an etcd 0.4 process, or undefined if the process is not a
 * running member.
 */
export function inspectGoRaft({ server }: Etcd04): RaftView | undefined {
  if (server === null || (server.phase.kind !== 'opening' && server.phase.kind !== 'serving')) {
    return undefined
  }
  const { raft } = server
  if (raft.state === 'initialized' || raft.state === 'stopped') return undefined
  return {
    id: server.config.name,
    electionTimer: ELECTION_TIMER,
    lastIndex: raft.log.lastIndex,
    status: (machineOf) => statusOf(raft, machineOf),
    termAt: (index) => entryAt(raft.log, index)?.term ?? -1,
    entryAt(index, machineOf) {
      const entry = entryAt(raft.log, index)
      return entry && describeEntry(entry, machineOf)
    },
  }
}

function statusOf(raft: GoRaft, machineOf: MachineResolver): RaftStatus {
  const role = raft.state === 'leader' || raft.state === 'candidate' ? raft.state : 'follower'
  const peers = role === 'leader' ? [...raft.peers] : []
  return {
    role,
    term: raft.term,
    votedFor: raft.votedFor && machineOf(raft.votedFor),
    votes: role === 'candidate' ? raft.voteCount : 0,
    commitIndex: raft.commitIndex,
    lastIndex: raft.log.lastIndex,
    voters: [raft.settings.name, ...raft.peers.keys()].map((name) => machineOf(name)),
    learners: [],
    // goraft keeps only one index per peer, so both `match` and `next` are derived from it.
    progress: peers.map(([name, { prevLogIndex }]) => {
      return { machine: machineOf(name), match: prevLogIndex, next: prevLogIndex + 1 }
    }),
  }
}

function describeEntry(
  { index, term, command }: LogEntry,
  machineOf: MachineResolver,
): RaftEntryView {
  return { index, term, ...describeCommand(command, machineOf) }
}

function describeCommand(command: Command, machineOf: MachineResolver): RaftEntryContent {
  if (!isEtcdCommand(command)) return NO_OP_ENTRY
  switch (command.name) {
    case 'etcd:sync':
      return SYNC_ENTRY
    case 'etcd:join':
      return describeConfigEntry('add', machineOf(command.member, command.peerUrl))
    case 'etcd:remove':
      return describeConfigEntry('remove', machineOf(command.member))
    case 'etcd:setClusterConfig':
      return { kind: 'internal', label: 'options', command: 'set the cluster configuration' }
    default: {
      const verb = command.name.slice('etcd:'.length)
      const value = 'value' in command ? decodeUtf8(command.value) : ''
      const text = `${verb} ${decodeUtf8(command.key)} ${value}`.trimEnd()
      return { kind: 'data', label: value || verb, command: text }
    }
  }
}

type GoRaftMessage =
  | AppendRequest
  | AppendReply
  | VoteRequest
  | VoteReply
  | SnapshotRequest
  | SnapshotReply
  | SnapshotRecoveryRequest
  | SnapshotRecoveryReply

/** Returns true if the body of a peer call is one of goraft's messages. */
export const isGoRaftMessage = (call: object): call is GoRaftMessage =>
  'leaderName' in call || 'candidateName' in call || 'voteGranted' in call || 'success' in call

export function describeGoRaftMessage(
  message: GoRaftMessage,
  machineOf: MachineResolver,
): RaftMessageView {
  const fields = Object.fromEntries(
    Object.entries(message).filter(([, value]) => ['number', 'boolean'].includes(typeof value)),
  )
  const request = { response: null, acknowledged: null, fields, entries: [] }
  const reply = (isAccepted: boolean) =>
    ({ ...request, response: isAccepted ? 'accepted' : 'rejected' }) as const
  if ('entries' in message) {
    const entries = message.entries.map((entry) => describeEntry(entry, machineOf))
    const type = entries.length === 0 ? 'heartbeat' : 'append'
    return { ...request, type, name: 'AppendEntriesRequest', entries }
  }
  if ('candidateName' in message) return { ...request, type: 'vote', name: 'RequestVoteRequest' }
  if ('voteGranted' in message) {
    return { ...reply(message.voteGranted), type: 'vote', name: 'RequestVoteResponse' }
  }
  if ('leaderName' in message) {
    const name = 'state' in message ? 'SnapshotRecoveryRequest' : 'SnapshotRequest'
    return { ...request, type: 'snapshot', name }
  }
  const response = reply(message.success)
  if ('index' in message) {
    // A response does not say whether it answers a heartbeat or an append, so a successful one is
    // shown as a heartbeat response.
    const type = message.success ? 'heartbeat' : 'append'
    return { ...response, type, name: 'AppendEntriesResponse', acknowledged: message.index }
  }
  const name = 'term' in message ? 'SnapshotRecoveryResponse' : 'SnapshotResponse'
  return { ...response, type: 'snapshot', name }
}
