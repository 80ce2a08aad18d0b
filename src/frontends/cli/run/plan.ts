import type { Scenario } from '../../../harness/scenario/scenario.ts'
import type { RunGroup } from '../reporters/reporter.ts'
import { countSeeds, type SeedSpan, formatElapsed, seedsOf } from '../seed-range.ts'

/** One run that is to be made. */
export interface PlannedRun {
  readonly scenario: Scenario
  readonly seed: string
  /** Position of its group in the plan. */
  readonly group: number
}

/** Runs that are made one after the other, by one process. */
export interface RunChunk {
  readonly runs: () => Iterable<PlannedRun>
  /** The words by which a command is asked for exactly these runs. */
  readonly words: readonly string[]
}

/** Everything that a `run` command makes, in the order in which it is told. */
export interface RunPlan {
  readonly groups: readonly RunGroup[]
  readonly chunks: readonly RunChunk[]
  /** All runs. */
  readonly count: number
}

/** A scenario with the seed that it is wanted with, whatever the command says about seeds. */
export interface WantedScenario {
  readonly scenario: Scenario
  readonly seed?: string
}

/** A part of a job: all parts together make all its runs, each once, and have equally many. */
export interface Shard {
  /** From 1 to `of`. */
  readonly part: number
  readonly of: number
}

/** What is asked of a plan besides its scenarios. */
export interface PlanWish {
  readonly seed: string | undefined
  readonly seeds: SeedSpan | undefined
  readonly jobs: number
  readonly shard?: Shard | undefined
  /** True: seeds are run in rounds, so that every scenario has had some whenever the job ends. */
  readonly inRounds?: boolean
}

/** Seeds that one process is given at once, at most. */
const LARGEST_CHUNK = 500
/** Fewer are not worth the start of a process, where all have one. */
const SMALLEST_CHUNK = 25
/** Pieces for each process, so that none is long idle while another works. */
const PIECES = 4

interface Part {
  readonly scenario: Scenario
  readonly seeds: SeedSpan | string
  readonly note: string | null
}

/** Plans the runs of scenarios: each with its own seed, another one, or a span of them. */
export function planRuns(wanted: readonly WantedScenario[], wish: PlanWish): RunPlan {
  const all = inShard(
    wanted.map((one) => partOf(one, wish)),
    wish.shard,
  )
  const parts = wish.inRounds === true ? inRounds(all, SMALLEST_CHUNK * wish.jobs) : all
  const groups = parts.map(({ scenario, seeds, note }): RunGroup => {
    const { name, file } = scenario
    const isSpan = typeof seeds !== 'string'
    const count = isSpan ? countSeeds(seeds) : 1
    return { name, file: file ?? name, seeds: isSpan ? seeds : null, count, note }
  })
  return {
    groups,
    chunks: chunksOf(parts, wish),
    count: groups.reduce((sum, { count }) => sum + count, 0),
  }
}

function partOf({ scenario, seed }: WantedScenario, wish: PlanWish): Part {
  const { seeds } = wish
  if (seeds === undefined || seed !== undefined) {
    return { scenario, seeds: seed ?? wish.seed ?? scenario.seed, note: null }
  }
  if (scenario.anySeed && scenario.fails === null) return { scenario, seeds, note: null }
  const why = scenario.anySeed ? `fails: ${scenario.fails}` : 'any-seed: false'
  return { scenario, seeds: scenario.seed, note: `${why}, so its own seed only` }
}

/** Every nth pair of scenario and seed, whatever belongs together: slow stories are spread over all parts. */
function inShard(parts: readonly Part[], shard: Shard | undefined): readonly Part[] {
  if (shard === undefined) return parts
  const { part, of } = shard
  let before = 0
  return parts.flatMap((one): readonly Part[] => {
    const first = (((part - 1 - before) % of) + of) % of
    const count = typeof one.seeds === 'string' ? 1 : countSeeds(one.seeds)
    before += count
    if (first >= count) return []
    if (typeof one.seeds === 'string') return [one]
    const { from, to, step } = one.seeds
    return [{ ...one, seeds: { from: from + first * step, to, step: step * of } }]
  })
}

/** A few seeds of each scenario, then twice as many of each, and so on. */
function inRounds(parts: readonly Part[], first: number): readonly Part[] {
  const rounds: Part[][] = []
  for (const part of parts) {
    const { seeds } = part
    const pieces = typeof seeds === 'string' ? [seeds] : doubling(seeds, first)
    for (const [round, piece] of pieces.entries()) {
      const list = rounds[round] ?? []
      list.push({ ...part, seeds: piece })
      rounds[round] = list
    }
  }
  return rounds.flat()
}

function doubling({ from, to, step }: SeedSpan, first: number): readonly SeedSpan[] {
  const all = countSeeds({ from, to, step })
  const pieces: SeedSpan[] = []
  for (let [begin, size] = [0, first]; begin < all; begin += size, size = begin) {
    const last = Math.min(all, begin + size) - 1
    pieces.push({ from: from + begin * step, to: from + last * step, step })
  }
  return pieces
}

function chunksOf(parts: readonly Part[], { jobs, seed }: PlanWish): readonly RunChunk[] {
  const chunks: RunChunk[] = []
  const size = Math.ceil(parts.length / (jobs * PIECES))
  let together: PlannedRun[] = []
  const close = (): void => {
    const runs = together
    if (runs.length > 0) {
      const own = runs.length === 1 ? runs[0]?.seed : seed
      const files = runs.map(({ scenario }) => scenario.file ?? scenario.name)
      chunks.push({
        runs: () => runs,
        words: [...files, ...(own === undefined ? [] : ['--seed', own])],
      })
    }
    together = []
  }
  for (const [group, { scenario, seeds }] of parts.entries()) {
    if (typeof seeds !== 'string') {
      close()
      chunks.push(...spanChunks({ scenario, group }, seeds, jobs))
      continue
    }
    const isUsual = seeds === (seed ?? scenario.seed)
    if (!isUsual || together.length >= size) close()
    together.push({ scenario, group, seed: seeds })
    if (!isUsual) close()
  }
  close()
  return chunks
}

function spanChunks(
  of: { readonly scenario: Scenario; readonly group: number },
  { from, to, step }: SeedSpan,
  jobs: number,
): readonly RunChunk[] {
  const all = countSeeds({ from, to, step })
  const least = Math.min(SMALLEST_CHUNK, Math.ceil(all / jobs))
  const size = Math.min(LARGEST_CHUNK, Math.max(least, Math.ceil(all / (jobs * PIECES))))
  const chunks: RunChunk[] = []
  for (let first = 0; first < all; first += size) {
    const last = Math.min(all, first + size) - 1
    const span = { from: from + first * step, to: from + last * step, step }
    chunks.push({
      *runs() {
        for (const seed of seedsOf(span)) yield { ...of, seed }
      },
      words: [of.scenario.file ?? of.scenario.name, '--seeds', formatElapsed(span)],
    })
  }
  return chunks
}
