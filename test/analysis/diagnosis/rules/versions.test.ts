import { describe, expect, test } from 'vitest'
import { loadScenario } from '../../../../src/frontends/files/load-scenario.ts'
import { runScenario, type ScenarioInput, scenario } from '../../../../src/index.ts'
import { longTest } from '../../../support/long-suite.ts'

type Machine = NonNullable<ScenarioInput['machines']>[number]

const V3_DISCOVERY = {
  ETCD_DISCOVERY_TOKEN: 'blue',
  ETCD_DISCOVERY_ENDPOINTS: 'http://10.10.10.200:2379',
}

const machine = (number: number, env: Record<string, string>, name = `m${number}`): Machine => ({
  name: `m${number}`,
  'private-ipv4': `10.10.10.${number}`,
  etcd: {
    env,
    flags: [
      `--name=${name}`,
      '--listen-peer-urls=http://0.0.0.0:2380',
      `--initial-advertise-peer-urls=http://10.10.10.${number}:2380`,
    ],
  },
})

const discovering = (version: string, duration: string, machines: Machine[]) =>
  runScenario(
    scenario({
      'etcd-version': version,
      discovery: { token: 'blue', size: 3 },
      machines,
      duration,
    }),
  )

const causesOf = (input: ScenarioInput) =>
  runScenario(scenario(input)).diagnoses?.map(({ name, cause }) => `${name}: ${cause}`)

describe('a discovery setting that the version ignores', () => {
  test('is found in user-data', async () => {
    const { diagnoses } = runScenario(
      await loadScenario('scenarios/discovery-variable-ignored.yaml'),
    )

    expect(diagnoses?.map(({ name }) => name)).toEqual(['discovery-ignored'])
  })

  test('is found for v3 discovery on 3.5', () => {
    const { diagnoses } = discovering(
      '3.5',
      '10s',
      [1, 2, 3].map((n) => machine(n, V3_DISCOVERY)),
    )

    expect(diagnoses).toMatchObject([
      { name: 'discovery-ignored', cause: expect.stringContaining('ETCD_DISCOVERY_TOKEN') },
    ])
  })

  test('is found in a configuration file', () => {
    const etcd = { flags: ['--config-file=/c.yml'], files: { '/c.yml': 'discovery: http://d/t\n' } }
    const machines = [{ name: 'm1', 'private-ipv4': '10.10.10.1', etcd }]

    expect(causesOf({ 'etcd-version': '3.7', machines, duration: '10s' })).toEqual([
      expect.stringMatching(/^discovery-ignored: /),
    ])
  })

  test('is harmless next to --initial-cluster', () => {
    const env = {
      ...V3_DISCOVERY,
      ETCD_INITIAL_CLUSTER: 'm1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380',
    }

    expect(discovering('3.5', '10s', [machine(1, env), machine(2, env)]).diagnoses).toEqual([])
  })
})

describe('v3 discovery', () => {
  test('waits for too few machines', () => {
    const { diagnoses } = discovering(
      '3.6',
      '40s',
      [1, 2].map((n) => machine(n, V3_DISCOVERY)),
    )

    expect(diagnoses).toMatchObject([
      { name: 'incomplete-cluster', cause: expect.stringContaining('one more machine') },
    ])
  })

  longTest('merges two members with one name', () => {
    const machines = ['a', 'a', 'b'].map((name, index) => machine(index + 1, V3_DISCOVERY, name))

    expect(discovering('3.6', '20s', machines).explain()).toMatchObject([
      { name: 'duplicate-name' },
    ])
  })
})

longTest.each([
  ['3.4', 'etcd 3.4.23 adds a member only if it counts all voting members as connected'],
  [
    '3.6',
    'etcd 3.6.14 adds a member only if those that it counts as connected would be a majority',
  ],
])('a rejected member add on %s names the version', (version, rule) => {
  const causes = causesOf({
    'etcd-version': version,
    cluster: 3,
    machines: [{ name: 'm4', 'private-ipv4': '10.10.10.4', bare: true }],
    steps: [
      { at: '8s', crash: 'm3' },
      {
        // From 3.5 on, a follower notices the power loss only after 165 s.
        at: '180s',
        etcdctl: { run: 'member add m4 --peer-urls=http://10.10.10.4:2380', from: 'm1' },
      },
    ],
    duration: '182s',
  })

  expect(causes).toEqual([expect.stringContaining(rule)])
})

test.each(['3.4', '3.6'])('a flag value that Go cannot parse is the cause on %s', (version) => {
  const cluster = { size: 1, flags: ['--heartbeat-interval=1s'] }

  expect(causesOf({ 'etcd-version': version, cluster, duration: '9s' })).toEqual([
    expect.stringMatching(/^invalid-flag-value: .*"1s" for heartbeat-interval/),
  ])
})

test('a machine whose name starts with "discovery" is diagnosed like any other', () => {
  const etcd = { flags: ['--no-such-flag=1'] }
  const machines = [{ name: 'discovery-box', 'private-ipv4': '10.10.10.1', etcd }]

  const { diagnoses } = runScenario(scenario({ 'etcd-version': '3.5', machines, duration: '5s' }))

  expect(diagnoses?.map(({ name }) => name)).toEqual(['unknown-flag'])
})

test('a v2 request that 3.7 finds after an upgrade through 3.6 is not a skipped version', () => {
  const causes = causesOf({
    'etcd-version': '3.5',
    cluster: 1,
    steps: [
      { at: '10s', upgrade: { machine: 'm1', to: '3.6' } },
      { at: '30s', upgrade: { machine: 'm1', to: '3.7' } },
    ],
    duration: '45s',
  })

  expect(causes).toEqual([expect.stringContaining('a v2 request after the last snapshot')])
})
