import type { Message } from '../../src/etcd/raft/message.ts'
import { Mulberry32 } from './raft-prng.ts'

const LATENCIES = 3

/** Messages that arrive in one tick, in sending order. */
export interface Bucket {
  /** Reused between ticks; only the first `count` elements are valid. */
  readonly messages: Message[]
  count: number
}

/** FIFO links with a latency of 0, 1 or 2 ticks, implemented as a timing wheel. */
export class Network {
  private readonly size: number
  private readonly prng: Mulberry32
  private readonly wheel = Array.from({ length: LATENCIES }, emptyBucket)
  private spare = emptyBucket()
  /** Arrival time of the last message on each directed link. */
  private readonly arrivals: Int32Array

  /** @param size Number of nodes. Their IDs are 1 to `size`. */
  constructor(size: number, seed: number) {
    this.size = size
    this.prng = new Mulberry32(seed)
    this.arrivals = new Int32Array(size * size)
  }

  send(message: Message, now: number): void {
    const link = (message.from - 1) * this.size + message.to - 1
    const at = Math.max(now + this.prng.below(LATENCIES), this.arrivals[link] ?? 0)
    this.arrivals[link] = at
    const bucket = this.wheel[at % LATENCIES]
    if (bucket === undefined) return
    bucket.messages[bucket.count] = message
    bucket.count += 1
  }

  /** Removes and returns the messages due at `now`. The bucket is valid until the next call. */
  take(now: number): Bucket {
    const slot = now % LATENCIES
    const taken = this.wheel[slot] ?? this.spare
    if (taken.count === 0) return taken
    this.spare.count = 0
    this.wheel[slot] = this.spare
    this.spare = taken
    return taken
  }
}

function emptyBucket(): Bucket {
  return { messages: [], count: 0 }
}
