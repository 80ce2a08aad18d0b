import { describe, expect, test } from 'vitest'
import { readLibrary } from '../../../scripts/build/library.ts'
import { SimError } from '../../../src/base/errors.ts'
import { seconds } from '../../../src/base/time.ts'
import { ETCD_VERSIONS } from '../../../src/base/version.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { serializeScenario } from '../../../src/harness/scenario/serialize/serialize.ts'
import { runScenario, Simulation } from '../../../src/index.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'
import { roundTrip, withoutSourceInfo } from './round-trip.ts'

const { files } = readLibrary()
const read = (name: string) => files[`user-data/${name}`]

const parse = (text: string) => parseScenario(text, { file: 'a.yaml', read })

const declare = (version: string, hosts: string) =>
  `etcd-version: "${version}"\n${hosts}\nduration: 30s`

function listErrors(text: string): readonly string[] {
  try {
    parse(text)
    return []
  } catch (error) {
    if (error instanceof SimError) return error.issues.map(({ code, line }) => `${line} ${code}`)
    throw error
  }
}

function simulate(text: string, seed = '1'): Simulation {
  const scenario = parse(text)
  const simulation = Simulation.start(scenario, { seed })
  simulation.runUntil(scenario.endsAt)
  return simulation
}

/** Returns the machines on which an event of this kind occurred, without the discovery service. */
const machinesWith = ({ trace }: Simulation, kind: string): readonly string[] =>
  [
    ...new Set(
      [...trace].flatMap(({ event, machine }) => (event.kind === kind ? (machine ?? []) : [])),
    ),
  ]
    .filter((machine) => machine !== 'discovery')
    .sort()

const MEMBERS = ['m1', 'm2', 'm3']
const FORMED = `expect:
  - { at: 30s, leader: any, members: [m1, m2, m3] }`

function expectPass(text: string, seeds: readonly string[] = ['1']): void {
  for (const seed of seeds) expect(runScenario(parse(text), { seed }).failures).toEqual([])
}

describe('cluster.bootstrap', () => {
  const SUPPORTED: Record<string, readonly string[]> = {
    static: ETCD_VERSIONS,
    discovery: ETCD_VERSIONS,
    'discovery-v2': ['3.4', '3.5', '3.6'],
    'discovery-v3': ['3.6', '3.7'],
    dns: ['3.4', '3.5', '3.6', '3.7'],
  }
  const cases = Object.entries(SUPPORTED).flatMap(([bootstrap, versions]) =>
    ETCD_VERSIONS.map((version) => ({ bootstrap, version, has: versions.includes(version) })),
  )

  longTest.each(cases.filter(({ has }) => has))(
    '$bootstrap forms a cluster of etcd $version',
    ({ bootstrap, version }) => {
      const text = declare(version, `cluster: { size: 3, bootstrap: ${bootstrap} }\n${FORMED}`)
      expectPass(text, ['1', '2', '3', '4'])
      const run = simulate(text)
      const only = (isUsed: boolean) => (isUsed ? MEMBERS : [])
      expect(machinesWith(run, 'discovery.registered')).toEqual(only(/^disc/.test(bootstrap)))
      expect(machinesWith(run, 'discovery.srv-resolved')).toEqual(only(bootstrap === 'dns'))
    },
  )

  test.each(cases.filter(({ has }) => !has))(
    '$bootstrap is an error on etcd $version',
    ({ bootstrap, version }) => {
      const text = declare(version, `cluster: { size: 3, bootstrap: ${bootstrap} }`)
      expect(listErrors(text)).toEqual(['2 SCENARIO_UNSUPPORTED_BOOTSTRAP'])
    },
  )

  test.each(
    sampleCases([
      ['3.5', 'discovery', '', '--discovery=https://discovery.etcd.io/'],
      ['3.6', 'discovery', '', '--discovery-token=my-cluster'],
      ['3.6', 'discovery', 'discovery: { token: blue }', '--discovery-token=blue'],
      [
        '3.6',
        'discovery',
        'discovery: { service: registry }',
        '--discovery=http://10.10.10.200:2379/',
      ],
      ['3.6', 'discovery-v2', '', '--discovery=https://discovery.etcd.io/'],
      ['3.7', 'discovery', 'discovery: { ip: 10.0.0.9 }', '--discovery-endpoints=http://10.0.0.9:'],
    ]),
  )('etcd %s with %s and "%s" gets %s', (version, bootstrap, discovery, flag) => {
    const hosts = `${discovery}\ncluster: { size: 3, bootstrap: ${bootstrap} }\n${FORMED}`
    expect(parse(declare(version, hosts)).machines[0]?.etcd?.args.join(' ')).toContain(flag)
    expectPass(declare(version, hosts))
  })

  test('the token has the size of the cluster, unless discovery gives another', () => {
    const cluster = 'cluster: { size: 5, bootstrap: discovery }'
    expect(parse(declare('3.5', cluster)).discovery?.size).toBe(5)
    expect(parse(declare('3.5', `${cluster}\ndiscovery: { size: 3 }`)).discovery?.size).toBe(3)
  })
})

describe('the token exists before the run starts', () => {
  const services = [
    ['0.4', '{}'],
    ['0.4', '{ members: 3 }'],
    ['3.5', '{}'],
    ['3.5', '{ service: public-2019 }'],
    ['3.5', '{ service: registry }'],
    ['3.5', '{ service: registry, members: 3 }'],
    ['3.6', '{}'],
  ]
  const faults = ['discovery: refusing', 'discovery: storage-down']

  test.each(sampleCases(services.flatMap((service) => faults.map((fault) => [...service, fault]))))(
    'etcd %s with the service %s survives %s at 0s',
    (version, discovery, fault) => {
      const hosts = `discovery: ${discovery}
cluster: { size: 3, bootstrap: discovery, boot-at: [5s, 6s, 7s] }
steps: [{ at: 0s, ${fault}, duration: 1s }]`
      expectPass(declare(version, `${hosts}\n${FORMED}`))
    },
  )

  test.each(sampleCases(services))(
    'etcd %s with the service %s finds it at once',
    (version, discovery) => {
      const hosts = `discovery: ${discovery}\ncluster: { size: 3, bootstrap: discovery }`
      const run = simulate(declare(version, hosts))
      expect(machinesWith(run, 'process.exited')).toEqual([])
      expect(run.members()).toHaveLength(3)
    },
  )
})

describe('cluster.user-data', () => {
  longTest.each([
    ['0.4', 'new-cluster.cloud-config.yaml'],
    ['3.4', 'flatcar-document.butane.yaml'],
    ['3.5', 'flatcar-document.butane.yaml'],
    ['3.6', 'flatcar-document.butane.yaml'],
    ['3.6', 'v3-discovery.butane.yaml'],
  ])('etcd %s forms a cluster with %s and no other settings', (version, file) => {
    const text = declare(version, `cluster: { size: 3, user-data: ${file} }\n${FORMED}`)
    expectPass(text, ['1', '2'])
    expect(machinesWith(simulate(text), 'discovery.registered')).toEqual(MEMBERS)
  })

  longTest('etcd 3.7 forms a cluster with v3-discovery.butane.yaml and its own tag', () => {
    const userData = read('v3-discovery.butane.yaml')?.replace('v3.6.14', 'v3.7.1')
    const text = `cluster: { size: 3, user-data: ${JSON.stringify(userData)} }\n${FORMED}\nduration: 30s`

    expect(parse(text).etcdVersion).toBe('3.7')
    expectPass(text, ['1', '2'])
  })

  test.each([
    ['new-cluster.cloud-config.yaml', '0.4'],
    ['flatcar-document.butane.yaml', '3.5'],
    ['v3-discovery.butane.yaml', '3.6'],
  ])('%s runs etcd %s by default', (file, version) => {
    const { etcdVersion } = parse(`cluster: { size: 3, user-data: ${file} }\nduration: 5s`)
    expect(etcdVersion).toBe(version)
  })

  test('the user-data of the cluster is diagnosed', () => {
    const text = declare('0.4', 'cluster: { size: 2, user-data: tab.cloud-config.yaml }')
    expect(runScenario(parse(text)).report().diagnoses).toMatchObject([
      { name: 'invalid-cloud-config', machines: ['m1'] },
      { name: 'invalid-cloud-config', machines: ['m2'] },
    ])
  })

  test('a placeholder is not a token that exists', () => {
    const cluster = 'cluster: { size: 1, user-data: token-placeholder.cloud-config.yaml }'
    const { discovery } = parse(declare('0.4', cluster))
    expect(discovery?.names).toEqual(['discovery.etcd.io'])
    expect(discovery?.tokens).not.toContain('<token>')
  })

  test('a machine with user-data boots at the start, and discovery takes its URL from there', () => {
    const hosts = `discovery: { size: 1 }
machines: [{ name: a, private-ipv4: 10.0.0.1, user-data: flatcar-document.butane.yaml }]
expect: [{ by: 10s, leader: a }]`
    expectPass(declare('3.5', hosts))
  })
})

describe('cluster.boot-at and cluster.spares', () => {
  const listBoots = ({ trace }: Simulation) =>
    [...trace].flatMap(({ event, t }) => (event.kind === 'machine.powered-on' ? t : []))

  test('a list gives each member its time', () => {
    const run = simulate('cluster: { size: 3, boot-at: [0s, 2s, never] }\nduration: 3s')
    expect(listBoots(run)).toEqual([0, seconds(2)])
  })

  test('the seed draws the times from a range, and a recording repeats them', () => {
    const text = 'cluster: { size: 3, boot-at: 1s..4s }\nduration: 5s'
    const run = simulate(text, 'a')
    const times = listBoots(run)
    expect(new Set(times).size).toBe(3)
    expect(times.every((time) => time >= seconds(1) && time <= seconds(4))).toBe(true)
    expect(listBoots(simulate(text, 'a'))).toEqual(times)
    expect(listBoots(simulate(text, 'b'))).not.toEqual(times)
    const { yaml } = serializeScenario(run.toScenario())
    expect(simulate(yaml, 'a').fingerprint).toBe(run.fingerprint)
  })

  test.each(
    sampleCases([
      ['0.4', 'static', ''],
      ['0.4', 'discovery', ''],
      [
        '3.5',
        'static',
        '{ at: 15s, etcdctl: "member add m4 --peer-urls=http://10.10.10.4:2380" },',
      ],
    ]),
  )('a spare of etcd %s (%s) is off until it boots', (version, bootstrap, add) => {
    const hosts = `cluster: { size: 3, spares: 1, bootstrap: ${bootstrap} }
steps: [${add} { at: 16s, boot: m4 }]
expect:
  - { at: 14s, members: [m1, m2, m3] }
  - { at: 30s, members: [m1, m2, m3, m4], on: m4 }`
    expectPass(declare(version, hosts))
  })
})

test.each([
  ['discovery: { size: 3 }\ncluster: 3', '2 SCENARIO_UNUSED_DISCOVERY'],
  ['discovery: {}\ncluster: { size: 3, bootstrap: dns }', '2 SCENARIO_UNUSED_DISCOVERY'],
  [
    'discovery: {}\ncluster: 3\nsteps: [{ at: 0s, discovery: refusing }]',
    '2 SCENARIO_UNUSED_DISCOVERY',
  ],
  ['cluster: 3\nsteps: [{ at: 0s, discovery: refusing }]', '3 SCENARIO_NO_DISCOVERY'],
  [
    'discovery: { token: t }\ncluster: { size: 3, bootstrap: discovery }',
    '2 SCENARIO_MIXED_DISCOVERY',
  ],
  ['cluster: { size: 3, bootstrap: srv }', '2 SCENARIO_WRONG_CHOICE'],
  ['cluster: { size: 3, boot-at: [0s, 1s] }', '2 SCENARIO_BOOT_TIME_COUNT'],
  ['cluster:\n  size: 2\n  boot-at:\n    - 0s\n    - soon', '6 SCENARIO_BAD_DURATION'],
  ['cluster: { size: 3, boot-at: soon }', '2 SCENARIO_BAD_DURATION'],
  ['cluster: { size: 3, boot-at: 5s..1s }', '2 SCENARIO_BAD_RANGE'],
  ['cluster: { size: 3, boot-at: 0s..1m }', '2 SCENARIO_ENDS_EARLY'],
  ['cluster: { size: 99, spares: 1 }', '2 SCENARIO_UNSUPPORTED'],
  ['cluster: { size: 3, user-data: missing.yaml }', '2 SCENARIO_MISSING_FILE'],
  [
    'cluster: { size: 3, user-data: new-cluster.butane.yaml, flags: [] }',
    '2 SCENARIO_FLAGS_WITH_USER_DATA',
  ],
  [
    'cluster: { size: 3, user-data: new-cluster.butane.yaml, bootstrap: dns }',
    '2 SCENARIO_BOOTSTRAP_CONFLICT',
  ],
])('rejects %s', (hosts, error) => {
  expect(listErrors(declare('3.5', hosts))).toEqual([error])
})

test.each([
  ['0.4', 'cluster: { size: 3, bootstrap: discovery, spares: 2 }'],
  ['0.4', 'cluster: { size: 3, boot-at: 0s }'],
  ['3.4', 'cluster: { size: 3, bootstrap: dns, spares: 1 }'],
  ['3.5', 'cluster: { size: 2, boot-at: [ 0s, never ], spares: 1 }'],
  ['3.5', 'discovery: { size: 2 }\ncluster: { size: 3, bootstrap: discovery, boot-at: 0s..5s }'],
  ['3.6', 'cluster: { size: 3, bootstrap: discovery, flags: [ --pre-vote=false ] }'],
  ['3.6', 'cluster: { size: 3, bootstrap: discovery-v2 }'],
  ['3.7', 'discovery: { token: blue }\ncluster: { size: 3, bootstrap: discovery }'],
])('serializes etcd %s with %s in the same words', (version, hosts) => {
  const scenario = parse(declare(version, hosts))
  expect(serializeScenario(scenario).yaml).toContain(`Z\n${hosts}\nduration`)
  expect(withoutSourceInfo(roundTrip(scenario))).toEqual(withoutSourceInfo(scenario))
})

test('serializes the user-data of a cluster once', () => {
  const scenario = parse(declare('3.5', 'cluster: { size: 3, user-data: new-cluster.butane.yaml }'))
  const { yaml } = serializeScenario(scenario, () => null)
  expect(yaml.match(/variant: flatcar/g)).toHaveLength(1)
  expect(yaml).not.toMatch(/^discovery:/m)
  expect(withoutSourceInfo(roundTrip(scenario))).toEqual(withoutSourceInfo(scenario))
})
