import { expect, test } from 'vitest'
import type { EtcdVersion } from '../../src/base/version.ts'
import { COVERAGE_POINTS, collectCoverage, listCoveragePoints } from '../../src/search/coverage.ts'
import { generateCases } from '../../src/search/generated.ts'

/** The blind spots of the default search, each with its reason. */
const NEVER_REACHED: Readonly<Record<string, string>> = {
  'kv.reads-skipped':
    'Workloads avoid `txn-read-splits-members`, after which the members differ for the rest of a run.',
}

/** The points that the default search reaches too rarely for these seeds. */
const RARE = ['discovery.watch-canceled']

/** Between them, these have every API and every discovery protocol. */
const VERSIONS: readonly EtcdVersion[] = ['0.4', '3.5', '3.6']
const MAX_SEED = 300

test('the default search reaches every protocol event, except the listed ones', () => {
  // catalogue.test.ts covers the faults, and discovery.long.test.ts the requests of discovery.
  const missing = new Set(COVERAGE_POINTS.filter((point) => !/^(fault |v\d+-)/.test(point)))
  for (const point of RARE) missing.delete(point)
  const isAwaited = (point: string) => missing.has(point) && !(point in NEVER_REACHED)
  for (let seed = 1; seed <= MAX_SEED; seed += 1) {
    for (const etcdVersion of VERSIONS.filter((one) =>
      listCoveragePoints({ etcdVersion: one }).some(isAwaited),
    )) {
      const { run } = generateCases({ etcdVersion }, `${etcdVersion}-${seed}`).run()
      for (const point of collectCoverage(run)) missing.delete(point)
    }
  }

  expect([...missing]).toEqual(Object.keys(NEVER_REACHED))
}, 900_000)
