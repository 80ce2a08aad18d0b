import { describe, expect, test } from 'vitest'
import { simulate } from '../../../src/frontends/testing/testing.ts'
import { addHosts } from '../../../src/harness/scenario/build.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { createRunPlayback } from '../../../src/harness/view/playback.ts'
import { runScenario } from '../../../src/index.ts'
import { relocateToLoopback } from '../../../src/interop/serve/loopback-addresses.ts'
import { listHosts } from '../../../src/interop/serve/router.ts'
import { roundTrip, withoutSourceInfo } from './round-trip.ts'

const parse = (text: string) => parseScenario(text, { file: 'hosts.yaml', read: () => undefined })

const withRequests = (version: string, cluster = 'cluster: 1') => `
etcd-version: "${version}"
${cluster}
hosts: [alice, bob]
steps:
  - { at: 0s, isolate: bob, duration: 1s, allow-failure: true }
  - { at: 5s, put: { key: /a, value: one, from: alice } }
  - { at: 6s, get: { key: /a, from: bob }, as: read }
expect:
  - { at: 7s, response: read, value: one }
  - { at: 7s, healthy: true }
duration: 7s`

describe('hosts', () => {
  test.each(['0.4', '3.6'])('send requests to the cluster without "to" on etcd %s', (version) => {
    expect(runScenario(parse(withRequests(version))).failures).toEqual([])
  })

  test('reach the private addresses of a region', () => {
    const cluster = 'cluster: 1\nmachines: [{ name: m1, region: west }]'

    expect(runScenario(parse(withRequests('3.6', cluster))).failures).toEqual([])
  })

  test('take the addresses that no machine has', () => {
    const { machines } = parse(`
machines: [{ name: m1, private-ipv4: 10.10.20.2, bare: true }]
hosts: [alice, bob]
duration: 1s`)

    expect(machines.map(({ privateIpv4 }) => privateIpv4)).toEqual([
      '10.10.20.2',
      '10.10.20.1',
      '10.10.20.3',
    ])
  })

  test.each(['0.4', '3.6'])('are kept by a saved scenario of etcd %s', (version) => {
    const scenario = parse(withRequests(version))

    expect(withoutSourceInfo(roundTrip(scenario))).toEqual(withoutSourceInfo(scenario))
  })

  test('get no port when served, and keep their addresses in a recording', () => {
    const scenario = relocateToLoopback(parse(withRequests('3.6')))

    expect(listHosts(scenario)).toEqual(['m1'])
    expect(roundTrip(scenario).machines).toEqual(scenario.machines)
  })

  test('are drawn as clients from the start', () => {
    const changes = { changedAt: null, pauses: [], frameStarts: [] }
    const { frames } = createRunPlayback(runScenario(parse(withRequests('3.6'))), changes)

    expect(new Set(frames.map(({ actors }) => actors.alice?.phase))).toEqual(new Set(['client']))
  })

  test.each(['m1', 'alice', 'operator', 'leader', 'discovery', 'localhost'])(
    'cannot be named %s',
    (name) => {
      expect(() => parse(`cluster: 1\nhosts: [alice, ${name}]\nduration: 1s`)).toThrow(
        `hosts.yaml:2:16: Cannot add a host named "${name}", because that name is taken.`,
      )
    },
  )

  test.each(['join', 'promote', 'remove-member', 'replace-member'])(
    'cannot be named by %s',
    (step) => {
      const text = `cluster: 1\nhosts: [alice]\nsteps:\n  - { at: 5s, ${step}: alice }\nduration: 9s`

      expect(() => parse(text)).toThrow(
        /hosts.yaml:4:\d+: "alice" is a host of clients.* declare a spare/,
      )
    },
  )

  test('need a valid name and a free address', () => {
    const scenario = parse('cluster: 1\nduration: 1s')
    const names = Array.from({ length: 255 }, (_, index) => `app${index + 1}`)

    expect(() => addHosts(scenario, ['a b'])).toThrow('Invalid machine name "a b"')
    expect(() => addHosts(scenario, names)).toThrow('no free address for the host "app255"')
  })

  test('leave their name to a step that grants a lease', () => {
    const scenario = parse(`
cluster: 1
hosts: [alice]
steps:
  - { at: 5s, etcdctl: { run: lease grant 60, from: alice }, as: alice }
  - { at: 6s, etcdctl: lease revoke $alice }
duration: 7s`)

    expect(runScenario(scenario).failures).toEqual([])
  })

  test('have no member ID', () => {
    const steps = 'steps: [{ at: 1s, etcdctl: member remove $alice }]'

    expect(() => parse(`cluster: 1\nhosts: [alice]\n${steps}\nduration: 1s`)).toThrow('"$alice"')
  })

  test.each([
    ['written', { cluster: 1, hosts: ['alice'] }],
    ['loaded', parse('cluster: 1\nhosts: [alice]\nduration: 1m')],
  ])('of a %s scenario and of the option run applications together', async (_, cluster) => {
    const ran: string[] = []

    await simulate(cluster, { seed: 1, hosts: ['bob'] }, async (world) => {
      expect(world.machines).toEqual(['m1'])
      await world.runApp(async (host) => void ran.push(host), { on: ['alice', 'bob'] })
    })

    expect(ran.sort()).toEqual(['alice', 'bob'])
  })
})
