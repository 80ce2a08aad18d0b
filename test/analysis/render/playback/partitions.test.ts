import { expect, test } from 'vitest'
import {
  type Cut,
  cutBetween,
  cutsAfter,
  islandsOf,
} from '../../../../src/analysis/render/playback/partitions.ts'
import type { Action } from '../../../../src/index.ts'

function after(...deeds: readonly Action[]): readonly Cut[] {
  return deeds.reduce<readonly Cut[]>(
    (cuts, does) => cutsAfter(cuts, { kind: 'action.applied', does }),
    [],
  )
}

/** Machines with their terms; null for one that is off. */
const actorsOf = (...terms: readonly (number | null)[]) =>
  Object.fromEntries(terms.map((term, position) => [`m${position + 1}`, { term }]))

const link = (one: string, other: string): Action => ({
  kind: 'partition',
  groups: [[one], [other]],
  id: `${one} and ${other}`,
})

test('a cut link makes no island as long as a member reaches both ends', () => {
  const cuts = after(link('m1', 'm2'))

  expect(islandsOf(cuts, actorsOf(1, 1, 1))).toEqual([])
  expect(islandsOf(cuts, actorsOf(1, 1, null))).toEqual([['m2']])
  expect(islandsOf(after(link('m1', 'm2'), link('m1', 'm3')), actorsOf(1, 1, 1))).toEqual([['m1']])
})

test('the mainland is where the discovery service is, or else the larger part', () => {
  const parts = [['m1'], ['m2', 'm3']]
  const [first = [], ...rest] = parts

  const alone = after({ kind: 'partition', groups: parts })
  const listed = after({ kind: 'partition', groups: [[...first, 'discovery'], ...rest] })

  expect(islandsOf(alone, actorsOf(1, 1, 1))).toEqual([['m1']])
  expect(islandsOf(listed, actorsOf(1, 1, 1))).toEqual([['m2', 'm3']])
})

test('a cut can be one way, and from one machine to all others', () => {
  const cuts = after({ kind: 'cut', from: 'm1', to: '*' })

  expect(cutBetween(cuts, 'm1', 'm3')).toBeDefined()
  expect(cutBetween(cuts, 'm3', 'm1')).toBeUndefined()
  expect(cutBetween(cuts, 'm2', 'm3')).toBeUndefined()
})

test('cuts end by their name, all at once, or by themselves', () => {
  const cuts = after(link('m1', 'm2'), { kind: 'cut', from: 'm1', to: 'm3', lastsUs: 5 })
  const over = { kind: 'cut', from: 'm1', to: 'm3', lastsUs: 5 } as const

  expect(cutsAfter(cuts, { kind: 'fault.healed', does: over })).toEqual(after(link('m1', 'm2')))
  expect(after(link('m1', 'm2'), { kind: 'heal', id: 'm1 and m2' })).toEqual([])
  expect(after(link('m1', 'm2'), { kind: 'heal', id: 'another' })).toHaveLength(1)
  expect(after(link('m1', 'm2'), { kind: 'heal' })).toEqual([])
})
