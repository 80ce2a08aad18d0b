import type { Recording } from './recording.ts'
import { startOperations } from './topology.ts'

const PEER = /^starting peer (\w+)\.\.\.$/
const WRITER = /^started streaming with peer (\w+) \(writer\)$/

/**
 * Returns the time (ms) at which a boot started its stream writer to each peer, in the order in
 * which the peers were added. Link heartbeats are timed from then. An element is undefined if the
 * start was not recorded.
 */
export function streamWriterStartTimes(
  recording: Recording,
  machine: string,
  boot: number,
): readonly (number | undefined)[] {
  const starts = startOperations(recording).filter((start) => start.machine === machine)
  const beginMs = starts.find((start) => start.boot === boot)?.t_ms ?? Number.POSITIVE_INFINITY
  const endMs = starts.find((start) => start.boot === boot + 1)?.t_ms ?? Number.POSITIVE_INFINITY
  const peers: { readonly id: string; began?: number }[] = []
  for (const { t_ms: atMs, pkg, msg = '' } of recording.logs[machine] ?? []) {
    if (pkg !== 'rafthttp' || atMs < beginMs || atMs >= endMs) continue
    const [, added] = PEER.exec(msg) ?? []
    if (added !== undefined) peers.push({ id: added })
    const [, writerPeer] = WRITER.exec(msg) ?? []
    const peer = peers.findLast(({ id }) => id === writerPeer)
    if (peer !== undefined) peer.began ??= atMs
  }
  return peers.map(({ began }) => began)
}
