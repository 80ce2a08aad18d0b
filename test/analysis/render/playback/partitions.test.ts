import { expect, test } from 'vitest'
import {
  findIsolatedGroups,
  findPartitionBetween,
  listPartitions,
} from '../../../../src/analysis/render/playback/partitions.ts'
import type { Fault } from '../../../../src/world/actions/action.ts'

const after = (...faults: readonly Fault[]) => listPartitions(faults)

/** Creates machines with the given terms; null means powered off. */
const actorsOf = (...terms: readonly (number | null)[]) =>
  Object.fromEntries(terms.map((term, position) => [`m${position + 1}`, { term }]))

const link = (one: string, other: string): Fault => ({
  kind: 'partition',
  groups: [[one], [other]],
  id: `${one} and ${other}`,
})

test('isolates no machine while another member reaches both ends of a partitioned link', () => {
  const partitions = after(link('m1', 'm2'))

  expect(findIsolatedGroups(partitions, actorsOf(1, 1, 1))).toEqual([])
  expect(findIsolatedGroups(partitions, actorsOf(1, 1, null))).toEqual([['m2']])
  expect(findIsolatedGroups(after(link('m1', 'm2'), link('m1', 'm3')), actorsOf(1, 1, 1))).toEqual([
    ['m1'],
  ])
})

test('treats the side with the discovery service as the main side, or else the larger one', () => {
  const parts = [['m1'], ['m2', 'm3']]
  const [first = [], ...rest] = parts

  const alone = after({ kind: 'partition', groups: parts })
  const listed = after({ kind: 'partition', groups: [[...first, 'discovery'], ...rest] })

  expect(findIsolatedGroups(alone, actorsOf(1, 1, 1))).toEqual([['m1']])
  expect(findIsolatedGroups(listed, actorsOf(1, 1, 1))).toEqual([['m2', 'm3']])
})

test('supports a one-way partition from one machine to all others', () => {
  const partitions = after({ kind: 'partition-oneway', from: 'm1', to: '*' })

  expect(findPartitionBetween(partitions, 'm1', 'm3')).toBeDefined()
  expect(findPartitionBetween(partitions, 'm3', 'm1')).toBeUndefined()
  expect(findPartitionBetween(partitions, 'm2', 'm3')).toBeUndefined()
})
