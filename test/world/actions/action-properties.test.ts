import { expect, test } from 'vitest'
import type { Action } from '../../../src/world/actions/action.ts'
import { isDisruptive } from '../../../src/world/actions/action-properties.ts'
import { factsOf } from '../../analysis/diagnosis/rules/findings.ts'

/** Returns the facts of a trace in which one action is applied each second. */
const factsAfter = (...actions: Action[]) =>
  factsOf(
    actions.map((action, index) => ({
      seq: index + 1,
      t: (index + 1) * 1_000_000,
      cause: 0,
      machine: null,
      event: { kind: 'action.applied', action },
    })),
  )

test.each<Action>([
  { kind: 'full-disk', machine: 'm1', id: 'fault' },
  { kind: 'clock-skew', machine: 'm1', byUs: 1, driftPpm: 0, id: 'fault' },
])('diagnosis sees $kind as an active fault until it is healed', (fault) => {
  expect(factsAfter(fault, { kind: 'heal', id: 'other' }).faults).toMatchObject([{ action: fault }])
  expect(factsAfter(fault, { kind: 'heal' }).faults).toEqual([])
  expect(factsAfter(fault, { kind: 'heal', id: 'fault' }).faults).toEqual([])
})

test('diagnosis does not take a message on a client stream for a fault or a repair', () => {
  const facts = factsAfter({ kind: 'heal' }, { kind: 'send', id: 'watch', body: null })

  expect(facts.lastActionAt).toBe(1_000_000)
})

test('a fault that restores a service is not disruptive', () => {
  expect(isDisruptive({ kind: 'discovery', state: 'silent' })).toBe(true)
  expect(isDisruptive({ kind: 'discovery', state: 'up' })).toBe(false)
})
