import { describe, expect, test } from 'vitest'
import { runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'
import { sampleCases } from '../../support/long-suite.ts'

type Steps = NonNullable<ScenarioInput['steps']>

/** Runs steps on one bare machine, and returns the output of the last command. */
function lastOutput(steps: Steps, version: '3.4' | '3.6', seed = 1) {
  const machines = [{ name: 'm1', 'private-ipv4': '10.0.0.1', bare: true }]
  const run = runScenario(
    scenario({ 'etcd-version': version, seed, machines, steps, duration: '12s' }),
  )
  expect(run.violations).toEqual([])
  return [...run.trace]
    .flatMap(({ event }) => (event.kind === 'etcdctl.exited' ? event.output : []))
    .at(-1)
}

const start = (at: string, ...flags: string[]) => ({ at, start: { machine: 'm1', flags } })
const etcdctl = (at: string, command: string) => ({
  at,
  etcdctl: `${command} --endpoints=127.0.0.1:2379`,
})
const RESTORE = 'snapshot restore default.etcd/member/snap/db --skip-hash-check --data-dir=/new'

describe('the database of a member that commits once a minute', () => {
  const restore = (
    version: '3.4' | '3.6',
    command: string,
    {
      flags = [] as string[],
      signal = 'SIGKILL' as 'SIGKILL' | 'SIGTERM',
      read = 'get a --print-value-only',
    } = {},
  ) =>
    lastOutput(
      [
        start('0s', '--backend-batch-interval=1m', ...flags),
        { ...etcdctl('2s', 'lease grant 600'), as: 'l' },
        etcdctl('2.2s', 'put leased 1 --lease=$l'),
        etcdctl('2.5s', 'put a 1'),
        etcdctl('3s', 'defrag'),
        etcdctl('4s', 'put a 2'),
        etcdctl('4.5s', command),
        { at: '5s', kill: { machine: 'm1', signal } },
        { at: '6s', etcdutl: { run: RESTORE, from: 'm1' } },
        start('7s', '--data-dir=/new'),
        etcdctl('10s', read),
      ],
      version,
    )

  test.each(
    sampleCases([
      ['3.6', 'del leased', 1],
      ['3.6', 'compaction 2', 2],
      ['3.6', 'snapshot save backup.db', 2],
      ['3.6', 'lease revoke $l', 2],
      ['3.4', 'lease revoke $l', 1],
    ] as const),
  )('on %s, after `%s` and SIGKILL, has write %i', (version, command, value) => {
    expect(restore(version, command)).toBe(`${value}\n`)
  })

  test('is committed on SIGTERM, and when the batch is full', () => {
    expect(restore('3.6', 'get a', { signal: 'SIGTERM' })).toBe('2\n')
    expect(restore('3.6', 'get a', { flags: ['--backend-batch-limit=1'] })).toBe('2\n')
  })

  test.each(['lease revoke $l', 'del leased', 'put b 1 --lease=$l'])(
    'has the lease as it was before `%s`',
    (command) => {
      expect(restore('3.4', command, { read: 'lease timetolive $l --keys' })).toContain(
        'keys([leased])',
      )
    },
  )
})

test.each(
  sampleCases([
    ['4.05s', ['1\n', '2\n']],
    ['4.15s', ['2\n']],
  ]),
)('--force-new-cluster after a write at 4s and SIGKILL at %s finds %j', (at, values) => {
  const steps = [
    start('0s'),
    etcdctl('3s', 'put a 1'),
    etcdctl('4s', 'put a 2'),
    { at, kill: 'm1' },
    start('5s', '--force-new-cluster'),
    etcdctl('10s', 'get a --print-value-only'),
  ]
  const found = Array.from({ length: 10 }, (_, seed) => lastOutput(steps, '3.6', seed))

  expect(new Set(found)).toEqual(new Set(values))
})
