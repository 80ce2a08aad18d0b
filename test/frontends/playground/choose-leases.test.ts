import { expect, test } from 'vitest'
import { chooseLeases } from '../../../src/frontends/playground/stage/picture/choose-leases.ts'
import type { ObservedMember } from '../../../src/world/raft-history.ts'

/** Returns the state of a leader with the given deadlines by lease ID, in the order of the grants. */
function stateAt(
  t: number,
  deadlines: Record<string, number>,
  keys: Record<string, string[]> = {},
) {
  const leases = Object.entries(deadlines).map(([id, expiresAt]) => ({
    id,
    expiresAt,
    keys: keys[id] ?? [],
  }))
  const state: Partial<ObservedMember> = { t, isRunning: true, leases, leaseCount: leases.length }
  return state as ObservedMember
}

const DEADLINES = { a: 90, b: 80, c: 10, d: 20, e: 70 }

function choose(now: ObservedMember) {
  const { shown, omitted } = chooseLeases([stateAt(0, DEADLINES), now], now, 0, [now])
  return [...shown.map(({ id, hasEnded }) => (hasEnded ? `${id} ended` : id)), omitted]
}

test('prefers a new lease and those that expire first, and counts the others', () => {
  expect(choose(stateAt(1, { ...DEADLINES, f: 99 }))).toEqual(['c', 'd', 'f', 3])
})

test('prefers an old lease whose keys have changed', () => {
  expect(choose(stateAt(1, DEADLINES, { a: ['/svc'] }))).toEqual(['a', 'c', 'd', 2])
})

test('adds the lease that has ended', () => {
  const { a, ...others } = DEADLINES

  expect(choose(stateAt(1, others))).toEqual(['a ended', 'c', 'd', 'e', 1])
})
