import { expect, test } from 'vitest'
import { exactlySizeMembers } from '../../../src/analysis/invariants/discovery-size-respected.ts'
import { runOf, type Told } from '../../world/trace/run-builder.ts'
import { violationsOf } from './verdict.ts'

const founds = (id: string, members: readonly string[], token: string | null = 't'): Told[2] => ({
  kind: 'cluster.bootstrapped',
  name: id,
  id,
  clusterId: 'c',
  token,
  members,
})
const claimsOf = (...run: Told[]) =>
  violationsOf(exactlySizeMembers, runOf(...run)).map(({ claim }) => claim)

test('three machines that found one cluster of three are none', () => {
  const three = ['a', 'b', 'c']

  expect(
    claimsOf(
      [1, 'm1', founds('a', three)],
      [2, 'm2', founds('b', three)],
      [3, 'm3', founds('c', three)],
    ),
  ).toEqual([])
})

test('two lists of members under one token are a violation', () => {
  expect(claimsOf([1, 'm1', founds('a', ['a', 'b'])], [2, 'm3', founds('c', ['a', 'c'])])).toEqual([
    'm1 and m3 start clusters of different members (token t).',
  ])
})

test('a founder that is not listed, and two of one id, are violations', () => {
  const both = ['a', 'b']

  expect(claimsOf([1, 'm1', founds('a', both)], [2, 'm2', founds('x', both)])).toEqual([
    'm2 starts a cluster that it is not a member of (token t).',
  ])
  expect(claimsOf([1, 'm1', founds('a', both)], [2, 'm2', founds('a', both)])).toEqual([
    'm1 and m2 are the same member (token t).',
  ])
})

test('clusters without a token are not compared', () => {
  expect(
    claimsOf([1, 'm1', founds('a', ['a'], null)], [2, 'm2', founds('b', ['b'], null)]),
  ).toEqual([])
})
