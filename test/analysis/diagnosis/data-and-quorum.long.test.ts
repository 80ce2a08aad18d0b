// What a diagnosis says about missing members, and about the writes that its advice gives up.
import { expect, test } from 'vitest'
import { runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'

type Step = NonNullable<ScenarioInput['steps']>[number]

const explain = (input: ScenarioInput) => runScenario(scenario(input)).explain()
const matching = (pattern: RegExp) => expect.stringMatching(pattern)
const URL = 'http://10.10.10.1:2380'

for (const bump of ['', ' --bump-revision=1000 --mark-compacted']) {
  test(`a restored member does not keep a write from after the snapshot${bump}`, () => {
    const run = `snapshot restore a.db --data-dir=/r --name=m1 --initial-cluster=m1=${URL} --initial-advertise-peer-urls=${URL}${bump}`
    const steps: Step[] = [
      { at: '4s', etcdctl: 'put a 1' },
      { at: '5s', etcdctl: { run: 'snapshot save a.db', to: 'm1' } },
      { at: '6s', etcdctl: 'put b 2' },
      { at: '7s', etcdutl: { from: 'm1', run } },
      { at: '8s', reboot: { machine: 'm1', flags: ['--data-dir=/r'] } },
    ]

    expect(explain({ cluster: 3, steps, duration: '16s' })[0]?.fix?.text).toMatch(
      /m2 and m3 would discard the write of "b" at 6 s\. Giving up m1 would discard no write/,
    )
  })
}

test('a write after the snapshot is not taken as saved because of its low revision', () => {
  const steps: Step[] = [
    { at: '3s', etcdctl: 'put a 1' },
    { at: '4s', etcdctl: 'snapshot save a.db' },
    { at: '5s', crash: { machine: 'm1', disk: 'wiped' }, duration: '1s' },
    { at: '10s', etcdctl: 'put b 2' },
  ]

  expect(explain({ cluster: 1, steps, duration: '12s' })[0]?.fix?.text).toMatch(
    /would discard the write of "b" at 10 s,/,
  )
})

test('each partitioned member has its own time, and needs only the network', () => {
  const steps: Step[] = [
    { at: '5s', isolate: 'm1' },
    { at: '9s', isolate: 'm2' },
  ]

  expect(explain({ cluster: 4, steps, duration: '18s' })).toMatchObject([
    {
      cause: matching(/m1 has been partitioned .* since 5 s; m2 has been partitioned .* since 9 s/),
      fix: { text: matching(/^Repair the network to m1 and m2:/) },
    },
  ])
})

test('a crash loop is dated by its first exit', () => {
  const steps: Step[] = [
    { at: '10s', crash: ['m2', 'm3'], duration: '3s' },
    { at: '11s', 'corrupt-disk': 'm2' },
    { at: '11s', wipe: 'm3' },
  ]

  expect(explain({ cluster: 3, steps, duration: '40s' })[0]?.cause).toMatch(
    /m2 exited unexpectedly at 14\.2 s .*again after each restart/,
  )
})

test('a cluster that never formed has no time of a last commit', () => {
  const steps: Step[] = [{ at: '0s', 'full-disk': ['m1', 'm2'] }]

  expect(
    explain({ cluster: 3, steps, duration: '12s' }).flatMap(({ effects }) => effects),
  ).toContainEqual(matching(/has been committed since 0 s$/))
})

test('every member that a forced start removed has to rejoin', () => {
  const steps: Step[] = [
    { at: '5s', stop: ['m2', 'm3'] },
    { at: '6s', reboot: { machine: 'm1', flags: ['--force-new-cluster'] } },
    { at: '14s', boot: ['m2', 'm3'] },
  ]

  expect(explain({ cluster: 3, steps, duration: '20s' })[0]?.fix?.text).toMatch(
    /with each of m2 and m3 as the member that rejoins/,
  )
})

test('a corrupt directory that is no longer used is not said to keep etcd from starting', () => {
  const steps: Step[] = [
    { at: '3s', etcdctl: 'put a 1' },
    { at: '4s', crash: 'm1' },
    { at: '5s', 'corrupt-disk': 'm1' },
    { at: '6s', boot: { machine: 'm1', flags: ['--data-dir=/other'] } },
  ]

  expect(explain({ cluster: 1, steps, duration: '12s' })).toMatchObject([
    { name: 'wrong-data-dir' },
  ])
})

test('a rejected removal names every member that was missing', () => {
  const steps: Step[] = [
    { at: '9s', stop: ['m4', 'm5'] },
    { at: '16s', etcdctl: { run: 'member remove $m3', to: 'm1' } },
  ]

  expect(explain({ cluster: 5, steps, duration: '18s' })[0]?.cause).toMatch(
    /m4 and m5 were not responding/,
  )
})
