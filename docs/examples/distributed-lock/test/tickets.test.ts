import { check } from 'etcdsim/testing'
import { expect, test } from 'vitest'
import { issueTicket, issueTicketUnfenced } from '../src/tickets.ts'
import { ticketsAreUnique } from './property.ts'

// Remove the fixed seed to try different faults on every run.
const options = { seed: 1, runs: 30, faults: { kinds: ['pause', 'isolate'] } } as const

test('never issues a ticket number twice', () => check(3, options, ticketsAreUnique(issueTicket)))

test('issues a duplicate when the write is not fenced', async () => {
  const result = check(3, options, ticketsAreUnique(issueTicketUnfenced))

  await expect(result).rejects.toThrow('duplicate ticket')
})
