import { expect, test } from 'vitest'
import { runScenario } from '../../../../src/index.ts'
import { type At, bareWorld, EXISTING, founded, peerUrl, start, told, WORKS } from './clusters.ts'

const etcdctl = (run: string, via = 'm1') => ({ etcdctl: { run, via } })
const THREE = founded(1, 2, 3)

test('a founder with a wrong list joins the others, who keep what clients have written', () => {
  const typo = `m1=${peerUrl(1)},m2=${peerUrl(22)},m3=${peerUrl(3)}`
  const world = bareWorld(3, [
    [0, start(1, [1, 2, 3])],
    [0, start(2, [1, 2, 3])],
    [0, start(3, [1, 2, 3], { ETCD_INITIAL_CLUSTER: typo })],
    [10, etcdctl('put /colour green')],
  ])
  const [trouble, ...others] = runScenario(world).verifyFixes()

  expect(others).toEqual([])
  expect(trouble?.sentence).toMatch(
    /of m1 and m2 has m2=http:\/\/10.10.10.2:2380, that of m3 has m2=http:\/\/10.10.10.22:2380\.$/,
  )
  expect(trouble?.remedy).toMatch(
    /^Stop m3, empty its data directory \(m3.etcd\), and start it with --initial-cluster-state=existing/,
  )
  expect(trouble?.tried).toMatch(WORKS)
  expect(trouble?.tried).not.toMatch(/gone/)
})

test('a member that is down is started again, though another one has never come', () => {
  const stray = etcdctl('member add m4 --peer-urls=http://10.10.10.44:2380')
  const world = bareWorld(3, [...THREE, [10, stray], [15, { crash: 'm2' }]])
  const [trouble] = runScenario(world).verifyFixes()

  expect(trouble?.remedy).toMatch(/^Bring m2 back/)
  expect(trouble?.tried).toMatch(WORKS)
})

const LOST: readonly At[] = [
  ...THREE,
  [10, { crash: { machine: 'm3', disk: 'wiped' } }],
  [12, { boot: 'm3' }],
  [13, start(3, [1, 2, 3], EXISTING)],
]

test('who lost its disk is told to empty what a start in vain has left there', () => {
  const [trouble] = runScenario(bareWorld(3, LOST)).verifyFixes()

  expect(trouble?.name).toBe('lost-disk')
  expect(trouble?.remedy).toMatch(/empty its data directory \(m3.etcd\)/)
})

test('a cure that was left half done has one cause, which comes before its effect', () => {
  const world = bareWorld(3, [
    ...LOST,
    [20, etcdctl('member remove $m3')],
    [22, etcdctl(`member add m3 --peer-urls=${peerUrl(3)}`)],
    [24, start(3, [1, 2, 3], EXISTING)],
  ])

  expect(told(world)).toEqual([`removed-member m3: ${WORKS}`])
  expect(runScenario(world).verifyFixes()[0]?.follows).toEqual(['the etcd of m3 ended at 24.1 s'])
})
