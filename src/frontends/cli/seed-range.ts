/** Whole numbers as seeds: from the first to the last in equal steps. */
export interface SeedSpan {
  readonly from: number
  /** None is greater. */
  readonly to: number
  /** 1 when there is no gap. */
  readonly step: number
}

/** How many seeds a span has. */
export const countSeeds = ({ from, to, step }: SeedSpan): number =>
  Math.floor((to - from) / step) + 1

/** The seeds of a span as texts. */
export function* seedsOf({ from, to, step }: SeedSpan): Generator<string> {
  const count = countSeeds({ from, to, step })
  // Counted by place: beyond 2^53 a sum would not grow.
  for (let place = 0; place < count; place += 1) yield String(from + place * step)
}

/** A span as `--seeds` takes it. */
export const formatElapsed = ({ from, to, step }: SeedSpan): string =>
  `${from}..${to}${step === 1 ? '' : `/${step}`}`

/** Seeds as a short list, in their order: `2 3 5 8-11`. At most so many pieces, then dots. */
export function saySeeds(seeds: readonly string[], most: number): string {
  const pieces: string[] = []
  for (let place = 0; place < seeds.length; ) {
    if (pieces.length === most) return `${pieces.join(' ')} ...`
    let end = place
    while (follows(seeds[end], seeds[end + 1])) end += 1
    const isRow = end - place >= 2
    pieces.push(isRow ? `${seeds[place]}-${seeds[end]}` : `${seeds[place]}`)
    place = isRow ? end + 1 : place + 1
  }
  return pieces.join(' ')
}

const follows = (seed: string | undefined, next: string | undefined): boolean =>
  next !== undefined && /^\d{1,16}$/.test(`${seed}`) && next === String(Number(seed) + 1)
