import { expect, test } from 'vitest'
import { runScenario, scenario } from '../../../../src/index.ts'
import { longTest } from '../../../support/long-suite.ts'
import { bareWorld, bootstrapSteps, start, summarize, type TimedStep } from './clusters.ts'

const etcdctl = (run: string, from = 'm1') => ({ etcdctl: { run, from } })
const THREE = bootstrapSteps(1, 2, 3)
const ALL = ['m1', 'm2', 'm3']
const restartAll = (second: number, env = {}) =>
  [1, 2, 3].map((number): TimedStep => [second, start(number, [1, 2, 3], env)])

longTest('a cluster is healthy only if every member is there', () => {
  expect(runScenario(bareWorld(3, THREE)).health()).toEqual({
    isHealthy: true,
    clusters: [ALL],
    problems: [],
  })
  expect(runScenario(bareWorld(3, [...THREE, [9, { kill: 'm3' }]])).health()).toMatchObject({
    isHealthy: false,
    problems: [{ kind: 'stopped', machine: 'm3' }],
  })
})

test('old data directories keep members with one list apart', () => {
  const alone = [1, 2, 3].map((number): TimedStep => [0, start(number, [number])])
  const writes: readonly TimedStep[] = [
    [4, etcdctl('put a 1')],
    [4, etcdctl('put b 2', 'm3')],
  ]
  const run = runScenario(bareWorld(3, [...alone, ...writes, [5, { kill: ALL }], ...restartAll(6)]))
  const [diagnosis, ...others] = run.explain()

  expect(run.health()?.isHealthy).toBe(false)
  expect(others).toEqual([])
  expect(diagnosis).toMatchObject({ name: 'initial-cluster-ignored' })
  expect(diagnosis?.fix).toMatchObject({ runbook: 'rejoin-after-split-brain' })
})

longTest('an empty cluster in other data directories is not healthy', () => {
  const steps: readonly TimedStep[] = [
    ...THREE,
    [6, etcdctl('put a 1')],
    [7, { kill: ALL }],
    ...restartAll(8, { ETCD_DATA_DIR: '/other' }),
  ]

  expect(summarize(bareWorld(3, steps)).join()).toMatch(/^wrong-data-dir [m\d+]+$/)
})

test('reports a lease that elections have kept alive', () => {
  const steps = [
    { at: '0s', ...start(1, [1]) },
    { at: '3s', ...etcdctl('lease grant 20'), as: 'lease' },
    { at: '15s', kill: 'm1' },
    { at: '16s', ...start(1, [1]) },
    { at: '28s', ...etcdctl('lease timetolive $lease') },
  ]

  expect(summarize(bareWorld(1, [[20, start(1, [1])]], { steps }))).toEqual(['lease-extended m1'])
})

test.each([
  ['still has its lease', [], ['lease-extended m1']],
  ['was written again without it', [{ at: '5s', ...etcdctl('put a 2') }], []],
])('a key that is read after its TTL and %s', (_, writes, expected) => {
  const steps = [
    { at: '0s', ...start(1, [1]) },
    { at: '3s', ...etcdctl('lease grant 20'), as: 'lease' },
    { at: '4s', ...etcdctl('put a 1 --lease=$lease') },
    ...writes,
    { at: '15s', kill: 'm1' },
    { at: '16s', ...start(1, [1]) },
    { at: '28s', ...etcdctl('get a') },
  ]

  expect(summarize(bareWorld(1, [[20, start(1, [1])]], { steps }))).toEqual(expected)
})

longTest('replaces a member that runs as a service', () => {
  const steps = [
    { at: '8s', ...etcdctl('put a 1') },
    { at: '9s', crash: { machine: 'm3', disk: 'wiped' as const }, duration: '1s' },
  ]
  const world = scenario({ cluster: 3, steps, duration: '18s' })

  expect(summarize(world)).toEqual(['lost-disk m3'])
})

test('reports an upgrade that skips a version', () => {
  const steps = [{ at: '10s', upgrade: { machine: 'm1', to: '3.7' as const } }]
  const world = scenario({ 'etcd-version': '3.5', cluster: 1, steps, duration: '18s' })

  expect(summarize(world)).toEqual(['skipped-version m1'])
})

test('reports that etcd 3.7 ignores ETCD_DISCOVERY', () => {
  const env = {
    ETCD_INITIAL_CLUSTER: null,
    ETCD_ENABLE_V2: null,
    ETCD_DISCOVERY: 'https://discovery.etcd.io/a',
  }
  const steps = [1, 2].map((number): TimedStep => [number, start(number, [], env)])

  expect(summarize(bareWorld(2, steps, { 'etcd-version': '3.7' })).join()).toMatch(
    /^discovery-ignored [m\d+]+$/,
  )
})

longTest('a member that listens with TLS at an http:// peer URL is not healthy', () => {
  const tls = { ETCD_LISTEN_PEER_URLS: 'https://0.0.0.0:2380', ETCD_PEER_AUTO_TLS: 'true' }
  const run = runScenario(bareWorld(3, [...THREE.slice(0, 2), [2, start(3, [1, 2, 3], tls)]]))

  expect(run.health()?.problems).toEqual([{ kind: 'peer-unreachable', machine: 'm3' }])
  expect(run.explain().map(({ name }) => name)).toEqual(['peer-scheme-mismatch'])
})
