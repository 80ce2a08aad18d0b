import { describe, expect, test } from 'vitest'
import { runScenario } from '../../../../src/index.ts'
import { longTest } from '../../../support/long-suite.ts'
import {
  bareWorld,
  bootstrapSteps,
  EXISTING,
  peerUrl,
  start,
  summarize,
  type TimedStep,
} from './clusters.ts'

const etcdctl = (run: string, via = 'm1') => ({ etcdctl: { run, from: via } })
const THREE = bootstrapSteps(1, 2, 3)

longTest(
  'names the member whose --initial-cluster differs from that of the working cluster',
  () => {
    const typo = `m1=${peerUrl(1)},m2=${peerUrl(22)},m3=${peerUrl(3)}`
    const world = bareWorld(3, [
      [0, start(1, [1, 2, 3])],
      [0, start(2, [1, 2, 3])],
      [0, start(3, [1, 2, 3], { ETCD_INITIAL_CLUSTER: typo })],
      [10, etcdctl('put /colour green')],
    ])
    const [diagnosis, ...others] = runScenario(world).explain()

    expect(others).toEqual([])
    expect(diagnosis?.cause).toMatch(
      /on m1 and m2 has m2=http:\/\/10.10.10.2:2380, but the value on m3 has m2=http:\/\/10.10.10.22:2380\.$/,
    )
    expect(diagnosis?.machine).toBe('m3')
  },
)

longTest(
  'restores quorum by restarting the crashed member when another was added but never started',
  () => {
    const stray = etcdctl('member add m4 --peer-urls=http://10.10.10.44:2380')
    const world = bareWorld(3, [...THREE, [10, stray], [15, { crash: 'm2' }]])
    const [diagnosis] = runScenario(world).explain()

    expect(diagnosis?.fix?.text).toMatch(/^Bring m2 back/)
  },
)

const LOST: readonly TimedStep[] = [
  ...THREE,
  [10, { crash: { machine: 'm3', disk: 'wiped' } }],
  [12, { boot: 'm3' }],
  [13, start(3, [1, 2, 3], EXISTING)],
]

longTest('replaces a member that fails to start on a wiped disk', () => {
  const [diagnosis] = runScenario(bareWorld(3, LOST)).explain()

  expect(diagnosis?.name).toBe('lost-disk')
  expect(diagnosis?.fix).toMatchObject({
    kind: 'runbook',
    runbook: 'replace-member',
    machine: 'm3',
  })
})

longTest('reports one cause for a partly applied fix, with only the effects that follow it', () => {
  const world = bareWorld(3, [
    ...LOST,
    [20, etcdctl('member remove $m3')],
    [22, etcdctl(`member add m3 --peer-urls=${peerUrl(3)}`)],
    [24, start(3, [1, 2, 3], EXISTING)],
  ])

  expect(summarize(world)).toEqual(['removed-member m3'])
  expect(runScenario(world).explain()[0]?.effects).toEqual([
    'm3 has not served clients since starting at 24 s',
  ])
})

const wiped = (machine: string) => ({ crash: { machine, disk: 'wiped' as const } })

test('recovers a cluster that has authentication, without printing the password', () => {
  const commands = ['put a 1', 'user add root:hunter2', 'user grant-role root root', 'auth enable']
  const world = bareWorld(2, [
    ...bootstrapSteps(1, 2),
    ...commands.map((run, index): TimedStep => [5 + index, etcdctl(run)]),
    [10, wiped('m2')],
  ])
  const [diagnosis] = runScenario(world).explain()

  expect(diagnosis?.fix).toMatchObject({
    kind: 'runbook',
    runbook: 'recover-from-quorum-loss',
    machine: 'm1',
  })
  expect(JSON.stringify(diagnosis)).not.toContain('hunter2')
})

describe('etcd 0.4', () => {
  const start04 = (number: number, peer?: number) => {
    const args = [
      `-name=m${number}`,
      '-data-dir=/data',
      `-addr=10.10.10.${number}:4001`,
      `-peer-addr=10.10.10.${number}:7001`,
    ]
    const peers = peer === undefined ? [] : [`-peers=10.10.10.${peer}:7001`]
    return { start: { machine: `m${number}`, flags: [...args, ...peers] } }
  }
  const afterLoss = (keys: number, ...more: readonly TimedStep[]) => {
    const steps: readonly TimedStep[] = [
      [0, start04(1)],
      [1, start04(2, 1)],
      ...Array.from(
        { length: keys },
        (_, key): TimedStep => [
          3,
          { put: { key: `/${key}`, value: 'v', from: 'm1', api: 'v2' as const } },
        ],
      ),
      [4, wiped('m2')],
      ...more,
    ]
    return runScenario(bareWorld(2, steps, { 'etcd-version': '0.4' })).explain()
  }

  test('notices keys on the disk of a stopped member', () => {
    expect(afterLoss(1, [5, { kill: 'm1' }], [5, { boot: 'm2' }], [6, start04(2)])).toMatchObject([
      { cause: 'The disk of m1 has keys that the running cluster lacks.' },
    ])
  })
})
