import fc from 'fast-check'
import { expect, test } from 'vitest'
import { healAndCheckLiveness } from '../etcd/raft/liveness.ts'
import { runSchedule, type Schedule } from '../etcd/raft/schedule.ts'
import { propertyRuns } from '../support/long-suite.ts'
import { contestedElections, schedules, slowDisks } from './raft-schedules.ts'

// The invariants are in test/etcd/raft/safety-checker.ts and test/etcd/raft/liveness.ts.
function expectSafeAndLive(schedule: Schedule): void {
  const cluster = runSchedule(schedule)
  healAndCheckLiveness(cluster)
  cluster.checker.finish()

  expect(cluster.checker.violations).toEqual([])
}

test.each([
  ['one to three', [1, 2, 3]],
  ['three to seven', [3, 4, 5, 6, 7]],
])('with %s voters, any schedule is safe and the cluster commits after healing', (_, voters) => {
  fc.assert(fc.property(schedules(voters), expectSafeAndLive), { numRuns: propertyRuns(5000) })
})

test('contested elections violate no Raft invariant', () => {
  fc.assert(fc.property(contestedElections, expectSafeAndLive), { numRuns: propertyRuns(3000) })
})

test('slow disks violate no Raft invariant', () => {
  fc.assert(fc.property(slowDisks, expectSafeAndLive), { numRuns: propertyRuns(3000) })
})
