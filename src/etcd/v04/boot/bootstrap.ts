import { splitHostPort } from '../../../base/go/url.ts'
import { ms } from '../../../base/time.ts'
import type { ListenResult, System } from '../../../sim/host/system.ts'
import { tell } from '../../shared/emit.ts'
import { type ConfigCommand, command } from '../apply/command.ts'
import { say } from '../log.ts'
import type { ServerAddress } from '../options/config.ts'
import { feed, propose } from '../raft/raft-driver.ts'
import { startTickers } from '../raft/tickers.ts'
import type { Phase, Server } from '../state.ts'
import { joinCommand } from './join-codec.ts'
import { standBy } from './standby.ts'

/** Ends the time that a machine needs to open its ports. */
export const OPENING_TIMER = 'opening'

/**
 * From the decision how to run until both ports are open: requests are refused meanwhile, which
 * is how the loser of a race for a token fails its first round.
 *
 * Source: measured in all recordings, 1 to 3 ms but for a few.
 */
const OPENING_TIME_US = { from: ms(1), to: ms(3) }

/**
 * Founds a new cluster: says so, and leads it once the ports are open.
 *
 * Source: etcd v0.4.9, server/peer_server.go, startAsLeader.
 */
export function found(server: Server, system: System): void {
  const { name } = server.config
  say(system, 'INFO', `${name} is starting a new cluster`)
  const clusterId = `${system.machine}@${system.monotonic()}`
  server.clusterId = clusterId
  tell(system, { kind: 'cluster.created', name, clusterId, token: server.token })
  beginOpening(server, 'founder', system)
}

/** Goes on as decided once the ports are open. */
export function beginOpening(
  server: Server,
  as: Extract<Phase, { kind: 'opening' }>['as'],
  system: System,
): void {
  const { from, to } = OPENING_TIME_US
  server.phase = { kind: 'opening', as }
  system.setTimer(OPENING_TIMER, 0, system.draw('opening-time', from, to))
}

/** Opens the ports; a founder then begins to lead. */
export function afterOpening(server: Server, system: System): void {
  const { phase } = server
  if (phase.kind !== 'opening') return
  if (!open(server, system)) return
  if (phase.as === 'standby') {
    enterStandbyMode(server, system)
    return
  }
  enterPeerMode(server, system)
  if (phase.as === 'founder') leadAlone(server, system)
}

/**
 * Opens the clients' port, then the peers'; each is announced before it is tried. A port that
 * another program has ends the process.
 *
 * Source: etcd v0.4.9, etcd/etcd.go, Run; server/listener.go, NewListener.
 */
function open(server: Server, system: System): boolean {
  const { name, client, peer } = server.config
  const isClientOpen = bind(client, system) === 'listening'
  const isOpen = isClientOpen && bind(peer, system) === 'listening'
  if (isOpen) {
    tell(system, { kind: 'server.listening', name, clientUrl: client.url, peerUrl: peer.url })
  }
  say(system, 'INFO', `etcd server ${describe(name, client)}`)
  if (!isClientOpen) return failToOpen(server, client, system)
  say(system, 'INFO', `peer server ${describe(name, peer)}`)
  return isOpen || failToOpen(server, peer, system)
}

const bind = ({ port, bindAddress }: ServerAddress, system: System): ListenResult =>
  system.listen(port, splitHostPort(bindAddress)?.host)

function failToOpen(server: Server, { bindAddress }: ServerAddress, system: System): false {
  const error = `listen tcp ${bindAddress}: bind: address already in use`
  say(system, 'CRITICAL', `Failed to create listener: ${error}`)
  server.phase = { kind: 'ended' }
  system.exit(1)
  return false
}

/**
 * Starts Raft and the tickers; both ports are a member's from now on.
 *
 * Source: etcd v0.4.9, etcd/etcd.go, runServer; server/peer_server.go, Start.
 */
export function enterPeerMode(server: Server, system: System): void {
  server.phase = { kind: 'serving' }
  say(system, 'INFO', `${server.config.name} starting in peer mode`)
  startTickers(server, system)
  feed(server, { kind: 'start' }, system)
}

/** Stands by; both ports are a standby's from now on. Source: etcd/etcd.go, runServer. */
export function enterStandbyMode(server: Server, system: System): void {
  say(system, 'INFO', `${server.config.name} starting in standby mode`)
  standBy(server, system)
}

/** Leads term 0 at once, without an election, over a log that begins with the own join. */
function leadAlone(server: Server, system: System): void {
  const { config, clusterId } = server
  const own = { member: config.name, peerUrl: config.peer.url, clientUrl: config.client.url }
  server.joinIndex = 1
  feed(server, { kind: 'bootstrap', command: joinCommand(own, clusterId), requestId: 0 }, system)
  const settings = { name: 'etcd:setClusterConfig', config: config.cluster } as const
  propose(server, command<ConfigCommand>(settings), system)
}

function describe(name: string, { bindAddress, url }: ServerAddress): string {
  return `[name ${name}, listen on ${bindAddress}, advertised url ${url}]`
}
