import type { Server } from '../../../src/etcd/server/state.ts'
import type { Recording } from './recording.ts'
import { worldTime } from './rules.ts'

const ACTIVE = /^peer (\w+) became active$/

/**
 * E5: a leader that ends hands over to whom it has been connected longest. Who came first of several
 * that came together is chance, and the recorded lines tell.
 */
export function pinConnections(
  { logs }: Recording,
  machine: string,
  { transport }: Server,
  nowMs: number,
): void {
  const lines = (logs[machine] ?? []).filter(({ t_ms: atMs }) => atMs <= nowMs)
  for (const link of transport.peers.values()) {
    const last = lines.findLast(({ msg = '' }) => ACTIVE.exec(msg)?.[1] === link.id)
    if (last !== undefined && link.activeSince !== null) link.activeSince = worldTime(last.t_ms)
  }
}
