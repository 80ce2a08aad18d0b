import { describe, expect, test } from 'vitest'
import { stringify } from 'yaml'
import { findDiagnoses } from '../../src/harness/engine/diagnoses/diagnoses.ts'
import { parseScenario } from '../../src/harness/scenario/parse.ts'
import { runScenario, Simulation } from '../../src/index.ts'

const load = (scenario: object) =>
  parseScenario(stringify(scenario), { file: 'test.yaml', read: () => undefined })

const holds = (scenario: object) => runScenario(load(scenario)).expectations.map((one) => one.holds)

function simulate(scenario: object): Simulation {
  const simulation = Simulation.start(load(scenario))
  simulation.runToEnd()
  return simulation
}

const withUnits = (...units: object[]) => `#cloud-config\n${stringify({ coreos: { units } })}`

const withService = (name: string, lines: string) =>
  withUnits({ name, command: 'start', content: `[Service]\n${lines}\n` })

const BROKEN_ETCD = 'EnvironmentFile=/etc/missing\nExecStart=/usr/bin/etcd'

describe('a machine beside a working cluster', () => {
  const isHealthy = (machine: object, steps: object[] = []) =>
    holds({
      cluster: 1,
      machines: [{ name: 'other', 'private-ipv4': '10.10.10.9', ...machine }],
      steps,
      expect: [{ at: '6s', healthy: true }],
      duration: '6s',
    })[0]

  test.each([
    ['etcd.service cannot start', withService('etcd.service', BROKEN_ETCD)],
    ['kv.service cannot start etcd', withService('kv.service', BROKEN_ETCD)],
    [
      'a container of etcd cannot start',
      withService('kv.service', 'ExecStartPre=/bin/false\nExecStart=/usr/bin/docker run a/etcd'),
    ],
    [
      'nothing starts the etcd that it configures',
      '#cloud-config\ncoreos: { etcd: { name: a } }\n',
    ],
    [
      'a shell starts etcd',
      withService('kv.service', "ExecStart=/bin/sh -c 'A=1 exec /usr/bin/etcd'"),
    ],
    ['a wrapper starts etcd', withService('kv.service', 'ExecStart=/usr/bin/nice -n 5 etcd')],
    ['its user-data is rejected', 'coreos:\n  units: []\n'],
    ['a misspelt key hides its units', '#cloud-config\ncore-os:\n  units: []\n'],
    [
      'a misspelt key hides its Butane units',
      'variant: flatcar\nversion: 1.0.0\nsystemd:\n  unit: []\n',
    ],
  ])('makes it unhealthy if %s', (_, userData) => {
    expect(isHealthy({ 'user-data': userData })).toBe(false)
  })

  test('makes it unhealthy if a step boots it with an etcd that cannot start', () => {
    const boot = { machine: 'other', 'user-data': withService('kv.service', BROKEN_ETCD) }

    expect(isHealthy({}, [{ at: '1s', boot }])).toBe(false)
  })

  test.each([
    ['runs etcd-backup', withService('etcd-backup.service', 'ExecStart=/usr/bin/etcd-backup')],
    ['runs etcdutl', withService('etcd.service', 'ExecStart=/usr/bin/etcdutl defrag')],
    ['archives its data', withService('a.service', "ExecStart=/bin/sh -c 'tar c /var/lib/etcd'")],
    ['masks etcd', withUnits({ name: 'etcd.service', mask: true })],
    ['has no unit', '#cloud-config\nhostname: etcd\n'],
  ])('leaves it healthy if it %s', (_, userData) => {
    expect(isHealthy({ 'user-data': userData })).toBe(true)
  })
})

describe('etcd2.service', () => {
  const failing = (...expectations: object[]) => ({
    cluster: { size: 1, 'user-data': withService('kv.service', 'ExecStart=/usr/bin/etcd2 --name') },
    expect: expectations,
    duration: '3s',
  })

  test('exits and logs as etcd', () => {
    const forbidden = [
      { 'exit-code': 2 },
      { journal: { contains: 'flag needs an argument' }, source: 'etcd' },
    ]

    expect(holds(failing(...forbidden.map((never) => ({ never }))))).toEqual([false, false])
  })

  test.each([
    { 'exit-code': 2, program: 'etcd2' },
    { event: { kind: 'process.exited', program: 'etcd2' } },
  ])('is no program that %j could forbid', (never) => {
    expect(() => load(failing({ never }))).toThrow('etcd2')
  })

  test('has the events of etcd 3 in a scenario of etcd 0.4', () => {
    const scenario = failing({ never: { event: { kind: 'kv.changed' } } })

    expect(() => load({ ...scenario, 'etcd-version': '0.4' })).not.toThrow()
  })
})

test('refuses a pattern of the v2 API if a flag turns that off', () => {
  const scenario = {
    'etcd-version': '3.5',
    cluster: { size: 1, flags: ['--enable-v2=false'] },
    expect: [{ never: { event: { kind: 'store.expired' } } }],
    duration: '3s',
  }

  expect(() => load(scenario)).toThrow('need the v2 API')
})

test("does not assume the certificate files of user-data's own etcd.service", () => {
  const flags =
    '--listen-peer-urls=https://0.0.0.0:2380 --peer-cert-file=/pki/a --peer-key-file=/pki/b'
  const exits = ['etcd.service', 'kv.service'].flatMap((name) =>
    holds({
      cluster: { size: 1, 'user-data': withService(name, `ExecStart=/usr/bin/etcd ${flags}`) },
      expect: [{ by: '3s', 'exit-code': 1 }],
      duration: '3s',
    }),
  )

  expect(exits).toEqual([true, true])
})

describe('a proxy', () => {
  const proxy = (number: number) => ({
    name: `p${number}`,
    'private-ipv4': `10.10.20.${number}`,
    etcd: { flags: ['--proxy=on', '--initial-cluster=m1=http://10.10.10.1:2380'] },
  })
  const scenario = {
    'etcd-version': '3.5',
    cluster: { size: 1, 'boot-at': '2s' },
    machines: [proxy(1), proxy(2)],
    duration: '6s',
  }

  test('has no duplicate name', () => {
    expect(findDiagnoses(simulate(scenario))).toEqual([])
  })

  test('is no voter before the cluster has formed', () => {
    expect(simulate(scenario).world.membership.at(0)?.voters).toEqual(['m1'])
  })
})

test('an empty process of etcd 0.4 that tries to join is not the former voter', () => {
  const simulation = simulate({
    'etcd-version': '0.4',
    cluster: { size: 3, bootstrap: 'discovery' },
    steps: [{ at: '8s', crash: { machine: ['m1', 'm2', 'm3'], disk: 'wiped' }, duration: '5s' }],
    duration: '60s',
  })

  expect(simulation.world.availability.outages).toEqual([
    { lacks: 'quorum', from: 8e6, until: null },
  ])
})
