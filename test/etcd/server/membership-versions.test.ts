// Membership, bootstrap, upgrades and downgrades on both sides of each change between releases. The
// results on 3.6 and 3.7 come from the source.

import { describe, expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import type { EtcdVersion } from '../../../src/base/version.ts'
import { type Run, runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'
import { journalOf, resultsOf, runOnBareMachines, start } from './bare-cluster.ts'

type Steps = NonNullable<ScenarioInput['steps']>

const EXISTING = '--initial-cluster-state=existing'
const addLearner = (n: number) => `member add m${n} --learner --peer-urls=http://10.10.10.${n}:2380`

const ctl = (at: number, run: string, as?: string, to = 'm1'): Steps[number] => ({
  at: `${at}s`,
  etcdctl: { run, to, from: to },
  ...(as === undefined ? {} : { as }),
})

/** Starts a member of the cluster that consists of m1 to m`size`. */
const launch = (at: number, machine: string, size: number, ...args: readonly string[]) => ({
  at: `${at}s`,
  ...start(
    machine,
    Array.from({ length: size }, (_, n) => `m${n + 1}`),
    { args, env: { ETCD_ENABLE_V2: 'false' } },
  ),
})

const kill = (at: number, machine: string): Steps[number] => ({ at: `${at}s`, kill: machine })
const upgrade = (at: number, to: EtcdVersion, machine = 'm1') => ({
  at: `${at}s`,
  upgrade: { machine, to },
})

const onBare = (version: EtcdVersion, steps: Steps, duration = 30, seed = '1') =>
  runOnBareMachines(['m1', 'm2', 'm3'], {
    'etcd-version': version,
    seed,
    steps,
    duration: `${duration}s`,
  })

const onCluster = (
  version: EtcdVersion,
  cluster: ScenarioInput['cluster'],
  steps: Steps,
  end = 40,
) => runScenario(scenario({ 'etcd-version': version, cluster, steps, duration: `${end}s` }))

/** Returns the codes with which etcd exited by itself on a machine. */
const exitsOf = ({ trace }: Run, name: string): readonly number[] =>
  [...trace.from(1)].flatMap(({ machine, event }) =>
    machine === name && event.kind === 'process.exited' && event.program === 'etcd'
      ? (event.code ?? [])
      : [],
  )

describe('a learner', () => {
  const withLearner = [launch(0, 'm1', 1), ctl(6, addLearner(2)), launch(7, 'm2', 2, EXISTING)]
  const update = ctl(10, 'member update $m2 --peer-urls=http://10.10.10.2:2380')

  test.each([
    ['3.5', 'false', 'can only promote a learner member', '0 OK'],
    ['3.6', 'true', 'promoted', 'not supported for learner'],
  ] as const)(
    'on %s, is listed as a learner after an update: %s',
    (version, flag, promote, put) => {
      const run = onBare(version, [
        ...withLearner,
        update,
        ctl(11, 'member list', 'list'),
        ctl(12, 'put a 1', 'put', 'm2'),
        ctl(20, 'member promote $m2', 'promote'),
      ])
      expect(resultsOf(run)).toMatchObject({
        list: expect.stringContaining(`10.10.10.2:2379, ${flag}`),
        put: expect.stringContaining(put),
        promote: expect.stringContaining(promote),
      })
    },
  )

  test('has no vote after an update, and keeps its listing across an upgrade', () => {
    const steps = [update, kill(11, 'm2'), upgrade(12, '3.6'), ctl(20, 'member list', 'list')]
    const { list } = resultsOf(onBare('3.5', [...withLearner, ...steps]))
    expect(list).toContain('10.10.10.2:2379, false')
  })

  test.each([
    ['3.4', /^5 /],
    ['3.5', /^0 .*Snapshot saved/s],
  ] as const)('on %s, answers "snapshot save" with %s', (version, result) => {
    const save = ctl(10, 'snapshot save s.db --command-timeout=2s', 'save', 'm2')
    expect(resultsOf(onBare(version, [...withLearner, save])).save).toMatch(result)
  })

  test.each(
    sampleCases([
      ['3.4', 2],
      ['3.5', 1],
    ] as const),
  )('in the snapshot of %s, leaves %i after --force-new-cluster', (version, count) => {
    const run = onBare(version, [
      launch(0, 'm1', 1, '--snapshot-count=1'),
      ctl(6, addLearner(2)),
      ...[7, 8].map((at) => ctl(at, 'put a 1')),
      kill(9, 'm1'),
      launch(10, 'm1', 1, '--force-new-cluster'),
      ctl(15, 'member list', 'list'),
    ])
    expect(resultsOf(run).list?.split('\n')).toHaveLength(count)
  })

  test.each(
    sampleCases([
      ['3.4', 'etcdserver: request timed out'],
      ['3.5', 'promoted'],
    ] as const),
  )('on %s with auth, is promoted through a follower with "%s"', (version, output) => {
    const run = onBare(version, [
      launch(0, 'm1', 2),
      launch(0, 'm2', 2),
      ctl(8, addLearner(3)),
      launch(9, 'm3', 3, EXISTING),
      ...['user add root:r', 'user grant-role root root', 'auth enable'].map((command, n) =>
        ctl(12 + n, command),
      ),
      ctl(16, 'member promote $m3 --user=root:r --command-timeout=10s', 'promote', 'follower'),
    ])
    expect(resultsOf(run).promote).toContain(output)
  })
})

describe('with two learners on 3.6', () => {
  const LIMIT = '--max-learners=2'
  const added = [launch(0, 'm1', 1, LIMIT), ctl(6, addLearner(2)), ctl(7, addLearner(3))]

  test.each(
    sampleCases([
      ['joins', 'm2', (...flags: string[]) => [launch(8, 'm2', 3, EXISTING, ...flags)]],
      ['restarts', 'm1', (...flags: string[]) => [kill(8, 'm1'), launch(9, 'm1', 1, ...flags)]],
    ]),
  )('a member that %s needs --max-learners', (_, machine, steps) => {
    const refused = onBare('3.6', [...added, ...steps()], 15)
    expect(exitsOf(refused, machine)).toEqual([1])
    expect(journalOf(refused, machine)).toContain('membership: too many learner members in cluster')
    expect(refused.violations).toEqual([])
    expect(exitsOf(onBare('3.6', [...added, ...steps(LIMIT)], 15), machine)).toEqual([])
  })
})

longTest(
  'a second member with --force-new-cluster may learn from the first that it was removed',
  () => {
    const names = ['m1', 'm2', 'm3']
    const steps = [
      ...names.flatMap((name) => [launch(0, name, 3), kill(6, name)]),
      launch(7, 'm1', 3, '--force-new-cluster'),
      launch(11, 'm2', 3, '--force-new-cluster'),
    ]
    const outcomes = ['1', '2', '3', '4', '5', '6'].map((seed) =>
      exitsOf(onBare('3.5', steps, 14, seed), 'm2').join(),
    )
    expect(new Set(outcomes)).toEqual(new Set(['', '0', '1']))
  },
)

test.each([
  ['3.5', /^0 OK/],
  ['3.6', /^1 /],
] as const)('on %s, a put to the peer port ends with %s', (version, result) => {
  const put = { at: '5s', etcdctl: 'put a 1 --endpoints=http://10.10.10.1:2380', as: 'put' }
  expect(resultsOf(onCluster(version, 1, [put], 12)).put).toMatch(result)
})

test.each([
  ['3.5', false],
  ['3.6', true],
] as const)('on %s, the version request to a paused peer times out: %s', (version, fails) => {
  const run = onCluster(version, 3, [{ at: '10s', pause: 'follower' }], 25)
  const journals = ['m1', 'm2', 'm3'].map((name) => journalOf(run, name)).join()
  expect(/failed to get version.*deadline exceeded/.test(journals)).toBe(fails)
})

test.each([
  ['3.6', false],
  ['3.7', true],
] as const)('on %s, a joiner with v3 discovery flags is refused: %s', (version, isRefused) => {
  const flags = ['--discovery-token=t', '--discovery-endpoints=http://10.10.10.9:2379', EXISTING]
  const run = onBare(version, [{ at: '0s', start: { machine: 'm1', flags } }], 3)
  expect(journalOf(run, 'm1').includes('discovery URL should not be set')).toBe(isRefused)
})

describe('a v2 request in the log', () => {
  const twice = [upgrade(10, '3.6'), ctl(20, 'put a 1'), ctl(21, 'put a 2'), upgrade(30, '3.7')]

  test('makes 3.7 panic, even after an upgrade through 3.6', () => {
    const run = onCluster('3.5', 1, twice, 35)
    expect(exitsOf(run, 'm1')).toEqual([2])
    expect(journalOf(run, 'm1')).toContain('panic: unmarshal should never fail')
  })

  test.each([
    ['through 3.6', twice],
    ['from 3.5', twice.slice(1)],
  ])('does no harm to an upgrade %s once a snapshot follows it', (_, steps) => {
    const cluster = { size: 1, flags: ['--snapshot-count=1'] }
    const run = onCluster('3.5', cluster, [...steps, ctl(36, 'get a --print-value-only', 'get')])
    expect(resultsOf(run).get).toBe('0 2')
  })

  const writeV2 = (...flags: string[]): Steps => [
    { at: '0s', ...start('m1', ['m1'], { args: flags }) },
    ...[4, 5].map((at) => ({
      at: `${at}s`,
      curl: { url: 'http://10.10.10.1:2379/v2/keys/a', method: 'PUT' as const, body: 'value=1' },
    })),
    kill(6, 'm1'),
  ]
  const restartAs = (version: EtcdVersion, ...flags: string[]) => [
    upgrade(7, version),
    launch(8, 'm1', 1, ...flags),
  ]

  test('that writes a key makes 3.6 panic', () => {
    const run = onBare('3.5', [...writeV2(), ...restartAs('3.6')], 12)
    expect(exitsOf(run, 'm1')).toEqual([2])
    expect(journalOf(run, 'm1')).toContain('detected disallowed v2 WAL')
  })

  test('whose key is in a snapshot from the leader makes 3.6 panic', () => {
    const flags = ['--snapshot-count=1', '--experimental-snapshot-catchup-entries=1']
    const run = onBare('3.5', [
      ...writeV2(...flags).slice(0, -1),
      ctl(7, addLearner(2)),
      upgrade(8, '3.6', 'm2'),
      launch(9, 'm2', 2, EXISTING),
    ])
    expect(exitsOf(run, 'm2')).toEqual([2])
    expect(journalOf(run, 'm2')).toContain('panic: illegal v2store content')
  })

  test.each([
    ['3.5', 'not-yet', undefined],
    ['3.5', 'gone', 'gone'],
    ['3.6', 'gone', 'write-only'],
    ['3.6', 'write-only-skip-check', undefined],
    ['3.7', 'write-only', undefined],
  ] as const)('whose key is in the snapshot stops %s with stage %s as %s', (to, given, stage) => {
    const steps = [...writeV2('--snapshot-count=1'), ...restartAs(to, `--v2-deprecation=${given}`)]
    const journal = journalOf(onBare('3.5', steps, 12), 'm1')
    expect(/custom content in v2store for stage --v2-deprecation=([\w-]+)/.exec(journal)?.[1]).toBe(
      stage,
    )
  })
})

describe('a downgrade', () => {
  const enable = (version: string): Steps[number] => ({
    at: '8s',
    curl: {
      url: 'http://10.10.10.1:2379/v3/maintenance/downgrade',
      method: 'POST',
      body: JSON.stringify({ action: 'ENABLE', version }),
      timeout: '10s',
    },
  })
  const statusesOf = ({ trace }: Run) =>
    [...trace.from(1)].flatMap(({ t, event }) =>
      event.kind === 'client.responded' ? [[event.status, Math.floor(t / seconds(1))]] : [],
    )

  test.each([
    ['3.5', '3.4', [503, 15], [1]],
    ['3.6', '3.5', [200, 8], []],
  ] as const)(
    'from %s to %s is answered with %j, and a restart exits with %j',
    (from, to, ...rest) => {
      const run = onBare(from, [
        launch(0, 'm1', 1),
        enable(to),
        kill(16, 'm1'),
        launch(17, 'm1', 1),
      ])
      expect([statusesOf(run)[0], exitsOf(run, 'm1')]).toEqual(rest)
    },
  )

  test.each(['3.5', '3.6'] as const)('that has lowered the version keeps %s from joining', (to) => {
    const run = runOnBareMachines(['m1', 'm2'], {
      'etcd-version': '3.6',
      'allow-etcd-failure': true,
      steps: [
        launch(0, 'm1', 1),
        enable('3.5'),
        ctl(15, addLearner(2)),
        upgrade(16, to, 'm2'),
        launch(17, 'm2', 2, EXISTING),
      ],
      duration: '30s',
    })
    expect(exitsOf(run, 'm2')).toEqual([1])
    expect(journalOf(run, 'm2')).toContain('incompatible with current running cluster')
  })
})

longTest.each([
  ['3.4', false],
  ['3.5', true],
] as const)('on %s, a message for the previous member at a URL is rejected: %s', (version, is) => {
  // m3 is down while m2 is replaced, and on its return campaigns with the old member list.
  const run = runOnBareMachines(['m1', 'm2', 'm3', 'm4'], {
    'etcd-version': version,
    steps: [
      ...['m1', 'm2', 'm3', 'm4'].map((name) =>
        launch(0, name, 4, '--strict-reconfig-check=false'),
      ),
      kill(6, 'm3'),
      ctl(10, 'member remove $m2'),
      ctl(15, addLearner(2)),
      launch(16, 'm2', 4, EXISTING, '--data-dir=new'),
      { at: '19s', partition: [['m3'], ['m1', 'm4']] },
      launch(20, 'm3', 4),
    ],
    duration: '26s',
  })
  expect(journalOf(run, 'm2')).toContain('ID mismatch')
  expect(journalOf(run, 'm2').includes('rejected Raft message to mismatch member')).toBe(is)
  expect(exitsOf(run, 'm3')).toEqual([])
})

test('3.6 panics on the data directory of a proxy', () => {
  const proxy = launch(1, 'm2', 1, '--proxy=on')
  const steps = [
    launch(0, 'm1', 1),
    proxy,
    kill(5, 'm2'),
    upgrade(6, '3.6', 'm2'),
    launch(7, 'm2', 1),
  ]
  expect(exitsOf(onBare('3.5', steps, 9), 'm2')).toEqual([2])
})

longTest('a proxy answers a peer request that reaches its client port', () => {
  const run = onBare('3.4', [
    launch(0, 'm1', 1),
    {
      at: '3s',
      ...start('m2', ['m1'], {
        env: { ETCD_PROXY: 'on', ETCD_LISTEN_CLIENT_URLS: 'http://0.0.0.0:2380' },
      }),
    },
    ctl(6, addLearner(2)),
  ])
  // Without an answer, the request would time out instead.
  expect(journalOf(run, 'm2')).toContain('started listening on client requests')
  expect(journalOf(run, 'm1')).not.toContain('i/o timeout')
})

longTest('a member that boots late does not stay inactive on the leader', () => {
  // Real 3.4.23 accepted the addition in 12 of 12 runs.
  const add = { at: '45s', etcdctl: { run: addLearner(4), to: 'leader' }, as: 'add' }
  const cluster = { size: 3, 'boot-at': '0s..20s' }
  for (const seed of ['3', '8', '9']) {
    const input = { 'etcd-version': '3.4', seed, cluster, steps: [add], duration: '47s' }
    expect(resultsOf(runScenario(scenario(input))).add).toContain('added')
  }
})

test('a member that restarts alone after a power loss has the last write in its store', () => {
  const run = runScenario(
    scenario({
      cluster: 3,
      steps: [
        { at: '8s', etcdctl: 'put a 1' },
        { at: '9s', crash: ['m1', 'm2', 'm3'] },
        { at: '10s', boot: 'm1' },
      ],
      expect: [
        { at: '20s', store: { a: '1' }, on: 'm1' },
        { at: '20s', healthy: false },
      ],
      duration: '20s',
    }),
  )
  expect(run.failures).toEqual([])
})
