// Law: the median outage of a workload depends neither on `clients` nor on `pause`, and is that of
// writes which are repeated through every member. In a cluster without faults, no request of a workload
// fails. margins.long.test.ts checks that the measured outage decides `max-outage`.

import { expect, test } from 'vitest'
import { listTraffic } from '../../src/frontends/cli/reporters/traffic.ts'
import { type Run, runScenario, type ScenarioInput, scenario } from '../../src/index.ts'

const SEEDS = Array.from({ length: 30 }, (_, index) => index + 1)
const TOLERANCE_US = 200_000

function medianOf(version: string, steps: readonly object[], read: (run: Run) => number): number {
  const input = { 'etcd-version': version, cluster: 3, steps, duration: '14s' } as ScenarioInput
  const values = SEEDS.map((seed) => read(runScenario(scenario(input), { seed })))
  return values.sort((a, b) => a - b)[SEEDS.length / 2] ?? Number.NaN
}

function readProbe(run: Run): number {
  const { from = 0, to = Number.NaN } = listTraffic(run, run.scenario)[0]?.longestOutage ?? {}
  return to - from
}

/** Returns the longest time between two acknowledgements, as a prober of real etcd would. */
function readWrites({ trace }: Run): number {
  const times = [...trace].flatMap(({ t, event }) =>
    (event.kind === 'etcdctl.exited' && event.code === 0) ||
    (event.kind === 'client.responded' && event.status < 300)
      ? t
      : [],
  )
  // A member that returns acknowledges its old writes after the last one has been sent.
  const during = times.filter((t) => t <= 13_000_000)
  return Math.max(...during.slice(1).map((t, index) => t - (during[index] ?? t)))
}

test.each([
  ['3.6', { crash: 'leader' }],
  ['3.5', { isolate: 'leader' }],
  ['3.6', { pause: 'follower' }],
  ['0.4', { crash: 'leader' }],
])(
  'on %s, the outage of %j does not depend on the clients',
  (version, step) => {
    const fault = { at: '9.03s', ...step, duration: '5s' }
    const load = (fields: object) => ({ at: '8s', workload: { for: '5s', ...fields }, as: 'load' })
    const writes = ['m1', 'm2', 'm3'].map((to) => ({
      at: '8s',
      put: { key: '/a', value: 'b', to },
      repeat: 50,
      every: '100ms',
      'allow-failure': true,
    }))

    const medians = [
      medianOf(version, [load({ clients: 1, pause: '2s' }), fault], readProbe),
      medianOf(version, [load({ clients: 5, pause: '100ms' }), fault], readProbe),
      medianOf(version, [...writes, fault], readWrites),
    ]

    expect(Math.max(...medians) - Math.min(...medians)).toBeLessThanOrEqual(TOLERANCE_US)
  },
  120_000,
)

// The medians of real etcd, as in docs/fidelity.md.
test.each([
  [[], 0.14],
  [[{ at: '9.05s', kill: 'leader' }], 1.24],
  [[{ at: '9.05s', pause: 'leader', duration: '5s' }], 1.22],
  [[{ at: '9.05s', isolate: 'leader', duration: '5s' }], 1.3],
  [[{ at: '9.05s', kill: 'follower' }], 0.16],
])(
  'the outage of %j is that of etcd 3.5',
  (faults, realSeconds) => {
    const load = { at: '8s', workload: { for: '6s', clients: 1, pause: '1s' }, as: 'load' }

    const median = medianOf('3.5', [load, ...faults], readProbe)

    expect(Math.abs(median - 1e6 * realSeconds)).toBeLessThanOrEqual(TOLERANCE_US)
  },
  120_000,
)

test.each([
  ['3.6', { kv: 4, txn: 2, history: 1, watch: 1, lease: 1, lock: 1, election: 1 }],
  ['0.4', { v2: 4, 'v2-ttl': 1, 'v2-watch': 1 }],
])('without a fault, no request of a workload fails on %s', (version, mix) => {
  const steps = [{ at: '8s', workload: { for: '20s', mix } }]
  const input = { 'etcd-version': version, cluster: 3, steps, duration: '35s' }

  const healthy = runScenario(scenario(input))
  const [traffic] = listTraffic(healthy, healthy.scenario)

  expect(traffic?.failed).toBe(0)
  expect(traffic?.requests).toBeGreaterThan(100)
})
