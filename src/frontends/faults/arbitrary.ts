import fc from 'fast-check'
import type { ProfiledCall } from './profile.ts'

/** The values of `EncodedFault.trigger`: a time, or an event of a call. */
export const AT_TIME = 0
export const ON_REQUEST = 1
export const ON_RESPONSE = 2
/** The first response of a stream. */
export const ON_STREAM = 3

/** A generated fault, encoded as numbers so that it can shrink. */
export interface EncodedFault {
  /** Start time in milliseconds. */
  readonly at: number
  /** Duration in milliseconds, at least 1. */
  readonly duration: number
  /**
   * Index into the list of (kind, host) choices, which is ordered from the mildest kind to the most
   * severe.
   */
  readonly choice: number
  /** From 1 to 1000. */
  readonly strength: number
  readonly trigger: number
  /** The number of calls that a trigger waits for. */
  readonly nth: number
  /**
   * If set, a trigger counts only the calls with this client and path, and counts them from the
   * start of the test. Otherwise it counts all calls from `at` on.
   */
  readonly call?: ProfiledCall
}

/** The state of shrinking, kept so that no candidate is tried twice. */
interface ShrinkState {
  /** 0 while faults are being removed, then one step for each field of each fault. */
  readonly step: number
  /** The highest value already ruled out in this step. Undefined before the first attempt. */
  readonly low: number | undefined
}

type ShrinkCandidate = readonly [readonly EncodedFault[], ShrinkState]

const FIELDS = ['trigger', 'at', 'duration', 'choice', 'strength'] as const
const MIN_VALUES = { trigger: 0, at: 0, duration: 1, strength: 1 } as const
/** Shrunk values are rounded down to a multiple of this: 100 ms for times. */
const SHRINK_GRANULARITY = 100

export interface FaultArbitraryOptions {
  /** Returns the choices with the same host and a milder kind, mildest first. */
  readonly milder: (choice: number) => readonly number[]
  readonly isInstant: (choice: number) => boolean
}

/**
 * Makes fault lists shrink in few attempts, since each attempt is a whole simulation.
 * Irrelevant faults are removed first; only the remaining ones are then made earlier, shorter and
 * milder. That can make another fault irrelevant, so shrinking ends only when none can be removed.
 */
export class FaultListArbitrary extends fc.Arbitrary<readonly EncodedFault[]> {
  private readonly lists: fc.Arbitrary<readonly EncodedFault[]>
  private readonly options: FaultArbitraryOptions

  constructor(lists: fc.Arbitrary<readonly EncodedFault[]>, options: FaultArbitraryOptions) {
    super()
    this.lists = lists
    this.options = options
  }

  /**
   * Ignores fast-check's bias towards the ends of each range: a fault of one millisecond finds
   * nothing.
   */
  override generate(random: fc.Random): fc.Value<readonly EncodedFault[]> {
    return this.lists.generate(random, undefined)
  }

  override canShrinkWithoutContext(_value: unknown): _value is readonly EncodedFault[] {
    return false
  }

  override shrink(
    list: readonly EncodedFault[],
    context: unknown,
  ): fc.Stream<fc.Value<readonly EncodedFault[]>> {
    const progress = isShrinkState(context) ? context : { step: 0, low: undefined }
    return fc
      .stream(this.simpler(list, progress))
      .map(([simpler, reached]) => new fc.Value(simpler, reached))
  }

  private *simpler(
    list: readonly EncodedFault[],
    { step, low }: ShrinkState,
  ): Generator<ShrinkCandidate> {
    if (step === 0) yield* shorterLists(list, low)
    for (const [index, fault] of list.entries()) {
      for (const [column, field] of FIELDS.entries()) {
        const fieldStep = 1 + index * FIELDS.length + column
        if (fieldStep < step || (field === 'duration' && this.options.isInstant(fault.choice)))
          continue
        const tried = fieldStep === step ? low : undefined
        const values =
          field === 'choice'
            ? this.milderThan(fault.choice, tried)
            : smallerValues(fault[field], MIN_VALUES[field], tried)
        for (const [value, reached] of values) {
          yield [list.with(index, { ...fault, [field]: value }), { step: fieldStep, low: reached }]
        }
      }
    }
    if (step === 0 && low === undefined) return
    for (const index of list.keys()) yield [list.toSpliced(index, 1), { step: 1, low: undefined }]
  }

  private *milderThan(choice: number, tried = -1): Generator<readonly [number, number]> {
    for (const candidate of this.options.milder(choice))
      if (candidate > tried) yield [candidate, candidate]
  }
}

const isShrinkState = (context: unknown): context is ShrinkState =>
  typeof context === 'object' && context !== null && 'step' in context && 'low' in context

/**
 * Yields shorter lists: the empty list, each fault alone, then the list without one fault.
 * @param needed Number of leading faults already known to be required.
 */
function* shorterLists(
  list: readonly EncodedFault[],
  needed: number | undefined,
): Generator<ShrinkCandidate> {
  if (needed === undefined && list.length > 0) yield [[], { step: 1, low: undefined }]
  if (needed === undefined && list.length > 1) {
    for (const fault of list) yield [[fault], { step: 1, low: undefined }]
  }
  if (list.length < 3) return
  for (let index = needed ?? 0; index < list.length; index += 1) {
    yield [list.toSpliced(index, 1), { step: 0, low: index }]
  }
}

/**
 * Yields smaller values by bisection, starting with the minimum. Each comes with the lower bound
 * from which to continue if the test still fails with that value.
 */
function* smallerValues(
  value: number,
  min: number,
  tried: number | undefined,
): Generator<readonly [number, number]> {
  if (tried === undefined && value > min) yield [min, min]
  const round = (some: number) => Math.floor(some / SHRINK_GRANULARITY) * SHRINK_GRANULARITY
  for (let low = tried ?? min; ; ) {
    const half = round((low + value) / 2)
    const next = half > low ? half : round(value)
    if (next <= low || next >= value) return
    yield [next, low]
    low = next
  }
}
