import { describe, expect, test } from 'vitest'
import { runScenario, scenario } from '../../../src/index.ts'

// Where machines are found, and what becomes of them when they come back as others than they were.

type Story = Parameters<typeof scenario>[0]
type Steps = NonNullable<Story['steps']>
type Expectations = NonNullable<Story['expect']>

const DISCOVERY = 'https://discovery.etcd.io/506f6c1bc729377252232a0121247119'

const userData = (address: 'private' | 'public') => `#cloud-config
coreos:
  etcd:
    discovery: ${DISCOVERY}
    addr: $${address}_ipv4:4001
    peer-addr: $${address}_ipv4:7001
  units: [{ name: etcd.service, command: start }]
`

/** How a run ends; "passed" when all expectations hold. */
function verdictOf(machines: Story['machines'], expect: Expectations, steps: Steps = []): string {
  const story = { title: 'Places', edition: '0.4', seed: '1', discovery: { url: DISCOVERY } }
  return runScenario(scenario({ ...story, machines, expect, steps, ends: '50s' })).verdict.kind
}

const three = [1, 2, 3].map((number) => ({
  name: `m${number}`,
  'private-ipv4': `10.10.10.${number}`,
  boots: `${number * 3}s`,
  'user-data': userData('private'),
}))

test.each([
  ['private', 'Advertised URL: parse :4001: missing protocol scheme'],
  ['public', 'm1 is starting a new cluster'],
] as const)(
  'a droplet without private networking has no %s address, or one: %s',
  (address, line) => {
    const droplet = {
      name: 'm1',
      'public-ipv4': '203.0.113.1',
      provider: 'digitalocean',
      boots: '0s',
      'user-data': userData(address).replace('  etcd:', '  etcd:\n    name: m1'),
    } as const

    expect(verdictOf([droplet], [{ by: '9s', journal: line, on: 'm1' }])).toBe('passed')
  },
)

test('machines of Vagrant share an address, which leads each of them to itself', () => {
  const machines = (address: 'private' | 'public') =>
    [1, 2].map((number) => ({
      name: `m${number}`,
      'private-ipv4': '10.0.2.15',
      'public-ipv4': `172.17.8.10${number}`,
      boots: `${number * 4}s`,
      'user-data': userData(address),
    }))

  expect(verdictOf(machines('private'), [{ by: '30s', exit: 1, on: 'm2' }])).toBe('passed')
  expect(verdictOf(machines('public'), [{ at: '30s', members: ['m1', 'm2'] }])).toBe('passed')
})

describe('a machine comes back', () => {
  test('with another address: etcd gives out the new one for peers and the old one for clients', () => {
    const steps: Steps = [
      { at: '20s', do: { reboot: { machine: 'm2', 'private-ipv4': '10.10.10.9' } } },
      {
        at: '40s',
        do: { get: { key: '/_etcd/machines', recursive: true, via: 'm2' } },
        as: 'list',
      },
    ]
    const value = 'etcd=http%3A%2F%2F10.10.10.2%3A4001\\u0026raft=http%3A%2F%2F10.10.10.9%3A7001'

    const wanted = [
      { at: '45s', members: ['m1', 'm2', 'm3'], on: 'm2' },
      { at: '45s', response: 'list', body: value },
    ]
    expect(verdictOf(three, wanted, steps)).toBe('passed')
  })

  test('with the address of another one: etcd 0.4 does not let it in', () => {
    const steps: Steps = [
      { at: '20s', do: { stop: 'm3' } },
      { at: '25s', do: { reboot: { machine: 'm2', 'private-ipv4': '10.10.10.3' } } },
    ]
    const journal = 'is not allowed to join the cluster with existing URL http://10.10.10.3:7001'

    expect(verdictOf(three, [{ by: '40s', journal, on: 'm2' }], steps)).toBe('passed')
  })

  test('with other user-data, which it finds at every later boot, too', () => {
    const other = userData('private').replace('coreos:', 'hostname: other\ncoreos:')
    const steps: Steps = [
      { at: '20s', do: { reboot: { machine: 'm1', 'user-data': other } } },
      { at: '30s', do: { reboot: 'm1' } },
    ]
    const text = { contains: 'Set hostname to other' }
    const event = { kind: 'journal.line', machine: 'm1', text }

    const [m1] = three
    expect(verdictOf(m1 === undefined ? [] : [m1], [{ at: '49s', event, count: 2 }], steps)).toBe(
      'passed',
    )
  })

  test('with a disk of former times: what it lacks is sent again, and what others wrote is there', () => {
    const steps: Steps = [
      { at: '15s', do: { 'copy-disk': 'm3' } },
      { at: '16s', do: { put: { key: '/a', value: '1', via: 'm1' } } },
      { at: '20s', do: { stop: 'm3' } },
      { at: '22s', do: { 'restore-disk': 'm3' } },
      { at: '25s', do: { boot: 'm3' } },
    ]
    const wanted: Expectations = [
      { at: '45s', members: ['m1', 'm2', 'm3'], on: 'm3', store: { '/a': '1' } },
      { by: '30s', journal: 'Peer URLs in log:', on: 'm3' },
    ]

    expect(verdictOf(three, wanted, steps)).toBe('passed')
  })

  test('with the disk of another: two machines are one member', () => {
    const steps: Steps = [
      { at: '15s', do: { 'copy-disk': 'm1' } },
      { at: '20s', do: { stop: 'm3' } },
      { at: '22s', do: { 'restore-disk': { machine: 'm3', of: 'm1' } } },
      { at: '25s', do: { boot: 'm3' } },
    ]

    expect(verdictOf(three, [{ by: '40s', journal: 'Peer URLs in log:', on: 'm3' }], steps)).toBe(
      'passed',
    )
  })
})

test('members find each other by the names of their machines', () => {
  const machines = [1, 2].map((number) => ({
    name: `m${number}`,
    names: [`n${number}.example.com`],
    'private-ipv4': `10.10.10.${number}`,
    bare: true,
  }))
  const start = (number: number, more: object) => ({
    at: `${number}s`,
    do: {
      start: {
        machine: `m${number}`,
        env: {
          ETCD_NAME: `n${number}`,
          ETCD_ADDR: `n${number}.example.com:4001`,
          ETCD_PEER_ADDR: `n${number}.example.com:7001`,
          ...more,
        },
      },
    },
  })
  const steps = [start(1, {}), start(2, { ETCD_PEERS: 'n1.example.com:7001' })]

  expect(verdictOf(machines, [{ at: '30s', members: ['m1', 'm2'], on: 'm2' }], steps)).toBe(
    'passed',
  )
})
