import { faults } from 'etcdsim/fast-check'
import { simulate } from 'etcdsim/testing'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { issueTicket, issueTicketUnfenced } from '../src/tickets.ts'
import { ticketsAreUnique } from './property.ts'

const underFaults = (implementation: typeof issueTicket) =>
  fc.asyncProperty(faults(3, { kinds: ['pause'] }), fc.nat(), (faults, seed) =>
    simulate(3, { seed, faults }, ticketsAreUnique(implementation)),
  )

// Remove the fixed seed to try different faults on every run.
const options = { seed: 1, numRuns: 50 }

test('never issues a ticket number twice', () => fc.assert(underFaults(issueTicket), options))

test('issues a duplicate when the write is not fenced', async () => {
  const { errorInstance } = await fc.check(underFaults(issueTicketUnfenced), options)

  expect(String(errorInstance)).toContain('duplicate ticket')
})
