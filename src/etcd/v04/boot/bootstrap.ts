import { splitHostPort } from '../../../base/go/url.ts'
import { ms } from '../../../base/time.ts'
import type { ListenResult, System } from '../../../sim/host/system.ts'
import { emitEvent } from '../../shared/emit.ts'
import { type ConfigCommand, createCommand } from '../apply/command.ts'
import { logLine } from '../log.ts'
import type { ServerAddress } from '../options/config.ts'
import { propose, stepRaft } from '../raft/raft-driver.ts'
import { scheduleSnapshotIfDue } from '../raft/snapshot-ticker.ts'
import { startTickers } from '../raft/tickers.ts'
import type { Server, ServerPhase } from '../state.ts'
import { createJoinCommand } from './join-codec.ts'
import { startStandby } from './standby.ts'

/** Fires when the ports are ready to open. */
export const LISTEN_TIMER = 'opening'

/**
 * Delay between choosing a mode and listening on both ports. Connections are refused meanwhile,
 * which is why the loser of a race for `_state` fails its first join round.
 *
 * Source: measured in all recordings; 1 to 3 ms with few exceptions.
 */
const LISTEN_DELAY_US = { from: ms(1), to: ms(3) }

/**
 * Bootstraps a new cluster. This member becomes its leader once the ports are open.
 *
 * Source: etcd v0.4.9, server/peer_server.go, InitNewCluster.
 */
export function bootstrapCluster(server: Server, system: System): void {
  const { name } = server.config
  logLine(system, 'INFO', `${name} is starting a new cluster`)
  const clusterId = `${system.machine}@${system.monotonic()}`
  server.clusterId = clusterId
  emitEvent(system, {
    kind: 'cluster.created',
    name,
    memberId: name,
    clusterId,
    token: server.token,
  })
  scheduleListen(server, 'bootstrap', system)
}

/** Schedules opening the ports, after which the process runs in the given mode. */
export function scheduleListen(
  server: Server,
  as: Extract<ServerPhase, { kind: 'opening' }>['as'],
  system: System,
): void {
  const { from, to } = LISTEN_DELAY_US
  server.phase = { kind: 'opening', as }
  system.setTimer(LISTEN_TIMER, 0, system.randomInt('opening-time', from, to))
}

/** Opens the ports and enters peer or standby mode. A bootstrapping member becomes the leader. */
export function handleListenTimer(server: Server, system: System): void {
  const { phase } = server
  if (phase.kind !== 'opening') return
  if (!openPorts(server, system)) return
  if (phase.as === 'standby') {
    enterStandbyMode(server, system)
    return
  }
  enterPeerMode(server, system)
  if (phase.as === 'bootstrap') startAsLeader(server, system)
}

/**
 * Listens on the client port, then on the peer port. Each is logged even if listening fails. The
 * process exits if a port is in use.
 *
 * Source: etcd v0.4.9, etcd/etcd.go, Run; server/listener.go, NewListener.
 */
function openPorts(server: Server, system: System): boolean {
  const { name, client, peer } = server.config
  const isClientOpen = bind(client, system) === 'listening'
  const isOpen = isClientOpen && bind(peer, system) === 'listening'
  if (isOpen) {
    emitEvent(system, {
      kind: 'server.listening',
      name,
      memberId: name,
      clientUrl: client.url,
      peerUrl: peer.url,
    })
  }
  logLine(system, 'INFO', `etcd server ${formatListener(name, client)}`)
  if (!isClientOpen) return exitAddressInUse(server, client, system)
  logLine(system, 'INFO', `peer server ${formatListener(name, peer)}`)
  return isOpen || exitAddressInUse(server, peer, system)
}

const bind = ({ port, bindAddress }: ServerAddress, system: System): ListenResult =>
  system.listen(port, splitHostPort(bindAddress)?.host)

function exitAddressInUse(server: Server, { bindAddress }: ServerAddress, system: System): false {
  const error = `listen tcp ${bindAddress}: bind: address already in use`
  logLine(system, 'CRITICAL', `Failed to create listener: ${error}`)
  server.phase = { kind: 'exited' }
  system.exit(1)
  return false
}

/**
 * Starts Raft and the tickers.
 *
 * Source: etcd v0.4.9, etcd/etcd.go, runServer; server/peer_server.go, Start.
 */
export function enterPeerMode(server: Server, system: System): void {
  server.phase = { kind: 'serving' }
  logLine(system, 'INFO', `${server.config.name} starting in peer mode`)
  startTickers(server, system)
  stepRaft(server, { kind: 'start' }, system)
  scheduleSnapshotIfDue(server, system)
}

/** Source: etcd v0.4.9, etcd/etcd.go, runServer. */
export function enterStandbyMode(server: Server, system: System): void {
  logLine(system, 'INFO', `${server.config.name} starting in standby mode`)
  startStandby(server, system)
}

/** Becomes leader of term 0 without an election. The log starts with this member's own join. */
function startAsLeader(server: Server, system: System): void {
  const { config, clusterId } = server
  const self = { member: config.name, peerUrl: config.peer.url, clientUrl: config.client.url }
  server.joinIndex = 1
  stepRaft(
    server,
    { kind: 'bootstrap', command: createJoinCommand(self, clusterId), requestId: 0 },
    system,
  )
  const settings = { name: 'etcd:setClusterConfig', config: config.cluster } as const
  propose(server, createCommand<ConfigCommand>(settings), system)
}

function formatListener(name: string, { bindAddress, url }: ServerAddress): string {
  return `[name ${name}, listen on ${bindAddress}, advertised url ${url}]`
}
