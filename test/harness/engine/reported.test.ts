import { expect, test } from 'vitest'
import { runScenario, scenario } from '../../../src/index.ts'
import { longTest } from '../../support/long-suite.ts'

// Problems that users reported publicly from 2014 to 2016, with the etcd behaviour that they saw.

type Input = Parameters<typeof scenario>[0]
type Steps = NonNullable<Input['steps']>

const V04_URL = 'https://discovery.etcd.io/506f6c1bc729377252232a0121247119'
const V2_URL = 'https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3'

/** Returns "passed" if all expectations hold and no invariant is violated. */
const verdictOf = (input: Omit<Input, 'title' | 'seed'>): string =>
  runScenario(scenario({ title: 'Reported', seed: '1', ...input })).verdict.kind

const bare = [1, 2, 3].map((number) => ({
  name: `m${number}`,
  'private-ipv4': `10.10.10.${number}`,
  bare: true,
}))

/** Machines that boot five seconds apart, with `lines` in the `etcd` section of their user-data. */
const booted = (count: number, lines: string): Input['machines'] =>
  bare.slice(0, count).map(({ bare: _, ...machine }, position) => ({
    ...machine,
    'boot-at': `${position * 5}s`,
    'user-data': `#cloud-config
coreos:
  etcd:
    discovery: ${V04_URL}
${lines}
  units: [{ name: etcd.service, command: start }]
`,
  }))

const ADDRESSES = '    addr: $private_ipv4:4001\n    peer-addr: $private_ipv4:7001'

test('without --initial-advertise-peer-urls, all machines register under the same member ID', () => {
  const steps: Steps = bare.map(({ name, 'private-ipv4': ip }, position) => ({
    at: `${position + 1}s`,
    start: {
      machine: name,
      flags: [`--name=${name}`, `--listen-peer-urls=http://${ip}:2380`, `--discovery=${V2_URL}`],
    },
  }))
  const discovery = { url: V2_URL, size: 3 }
  const journal = 'member "m2" has previously registered with discovery service token'
  const expectations = [
    { at: '20s', 'exit-code': 1, on: 'm2' },
    { at: '20s', journal, on: 'm2' },
    { at: '20s', 'exit-code': 1, program: 'etcd', on: 'm3' },
  ]

  expect(
    verdictOf({
      'etcd-version': '3.4',
      discovery,
      machines: bare,
      steps,
      expect: expectations,
      duration: '20s',
    }),
  ).toBe('passed')
})

test.each([
  ['one name for all', `    name: node\n${ADDRESSES}`, 'no reachable peers are registered'],
  ['no addresses', '    verbose: true', 'fail joining the cluster via given peers'],
])('%s: the second machine never joins', (_, lines, journal) => {
  const expectations = [
    { at: '30s', journal, on: 'm2' },
    { at: '30s', 'exit-code': 1, on: 'm2' },
  ]

  expect(
    verdictOf({
      'etcd-version': '0.4',
      discovery: { url: V04_URL },
      machines: booted(2, lines),
      expect: expectations,
      duration: '30s',
    }),
  ).toBe('passed')
})

longTest('when one of two members loses its disk, it cannot rejoin and writes time out', () => {
  const steps: Steps = [
    { at: '15s', crash: { machine: 'm2', disk: 'wiped' } },
    { at: '20s', boot: 'm2' },
    { at: '60s', put: { key: '/a', value: '1', from: 'm1', timeout: '5s' }, as: 'write' },
  ]
  const expectations = [
    { at: '70s', response: 'write', failure: 'total-timeout' },
    { at: '70s', 'exit-code': 1, on: 'm2' },
  ]

  expect(
    verdictOf({
      'etcd-version': '0.4',
      discovery: { url: V04_URL },
      machines: booted(2, ADDRESSES),
      steps,
      expect: expectations,
      duration: '70s',
    }),
  ).toBe('passed')
})

test('a removed etcd 0.4 member rejoins automatically without violating an invariant', () => {
  const start: Steps = bare.map(({ name, 'private-ipv4': ip }, position) => {
    const peers = position === 0 ? {} : { ETCD_PEERS: '10.10.10.1:7001' }
    const env = { ETCD_NAME: name, ETCD_ADDR: `${ip}:4001`, ETCD_PEER_ADDR: `${ip}:7001`, ...peers }
    return { at: `${position + 1}s`, start: { machine: name, env } }
  })
  const url = 'http://10.10.10.1:7001/v2/admin/machines/m3'
  const removal = { at: '10s', curl: { url, method: 'DELETE', from: 'm1' } } as const

  expect(
    verdictOf({
      'etcd-version': '0.4',
      machines: bare,
      steps: [...start, removal],
      expect: [
        { at: '14s', members: ['m1', 'm2'], on: 'm1' },
        { at: '19s', members: ['m1', 'm2', 'm3'], on: 'm1' },
      ],
      duration: '20s',
    }),
  ).toBe('passed')
})
