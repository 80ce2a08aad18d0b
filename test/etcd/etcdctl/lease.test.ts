import { expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import type { Simulation } from '../../../src/harness/engine/simulation.ts'
import { runScenario, scenario } from '../../../src/index.ts'
import { sampleCases } from '../../support/long-suite.ts'
import { startMembers } from '../server/api/v3-world.ts'
import { resultsOf } from '../server/bare-cluster.ts'

/** Runs `etcdctl lease ...` against the only member. */
function lease(run: Simulation, id: string, ...args: readonly string[]): void {
  const at = { from: 'operator', endpoints: ['10.0.0.1:2379'], input: '', limitUs: null }
  run.applyAction({ kind: 'etcdctl', id, args: ['lease', ...args], ...at })
}

/**
 * Grants a lease and keeps it alive. Each output line is prefixed with the seconds since the
 * previous one.
 */
function keepAlive(run: Simulation, ttl: number): readonly string[] {
  const printed: string[] = []
  let id = ''
  run.on('etcdctl.exited', ({ event }) => {
    if (event.id === 'grant') [, id = ''] = event.output.split(' ')
    else printed.push(`${event.output.trim().split('\n').at(-1)} exit ${event.code}`)
  })
  lease(run, 'grant', 'grant', String(ttl))
  run.runUntil(run.now + seconds(1))
  let last = run.now
  run.on('etcdctl.output', ({ t, event }) => {
    printed.push(`${((t - last) / 1_000_000).toFixed(1)} ${event.text.trim()}`.replace(id, 'ID'))
    last = t
  })
  lease(run, 'keep', 'keep-alive', id)
  return printed
}

/** Recorded with etcdctl 3.4.23. */
test('sends a keep-alive at the first 500 ms poll after a third of the TTL', () => {
  const run = startMembers(1)
  const printed = keepAlive(run, 10)
  run.runUntil(run.now + seconds(12))

  expect(printed.slice(1)).toEqual(Array(3).fill('3.5 lease ID keepalived with TTL(10)'))
})

test('keep-alive reports the lease as expired after a TTL without responses', () => {
  const run = startMembers(1)
  const printed = keepAlive(run, 6)
  run.runUntil(run.now + seconds(3))
  const before = run.now
  run.applyAction({ kind: 'crash', machine: 'm1', disk: 'kept' })
  run.runUntil(() => printed.at(-1)?.includes('exit') === true)

  expect(printed.at(-1)).toMatch(/^lease \w+ expired or revoked\. exit 0$/)
  expect(Math.round((run.now - before) / 1_000_000)).toBeLessThanOrEqual(6)
})

test('keep-alive exits after 3 s if the first response never arrives', () => {
  const run = startMembers(1)
  run.applyAction({ kind: 'crash', machine: 'm1', disk: 'kept' })
  const before = run.now
  const codes: number[] = []
  run.on('etcdctl.exited', ({ event }) => codes.push(event.code))
  lease(run, 'keep', 'keep-alive', '1234')
  run.runUntil(() => codes.length > 0)

  expect(codes).toEqual([0])
  expect(Math.round((run.now - before) / 1_000_000)).toBe(3)
})

/** Measured on 3.4.23 to 3.7.1, by delaying the leader's fdatasync. */
test.each(
  sampleCases([
    ['3.4', '14s', /keepalived with TTL\(60\)/],
    ['3.6', '15.9s', /^waiting$/],
    ['3.6', '17s', /Error: rpc error: code = Unknown desc = not a primary lessor/],
  ] as const),
)(
  'a renewal on a deposed leader of %s whose disk stalls until 16s, seen at %s',
  (version, duration, result) => {
    const steps = [
      { at: '8s', etcdctl: 'move-leader $m1' },
      { at: '9s', etcdctl: 'lease grant 60', as: 'l' },
      { at: '10s', 'slow-disk': { machine: 'm1', by: '6s' }, duration: '1s' },
      { at: '10.1s', etcdctl: { run: 'put a 1', to: 'm1' } },
      { at: '13.5s', etcdctl: { run: 'lease keep-alive --once $l', to: 'm1' }, as: 'renewal' },
    ]
    const run = runScenario(scenario({ 'etcd-version': version, cluster: 3, steps, duration }))

    expect(resultsOf(run).renewal ?? 'waiting').toMatch(result)
  },
)
