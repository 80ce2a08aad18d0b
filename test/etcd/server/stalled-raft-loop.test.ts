import { expect, test } from 'vitest'
import { collectOutcomes } from '../../../src/analysis/requests/outcome.ts'
import { runScenario, scenario } from '../../../src/index.ts'

const url = (path: string) => `http://10.10.10.1:2379${path}`

const query = (at: string, name: string) => [
  {
    at,
    as: `status-${name}`,
    curl: { url: url('/v3/maintenance/status'), method: 'POST' as const, body: '{}' },
  },
  { at, as: `metrics-${name}`, curl: { url: url('/metrics') } },
  { at, as: `stats-${name}`, curl: { url: url('/v2/stats/leader') }, 'allow-failure': true },
  { at, as: `move-${name}`, etcdctl: { run: 'move-leader $m1', to: 'm1' }, 'allow-failure': true },
]

test.each(['3.4', '3.7'] as const)(
  'a deposed leader of %s answers as it did when its WAL stalled',
  (version) => {
    const run = runScenario(
      scenario({
        'etcd-version': version,
        cluster: { size: 3, flags: version === '3.4' ? ['--enable-v2'] : [] },
        steps: [
          { at: '6s', etcdctl: 'move-leader $m1' },
          { at: '7s', 'slow-disk': { machine: 'm1', by: '15s', file: 'wal' }, duration: '8s' },
          ...query('7.5s', 'before'),
          {
            at: '8s',
            etcdctl: { run: 'put /a 1', to: 'm2', timeout: '1s' },
            'allow-failure': true,
          },
          { at: '13s', etcdctl: { run: 'put /a 2', to: 'm2' } },
          ...query('14s', 'during'),
          ...query('25s', 'after'),
        ],
        duration: '26s',
      }),
    )
    const outcomes = collectOutcomes(run.trace.from(1))
    const observe = (name: string) => {
      const { header, leader, raftIndex, raftTerm } = JSON.parse(
        outcomes.get(`status-${name}`)?.text ?? '',
      )
      return {
        leads: leader === header.member_id,
        raftIndex,
        raftTerm,
        metrics: outcomes
          .get(`metrics-${name}`)
          ?.text.match(/^etcd_server_(\w*leader|proposals_committed).*/gm),
        stats: outcomes.get(`stats-${name}`)?.status,
        moves: outcomes.get(`move-${name}`)?.exitCode === 0,
      }
    }

    expect(run.verdict.kind).toBe('passed')
    expect(observe('before')).toMatchObject({ leads: true, moves: true })
    expect(observe('during')).toEqual(observe('before'))
    expect(observe('after')).toMatchObject({ leads: false, moves: false })
    expect(observe('after').metrics).toContain('etcd_server_is_leader 0')
  },
)
