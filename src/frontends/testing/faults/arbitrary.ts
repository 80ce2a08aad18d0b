import fc from 'fast-check'
import type { AppCallEvent } from '../../../world/runtime/app-call.ts'

/**
 * The calls that a generated fault can wait for. `EncodedFault.trigger` is an index into this
 * list.
 */
export const TRIGGERS: readonly ((Pick<AppCallEvent, 'kind'> & { type?: 'stream' }) | undefined)[] =
  [
    undefined,
    { kind: 'app.requested' },
    { kind: 'app.responded' },
    { kind: 'app.responded', type: 'stream' },
  ]
const ON_STREAM = 3
/** The maximum `nth` of a generated trigger. */
const MAX_NTH = 8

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
  /** Index into `TRIGGERS`. */
  readonly trigger: number
  readonly nth: number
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
/**
 * Half of the faults start within this first fraction of the time range, when most tests send most
 * of their requests.
 */
const EARLY_FRACTION = 1 / 6

export interface FaultArbitraryOptions {
  /** Indexes into the list of choices, each repeated according to its weight. */
  readonly weightedChoices: readonly number[]
  /**
   * Indexes of the choices that make an application reconnect, each repeated according to its
   * weight.
   */
  readonly breakingChoices: readonly number[]
  /**
   * Indexes of the choices that may be injected while an application recovers from another fault.
   */
  readonly followUpChoices: readonly number[]
  readonly max: number
  /** Latest start time in milliseconds. */
  readonly within: number
  /** Maximum duration in milliseconds. */
  readonly maxDuration: number
  /** Returns the choices with the same host and a milder kind, mildest first. */
  readonly milder: (choice: number) => readonly number[]
  readonly isInstant: (choice: number) => boolean
}

/**
 * Generates fault lists that shrink in few attempts, since each attempt is a whole simulation.
 * Irrelevant faults are removed first; only the remaining ones are then made earlier, shorter and
 * milder.
 */
export class FaultListArbitrary extends fc.Arbitrary<readonly EncodedFault[]> {
  private readonly lists: fc.Arbitrary<readonly EncodedFault[]>
  private readonly options: FaultArbitraryOptions

  constructor(options: FaultArbitraryOptions) {
    super()
    this.options = options
    const { weightedChoices, breakingChoices, followUpChoices, max, within, maxDuration } = options
    const upTo = (limit: number) => fc.integer({ min: 1, max: Math.max(1, Math.floor(limit)) })
    const fault = fc.record({
      at: fc.oneof(fc.nat(Math.floor(within * EARLY_FRACTION)), fc.nat(Math.floor(within))),
      duration: upTo(maxDuration),
      choice: fc.constantFrom(...weightedChoices),
      strength: upTo(1000),
      trigger: fc.constantFrom<number>(0, 0, 0, 0, 1, 2),
      nth: upTo(MAX_NTH),
    })
    // Long lists find more bugs, and shrinking removes the irrelevant faults cheaply.
    const some = fc.array(fault, { minLength: Math.ceil(max / 2), maxLength: max, size: 'max' })
    // Recovery code is the least tested code. In a third of the lists, one fault therefore breaks a
    // connection, and the next fault is triggered by the first stream that is opened afterwards.
    const withFollowUp = fc.tuple(some, fc.nat()).map(([list, random]) => {
      const first = list.at(-2)
      const breakingChoice = breakingChoices[random % breakingChoices.length]
      const followUpChoice = followUpChoices[random % followUpChoices.length]
      if (first === undefined || breakingChoice === undefined || followUpChoice === undefined)
        return list
      return list
        .with(-2, { ...first, choice: breakingChoice, trigger: 0 })
        .with(-1, { ...first, choice: followUpChoice, trigger: ON_STREAM, nth: 1 })
    })
    this.lists = fc.oneof(some, some, withFollowUp)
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
