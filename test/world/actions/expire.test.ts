import { describe, expect, test } from 'vitest'
import { Simulation } from '../../../src/harness/engine/simulation.ts'
import { scenario } from '../../../src/harness/scenario/build.ts'
import type { Step } from '../../../src/harness/scenario/schema.ts'
import { decideVerdict } from '../../../src/harness/verdict/verdict.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'

/** Runs the steps one second apart, and then a request whose output is returned. */
function run(version: '3.4' | '3.6', steps: readonly Step[], request: Step) {
  const timed = steps.map((step, index) => ({ at: `${8 + index}s`, ...step }))
  const simulation = Simulation.start(
    scenario({ cluster: 3, 'etcd-version': version, duration: '30s', steps: timed }),
  )
  simulation.runUntil('20s')
  simulation.apply({ ...request, as: 'last', 'allow-failure': true })
  simulation.runToEnd()
  const problems = decideVerdict(simulation).failures.map(({ received }) => received)
  return { output: simulation.result('last').output, problems, violations: simulation.violations() }
}

const ENABLE_AUTH: readonly Step[] = [
  { etcdctl: 'user add root:secret' },
  { etcdctl: 'role add root' },
  { etcdctl: 'user grant-role root root' },
  { etcdctl: 'auth enable' },
]

describe.each(['3.4', '3.6'] as const)('expire on etcd %s', (version) => {
  test.each(
    sampleCases([
      ['holder', {}, ['/lock/a', '/other']],
      ['waiter', { nth: 2 }, ['/lock/z']],
    ]),
  )('revokes only the lease of the %s, without credentials', (_, which, remaining) => {
    const steps: readonly Step[] = [
      { etcdctl: 'lease grant 60', as: 'waiter' },
      { etcdctl: 'lease grant 60', as: 'holder' },
      { etcdctl: 'put /other 1 --lease=$waiter' },
      { etcdctl: 'put /lock/z 1 --lease=$holder' },
      { etcdctl: 'put /lock/a 1 --lease=$waiter' },
      ...ENABLE_AUTH,
      { expire: { 'lease-of': '/lock/', ...which } },
    ]
    const result = run(version, steps, { etcdctl: 'get / --prefix --keys-only --user root:secret' })

    expect(result.output.split(/\s+/).filter(Boolean)).toEqual(remaining)
    expect(result.violations).toEqual([])
  })

  longTest('compacts the history, without credentials', () => {
    const steps = [{ etcdctl: 'put a 1' }, { etcdctl: 'put a 2' }, ...ENABLE_AUTH]
    const result = run(version, [...steps, { expire: 'history' }], {
      etcdctl: 'get a --rev 2 --user root:secret',
    })

    expect(result.output).toContain('required revision has been compacted')
    expect(result.violations).toEqual([])
  })
})

test.each<[Step['expire'] & {}, string]>(
  sampleCases([
    [{ 'lease-of': '/lock/' }, 'no running leader had a leased key with that prefix'],
    ['history', 'no running leader had a revision to compact'],
    ['auth-tokens', 'no running member had an auth token'],
  ]),
)('expire: %j fails the run if it finds nothing', (expire, reason) => {
  expect(run('3.6', [{ expire }], { etcdctl: 'get a' }).problems).toContain(reason)
})

describe('expire: discovery-history', () => {
  const steps = [{ at: '6s', expire: 'discovery-history' }] as const
  const input = { 'etcd-version': '3.6', steps, duration: '7s' } as const

  test.each([1, 3] as const)('compacts a service of %i, which keeps its registry', (members) => {
    const cluster = { size: 1, bootstrap: 'discovery' } as const
    const simulation = Simulation.start(scenario({ ...input, cluster, discovery: { members } }))
    simulation.runToEnd()

    expect(simulation.world.discoveryStorage()?.storedState?.().compactedRevision).toBe(3)
    expect(simulation.registry()).toMatchObject({ size: '1', entries: [{ name: 'm1' }] })
  })

  test.each(['static', 'discovery-v2'] as const)('is rejected with bootstrap: %s', (bootstrap) => {
    expect(() => scenario({ ...input, cluster: { size: 1, bootstrap } })).toThrow(
      'no service of v3 discovery',
    )
  })
})
