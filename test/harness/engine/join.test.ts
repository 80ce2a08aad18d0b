import { describe, expect, test } from 'vitest'
import { ETCD_VERSIONS, hasV3Api } from '../../../src/base/version.ts'
import { recordsOf } from '../../../src/harness/engine/run-view.ts'
import { scenario } from '../../../src/harness/scenario/build.ts'
import { listBootstraps } from '../../../src/harness/scenario/resolve/cluster.ts'
import type { ScenarioInput } from '../../../src/harness/scenario/schema.ts'
import { createReport, Simulation } from '../../../src/index.ts'
import { describeLong, longTest, sampleCases } from '../../support/long-suite.ts'

const start = (input: Partial<ScenarioInput>): Simulation =>
  Simulation.start(scenario({ cluster: 3, duration: '60s', ...input }))

function run(input: Partial<ScenarioInput>): Simulation {
  const simulation = start(input)
  simulation.runToEnd()
  return simulation
}

/** Returns the failed steps and expectations of a finished run, and its violations. */
function failuresOf(simulation: Simulation): readonly string[] {
  const results = simulation.expectations()
  return [
    ...simulation.stepMonitor.failures(results).map(({ message }) => message),
    ...results.filter(({ holds }) => !holds).map(({ actual }) => actual),
    ...simulation.violations().map(({ message }) => message),
  ]
}

const check = (input: Partial<ScenarioInput>): readonly string[] => failuresOf(run(input))

const THREE = ['m1', 'm2', 'm3']
const FOUR = [...THREE, 'm4']

const CLUSTERS = ETCD_VERSIONS.flatMap((version) =>
  listBootstraps(version)
    .filter((bootstrap) => bootstrap !== 'discovery' || version !== '3.6')
    .filter((bootstrap) => !bootstrap.startsWith('discovery-') || version === '3.6')
    .map((bootstrap) => ({ version, bootstrap })),
)

describeLong('a handoff', () => {
  describe.each(CLUSTERS)('etcd $version, $bootstrap bootstrap', ({ version, bootstrap }) => {
    test.each(['1', '2', '3'])('a machine joins, restarts and one is replaced: seed %s', (seed) => {
      const simulation = run({
        'etcd-version': version,
        seed,
        cluster: { size: 3, bootstrap },
        steps: [
          { at: '15s', join: 'm4' },
          { at: '25s', reboot: 'm4' },
          { at: '35s', 'replace-member': 'm1', duration: '10s' },
        ],
        expect: [
          { at: '24s', healthy: true, members: FOUR },
          { at: '34s', healthy: true, members: FOUR },
          { at: '44s', healthy: true, members: ['m2', 'm3', 'm4'] },
          { at: '60s', healthy: true, members: FOUR },
        ],
      })
      expect(failuresOf(simulation)).toEqual([])
      expect(createReport(simulation).diagnoses).toEqual([])
    })
  })
})

const CLOUD_CONFIG = `#cloud-config
coreos:
  etcd:
    discovery: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3
    addr: $private_ipv4:4001
    peer-addr: $private_ipv4:7001
  units:
    - name: etcd.service
      command: start
`

const BUTANE = `variant: flatcar
version: 1.0.0
systemd:
  units:
    - name: etcd-member.service
      enabled: true
      dropins:
        - name: 20-clct-etcd-member.conf
          contents: |
            [Unit]
            Requires=coreos-metadata.service
            After=coreos-metadata.service
            [Service]
            EnvironmentFile=/run/metadata/flatcar
            Environment=ETCD_DISCOVERY=https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3
            ExecStart=
            ExecStart=/usr/lib/flatcar/etcd-wrapper $ETCD_OPTS \\
              --listen-peer-urls http://0.0.0.0:2380 \\
              --initial-advertise-peer-urls http://\${COREOS_EC2_IPV4_LOCAL}:2380 \\
              --listen-client-urls http://0.0.0.0:2379 \\
              --advertise-client-urls http://\${COREOS_EC2_IPV4_LOCAL}:2379
`

longTest.each(ETCD_VERSIONS.filter(hasV3Api))('the leader is replaced on etcd %s', (version) => {
  const steps = [
    { at: '10s', put: { key: '/job', value: 'worker-1' } },
    { at: '15s', crash: 'leader', as: 'old' },
    { at: '25s', etcdctl: 'member remove $old' },
    { at: '35s', join: 'm4' },
  ]
  const input = {
    'etcd-version': version,
    expect: [{ at: '45s', healthy: true, store: { '/job': 'worker-1' }, on: 'm4' }],
    duration: '45s',
  }
  expect(check({ ...input, steps })).toEqual([])
  // Without the removal, only 3.4 refuses the join: later releases still count the dead member as
  // connected, and have no quorum while m4 waits for its peers.
  expect(check({ ...input, steps: steps.filter((step) => !('etcdctl' in step)) })).toEqual(
    version === '3.4'
      ? [
          expect.stringContaining('unhealthy cluster'),
          expect.stringMatching(/^etcd is down or paused on m\d/),
        ]
      : [
          expect.stringContaining('had not finished'),
          expect.stringMatching(/^etcd on .* follows no leader/),
        ],
  )
})

describe('join', () => {
  longTest.each([
    ['0.4', CLOUD_CONFIG],
    ['3.4', BUTANE],
    ['3.5', BUTANE],
  ])('works with user-data on etcd %s', (version, userData) => {
    const failures = check({
      'etcd-version': version,
      cluster: { size: 3, bootstrap: 'discovery', 'user-data': userData },
      steps: [
        { at: '30s', join: 'm4' },
        { at: '40s', reboot: 'm4' },
        { at: '55s', 'replace-member': 'leader', duration: '5s' },
      ],
      expect: ['39s', '54s', '80s'].map((at) => ({ at, healthy: true, members: FOUR })),
      duration: '80s',
    })
    expect(failures).toEqual([])
  })

  const m4 = { name: 'm4', 'private-ipv4': '10.10.10.4' }
  const configFile = [
    'name: m4',
    'initial-cluster: m4=http://10.10.10.4:2380',
    'listen-peer-urls: http://0.0.0.0:2380,http://0.0.0.0:7001',
    'initial-advertise-peer-urls: http://10.10.10.4:2380,http://10.10.10.4:7001',
    'listen-client-urls: http://10.10.10.4:2379',
    'advertise-client-urls: http://10.10.10.4:2379',
  ].join('\n')

  longTest.each([
    ['no settings', m4],
    ['no settings, bare', { ...m4, bare: true }],
    [
      'a configuration file and two peer URLs',
      {
        ...m4,
        'boot-at': 'never',
        etcd: { flags: ['--config-file', '/etc/etcd.yml'], files: { '/etc/etcd.yml': configFile } },
      },
    ],
  ])('works for a machine with %s', (_, machine) => {
    const failures = check({
      machines: [machine],
      steps: [
        { at: '10s', join: 'm4' },
        { at: '20s', 'replace-member': 'm1', duration: '1s' },
        { at: '35s', 'replace-member': 'm4', duration: '1s' },
      ],
      expect: ['19s', '60s'].map((at) => ({ at, healthy: true, members: FOUR })),
    })
    expect(failures).toEqual([])
  })

  test.each(sampleCases(ETCD_VERSIONS))(
    'grows one member to three, one at a time, on etcd %s',
    (version) => {
      const failures = check({
        'etcd-version': version,
        cluster: 1,
        steps: [{ at: '0s', join: ['m2', 'm3'] }],
        expect: [{ by: '30s', healthy: true, members: THREE }],
        duration: '30s',
      })
      expect(failures).toEqual([])
    },
  )

  test('keeps the cluster from being healthy until the machine has joined', () => {
    const simulation = run({
      steps: [{ at: '10s', join: 'm4' }],
      expect: [{ by: '20s', since: '10s', healthy: true }],
      duration: '20s',
    })
    expect(simulation.expectations()[0]?.at).toBeGreaterThan(11_000_000)
  })

  test('adds a learner, which can be promoted', () => {
    const failures = check({
      steps: [
        { at: '10s', join: { machine: 'm4', learner: true } },
        { at: '20s', etcdctl: 'member promote $m4' },
      ],
      expect: [
        { at: '19s', healthy: false, members: FOUR },
        { at: '21s', healthy: true },
      ],
      duration: '21s',
    })
    expect(failures).toEqual([])
  })

  longTest('only starts a machine that was already added', () => {
    const failures = check({
      steps: [
        { at: '10s', etcdctl: 'member remove $m3' },
        { at: '20s', etcdctl: 'member add m3 --peer-urls=http://10.10.10.3:2380' },
        { at: '21s', join: 'm3' },
      ],
      expect: [
        { at: '30s', healthy: true, members: THREE },
        { at: '30s', since: '21s', event: { kind: 'etcdctl.started' }, count: 0 },
      ],
      duration: '30s',
    })
    expect(failures).toEqual([])
  })

  test('starts an added member without which there is no leader', () => {
    const failures = check({
      cluster: 1,
      steps: [
        { at: '5s', etcdctl: 'member add m2 --peer-urls=http://10.10.10.2:2380' },
        { at: '15s', join: 'm2' },
      ],
      expect: [
        { at: '14s', leader: 'none' },
        { at: '30s', healthy: true, members: ['m1', 'm2'] },
      ],
      duration: '30s',
    })
    expect(failures).toEqual([])
  })

  longTest('asks another member if the leader keeps a peer marked inactive', () => {
    const simulation = run({
      'etcd-version': '3.4',
      seed: '0',
      cluster: 1,
      steps: [
        { at: '5s', etcdctl: 'member add m2 --peer-urls=http://10.10.10.2:2380' },
        { at: '16s', join: ['m2', 'm3'] },
      ],
      duration: '45s',
    })
    const add = recordsOf(simulation, 'etcdctl.started').findLast(({ event }) =>
      event.args.join(' ').includes('member add m3'),
    )
    const peerChanges = recordsOf(simulation, 'journal.line', 'm1')
      .filter(({ t }) => t <= (add?.t ?? 0))
      .flatMap(({ event }) => /peer \w+ became (\w+)/.exec(event.text)?.[1] ?? [])

    expect(recordsOf(simulation, 'raft.became-leader').at(-1)?.machine).toBe('m1')
    expect(peerChanges.at(-1)).toBe('inactive')
    expect(add?.machine).toBe('m2')
    expect(failuresOf(simulation)).toEqual([])
  })

  longTest('continues identically in a fork, and is reproduced by toScenario', () => {
    const simulation = start({ cluster: { size: 3, spares: 1 } })
    simulation.runUntil('10s')
    simulation.apply({ join: 'm4' })
    simulation.runUntil('10.5s')
    const fork = simulation.fork()
    for (const one of [simulation, fork]) one.runUntil('20s')
    const replay = Simulation.start(simulation.toScenario())
    replay.runToEnd()
    expect(fork.members()).toHaveLength(4)
    expect([fork.fingerprint, replay.fingerprint]).toEqual(Array(2).fill(simulation.fingerprint))
  })

  test('names spares for an unknown machine of a running simulation', () => {
    expect(() => start({}).apply({ join: 'm4' })).toThrow(/spares: 1/)
  })

  longTest.each<[Partial<ScenarioInput>, string]>([
    [
      { steps: [{ at: '10s', join: 'm2' }] },
      'The step at 10s (join m2) failed, because m2 is already a member.',
    ],
    [
      {
        // Later releases need more than a minute to notice the power loss.
        'etcd-version': '3.4',
        steps: [
          { at: '10s', crash: 'follower' },
          { at: '15s', join: 'm4' },
        ],
      },
      'it timed out after 30s: "member add" failed with "etcdserver: unhealthy cluster"',
    ],
    [
      {
        steps: [
          { at: '10s', crash: ['m1', 'm2'] },
          { at: '50s', join: 'm4' },
        ],
      },
      'had not finished when the run ended, because the cluster has no leader',
    ],
    [
      {
        machines: [{ ...m4, 'boot-at': 'never', etcd: { flags: ['--no-such-flag'] } }],
        steps: [{ at: '10s', join: 'm4' }],
      },
      'etcd on m4 rejects its settings: flag provided but not defined: -no-such-flag',
    ],
    [
      {
        steps: [
          { at: '10s', isolate: 'm4' },
          { at: '10s', join: 'm4' },
        ],
      },
      'it timed out after 30s: etcd on m4 ',
    ],
    [
      { 'etcd-version': '0.4', cluster: 9, steps: [{ at: '20s', join: 'm10' }] },
      'm10 is a standby, because the cluster is full',
    ],
  ])('fails the step with the reason: %#', (input, reason) => {
    expect(check(input)).toEqual([expect.stringContaining(reason)])
  })

  longTest('leaves a machine off if it was refused', () => {
    const simulation = run({
      'etcd-version': '3.4',
      steps: [
        { at: '10s', crash: 'follower', duration: '20s' },
        { at: '15s', join: { machine: 'm4', timeout: '5s' }, 'allow-failure': true },
      ],
      expect: [{ at: '60s', healthy: true, members: THREE }],
    })
    expect(failuresOf(simulation)).toEqual([])
    expect(simulation.machine('m4')?.power).toBe('off')
  })
})

describe('replace-member', () => {
  test.each(sampleCases(ETCD_VERSIONS.filter(hasV3Api)))('keeps the data on etcd %s', (version) => {
    const failures = check({
      'etcd-version': version,
      steps: [
        { at: '9s', etcdctl: 'put /a 1' },
        { at: '10s', 'replace-member': 'leader', as: 'old' },
        { at: '30s', heal: 'old' },
      ],
      expect: [
        { at: '29s', healthy: true, members: ['leader', 'follower'] },
        { at: '40s', healthy: true, store: { '/a': '1' }, on: 'old' },
      ],
      duration: '40s',
    })
    expect(failures).toEqual([])
  })

  longTest('does not remove the only voter, even if etcd would accept that', () => {
    const failures = check({
      cluster: { size: 1, flags: ['--strict-reconfig-check=false'] },
      steps: [{ at: '5s', 'replace-member': 'm1', duration: '1s', 'allow-failure': true }],
      expect: [{ at: '10s', healthy: true }],
      duration: '10s',
    })
    expect(failures).toEqual([])
  })

  longTest('joins again after a long idle period', () => {
    const failures = check({
      steps: [{ at: '10s', 'replace-member': 'm2', duration: '24h' }],
      expect: [{ at: '25h', healthy: true, members: THREE }],
      duration: '25h',
    })
    expect(failures).toEqual([])
  })
})
