import { expect, test } from 'vitest'
import { longTest } from '../../support/long-suite.ts'
import { etcdctl, journalOf, runOnBareMachines, start } from './bare-cluster.ts'

const ALL = ['m1', 'm2', 'm3'] as const
const startAll = ALL.map((machine, index) => ({ at: `${index}s`, ...start(machine, ALL) }))
const write = { at: '10s', put: { from: 'm1', key: '/a', value: '1', api: 'v2' as const } }
const read = (machine: string) => ({
  at: '48s',
  get: { from: machine, key: '/a', api: 'v2' as const },
  as: machine,
})

longTest('a member that rejoins a rebootstrapped cluster keeps its old data and diverges', () => {
  const run = runOnBareMachines(ALL, {
    steps: [
      ...startAll,
      write,
      { at: '15s', kill: 'm1' },
      { at: '15s', crash: { machine: 'm2', disk: 'wiped' } },
      { at: '15s', crash: { machine: 'm3', disk: 'wiped' } },
      { at: '19s', ...start('m2', ALL) },
      { at: '19s', ...start('m3', ALL) },
      { at: '30s', ...start('m1', ALL) },
      read('m1'),
      read('m2'),
    ],
    expect: [
      { at: '49s', response: 'm1', status: 200 },
      { at: '49s', response: 'm2', status: 404 },
      { by: '49s', violated: 'state-machine-safety' },
    ],
    duration: '50s',
  })

  expect(run.verdict).toEqual({ kind: 'passed' })
})

longTest(
  'conflicting committed entries are reported as a violation without flooding the run with events',
  () => {
    const run = runOnBareMachines(ALL, {
      steps: [
        ...startAll,
        { at: '10s', kill: 'm1' },
        { at: '15s', kill: 'm2' },
        { at: '15s', pause: 'm3' },
        { at: '16s', wipe: 'm2' },
        { at: '20s', ...start('m2', ALL) },
        { at: '30s', ...start('m1', ALL) },
        { at: '40s', resume: 'm3' },
      ],
      expect: [{ by: '50s', violated: 'committed-entries-durable' }],
      duration: '50s',
    })

    expect(run.verdict).toEqual({ kind: 'passed' })
    expect(run.end.events).toBeLessThan(20_000)
  },
)

test('--force-new-cluster removes the other members, which then exit', () => {
  const run = runOnBareMachines(ALL, {
    steps: [
      ...startAll,
      { at: '10s', kill: 'm3' },
      { at: '12s', ...start('m3', ALL, { env: { ETCD_FORCE_NEW_CLUSTER: 'true' } }) },
    ],
    expect: [
      { by: '15s', 'exit-code': 0, on: 'm1' },
      { by: '15s', 'exit-code': 0, on: 'm2' },
      { by: '15s', leaders: ['m3'], members: ['m3'], on: 'm3' },
    ],
    duration: '20s',
  })

  expect(run.verdict).toEqual({ kind: 'passed' })
})

test('removing the last member panics before the client gets a response', () => {
  const run = runOnBareMachines(['m1'], {
    steps: [
      { at: '0s', ...start('m1', ['m1'], { args: ['--strict-reconfig-check=false'] }) },
      {
        at: '10s',
        curl: { method: 'DELETE', url: 'http://10.10.10.1:2379/v2/members/$m1', from: 'm1' },
        as: 'remove',
      },
    ],
    expect: [
      { by: '11s', 'exit-code': 2, on: 'm1' },
      { by: '11s', journal: 'panic: removed all voters', on: 'm1' },
      { by: '11s', response: 'remove', failure: 'reset' },
    ],
    duration: '12s',
  })

  expect(run.verdict).toEqual({ kind: 'passed' })
})

test('a learner panics under --force-new-cluster, but runs again without the flag', () => {
  const both = ['m1', 'm2']
  const joins = { env: { ETCD_INITIAL_CLUSTER_STATE: 'existing' } }
  const run = runOnBareMachines(both, {
    steps: [
      { at: '0s', ...start('m1', ['m1']) },
      etcdctl('6s', 'member add m2 --learner --peer-urls=http://10.10.10.2:2380'),
      { at: '7s', ...start('m2', both, joins) },
      { at: '10s', kill: both },
      { at: '11s', ...start('m2', both, { args: ['--force-new-cluster'] }) },
      { at: '14s', ...start('m2', both) },
    ],
    duration: '18s',
  })

  const [forced, plain] = journalOf(run, 'm2').split('restarting member')
  expect(forced).toContain('panic: removed all voters')
  expect(plain).not.toContain('panic')
})

longTest('a member learns about new members from a snapshot', () => {
  const four = [...ALL, 'm4']
  const frequentSnapshots = { args: ['--snapshot-count=1', '--strict-reconfig-check=false'] }
  const joins = { ...frequentSnapshots, env: { ETCD_INITIAL_CLUSTER_STATE: 'existing' } }
  const run = runOnBareMachines(four, {
    seed: '3',
    steps: [
      ...ALL.map((machine) => ({ at: '1s', ...start(machine, ALL, frequentSnapshots) })),
      { at: '10s', kill: 'm3' },
      {
        at: '12s',
        etcdctl: { run: 'member add m4 --peer-urls=http://10.10.10.4:2380', from: 'm1' },
      },
      { at: '13s', ...start('m4', four, joins) },
      { at: '16s', kill: ['m1', 'm2'] },
      { at: '17s', ...start('m1', ALL, frequentSnapshots) },
      { at: '17s', ...start('m2', ALL, frequentSnapshots) },
      { at: '25s', ...start('m3', ALL, frequentSnapshots) },
    ],
    expect: [{ at: '30s', members: four, on: 'm3' }],
    duration: '30s',
  })

  expect(run.verdict).toEqual({ kind: 'passed' })
})
