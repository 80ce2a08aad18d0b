// What a diagnosis says about the history of a run, its requests and the steps that are left.
import { expect, test } from 'vitest'
import { runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'
import { longTest } from '../../support/long-suite.ts'

type Step = NonNullable<ScenarioInput['steps']>[number]

const explain = (input: ScenarioInput) => runScenario(scenario(input)).explain()
const matching = (pattern: RegExp) => expect.stringMatching(pattern)
const URLS = ['http://10.10.10.1:2380', 'http://10.10.10.2:2380']

longTest(
  'members that bootstrap another cluster after a wipe are explained by that history',
  () => {
    const machine = ['m1', 'm2']
    const flags = [`--initial-cluster=m1=${URLS[0]},m2=${URLS[1]}`, '--initial-cluster-token=two']
    const steps: Step[] = [
      { at: '4s', etcdctl: 'put a 1' },
      { at: '5s', crash: machine },
      { at: '6s', wipe: machine },
      { at: '7s', boot: { machine, flags } },
    ]

    expect(explain({ cluster: 3, steps, duration: '13s' })).toMatchObject([
      {
        cause: matching(
          /^m1 and m2 were in one cluster with m3, but m1 lost its disk at 6 s, and bootstrapped again at 8(\.\d)? s; m2 lost.*--initial-cluster-token differ too/,
        ),
        fix: {
          text: matching(/^Choose which cluster to keep\. .*m3 would discard the write of "a"/),
        },
      },
    ])
  },
)

longTest(
  'different names for the same peer URLs are not why two clusters were bootstrapped',
  () => {
    const flags = [
      `--initial-cluster=other=${URLS[0]},m2=${URLS[1]}`,
      '--initial-cluster-token=two',
    ]
    const steps: Step[] = [
      { at: '0.1s', crash: 'm2' },
      { at: '0.2s', boot: { machine: 'm2', flags } },
    ]

    expect(explain({ cluster: 2, steps, duration: '3s' })).toMatchObject([
      { cause: matching(/same peer URLs .* different values of --initial-cluster-token/) },
    ])
  },
)

test('an outage is dated by the crash, not by a later wipe', () => {
  const steps: Step[] = [
    { at: '4s', crash: 'm2' },
    { at: '6s', wipe: 'm2' },
  ]

  expect(explain({ cluster: 2, steps, duration: '12s' })).toMatchObject([
    { effects: [matching(/committed since 4 s$/)] },
  ])
})

test.each<[Omit<Step, 'at'>, string]>([
  [{ etcdctl: '--endpoints=10.10.10.1:99 get a' }, '"etcdctl get --endpoints=10.10.10.1:99 a"'],
  [{ curl: { url: 'http://10.10.10.1:99/health' } }, '"GET http://10.10.10.1:99/health"'],
  [{ curl: { url: 'http://10.10.10.1:99/health' }, as: 'probe' }, '"probe"'],
])('a request is called by its command unless it has a name: %j', (step, name) => {
  expect(explain({ cluster: 1, steps: [{ at: '3s', ...step }], duration: '9s' })).toMatchObject([
    { cause: expect.stringContaining(name), effects: [expect.stringContaining(name)] },
  ])
})

const FULL = { size: 1, flags: ['--quota-backend-bytes=1'] }

test('a full database is not attributed to a flag, and its advice omits the steps already taken', () => {
  const steps = ['put a 1', 'compaction 1', 'defrag', 'put a 2'].map(
    (etcdctl, index): Step => ({ at: `${3 + index}s`, etcdctl, 'allow-failure': true }),
  )

  expect(explain({ cluster: FULL, steps, duration: '7s' })).toMatchObject([
    {
      cause: expect.not.stringContaining('--quota'),
      fix: { text: matching(/^Run "etcdctl alarm disarm", and/) },
    },
  ])
})

test('advice about a flag says if the machine takes its settings from a file', () => {
  const etcd = {
    flags: ['--config-file=/etc/etcd.yml'],
    files: { '/etc/etcd.yml': 'quota-backend-bytes: 1\ndata-dir: /new\n' },
  }
  const steps: Step[] = [
    { at: '0.1s', crash: 'm1' },
    { at: '0.2s', boot: { machine: 'm1', etcd } },
    { at: '4s', etcdctl: { run: '--endpoints=localhost:2379 put a 1', from: 'm1' } },
  ]

  expect(explain({ cluster: 1, steps, duration: '5s' })[0]?.fix?.text).toMatch(
    /m1 ignores flags, and reads its settings from \/etc\/etcd\.yml\.$/,
  )
})

test('advice about a flag names the variable that holds the setting', () => {
  const etcd = { env: { ETCD_QUOTA_BACKEND_BYTES: '4GB' } }
  const steps: Step[] = [
    { at: '0.1s', crash: 'm1' },
    { at: '0.2s', boot: { machine: 'm1', etcd } },
  ]

  expect(explain({ cluster: 1, steps, duration: '3s' })[0]?.fix?.text).toMatch(
    /change ETCD_QUOTA_BACKEND_BYTES instead/,
  )
})

test('advice to restore a snapshot says that none was saved', () => {
  const steps: Step[] = [
    { at: '3s', etcdctl: 'put a 1' },
    { at: '4s', crash: { machine: 'm1', disk: 'wiped' }, duration: '1s' },
  ]

  expect(explain({ cluster: 1, steps, duration: '9s' })[0]?.fix?.text).toMatch(
    /^No snapshot was saved in this run/,
  )
})

test('a resolved cause is dated, and has no advice', () => {
  const steps: Step[] = [
    { at: '3s', etcdctl: 'put a 1', 'allow-failure': true },
    { at: '4s', etcdctl: 'alarm disarm' },
  ]

  expect(explain({ cluster: FULL, steps, duration: '5s' })).toMatchObject([
    { cause: matching(/^Just before 4 s: The database of m1 has reached/), fix: null },
  ])
})

test('a member that starts on an empty directory is not said to continue an old cluster', () => {
  const steps: Step[] = [
    { at: '4s', reboot: { machine: 'm1', flags: ['--data-dir=/other'] } },
    { at: '8s', crash: 'm2' },
  ]

  expect(explain({ 'etcd-version': '0.4', cluster: 3, steps, duration: '14s' })).toMatchObject([
    {
      cause: matching(
        /^m1 bootstrapped a new cluster .* empty data directory\..* m2 has been down/,
      ),
    },
  ])
})

longTest(
  'a lease whose responses are lost is not said to have expired when its client gave up',
  () => {
    const steps: Step[] = [
      { at: '3s', etcdctl: 'lease grant 5', as: 'lease' },
      { at: '4s', etcdctl: 'lease keep-alive $lease', 'allow-failure': true },
      { at: '7s', 'partition-oneway': { from: 'm1', to: 'operator' }, duration: '9s' },
    ]

    expect(explain({ cluster: 1, steps, duration: '18s' })).toMatchObject([
      { effects: [matching(/was reported as expired by etcdctl/)] },
    ])
  },
)

longTest('packet loss is not blamed for the campaigns of a member that hears nobody', () => {
  const steps: Step[] = [
    { at: '5s', select: { role: 'follower', as: 'deaf' } },
    { at: '5s', 'partition-oneway': { from: '*', to: 'deaf' } },
    { at: '5s', 'packet-loss': { from: 'deaf', to: '*', rate: '50%' } },
  ]

  expect(explain({ 'etcd-version': '3.4', cluster: 3, steps, duration: '30s' })).toMatchObject([
    { cause: matching(/cut link from any machine/) },
  ])
})

longTest('members that were each restored alone are one problem', () => {
  const restore = (machine: string, url: string): Step => ({
    at: '8s',
    etcdutl: {
      from: machine,
      run: `snapshot restore a.db --name=${machine} --data-dir=${machine}.etcd --initial-advertise-peer-urls=${url} --initial-cluster=${machine}=${url}`,
    },
  })
  const machines = ['m1', 'm2', 'm3']
  const steps: Step[] = [
    { at: '5s', etcdctl: { run: 'snapshot save a.db', to: 'm1' } },
    { at: '6s', kill: machines },
    { at: '7s', wipe: machines },
    ...machines.map((machine, index) => restore(machine, `http://10.10.10.${index + 1}:2380`)),
  ]

  expect(explain({ cluster: 3, steps, duration: '25s' })).toMatchObject([
    { cause: matching(/m2 and m3 run 2 other clusters, and clusters do not merge\.$/) },
  ])
})

longTest('a slow disk is not blamed for a member that a partition cuts off', () => {
  const steps: Step[] = [
    { at: '4s', 'slow-disk': { machine: ['m1', 'm2', 'm3'], by: '20ms' } },
    { at: '5s', isolate: 'm1' },
  ]

  expect(explain({ cluster: 3, steps, duration: '20s' })).toMatchObject([{ name: 'partitioned' }])
})

test('an upgrade that is reported as having no effect does not restart etcd', () => {
  const steps: Step[] = [{ at: '3s', upgrade: { machine: 'm1', to: '3.5' } }]
  const run = runScenario(scenario({ 'etcd-version': '3.5', cluster: 1, steps, duration: '5s' }))

  expect(run.failures).toMatchObject([{ message: matching(/had no effect/) }])
  expect([...run.trace].filter(({ event }) => event.kind === 'process.exited')).toEqual([])
})

longTest('members that now run a restored cluster are not said to rejoin by themselves', () => {
  const pair = `--initial-cluster=m1=${URLS[0]},m2=${URLS[1]}`
  const restores = ['m1', 'm2'].map(
    (from, index): Step => ({
      at: '7s',
      etcdutl: {
        from,
        run: `snapshot restore a.db --data-dir=/r --name=${from} ${pair} --initial-advertise-peer-urls=${URLS[index]}`,
      },
    }),
  )
  const steps: Step[] = [
    { at: '5s', etcdctl: { run: 'snapshot save a.db', to: 'm1' } },
    ...restores,
    { at: '8s', crash: ['m1', 'm2'] },
    { at: '9s', boot: { machine: ['m1', 'm2'], flags: ['--data-dir=/r'] } },
  ]

  expect(explain({ cluster: 3, steps, duration: '25s' })).toMatchObject([
    { cause: matching(/^The restore of a snapshot/), fix: { text: matching(/^Choose which/) } },
  ])
})

longTest(
  'the firewall that keeps a learner from starting comes before its failed promotion',
  () => {
    const steps: Step[] = [
      { at: '4s', firewall: { to: 'm1', port: 2380 } },
      { at: '5s', join: { machine: 'm2', learner: true }, 'allow-failure': true },
      { at: '20s', etcdctl: { run: 'member promote $m2', to: 'm1' } },
    ]

    expect(explain({ cluster: 1, steps, duration: '40s' })).toMatchObject([
      { cause: matching(/^A firewall/), resolvedAt: null },
      { name: 'learner-not-ready' },
    ])
  },
)

longTest('advice for etcd 0.4 names no command of later versions', () => {
  const steps: Step[] = [{ at: '6s', reboot: { machine: 'm3', 'private-ipv4': '10.10.10.13' } }]
  const [diagnosis] = explain({ 'etcd-version': '0.4', cluster: 3, steps, duration: '25s' })

  expect(diagnosis?.fix?.text).toMatch(/^Give m3 its old address back/)
})
