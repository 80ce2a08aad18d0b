import { expect, test } from 'vitest'
import { runScenario, scenario } from '../../../src/index.ts'

// Measured on etcd 3.6.14. The commit index of the promotion is not in the WAL.
test('--force-new-cluster keeps a promotion that the database has applied', () => {
  const { failures } = runScenario(
    scenario({
      'etcd-version': '3.6',
      cluster: { size: 1, spares: 1 },
      steps: [
        { at: '4s', join: { machine: 'm2', learner: true } },
        { at: '12s', etcdctl: { run: 'member promote $m2', to: 'm1' } },
        { at: '14s', crash: ['m1', 'm2'] },
        { at: '15s', boot: { machine: 'm2', flags: ['--force-new-cluster'] } },
      ],
      expect: [{ by: '22s', since: '15s', leader: 'm2' }],
      duration: '22s',
    }),
  )

  expect(failures).toEqual([])
})

// The forced start discards the empty entry of the last leader, whose commit index is not in the WAL.
test.each(['m1', 'm3'])('--force-new-cluster on %s begins a new log, joined or not', (machine) => {
  const { failures } = runScenario(
    scenario({
      cluster: { size: 2, spares: 1 },
      steps: [
        { at: '4s', join: 'm3' },
        { at: '14s', etcdctl: { run: 'move-leader $m3', to: 'leader' } },
        { at: '16s', crash: ['m1', 'm2', 'm3'] },
        { at: '17s', boot: { machine, flags: ['--force-new-cluster'] } },
      ],
      expect: [{ at: '24s', leader: machine }],
      duration: '24s',
    }),
  )

  expect(failures.map(({ name }) => name)).toEqual([])
})
