import { describe, expect, test } from 'vitest'
import { V3_VERSIONS } from '../../src/base/version.ts'
import { simulate } from '../../src/frontends/testing/testing.ts'
import { Simulation, scenario } from '../../src/index.ts'

describe.each(['0.4', ...V3_VERSIONS])('etcd %s', (version) => {
  test.each(['leader', 'follower'])(
    'skips a day with a paused %s, which then catches up',
    (role) => {
      const run = Simulation.start(
        scenario({
          'etcd-version': version,
          cluster: 3,
          steps: [
            { at: '20s', pause: role, duration: '1d', as: 'frozen' },
            { at: '12h', put: { key: '/a', value: 'new', to: 'leader' } },
            { at: '1d30s', get: { key: '/a', to: 'frozen' }, as: 'read' },
          ],
          duration: '1d1m',
        }),
      )

      // Without skipping, a day takes several million events.
      const end = run.runUntil('1d1m', { maxEvents: 1_000_000 })

      expect(end.kind).toBe('time-reached')
      expect(run.result('read').value).toBe('new')
    },
  )
})

test.each(['m3', { machine: 'm3', program: 'app' }] as const)(
  'a busy watch receives every event after a long pause of %j',
  (pause) =>
    simulate(3, { seed: 1 }, async (world) => {
      // More events than fit into the receive buffer.
      const written = Array.from({ length: 4500 }, (_, index) => String(index))
      const seen: unknown[] = []
      world.start('m3', async () => {
        for await (const { value } of await world.v3('m1').watch('/a')) seen.push(value)
      })
      await world.advance('1s')
      await world.apply({ pause, duration: '1h' })
      await world.advance('10s')

      for (const value of written) await world.apply({ put: { key: '/a', value, to: 'm1' } })
      expect(seen).toEqual([])
      await world.advance('1h')

      expect(seen).toEqual(written)
    }),
)
