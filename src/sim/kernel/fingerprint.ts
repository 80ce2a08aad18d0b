import { foldValue } from '../../base/hash.ts'
import type { SimTime } from '../../base/time.ts'

const { imul } = Math

const hex = (lane: number): string => (lane >>> 0).toString(16).padStart(8, '0')

/** So many events are hashed together: the processor then has code and tables at hand, which takes a third less. */
const AT_ONCE = 128

/** Calls of `fold` that are to be hashed yet: columns, for they come with everything that is told. */
class Waiting {
  count = 0
  readonly times = new Float64Array(AT_ONCE)
  /** Three for each: rank, kind and draws. */
  readonly words = new Int32Array(3 * AT_ONCE)
  readonly payloads: (number | object)[] = new Array(AT_ONCE).fill(0)
}

/**
 * A rolling hash over everything a run did. Two runs with equal fingerprints had the same events in
 * the same order (up to a chance of 2^-64).
 */
export class Fingerprint {
  private left = 0x243f6a88 | 0
  private right = 0x85a308d3 | 0
  /** Before anybody asks. */
  private readonly waiting = new Waiting()

  /**
   * Takes in one handled event. All five matter, and so does the order of the calls.
   *
   * @param kind What was handled, as a number.
   * @param payload 32-bit digest of what it brought, or that itself: plain data that never changes.
   * @param draws `Chance.draws` after handling.
   */
  fold(at: SimTime, rank: number, kind: number, payload: number | object, draws: number): void {
    const { waiting } = this
    const place = waiting.count
    waiting.times[place] = at
    waiting.words[3 * place] = rank
    waiting.words[3 * place + 1] = kind
    waiting.words[3 * place + 2] = draws
    waiting.payloads[place] = payload
    waiting.count = place + 1
    if (waiting.count === AT_ONCE) this.catchUp()
  }

  private catchUp(): void {
    const { count, times, words, payloads } = this.waiting
    for (let place = 0; place < count; place += 1) {
      const rank = words[3 * place] ?? 0
      const kind = words[3 * place + 1] ?? 0
      const draws = words[3 * place + 2] ?? 0
      this.mix(times[place] ?? 0, rank, kind, payloads[place] ?? 0, draws)
    }
    // What was told may be large.
    payloads.fill(0)
    times.fill(0)
    words.fill(0)
    this.waiting.count = 0
  }

  private mix(
    at: SimTime,
    rank: number,
    kind: number,
    payload: number | object,
    draws: number,
  ): void {
    const digest = typeof payload === 'number' ? payload : foldValue(0, payload)
    // The two words depend on no earlier event, so the processor computes them ahead of the lanes.
    let when = imul(at | 0, 0x9e3779b1)
    when = imul(when ^ (when >>> 15) ^ rank, 0x85ebca77)
    when = imul(when ^ (when >>> 13) ^ ((at / 4294967296) | 0), 0xc2b2ae3d)
    let what = imul(digest, 0x27d4eb2f)
    what = imul(what ^ (what >>> 15) ^ kind, 0x165667b1)
    what = imul(what ^ (what >>> 13) ^ draws, 0x9e3779b1)
    const left = imul(this.left ^ when ^ (when >>> 16), 0x21f0aaad)
    const right = imul(this.right ^ what ^ (what >>> 16), 0x735a2d97)
    const sum = ((left ^ (left >>> 15)) + right) | 0
    this.left = sum
    this.right = ((right << 13) | (right >>> 19)) ^ sum
  }

  /** Sixteen lowercase hexadecimal digits. */
  get text(): string {
    this.catchUp()
    return hex(this.left) + hex(this.right)
  }

  /** A copy that goes on by itself. */
  clone(): Fingerprint {
    this.catchUp()
    const copy = new Fingerprint()
    copy.left = this.left
    copy.right = this.right
    return copy
  }
}
