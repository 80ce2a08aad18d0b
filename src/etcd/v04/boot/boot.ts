import type { StartOptions } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import type { RefusalReason } from '../../discovery/event.ts'
import { beginDiscovery, type DiscoveryOutcome } from '../../discovery/v04-client.ts'
import { tell } from '../../shared/emit.ts'
import type { EtcdConfigured } from '../../shared/event.ts'
import { registryOrder } from '../api/client-api.ts'
import type { Etcd04Rules } from '../bug-hooks.ts'
import { say } from '../log.ts'
import { type Config, readConfig, type ServerAddress } from '../options/config.ts'
import { findMember, holderOf } from '../registry.ts'
import { createServer } from '../server.ts'
import type { Etcd04, Phase, Server } from '../state.ts'
import {
  type BootFacts,
  type BootKind,
  type BootPlan,
  planAfterDiscovery,
  planBoot,
} from './boot-decision.ts'
import { beginOpening, found } from './bootstrap.ts'
import { endReturn, retreat } from './demote.ts'
import { beginJoin } from './join.ts'
import type { JoinOutcome } from './join-state.ts'
import { replayLog, takeReplayTime } from './replay.ts'

/**
 * Begins a process: reads its configuration and its disk, and asks the first one it has to ask.
 *
 * Source: etcd v0.4.9, etcd/etcd.go, Run.
 */
export function startEtcd(rules: Etcd04Rules, system: System, options: StartOptions): Etcd04 {
  const result = readConfig(options, system.machine)
  switch (result.kind) {
    case 'told':
      for (const line of result.lines) system.log(line)
      system.exit(result.exitCode)
      return { server: null }
    case 'refused':
      for (const line of result.warnings) system.log(line)
      say(system, 'CRITICAL', result.critical)
      system.exit(1)
      return { server: null }
    case 'config':
      for (const line of result.warnings) system.log(line)
      return { server: bootServer(result.config, rules, system) }
  }
}

function bootServer(config: Config, rules: Etcd04Rules, system: System): Server {
  const { server, loaded } = createServer(config, rules, system)
  const boot: BootKind = loaded.isRestart ? 'restart' : 'first'
  tell(system, configured(config, loaded.isRestart))
  if (boot === 'restart') {
    replayLog(server, loaded.clusterId, system)
    takeReplayTime('replay-time', system)
  } else if (server.standby.info.isRunning) {
    beginOpening(server, 'standby', system)
  } else {
    goLooking(server, boot, system)
  }
  return server
}

/** The settings of a process, as the trace tells them. */
function configured(config: Config, isRestart: boolean): EtcdConfigured {
  const { name, dataDir, client, peer, heartbeatUs, electionUs } = config
  return {
    kind: 'etcd.configured',
    name,
    dataDir,
    onDisk: isRestart ? name : '',
    begins: isRestart ? 'restart' : 'new',
    peerUrls: [peer.url],
    clientUrls: [client.url],
    peerListen: [placeOf(peer)],
    clientListen: [placeOf(client)],
    cluster: config.peers.join(','),
    discovery: config.discoveryUrl,
    heartbeatUs,
    electionUs,
    traits: [],
  }
}

const placeOf = ({ bindAddress, port }: ServerAddress): string =>
  bindAddress === '' || bindAddress.startsWith(':') ? `0.0.0.0:${port}` : bindAddress

/**
 * Goes on once the log has been read. A standby stays one without asking.
 *
 * Source: etcd v0.4.9, etcd/etcd.go, Run.
 */
export function afterReplay(server: Server, system: System): void {
  if (server.phase.kind === 'returning') endReturn(server, system)
  else if (server.standby.info.isRunning) beginOpening(server, 'standby', system)
  else if (!keepsItsPlace(server, system)) fail(server, system)
  else goLooking(server, 'restart', system)
}

function goLooking(server: Server, boot: BootKind, system: System): void {
  const facts = gatherFacts(server, boot, system)
  followPlan(server, planBoot(facts), facts, system)
}

/** A machine whose address another name holds must not come back under its own. */
function keepsItsPlace(server: Server, system: System): boolean {
  const { name, peer } = server.config
  if (findMember(server, name)?.peerUrl === peer.url) return true
  if (holderOf(server, peer.url, name) === undefined) return true
  const text = `${name} is not allowed to join the cluster with existing URL ${peer.url}`
  say(system, 'CRITICAL', text)
  return false
}

/** What the boot goes by. A returning member lists its registry, in an order that is chance. */
function gatherFacts(server: Server, boot: BootKind, system: System): BootFacts {
  const { config } = server
  const facts = {
    boot,
    discoveryUrl: config.discoveryUrl,
    peers: config.peers,
    ownPeer: withoutScheme(config.peer.url),
    maxRounds: config.maxRetryAttempts,
    isRemoved: server.isRemoved,
  }
  if (boot === 'first') return { ...facts, loggedPeers: [] }
  const urls = registryOrder(server, system, 'registry-order').map(
    (name) => findMember(server, name)?.peerUrl ?? '',
  )
  const { leader } = server.raft
  say(system, 'INFO', `Peer URLs in log: ${leader} / ${config.name} (${urls.join(',')})`)
  return { ...facts, loggedPeers: urls.map(withoutScheme) }
}

/** Goes on with what discovery came to. */
export function afterDiscovery(
  server: Server,
  facts: BootFacts,
  outcome: DiscoveryOutcome,
  system: System,
): void {
  if (outcome.kind === 'failed' && facts.boot === 'first') {
    const { name } = server.config
    const what = `failed to connect discovery service[${facts.discoveryUrl}]: ${outcome.error}`
    say(system, 'WARNING', `${name} ${what}`)
  }
  followPlan(server, planAfterDiscovery(facts, outcome, mayFound(server, outcome)), facts, system)
}

/** A service that failed is no evidence of anything: then the rule is not even asked. */
function mayFound(server: Server, outcome: DiscoveryOutcome): boolean {
  const isAnswer = outcome.kind === 'initial-leader' || isEmptyList(outcome)
  if (!isAnswer) return false
  const stateCreated = outcome.kind === 'initial-leader'
  return server.rules.discovery.mayFound({ stateCreated, peersListed: 0, peersAnswering: 0 })
}

function isEmptyList(outcome: DiscoveryOutcome): boolean {
  return outcome.kind === 'failed' && outcome.reason === 'no-peer-listed'
}

function followPlan(server: Server, plan: BootPlan, facts: BootFacts, system: System): void {
  const { config } = server
  switch (plan.kind) {
    case 'discover': {
      const options = { url: config.discoveryUrl, name: config.name, peerUrl: config.peer.url }
      server.phase = { kind: 'discovering', facts }
      server.discovery = beginDiscovery(options, system, (priority, text) =>
        say(system, priority, text),
      )
      return
    }
    case 'join': {
      const attempt = beginJoin(server, plan.peers, plan.rounds, system)
      server.phase = { kind: 'joining', boot: facts.boot, attempt }
      return
    }
    case 'found':
      found(server, system)
      return
    case 'resume':
      resume(server, system)
      return
    case 'stand-by':
      retreat(server, plan.peers.map(withScheme), system)
      return
    case 'give-up':
      refuse(server, plan.reason, system)
      say(
        system,
        'CRITICAL',
        `${config.name}, the new instance, must register itself to discovery service as required`,
      )
      fail(server, system)
      return
  }
}

/** Goes on with what a join came to. */
export function afterJoin(
  server: Server,
  joining: Extract<Phase, { kind: 'joining' }>,
  outcome: JoinOutcome,
  system: System,
): void {
  switch (outcome.kind) {
    case 'joined':
      server.joinIndex = outcome.index
      beginOpening(server, 'member', system)
      return
    case 'rejected':
      refuse(server, outcome.reason, system)
      retreat(server, joining.attempt.peers.map(withScheme), system)
      return
    case 'failed':
      afterFailedJoin(server, joining, outcome.reason, system)
  }
}

/**
 * A new machine gives up, a returning one runs on from its own log. The real rule never takes
 * silence for a reason to found: the rule is asked all the same, since that is the choice on which
 * one cluster or two depend.
 *
 * Source: etcd v0.4.9, server/peer_server.go, FindCluster and startAsFollower.
 */
function afterFailedJoin(
  server: Server,
  joining: Extract<Phase, { kind: 'joining' }>,
  reason: 'no-peer-answers' | 'address-taken',
  system: System,
): void {
  const { name } = server.config
  const { peers, rounds } = joining.attempt
  const failure = `fail joining the cluster via given peers after ${rounds} retries`
  const known = joining.boot === 'restart' ? 'previous cluster' : 'existing peers'
  const peersListed = peers.length
  const evidence = { stateCreated: false, peersListed, peersAnswering: 0 }
  const isUnanswered = joining.boot === 'first' && reason === 'no-peer-answers'
  if (isUnanswered && server.rules.discovery.mayFound(evidence)) {
    found(server, system)
    return
  }
  say(system, 'WARNING', `${name} cannot connect to ${known} [${peers.join(' ')}]: ${failure}`)
  if (joining.boot === 'restart') {
    resume(server, system)
    return
  }
  refuse(server, reason, system)
  say(system, 'CRITICAL', failure)
  fail(server, system)
}

/** Runs on from the own log; removals that it has committed already are not made again. */
function resume(server: Server, system: System): void {
  server.joinIndex = server.raft.commitIndex
  beginOpening(server, 'member', system)
}

/** Tells why this machine is left out; only of machines that came through a token. */
function refuse(server: Server, reason: RefusalReason, system: System): void {
  const { token } = server
  if (token !== null) tell(system, { kind: 'discovery.failed', token, reason })
}

function fail(server: Server, system: System): void {
  server.phase = { kind: 'ended' }
  system.exit(1)
}

/** Addresses of the flags and of discovery have no scheme here. */
function withScheme(peer: string): string {
  return `http://${peer}`
}

function withoutScheme(url: string): string {
  return url.replace(/^[a-z]+:\/\//, '')
}
