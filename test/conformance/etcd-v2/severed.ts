import type { Recording } from './recording.ts'

/** How long a member reads a stream in silence. Source: api/rafthttp/peer.go, ConnReadTimeout. */
const READ_LIMIT_MS = 5000
/** A leader and its followers write to each other at every tick. */
const TICK_MS = 100
/** A partition was complete at most so long after its first filter stood. */
const MAX_EARLY_MS = 1000

const LOST =
  /^lost the TCP streaming connection with peer (\w+) \(stream (Message|MsgApp v2) reader\)$/

/** One direction between two machines. */
export interface Severed {
  readonly from: string
  readonly to: string
  readonly atMs: number
}

/** What a member last read from another before it gave a stream up. */
interface LastRead {
  readonly from: string
  readonly to: string
  readonly stream: string
  readonly atMs: number
}

/**
 * Directions in which nothing came through before a partition was complete. A member gives up a
 * silent stream after a fixed time, which tells when it last read from it; what a leader and a
 * follower would have sent each other a tick later was dropped. Within that tick the other direction
 * tells more: the two were cut together, or nearly so.
 */
export function severedBefore(recording: Recording, partitionMs: number): readonly Severed[] {
  const leader = recording.expectedRandom.elections.findLast(({ t_ms: atMs }) => atMs < partitionMs)
  if (leader === undefined) return []
  const reads = lastReads(recording).filter(({ atMs }) => atMs < partitionMs)
  return reads.flatMap(({ from, to, stream, atMs: readMs }) => {
    if (stream !== 'Message' || (from !== leader.winner && to !== leader.winner)) return []
    const later = reads.filter((one) => isOfPair(one, from, to) && one.atMs < readMs + TICK_MS)
    const atMs = Math.max(readMs + TICK_MS / 2, ...later.map((one) => one.atMs))
    const isEarly = atMs < partitionMs && atMs > partitionMs - MAX_EARLY_MS
    return isEarly ? [{ from, to, atMs }] : []
  })
}

function isOfPair(read: LastRead, one: string, other: string): boolean {
  return (read.from === one && read.to === other) || (read.from === other && read.to === one)
}

function lastReads({ expectedRandom, logs }: Recording): readonly LastRead[] {
  const machines = new Map(
    expectedRandom.boots.map(({ memberId = '', machine }) => [memberId, machine]),
  )
  return Object.entries(logs).flatMap(([to, lines]) =>
    lines.flatMap(({ t_ms: lostMs, msg = '' }) => {
      const [, id = '', stream = ''] = LOST.exec(msg) ?? []
      const from = machines.get(id)
      return from === undefined ? [] : [{ from, to, stream, atMs: lostMs - READ_LIMIT_MS }]
    }),
  )
}
