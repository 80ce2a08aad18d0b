import { expect, test } from 'vitest'
import { REAL_DISCOVERY_RULES } from '../../../src/etcd/discovery/bug-hooks.ts'

test('only the machine that created _state may bootstrap, even if no peer responds', () => {
  const { mayBootstrap } = REAL_DISCOVERY_RULES

  expect(mayBootstrap({ stateCreated: true, peersListed: 0, peersResponding: 0 })).toBe(true)
  expect(mayBootstrap({ stateCreated: false, peersListed: 0, peersResponding: 0 })).toBe(false)
  expect(mayBootstrap({ stateCreated: false, peersListed: 3, peersResponding: 0 })).toBe(false)
})
