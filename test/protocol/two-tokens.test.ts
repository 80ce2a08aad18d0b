// What keeps the clusters of one discovery service apart.

import { describe, test } from 'vitest'
import {
  clusters,
  forAll,
  fromPowerOn,
  NO_TIMEOUT,
  type Protocol,
  SERVICES,
  type Service,
  SIZED_SERVICES,
  withExits,
} from './clusters.ts'

const SECOND = '2'.repeat(32)
const discovery = { tokens: [SECOND] }

function flagsOfSecondToken(protocol: Protocol, service: Service) {
  if (protocol === 'v3') return [`--discovery-token=${SECOND}`]
  const base =
    service === 'registry'
      ? 'http://10.10.10.200:2379/v2/keys/_etcd/registry'
      : 'https://discovery.etcd.io'
  return [`--discovery=${base}/${SECOND}`]
}

describe('two tokens give two clusters', NO_TIMEOUT, () => {
  test.each(SERVICES)('that bootstrap side by side, on %s with %s', async (protocol, service) => {
    const scenarios = clusters(protocol, { min: 2, max: 2, spares: 2, service, discovery })

    await forAll(scenarios.map(fromPowerOn).map(withExits), async (world) => {
      const { machines, spares } = world
      const flags = flagsOfSecondToken(protocol, service)

      // One machine of the second token waits while those of the first register.
      await world.apply({ boot: { machine: 'm3', flags } })
      await world.eventually({ members: machines, on: machines })
      await world.apply({ boot: { machine: 'm4', flags } })

      await world.eventually({ members: spares, on: spares })
      await world.eventually(({ leaders }) => leaders.length === 2)
      world.assert({ registry: machines, members: machines, on: machines })
    })
  })

  // etcd 0.4 has no cluster ID.
  test.each(SIZED_SERVICES)(
    'that refuse the members of each other, on %s with %s',
    async (protocol, service) => {
      const scenarios = clusters(protocol, { min: 3, max: 3, service, discovery })

      await forAll(scenarios.map(withExits), async (world) => {
        const machine = world.machines
        await world.apply({ put: { key: '/old', value: '1', to: 'm3' } })
        await world.apply([{ crash: machine }, { 'backup-disk': 'm3' }, { wipe: machine }])
        // The names and the addresses stay, so only the token tells the clusters apart.
        await world.apply({ boot: { machine, flags: flagsOfSecondToken(protocol, service) } })
        await world.eventually({ healthy: true })

        await world.apply([{ crash: 'm3', duration: '1s' }, { 'restore-disk': 'm3' }])

        await world.eventually({ journal: 'cluster ID mismatch', on: 'm3' })
        await world.eventually(() => world.apply({ put: { key: '/new', value: '1', to: 'm1' } }))
        await world.advance('3s')
        world.assert({ store: { '/old': null, '/new': '1' }, on: ['m1', 'm2'] })
        world.assert({ store: { '/new': null }, on: 'm3' })
      })
    },
  )
})
