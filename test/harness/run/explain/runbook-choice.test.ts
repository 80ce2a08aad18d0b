// Problems for which an earlier release printed a fix that lost data or went in a circle.

import { expect, test } from 'vitest'
import { runScenario, type ScenarioInput, scenario } from '../../../../src/index.ts'
import { loadScenario } from '../../../../src/node.ts'
import { longTest, sampleCases } from '../../../support/long-suite.ts'
import { bareWorld, bootstrapSteps, start, type TimedStep } from './clusters.ts'

const FIXTURES = 'test/fixtures/diagnosis'

const diagnose = (input: ScenarioInput) => runScenario(scenario(input)).explain()
const wiped = (machine: string) => ({ crash: { machine, disk: 'wiped' as const } })
const upgrade = (machine: string, to: '3.5' | '3.6') => ({
  at: '8s',
  upgrade: { machine, to },
})

test.each(
  sampleCases([
    ['restore-loses-last-write', 'recover-from-quorum-loss', /m2 lost its disk/],
    ['survivor-without-writes', 'recover-from-quorum-loss', /m2 lost its disk/],
    [
      'rollback-then-join',
      'restore-snapshot',
      /without a peer URL.*http:\/\/localhost:2380 for m1/,
    ],
  ]),
)('%s needs the runbook %s, from m1', (name, runbook, cause) => {
  expect(runScenario(loadScenario(`${FIXTURES}/${name}.yaml`)).explain()).toMatchObject([
    { cause: expect.stringMatching(cause), fix: { kind: 'runbook', runbook, machine: 'm1' } },
  ])
})

longTest(
  'recovers from the survivor that served last, not from one that runs with older data',
  () => {
    const steps: readonly TimedStep[] = [
      ...bootstrapSteps(1, 2, 3, 4, 5),
      [8, { kill: 'm1' }],
      [12, { etcdctl: { run: 'put a 1', from: 'm2' } }],
      [13, { kill: 'm2' }],
      ...['m3', 'm4', 'm5'].map((machine): TimedStep => [13, wiped(machine)]),
      [14, start(1, [1, 2, 3, 4, 5])],
    ]

    expect(runScenario(bareWorld(5, steps)).explain()).toMatchObject([
      { fix: { runbook: 'recover-from-quorum-loss', machine: 'm2' } },
    ])
  },
)

longTest(
  'members that have all moved to other addresses need a recovery, not a replacement',
  () => {
    expect(
      runScenario(loadScenario('docs/troubleshooting/new-addresses.yaml')).explain(),
    ).toMatchObject([{ fix: { runbook: 'recover-from-quorum-loss' } }])
  },
)

test('a member that was added but never started needs a start, not a recovery', () => {
  const steps: readonly TimedStep[] = [
    ...bootstrapSteps(1),
    [7, { etcdctl: { run: 'member add m2 --peer-urls=http://10.10.10.2:2380', from: 'm1' } }],
  ]

  expect(runScenario(bareWorld(2, steps)).explain()).toMatchObject([
    { fix: { text: expect.stringMatching(/^Start etcd .* m2 at http/) } },
  ])
})

test('an upgrade with v2 keys is taken back, and the report names the release that ran', () => {
  expect(
    runScenario(loadScenario(`${FIXTURES}/upgrade-with-v2-keys.yaml`)).explain(),
  ).toMatchObject([
    {
      name: 'v2-data',
      cause: expect.stringMatching(/but not in 3\.6\.\d+\./),
      fix: { text: expect.stringContaining('Keep the data directory, go back to etcd 3.5') },
    },
  ])
})

test('a v2 request after an upgrade to 3.6 is not answered with --enable-v2', () => {
  const steps = [
    upgrade('m1', '3.6'),
    { at: '14s', get: { key: '/a', to: 'm1', api: 'v2' as const } },
  ]

  expect(diagnose({ 'etcd-version': '3.5', cluster: 1, steps, duration: '16s' })).toMatchObject([
    {
      cause: expect.stringMatching(/etcd 3\.6\.\d+ does not have/),
      fix: { kind: 'advice', text: expect.stringMatching(/^Switch the client/) },
    },
  ])
})

test('members that all go from 3.6 to 3.5 are to run 3.6 again', () => {
  const steps = ['m1', 'm2'].map((machine) => upgrade(machine, '3.5'))

  expect(diagnose({ 'etcd-version': '3.6', cluster: 2, steps, duration: '16s' })).toMatchObject([
    { fix: { text: expect.stringContaining('run etcd 3.6 on every member') } },
  ])
})

test('a single member with a slow disk needs no longer election timeout', () => {
  const steps = [
    { at: '5s', 'slow-disk': { machine: 'm1', by: '6s' } },
    { at: '8s', etcdctl: 'put a 1' },
  ]

  expect(diagnose({ cluster: 1, steps, duration: '20s' })).toMatchObject([
    { fix: { text: 'Give m1 a fast, dedicated disk.' } },
  ])
})
