import { ms, seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { internalErrorMessage } from '../../api/errors.ts'
import { transferLeader } from '../../raft/node.ts'
import { abortPublish, respondToCompleted } from '../api/router.ts'
import type { ApiMember } from '../api/state.ts'
import { emitApiEvent } from '../api-event.ts'
import { SHUTDOWN_TIMER } from '../apply/conf-change.ts'
import { appendAndSync } from '../files/wal.ts'
import { type HexId, toRaftId } from '../ids.ts'
import { logEvent, logInterrupt, logLine } from '../logger.ts'
import { profileOf } from '../profile.ts'
import { commitAndStop, commitDatabase } from '../raft/database.ts'
import { logTransferFinished } from '../raft/events.ts'
import { isBackendBusy } from '../raft/locks.ts'
import { requestTimeoutUs } from '../raft/propose.ts'
import { runRaftAction } from '../raft/raft-node.ts'
import type { Server } from '../state.ts'
import { activeSince, stopTransport } from '../transport/transport.ts'
import { exitAsRemoved, logServerClosed } from './exit.ts'

const TRANSFER_POLL_US = ms(100)

/**
 * Time that a shutdown takes, during which in-flight messages still arrive. Measured in
 * fixtures/etcd-v2.
 */
const SHUTDOWN_DELAY_US = ms(5)

/**
 * Starts the shutdown after a peer has reported that this member was removed from the cluster, or
 * resumes a shutdown that has waited for clients, the version monitor or the backend.
 */
export function continueShutdown(server: Server, system: System): void {
  const { leaving } = server
  if (leaving?.kind === 'draining' && !system.drainPort(leaving.port))
    drainClients(server, leaving.signal, portsAfter(server, leaving.port), system)
  if (leaving?.kind === 'lingering' && !linger(server, leaving.signal, system)) {
    if (leaving.signal !== null) {
      stopAndExit(server, leaving.signal, system)
      return
    }
    server.leaving = { kind: 'removed-by-peer', isLogged: true }
    system.setTimer(SHUTDOWN_TIMER, 0, SHUTDOWN_DELAY_US)
  }
  if (leaving?.kind !== 'removed-by-peer' || leaving.isLogged) return
  server.leaving = { kind: 'removed-by-peer', isLogged: true }
  reportRemoval(server, system)
  system.setTimer(SHUTDOWN_TIMER, 0, SHUTDOWN_DELAY_US)
}

function reportRemoval(server: ApiMember, system: System): void {
  const error = 'the member has been permanently removed from the cluster'
  const msg = 'data-dir used by this member must be removed'
  logEvent(system, {
    level: 'warn',
    msg: 'server error',
    fields: { error },
    capnslog: [['E', 'etcdserver', error]],
  })
  logEvent(system, { level: 'warn', msg, capnslog: [['I', 'etcdserver', `the ${msg}.`]] })
  abortPublish(server, system)
}

/**
 * Fails the pending v3 requests of a removed member, whose Raft node no longer accepts proposals.
 * Returns true if there were any.
 *
 * Source: etcd v3.4.23, raft/node.go, run; etcdserver/v3_server.go; measured.
 */
function rejectPendingRequests(server: ApiMember, system: System): boolean {
  const { requests, reads } = server
  const pendingReads = [...reads.waiting, ...(reads.round?.waiting ?? [])]
  for (const waiting of requests.waiting.all()) {
    if (waiting.context.kind !== 'v3') continue
    requests.completed.push({ waiting, outcome: { kind: 'timed-out', cause: 'raft: stopped' } })
  }
  for (const waiting of pendingReads) {
    const cause = 'etcdserver: server stopped'
    requests.completed.push({ waiting, outcome: { kind: 'timed-out', cause } })
  }
  if (requests.completed.length === 0) return false
  requests.waiting.clear()
  respondToCompleted(server, system)
  return true
}

function stopServer(server: ApiMember, system: System): void {
  server.driver.isStopped = true
  appendAndSync(server.driver.wal, [], system.disk)
  commitDatabase(server, system)
  stopTransport(server.transport, system)
}

/**
 * Handles SIGTERM or SIGINT. The member closes its client ports, and a leader then transfers
 * leadership before it exits.
 *
 * Source: etcd v3.4.23, pkg/osutil, HandleInterrupts; etcdserver/server.go, TransferLeadership;
 * v3.5.30, embed/etcd.go, Close; measured on 3.4 to 3.7.
 */
export function onSignal(server: Server, signal: 'SIGTERM' | 'SIGINT', system: System): void {
  // etcd installs its signal handler only once the member is ready to serve clients.
  if (!server.serving.isReady) {
    system.exitBySignal(signal)
    return
  }
  // etcd handles only the first signal.
  const { leaving } = server
  if (leaving !== null && 'signal' in leaving && leaving.signal !== null) return
  logInterrupt(signal, system)
  const isDraining = leaving === null && profileOf(system).drainsClients
  drainClients(server, signal, isDraining ? clientPorts(server) : [], system)
}

const clientPorts = ({ config }: Server): readonly number[] => [
  ...new Set(
    [...config.clientListen, ...config.httpListen, ...config.metricsListen].map(({ port }) => port),
  ),
]

function portsAfter(server: Server, port: number): readonly number[] {
  const ports = clientPorts(server)
  return ports.slice(ports.indexOf(port) + 1)
}

/**
 * Closes one port after the other. Each waits for up to the request timeout while requests are pending
 * on it or streams, such as watches, are open.
 *
 * Departure: etcd closes each listen URL on its own, in a random order.
 * See `ports-at-stop` in docs/fidelity.md.
 * Source: etcd v3.5.30, embed/etcd.go, Close and stopServers; measured on 3.5 to 3.7.
 */
function drainClients(
  server: Server,
  signal: 'SIGTERM' | 'SIGINT',
  ports: readonly number[],
  system: System,
): void {
  const port = ports.find((one) => system.drainPort(one))
  if (port === undefined) {
    stopServing(server, signal, system)
    return
  }
  server.leaving = { kind: 'draining', signal, port }
  system.setTimer(SHUTDOWN_TIMER, 0, requestTimeoutUs(server))
}

function stopServing(server: Server, signal: 'SIGTERM' | 'SIGINT', system: System): void {
  if (server.leaving?.kind === 'draining') server.leaving = null
  for (const port of clientPorts(server)) system.closePort(port)
  const voters = [...server.membership.members.values()].filter(({ isLearner }) => !isLearner)
  if (!server.leadership.isLeader || server.leaving?.kind === 'lingering') {
    const message = 'skipped leadership transfer for stopping non-leader member'
    logLine(system, 'I', 'etcdserver', message)
  } else if (voters.length <= 1) {
    const message = 'skipped leadership transfer for single voting member cluster'
    logLine(system, 'I', 'etcdserver', message)
  } else {
    transferLeadership(server, signal, system)
    return
  }
  stopAndExit(server, signal, system)
}

function transferLeadership(server: Server, signal: 'SIGTERM' | 'SIGINT', system: System): void {
  const to = longestConnected(server)
  if (to === undefined) {
    const reason = 'etcdserver: unhealthy cluster'
    logLine(system, 'W', 'etcdserver', `${server.id} failed to transfer leadership (${reason})`)
    stopAndExit(server, signal, system)
    return
  }
  const message = `starts leadership transfer from ${server.id} to ${to}`
  logLine(system, 'I', 'etcdserver', `${server.id} ${message}`)
  server.leaving = { kind: 'transferring', to, sinceUs: system.monotonic(), signal }
  system.setTimer(SHUTDOWN_TIMER, 0, TRANSFER_POLL_US)
  runRaftAction(server, () => transferLeader(server.raft, toRaftId(to)), system)
}

/**
 * Returns the voter that has been connected the longest, or undefined if none is connected.
 *
 * Source: etcd v3.4.23, etcdserver/util.go, longestConnected.
 */
function longestConnected({ id: ownId, membership, transport }: ApiMember): HexId | undefined {
  let longest: { readonly id: HexId; readonly since: number } | undefined
  for (const { id, isLearner } of membership.members.values()) {
    if (id === ownId || isLearner) continue
    const since = activeSince(transport, toRaftId(id))
    if (since === null) continue
    if (longest === undefined || since < longest.since) longest = { id, since }
  }
  return longest?.id
}

/**
 * Stops Raft and returns true if the exit has to wait. The server empties its apply queue, waits for
 * the version monitor and for an fsync of the WAL, and then commits the database for the last time.
 *
 * On a former leader, the monitor may be waiting for the `/version` response of an unresponsive peer,
 * a request that has no timeout before 3.6. Meanwhile a removed member serves serializable reads, and
 * requests that need Raft time out. After a signal, only the peer port stays open.
 *
 * Source: etcd v3.5.30, etcdserver/server.go, run and monitorVersions; measured on 3.4 to 3.7.
 */
function linger(server: Server, signal: 'SIGTERM' | 'SIGINT' | null, system: System): boolean {
  const isSyncing = (server.driver.stall?.ready?.upTo ?? null) !== null
  const isBusy = () => isSyncing || server.monitor.inFlight !== null || isBackendBusy(server)
  if (!isBusy() && !server.database.isClosed) commitAndStop(server, system)
  if (!isBusy()) return false
  if (server.leaving?.kind !== 'lingering') emitApiEvent(server, { kind: 'raft.stopped' }, system)
  server.leaving = { kind: 'lingering', signal }
  return true
}

/** Gives up on pending requests or on peers, exits after a removal, or polls for the end of a transfer. */
export function onShutdownTimer(server: Server, system: System): void {
  const { leaving } = server
  if (leaving === null || leaving.kind === 'lingering') return
  if (leaving.kind === 'closing') {
    exitAfterSignal(server, leaving.signal, system)
    return
  }
  if (leaving.kind === 'draining') {
    system.closePort(leaving.port)
    drainClients(server, leaving.signal, portsAfter(server, leaving.port), system)
    return
  }
  if (leaving.kind !== 'transferring') {
    if (leaving.kind === 'removed') reportRemoval(server, system)
    if (linger(server, null, system)) return
    if (rejectPendingRequests(server, system) && leaving.kind === 'removed') {
      server.leaving = { kind: 'removed-by-peer', isLogged: true }
      system.setTimer(SHUTDOWN_TIMER, 0, SHUTDOWN_DELAY_US)
      return
    }
    stopServer(server, system)
    exitAsRemoved(server.serving.isReady, system)
    return
  }
  const { to, sinceUs, signal } = leaving
  const elapsedUs = system.monotonic() - sinceUs
  if (server.leadership.publishedLeader === toRaftId(to)) {
    logTransferFinished(server.id, to, elapsedUs, system)
    stopAndExit(server, signal, system)
  } else if (elapsedUs >= requestTimeoutUs(server)) {
    const reason = internalErrorMessage('transfer-timed-out')
    logLine(system, 'W', 'etcdserver', `${server.id} failed to transfer leadership (${reason})`)
    stopAndExit(server, signal, system)
  } else system.setTimer(SHUTDOWN_TIMER, 0, TRANSFER_POLL_US)
}

/** Source: etcd v3.5.30, embed/etcd.go, Close. */
const PEER_DRAIN_US = seconds(1)

/**
 * Stops the server, and exits once the peer port has drained. That port waits for its connections to
 * become idle, which the one that a peer keeps open for its probes does not: after a quick response,
 * Go's HTTP server cancels its pending read with a deadline, and etcd's listener overwrites that deadline.
 *
 * Departure: etcd exits sooner if the next probe of every peer arrives within the second.
 * See `peer-drain` in docs/fidelity.md.
 * Source: etcd v3.7.1, embed/etcd.go, servePeers; client/pkg/transport/timeout_conn.go. Measured on
 * 3.4 to 3.7, for leaders and followers.
 */
function stopAndExit(server: Server, signal: 'SIGTERM' | 'SIGINT', system: System): void {
  if (linger(server, signal, system)) return
  const { config, membership, transport } = server
  const isProbed = [...membership.members.keys()].some(
    (id) => activeSince(transport, toRaftId(id)) !== null,
  )
  stopServer(server, system)
  if (!isProbed || !profileOf(system).drainsPeers) {
    exitAfterSignal(server, signal, system)
    return
  }
  for (const { port } of config.peerListen) system.closePort(port)
  server.leaving = { kind: 'closing', signal }
  system.setTimer(SHUTDOWN_TIMER, 0, PEER_DRAIN_US)
}

function exitAfterSignal({ config }: Server, signal: 'SIGTERM' | 'SIGINT', system: System): void {
  logServerClosed(config, system)
  system.exitBySignal(signal)
}
