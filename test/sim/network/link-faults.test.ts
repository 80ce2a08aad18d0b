import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { ms } from '../../../src/base/time.ts'
import { createLink, type Link } from '../../../src/sim/network/link.ts'
import { addFault, type LinkFault, removeFault } from '../../../src/sim/network/link-faults.ts'

const link = (...faults: readonly LinkFault[]): Link => {
  const ends = { from: 2, to: 3, rank: 0, label: 'm1->m2' }
  const made = createLink({ ...ends, lowUs: 1, highUs: 2, latencyStream: 0 })
  for (const [number, fault] of faults.entries()) addFault(made, number, fault)
  return made
}

describe('faults of one link add up', () => {
  test('spans are added', () => {
    const slow = link({ kind: 'slow', byUs: ms(2000) }, { kind: 'slow', byUs: ms(24) })

    expect(slow.slowUs).toBe(ms(2024))
  })

  test('rates are independent chances', () => {
    const half = { kind: 'lose', perMillion: 500_000 } as const

    expect(link(half, half).losePerMillion).toBe(750_000)
  })

  test('each blocks its port, and one of them all', () => {
    const ports = [
      { kind: 'block', port: 4001 },
      { kind: 'block', port: 7001 },
    ] as const

    expect(link(...ports).blockedPorts).toEqual([4001, 7001])
    expect(link(...ports, { kind: 'block' }).blockedPorts).toBe('all')
  })
})

const rate = fc.nat({ max: 1_000_000 })
const span = fc.nat({ max: 1_000_000 })
const fault: fc.Arbitrary<LinkFault> = fc.oneof(
  fc.constant({ kind: 'cut' } as const),
  fc.record({ kind: fc.constant('block'), port: fc.constantFrom(1, 2) } as const),
  fc.record({ kind: fc.constant('slow'), byUs: span } as const),
  fc.record({ kind: fc.constantFrom('lose', 'duplicate'), perMillion: rate } as const),
  fc.record({ kind: fc.constant('reorder'), perMillion: rate, byUs: span } as const),
)

test('a fault that ends leaves a link as if it had never been there', () => {
  fc.assert(
    fc.property(fc.array(fault), fault, fc.array(fault), (before, ending, after) => {
      const ended = link(...before, ending, ...after)
      removeFault(ended, before.length)

      const { faults: _, ...state } = ended
      const { faults: __, ...others } = link(...before, ...after)
      expect(state).toEqual(others)
    }),
  )
})
