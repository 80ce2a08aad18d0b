import { flushWal } from '../../../src/etcd/server/files/wal.ts'
import type { Server } from '../../../src/etcd/server/state.ts'
import type { System } from '../../../src/sim/host/system.ts'
import type { Recording } from './recording.ts'
import { startOperations } from './topology.ts'

const STARTED = /^newRaft \w+ \[.* commit: (\d+),/

/**
 * E5: returns the commit index that a killed member had persisted, as logged by its next boot, or
 * undefined if it never restarted.
 *
 * The value depends on a race: a follower learns of an entry and of its commit in two messages,
 * which sometimes end up in one Ready and are flushed together.
 */
export function findPersistedCommit(
  recording: Recording,
  machine: string,
  boot: number,
): number | undefined {
  const next = startOperations(recording).find(
    (start) => start.machine === machine && start.boot > boot,
  )
  if (next === undefined) return undefined
  const startLine = (recording.logs[machine] ?? []).find(
    ({ t_ms: atMs, msg = '' }) => atMs >= next.t_ms && STARTED.test(msg),
  )
  const [, commit] = STARTED.exec(startLine?.msg ?? '') ?? []
  return commit === undefined ? undefined : Number(commit)
}

/**
 * Flushes the WAL buffer when the commit index equals the one that the recorded member persisted.
 */
export function flushAtPersistedCommit(
  server: Server,
  persistedCommit: number | undefined,
  system: System,
): void {
  const { wal, storage, isStopped } = server.driver
  if (wal.buffer.length > 0 && storage.hardState.commit === persistedCommit && !isStopped) {
    flushWal(wal, system.disk)
  }
}
