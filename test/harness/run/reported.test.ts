import { expect, test } from 'vitest'
import { runScenario, scenario } from '../../../src/index.ts'

// Troubles that people reported in public from 2014 to 2016, and what their etcd did.

type Story = Parameters<typeof scenario>[0]
type Steps = NonNullable<Story['steps']>

const OLD = 'https://discovery.etcd.io/506f6c1bc729377252232a0121247119'
const SIZED = 'https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3'

/** How a run ends; "passed" when all expectations hold and no invariant is broken. */
const verdictOf = (story: Omit<Story, 'title' | 'seed'>): string =>
  runScenario(scenario({ title: 'Reported', seed: '1', ...story })).verdict.kind

const bare = [1, 2, 3].map((number) => ({
  name: `m${number}`,
  'private-ipv4': `10.10.10.${number}`,
  bare: true,
}))

/** Machines five seconds apart, with these lines below `etcd`. */
const booted = (count: number, lines: string): Story['machines'] =>
  bare.slice(0, count).map(({ bare: _, ...machine }, position) => ({
    ...machine,
    boots: `${position * 5}s`,
    'user-data': `#cloud-config
coreos:
  etcd:
    discovery: ${OLD}
${lines}
  units: [{ name: etcd.service, command: start }]
`,
  }))

const ADDRESSES = '    addr: $private_ipv4:4001\n    peer-addr: $private_ipv4:7001'

test('without --initial-advertise-peer-urls all machines are one member to the service', () => {
  const steps: Steps = bare.map(({ name, 'private-ipv4': ip }, position) => ({
    at: `${position + 1}s`,
    do: {
      start: {
        machine: name,
        args: [`--name=${name}`, `--listen-peer-urls=http://${ip}:2380`, `--discovery=${SIZED}`],
      },
    },
  }))
  const discovery = { url: SIZED, size: 3 }
  const journal = 'member "m2" has previously registered with discovery service token'
  const wanted = [
    { at: '20s', exit: 1, on: 'm2' },
    { at: '20s', journal, on: 'm2' },
    // Stories of former times give the edition with the name.
    { at: '20s', exit: 1, program: 'etcd-3.4', on: 'm3' },
  ]

  expect(
    verdictOf({ edition: '3.4', discovery, machines: bare, steps, expect: wanted, ends: '20s' }),
  ).toBe('passed')
})

test.each([
  ['one name for all', `    name: node\n${ADDRESSES}`, 'no reachable peers are registered'],
  ['no addresses', '    verbose: true', 'fail joining the cluster via given peers'],
])('%s: the second machine never gets in', (_, lines, journal) => {
  const wanted = [
    { at: '30s', journal, on: 'm2' },
    { at: '30s', exit: 1, on: 'm2' },
  ]

  expect(
    verdictOf({
      edition: '0.4',
      discovery: { url: OLD },
      machines: booted(2, lines),
      expect: wanted,
      ends: '30s',
    }),
  ).toBe('passed')
})

test('of two members one loses its disk: it is not let in again, and writes hang', () => {
  const steps: Steps = [
    { at: '15s', do: { crash: { machine: 'm2', disk: 'wiped' } } },
    { at: '20s', do: { boot: 'm2' } },
    { at: '60s', do: { put: { key: '/a', value: '1', via: 'm1', timeout: '5s' } }, as: 'write' },
  ]
  const wanted = [
    { at: '70s', response: 'write', failure: 'total-timeout' },
    { at: '70s', exit: 1, on: 'm2' },
  ]

  expect(
    verdictOf({
      edition: '0.4',
      discovery: { url: OLD },
      machines: booted(2, ADDRESSES),
      steps,
      expect: wanted,
      ends: '70s',
    }),
  ).toBe('passed')
})

test('a member that is taken off the list comes back by itself, and no invariant cries', () => {
  const start: Steps = bare.map(({ name, 'private-ipv4': ip }, position) => {
    const peers = position === 0 ? {} : { ETCD_PEERS: '10.10.10.1:7001' }
    const env = { ETCD_NAME: name, ETCD_ADDR: `${ip}:4001`, ETCD_PEER_ADDR: `${ip}:7001`, ...peers }
    return { at: `${position + 1}s`, do: { start: { machine: name, env } } }
  })
  const url = 'http://10.10.10.1:7001/v2/admin/machines/m3'
  const removal = { at: '10s', do: { curl: { url, method: 'DELETE', via: 'm1' } } } as const

  expect(
    verdictOf({
      edition: '0.4',
      machines: bare,
      steps: [...start, removal],
      expect: [
        { at: '14s', members: ['m1', 'm2'], on: 'm1' },
        { at: '19s', members: ['m1', 'm2', 'm3'], on: 'm1' },
      ],
      ends: '20s',
    }),
  ).toBe('passed')
})
