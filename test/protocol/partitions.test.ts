// What a partition can and cannot do, to a cluster and to a machine that wants to join it.

import { check, simulate } from 'etcdsim/testing'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { clusters, NO_TIMEOUT, PROTOCOLS, SEARCH } from './clusters.ts'

describe('a minority never commits', NO_TIMEOUT, () => {
  test.each(PROTOCOLS)('on %s', async (protocol) => {
    // The writes arrive before or after a leader has noticed the partition.
    const inputs = fc.nat(3000)
    const scenarios = clusters(protocol, { min: 2, max: 5 })

    await check(scenarios, { ...SEARCH, inputs }, async (world, waitMs) => {
      const half = Math.floor(world.machines.length / 2)
      const [minority, others] = [world.machines.slice(0, half), world.machines.slice(half)]
      await world.apply({ partition: [minority, others] })
      await world.advance(`${waitMs}ms`)

      for (const to of minority) {
        const { ok } = await world.apply({ put: { key: '/a', to }, 'allow-failure': true })
        expect(ok).toBe(false)
      }
    })
  })

  test('but on 0.4 it does, if it restarts from a snapshot that has fewer members', async () => {
    const cluster = { size: 3, spares: 2, flags: ['-snapshot-count=40'] }
    const options = { allowViolations: ['committed-entries-durable', 'state-machine-safety'] }

    await simulate({ 'etcd-version': '0.4', cluster }, options, async (world) => {
      await world.advance('22s')
      world.assert({ event: { kind: 'raft.snapshot-taken' }, count: 3 })
      await world.apply({ boot: ['m4', 'm5'] })
      await world.eventually({ members: ['m1', 'm2', 'm3', 'm4', 'm5'], on: ['m2', 'm3'] })
      await world.apply({
        partition: [
          ['m1', 'm4', 'm5'],
          ['m2', 'm3'],
        ],
      })
      await world.apply({ reboot: ['m2', 'm3'] })

      // Both sides commit, each its own entry at the same index.
      await world.eventually({ violated: 'committed-entries-durable' })
    })
  })
})

// This property compares two worlds, so it uses `fc.assert` with `simulate` instead of `check`.
describe('a new machine cannot tell a partition from a dead cluster', NO_TIMEOUT, () => {
  test.each(PROTOCOLS)('on %s', async (protocol) => {
    const property = fc.asyncProperty(
      clusters(protocol, { min: 1, max: 5 }),
      fc.nat(),
      async (scenario, seed) => {
        const readJournal = (isDead: boolean) =>
          simulate({ ...scenario, 'allow-etcd-failure': true }, { seed }, async (world) => {
            const { machines, spares } = world
            const lines: string[] = []
            world.on({ kind: 'journal.line', machine: spares }, ({ t, text }) =>
              lines.push(`${t} ${text}`),
            )
            await world.apply(isDead ? { crash: machines } : { partition: [machines, spares] })
            await world.apply({ boot: spares })
            await world.advance('40s')
            return lines
          })

        const ofDeadCluster = await readJournal(true)

        expect(ofDeadCluster).not.toEqual([])
        expect(await readJournal(false)).toEqual(ofDeadCluster)
      },
    )

    await fc.assert(property, { seed: SEARCH.seed, numRuns: SEARCH.runs })
  })
})
