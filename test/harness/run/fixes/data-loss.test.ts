import { expect, test } from 'vitest'
import { runScenario } from '../../../../src/index.ts'
import {
  bareWorld,
  bootstrapSteps,
  EXISTING,
  peerUrl,
  start,
  summarize,
  type TimedStep,
  WORKS,
} from './clusters.ts'

const etcdctl = (run: string, via = 'm1') => ({ etcdctl: { run, from: via } })
const THREE = bootstrapSteps(1, 2, 3)

test('joins a member with a wrong --initial-cluster to the working cluster without losing keys', () => {
  const typo = `m1=${peerUrl(1)},m2=${peerUrl(22)},m3=${peerUrl(3)}`
  const world = bareWorld(3, [
    [0, start(1, [1, 2, 3])],
    [0, start(2, [1, 2, 3])],
    [0, start(3, [1, 2, 3], { ETCD_INITIAL_CLUSTER: typo })],
    [10, etcdctl('put /colour green')],
  ])
  const [diagnosis, ...others] = runScenario(world).verifyFixes()

  expect(others).toEqual([])
  expect(diagnosis?.cause).toMatch(
    /on m1 and m2 has m2=http:\/\/10.10.10.2:2380, but the value on m3 has m2=http:\/\/10.10.10.22:2380\.$/,
  )
  expect(diagnosis?.steps.filter(({ kind }) => kind === 'move-dir')).toEqual([
    { kind: 'move-dir', machine: 'm3', from: 'm3.etcd', to: 'm3.etcd.old' },
  ])
  expect(diagnosis?.outcome).toBe(WORKS)
  expect(diagnosis?.verification).toMatch(/every surviving key can be read/)
})

test('restores quorum by restarting the crashed member when another was added but never started', () => {
  const stray = etcdctl('member add m4 --peer-urls=http://10.10.10.44:2380')
  const world = bareWorld(3, [...THREE, [10, stray], [15, { crash: 'm2' }]])
  const [diagnosis] = runScenario(world).verifyFixes()

  expect(diagnosis?.fix).toMatch(/^Bring m2 back/)
  expect(diagnosis?.outcome).toBe(WORKS)
})

const LOST: readonly TimedStep[] = [
  ...THREE,
  [10, { crash: { machine: 'm3', disk: 'wiped' } }],
  [12, { boot: 'm3' }],
  [13, start(3, [1, 2, 3], EXISTING)],
]

test('advises moving the data directory aside after a failed start on a wiped disk', () => {
  const [diagnosis] = runScenario(bareWorld(3, LOST)).verifyFixes()

  expect(diagnosis?.name).toBe('lost-disk')
  expect(diagnosis?.commands).toContain('mv m3.etcd m3.etcd.old')
})

test('reports one cause for a partly applied fix, with only the effects that follow it', () => {
  const world = bareWorld(3, [
    ...LOST,
    [20, etcdctl('member remove $m3')],
    [22, etcdctl(`member add m3 --peer-urls=${peerUrl(3)}`)],
    [24, start(3, [1, 2, 3], EXISTING)],
  ])

  expect(summarize(world)).toEqual([`removed-member m3: ${WORKS}`])
  expect(runScenario(world).verifyFixes()[0]?.effects).toEqual([
    expect.stringMatching(/^etcd on m3 exited at 24.1 s \("tocommit/),
  ])
})
