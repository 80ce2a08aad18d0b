// How machines that share a token become one cluster, and what they need afterwards.

import { always, check, eventually, passes, simulate, sometimes } from 'etcdsim/testing'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import {
  clusters,
  forAll,
  fromPowerOn,
  NO_TIMEOUT,
  PROTOCOLS,
  type Protocol,
  SERVICES,
  type Service,
  SIZED_SERVICES,
  search,
  VERSIONS,
  withExits,
} from './clusters.ts'

const oneCluster = always('there is at most one cluster', ({ members }) => {
  const clusterIds = members.flatMap(({ clusterId }) => clusterId ?? [])
  return new Set(clusterIds).size <= 1
})

/**
 * Generates five machines, for a token of size 3 if it has a size. The `early` ones boot first. The others
 * boot at the same instant, so far from the service that each has asked before any gets a response.
 */
function races(protocol: Protocol, service: Service, early: number) {
  const machines = ['m1', 'm2', 'm3', 'm4', 'm5']
  const bootAt = machines.map((_, index) => (index < early ? '2s' : '6s'))
  const links = machines.map((from) => ({ from, to: 'discovery', latency: '100ms..105ms' }))
  const network = { 'boot-time': '1s..1s', 'start-time': '10ms..10ms', links }
  const discovery = protocol === '0.4' ? {} : { size: 3 }
  return clusters(protocol, { min: 5, max: 5, service, discovery })
    .map((one) => ({ ...one, network, cluster: { ...one.cluster, 'boot-at': bootAt } }))
    .map(withExits)
    .map(fromPowerOn)
}

describe('a token has one first leader, whatever the boot order', NO_TIMEOUT, () => {
  const releases = PROTOCOLS.flatMap((one) =>
    VERSIONS[one].map((version) => [one, version] as const),
  )

  test.each(releases)('on %s with etcd %s', async (protocol, version) => {
    await check(clusters(protocol, { min: 2, max: 5, versions: [version] }), {
      ...search(2),
      from: 'power-on',
      // The faults start while the machines boot.
      faults: { within: '8s' },
      properties: [
        oneCluster,
        always('a term has at most one leader', ({ leaders }) => {
          return new Set(leaders.map(({ term }) => term)).size === leaders.length
        }),
        eventually('there is a leader', ({ leaders }) => leaders.length > 0),
      ],
    })
  })

  test('also if all machines of 0.4 try to create _state at once', async () => {
    await forAll(races('0.4', 'public-2014', 0), async (world) => {
      const order: string[] = []
      world.on({ kind: 'http.requested', purpose: 'v04-create-state' }, () => order.push('asked'))
      world.on('discovery.state-created', () => order.push('created'))

      await world.eventually({ healthy: true })

      expect(order).toEqual([...world.machines.map(() => 'asked'), 'created'])
    })
  })
})

describe('the first registrations become the members', NO_TIMEOUT, () => {
  test.each(SIZED_SERVICES)('on %s with %s', async (protocol, service) => {
    const scenarios = fc.nat(2).chain((early) => races(protocol, service, early))
    const race = sometimes(
      'too many machines register',
      ({ registry }) => registry?.entries.length === 5,
    )
    const options = {
      ...search(),
      faults: { within: '8s' },
      properties: [race, oneCluster],
    } as const

    await check(scenarios, options, async (world) => {
      const bootstrapped: (string | null)[] = []
      world.on('cluster.bootstrapped', ({ machine }) => bootstrapped.push(machine))
      // The member list may lack one of them, while a generated fault replaces that member.
      const everListed = new Set<string>()
      world.on('member.added', ({ peerMachine }) => everListed.add(peerMachine))

      // All machines have booted after 7 s. A generated fault may keep the service down for longer.
      await world.advance('10s')
      await world.eventually({ leader: 'any' })
      await world.eventually(
        ({ registry }) => registry !== undefined && registry.entries.length >= 3,
      )

      world.assert(
        passes(({ registry }) => {
          const first = registry?.entries.slice(0, 3).map(({ name }) => name)
          expect(everListed).toEqual(new Set(first))
          expect(first).toEqual(expect.arrayContaining(bootstrapped))
        }),
      )
    })
  })

  // The other services reject a second registration.
  test.each([
    ['v2', 'public-2019'],
    ['v3', 'registry'],
  ] as const)(
    'also if one registers again after a race, on %s with %s',
    async (protocol, service) => {
      await forAll(races(protocol, service, 1), async (world) => {
        await world.eventually({ event: { kind: 'discovery.waiting', machine: 'm1' } })
        await world.apply({ crash: 'm1' })
        await world.eventually({ registry: world.machines })

        await world.apply({ boot: 'm1' })

        await world.eventually(() => world.apply({ put: { key: '/a', to: 'm1' } }))
      })
    },
  )

  test('but not on v2, if two have the same name', async () => {
    const scenarios = clusters('v2', { min: 1, max: 1, discovery: { size: 2 } })

    await forAll(scenarios.map(fromPowerOn).map(withExits), async (world) => {
      await world.apply({ boot: { machine: 'm2', flags: ['--name=m1'] } })

      await world.eventually({ event: { kind: 'discovery.failed', reason: 'duplicate-name' } })
    })
  })
})

describe('a machine beyond the size of the token becomes a proxy', NO_TIMEOUT, () => {
  test.each(['3.4', '3.5'])('on etcd %s, if its first start succeeds', async (version) => {
    const options = { min: 3, max: 3, versions: [version], flags: ['--enable-v2'] }

    await forAll(clusters('v2', options), async (world) => {
      const [proxy = ''] = world.spares
      const write = () => world.apply({ put: { key: '/a', api: 'v2', to: proxy } })

      await world.apply({ boot: proxy })
      await world.eventually({ event: { kind: 'proxy.started', machine: proxy } })
      await world.eventually(write)
      world.assert({ registry: world.machines, members: world.machines })

      for (const machine of world.machines) {
        await world.apply({ crash: machine })
        await world.eventually(write)
        await world.apply({ boot: machine })
      }
    })
  })

  test('but exits if its first start has failed', async () => {
    const cluster = { size: 1, spares: 1, bootstrap: 'discovery-v2' } as const
    const scenario = { 'etcd-version': '3.5', cluster, 'allow-etcd-failure': true }

    await simulate(scenario, {}, async (world) => {
      await world.apply([{ discovery: 'hanging', duration: '10s' }, { boot: 'm2' }])

      await world.eventually({ journal: 'cluster is full', on: 'm2' })
      await world.advance('30s')
      world.assert({ event: { kind: 'proxy.started' }, count: 0 })
    })
  })
})

/** Generates an outage and a partition of the service's hosts around a registration. Both keep its data. */
function outagesOfService(hosts: readonly string[]) {
  const host = fc.constantFrom(...hosts)
  const duration = fc.constantFrom('100ms', '2s', '10s')
  const disk = fc.constantFrom('kept', 'unsynced-lost', 'torn')
  const partition = host.chain((one) => {
    const others = [...hosts, 'm1', 'm2'].filter((other) => other !== one)
    return fc.subarray(others, { minLength: others.length - 1 }).map((cutOff) => [[one], cutOff])
  })
  const outage = fc.oneof(
    fc.record({ crash: fc.record({ machine: host, disk }), duration }),
    fc.record({ stop: host, duration }),
    fc.record({ pause: host, duration }),
    fc.record({ kill: host }),
  )
  // A request to the service takes a few milliseconds, and one follows each of these events.
  const moment = fc.record({
    when: fc.record({ kind: fc.constantFrom('etcd.started', 'discovery.registered') }),
    after: fc.nat(10).map((ms) => `${ms}ms`),
  })
  const steps = [outage, fc.record({ partition, duration })].map((fault) =>
    fc.tuple(moment, fault).map(([when, what]) => ({ ...when, ...what })),
  )
  return fc.tuple(...steps)
}

describe('a consistent service gives one cluster, however it fails', NO_TIMEOUT, () => {
  describe.each(SERVICES)('on %s with %s', (protocol, service) => {
    test.each([
      ['one host', ['discovery']],
      ['three hosts', ['discovery', 'discovery-2', 'discovery-3']],
    ])('on %s', async (_, hosts) => {
      const discovery = { members: hosts.length }
      const scenarios = clusters(protocol, { min: 2, max: 3, service, discovery })
      const options = { faults: outagesOfService(hosts), properties: [oneCluster] }

      await check(scenarios, { ...search(), ...options, from: 'power-on' }, async (world) => {
        await world.advance('15s')
      })
    })
  })

  test('but on v3, a member waits for as long as the host of its watch is cut off', async () => {
    const scenarios = clusters('v3', { min: 1, max: 1, discovery: { size: 2, members: 3 } })

    await forAll(scenarios.map(fromPowerOn), async (world) => {
      // m1 can reach only one host, so that is where it watches.
      await world.apply({ partition: [['m1'], ['discovery', 'discovery-2']] })
      await world.eventually({ event: { kind: 'discovery.waiting', machine: 'm1' } })
      await world.advance('1s')
      await world.apply({ heal: true })
      await world.apply({ partition: [['discovery', 'discovery-2'], ['discovery-3']] })
      await world.apply({ boot: 'm2' })

      await world.eventually({ registry: ['m1', 'm2'] })
      await world.advance('30s')
      await world.assert({ diagnosis: 'incomplete-cluster', on: 'm1' })

      await world.apply({ heal: true })
      await world.eventually({ healthy: true }, { within: '3m' })
    })
  })

  test('but a service that loses its data gives two', async () => {
    const cluster = { size: 1, spares: 1, bootstrap: 'discovery' } as const

    await simulate({ 'etcd-version': '0.4', cluster }, { allowViolations: true }, async (world) => {
      await world.apply({ crash: { machine: 'discovery', disk: 'wiped' }, duration: '1s' })
      await world.advance('5s')
      await world.apply({ boot: 'm2' })

      await world.eventually({ leaders: ['m1', 'm2'] })
    })
  })
})

describe('a cluster restarts without the discovery service', NO_TIMEOUT, () => {
  test.each(PROTOCOLS)('on %s, if requests to the service fail', async (protocol) => {
    const inputs = fc.constantFrom('refusing', 'silent', 'unknown-host')

    await check(
      clusters(protocol, { min: 2, max: 5 }),
      { ...search(), inputs },
      async (world, state) => {
        await world.apply([{ discovery: state }, { crash: world.machines, duration: '1s' }])

        await world.eventually({ healthy: true })
        await world.eventually(() => world.apply({ put: { key: '/written-after-the-restart' } }))
      },
    )
  })

  test.each(PROTOCOLS)('also if the service has lost the token, on %s', async (protocol) => {
    await forAll(clusters(protocol, { min: 1, max: 3 }), async (world) => {
      await world.apply({ put: { key: '/a', value: '1' } })
      await world.apply({ crash: { machine: 'discovery', disk: 'wiped' }, duration: '1s' })

      await world.apply({ crash: world.machines, duration: '5s' })

      await world.eventually({ healthy: true })
      await world.eventually({ store: { '/a': '1' }, on: world.machines })
    })
  })

  test('but not on 0.4, if the service accepts requests and never responds', async () => {
    const cluster = { size: 1, bootstrap: 'discovery' } as const

    await simulate({ 'etcd-version': '0.4', cluster }, {}, async (world) => {
      await world.apply([{ discovery: 'hanging' }, { crash: 'm1', duration: '1s' }])
      await world.advance('10m')

      expect(world.leader).toBeNull()
    })
  })
})
