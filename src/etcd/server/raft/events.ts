import { formatGoDuration } from '../../../base/go/duration.ts'
import type { Micros } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import type { Entry } from '../../raft/log/entry.ts'
import type { Message } from '../../raft/message.ts'
import type { Ready } from '../../raft/ready.ts'
import type { RaftEvent } from '../../raft/trace-events.ts'
import { emitEvent, emitTransientEvent } from '../../shared/emit.ts'
import { emitApiEvent } from '../api-event.ts'
import { decodeEntry } from '../apply/entry.ts'
import { describePeer, toMemberId } from '../apply/membership.ts'
import type { HexId } from '../ids.ts'
import { logEvent, logRaftLine } from '../logger.ts'
import { formatRaftEvent } from './log-line.ts'
import { failReadsOnLeaderChange } from './read-index.ts'
import type { ApplyBatch, Leadership, RaftMember } from './state.ts'

/** Logs and emits the Raft trace events that have accumulated since the last call. */
export function flushRaftEvents(server: RaftMember, system: System): void {
  // The loop is a separate function so that its closures are not allocated when there are no events
  // (8% of all allocation).
  if (server.driver.raftContext.events.length > 0) reportRaftEvents(server, system)
}

function reportRaftEvents(server: RaftMember, system: System): void {
  const { raftContext } = server.driver
  const { events } = raftContext
  raftContext.events = []
  for (const [position, event] of events.entries()) {
    // A campaign that MsgTimeoutNow triggers has already been logged.
    const isTransfer = events[position - 1]?.kind === 'timeout-now-received'
    if (event.kind === 'starting-election' && isTransfer) continue
    const line = formatRaftEvent(event, (raftId) => toMemberId(server.membership, raftId))
    if (line !== undefined) logRaftLine(system, line.level, line.text)
    // A bootstrapping member becomes a follower at term 0 and then at term 1. Emit only the last
    // transition.
    const isSuperseded =
      isBecameFollower(event) && events.slice(position + 1).some(isBecameFollower)
    if (!isSuperseded) emitRaftEvent(server, event, system)
  }
}

const isBecameFollower = (event: RaftEvent): boolean => event.kind === 'became-follower'

function emitRaftEvent(server: RaftMember, event: RaftEvent, system: System): void {
  const { name } = server.config
  const clusterId = server.membership.clusterId
  switch (event.kind) {
    case 'became-follower':
      emitEvent(system, {
        kind: 'raft.became-follower',
        name,
        memberId: server.id,
        clusterId,
        term: event.term,
        previousRole: '',
      })
      return
    case 'became-pre-candidate':
    case 'became-candidate':
    case 'became-leader':
      emitEvent(system, {
        kind: `raft.${event.kind}`,
        name,
        memberId: server.id,
        clusterId,
        term: event.term,
      })
      return
    case 'vote-granted': {
      if (event.message.kind !== 'vote') return
      const candidate = describePeer(server.membership, event.message.from, system)
      emitEvent(system, {
        kind: 'raft.voted',
        name,
        memberId: server.id,
        ...candidate,
        clusterId,
        term: event.term,
      })
      return
    }
    case 'snapshot-accepted':
      emitEvent(system, {
        kind: 'raft.snapshot-restored',
        name,
        memberId: server.id,
        index: event.snapshot.index,
      })
      return
    case 'log-conflict':
      emitEvent(system, {
        kind: 'raft.truncated',
        name,
        memberId: server.id,
        clusterId,
        index: event.index,
      })
      return
    default:
  }
}

export function emitReady(server: RaftMember, ready: Ready, system: System): void {
  const commands = ready.entries.map((entry) => decodeEntry(entry).command)
  emitApiEvent(server, { kind: 'raft.ready', ready, commands }, system)
}

/**
 * Returns true if a message makes a guarantee that the invariants check: a vote or vote request, an
 * append response, a heartbeat response that confirms a ReadIndex, or a MsgTimeoutNow.
 */
const makesGuarantee = ({ kind, context }: Message): boolean =>
  kind === 'heartbeat-resp'
    ? context !== ''
    : kind === 'app-resp' || kind === 'timeout-now' || kind.startsWith('vote')

export function emitMessagesSent(
  server: RaftMember,
  messages: readonly Message[],
  system: System,
  isAfterSync: boolean,
): void {
  if (!messages.some(makesGuarantee)) return
  const { storage } = server.driver
  const last = { index: storage.lastIndex, term: storage.term(storage.lastIndex) ?? 0 }
  emitApiEvent(server, { kind: 'raft.messages-sent', messages, last, isAfterSync }, system)
}

/** Emits `raft.appended` for each entry that was added to the log. */
export function emitAppendedEntries(
  server: RaftMember,
  entries: readonly Entry[],
  system: System,
): void {
  const { name } = server.config
  const clusterId = server.membership.clusterId
  for (const entry of entries) {
    const { index, term } = entry
    const { isSync, name: command, digest } = decodeEntry(entry)
    const emit = isSync ? emitTransientEvent : emitEvent
    emit(system, {
      kind: 'raft.appended',
      name,
      memberId: server.id,
      clusterId,
      index,
      term,
      command,
      digest,
    })
  }
}

/** Emits `membership.queued` for each change of a batch that the apply loop could not apply at once. */
export function emitQueuedChanges(server: RaftMember, batch: ApplyBatch, system: System): void {
  const { config, id: memberId, applied } = server
  if (applied.index >= batch.lastIndex) return
  for (const { index, change } of batch.entries) {
    if (change === undefined || index <= applied.index) continue
    emitEvent(system, { kind: 'membership.queued', name: config.name, memberId, index })
  }
}

/**
 * Handles a change of leader or role in a `Ready`.
 *
 * Source: etcd v3.4.23, raft/node.go, run; etcdserver/raft.go, start; server.go, updateLeadership.
 */
export function handleSoftState(server: RaftMember, { softState }: Ready, system: System): void {
  if (softState === undefined) return
  const { raft, config, leadership, membership } = server
  server.driver.heartbeats.clear()
  const { leader } = softState
  if (leader !== leadership.leader) {
    if (softState.role === 'leader') leadership.electedAtUs = system.monotonic()
    logLeaderChange(server, leader, system)
    emitEvent(system, {
      kind: 'raft.leader-changed',
      name: config.name,
      memberId: server.id,
      ...describePeer(membership, leader, system),
      previousLeaderId: toMemberId(membership, leadership.leader),
    })
    leadership.leader = leader
    if (leader !== 0) {
      server.metrics.leaderChanges += 1
      failReadsOnLeaderChange(server, system)
    }
  }
  recordLeaderState(server, system)
  leadership.isLeader = raft.role === 'leader'
}

function logLeaderChange(server: RaftMember, leader: number, system: System): void {
  const { id: localId, membership, leadership } = server
  const before = toMemberId(membership, leadership.leader)
  const after = toMemberId(membership, leader)
  const { term } = server.raft
  const text =
    leader === 0
      ? `${localId} lost leader ${before} at term ${term}`
      : leadership.leader === 0
        ? `${localId} elected leader ${after} at term ${term}`
        : `${localId} changed leader from ${before} to ${after} at term ${term}`
  logRaftLine(system, 'I', `raft.node: ${text}`)
}

/** Creates the leadership state with no known leader. `startedUs` is wall-clock time. */
export function createLeadership(startedUs: number): Leadership {
  const statistics = {
    startedUs,
    state: 'follower',
    leader: '',
    leaderSinceUs: startedUs,
    receivedAppends: 0,
    sentAppends: 0,
  } as const
  return {
    leader: 0,
    publishedLeader: 0,
    isLeader: false,
    electedAtUs: Number.NEGATIVE_INFINITY,
    statistics,
  }
}

/**
 * Updates the v2 statistics for a received MsgApp, which implies that this member is a follower.
 */
export function recordAppendReceived(server: RaftMember, system: System): void {
  const { raft, membership } = server
  const { statistics } = server.leadership
  statistics.receivedAppends += 1
  if (statistics.state === 'follower') return
  statistics.state = 'follower'
  statistics.leader = toMemberId(membership, raft.leader)
  statistics.leaderSinceUs = system.wallClock()
}

/**
 * Records an outgoing heartbeat, and warns if the previous one to this peer was sent more than two
 * heartbeat intervals ago.
 *
 * Source: etcd v3.4.23, etcdserver/raft.go, processMessages; pkg/contention, Observe.
 */
export function recordHeartbeatSent(server: RaftMember, to: number, system: System): void {
  const { config, driver, membership } = server
  const now = system.monotonic()
  const exceededUs = now - (driver.heartbeats.get(to) ?? now) - 2 * config.tickUs
  driver.heartbeats.set(to, now)
  if (exceededUs <= 0) return
  emitEvent(system, {
    kind: 'raft.heartbeat-late',
    name: config.name,
    memberId: server.id,
    ...describePeer(membership, to, system),
  })
  const limit = `the ${formatGoDuration(config.tickUs)} timeout for ${formatGoDuration(exceededUs)}`
  const message = `failed to send out heartbeat on time (exceeded ${limit}, to ${toMemberId(membership, to)})`
  logEvent(system, {
    level: 'warn',
    msg: 'leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk',
    fields: {
      to: toMemberId(membership, to),
      'heartbeat-interval': formatGoDuration(config.tickUs),
      'expected-duration': formatGoDuration(2 * config.tickUs),
      'exceeded-duration': formatGoDuration(exceededUs),
    },
    capnslog: [
      ['W', 'etcdserver', message],
      ['W', 'etcdserver', 'server is likely overloaded'],
    ],
  })
}

export function logTransferFinished(from: HexId, to: HexId, tookUs: Micros, system: System): void {
  const took = `${tookUs / 1000}ms`
  const text = `${from} finished leadership transfer from ${from} to ${to} (took ${took})`
  logEvent(system, {
    level: 'info',
    msg: 'leadership transfer finished',
    fields: {
      'local-member-id': from,
      'old-leader-member-id': from,
      'new-leader-member-id': to,
      took,
    },
    capnslog: [['I', 'etcdserver', text]],
  })
}

/** Updates the v2 statistics for a sent MsgApp. */
export function recordAppendSent(server: RaftMember, system: System): void {
  server.leadership.statistics.sentAppends += 1
  recordLeaderState(server, system)
}

/**
 * Sets the state in the v2 statistics to leader. Upstream does this on every change of leader or
 * role.
 *
 * Source: etcd v3.4.23, etcdserver/raft.go, start; api/v2stats/server.go, BecomeLeader.
 */
function recordLeaderState({ id, leadership }: RaftMember, system: System): void {
  const { statistics } = leadership
  if (statistics.state === 'leader') return
  statistics.state = 'leader'
  statistics.leader = id
  statistics.leaderSinceUs = system.wallClock()
}
