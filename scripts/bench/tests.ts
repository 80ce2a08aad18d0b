import { days } from '../../src/base/time.ts'
import { always, check, fuzz, simulate } from '../../src/frontends/testing/testing.ts'
import { runScenario, scenario } from '../../src/index.ts'
import { loadScenario } from '../../src/node.ts'
import type { Benchmark } from './benchmark.ts'
import { cpuSeconds } from './measure.ts'
import { measureInSubprocess } from './subprocess.ts'

const oneCluster = always(
  'a token has one cluster',
  ({ members }) => new Set(members.flatMap(({ clusterId }) => clusterId ?? [])).size <= 1,
)

const checkDiscovery = (version: string) =>
  check(
    { 'etcd-version': version, cluster: { size: 3, bootstrap: 'discovery' } },
    { seed: 1, from: 'power-on', properties: [oneCluster] },
  )

const failover = { at: '10s', crash: 'leader', duration: '10s' }

const lostMachine = {
  'etcd-version': '0.4',
  cluster: { size: 3, bootstrap: 'discovery' },
  steps: [{ at: '20s', crash: 'm3' }],
} as const
const expired = { registry: ['m1', 'm2'] }

const CASES: Readonly<Record<string, () => unknown>> = {
  'check, 100 runs on etcd 0.4': () => checkDiscovery('0.4'),
  'check, 100 runs on etcd 3.6': () => checkDiscovery('3.6'),
  'fuzz, 100 runs': () => fuzz(),
  'a minute with a failover': () =>
    runScenario(scenario({ cluster: 3, steps: [failover], duration: '1m' })),
  'an idle week': () => runScenario(scenario({ cluster: 3, duration: '7d' })),
  'a week after a removal': () =>
    runScenario(
      scenario({ cluster: 3, steps: [{ at: '20s', 'remove-member': 'm3' }], duration: '7d' }),
    ),
  'a week with a standby': () =>
    runScenario(
      scenario({
        'etcd-version': '0.4',
        cluster: { size: 4, flags: ['-cluster-active-size=3'] },
        duration: '7d',
      }),
    ),
  'a week after a removal, with an expectation of the journal': () =>
    runScenario(
      scenario({
        cluster: 3,
        steps: [{ at: '20s', 'remove-member': 'm3' }],
        expect: [{ never: { journal: { contains: 'panic' } } }],
        duration: '7d',
      }),
    ),
  'a week with an isolated follower of 0.4': () =>
    runScenario(
      scenario({ ...lostMachine, steps: [{ at: '20s', isolate: 'follower' }], duration: '7d' }),
    ),
  'a week with a v2 key that has a TTL, on 3.5': () =>
    runScenario(
      scenario({
        'etcd-version': '3.5',
        cluster: { size: 3, flags: ['--enable-v2'] },
        steps: [{ at: '20s', put: { key: '/a', value: 'b', api: 'v2', ttl: 604_000 } }],
        duration: '7d',
      }),
    ),
  'stale-token, extended by a week': () => {
    const stale = loadScenario('scenarios/stale-token.yaml')
    return runScenario({ ...stale, endsAt: stale.endsAt + days(7) })
  },
  'a registration expires, with by': () =>
    runScenario(
      scenario({
        ...lostMachine,
        expect: [{ by: '7d1m', since: '20s', ...expired }],
        duration: '7d1m',
      }),
    ),
  'a registration expires, with world.eventually': () =>
    simulate(lostMachine, {}, (world) => world.eventually(expired, { within: '7d1m' })),
  '5,000 puts from a test': () =>
    simulate(3, { seed: 1 }, (world) =>
      world.runApp(
        async () => {
          for (let index = 0; index < 5000; index += 1) await world.v3('m1').put(`k${index}`, 'v')
        },
        { on: ['operator'], duration: '1h' },
      ),
    ),
}

/** Measures whole tests as a user runs them: in a new process, before Node has optimized the code. */
export const testsBenchmark: Benchmark = {
  name: 'tests',
  async measure(label) {
    const before = cpuSeconds()
    await CASES[label]?.()
    return label in CASES ? cpuSeconds() - before : undefined
  },
  run() {
    console.log('tests (CPU time in a new process, without the import)')
    for (const label of Object.keys(CASES))
      console.log(`  ${label}: ${measureInSubprocess<number>('tests', label, []).toFixed(2)} s`)
    return true
  },
}
