import { ms } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { entryAt } from '../../goraft/log.ts'
import { addPeer } from '../../goraft/membership.ts'
import { isEtcdCommand } from '../apply/command.ts'
import { learnClusterId } from '../raft/cluster-id.ts'
import { driveRaft } from '../raft/raft-driver.ts'
import { memberNames } from '../registry.ts'
import type { Server } from '../state.ts'

/** Ends the reading of the log of a former member. */
export const REPLAY_TIMER = 'replay'

/**
 * How long that takes: it writes the conf file at every membership change that it meets.
 *
 * Source: measured on etcd 0.4.9, see docs/internals/timings.md.
 */
const REPLAY_TIME_US = { from: ms(2), to: ms(80) }

/** Sets the timer that ends the reading of the log; its draw has a name for each occasion. */
export function takeReplayTime(occasion: 'replay-time' | 'return-time', system: System): void {
  const { from, to } = REPLAY_TIME_US
  system.setTimer(REPLAY_TIMER, 0, system.draw(occasion, from, to))
}

/**
 * Applies what the conf file counts as committed: it prints what these entries print.
 *
 * Source: etcd v0.4.9, goraft, server.go, Init.
 */
export function replayLog(server: Server, savedClusterId: string, system: System): void {
  const clusterId = savedClusterId === '' ? foundingClusterId(server) : savedClusterId
  learnClusterId(server, clusterId, system)
  for (const name of memberNames(server)) addPeer(server.raft, name, system.monotonic())
  driveRaft(server, system)
}

/** Lineage in the founder's join, the first entry of an uncompacted log. */
function foundingClusterId(server: Server): string | null {
  const command = entryAt(server.raft.log, 1)?.command
  if (command === undefined || !isEtcdCommand(command)) return null
  return command.name === 'etcd:join' ? command.clusterId : null
}
