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

type TestBody = (world: World) => Promise<void>

const isolate = (machine: string) => ({ kind: 'partition', groups: [[machine], ['*']] }) as const

const pause = (machine: string, at: number): Fault => ({
  at: seconds(at),
  duration: seconds(7),
  action: { kind: 'pause', machine },
})

/**
 * For each example: the correct and the buggy implementation, and a fault schedule of the kind that
 * `faults(3)` shrinks to.
 */
const CASES: readonly (readonly [string, TestBody, TestBody, readonly Fault[]])[] = [
  [
    'leader election without a local deadline',
    atMostOneLeader(campaign),
    atMostOneLeader(campaignWithoutDeadline),
    [{ at: seconds(0.1), duration: seconds(20), action: isolate('m2') }],
  ],
  [
    'a write after the lock has expired',
    noSaleIsLost(sell),
    noSaleIsLost(sellUnchecked),
    [pause('m1', 1), pause('m2', 9), pause('m3', 17), pause('m1', 25)],
  ],
  [
    'a watch without waitIndex',
    watchersConverge(watchKey),
    watchersConverge(watchKeyWithoutIndex),
    [{ at: 0, duration: seconds(5), action: isolate('m1') }],
  ],
]

describe.each(CASES)('%s', (_, correct, buggy, faults) => {
  test('the buggy implementation fails within 30 seeds, and the correct one passes that seed', async () => {
    let seed = 0
    const passes = (body: TestBody) =>
      simulate(3, { seed, faults }, body).then(
        () => true,
        () => false,
      )
    while (await passes(buggy)) {
      seed += 1
      expect(seed).toBeLessThan(30)
    }

    expect(await passes(correct)).toBe(true)
  })
})

test("the unfenced lock's counterexample shrinks to one pause, which the fenced version survives", async () => {
  const pauses = faults(3, { kinds: ['pause'] })
  const property = fc.asyncProperty(pauses, fc.constant(1), (faults, seed) =>
    simulate(3, { seed, faults }, ticketsAreUnique(issueTicketUnfenced)),
  )

  const { counterexample } = await fc.check(property, { seed: 3, numRuns: 12 })

  const [shrunk = [], seed = 0] = counterexample ?? []
  expect(shrunk.map(({ action }) => action)).toEqual([{ kind: 'pause', machine: 'm2' }])
  const result = await simulate(3, { seed, faults: shrunk }, async (world) => {
    await ticketsAreUnique(issueTicket)(world)
    return world.linearizability().kind
  })
  expect(result).toBe('linearizable')
})
