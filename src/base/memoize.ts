/** Inputs that are kept unless more are asked for: the members of a large cluster. */
const MOST_REMEMBERED = 64
/** Of numbered objects. */
const MOST_NUMBERED = 4096
/** Longer ones would take too much room. */
const LONGEST_REMEMBERED = 4096

/**
 * A reading that remembers its last input, for texts that come again and again and hardly ever
 * change. It gives what `read` gives, so it can be shared by worlds: no history depends on it.
 *
 * @param read Pure, and its results must never be changed: the same one is given more than once.
 */
export function rememberLast<Input extends string | number, Result>(
  read: (input: Input) => Result,
): (input: Input) => Result {
  let last: { readonly input: Input; readonly result: Result } | undefined
  return (input) => {
    if (last === undefined || last.input !== input) last = { input, result: read(input) }
    return last.result
  }
}

/**
 * The same with several inputs that come by turns, such as the URLs of the members of a cluster.
 *
 * @param read As above.
 * @param most Inputs that are kept.
 */
export function rememberSome<Input extends string | number, Result>(
  read: (input: Input) => Result,
  most = MOST_REMEMBERED,
): (input: Input) => Result {
  return rememberAlike((input) => input, read, most)
}

/**
 * The same with inputs that are made anew each time, such as the words that a program is started with.
 *
 * @param markOf Tells inputs apart: a text with everything that `read` looks at.
 */
export function rememberAlike<Input, Result>(
  markOf: (input: Input) => string | number,
  read: (input: Input) => Result,
  most = MOST_REMEMBERED,
): (input: Input) => Result {
  const known = new Map<string | number, Result>()
  return (input) => {
    const mark = markOf(input)
    const result = known.get(mark)
    if (result !== undefined) return result
    if (known.size >= most) known.clear()
    const fresh = read(input)
    known.set(mark, fresh)
    return fresh
  }
}

/**
 * The same with numbered objects that never change, told apart by identity: each is kept at the place of its
 * number until another takes that.
 *
 * @param read As above.
 * @param sizeOf Characters of what an object holds: few large ones are kept.
 */
export function rememberNumbered<Input extends { readonly index: number }, Result>(
  read: (input: Input) => Result,
  sizeOf: (input: Input) => number,
): (input: Input) => Result {
  const known = new Array<{ readonly input: Input; readonly result: Result } | undefined>(
    MOST_NUMBERED,
  ).fill(undefined)
  return (input) => {
    const place =
      input.index % (sizeOf(input) < LONGEST_REMEMBERED ? MOST_NUMBERED : MOST_REMEMBERED)
    const there = known[place]
    if (there?.input === input) return there.result
    const result = read(input)
    known[place] = { input, result }
    return result
  }
}

/**
 * What was written last, by its text: whoever reads that soon after need not take it apart. Values must say the
 * same as their texts, and must never be changed.
 */
export class WrittenLast<Value> {
  /** The oldest is replaced next. */
  private readonly texts = new Array<string | undefined>(MOST_REMEMBERED).fill(undefined)
  private readonly values = new Array<Value | undefined>(MOST_REMEMBERED).fill(undefined)
  private oldest = 0

  /** Notes what a text says, unless it is long. */
  add(text: string, value: Value): void {
    if (text.length >= LONGEST_REMEMBERED) return
    this.texts[this.oldest] = text
    this.values[this.oldest] = value
    this.oldest = (this.oldest + 1) % MOST_REMEMBERED
  }

  /** What a text says; undefined when that is not known any more. */
  get(text: string): Value | undefined {
    // Nearly always it is one of the newest, and the very same text, which is seen without reading it.
    for (let age = 1; age <= MOST_REMEMBERED; age += 1) {
      const place = (this.oldest - age + MOST_REMEMBERED) % MOST_REMEMBERED
      if (this.texts[place] === text) return this.values[place]
    }
    return undefined
  }
}
