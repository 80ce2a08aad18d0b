// A user's properties do not see what the audit of a search writes.

import { expect, test } from 'vitest'
import { always, check, eventually, simulate } from '../../../src/frontends/testing/testing.ts'
import { type Invariant, runScenario, type Step, scenario } from '../../../src/index.ts'

const isEmpty = eventually('empty', ({ members }) => members.every(({ keys }) => keys.size === 0))

const forbid = (...kinds: Invariant<null>['kinds']): Invariant<null> => ({
  name: 'forbidden',
  kinds,
  create: () => null,
  onEvent: () => 'It has happened.',
})

test.for(['0.4', '3.6'] as const)('a store that empties does so on etcd %s', async (version) => {
  const steps = [{ at: '8s', put: { key: '/svc/a', value: 'x', ttl: 5 } }]
  // With 3.6, seed 19 draws a sequence of faults that has writes.
  const options = { seed: 17, runs: 4, faults: { exclude: ['workload'] } } as const

  await check({ 'etcd-version': version, cluster: 3, steps }, { ...options, properties: [isEmpty] })
})

test.for(['0.4', '3.6'] as const)(
  'properties miss only the events of an audit, on etcd %s',
  (version) => {
    const kinds =
      version === '0.4'
        ? (['store.expired'] as const)
        : (['kv.changed', 'lease.granted', 'lease.expired', 'lease.revoked'] as const)
    const counts = kinds.map((kind) => always(kind, { event: { kind }, count: 0 }))
    const listViolated = (...others: Step[]) => {
      const steps = [{ audit: true }, ...others].map((step) => ({ at: '8s', ...step }))
      const input = scenario({ 'etcd-version': version, cluster: 1, steps, duration: '15s' })
      const { violations } = runScenario(input, { properties: [forbid(...kinds), ...counts] })
      return new Set(violations.map(({ invariant }) => invariant))
    }

    expect(listViolated()).toEqual(new Set())
    expect(listViolated({ put: { key: '/k/audit-2', value: 'x', ttl: 2 } })).toEqual(
      new Set(['forbidden', ...kinds]),
    )
  },
)

test('an invariant misses the transient events of its lease too', () => {
  const input = scenario({ cluster: 1, steps: [{ at: '5s', audit: true }], duration: '12s' })
  const invariant = forbid('lease.revoking')

  expect(runScenario(input, { properties: [invariant] }).violations).toEqual([])
})

test('the key is hidden if a test writes it, and its neighbours are not', () =>
  simulate(1, {}, async (world) => {
    for (const key of ['k/audit', 'k/a']) await world.apply({ put: { key, value: 'x' } })

    world.assert(({ members }) => [...(members[0]?.keys.keys() ?? [])].join() === 'k/a')
  }))

test('two audits can overlap, although they use one lease', () => {
  const steps = [
    { at: '5s', audit: true },
    { at: '5.5s', audit: true },
  ] as const

  const { failures } = runScenario(scenario({ cluster: 1, steps, duration: '6.5s' }))

  expect(failures).toEqual([])
})

test('an invariant that forbids an event is told how to state that', () =>
  expect(
    check(1, {
      seed: 1,
      runs: 3,
      faults: { exclude: ['workload'] },
      properties: [forbid('lease.expired')],
    }),
  ).rejects.toThrow('write always(name, { event, count: 0 })'))
