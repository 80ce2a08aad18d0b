import type { Scenario } from '../../../harness/scenario/scenario.ts'
import type { RunGroup } from '../reporters/reporter.ts'
import { countSeeds, iterateSeeds, type SeedRange } from '../seed-range.ts'

export interface PlannedRun {
  readonly scenario: Scenario
  readonly seed: string
  /** Index into `RunPlan.groups`. */
  readonly group: number
}

/** All runs of a job, in reporting order. */
export interface RunPlan {
  readonly groups: readonly RunGroup[]
  readonly runs: () => Iterable<PlannedRun>
  /** Total number of runs. */
  readonly count: number
  /** The shard that this plan is for: 1 of 1 without `--shard`. */
  readonly shard: Shard
  /** The runs of all shards. */
  readonly unsharded: readonly Batch[]
}

/** A scenario to run. If `seed` is set, it overrides `--seed` and `--seeds`. */
export interface ScenarioRequest {
  readonly scenario: Scenario
  readonly seed?: string
}

/** One of several equal, disjoint subsets of a job's runs. */
export interface Shard {
  /** From 1 to `total`. */
  readonly index: number
  readonly total: number
}

export interface PlanOptions {
  readonly seed: string | undefined
  readonly seeds: SeedRange | undefined
  readonly shard?: Shard | undefined
  /** Run seeds in rounds, so that every scenario gets some runs even if the job stops early. */
  readonly inRounds?: boolean
}

/** The number of seeds of each scenario in the first round; see `PlanOptions.inRounds`. */
const FIRST_ROUND_SIZE = 25

/** The runs of one scenario. */
export interface Batch {
  readonly scenario: Scenario
  readonly seeds: SeedRange | string
  readonly note: string | null
}

/** Expands scenarios and seeds into report groups and runs. */
export function planRuns(requests: readonly ScenarioRequest[], options: PlanOptions): RunPlan {
  const unsharded = requests.map((request) => toBatch(request, options))
  const all = selectShard(unsharded, options.shard)
  const batches = options.inRounds === true ? splitIntoRounds(all, FIRST_ROUND_SIZE) : all
  const groups = batches.map(({ scenario, seeds, note }): RunGroup => {
    const { name, file } = scenario
    const isRange = typeof seeds !== 'string'
    const count = isRange ? countSeeds(seeds) : 1
    return { name, file: file ?? name, seeds: isRange ? seeds : null, count, note }
  })
  return {
    groups,
    runs: () => iterateRuns(batches),
    count: groups.reduce((sum, { count }) => sum + count, 0),
    shard: options.shard ?? { index: 1, total: 1 },
    unsharded,
  }
}

function toBatch({ scenario, seed }: ScenarioRequest, options: PlanOptions): Batch {
  const { seeds } = options
  if (seeds === undefined || seed !== undefined) {
    return { scenario, seeds: seed ?? options.seed ?? scenario.seed, note: null }
  }
  if (!scenario.fixedSeed && scenario.expectedFailure === null)
    return { scenario, seeds, note: null }
  const reason = scenario.fixedSeed
    ? 'fixed-seed: true'
    : `expected-failure: ${scenario.expectedFailure}`
  return { scenario, seeds: scenario.seed, note: `${reason}, so --seeds is ignored` }
}

/**
 * Selects every nth (scenario, seed) pair, so that slow scenarios are spread evenly over the
 * shards.
 */
function selectShard(batches: readonly Batch[], shard: Shard | undefined): readonly Batch[] {
  if (shard === undefined) return batches
  const { index, total } = shard
  let offset = 0
  return batches.flatMap((batch): readonly Batch[] => {
    const first = (((index - 1 - offset) % total) + total) % total
    const count = typeof batch.seeds === 'string' ? 1 : countSeeds(batch.seeds)
    offset += count
    if (first >= count) return []
    if (typeof batch.seeds === 'string') return [batch]
    const { from, to, step } = batch.seeds
    return [{ ...batch, seeds: { from: from + first * step, to, step: step * total } }]
  })
}

/**
 * Orders the work in rounds: a few seeds of every scenario first, then batches that double the
 * total each time.
 */
function splitIntoRounds(batches: readonly Batch[], first: number): readonly Batch[] {
  const rounds: Batch[][] = []
  for (const batch of batches) {
    const { seeds } = batch
    const ranges = typeof seeds === 'string' ? [seeds] : splitDoubling(seeds, first)
    for (const [round, range] of ranges.entries()) {
      const list = rounds[round] ?? []
      list.push({ ...batch, seeds: range })
      rounds[round] = list
    }
  }
  return rounds.flat()
}

function splitDoubling({ from, to, step }: SeedRange, first: number): readonly SeedRange[] {
  const all = countSeeds({ from, to, step })
  const ranges: SeedRange[] = []
  for (let [begin, size] = [0, first]; begin < all; begin += size, size = begin) {
    const last = Math.min(all, begin + size) - 1
    ranges.push({ from: from + begin * step, to: from + last * step, step })
  }
  return ranges
}

function* iterateRuns(batches: readonly Batch[]): Generator<PlannedRun> {
  for (const [group, { scenario, seeds }] of batches.entries()) {
    for (const seed of typeof seeds === 'string' ? [seeds] : iterateSeeds(seeds)) {
      yield { scenario, seed, group }
    }
  }
}
