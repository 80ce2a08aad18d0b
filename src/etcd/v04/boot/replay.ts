import { ms } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { entryAt } from '../../goraft/log.ts'
import { addPeer } from '../../goraft/membership.ts'
import { isEtcdCommand } from '../apply/command.ts'
import { learnClusterId } from '../raft/cluster-id.ts'
import { driveRaft } from '../raft/raft-driver.ts'
import { memberNames } from '../registry.ts'
import type { Server } from '../state.ts'

/** Fires when log replay has finished. */
export const REPLAY_TIMER = 'replay'

/**
 * Duration of log replay. etcd rewrites the conf file for every membership change that it replays.
 *
 * Source: measured on etcd 0.4.9, see docs/internals/timings.md.
 */
const REPLAY_TIME_US = { from: ms(2), to: ms(80) }

/** Schedules the end of log replay after a random delay from the given PRNG stream. */
export function scheduleReplayDone(stream: 'replay-time' | 'return-time', system: System): void {
  const { from, to } = REPLAY_TIME_US
  system.setTimer(REPLAY_TIMER, 0, system.randomInt(stream, from, to))
}

/**
 * Adds the peers of the snapshot. Without a snapshot, applies the entries up to the commit index in
 * the conf file, repeating their log output.
 *
 * Source: etcd v0.4.9, goraft, server.go, Init.
 */
export function replayLog(server: Server, savedClusterId: string, system: System): void {
  const clusterId = savedClusterId === '' ? findClusterIdInLog(server) : savedClusterId
  learnClusterId(server, clusterId, system)
  for (const name of memberNames(server)) addPeer(server.raft, name, system.monotonic())
  driveRaft(server, system)
}

/**
 * Returns the cluster ID in the first log entry, or null if that entry is compacted or has none.
 */
function findClusterIdInLog(server: Server): string | null {
  const command = entryAt(server.raft.log, 1)?.command
  if (command === undefined || !isEtcdCommand(command)) return null
  return command.name === 'etcd:join' ? command.clusterId : null
}
