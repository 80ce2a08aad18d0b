import fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  addProposal,
  type PendingProposals,
  removeProposal,
  removeProposals,
} from '../../../src/etcd/goraft/pending-proposals.ts'

const index = fc.integer({ min: 1, max: 6 })
const anyOperation = fc.oneof(
  fc.record({ kind: fc.constant('put' as const), index, requestId: fc.nat(99) }),
  fc.record({ kind: fc.constant('pick' as const), index }),
  fc.record({ kind: fc.constant('cut' as const), index, to: index }),
)

test('pending proposals behave like a map sorted by index', () => {
  fc.assert(
    fc.property(fc.array(anyOperation), (operations) => {
      const proposals: PendingProposals = []
      const expected = new Map<number, number>()
      for (const operation of operations) {
        switch (operation.kind) {
          case 'put':
            addProposal(proposals, operation.index, operation.requestId)
            expected.set(operation.index, operation.requestId)
            break
          case 'pick':
            expect(removeProposal(proposals, operation.index)).toBe(expected.get(operation.index))
            expected.delete(operation.index)
            break
          case 'cut': {
            const cut = [...expected].filter(([at]) => at >= operation.index && at <= operation.to)
            const ascending = cut.sort(([a], [b]) => a - b).map(([, requestId]) => requestId)
            expect(removeProposals(proposals, operation.index, operation.to)).toEqual(ascending)
            for (const [at] of cut) expected.delete(at)
          }
        }
        const all = [...expected].sort(([a], [b]) => a - b)
        expect(proposals).toEqual(all.map(([at, requestId]) => ({ index: at, requestId })))
      }
    }),
  )
})
