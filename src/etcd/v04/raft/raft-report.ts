import { goDuration } from '../../../base/go/duration.ts'
import type { System } from '../../../sim/host/system.ts'
import type { Observation } from '../../goraft/effect.ts'
import { formatTerm } from '../../goraft/message.ts'
import { tell } from '../../shared/emit.ts'
import { say } from '../log.ts'
import { findMember } from '../registry.ts'
import type { Server } from '../state.ts'

/** A member that was told that it no longer belongs stops itself a moment later. */
export const REMOVAL_TIMER = 'removal'

type Reported<K extends Observation['kind']> = Extract<Observation, { kind: K }>

/**
 * Prints the log line of something that Raft observed, and tells the trace.
 *
 * Source: etcd v0.4.9, server/raft_events.go.
 */
export function reportObservation(server: Server, seen: Observation, system: System): void {
  const { name } = server.config
  switch (seen.kind) {
    case 'state-changed':
      reportState(server, seen, system)
      return
    case 'campaigned': {
      const { clusterId } = server
      tell(system, { kind: 'raft.became-candidate', name, clusterId, term: seen.term })
      return
    }
    case 'term-started':
      say(system, 'INFO', `${name}: term #${formatTerm(seen.term)} started.`)
      tell(system, { kind: 'raft.term-started', name, term: seen.term })
      return
    case 'leader-changed':
      say(system, 'INFO', `${name}: leader changed from '${seen.from}' to '${seen.to}'.`)
      tell(system, { kind: 'raft.leader-changed', name, from: seen.from, to: seen.to })
      return
    case 'voted': {
      const { term, candidate } = seen
      tell(system, { kind: 'raft.voted', name, clusterId: server.clusterId, term, candidate })
      return
    }
    case 'peer-added':
    case 'peer-removed':
      reportPeer(server, seen, system)
      return
    case 'heartbeat-timed-out':
    case 'heartbeat-near-timeout':
      reportHeartbeat(server, seen, system)
      return
    case 'removed-by-vote-reply':
      say(system, 'INFO', 'removed during cluster re-configuration')
      system.setTimer(REMOVAL_TIMER, 0, 0)
      return
  }
}

function reportState(server: Server, seen: Reported<'state-changed'>, system: System): void {
  const { name } = server.config
  const { clusterId, raft } = server
  const { from, to } = seen
  say(system, 'INFO', `${name}: state changed from '${from}' to '${to}'.`)
  const { term } = raft
  if (to === 'follower') tell(system, { kind: 'raft.became-follower', name, clusterId, term, from })
  if (to === 'leader') tell(system, { kind: 'raft.became-leader', name, clusterId, term })
}

function reportPeer(
  server: Server,
  seen: Reported<'peer-added' | 'peer-removed'>,
  system: System,
): void {
  const { name } = server.config
  const { peer } = seen
  if (seen.kind === 'peer-removed') {
    say(system, 'INFO', `${name}: peer removed: '${peer}'`)
    tell(system, { kind: 'member.removed', name, member: peer })
    return
  }
  say(system, 'INFO', `${name}: peer added: '${peer}'`)
  const peerUrl = findMember(server, peer)?.peerUrl ?? ''
  tell(system, { kind: 'member.added', name, member: peer, peerUrl })
}

function reportHeartbeat(
  server: Server,
  seen: Reported<'heartbeat-timed-out' | 'heartbeat-near-timeout'>,
  system: System,
): void {
  const { name } = server.config
  if (seen.kind === 'heartbeat-near-timeout') {
    const gap = goDuration(seen.gapUs)
    say(system, 'INFO', `${name}: warning: heartbeat near election timeout: ${gap}`)
    return
  }
  const { peer, missed, backoffSeconds } = seen
  const what = `heartbeat time out peer="${peer}" missed=${missed} backoff="${backoffSeconds}s"`
  say(system, 'INFO', `${name}: warning: ${what}`)
  tell(system, { kind: 'raft.peer-unreachable', name, peer, missed })
}
