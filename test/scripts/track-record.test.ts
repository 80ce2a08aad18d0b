import { existsSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { detectBug } from '../../scripts/bench/bug-detection.ts'
import { readTrackRecord, TRACK_RECORD_PAGE } from '../../scripts/bench/track-record.ts'
import { INVARIANTS } from '../../src/analysis/invariants/registry.ts'
import { builtinPath } from '../../src/harness/files/package.ts'
import { longTest } from '../support/long-suite.ts'

const page = readFileSync(TRACK_RECORD_PAGE, 'utf8')
const tracked = readTrackRecord()

test("has a row for each of the 17 bugs in etcd's track record, and counts those that are found", () => {
  expect(page.match(/^\| \[\d+\]/gm)).toHaveLength(17)
  expect(page).toContain(`finds **${tracked.length} of the 17**`)
  expect(tracked.length).toBeGreaterThanOrEqual(12)
})

test('names only scenarios and invariants that exist', () => {
  const scenarios = page.match(/(?<=`)(?:bugs|upstream)\/[^`]+/g) ?? []
  const invariants = INVARIANTS.map(({ name }) => name)

  expect(scenarios.length).toBeGreaterThanOrEqual(tracked.length)
  expect(scenarios.filter((name) => !existsSync(builtinPath(name)))).toEqual([])
  expect(tracked.filter(({ invariant }) => !invariants.includes(invariant))).toEqual([])
})

/**
 * A seed that finds each bug, which keeps this test short. After a change of the
 * generator, the test searches on from there. `npm run bench` measures the search on other seeds.
 */
const FIRST_SEEDS: Readonly<Record<string, number>> = {
  'applied-index-ahead': 17500006,
  'single-node-early-ack': 17502022,
  'stale-permission-cache': 17504134,
  'entry-applied-twice': 17506013,
  'progress-overtakes-events': 17508007,
  'watch-restarts-after-snapshot': 17510003,
  'restore-lowers-revision': 17512012,
  'watch-misses-compacted-deletion': 17514016,
  'restore-drops-tombstone': 17516007,
  'progress-before-start-revision': 17518083,
  'watch-forgets-start-revision': 17520003,
  'read-index-retry': 17522141,
}

const MAX_RUNS = 1000
const TIMEOUT_MS = 600_000

for (const { name, bug, fuzz } of tracked) {
  longTest(
    `the fuzzer finds ${name} in the runs that the page names`,
    () =>
      expect(
        detectBug(bug, { fuzz, maxRuns: MAX_RUNS, firstSeed: FIRST_SEEDS[name] ?? 1 }).found,
      ).not.toBeNull(),
    TIMEOUT_MS,
  )
}
