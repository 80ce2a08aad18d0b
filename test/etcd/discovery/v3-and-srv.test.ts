import { describe, expect, test } from 'vitest'
import {
  runScenario,
  type ScenarioInput,
  Simulation,
  scenario,
  seconds,
} from '../../../src/index.ts'
import { roundTrip } from '../../harness/scenario/round-trip.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'
import { addressOf, journalOf } from '../server/bare-cluster.ts'

const ALL = ['m1', 'm2', 'm3']

function start(at: string, machine: string, ...flags: readonly string[]) {
  const ip = addressOf(machine)
  const args = [
    `--name=${machine}`,
    `--listen-peer-urls=http://${ip}:2380`,
    `--initial-advertise-peer-urls=http://${ip}:2380`,
    ...flags,
  ]
  return { at, start: { machine, flags: args } }
}

const world = (parts: Partial<ScenarioInput>) =>
  scenario({
    'etcd-version': '3.6',
    machines: ALL.map((name) => ({
      name,
      'private-ipv4': addressOf(name),
      names: [`${name}.example.com`],
      bare: true,
    })),
    duration: '10s',
    ...parts,
  })

const formed = (at: string) => ALL.map((on) => ({ at, members: ALL, on }))

describe('v3 discovery', () => {
  const discover = (at: string, machine: string, token = 'blue', endpoints = '10.10.10.200:2379') =>
    start(at, machine, `--discovery-token=${token}`, `--discovery-endpoints=${endpoints}`)
  const discovery = { token: 'blue', size: 3 }

  test.each(sampleCases([1, 3]))(
    'has the token from the start, on a service of %i members',
    (members) => {
      const steps = ALL.map((name) => discover('0s', name))
      const run = runScenario(
        world({ discovery: { ...discovery, members }, steps, expect: formed('10s') }),
      )
      expect(run.verdict).toEqual({ kind: 'passed' })
      expect(run.registry).toMatchObject({ size: '3', entries: { length: 3 } })
    },
  )

  test('fails on a token that does not exist yet, and succeeds once its size is put', () => {
    const steps = [
      discover('1s', 'm1', 'green'),
      {
        at: '2s',
        etcdctl: {
          run: 'put /_etcd/registry/green/_config/size 3 --endpoints=10.10.10.200:2379',
          from: 'operator',
          to: 'm1',
        },
      },
      ...ALL.map((name) => discover('3s', name, 'green')),
    ]
    const exit = { by: '2s', on: 'm1', 'exit-code': 1 }
    const run = runScenario(world({ discovery, steps, expect: [exit, ...formed('10s')] }))
    expect(run.verdict).toEqual({ kind: 'passed' })
    expect(journalOf(run, 'm1')).toContain('discovery: size key not found')
  })

  longTest('moves its watch to another endpoint when the first one goes silent', () => {
    const endpoints = '10.10.10.201:2379,10.10.10.202:2379'
    const steps = [
      discover('3s', 'm1', 'blue', endpoints),
      { at: '5s', partition: [['m1'], ['discovery-2']] },
      discover('6s', 'm2'),
      discover('6s', 'm3'),
    ]
    const run = runScenario(
      world({
        discovery: { ...discovery, members: 3 },
        steps,
        expect: formed('25s'),
        duration: '25s',
      }),
    )
    expect(run.verdict).toEqual({ kind: 'passed' })
  })

  test('continues identically in a fork taken while members wait', () => {
    const steps = [discover('0s', 'm1'), discover('0s', 'm2'), discover('5s', 'm3')]
    const original = Simulation.start(world({ discovery, steps }))
    original.runUntil(seconds(2))
    const fork = original.fork()
    original.runUntil(seconds(9))
    fork.runUntil(seconds(9))
    expect(fork.fingerprint).toBe(original.fingerprint)
  })

  longTest('violates a token invariant if discovery admits too many members', () => {
    const steps = ALL.map((name, index) => discover(`${index * 2}s`, name))
    const small = world({ discovery: { ...discovery, size: 2 }, steps })
    const { violations } = runScenario(small, { bugs: ['discovery-over-admission'] })
    expect(violations.map(({ invariant }) => invariant)).toContain('discovery-size-respected')
  })
})

describe('SRV discovery', () => {
  const targets = ALL.map((name) => `${name}.example.com.:2380`)
  const network = { srv: { '_etcd-server._tcp.example.com': targets } }
  const steps = ALL.map((name) => start('0s', name, '--discovery-srv=example.com'))

  test('raises no alarm although each member numbers the others differently', () => {
    const run = runScenario(world({ network, steps, expect: formed('10s') }))
    expect(run.verdict).toEqual({ kind: 'passed' })
  })

  test('a member that has no record exits', () => {
    const srv = { '_etcd-server._tcp.example.com': targets.slice(0, 2) }
    const exit = [{ by: '10s', 'exit-code': 1, on: 'm3' }]
    const run = runScenario(world({ network: { srv }, steps, expect: exit }))
    expect(run.verdict).toEqual({ kind: 'passed' })
    expect(journalOf(run, 'm3')).toMatch(/cannot find local etcd member \W+m3\W+ in SRV records/)
  })

  test('ignores the records for http in etcd 3.4', () => {
    const run = runScenario(world({ 'etcd-version': '3.4', network, steps }))
    expect(journalOf(run, 'm1')).toContain('error querying DNS SRV records for _etcd-server-ssl')
    expect(journalOf(run, 'm1')).not.toContain('starting member')
  })
})

describe('the scenario keys', () => {
  test('survive serialization', () => {
    const original = world({
      discovery: { token: 'blue', endpoint: 'https://registry.example.com:443', tokens: ['red'] },
      network: { srv: { '_etcd-server._tcp.example.com': ['m1.example.com:2380', 'b:1'] } },
    })
    const { discovery, network } = roundTrip(original)
    expect({ discovery, network }).toEqual({
      discovery: original.discovery,
      network: original.network,
    })
  })

  test.each<[Partial<ScenarioInput>, string]>([
    [{ discovery: { token: 'a', service: 'registry' } }, 'another discovery protocol'],
    [{ discovery: { token: 'a', endpoint: 'http://a/b' } }, 'expected http://HOST:PORT'],
    [{ network: { srv: { 'example.com': [] } } }, 'Invalid SRV record "example.com"'],
    [{ network: { srv: { '_a._tcp.b': ['m1'] } } }, 'Invalid SRV record "m1"'],
  ])('reject %j', (parts, message) => {
    expect(() => world(parts)).toThrow(message)
  })
})
