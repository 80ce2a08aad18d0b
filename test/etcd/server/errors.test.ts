// The expected values are those of etcd 3.5.30.

import { expect, test } from 'vitest'
import { etcdctl, journalOf, runOnBareMachines, start } from './bare-cluster.ts'

test('Downgrade rejects an invalid token with status 401', () => {
  const url = 'http://10.10.10.1:2379/v3/maintenance/downgrade'
  const headers = { Authorization: 'bad.1' }
  const run = runOnBareMachines(['m1'], {
    'etcd-version': '3.5',
    steps: [
      { at: '0s', ...start('m1', ['m1']) },
      etcdctl('5s', 'user add root:p'),
      etcdctl('6s', 'user grant-role root root'),
      etcdctl('7s', 'auth enable'),
      { at: '8s', curl: { method: 'POST', url, headers, body: '{"version":"3.4"}' }, as: 'call' },
    ],
    expect: [{ at: '9s', response: 'call', status: 401 }],
    duration: '9s',
  })
  expect(run.verdict.kind).toBe('passed')
})

test('a cluster ID mismatch is a warning with the IDs as fields', () => {
  const run = runOnBareMachines(['m1', 'm2'], {
    'etcd-version': '3.5',
    steps: [
      { at: '0s', ...start('m1', ['m1', 'm2']) },
      { at: '0s', ...start('m2', ['m1', 'm2', 'm3']) },
    ],
    duration: '4s',
  })
  expect(journalOf(run, 'm1')).toMatch(
    /"warn".*ignored by remote peer due to cluster ID mismatch","remote-peer-id":"\w+"/,
  )
})

test('a first start with an invalid --auth-token leaves a WAL without members', () => {
  const run = runOnBareMachines(['m1'], {
    'etcd-version': '3.5',
    'allow-etcd-failure': true,
    steps: [
      { at: '0s', ...start('m1', ['m1'], { args: ['--auth-token=jwt'] }) },
      { at: '5s', ...start('m1', ['m1']) },
    ],
    expect: [{ at: '30s', healthy: true }],
    duration: '30s',
  })
  expect(run.violations).toEqual([])
  expect(run.verdict).toMatchObject({ kind: 'failed', knownBugs: ['wal-without-members'] })
})
