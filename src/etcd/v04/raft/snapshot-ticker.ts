import { seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { isSnapshotDue, takeSnapshot } from '../../goraft/compaction.ts'
import { tell } from '../../shared/emit.ts'
import { say } from '../log.ts'
import type { Server } from '../state.ts'
import { persistSnapshot } from './persistence.ts'

export const SNAPSHOT_TIMER = 'snapshot'

const INTERVAL_US = seconds(3)

/**
 * A member looks every three seconds, from its start on, whether a snapshot is due. A look that finds none changes
 * nothing: the timer is set for the one that will find one.
 */
export function awaitSnapshot(server: Server, system: System): void {
  const { raft, config, tickers } = server
  if (!config.takesSnapshots || !isSnapshotDue(raft, config.snapshotCount)) return
  const sinceLook = (system.monotonic() - tickers.startedUs) % INTERVAL_US
  system.setTimer(SNAPSHOT_TIMER, 0, (INTERVAL_US - sinceLook) % INTERVAL_US)
}

/** Source: etcd v0.4.9, etcd/etcd.go, monitorSnapshot. */
export function onSnapshotTick(server: Server, system: System): void {
  const { raft, config } = server
  if (!isSnapshotDue(raft, config.snapshotCount)) return
  const mark = takeSnapshot(raft)
  if (mark === undefined) return
  persistSnapshot(server, system, mark)
  const { index, eventCount } = mark
  const { name } = config
  say(system, 'INFO', `${name}: snapshot of ${eventCount} events at index ${index} completed`)
  tell(system, { kind: 'raft.snapshot-taken', name, index })
}
