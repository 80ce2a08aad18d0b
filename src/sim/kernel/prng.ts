import seedrandom from 'seedrandom'
import { assert } from '../../base/assert.ts'
import { throwIssue } from '../../base/errors.ts'
import { hashCombine, hashText, mix32 } from '../../base/hash.ts'

const { imul } = Math
const TWO_32 = 2 ** 32
const TWO_53 = 2 ** 53
/** Ranges up to this size are scaled from 32 bits with integer arithmetic. */
const MAX_INTEGER_RANGE = 2 ** 16
/**
 * Ranges up to this size are scaled from 32 bits in floating point, where the product is still
 * exact.
 */
const MAX_FLOAT_RANGE = 2 ** 20
const INITIAL_STREAMS = 16

/** The append-only stream registry, shared by all clones of a `Prng`. */
interface StreamRegistry {
  readonly seedLeft: number
  readonly seedRight: number
  readonly numbers: Map<string, number>
  readonly names: string[]
}

/**
 * A counter-based PRNG with named streams. Each value is a function of (seed, stream name,
 * counter), so a stream is unaffected by draws from other streams and by the order in which streams
 * are created.
 */
export class Prng {
  private streams: StreamRegistry
  /**
   * The two keys of each stream. A stream created by a clone has no keys here until `stream` is
   * called for it.
   */
  private leftKeys = new Int32Array(INITIAL_STREAMS)
  private rightKeys = new Int32Array(INITIAL_STREAMS)
  private counters = new Int32Array(INITIAL_STREAMS)
  /**
   * The next output of each stream, precomputed so that the CPU does not stall on a value that
   * usually determines an event's time.
   */
  private nextOutputs = new Int32Array(INITIAL_STREAMS)
  private stubsLeft = new Int32Array(INITIAL_STREAMS)
  /** The number of streams whose keys have been derived. */
  private keyedStreams = 0
  private stubs = new Map<number, readonly number[]>()
  private drawn = 0
  /** The counters saved by `saveCounters`. */
  private savedCounters = new Int32Array(0)

  /**
   * @param seed Any non-empty string.
   * @throws {SimError} PRNG_MISSING_SEED if the seed is empty, because seedrandom would then seed
   *   itself.
   */
  constructor(seed: string, from?: Prng) {
    this.streams = from?.streams ?? createRegistry(seed)
    if (from === undefined) return
    this.leftKeys = from.leftKeys.slice()
    this.rightKeys = from.rightKeys.slice()
    this.counters = from.counters.slice()
    this.nextOutputs = from.nextOutputs.slice()
    this.stubsLeft = from.stubsLeft.slice()
    this.keyedStreams = from.keyedStreams
    this.stubs = new Map(from.stubs)
    this.drawn = from.drawn
    this.savedCounters = from.savedCounters.slice()
  }

  /**
   * Returns the ID of a named stream, creating the stream if necessary. Cache the ID on hot paths.
   * IDs depend on creation order, so they must not affect behaviour or hashes.
   *
   * @param name Purpose and entity, such as "latency m1->m2".
   */
  stream(name: string): number {
    const { names, numbers } = this.streams
    let stream = numbers.get(name)
    if (stream === undefined) {
      stream = names.push(name) - 1
      numbers.set(name, stream)
    }
    while (this.keyedStreams <= stream) this.deriveKeys(this.keyedStreams)
    return stream
  }

  /** Saves the position of every stream for `restoreCounters`. */
  saveCounters(): void {
    this.savedCounters = this.counters.slice(0, this.keyedStreams)
  }

  /** Rewinds every stream to its saved position. Stubbed values are not restored. */
  restoreCounters(): void {
    const { savedCounters, counters, nextOutputs, leftKeys, rightKeys } = this
    for (let stream = 0; stream < this.keyedStreams; stream += 1) {
      const counter = savedCounters[stream] ?? 0
      counters[stream] = counter
      nextOutputs[stream] = generate(leftKeys[stream] ?? 0, rightKeys[stream] ?? 0, counter)
    }
  }

  /** Returns a random unsigned 32-bit integer. Ignores stubbed values. */
  next32(stream: number): number {
    const output = this.nextOutputs[stream] ?? 0
    const counter = ((this.counters[stream] ?? 0) + 1) | 0
    this.counters[stream] = counter
    this.nextOutputs[stream] = generate(
      this.leftKeys[stream] ?? 0,
      this.rightKeys[stream] ?? 0,
      counter,
    )
    this.drawn += 1
    return output >>> 0
  }

  /**
   * Returns the stream's next stubbed value, or else a random integer from `low` to `high`
   * inclusive. Advances the stream by one step.
   *
   * For ranges of up to 2^20 values the relative bias is at most 2^-12. Larger ranges use 53 random
   * bits.
   *
   * @param low A safe integer, at most `high`; `high - low` must be below 2^53.
   * @throws {SimError} PRNG_STUB_OUT_OF_RANGE if the next stubbed value is out of range.
   */
  between(stream: number, low: number, high: number): number {
    const size = high - low + 1
    if (this.stubsLeft[stream] !== 0) return this.nextStub(stream, low, high)
    if (!(size >= 1 && size <= MAX_INTEGER_RANGE)) return low + this.drawLargeRange(stream, size)
    // The upper 32 bits of the 48-bit product, computed exactly without floating point.
    const word = this.next32(stream)
    const carried = imul(word & 0xffff, size) >>> 16
    return low + ((imul(word >>> 16, size) + carried) >>> 16)
  }

  /**
   * Queues values for the next calls of `between` on a stream. A stubbed value still advances the
   * stream, so later draws are the same as without stubs.
   */
  stub(name: string, values: readonly number[]): void {
    const stream = this.stream(name)
    const left = this.stubsLeft[stream] ?? 0
    const remaining = left === 0 ? [] : (this.stubs.get(stream) ?? []).slice(-left)
    const queued = [...remaining, ...values]
    this.stubs.set(stream, queued)
    this.stubsLeft[stream] = queued.length
  }

  /** The total number of draws, including stubbed ones. */
  get draws(): number {
    return this.drawn
  }

  /** Accounts for draws that were skipped by fast-forwarding. */
  addDraws(count: number): void {
    this.drawn += count
  }

  /** The number of stubbed values not yet consumed. */
  get stubCount(): number {
    return this.stubsLeft.reduce((sum, left) => sum + left, 0)
  }

  /** Returns an independent copy with the same stream IDs. */
  clone(): Prng {
    return new Prng('', this)
  }

  /**
   * Returns a copy that continues with another seed. Stubbed values and the draw count are kept.
   *
   * @throws {SimError} PRNG_MISSING_SEED.
   */
  reseeded(seed: string): Prng {
    const copy = this.clone()
    const { numbers, names } = this.streams
    // Stream IDs must not change, because callers cache them.
    copy.streams = { ...createRegistry(seed), numbers: new Map(numbers), names: [...names] }
    for (let stream = 0; stream < this.keyedStreams; stream += 1) copy.deriveKeys(stream)
    return copy
  }

  /** Returns a value in [0, size), using 53 random bits where 32 would be too biased. */
  private drawLargeRange(stream: number, size: number): number {
    assert(size >= 1 && size <= TWO_53, 'a random range must have 1 to 2^53 values')
    const counter = this.counters[stream] ?? 0
    const first = this.next32(stream)
    if (size <= MAX_FLOAT_RANGE) return Math.floor((first * size) / TWO_32)
    const right = this.rightKeys[stream] ?? 0
    const second = generate(right, right, counter) >>> 0
    return Math.floor((((first >>> 5) * 67108864 + (second >>> 6)) / TWO_53) * size)
  }

  private nextStub(stream: number, low: number, high: number): number {
    const stubs = this.stubs.get(stream) ?? []
    const left = this.stubsLeft[stream] ?? 0
    const value = stubs[stubs.length - left] ?? Number.NaN
    this.stubsLeft[stream] = left - 1
    this.next32(stream)
    if (Number.isInteger(value) && value >= low && value <= high) return value
    const name = this.streams.names[stream] ?? ''
    return throwIssue({
      code: 'PRNG_STUB_OUT_OF_RANGE',
      message: `The stubbed value ${value} for stream "${name}" is outside the range ${low} to ${high}.`,
      hint: `Use an integer from ${low} to ${high}, for example ${low}.`,
    })
  }

  /** Derives a stream's keys from the seed and its name. */
  private deriveKeys(stream: number): void {
    if (stream >= this.counters.length) {
      this.leftKeys = growArray(this.leftKeys)
      this.rightKeys = growArray(this.rightKeys)
      this.counters = growArray(this.counters)
      this.nextOutputs = growArray(this.nextOutputs)
      this.stubsLeft = growArray(this.stubsLeft)
    }
    const { names, seedLeft, seedRight } = this.streams
    const name = names[stream] ?? ''
    const left = hashText(name, seedLeft)
    const right = foldText(seedRight, name)
    this.leftKeys[stream] = left
    this.rightKeys[stream] = right
    this.nextOutputs[stream] = generate(left, right, this.counters[stream] ?? 0)
    this.keyedStreams = Math.max(this.keyedStreams, stream + 1)
  }
}

function createRegistry(seed: string): StreamRegistry {
  if (seed === '') {
    throwIssue({
      code: 'PRNG_MISSING_SEED',
      message: 'The seed is empty.',
      hint: 'Use a non-empty string, for example seed: "1".',
    })
  }
  // seedrandom repeats a short key, so "11" would give the numbers of "1" without a terminator.
  const source = seedrandom(/^(.+)\1+$/s.test(seed) ? `${seed}\0` : seed)
  const seedLeft = source.int32()
  return { seedLeft, seedRight: source.int32(), numbers: new Map(), names: [] }
}

/** Returns the 32-bit output of a stream at position `counter`. */
function generate(left: number, right: number, counter: number): number {
  return mix32(left ^ mix32(right + counter))
}

/**
 * A string hash independent of `hashText`, so that two names are unlikely to collide in both keys.
 */
function foldText(seed: number, text: string): number {
  let hash = hashCombine(seed, text.length)
  for (let position = 0; position < text.length; position += 1) {
    hash = hashCombine(hash, text.charCodeAt(position))
  }
  return hash
}

/** Returns a zero-extended copy of twice the length. The array must not be empty. */
function growArray(words: Int32Array): Int32Array<ArrayBuffer> {
  const copy = new Int32Array(words.length * 2)
  copy.set(words)
  return copy
}
