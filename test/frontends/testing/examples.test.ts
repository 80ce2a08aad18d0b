import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { sell, sellUnchecked } from '../../../docs/examples/compare-and-swap/src/inventory.ts'
import { noSaleIsLost } from '../../../docs/examples/compare-and-swap/test/property.ts'
import { watchKey, watchKeyWithoutIndex } from '../../../docs/examples/config-watch/src/watch.ts'
import { watchersConverge } from '../../../docs/examples/config-watch/test/property.ts'
import {
  issueTicket,
  issueTicketUnfenced,
} from '../../../docs/examples/distributed-lock/src/tickets.ts'
import { ticketsAreUnique } from '../../../docs/examples/distributed-lock/test/property.ts'
import {
  campaign,
  campaignWithoutDeadline,
} from '../../../docs/examples/leader-election/src/election.ts'
import { atMostOneLeader } from '../../../docs/examples/leader-election/test/property.ts'
import { faults } from '../../../src/frontends/testing/fast-check.ts'
import { type Fault, simulate, type World } from '../../../src/frontends/testing/testing.ts'
import { seconds } from '../../../src/index.ts'

type Claim = (world: World) => Promise<void>

const alone = (machine: string) => ({ kind: 'partition', groups: [[machine], ['*']] }) as const

const pause = (machine: string, at: number): Fault => ({
  at: seconds(at),
  lasts: seconds(7),
  does: { kind: 'pause', machine },
})

/**
 * The kinds of counterexamples to which `faults(3)` shrinks.
 */
const CASES: readonly (readonly [string, Claim, Claim, readonly Fault[]])[] = [
  [
    'a leader without a clock',
    atMostOneLeader(campaign),
    atMostOneLeader(campaignWithoutDeadline),
    [{ at: seconds(0.1), lasts: seconds(20), does: alone('m2') }],
  ],
  [
    'a lock held too long',
    noSaleIsLost(sell),
    noSaleIsLost(sellUnchecked),
    [pause('m1', 1), pause('m2', 9), pause('m3', 17), pause('m1', 25)],
  ],
  [
    'a watch from a stale index',
    watchersConverge(watchKey),
    watchersConverge(watchKeyWithoutIndex),
    [{ at: 0, lasts: seconds(5), does: alone('m1') }],
  ],
]

describe.each(CASES)('%s', (_, right, wrong, faults) => {
  test('is found out in a few worlds, in which the right program holds', async () => {
    let seed = 0
    const holds = (claim: Claim) =>
      simulate(3, { seed, faults }, claim).then(
        () => true,
        () => false,
      )
    while (await holds(wrong)) {
      seed += 1
      expect(seed).toBeLessThan(30)
    }

    expect(await holds(right)).toBe(true)
  })
})

test('a lock that two hold shrinks to one pause, in which the right program holds', async () => {
  const pauses = faults(3, { kinds: ['pause'] })
  const property = fc.asyncProperty(pauses, fc.constant(1), (faults, seed) =>
    simulate(3, { seed, faults }, ticketsAreUnique(issueTicketUnfenced)),
  )

  const { counterexample } = await fc.check(property, { seed: 3, numRuns: 12 })

  const [found = [], seed = 0] = counterexample ?? []
  expect(found.map(({ does }) => does)).toEqual([{ kind: 'pause', machine: 'm2' }])
  const judged = await simulate(3, { seed, faults: found }, async (world) => {
    await ticketsAreUnique(issueTicket)(world)
    return world.linearizability().kind
  })
  expect(judged).toBe('linearizable')
})
