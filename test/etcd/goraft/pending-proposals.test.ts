import fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  pickTicket,
  pickTickets,
  putTicket,
  type Tickets,
} from '../../../src/etcd/goraft/pending-proposals.ts'

const index = fc.integer({ min: 1, max: 6 })
const act = fc.oneof(
  fc.record({ kind: fc.constant('put' as const), index, ticket: fc.nat(99) }),
  fc.record({ kind: fc.constant('pick' as const), index }),
  fc.record({ kind: fc.constant('cut' as const), index, to: index }),
)

test('tickets are found as in a map by index, and stand in its order', () => {
  fc.assert(
    fc.property(fc.array(act), (acts) => {
      const tickets: Tickets = []
      const expected = new Map<number, number>()
      for (const did of acts) {
        switch (did.kind) {
          case 'put':
            putTicket(tickets, did.index, did.ticket)
            expected.set(did.index, did.ticket)
            break
          case 'pick':
            expect(pickTicket(tickets, did.index)).toBe(expected.get(did.index))
            expected.delete(did.index)
            break
          case 'cut': {
            const cut = [...expected].filter(([at]) => at >= did.index && at <= did.to)
            const ascending = cut.sort(([a], [b]) => a - b).map(([, ticket]) => ticket)
            expect(pickTickets(tickets, did.index, did.to)).toEqual(ascending)
            for (const [at] of cut) expected.delete(at)
          }
        }
        const all = [...expected].sort(([a], [b]) => a - b)
        expect(tickets).toEqual(all.map(([at, ticket]) => ({ index: at, ticket })))
      }
    }),
  )
})
