import { foldValue } from '../../base/hash.ts'
import type { SimTime } from '../../base/time.ts'

const { imul } = Math

const hex = (lane: number): string => (lane >>> 0).toString(16).padStart(8, '0')

/**
 * Hashing events in batches is a third faster, because the code and tables stay in the CPU cache.
 */
const BATCH_SIZE = 128

/** Buffered arguments of `fold`, stored in columns to avoid an allocation per event. */
class Batch {
  count = 0
  readonly times = new Float64Array(BATCH_SIZE)
  /** Three words per event: rank, kind and draw count. */
  readonly words = new Int32Array(3 * BATCH_SIZE)
  readonly payloads: (number | object)[] = new Array(BATCH_SIZE).fill(0)
}

/**
 * A rolling 64-bit hash of a run. Barring collisions, runs with equal fingerprints had the same
 * events in the same order.
 */
export class Fingerprint {
  private left = 0x243f6a88 | 0
  private right = 0x85a308d3 | 0
  private readonly batch = new Batch()

  /**
   * Adds an event to the hash. Every argument and the order of calls affect the result.
   *
   * @param kind A number that identifies what was handled.
   * @param payload A 32-bit digest, or immutable plain data to hash.
   * @param draws `Prng.draws` after the event.
   */
  fold(at: SimTime, rank: number, kind: number, payload: number | object, draws: number): void {
    const { batch } = this
    const index = batch.count
    batch.times[index] = at
    batch.words[3 * index] = rank
    batch.words[3 * index + 1] = kind
    batch.words[3 * index + 2] = draws
    batch.payloads[index] = payload
    batch.count = index + 1
    if (batch.count === BATCH_SIZE) this.flush()
  }

  private flush(): void {
    const { count, times, words, payloads } = this.batch
    for (let index = 0; index < count; index += 1) {
      const rank = words[3 * index] ?? 0
      const kind = words[3 * index + 1] ?? 0
      const draws = words[3 * index + 2] ?? 0
      this.mix(times[index] ?? 0, rank, kind, payloads[index] ?? 0, draws)
    }
    // Release the payloads, which may be large.
    payloads.fill(0)
    times.fill(0)
    words.fill(0)
    this.batch.count = 0
  }

  private mix(
    at: SimTime,
    rank: number,
    kind: number,
    payload: number | object,
    draws: number,
  ): void {
    const digest = typeof payload === 'number' ? payload : foldValue(0, payload)
    // These two words do not depend on earlier events, so the CPU can compute them in parallel with
    // the lanes.
    let timeWord = imul(at | 0, 0x9e3779b1)
    timeWord = imul(timeWord ^ (timeWord >>> 15) ^ rank, 0x85ebca77)
    timeWord = imul(timeWord ^ (timeWord >>> 13) ^ ((at / 4294967296) | 0), 0xc2b2ae3d)
    let dataWord = imul(digest, 0x27d4eb2f)
    dataWord = imul(dataWord ^ (dataWord >>> 15) ^ kind, 0x165667b1)
    dataWord = imul(dataWord ^ (dataWord >>> 13) ^ draws, 0x9e3779b1)
    const left = imul(this.left ^ timeWord ^ (timeWord >>> 16), 0x21f0aaad)
    const right = imul(this.right ^ dataWord ^ (dataWord >>> 16), 0x735a2d97)
    const sum = ((left ^ (left >>> 15)) + right) | 0
    this.left = sum
    this.right = ((right << 13) | (right >>> 19)) ^ sum
  }

  /** The hash as 16 lowercase hexadecimal digits. */
  get text(): string {
    this.flush()
    return hex(this.left) + hex(this.right)
  }

  clone(): Fingerprint {
    this.flush()
    const copy = new Fingerprint()
    copy.left = this.left
    copy.right = this.right
    return copy
  }
}
