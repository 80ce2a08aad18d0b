// What a partition can and cannot do, to a cluster and to a machine that wants to join it.

import { check, simulate } from 'etcdsim/testing'
import * as fc from 'fast-check'
import { assert, describe, expect, test } from 'vitest'
import { clusters, forAll, NO_TIMEOUT, PROTOCOLS, search, withExits } from './clusters.ts'

describe('a minority never commits', NO_TIMEOUT, () => {
  describe.each(PROTOCOLS)('on %s', (protocol) => {
    test.each([4, 5])('with the leader among 2 of %i members', async (size) => {
      const scenarios = clusters(protocol, { min: size, max: size })
      // No generated fault may depose the leader before the partition.
      const faults = { after: '10ms' } as const

      await check(scenarios, { ...search(), faults }, async (world) => {
        const { machines, leader } = world
        assert(leader !== null)
        const ordered = [leader, ...machines.filter((machine) => machine !== leader)]
        const sides = [ordered.slice(0, 2), ordered.slice(2)]
        const withoutQuorum = sides.filter(({ length }) => length <= size / 2).flat()
        const expectFailure = async (to: string) => {
          const put = { key: '/a', to, timeout: '3s' }
          const { ok } = await world.apply({ put, 'allow-failure': true })
          expect(ok).toBe(false)
        }

        await world.apply({ partition: sides })

        // The writes arrive before and after the members have noticed the partition.
        await Promise.all(withoutQuorum.map(expectFailure))
        await world.advance('1s')
        await Promise.all(withoutQuorum.map(expectFailure))
      })
    })

    test('while the majority does, and overwrites what the old leader has accepted', async () => {
      await forAll(clusters(protocol, { min: 3, max: 5 }), async (world) => {
        const to = world.machines.find((machine) => machine !== world.leader) ?? ''
        await world.apply({ isolate: 'leader', as: 'old' })
        await world.apply({
          put: { key: '/lost', to: 'old', timeout: '1s' },
          'allow-failure': true,
        })
        await world.eventually(() => world.apply({ put: { key: '/kept', value: '1', to } }))

        await world.apply({ heal: true })

        await world.eventually({ store: { '/kept': '1', '/lost': null }, on: world.machines })
      })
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
          simulate(withExits(scenario), { seed }, async (world) => {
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

    await fc.assert(property, { seed: search().seed, numRuns: search().runs })
  })
})
