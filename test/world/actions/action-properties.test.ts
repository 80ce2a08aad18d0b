import { expect, test } from 'vitest'
import { isDisruptive } from '../../../src/world/actions/action-properties.ts'

test('a fault that restores a service is not disruptive', () => {
  expect(isDisruptive({ kind: 'discovery', state: 'silent' })).toBe(true)
  expect(isDisruptive({ kind: 'discovery', state: 'up' })).toBe(false)
})
