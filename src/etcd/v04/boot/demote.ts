import type { System } from '../../../sim/host/system.ts'
import { unsortedMemberNames } from '../api/client-api.ts'
import { internalErrorResponse, sendApiResponse } from '../api/responses.ts'
import { stepRaft } from '../raft/raft-driver.ts'
import { stopTickers } from '../raft/tickers.ts'
import { findMember } from '../registry.ts'
import { resetServer } from '../server.ts'
import type { Server } from '../state.ts'
import { enterPeerMode, enterStandbyMode, scheduleListen } from './bootstrap.ts'
import { replayLog, scheduleReplayDone } from './replay.ts'
import { advanceStandby, type StandbyOutcome, startInitialSync } from './standby.ts'

/** The error for pending requests when Raft stops. Source: etcd v0.4.9, goraft, server.go. */
const STOPPED_ERROR = 'raft: Has been stopped'

/**
 * Syncs with the cluster once, then enters standby mode even if the sync failed.
 *
 * @param peerUrls - URLs with a scheme, tried in order.
 *
 * Source: etcd v0.4.9, etcd/etcd.go, Run.
 */
export function demoteToStandby(server: Server, peerUrls: readonly string[], system: System): void {
  server.phase = { kind: 'demoting', isOpen: false }
  handleOutcome(server, startInitialSync(server, peerUrls, system), system)
}

/**
 * Stops Raft on a removed member (twice, as upstream does) and demotes it to a standby.
 *
 * A process that has registered with a discovery service hangs instead: upstream's Stop waits for
 * the discovery heartbeat, which never ends. Both ports keep serving as before.
 *
 * Source: etcd v0.4.9, server/peer_server.go, asyncRemove and Stop; etcd/etcd.go, runServer;
 * recordings active-size-changes and removal-without-discovery.
 */
export function leaveCluster(server: Server, system: System): void {
  stopTickers(system)
  stepRaft(server, { kind: 'stop' }, system)
  stepRaft(server, { kind: 'stop' }, system)
  for (const exchange of server.pendingRequests.keys())
    sendApiResponse(system, exchange, internalErrorResponse(STOPPED_ERROR))
  server.pendingRequests.clear()
  if (server.discovery?.isRegistered === true) return
  server.phase = { kind: 'demoting', isOpen: true }
  handleOutcome(server, startInitialSync(server, memberUrls(server, system), system), system)
}

/** Handles a response to one of the standby's requests, during demotion or in standby mode. */
export function handleStandbyInput(
  server: Server,
  input: Parameters<typeof advanceStandby>[1],
  system: System,
): void {
  handleOutcome(server, advanceStandby(server, input, system), system)
}

/** Enters peer mode once a promoted standby has replayed its old log. */
export function finishPromotion(server: Server, system: System): void {
  enterPeerMode(server, system)
}

function handleOutcome(server: Server, outcome: StandbyOutcome | undefined, system: System): void {
  const { phase } = server
  if (outcome?.kind === 'promoted') startPromotion(server, outcome.joinIndex, system)
  else if (outcome === undefined || phase.kind !== 'demoting') return
  else if (phase.isOpen) enterStandbyMode(server, system)
  else scheduleListen(server, 'standby', system)
}

/** Source: etcd v0.4.9, etcd/etcd.go, runServer. */
function startPromotion(server: Server, joinIndex: number, system: System): void {
  const loaded = resetServer(server, system)
  server.joinIndex = joinIndex
  server.phase = { kind: 'promoting' }
  if (!loaded.isRestart) {
    finishPromotion(server, system)
    return
  }
  replayLog(server, loaded.clusterId, system)
  scheduleReplayDone('return-time', system)
}

/** Returns the peer URLs: the leader's first, then the others in listing order. */
function memberUrls(server: Server, system: System): readonly string[] {
  const { leader } = server.raft
  const names = unsortedMemberNames(server, system, 'registry-order').filter(
    (name) => name !== leader,
  )
  return [leader, ...names]
    .map((name) => (name === '' ? '' : (findMember(server, name)?.peerUrl ?? '')))
    .filter((url) => url !== '')
}
