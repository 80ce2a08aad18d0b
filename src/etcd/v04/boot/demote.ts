import type { System } from '../../../sim/host/system.ts'
import { registryOrder } from '../api/client-api.ts'
import { internalError, sendAnswer } from '../api/responses.ts'
import { feed } from '../raft/raft-driver.ts'
import { stopTickers } from '../raft/tickers.ts'
import { findMember } from '../registry.ts'
import { renewServer } from '../server.ts'
import type { Server } from '../state.ts'
import { beginOpening, enterPeerMode, enterStandbyMode } from './bootstrap.ts'
import { replayLog, takeReplayTime } from './replay.ts'
import { advanceStandby, lookFirst, type StandbyOutcome } from './standby.ts'

/** Said to requests that wait for an entry of a stopped Raft. Source: etcd v0.4.9, goraft, server.go. */
const STOPPED = 'raft: Has been stopped'

/**
 * Looks at the cluster a last time from outside and stands by, whatever it finds.
 *
 * @param peerUrls With scheme, in the order in which they are asked.
 *
 * Source: etcd v0.4.9, etcd/etcd.go, Run.
 */
export function retreat(server: Server, peerUrls: readonly string[], system: System): void {
  server.phase = { kind: 'retreating', isOpen: false }
  goOn(server, lookFirst(server, peerUrls, system), system)
}

/**
 * A member that was removed stops its Raft, twice over as upstream does, and stands by.
 *
 * Not so one that has registered with a discovery service in this process: its stop waits for the
 * registrations, which have no end. It lingers, and both ports answer as before.
 *
 * Source: etcd v0.4.9, server/peer_server.go, asyncRemove and Stop; etcd/etcd.go, runServer;
 * recordings active-size-changes and removal-without-discovery.
 */
export function leaveCluster(server: Server, system: System): void {
  stopTickers(system)
  feed(server, { kind: 'stop' }, system)
  feed(server, { kind: 'stop' }, system)
  for (const exchange of server.waiting.keys()) sendAnswer(system, exchange, internalError(STOPPED))
  server.waiting.clear()
  if (server.discovery?.isRegistered === true) return
  server.phase = { kind: 'retreating', isOpen: true }
  goOn(server, lookFirst(server, memberUrls(server, system), system), system)
}

/** Handles an input of the standby's own exchanges, before and while it stands by. */
export function takeStandbyInput(
  server: Server,
  input: Parameters<typeof advanceStandby>[1],
  system: System,
): void {
  goOn(server, advanceStandby(server, input, system), system)
}

/** Goes on as a member once the old log has been read. */
export function endReturn(server: Server, system: System): void {
  enterPeerMode(server, system)
}

function goOn(server: Server, outcome: StandbyOutcome | undefined, system: System): void {
  const { phase } = server
  if (outcome?.kind === 'promoted') beginReturn(server, outcome.joinIndex, system)
  else if (outcome === undefined || phase.kind !== 'retreating') return
  else if (phase.isOpen) enterStandbyMode(server, system)
  else beginOpening(server, 'standby', system)
}

/** Source: etcd v0.4.9, etcd/etcd.go, runServer. */
function beginReturn(server: Server, joinIndex: number, system: System): void {
  const loaded = renewServer(server, system)
  server.joinIndex = joinIndex
  server.phase = { kind: 'returning' }
  if (!loaded.isRestart) {
    endReturn(server, system)
    return
  }
  replayLog(server, loaded.clusterId, system)
  takeReplayTime('return-time', system)
}

/** The leader's peer URL first, then the others' in the order of an unsorted listing. */
function memberUrls(server: Server, system: System): readonly string[] {
  const { leader } = server.raft
  const names = registryOrder(server, system, 'registry-order').filter((name) => name !== leader)
  return [leader, ...names]
    .map((name) => (name === '' ? '' : (findMember(server, name)?.peerUrl ?? '')))
    .filter((url) => url !== '')
}
