import fc from 'fast-check'

/** A fault as it is drawn: numbers that shrink. */
export interface DrawnFault {
  /** Milliseconds. */
  readonly at: number
  /** Milliseconds, at least 1. */
  readonly lasts: number
  /** Place in the list of what can strike, which begins with the mildest kind. */
  readonly strike: number
  /** From 1 to 1000. */
  readonly strength: number
}

/** How far a list has shrunk: what was tried is not tried again. */
interface Progress {
  /** 0 while faults are left out; then one for each number of each fault. */
  readonly step: number
  /** The highest value that is known to be too low; undefined before the first try. */
  readonly low: number | undefined
}

type Simpler = readonly [readonly DrawnFault[], Progress]

const NUMBERS = ['at', 'lasts', 'strike', 'strength'] as const
const LEAST = { at: 0, lasts: 1, strength: 1 } as const
/** Shrunken times are tenths of a second. */
const UNIT = 100
/** In this share of the span begins every second fault: it is when most tests ask most. */
const SOON = 1 / 6

/** What faults are drawn from. */
export interface Draw {
  /** Places in the list of what can strike, each as often as its share. */
  readonly urn: readonly number[]
  readonly max: number
  /** Milliseconds. */
  readonly within: number
  /** Milliseconds. */
  readonly lasts: number
  /** Places of the same host with milder kinds, the mildest first. */
  readonly milder: (strike: number) => readonly number[]
}

/**
 * Lists of faults that shrink in few worlds, each of which may take a while: first every fault goes that does not
 * matter, and only then those that are left become earlier, shorter and milder.
 */
export class DrawnFaults extends fc.Arbitrary<readonly DrawnFault[]> {
  private readonly lists: fc.Arbitrary<readonly DrawnFault[]>
  private readonly milder: Draw['milder']

  constructor({ urn, max, within, lasts, milder }: Draw) {
    super()
    this.milder = milder
    const upTo = (most: number) => fc.integer({ min: 1, max: Math.max(1, Math.floor(most)) })
    const fault = fc.record({
      at: fc.oneof(fc.nat(Math.floor(within * SOON)), fc.nat(Math.floor(within))),
      lasts: upTo(lasts),
      strike: fc.constantFrom(...urn),
      strength: upTo(1000),
    })
    // Several at once find more, and those that do not matter are the first to go.
    const some = fc.array(fault, { minLength: Math.ceil(max / 2), maxLength: max, size: 'max' })
    this.lists = fc.oneof({ weight: 1, arbitrary: fc.constant([]) }, { weight: 9, arbitrary: some })
  }

  /** Without a bias to the ends of each range: faults of a millisecond break nothing. */
  override generate(chance: fc.Random): fc.Value<readonly DrawnFault[]> {
    return this.lists.generate(chance, undefined)
  }

  override canShrinkWithoutContext(_value: unknown): _value is readonly DrawnFault[] {
    return false
  }

  override shrink(
    list: readonly DrawnFault[],
    context: unknown,
  ): fc.Stream<fc.Value<readonly DrawnFault[]>> {
    const progress = isProgress(context) ? context : { step: 0, low: undefined }
    return fc
      .stream(this.simpler(list, progress))
      .map(([simpler, reached]) => new fc.Value(simpler, reached))
  }

  private *simpler(list: readonly DrawnFault[], { step, low }: Progress): Generator<Simpler> {
    if (step === 0) yield* fewer(list, low)
    for (const [place, fault] of list.entries()) {
      for (const [column, number] of NUMBERS.entries()) {
        const here = 1 + place * NUMBERS.length + column
        if (here < step) continue
        const tried = here === step ? low : undefined
        const values =
          number === 'strike'
            ? this.milderThan(fault.strike, tried)
            : lower(fault[number], LEAST[number], tried)
        for (const [value, reached] of values) {
          yield [list.with(place, { ...fault, [number]: value }), { step: here, low: reached }]
        }
      }
    }
  }

  private *milderThan(strike: number, tried = -1): Generator<readonly [number, number]> {
    for (const one of this.milder(strike)) if (one > tried) yield [one, one]
  }
}

const isProgress = (context: unknown): context is Progress =>
  typeof context === 'object' && context !== null && 'step' in context && 'low' in context

/** None, each alone, and then all but one. @param needed Faults from the first that cannot be left out. */
function* fewer(list: readonly DrawnFault[], needed: number | undefined): Generator<Simpler> {
  if (needed === undefined && list.length > 0) yield [[], { step: 1, low: undefined }]
  if (needed === undefined && list.length > 1) {
    for (const one of list) yield [[one], { step: 1, low: undefined }]
  }
  if (list.length < 3) return
  for (let place = needed ?? 0; place < list.length; place += 1) {
    yield [list.toSpliced(place, 1), { step: 0, low: place }]
  }
}

/** The least, and then by halves: each with the highest value that is too low if this one is not. */
function* lower(
  value: number,
  least: number,
  tried: number | undefined,
): Generator<readonly [number, number]> {
  if (tried === undefined && value > least) yield [least, least]
  const round = (some: number) => Math.floor(some / UNIT) * UNIT
  for (let low = tried ?? least; ; ) {
    const half = round((low + value) / 2)
    const next = half > low ? half : round(value)
    if (next <= low || next >= value) return
    yield [next, low]
    low = next
  }
}
