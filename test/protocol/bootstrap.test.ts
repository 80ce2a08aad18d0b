// How machines that share a token become one cluster, and what they need afterwards.

import { always, check, eventually, passes, simulate } from 'etcdsim/testing'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { clusters, NO_TIMEOUT, PROTOCOLS, SEARCH } from './clusters.ts'

const oneCluster = always('there is at most one cluster', ({ members }) => {
  const clusterIds = members.flatMap(({ clusterId }) => clusterId ?? [])
  return new Set(clusterIds).size <= 1
})

describe('a token has one first leader, whatever the boot order', NO_TIMEOUT, () => {
  test.each(PROTOCOLS)('on %s', async (protocol) => {
    await check(clusters(protocol, { min: 2, max: 5 }), {
      ...SEARCH,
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
})

describe('the first registrations become the members', NO_TIMEOUT, () => {
  test.each(['v2', 'v3'] as const)('on %s', async (protocol) => {
    // The surplus machines become proxies, or exit.
    const tooMany = clusters(protocol, { min: 4, max: 6 }).map((scenario) => ({
      ...scenario,
      discovery: { size: 3 },
      'allow-etcd-failure': true,
    }))
    const options = { ...SEARCH, from: 'power-on', faults: { within: '8s' } } as const

    await check(tooMany, options, async (world) => {
      const bootstrapped: (string | null)[] = []
      world.on('cluster.bootstrapped', ({ machine }) => bootstrapped.push(machine))
      // The member list may lack one of them, while a generated fault replaces that member.
      const everListed = new Set<string>()
      world.on('member.added', ({ peerMachine }) => everListed.add(peerMachine))

      // All machines have booted after 5 s. A generated fault may keep the service down for longer.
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
})

describe('a machine beyond the size of the token becomes a proxy', NO_TIMEOUT, () => {
  test('on v2 before etcd 3.6, if its first start succeeds', async () => {
    const scenarios = clusters('v2', { min: 1, max: 3 })
    const withProxy = scenarios.filter((scenario) => scenario['etcd-version'] !== '3.6')

    await check(withProxy, { ...SEARCH, faults: false }, async (world) => {
      await world.apply({ boot: world.spares })

      await world.eventually({ event: { kind: 'proxy.started', machine: world.spares } })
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

/** Generates steps that stop a host of the discovery service around a registration, and keep its data. */
function outagesOfService(hosts: readonly string[]) {
  const host = fc.constantFrom(...hosts)
  const duration = fc.constantFrom('100ms', '2s', '10s')
  const disk = fc.constantFrom('kept', 'unsynced-lost', 'torn')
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
  const step = fc.tuple(moment, outage).map(([when, what]) => ({ ...when, ...what }))
  return fc.array(step, { minLength: 1, maxLength: 3 })
}

describe('a consistent service gives one cluster, however it fails', NO_TIMEOUT, () => {
  describe.each(PROTOCOLS)('on %s', (protocol) => {
    test.each([
      ['one host', ['discovery']],
      ['three hosts', ['discovery', 'discovery-2', 'discovery-3']],
    ])('with %s', async (_, hosts) => {
      const discovery = { members: hosts.length }
      const scenarios = clusters(protocol, { min: 2, max: 4 }).map((one) => ({ ...one, discovery }))
      const options = { faults: outagesOfService(hosts), properties: [oneCluster] }

      await check(scenarios, { ...SEARCH, ...options, from: 'power-on' }, async (world) => {
        await world.advance('30s')
      })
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
    const scenarios = clusters(protocol, { min: 1, max: 5 })

    await check(scenarios, { ...SEARCH, inputs }, async (world, state) => {
      await world.apply([{ discovery: state }, { crash: world.machines, duration: '1s' }])

      await world.eventually({ healthy: true })
      await world.eventually(() => world.apply({ put: { key: '/written-after-the-restart' } }))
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
