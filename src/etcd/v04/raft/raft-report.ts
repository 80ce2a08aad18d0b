import { formatGoDuration } from '../../../base/go/duration.ts'
import { formatTerm } from '../../../base/term.ts'
import type { System } from '../../../sim/host/system.ts'
import type { Observation } from '../../goraft/effect.ts'
import { emitEvent } from '../../shared/emit.ts'
import { logLine } from '../log.ts'
import { describePeer, findMember } from '../registry.ts'
import type { Server } from '../state.ts'

/** Stops a member right after it learns that it was removed. */
export const REMOVAL_TIMER = 'removal'

type ObservationOfKind<K extends Observation['kind']> = Extract<Observation, { kind: K }>

/**
 * Logs a goraft event and emits the matching trace event.
 *
 * Source: etcd v0.4.9, server/peer_server.go, raftEventLogger.
 */
export function reportRaftEvent(server: Server, event: Observation, system: System): void {
  const { name } = server.config
  switch (event.kind) {
    case 'state-changed':
      reportState(server, event, system)
      return
    case 'campaigned': {
      const { clusterId } = server
      emitEvent(system, {
        kind: 'raft.became-candidate',
        name,
        memberId: name,
        clusterId,
        term: event.term,
      })
      return
    }
    case 'term-started':
      logLine(system, 'INFO', `${name}: term #${formatTerm(event.term)} started.`)
      emitEvent(system, { kind: 'raft.term-started', name, memberId: name, term: event.term })
      return
    case 'leader-changed':
      logLine(system, 'INFO', `${name}: leader changed from '${event.from}' to '${event.to}'.`)
      emitEvent(system, {
        kind: 'raft.leader-changed',
        name,
        memberId: name,
        ...describePeer(server, event.to, system),
        previousLeaderId: event.from,
      })
      return
    case 'voted': {
      const { term, candidate } = event
      emitEvent(system, {
        kind: 'raft.voted',
        name,
        memberId: name,
        ...describePeer(server, candidate, system),
        clusterId: server.clusterId,
        term,
      })
      return
    }
    case 'peer-added':
    case 'peer-removed':
      reportPeer(server, event, system)
      return
    case 'heartbeat-timed-out':
    case 'heartbeat-near-timeout':
      reportHeartbeat(server, event, system)
      return
    case 'removed-by-vote-reply':
      logLine(system, 'INFO', 'removed during cluster re-configuration')
      system.setTimer(REMOVAL_TIMER, 0, 0)
      return
  }
}

function reportState(
  server: Server,
  event: ObservationOfKind<'state-changed'>,
  system: System,
): void {
  const { name } = server.config
  const { clusterId, raft } = server
  const { from, to } = event
  logLine(system, 'INFO', `${name}: state changed from '${from}' to '${to}'.`)
  const { term } = raft
  if (to === 'follower')
    emitEvent(system, {
      kind: 'raft.became-follower',
      name,
      memberId: name,
      clusterId,
      term,
      previousRole: from,
    })
  if (to === 'leader')
    emitEvent(system, { kind: 'raft.became-leader', name, memberId: name, clusterId, term })
  if (to === 'snapshotting')
    emitEvent(system, { kind: 'raft.snapshot-awaited', name, memberId: name })
}

function reportPeer(
  server: Server,
  event: ObservationOfKind<'peer-added' | 'peer-removed'>,
  system: System,
): void {
  const { name } = server.config
  const { peer } = event
  if (event.kind === 'peer-removed') {
    logLine(system, 'INFO', `${name}: peer removed: '${peer}'`)
    emitEvent(system, {
      kind: 'member.removed',
      name,
      memberId: name,
      ...describePeer(server, peer, system),
    })
    return
  }
  logLine(system, 'INFO', `${name}: peer added: '${peer}'`)
  const peerUrl = findMember(server, peer)?.peerUrl ?? ''
  emitEvent(system, {
    kind: 'member.added',
    name,
    memberId: name,
    ...describePeer(server, peer, system),
    peerUrl,
  })
}

function reportHeartbeat(
  server: Server,
  event: ObservationOfKind<'heartbeat-timed-out' | 'heartbeat-near-timeout'>,
  system: System,
): void {
  const { name } = server.config
  if (event.kind === 'heartbeat-near-timeout') {
    const gap = formatGoDuration(event.gapUs)
    logLine(system, 'INFO', `${name}: warning: heartbeat near election timeout: ${gap}`)
    return
  }
  const { peer, missed, backoffSeconds } = event
  const detail = `heartbeat time out peer="${peer}" missed=${missed} backoff="${backoffSeconds}s"`
  logLine(system, 'INFO', `${name}: warning: ${detail}`)
  emitEvent(system, {
    kind: 'raft.peer-unreachable',
    name,
    memberId: name,
    ...describePeer(server, peer, system),
    missed,
  })
}
