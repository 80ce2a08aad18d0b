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

// Both restores give the same cluster ID. m1 bootstrapped another cluster before it was wiped.
test.each(['off', 'running'])('an initial member that is %s joins a restore', (state) => {
  const restore = (at: number, running: string[]) => {
    const peer = 'http://10.10.10.2:2380'
    const run = `snapshot restore backup.db --name=m2 --data-dir=m2.etcd --initial-cluster=m2=${peer} --initial-advertise-peer-urls=${peer}`
    return [
      { at: `${at}s`, crash: { machine: running, disk: 'wiped' as const } },
      { at: `${at + 1}s`, etcdutl: { from: 'm2', run } },
      { at: `${at + 2}s`, boot: 'm2' },
    ]
  }
  const { failures } = runScenario(
    scenario({
      cluster: { size: 2, spares: 1 },
      steps: [
        { at: '5s', etcdctl: { run: 'snapshot save backup.db', to: 'm2' } },
        ...restore(6, state === 'off' ? ['m1', 'm2'] : ['m2']),
        { at: '12s', put: { key: 'a', value: '1', to: 'm2' } },
        { at: '13s', join: 'm3' },
        ...restore(25, ['m2', 'm3']),
        { at: '32s', join: 'm1' },
      ],
      expect: [{ at: '45s', members: ['m1', 'm2'] }],
      duration: '45s',
    }),
  )

  expect(failures.map(({ message }) => message)).toEqual([])
})
