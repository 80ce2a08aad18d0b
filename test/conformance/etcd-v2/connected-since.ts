import type { Server } from '../../../src/etcd/server/state.ts'
import type { Recording } from './recording.ts'
import { worldTime } from './rules.ts'

const ACTIVE = /^peer (\w+) became active$/

/**
 * E5: sets each peer's `activeSince` from the recorded log. A stopping leader transfers leadership
 * to its longest-connected peer, and the order of simultaneous connections is a race.
 */
export function pinPeerActiveSince(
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
