import { expect, test } from 'vitest'
import { membershipAgrees } from '../../../src/analysis/invariants/membership-agrees.ts'
import { type EventSpec, runOf } from '../../world/trace/run-builder.ts'
import { violationsOf } from './verdict.ts'

const applied = (name: string, index: number, members: number): EventSpec[2] => ({
  kind: 'membership.applied',
  name,
  memberId: name,
  clusterId: 'c',
  index,
  membersDigest: members,
})

test('reports different member lists after the same configuration change', () => {
  const run = runOf(
    [1, 'm1', applied('a', 3, 7)],
    [2, 'm2', applied('b', 3, 7)],
    [3, 'm1', applied('a', 9, 8)],
    [4, 'm2', applied('b', 9, 5)],
  )

  expect(
    violationsOf(membershipAgrees, run).map(({ message, causes }) => [message, causes]),
  ).toEqual([
    [
      'm1 and m2 applied the configuration change at index 9, but their member lists differ.',
      [3, 4],
    ],
  ])
})
