import { describe, expect, test } from 'vitest'
import { runScenario, scenario } from '../../../src/index.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'

// Machine addresses, and machines that reboot with a different address, user-data or disk.

type ScenarioInput = Parameters<typeof scenario>[0]
type Steps = NonNullable<ScenarioInput['steps']>
type Expectations = NonNullable<ScenarioInput['expect']>

const DISCOVERY = 'https://discovery.etcd.io/506f6c1bc729377252232a0121247119'

const userData = (address: 'private' | 'public') => `#cloud-config
coreos:
  etcd:
    discovery: ${DISCOVERY}
    addr: $${address}_ipv4:4001
    peer-addr: $${address}_ipv4:7001
  units: [{ name: etcd.service, command: start }]
`

/** Runs a scenario and returns its verdict: "passed" if all expectations hold. */
function verdictOf(
  machines: ScenarioInput['machines'],
  expect: Expectations,
  steps: Steps = [],
): string {
  const discovery = JSON.stringify(machines).includes(DISCOVERY) ? { url: DISCOVERY } : undefined
  const base = { title: 'Places', 'etcd-version': '0.4', seed: '1', discovery }
  return runScenario(scenario({ ...base, machines, expect, steps, duration: '50s' })).verdict.kind
}

const three = [1, 2, 3].map((number) => ({
  name: `m${number}`,
  'private-ipv4': `10.10.10.${number}`,
  'boot-at': `${number * 3}s`,
  'user-data': userData('private'),
}))

test.each(
  sampleCases([
    ['private', 'Advertised URL: parse :4001: missing protocol scheme'],
    ['public', 'm1 is starting a new cluster'],
  ] as const),
)('a droplet without private networking that uses its %s address logs: %s', (address, line) => {
  const droplet = {
    name: 'm1',
    'public-ipv4': '203.0.113.1',
    provider: 'digitalocean',
    'boot-at': '0s',
    'user-data': userData(address).replace('  etcd:', '  etcd:\n    name: m1'),
  } as const

  expect(verdictOf([droplet], [{ by: '9s', journal: line, on: 'm1' }])).toBe('passed')
})

longTest(
  'Vagrant machines form a cluster on their public addresses, but not on the shared private one',
  () => {
    const machines = (address: 'private' | 'public') =>
      [1, 2].map((number) => ({
        name: `m${number}`,
        'private-ipv4': '10.0.2.15',
        'public-ipv4': `172.17.8.10${number}`,
        'boot-at': `${number * 4}s`,
        'user-data': userData(address),
      }))

    expect(verdictOf(machines('private'), [{ by: '30s', 'exit-code': 1, on: 'm2' }])).toBe('passed')
    expect(verdictOf(machines('public'), [{ at: '30s', members: ['m1', 'm2'] }])).toBe('passed')
  },
)

describe('a machine that reboots', () => {
  longTest('with a new address advertises the new peer URL but keeps the old client URL', () => {
    const steps: Steps = [
      { at: '20s', reboot: { machine: 'm2', 'private-ipv4': '10.10.10.9' } },
      {
        at: '40s',
        get: { key: '/_etcd/machines', recursive: true, from: 'm2' },
        as: 'list',
      },
    ]
    const value = 'etcd=http%3A%2F%2F10.10.10.2%3A4001\\u0026raft=http%3A%2F%2F10.10.10.9%3A7001'

    const expectations = [
      { at: '45s', members: ['m1', 'm2', 'm3'], on: 'm2' },
      { at: '45s', response: 'list', body: { contains: value } },
    ]
    expect(verdictOf(three, expectations, steps)).toBe('passed')
  })

  longTest("with another member's address is rejected by etcd 0.4", () => {
    const steps: Steps = [
      { at: '20s', stop: 'm3' },
      { at: '25s', reboot: { machine: 'm2', 'private-ipv4': '10.10.10.3' } },
    ]
    const journal = 'is not allowed to join the cluster with existing URL http://10.10.10.3:7001'

    expect(verdictOf(three, [{ by: '40s', journal, on: 'm2' }], steps)).toBe('passed')
  })

  test('with new user-data keeps it on later boots', () => {
    const other = userData('private').replace('coreos:', 'hostname: other\ncoreos:')
    const steps: Steps = [
      { at: '20s', reboot: { machine: 'm1', 'user-data': other } },
      { at: '30s', reboot: 'm1' },
    ]
    const text = { contains: 'Set hostname to other' }
    const event = { kind: 'journal.line', machine: 'm1', text }

    const [m1] = three
    expect(verdictOf(m1 === undefined ? [] : [m1], [{ at: '49s', event, count: 2 }], steps)).toBe(
      'passed',
    )
  })

  longTest('from an old disk backup catches up on the entries that it missed', () => {
    const steps: Steps = [
      { at: '15s', 'backup-disk': 'm3' },
      { at: '16s', put: { key: '/a', value: '1', from: 'm1' } },
      { at: '20s', stop: 'm3' },
      { at: '22s', 'restore-disk': 'm3' },
      { at: '25s', boot: 'm3' },
    ]
    const expectations: Expectations = [
      { at: '45s', members: ['m1', 'm2', 'm3'], on: 'm3', store: { '/a': '1' } },
      { by: '30s', journal: 'Peer URLs in log:', on: 'm3' },
    ]

    expect(verdictOf(three, expectations, steps)).toBe('passed')
  })

  longTest("with another member's disk restarts from that member's log", () => {
    const steps: Steps = [
      { at: '15s', 'backup-disk': 'm1' },
      { at: '20s', stop: 'm3' },
      { at: '22s', 'restore-disk': { machine: 'm3', of: 'm1' } },
      { at: '25s', boot: 'm3' },
    ]

    expect(verdictOf(three, [{ by: '40s', journal: 'Peer URLs in log:', on: 'm3' }], steps)).toBe(
      'passed',
    )
  })
})

test('members connect to each other by DNS name', () => {
  const machines = [1, 2].map((number) => ({
    name: `m${number}`,
    names: [`n${number}.example.com`],
    'private-ipv4': `10.10.10.${number}`,
    bare: true,
  }))
  const start = (number: number, more: object) => ({
    at: `${number}s`,
    start: {
      machine: `m${number}`,
      env: {
        ETCD_NAME: `n${number}`,
        ETCD_ADDR: `n${number}.example.com:4001`,
        ETCD_PEER_ADDR: `n${number}.example.com:7001`,
        ...more,
      },
    },
  })
  const steps = [start(1, {}), start(2, { ETCD_PEERS: 'n1.example.com:7001' })]

  expect(verdictOf(machines, [{ at: '30s', members: ['m1', 'm2'], on: 'm2' }], steps)).toBe(
    'passed',
  )
})
