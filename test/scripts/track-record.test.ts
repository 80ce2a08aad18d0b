import { existsSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { detectBug } from '../../scripts/bench/bug-detection.ts'
import { readTrackRecord, TRACK_RECORD_PAGE } from '../../scripts/bench/track-record.ts'
import { INVARIANTS } from '../../src/analysis/invariants/registry.ts'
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
  expect(scenarios.filter((name) => !existsSync(`scenarios/${name}.yaml`))).toEqual([])
  expect(tracked.filter(({ invariant }) => !invariants.includes(invariant))).toEqual([])
})

/**
 * A seed that finds each bug, which keeps this test short. After a change of the
 * generator, the test searches on from there. `npm run bench` measures the search on other seeds.
 */
const FIRST_SEEDS: Readonly<Record<string, number>> = {
  'applied-index-ahead': 8100008,
  'single-node-early-ack': 8102002,
  'stale-permission-cache': 8104021,
  'entry-applied-twice': 8106008,
  'progress-overtakes-events': 8108017,
  'watch-restarts-after-snapshot': 8110034,
  'restore-lowers-revision': 8112004,
  'watch-misses-compacted-deletion': 8114008,
  'restore-drops-tombstone': 8116002,
  'progress-before-start-revision': 8118009,
  'watch-forgets-start-revision': 8120016,
  'read-index-retry': 8122038,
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
