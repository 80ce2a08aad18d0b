import { expect, test } from 'vitest'
import { membershipAgrees } from '../../../src/analysis/invariants/membership-agrees.ts'
import { runOf, type Told } from '../../world/trace/run-builder.ts'
import { violationsOf } from './verdict.ts'

const applied = (name: string, index: number, members: number): Told[2] => ({
  kind: 'membership.applied',
  name,
  clusterId: 'c',
  index,
  members,
})

test('members that know different members after one change are a violation', () => {
  const run = runOf(
    [1, 'm1', applied('a', 3, 7)],
    [2, 'm2', applied('b', 3, 7)],
    [3, 'm1', applied('a', 9, 8)],
    [4, 'm2', applied('b', 9, 5)],
  )

  expect(violationsOf(membershipAgrees, run).map(({ claim, causes }) => [claim, causes])).toEqual([
    ['m1 and m2 have applied the change at index 9, but know different members.', [3, 4]],
  ])
})
