// Measures how many of the ready-made bugs a user finds with `check(3)` and no other option.

import { check, RunFailedError } from '../../src/frontends/testing/testing.ts'
import type { Benchmark } from './benchmark.ts'
import { measureInSubprocess, readFlag } from './subprocess.ts'

/** The bugs that need no auth, discovery, v2 API, change of members or cluster of one member. */
const BUGS = [
  'vote-not-persisted',
  'torn-vote-record',
  'term-reset-on-restart',
  'ack-before-fsync',
  'short-log-elected',
  'half-is-a-majority',
  'read-without-index',
  'applied-index-ahead',
  'entry-applied-twice',
  'lease-not-refreshed-on-promote',
  'snapshot-without-leases',
  'key-keeps-old-lease',
  'watch-skips-history',
  'txn-compare-before-apply',
  'compaction-drops-latest',
  'stale-term-ignored',
  'restore-lowers-revision',
  'restore-drops-tombstone',
]

const TARGET = 14
/** A search uses 100 consecutive seeds. */
const SEED_OFFSETS = [0, 100, 200]

/** A search that fails only because its bug has never acted has not found it. */
const hasFailedRun = (seed: number, bugs: readonly string[]): Promise<boolean> =>
  check(3, { seed, bugs, shrinkTime: '0s' }).then(
    () => false,
    (error) => error instanceof RunFailedError,
  )

/** `--from N` selects the seed of the first of the three searches. Default: 1. */
export const defaultSearchBenchmark: Benchmark = {
  name: 'default-search',
  async measure(label) {
    const seed = Number(label)
    // A false alarm would count as a find of every bug.
    await check(3, { seed })
    const missed: string[] = []
    for (const bug of BUGS) if (!(await hasFailedRun(seed, [bug]))) missed.push(bug)
    return missed
  },
  run(flags) {
    console.log(`default-search (the bugs that check(3) finds in 100 runs, of ${BUGS.length})`)
    let total = 0
    for (const offset of SEED_OFFSETS) {
      const seed = Number(readFlag(flags, '--from') ?? 1) + offset
      const missed = measureInSubprocess<readonly string[]>('default-search', `${seed}`, [])
      const found = BUGS.length - missed.length
      console.log(`  seed ${seed}: ${found}; missed: ${missed.join(', ') || 'none'}`)
      total += found
    }
    const mean = total / SEED_OFFSETS.length
    console.log(`  ${mean.toFixed(1)} on average (minimum ${TARGET})`)
    return mean >= TARGET
  },
}
