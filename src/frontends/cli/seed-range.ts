/** An inclusive range of integer seeds. */
export interface SeedRange {
  readonly from: number
  /** Upper bound. It is itself a seed only if a step lands on it. */
  readonly to: number
  readonly step: number
  /** True if a time limit is meant to end the runs, so that the remaining seeds are not missing. */
  readonly isOpen?: boolean
}

export const MAX_SEEDS = 1_000_000

export const countSeeds = ({ from, to, step }: SeedRange): number =>
  Math.floor((to - from) / step) + 1

export function* iterateSeeds({ from, to, step }: SeedRange): Generator<string> {
  const count = countSeeds({ from, to, step })
  // Iterate by index: above 2^53, adding `step` to a running value may not change it.
  for (let index = 0; index < count; index += 1) yield String(from + index * step)
}

export function includesSeed({ from, to, step }: SeedRange, seed: string): boolean {
  const number = Number(seed)
  return String(number) === seed && number >= from && number <= to && (number - from) % step === 0
}

/** Formats a range in the syntax of `--seeds`. */
export const formatSeedRange = ({ from, to, step }: SeedRange): string =>
  `${from}..${to}${step === 1 ? '' : `/${step}`}`

/**
 * Formats seeds as a compact list such as `2 3 5 8-11`, truncated with `...` after `maxItems`
 * items.
 */
export function formatSeedList(seeds: readonly string[], maxItems: number): string {
  const items: string[] = []
  for (let index = 0; index < seeds.length; ) {
    if (items.length === maxItems) return `${items.join(' ')} ...`
    let end = index
    while (areConsecutive(seeds[end], seeds[end + 1])) end += 1
    const isRange = end - index >= 2
    items.push(isRange ? `${seeds[index]}-${seeds[end]}` : `${seeds[index]}`)
    index = isRange ? end + 1 : index + 1
  }
  return items.join(' ')
}

const areConsecutive = (seed: string | undefined, next: string | undefined): boolean =>
  next !== undefined && /^\d{1,16}$/.test(`${seed}`) && next === String(Number(seed) + 1)
