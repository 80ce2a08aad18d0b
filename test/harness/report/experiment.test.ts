import { expect, test } from 'vitest'
import { runExperiment } from '../../../src/harness/report/experiment.ts'
import { etcdsim, writeTempFile } from '../../frontends/cli/run-cli.ts'
import { longTest } from '../../support/long-suite.ts'
import { run } from './runs.ts'

const FORGOTTEN_REMOVAL = `
etcd-version: "3.5"
cluster: 2
steps:
  - { at: 10s, select: { role: leader, as: old } }
  - { at: 10s, select: { role: follower, as: other } }
  - { at: 10.5s, etcdctl: { run: move-leader $other, to: old } }
  - { at: 11s, etcdctl: { run: member remove $old, to: other } }
  - { at: 13s, kill: other }
  - { at: 29s, etcdctl: { run: put a 1, to: other, timeout: 2s } }
duration: 32s
`

const OVERWRITTEN = `
cluster: 1
steps:
  - { at: 5s, etcdctl: put a 1 }
  - { at: 6s, etcdctl: put b 1 }
  - { at: 7s, etcdctl: put a 2 }
expect: [{ at: 8s, store: { a: "1" }, on: m1 }]
duration: 8s
`

const linesOf = (text: string) => runExperiment(run(text)).lines

longTest('gives one line to each deciding step, and reports its progress', () => {
  const progress: string[] = []
  const { deciding, lines } = runExperiment(run(FORGOTTEN_REMOVAL), (text) => progress.push(text))

  expect(lines).toHaveLength(deciding.length)
  expect(lines).toContain('The run passes without step 5 (SIGKILL to etcd on m1).')
  expect(progress).toHaveLength(3)
})

test('leaves out a step together with one that then has no effect', () => {
  expect(
    linesOf(`
cluster: 1
steps: [{ at: 3s, crash: m1 }, { at: 12s, boot: m1 }]
expect: [{ at: 8s, healthy: true }]
duration: 18s
`),
  ).toEqual(['The run passes without step 1 (power loss on m1, disk kept) and step 2 (boot m1).'])
})

test.each([
  [
    'slow-disk: { machine: m1, by: 2s, file: wal }, duration: 1s',
    'etcdctl: put a 1',
    'slow fdatasync',
    2,
  ],
  ['crash: m1', 'boot: { machine: m1, flags: [--snapshot-count=7] }', 'restarting local member', 1],
])('does not pair %s with %s if one is enough', (first, second, line, count) => {
  const lines = linesOf(`
cluster: 1
steps: [{ at: 8s, ${first} }, { at: 8.5s, ${second} }]
expect: [{ never: { journal: { contains: ${line} } } }]
duration: 12s
`)

  expect(lines).toEqual(Array(count).fill(expect.not.stringContaining(' and step ')))
})

test('does not name a step without which the run fails in another way', () => {
  const { deciding } = runExperiment(
    run(`
cluster: 1
steps:
  - { at: 5s, etcdctl: lease grant 60, as: l }
  - { at: 6s, etcdctl: put a 1 --lease=$l }
expect: [{ at: 8s, store: { a: null }, on: m1 }]
duration: 8s
`),
  )

  expect(deciding).toEqual([2])
})

test('compares the health at the end of a run that passes, and names the machine of a role', () => {
  expect(linesOf('cluster: 3\nsteps: [{ at: 8s, crash: follower }]\nduration: 10s')).toEqual([
    'The cluster ends healthy without step 1 (power loss on m1, disk kept).',
  ])
})

longTest('says that no single step decides, and how many it has not tried', () => {
  const puts = Array.from({ length: 23 }, () => '  - { at: 5s, etcdctl: put a 1 }').join('\n')

  expect(
    linesOf(`cluster: 1\nsteps:\n${puts}\nexpect: [{ at: 6s, leader: none }]\nduration: 6s`),
  ).toEqual([
    'The run still fails with any one of 20 steps left out.',
    '3 steps could not be tried in the budget.',
  ])
})

test('makes no run if there is no problem', () => {
  expect(linesOf('cluster: 1\nsteps: [{ at: 4s, etcdctl: put a 1 }]\nduration: 5s')).toEqual([])
})

test('runs only under --explain, and --without repeats it', async () => {
  const file = writeTempFile('a.yaml', OVERWRITTEN)
  const explained = await etcdsim('walk', file, '--explain', '--width', '300')

  expect((await etcdsim('run', file)).out).not.toContain('without step')
  expect(explained.out).toContain('The run passes without step 3 (etcdctl put a 2 on')
  expect(explained.out).toContain('--without 3')
  expect((await etcdsim('walk', file, '--without', '3')).code).toBe(0)
})
