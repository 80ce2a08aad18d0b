import { check } from 'etcdsim/testing'
import { expect, test } from 'vitest'
import { HOSTS, paysOnce } from './property.ts'

// Tries every kind of fault at every call, one at a time.
const options = { hosts: HOSTS, everyStep: true, seed: 1 }

test('an order is paid once, whichever call fails', () => check(3, options, paysOnce('on')))

test('a retry pays twice without idempotency keys', async () => {
  await expect(check(3, options, paysOnce('off'))).rejects.toThrow("payments: expected '2'")
})
