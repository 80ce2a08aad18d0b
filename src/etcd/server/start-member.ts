import { ms } from '../../base/time.ts'
import type { System } from '../../sim/host/system.ts'
import { discoveryToken } from '../discovery/discovery-url.ts'
import { MemoryStorage } from '../raft/log/memory-storage.ts'
import { bootstrap } from '../raft/node.ts'
import { tell } from '../shared/emit.ts'
import { answerConcluded, publish, serve } from './api/router.ts'
import { startCompactor } from './api/v3/compactor.ts'
import { compareAtStart, startComparing } from './api/v3/corruption.ts'
import { contextOf, endByUrls } from './apply/conf-change.ts'
import type { Boot, RaftPlan } from './boot/state.ts'
import { raftIdOf, SERVER_VERSION } from './ids.ts'
import { say } from './logger.ts'
import type { Config } from './options/config.ts'
import { sayOutput } from './options/output-line.ts'
import { boundAddress } from './options/urls.ts'
import { reportObservations } from './raft/events.ts'
import { driveRaft, skipTicks, startTicker } from './raft/raft-node.ts'
import { createLog, forceNewCluster, loadMember, sayCompacted } from './raft/storage.ts'
import { createServer } from './server.ts'
import type { Server } from './state.ts'
import { activeSince, addPeer } from './transport/transport.ts'

/** The timer of the next look at the peers' connections. */
export const POLL_TIMER = 'active-peers'

const POLL_US = ms(50)
/** For five seconds. Source: etcd v3.4.23, etcdserver/server.go, adjustTicks. */
const MAX_POLLS = 100

/**
 * Starts Raft and everything around it.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, NewServer and Start.
 */
export function startMember(boot: Boot, plan: RaftPlan, system: System): Server {
  const { config } = boot
  const server =
    plan.kind === 'restart' ? restartMember(boot, system) : beginMember(boot, plan, system)
  const { membership, transport, id: ownId } = server
  if (plan.kind !== 'join') {
    const { clusterId } = membership
    const clusterIdLearnt = { name: config.name, clusterId, token: tokenOf(config) }
    tell(system, { kind: 'cluster.id-learned', ...clusterIdLearnt })
  }
  reportObservations(server, system)
  const members = plan.kind === 'restart' ? [...membership.members.values()] : plan.members
  for (const { id, peerUrls: urls } of members) {
    if (id === ownId || endByUrls(server, urls, system)) continue
    addPeer(transport, { id, raftId: raftIdOf(id), urls }, system)
  }
  startTicker(server, system)
  sayOutput(config.serverNotices, system)
  if (plan.kind === 'restart') sayCompacted(config, system)
  // A member without a snapshot does not know yet who else there is.
  const known = [...membership.members.values()]
  const isCompared = plan.kind === 'restart' && config.v3.isStartChecked
  if (isCompared && known.length === 0) compareAtStart(server, known, system)
  const cluster = 'cluster version: to_be_decided'
  say(system, 'I', 'etcdserver', `starting server... [version: ${SERVER_VERSION}, ${cluster}]`)
  for (const address of config.peerListen) {
    say(system, 'I', 'embed', `listening for peers on ${boundAddress(address)}`)
  }
  publish(server, system)
  startCompactor(server, system)
  startComparing(server, system)
  adjustTicks(server, members.length, system)
  if (isCompared && known.length > 0) compareAtStart(server, known, system)
  for (const held of boot.held) serve(server, held, system)
  answerConcluded(server, system)
  return server
}

function beginMember(
  boot: Boot,
  { kind, id, clusterId, members }: Exclude<RaftPlan, { kind: 'restart' }>,
  system: System,
): Server {
  const { config } = boot
  createLog(config, { id, clusterId }, system)
  say(system, 'I', 'etcdserver', `starting member ${id} in cluster ${clusterId}`)
  const empty = { id, clusterId, storage: new MemoryStorage(), snapshot: null }
  const server = createServer(boot, empty, system)
  server.membership.listed = members
  for (const member of members) server.membership.names.set(raftIdOf(member.id), member.id)
  if (kind === 'join') return server
  const peers = members.map((member) => ({
    id: raftIdOf(member.id),
    context: contextOf({ id: '', change: { kind: 'add', member } }),
  }))
  bootstrap(server.raft, peers)
  const ids = members.map((member) => member.id)
  const founding = { id, clusterId, token: tokenOf(config), members: ids }
  tell(system, { kind: 'cluster.bootstrapped', name: config.name, ...founding })
  return server
}

function restartMember(boot: Boot, system: System): Server {
  const { config } = boot
  const found = loadMember(config, system)
  const { storage } = found
  const lastTerm = storage.term(storage.lastIndex) ?? 0
  storage.setHardState(boot.rules.member.recalls(storage.hardState, lastTerm))
  const loaded = config.isNewClusterForced ? forceNewCluster(config, found, system) : found
  const verb = config.isNewClusterForced ? 'forcing restart of' : 'restarting'
  const where = `in cluster ${loaded.clusterId} at commit index ${loaded.storage.hardState.commit}`
  say(system, 'I', 'etcdserver', `${verb} member ${loaded.id} ${where}`)
  const server = createServer(boot, loaded, system)
  if (config.isNewClusterForced) {
    const { id, clusterId } = loaded
    const founding = { id, clusterId, token: null, members: [id] }
    tell(system, { kind: 'cluster.bootstrapped', name: config.name, ...founding })
  }
  return server
}

/** Last path segment of the discovery URL, or of the registry key; null without discovery. */
const tokenOf = ({ discovery }: Config): string | null =>
  discovery === '' ? null : discoveryToken(discovery)

/**
 * Lets a member skip most of its first timeout: alone at once, in company as soon as two others are
 * connected.
 */
function adjustTicks(server: Server, memberCount: number, system: System): void {
  const { electionTicks, isInitialElectionTickAdvance } = server.config
  if (memberCount === 1) {
    const ticks = electionTicks - 1
    const what = `as single-node; fast-forwarding ${ticks} ticks (election ticks ${electionTicks})`
    say(system, 'I', 'etcdserver', `${server.id} ${what}`)
    skipTicks(server, ticks, system)
    return
  }
  driveRaft(server, system)
  if (!isInitialElectionTickAdvance) return
  server.pollsLeft = MAX_POLLS
  system.setTimer(POLL_TIMER, 0, POLL_US)
}

/** Looks whether two peers are connected. */
export function onPoll(server: Server, system: System): void {
  const { config, membership, transport } = server
  const { electionTicks } = config
  const peers = [...membership.members.keys()].filter((id) => id !== server.id)
  const active = peers.filter((id) => activeSince(transport, raftIdOf(id)) !== null).length
  if (active > 1) {
    const ticks = electionTicks - 2
    const what = `fast-forwarding ${ticks} ticks (election ticks ${electionTicks})`
    const why = `initialized peer connection; ${what} with ${active} active peer(s)`
    say(system, 'I', 'etcdserver', `${server.id} ${why}`)
    skipTicks(server, ticks, system)
    return
  }
  server.pollsLeft -= 1
  if (server.pollsLeft > 0) system.setTimer(POLL_TIMER, 0, POLL_US)
}
