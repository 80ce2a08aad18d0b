import { goDuration } from '../../../base/go/duration.ts'
import type { System } from '../../../sim/host/system.ts'
import type { Entry } from '../../raft/log/entry.ts'
import type { Ready } from '../../raft/ready.ts'
import type { RaftEvent } from '../../raft/trace-events.ts'
import { tell, tellRoutine } from '../../shared/emit.ts'
import { viewEntry } from '../apply/entry.ts'
import { idOf } from '../apply/membership.ts'
import { say } from '../logger.ts'
import { raftLineOf } from './log-line.ts'
import { abandonReads } from './read-index.ts'
import type { Leadership, RaftMember } from './state.ts'

/** Prints and tells what Raft has told since the last time. */
export function reportObservations(server: RaftMember, system: System): void {
  // Apart from the rest, whose closures would be prepared for nothing: 8 % of all memory used.
  if (server.driver.surroundings.told.length > 0) reportTold(server, system)
}

function reportTold(server: RaftMember, system: System): void {
  const { surroundings } = server.driver
  const { told } = surroundings
  surroundings.told = []
  for (const [position, seen] of told.entries()) {
    // A campaign that a transfer asks for has a line of its own.
    const isAskedFor = told[position - 1]?.kind === 'timeout-now-received'
    if (seen.kind === 'starting-election' && isAskedFor) continue
    const line = raftLineOf(seen, (raftId) => idOf(server.membership, raftId))
    if (line !== undefined) say(system, line.level, 'raft', line.text)
    // Who founds passes through term 0 on its way to term 1; a role of no duration is none.
    const isPassing = isFollowing(seen) && told.slice(position + 1).some(isFollowing)
    if (!isPassing) tellObservation(server, seen, system)
  }
}

const isFollowing = (seen: RaftEvent): boolean => seen.kind === 'became-follower'

function tellObservation(server: RaftMember, seen: RaftEvent, system: System): void {
  const { name } = server.config
  const clusterId = server.membership.clusterId
  switch (seen.kind) {
    case 'became-follower':
      tell(system, { kind: 'raft.became-follower', name, clusterId, term: seen.term, from: '' })
      return
    case 'became-candidate':
    case 'became-leader':
      tell(system, { kind: `raft.${seen.kind}`, name, clusterId, term: seen.term })
      return
    case 'vote-granted': {
      if (seen.message.kind !== 'vote') return
      const candidate = idOf(server.membership, seen.message.from)
      tell(system, { kind: 'raft.voted', name, clusterId, term: seen.term, candidate })
      return
    }
    case 'log-conflict':
      tell(system, { kind: 'raft.truncated', name, clusterId, from: seen.index })
      return
    default:
  }
}

/** Tells of entries that stand in the log now. */
export function reportAppended(
  server: RaftMember,
  entries: readonly Entry[],
  system: System,
): void {
  const { name } = server.config
  const clusterId = server.membership.clusterId
  for (const entry of entries) {
    const { index, term } = entry
    const { isRoutine, name: command, digest } = viewEntry(entry)
    const report = isRoutine ? tellRoutine : tell
    report(system, { kind: 'raft.appended', name, clusterId, index, term, command, digest })
  }
}

/**
 * Leader and role have changed.
 *
 * Source: etcd v3.4.23, raft/node.go, run; etcdserver/raft.go, start; server.go, updateLeadership.
 */
export function reportSoftState(server: RaftMember, { softState }: Ready, system: System): void {
  if (softState === undefined) return
  const { raft, config, leadership, membership } = server
  server.driver.heartbeats.clear()
  const { leader } = softState
  if (leader !== leadership.leader) {
    if (softState.role === 'leader') leadership.ownSinceUs = system.monotonic()
    sayLeader(server, leader, system)
    const change = { from: idOf(membership, leadership.leader), to: idOf(membership, leader) }
    tell(system, { kind: 'raft.leader-changed', name: config.name, ...change })
    leadership.leader = leader
    if (leader !== 0) {
      server.counters.leaderChanges += 1
      abandonReads(server, system)
    }
  }
  noteLeading(server, system)
  leadership.isOwn = raft.role === 'leader'
}

function sayLeader(server: RaftMember, leader: number, system: System): void {
  const { id: own, membership, leadership } = server
  const before = idOf(membership, leadership.leader)
  const after = idOf(membership, leader)
  const { term } = server.raft
  const text =
    leader === 0
      ? `${own} lost leader ${before} at term ${term}`
      : leadership.leader === 0
        ? `${own} elected leader ${after} at term ${term}`
        : `${own} changed leader from ${before} to ${after} at term ${term}`
  say(system, 'I', 'raft', `raft.node: ${text}`)
}

/** No leader is known yet. `startedUs`: wall clock. */
export function createLeadership(startedUs: number): Leadership {
  const statistics = {
    startedUs,
    state: 'follower',
    leader: '',
    leaderSinceUs: startedUs,
    receivedAppends: 0,
    sentAppends: 0,
  } as const
  return { leader: 0, isOwn: false, ownSinceUs: Number.NEGATIVE_INFINITY, statistics }
}

/** An append arrived: another member leads. */
export function noteReceived(server: RaftMember, system: System): void {
  const { raft, membership } = server
  const { statistics } = server.leadership
  statistics.receivedAppends += 1
  if (statistics.state === 'follower') return
  statistics.state = 'follower'
  statistics.leader = idOf(membership, raft.leader)
  statistics.leaderSinceUs = system.wallClock()
}

/**
 * A heartbeat leaves: warns when the last one to this peer left more than two intervals ago.
 *
 * Source: etcd v3.4.23, etcdserver/raft.go, processMessages; pkg/contention, Observe.
 */
export function timeHeartbeat(server: RaftMember, to: number, system: System): void {
  const { config, driver, membership } = server
  const now = system.monotonic()
  const late = now - (driver.heartbeats.get(to) ?? now) - 2 * config.tickUs
  driver.heartbeats.set(to, now)
  if (late <= 0) return
  const limit = `the ${goDuration(config.tickUs)} timeout for ${goDuration(late)}`
  const what = `failed to send out heartbeat on time (exceeded ${limit}, to ${idOf(membership, to)})`
  say(system, 'W', 'etcdserver', what)
  say(system, 'W', 'etcdserver', 'server is likely overloaded')
}

/** An append leaves. */
export function noteSent(server: RaftMember, system: System): void {
  server.leadership.statistics.sentAppends += 1
  noteLeading(server, system)
}

/**
 * Marks this member as leader: upstream does so at every change of leader or role.
 *
 * Source: etcd v3.4.23, etcdserver/raft.go, start; api/v2stats/server.go, BecomeLeader.
 */
function noteLeading({ id, leadership }: RaftMember, system: System): void {
  const { statistics } = leadership
  if (statistics.state === 'leader') return
  statistics.state = 'leader'
  statistics.leader = id
  statistics.leaderSinceUs = system.wallClock()
}
