import { expect, test } from 'vitest'
import { discoverySizeRespected } from '../../../src/analysis/invariants/discovery-size-respected.ts'
import { type EventSpec, runOf } from '../../world/trace/run-builder.ts'
import { violationsOf } from './verdict.ts'

const bootstrapped = (
  id: string,
  members: readonly string[],
  token: string | null = 't',
): EventSpec[2] => ({
  kind: 'cluster.bootstrapped',
  name: id,
  memberId: id,
  clusterId: 'c',
  token,
  memberIds: members,
})
const messagesOf = (...run: EventSpec[]) =>
  violationsOf(discoverySizeRespected, runOf(...run)).map(({ message }) => message)

test('allows three machines to bootstrap one three-member cluster', () => {
  const three = ['a', 'b', 'c']

  expect(
    messagesOf(
      [1, 'm1', bootstrapped('a', three)],
      [2, 'm2', bootstrapped('b', three)],
      [3, 'm3', bootstrapped('c', three)],
    ),
  ).toEqual([])
})

test('reports two different member lists under one token', () => {
  expect(
    messagesOf([1, 'm1', bootstrapped('a', ['a', 'b'])], [2, 'm3', bootstrapped('c', ['a', 'c'])]),
  ).toEqual(['m1 and m3 bootstrapped with different member lists (token t).'])
})

test('reports a member missing from its own list, and two machines with one member ID', () => {
  const both = ['a', 'b']

  expect(
    messagesOf([1, 'm1', bootstrapped('a', both)], [2, 'm2', bootstrapped('x', both)]),
  ).toEqual(['m2 bootstrapped with a member list that does not include it (token t).'])
  expect(
    messagesOf([1, 'm1', bootstrapped('a', both)], [2, 'm2', bootstrapped('a', both)]),
  ).toEqual(['m1 and m2 have the same member ID (token t).'])
})

test('ignores clusters without a token', () => {
  expect(
    messagesOf(
      [1, 'm1', bootstrapped('a', ['a'], null)],
      [2, 'm2', bootstrapped('b', ['b'], null)],
    ),
  ).toEqual([])
})
