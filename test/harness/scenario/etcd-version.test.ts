// User-data gives etcd the same version and settings wherever it is, in a run and in `validate`.

import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { listLaunches } from '../../../src/harness/scenario/launches.ts'
import { lintDocument } from '../../../src/harness/scenario/lint-document.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'
import { parseOptions } from '../../../src/machine/init/container-options.ts'
import { documentFromText, edit, remove, resolveDocument } from '../../../src/search/document.ts'
import { cloudConfig } from '../../frontends/cloud-config.ts'

const read = (name: string) => readFileSync(`scenarios/boot/user-data/${name}.yaml`, 'utf8')
const COREOS = read('new-cluster.cloud-config')
const FLATCAR = read('flatcar-document.butane')
const M1 = 'name: m1, private-ipv4: 10.10.10.1, public-ipv4: 203.0.113.1'
const IMAGE = 'quay.io/coreos/etcd'
const DOCKER = 'ExecStart=/usr/bin/docker run --net=host'

const unit = (...lines: readonly string[]) => cloudConfig({ kv: lines.join('\n') })
const image = (tag: string) => unit(`${DOCKER} ${IMAGE}:${tag}`)
const coreos = (sections: string, name: string, dropIn = '') =>
  `#cloud-config\ncoreos: { ${sections} units: [{ name: ${name}.service, command: start, drop-ins: [{ name: a.conf, content: "[Service]\\n${dropIn}" }] }] }\n`

const toMachines = (...texts: readonly string[]) =>
  texts.map((text, index) => ({
    name: `m${index + 1}`,
    'private-ipv4': `10.10.10.${index + 1}`,
    'public-ipv4': `203.0.113.${index + 1}`,
    'user-data': text,
  }))

const versionOf = (input: Omit<ScenarioInput, 'duration'>) =>
  scenario({ ...input, duration: '1s' }).etcdVersion

const isHealthy = (input: Omit<ScenarioInput, 'duration'>) =>
  runScenario(scenario({ ...input, expect: [{ at: '9s', healthy: true }], duration: '9s' }))
    .failures.length === 0

test.each([
  ['the CoreOS document', COREOS, '0.4', true],
  ['the Flatcar document', FLATCAR, '3.5', true],
  [
    'a missing peer',
    coreos('etcd: { addr: "$private_ipv4:4001", peers: "10.10.10.9:7001" },', 'etcd'),
    '0.4',
    false,
  ],
  [
    'a missing peer in a drop-in',
    coreos('', 'etcd', 'Environment=ETCD_PEERS=10.10.10.9:7001'),
    '0.4',
    false,
  ],
])('%s has one version and verdict under `cluster` and `machines`', (_, text, version, passes) => {
  const discovery = text === FLATCAR ? { size: 1 } : {}
  const inputs = [{ cluster: { size: 1, 'user-data': text } }, { machines: toMachines(text) }].map(
    (input) => ({
      ...input,
      ...(text.includes('discovery.etcd.io') && {
        discovery: { ...discovery, url: /https:\/\/discovery[\w./]+/.exec(text)?.[0] ?? '' },
      }),
    }),
  )

  expect(inputs.map(versionOf)).toEqual([version, version])
  expect(inputs.map(isHealthy)).toEqual([passes, passes])
})

test.each([
  ['3.4', coreos('etcd2: { name: a },', 'etcd2')],
  ['3.4', coreos('etcd: { name: a },', 'etcd2')],
  ['3.6', coreos('', 'etcd', 'Environment=ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379')],
  ['3.5', coreos('', 'etcd-member')],
  ['3.6', coreos('', 'etcd-member', 'Environment=ETCD_IMAGE_TAG=latest')],
  ['3.6', coreos('', 'etcd-member', 'Environment=ETCD_IMAGE_TAG=v3.6.14')],
  ['3.4', coreos('', 'etcd-member', 'Environment=ETCD_IMAGE_TAG=v3.2.0')],
  ['3.5', coreos('', 'etcd-member', `Environment=ETCD_IMAGE=${IMAGE}:v3.5.9`)],
  ['3.4', image('v2.3.8')],
  ['3.5', image('3.5-debian-12')],
  ['3.6', image('latest')],
  ['3.7', image('v3.10.0')],
])('etcd %s runs for %j', (version, text) => {
  const loaded = scenario({ machines: toMachines(text), duration: '1s' })

  expect([loaded.etcdVersion, listLaunches(loaded)[0]?.etcdVersion]).toEqual([version, version])
})

test('the user-data of a datasource or of a step implies a version', () => {
  const machine = { name: 'm1', 'private-ipv4': '10.10.10.1' }
  const datasources = [{ provider: 'file', 'user-data': COREOS }] as const
  const steps = [{ at: '0s', boot: { machine: 'm1', 'user-data': COREOS } }]

  expect(versionOf({ machines: [{ ...machine, datasources: [...datasources] }] })).toBe('0.4')
  expect(versionOf({ machines: [machine], steps })).toBe('0.4')
})

test("one machine's image does not change the version of the others", () => {
  const machines = toMachines(image('v3.5.30'), image('v3.7.1'))

  expect(versionOf({ machines })).toBe('3.6')
  expect(versionOf({ cluster: 3, machines: machines.slice(0, 1) })).toBe('3.6')
})

describe('an etcd-wrapper without a tag', () => {
  const butane = (...variables: readonly string[]) =>
    `variant: flatcar\nversion: 1.1.0\nsystemd:\n  units:\n    - name: etcd-member.service\n      enabled: true\n      dropins:\n        - { name: own.conf, contents: "[Service]\\nEnvironment=${variables.join(' ')}\\n" }\n`
  const ONLY_ON_3_6 = 'ETCD_OPTS=--feature-gates=InitialCorruptCheck=true'

  test.each([
    [false, butane(ONLY_ON_3_6), undefined],
    [true, butane('ETCD_OPTS=--enable-v2'), undefined],
    [true, butane(ONLY_ON_3_6, 'ETCD_IMAGE_TAG=v3.6.14'), undefined],
    [true, butane(ONLY_ON_3_6), '3.6'],
    [false, butane('ETCD_OPTS=--enable-v2'), '3.6'],
    [false, butane('ETCD_OPTS=--log-format=json'), undefined],
  ] as const)(
    'a run and `validate` agree that it is %s that %j starts on %s',
    (starts, text, etcdVersion) => {
      const version = etcdVersion && { 'etcd-version': etcdVersion }
      const issues = lintDocument('a', text, etcdVersion && { etcdVersion })

      expect(isHealthy({ ...version, cluster: { size: 1, 'user-data': text } })).toBe(starts)
      expect(issues.length === 0).toBe(starts)
    },
  )

  test('is 3.5 beside other versions, which keep their own', () => {
    const stock = coreos('', 'etcd-member')
    const tagged = coreos('', 'etcd-member', 'Environment=ETCD_IMAGE_TAG=v3.6.14')
    const steps = [{ at: '1s', reboot: { machine: 'm1', 'user-data': tagged } }]
    const listVersions = (input: Omit<ScenarioInput, 'duration'>) =>
      listLaunches(scenario({ ...input, duration: '1s' })).map(({ etcdVersion }) => etcdVersion)
    const twoUnits = cloudConfig({
      a: `${DOCKER} ${IMAGE}:v3.7.1`,
      b: 'ExecStart=/usr/lib/flatcar/etcd-wrapper',
    })

    expect(listVersions({ machines: toMachines(tagged, stock) })).toEqual(['3.6', '3.5'])
    expect(listVersions({ machines: toMachines(stock), steps })).toEqual(['3.5', '3.6'])
    expect(listVersions({ machines: toMachines(twoUnits) })).toEqual(['3.7', '3.5'])
    expect(listVersions({ cluster: 2, machines: toMachines(stock) })).toEqual(['3.5', '3.5'])
  })

  test('has the `etcd-version` of its machine, and then implies none', () => {
    const machines = toMachines(butane()).map((one) => ({ ...one, 'etcd-version': '3.7' }))
    const loaded = scenario({ cluster: 2, machines, duration: '1s' })

    expect(listLaunches(loaded).map(({ etcdVersion }) => etcdVersion)).toEqual(['3.7', '3.6'])
  })

  test('is not what the shipped user-data for v3 discovery starts', () => {
    for (const folder of ['scenarios', 'scenarios/discovery']) {
      const text = readFileSync(`${folder}/user-data/v3-discovery.butane.yaml`, 'utf8')

      expect(lintDocument('a', text)).toEqual([])
    }
  })
})

test('user-data for 0.4 and for 3.x needs `etcd-version`', () => {
  const text = `duration: 1s\ncluster: { size: 2, user-data: old }\nmachines:\n  - { name: m2, user-data: new }\n`
  const options = { file: 'a.yaml', read: (name: string) => (name === 'old' ? COREOS : FLATCAR) }

  expect(lintDocument('a.yaml', text, options)).toMatchObject([
    { code: 'SCENARIO_AMBIGUOUS_ETCD_VERSION', file: 'a.yaml', line: 4 },
  ])
  expect(parseScenario(`${text}etcd-version: "3.5"`, options).etcdVersion).toBe('3.5')
})

test('a document keeps its version when shrinking removes the user-data', () => {
  const text = 'duration: 1s\ncluster: { size: 1, user-data: old }\n'
  const document = documentFromText(text, { file: 'a.yaml', read: () => COREOS })

  expect(resolveDocument(edit(document, [remove(['cluster', 'user-data'])])).etcdVersion).toBe(
    '0.4',
  )
})

test.each([
  ['3.5', `machines: [{ ${M1}, datasources: [{ provider: ec2, user-data: new }] }]`],
  ['3.6', 'cluster: { size: 2, user-data: new }\nmachines: [{ name: m2, user-data: other }]'],
  ['3.5', `machines: [{ ${M1} }]\nsteps: [{ at: 0s, boot: { machine: m1, user-data: new } }]`],
  [undefined, 'cluster: 1\nmachines: [{ name: m1, etcd: { files: { user-data: a } } }]'],
])('a document states the version %s for %s', (version, text) => {
  const options = {
    file: 'a.yaml',
    read: (name: string) => image(name === 'new' ? 'v3.5.0' : 'v3.7.0'),
  }

  expect(documentFromText(`duration: 1s\n${text}\n`, options).input['etcd-version']).toBe(version)
})

test('user-data in a `steps-file` implies the version and the discovery URL', () => {
  const step = JSON.stringify({ at: '0s', boot: { machine: 'm1', 'user-data': 'old' } })
  const load = (steps: string) =>
    parseScenario(`duration: 1s\ndiscovery: {}\nmachines: [{ ${M1} }]\n${steps}\n`, {
      file: 'a.yaml',
      read: (name) => (name === 'old' ? COREOS : step),
    })
  const { etcdVersion, discovery } = load('steps-file: a.ndjson')

  expect.soft(etcdVersion).toBe('0.4')
  expect(discovery).toEqual(load(`steps: [${step}]`).discovery)
})

describe('the options of a container', () => {
  test.each([
    '--no-healthcheck',
    '--future',
    '-q',
    '-Z',
    '-t=false',
    '--future=a',
    '--future a',
    '--oom-score-adj -500',
    '--hostname etcd',
    '--workdir /var/lib/etcd',
    '--add-host etcd:10.0.0.1',
  ])('%s hides neither the next option nor the image', (option) => {
    const parse = (line: string) => parseOptions(line.split(' '))

    expect(parse(`${option} --env=A=1 ${IMAGE}`).options.at(-1)).toEqual(['--env', 'A=1'])
    expect(parse(`${option} ${IMAGE}:v3.5.0 etcd`).rest).toEqual([`${IMAGE}:v3.5.0`, 'etcd'])
  })

  test.each([
    `${DOCKER} --no-healthcheck --env=ETCD_ELECTION_TIMEOUT=10 ${IMAGE}`,
    `ExecStart=/usr/bin/rkt run --volume=a,source=/var/lib/etcd --dns-search a --debug ${IMAGE} --set-env=ETCD_ELECTION_TIMEOUT=10`,
  ])('reach etcd in %s', (line) => {
    const [launch] = listLaunches(scenario({ machines: toMachines(unit(line)), duration: '1s' }))

    expect(launch?.env.get('ETCD_ELECTION_TIMEOUT')).toBe('10')
  })
})

const VARIABLE = 'Environment=ETCD_DATA_DIR=/a'
const BINARY = 'ExecStart=/usr/bin/etcd --data-dir=/a'

test.each([
  [true, unit(VARIABLE, BINARY)],
  [true, unit('Environment=ETCD_DATA_DIR=', BINARY)],
  [true, cloudConfig({ kv: `EnvironmentFile=/e\n${BINARY}`, '/e': 'ETCD_DATA_DIR=/a' })],
  [
    true,
    cloudConfig({
      kv: BINARY,
      '/etc/systemd/system/kv.service.d/a.conf': `[Service]\n${VARIABLE}`,
    }),
  ],
  [true, unit(VARIABLE, `${BINARY} --initial-advertise-peer-urls=http://$private_ipv4:2380`)],
  [true, unit(`${DOCKER} -e ETCD_NAME=a ${IMAGE}:v3.4.23 etcd -name a`)],
  [false, unit(`${DOCKER} -e ETCD_NAME=a ${IMAGE}:v3.3.27 etcd -name a`)],
  [false, unit(VARIABLE, `${DOCKER} ${IMAGE} etcd --data-dir=/a`)],
  [false, unit(VARIABLE, 'ExecStart=/usr/bin/etcd --name --data-dir')],
  [false, cloudConfig({ kv: `${VARIABLE}\n${BINARY} --config-file=/c`, '/c': 'name: a' })],
  [false, coreos('', 'etcd', `ExecStart=\\n${BINARY}`)],
])('a run and `validate` agree that a conflict is %s in %j', (hasConflict, text) => {
  const expected = [{ at: '5s', on: 'm1', journal: 'conflicting environment' }]
  const { expectations } = runScenario(
    scenario({
      machines: toMachines(text),
      expect: expected,
      'allow-etcd-failure': true,
      duration: '5s',
    }),
  )
  const isFound = lintDocument('a', text).some(({ message }) => message.includes('exits, because'))

  expect([expectations[0]?.holds, isFound]).toEqual([hasConflict, hasConflict])
})
