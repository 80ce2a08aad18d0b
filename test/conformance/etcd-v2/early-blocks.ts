import type { Recording } from './recording.ts'

/** Read timeout of a peer stream. Source: api/rafthttp/peer.go, ConnReadTimeout. */
const READ_TIMEOUT_MS = 5000
/** A leader and its followers exchange heartbeats at every tick. */
const TICK_MS = 100
/** Maximum time from a partition's first packet filter to its last. */
const MAX_EARLY_MS = 1000

const LOST =
  /^lost the TCP streaming connection with peer (\w+) \(stream (Message|MsgApp v2) reader\)$/

/** The time at which traffic from one machine to another stopped. */
export interface BlockedDirection {
  readonly from: string
  readonly to: string
  readonly atMs: number
}

/** The last successful read on a stream that later timed out. */
interface LastRead {
  readonly from: string
  readonly to: string
  readonly stream: string
  readonly atMs: number
}

/**
 * Infers which directions were blocked before a partition was complete. A stream times out a fixed
 * time after its last read, so the log reveals that read, and the heartbeat one tick later must
 * have been dropped. Reads in the opposite direction narrow the time down, because both directions
 * were blocked almost together.
 */
export function findEarlyBlocks(
  recording: Recording,
  partitionMs: number,
): readonly BlockedDirection[] {
  const leader = recording.expectedRandom.elections.findLast(({ t_ms: atMs }) => atMs < partitionMs)
  if (leader === undefined) return []
  const reads = lastReads(recording).filter(({ atMs }) => atMs < partitionMs)
  return reads.flatMap(({ from, to, stream, atMs: readMs }) => {
    if (stream !== 'Message' || (from !== leader.winner && to !== leader.winner)) return []
    const later = reads.filter((read) => isOfPair(read, from, to) && read.atMs < readMs + TICK_MS)
    const atMs = Math.max(readMs + TICK_MS / 2, ...later.map((read) => read.atMs))
    const isEarly = atMs < partitionMs && atMs > partitionMs - MAX_EARLY_MS
    return isEarly ? [{ from, to, atMs }] : []
  })
}

function isOfPair(read: LastRead, a: string, b: string): boolean {
  return (read.from === a && read.to === b) || (read.from === b && read.to === a)
}

function lastReads({ expectedRandom, logs }: Recording): readonly LastRead[] {
  const machines = new Map(
    expectedRandom.boots.map(({ memberId = '', machine }) => [memberId, machine]),
  )
  return Object.entries(logs).flatMap(([to, lines]) =>
    lines.flatMap(({ t_ms: lostMs, msg = '' }) => {
      const [, id = '', stream = ''] = LOST.exec(msg) ?? []
      const from = machines.get(id)
      return from === undefined ? [] : [{ from, to, stream, atMs: lostMs - READ_TIMEOUT_MS }]
    }),
  )
}
