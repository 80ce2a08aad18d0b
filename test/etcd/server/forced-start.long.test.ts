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
