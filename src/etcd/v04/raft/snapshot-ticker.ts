import { seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { isSnapshotDue, takeSnapshot } from '../../goraft/compaction.ts'
import { emitEvent } from '../../shared/emit.ts'
import { logLine } from '../log.ts'
import type { Server } from '../state.ts'
import { persistSnapshot } from './persistence.ts'

export const SNAPSHOT_TIMER = 'snapshot'

const INTERVAL_US = seconds(3)

/**
 * Schedules a snapshot if one is due. Upstream polls every three seconds; to avoid idle ticks, the
 * timer is set only for the poll that will take the snapshot.
 */
export function scheduleSnapshotIfDue(server: Server, system: System): void {
  const { raft, config, tickers } = server
  if (!config.snapshotsEnabled || !isSnapshotDue(raft, config.snapshotCount)) return
  // The polls begin after log replay, and the first one comes after a whole interval.
  if (raft.state === 'initialized') return
  const runningUs = system.monotonic() - tickers.startedUs
  const nextPollUs = Math.max(1, Math.ceil(runningUs / INTERVAL_US)) * INTERVAL_US
  system.setTimer(SNAPSHOT_TIMER, 0, nextPollUs - runningUs)
}

/** Source: etcd v0.4.9, server/peer_server.go, monitorSnapshot. */
export function onSnapshotTick(server: Server, system: System): void {
  const { raft, config } = server
  if (!isSnapshotDue(raft, config.snapshotCount)) return
  const metadata = takeSnapshot(raft, server.rules.limits.catchUpEntries)
  persistSnapshot(server, system, metadata)
  const { index, eventCount } = metadata
  const { name } = config
  logLine(system, 'INFO', `${name}: snapshot of ${eventCount} events at index ${index} completed`)
  emitEvent(system, { kind: 'raft.snapshot-taken', name, memberId: name, index })
}
