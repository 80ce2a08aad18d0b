import { expect, test } from 'vitest'
import { REAL_DISCOVERY_RULES } from '../../../src/etcd/discovery/bug-hooks.ts'

test('only who created _state may found, however dead the others look', () => {
  const { mayFound } = REAL_DISCOVERY_RULES

  expect(mayFound({ stateCreated: true, peersListed: 0, peersAnswering: 0 })).toBe(true)
  expect(mayFound({ stateCreated: false, peersListed: 0, peersAnswering: 0 })).toBe(false)
  expect(mayFound({ stateCreated: false, peersListed: 3, peersAnswering: 0 })).toBe(false)
})
