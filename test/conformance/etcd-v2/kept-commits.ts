import { flushLog } from '../../../src/etcd/server/raft/storage.ts'
import type { Server } from '../../../src/etcd/server/state.ts'
import type { System } from '../../../src/sim/host/system.ts'
import type { Recording } from './recording.ts'
import { startsOf } from './topology.ts'

const STARTED = /^newRaft \w+ \[.* commit: (\d+),/

/**
 * E5: the commit index that a killed member had on its disk, as its next start tells; undefined when it was not
 * started again. A follower hears of an entry and of its commit by two messages: now and then both are handed
 * out, and flushed, together.
 */
export function keptCommit(
  recording: Recording,
  machine: string,
  boot: number,
): number | undefined {
  const next = startsOf(recording).find((start) => start.machine === machine && start.boot > boot)
  if (next === undefined) return undefined
  const told = (recording.logs[machine] ?? []).find(
    ({ t_ms: atMs, msg = '' }) => atMs >= next.t_ms && STARTED.test(msg),
  )
  const [, commit] = STARTED.exec(told?.msg ?? '') ?? []
  return commit === undefined ? undefined : Number(commit)
}

/** Lets a member flush what it holds when its commit index is the one that it kept. */
export function keepCommit(server: Server, kept: number | undefined, system: System): void {
  const { walBuffer, storage, isStopped } = server.driver
  if (walBuffer.length > 0 && storage.hardState.commit === kept && !isStopped) {
    flushLog(server, system)
  }
}
