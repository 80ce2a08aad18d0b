import { formatLeaseId } from '../../base/text/hex-id.ts'
import { decodeUtf8 } from '../../base/text/utf8.ts'
import {
  describeConfigEntry,
  type LeaseView,
  type MachineResolver,
  NO_OP_ENTRY,
  type RaftEntryContent,
  type RaftEntryView,
  type RaftMessageView,
  type RaftStatus,
  type RaftView,
  SYNC_ENTRY,
} from '../../sim/host/raft-view.ts'
import type { Entry } from '../raft/log/entry.ts'
import { firstIndex, lastIndex, readEntries, termAt } from '../raft/log/log.ts'
import { categoryOf, type Message, type MessageKind, NONE } from '../raft/message.ts'
import { decodeEntry } from './apply/entry.ts'
import { toMemberId } from './apply/membership.ts'
import { KEYS_NAMESPACE } from './apply/v2.ts'
import { isRaftStopped, TICK_TIMER } from './raft/raft-node.ts'
import type { EtcdServer, Server } from './state.ts'

/**
 * Returns a view of the Raft node of an etcd 3.x process, or undefined if the process is not a
 * running member.
 */
export function inspectRaft({ phase }: EtcdServer): RaftView | undefined {
  if (phase.kind !== 'member' || phase.server.leaving?.kind === 'closing') return undefined
  const { server } = phase
  if (isRaftStopped(server)) return undefined
  const { log } = server.raft
  const has = (index: number): boolean => index >= firstIndex(log) && index <= lastIndex(log)
  return {
    id: server.id,
    // The tick timer is set for the next tick at which Raft has work to do. On a follower, that is
    // the election timeout.
    electionTimer: TICK_TIMER,
    lastIndex: lastIndex(log),
    status: (machineOf) => statusOf(server, machineOf),
    leases: (limit) => listLeases(server, limit),
    leaseCount: server.backend.leases.byId.size,
    termAt: (index) => (has(index) ? termAt(log, index) : -1),
    entryAt(index, machineOf) {
      const [entry] = has(index) ? readEntries(log, index, index + 1, Infinity) : []
      return entry && describeEntry(entry, machineOf)
    },
  }
}

function statusOf({ raft, membership }: Server, machineOf: MachineResolver): RaftStatus {
  const nameOf = (raftId: number): string => {
    const id = toMemberId(membership, raftId)
    return machineOf(id, membership.members.get(id)?.peerUrls[0])
  }
  const { role, members } = raft
  const isCampaigning = role === 'candidate' || role === 'pre-candidate'
  const peers = role === 'leader' ? members.all.filter(({ id }) => id !== raft.id) : []
  return {
    role,
    term: raft.term,
    votedFor: raft.vote === NONE ? '' : nameOf(raft.vote),
    votes: isCampaigning ? [...raft.votes.values()].filter(Boolean).length : 0,
    commitIndex: raft.log.committed,
    lastIndex: lastIndex(raft.log),
    voters: members.voters.map(({ id }) => nameOf(id)),
    learners: members.configuration.learners.map(nameOf),
    progress: peers.map(({ id, match, next }) => ({ machine: nameOf(id), match, next })),
  }
}

function listLeases({ backend }: Server, limit: number): readonly LeaseView[] {
  const views: LeaseView[] = []
  for (const { id, keys, expiryUs } of backend.leases.byId.values()) {
    if (views.length === limit) break
    views.push({
      id: formatLeaseId(id),
      keys: [...keys].sort().map(decodeUtf8),
      expiryUs: Number.isFinite(expiryUs) ? expiryUs : null,
    })
  }
  return views
}

function describeEntry(entry: Entry, machineOf: MachineResolver): RaftEntryView {
  return { index: entry.index, term: entry.term, ...describeCommand(entry, machineOf) }
}

const PUBLISH: RaftEntryContent = {
  kind: 'internal',
  label: 'publish',
  command: 'a member publishes its name and client URLs',
}
const VERSION: RaftEntryContent = {
  kind: 'internal',
  label: 'version',
  command: 'set the cluster version',
}

function describeCommand(entry: Entry, machineOf: MachineResolver): RaftEntryContent {
  const { command, isSync } = decodeEntry(entry)
  switch (command.api) {
    case 'none':
      return NO_OP_ENTRY
    case 'members': {
      const { kind, member } = command.memberChange
      const machine = machineOf(member.id, member.peerUrls[0])
      if (kind === 'add' && member.isLearner) return describeConfigEntry('add learner', machine)
      if (kind !== 'update') return describeConfigEntry(kind, machine)
      return { kind: 'config', label: `URL ${machine}`, command: `update member ${machine}` }
    }
    case 'cluster':
      return command.request.kind === 'member-attributes' ? PUBLISH : VERSION
    case 'v2': {
      const { method, path, value } = command.request
      if (isSync) return SYNC_ENTRY
      if (!path.startsWith(KEYS_NAMESPACE)) return path.endsWith('/version') ? VERSION : PUBLISH
      return describeRequest(method.toLowerCase(), path.slice(KEYS_NAMESPACE.length), value)
    }
    case 'v3': {
      const { operation } = command.logged
      const { kind, request } = operation
      const value = operation.kind === 'put' ? operation.request.value : ''
      return describeRequest(kind, 'key' in request ? request.key : '', value)
    }
  }
}

function describeRequest(verb: string, key = '', bytes = ''): RaftEntryContent {
  const value = decodeUtf8(bytes)
  const command = `${verb} ${decodeUtf8(key)} ${value}`.trimEnd()
  return { kind: 'data', label: value || verb.replace(/^lease-|-range$/, ''), command }
}

type Field = 'term' | 'logTerm' | 'index' | 'commit' | 'rejectHint'

/** The type of each message that crosses the network, and the fields that it uses. */
const MESSAGES: Partial<Record<MessageKind, readonly [RaftMessageView['type'], ...Field[]]>> = {
  heartbeat: ['heartbeat', 'term', 'commit'],
  'heartbeat-resp': ['heartbeat', 'term'],
  app: ['append', 'term', 'index', 'logTerm', 'commit'],
  'app-resp': ['append', 'term', 'index', 'rejectHint'],
  vote: ['vote', 'term', 'index', 'logTerm'],
  'vote-resp': ['vote', 'term'],
  'pre-vote': ['pre-vote', 'term', 'index', 'logTerm'],
  'pre-vote-resp': ['pre-vote', 'term'],
  snap: ['snapshot', 'term'],
  prop: ['proposal'],
  'read-index-resp': ['other', 'term', 'index'],
}

export function describeRaftMessage(message: Message, machineOf: MachineResolver): RaftMessageView {
  const { kind, isRejected } = message
  const [type, ...used] = MESSAGES[kind] ?? (['other', 'term'] as const)
  const isResponse = categoryOf(kind) === 'response'
  // Only appends and proposals carry log entries. The entries of a ReadIndex message hold just the
  // request ID.
  const entries = kind === 'app' || kind === 'prop' ? message.entries : []
  return {
    type,
    name: `Msg${kind.replace(/(?:^|-)(.)/g, (_, first: string) => first.toUpperCase())}`,
    response: isResponse ? (isRejected ? 'rejected' : 'accepted') : null,
    acknowledged: kind === 'app-resp' ? message.index : null,
    fields: {
      ...Object.fromEntries(used.map((field) => [field, message[field]])),
      ...(isResponse ? { reject: isRejected } : {}),
    },
    entries: entries.map((entry) => describeEntry(entry, machineOf)),
  }
}
