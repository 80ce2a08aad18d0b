import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { ms } from '../../../src/base/time.ts'
import { createLink, type Link } from '../../../src/sim/network/link.ts'
import {
  addLinkFault,
  type LinkFault,
  removeLinkFault,
} from '../../../src/sim/network/link-faults.ts'

const link = (...faults: readonly LinkFault[]): Link => {
  const ends = { from: 2, to: 3, rank: 0, label: 'm1->m2' }
  const created = createLink({ ...ends, lowUs: 1, highUs: 2, latencyStream: 0 })
  for (const [number, fault] of faults.entries()) addLinkFault(created, number, fault)
  return created
}

describe('combining faults on one link', () => {
  test('adds delays', () => {
    const slow = link({ kind: 'delay', byUs: ms(2000) }, { kind: 'delay', byUs: ms(24) })

    expect(slow.slowUs).toBe(ms(2024))
  })

  test('combines loss rates as independent probabilities', () => {
    const half = { kind: 'packet-loss', perMillion: 500_000 } as const

    expect(link(half, half).losePerMillion).toBe(750_000)
  })
})

const rate = fc.nat({ max: 1_000_000 })
const duration = fc.nat({ max: 1_000_000 })
const fault: fc.Arbitrary<LinkFault> = fc.oneof(
  fc.constant({ kind: 'partition-oneway' } as const),
  fc.record({ kind: fc.constant('hold'), replayUs: duration } as const),
  fc.record({ kind: fc.constant('delay'), byUs: duration } as const),
  fc.record({ kind: fc.constantFrom('packet-loss', 'duplicate'), perMillion: rate } as const),
  fc.record({ kind: fc.constant('reorder'), perMillion: rate, byUs: duration } as const),
)

test('removing a fault leaves the link as if the fault had never been added', () => {
  fc.assert(
    fc.property(fc.array(fault), fault, fc.array(fault), (before, ending, after) => {
      const ended = link(...before, ending, ...after)
      removeLinkFault(ended, before.length)

      const { faults: _, ...state } = ended
      const { faults: __, ...others } = link(...before, ...after)
      expect(state).toEqual(others)
    }),
  )
})
