// Stops a member at every point of every procedure, and applies the verdict of a search. The full suite
// tries each kind of fault at each point, and the long suite takes the kinds in turn.

import { describe, expect, test } from 'vitest'
import { recordsOf } from '../../src/harness/engine/run-view.ts'
import { DISK_STEPS } from '../../src/sim/host/disk-steps.ts'
import { IS_FULL_SUITE } from '../support/long-suite.ts'
import { FAULTS, listProcedures, survey } from './crash-points.ts'

/** The only bug that may keep a member from recovering. In the other procedures, there is none. */
const BUGS: Readonly<Record<string, string>> = {
  'first start alone': 'wal-without-members',
  'restore alone': 'interrupted-restore',
  restore: 'interrupted-restore',
}

describe.for(['3.4', '3.5', '3.6', '3.7'] as const)('etcd %s', (release) => {
  test.for(Object.entries(listProcedures(release)))(
    'survives a fault in: %s',
    ([name, procedure]) => {
      const { points, baseline, decide } = survey(release, procedure)
      expect(baseline).toMatchObject({ violated: [], exits: [], isLinearizable: true })
      expect(baseline.audit).not.toBeNull()
      for (const [position, point] of points.entries()) {
        const turn = (position + Number(release.slice(2))) % FAULTS.length
        for (const fault of IS_FULL_SUITE ? FAULTS : FAULTS.slice(turn, turn + 1)) {
          const { run, failures } = decide(point, fault)
          const unexplained = failures.filter(
            ({ knownBug }) => !knownBug || knownBug.name !== BUGS[name],
          )
          expect(recordsOf(run, 'disk.step'), `${fault} at ${point}`).toHaveLength(1)
          expect(
            unexplained.map(({ message }) => message),
            `${fault} at ${point}`,
          ).toEqual([])
        }
      }
    },
  )
})

test('the procedures reach every point', () => {
  const reached = Object.values(listProcedures('3.7')).flatMap((one) => survey('3.7', one).points)
  expect(new Set(reached)).toEqual(new Set(DISK_STEPS))
})
