import { ms } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { transferLeader } from '../../raft/node.ts'
import { abortPublication, answerConcluded } from '../api/router.ts'
import type { ApiMember } from '../api/state.ts'
import { LEAVING_TIMER } from '../apply/conf-change.ts'
import { type HexId, raftIdOf } from '../ids.ts'
import { say, sayInterrupted } from '../logger.ts'
import { requestLimitUs } from '../raft/propose.ts'
import { askRaft } from '../raft/raft-node.ts'
import { flushLog } from '../raft/storage.ts'
import { activeSince, stopTransport } from '../transport/transport.ts'

const POLL_US = ms(100)

/** Stopping takes a moment: what is on its way still arrives. Measured, fixtures/etcd-v2. */
const STOPPING_US = ms(5)

/** A peer said that this member was removed: it begins to stop. */
export function onExpelled(server: ApiMember, system: System): void {
  const { leaving } = server
  if (leaving?.kind !== 'expelled' || leaving.isTold) return
  server.leaving = { kind: 'expelled', isTold: true }
  tellRemoval(server, system)
  system.setTimer(LEAVING_TIMER, 0, STOPPING_US)
}

function tellRemoval(server: ApiMember, system: System): void {
  say(system, 'E', 'etcdserver', 'the member has been permanently removed from the cluster')
  say(system, 'I', 'etcdserver', 'the data-dir used by this member must be removed.')
  abortPublication(server, system)
}

/**
 * Calls of version 3 that a removed member has taken are refused when it ends: its Raft takes no entries any more.
 * Gives whether there were any.
 *
 * Source: etcd v3.4.23, raft/node.go, run; etcdserver/v3_server.go; measured.
 */
function refuseWaiting(server: ApiMember, system: System): boolean {
  const { requests, reads } = server
  const reading = [...reads.waiting, ...(reads.round?.waiting ?? [])]
  for (const waiting of requests.waiting.all()) {
    if (waiting.purpose.kind !== 'v3') continue
    requests.concluded.push({ waiting, outcome: { kind: 'timed-out', cause: 'raft: stopped' } })
  }
  for (const waiting of reading) {
    const cause = 'etcdserver: server stopped'
    requests.concluded.push({ waiting, outcome: { kind: 'timed-out', cause } })
  }
  if (requests.concluded.length === 0) return false
  requests.waiting.clear()
  answerConcluded(server, system)
  return true
}

function stopServer(server: ApiMember, system: System): void {
  server.driver.isStopped = true
  flushLog(server, system)
  system.disk.flush()
  stopTransport(server.transport, system)
}

/**
 * SIGTERM or SIGINT: a leader hands over first.
 *
 * Source: etcd v3.4.23, pkg/osutil, HandleInterrupts; etcdserver/server.go, TransferLeadership.
 */
export function onSignal(server: ApiMember, signal: 'SIGTERM' | 'SIGINT', system: System): void {
  // Signals are handled from the moment on in which the member serves clients.
  if (!server.serving.isReady) {
    system.exitBySignal(signal)
    return
  }
  sayInterrupted(signal, system)
  const voters = [...server.membership.members.values()].filter(({ isLearner }) => !isLearner)
  if (!server.leadership.isOwn) {
    const what = 'skipped leadership transfer for stopping non-leader member'
    say(system, 'I', 'etcdserver', what)
  } else if (voters.length <= 1) {
    const what = 'skipped leadership transfer for single voting member cluster'
    say(system, 'I', 'etcdserver', what)
  } else {
    handOver(server, signal, system)
    return
  }
  dieOf(server, signal, system)
}

function handOver(server: ApiMember, signal: 'SIGTERM' | 'SIGINT', system: System): void {
  const to = longestConnected(server)
  if (to === undefined) {
    const why = 'etcdserver: unhealthy cluster'
    say(system, 'W', 'etcdserver', `${server.id} failed to transfer leadership (${why})`)
    dieOf(server, signal, system)
    return
  }
  const what = `starts leadership transfer from ${server.id} to ${to}`
  say(system, 'I', 'etcdserver', `${server.id} ${what}`)
  server.leaving = { kind: 'transferring', to, sinceUs: system.monotonic(), signal }
  system.setTimer(LEAVING_TIMER, 0, POLL_US)
  askRaft(server, () => transferLeader(server.raft, raftIdOf(to)), system)
}

/**
 * The voter that has been connected longest; undefined when none is.
 *
 * Source: etcd v3.4.23, etcdserver/util.go, longestConnected.
 */
function longestConnected({ id: ownId, membership, transport }: ApiMember): HexId | undefined {
  let longest: { readonly id: HexId; readonly since: number } | undefined
  for (const { id, isLearner } of membership.members.values()) {
    if (id === ownId || isLearner) continue
    const since = activeSince(transport, raftIdOf(id))
    if (since === null) continue
    if (longest === undefined || since < longest.since) longest = { id, since }
  }
  return longest?.id
}

/** The leaving timer went off. */
export function onLeavingTimer(server: ApiMember, system: System): void {
  const { leaving } = server
  if (leaving === null) return
  if (leaving.kind !== 'transferring') {
    if (leaving.kind === 'removed') tellRemoval(server, system)
    if (refuseWaiting(server, system) && leaving.kind === 'removed') {
      server.leaving = { kind: 'expelled', isTold: true }
      system.setTimer(LEAVING_TIMER, 0, STOPPING_US)
      return
    }
    stopServer(server, system)
    system.exit(0)
    return
  }
  const { to, sinceUs, signal } = leaving
  const passed = system.monotonic() - sinceUs
  if (server.raft.leader === raftIdOf(to)) {
    const took = `${passed / 1000}ms`
    const what = `finished leadership transfer from ${server.id} to ${to} (took ${took})`
    say(system, 'I', 'etcdserver', `${server.id} ${what}`)
    dieOf(server, signal, system)
  } else if (passed >= requestLimitUs(server)) {
    const why = 'etcdserver: request timed out, leader transfer took too long'
    say(system, 'W', 'etcdserver', `${server.id} failed to transfer leadership (${why})`)
    dieOf(server, signal, system)
  } else system.setTimer(LEAVING_TIMER, 0, POLL_US)
}

function dieOf(server: ApiMember, signal: 'SIGTERM' | 'SIGINT', system: System): void {
  stopServer(server, system)
  system.exitBySignal(signal)
}
