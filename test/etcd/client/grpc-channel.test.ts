import { expect, test } from 'vitest'
import { ms, seconds } from '../../../src/base/time.ts'
import {
  type Backoff,
  CONNECTED,
  findNextEndpoint,
  INITIAL_BACKOFF,
  recordFailure,
} from '../../../src/etcd/client/grpc-channel.ts'
import { runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'
import type { System } from '../../../src/sim/host/system.ts'
import { longTest } from '../../support/long-suite.ts'

/** Returns the pause after each failed dial, in seconds, without jitter. */
function listPauses(start: Backoff, dials: number, endpointCount: number, silentUs = 0): number[] {
  let [backoff, now] = [start, 0]
  const system = { monotonic: () => now, randomInt: () => 0 } as unknown as System
  return Array.from({ length: dials }, () => {
    backoff = recordFailure(backoff, { endpointCount, silentUs }, system)
    const pauseUs = Math.max(0, backoff.nextDialUs - now)
    now += pauseUs
    return Math.round(pauseUs / ms(10)) / 100
  })
}

test('dials again at once after a lost connection, and then with a growing backoff', () => {
  expect(listPauses(CONNECTED, 5, 1)).toEqual([0, 1, 1.6, 2.56, 4.1])
  expect(listPauses(CONNECTED, 20, 1).at(-1)).toBe(120)
})

test('pauses only once every endpoint has refused', () => {
  expect(listPauses(INITIAL_BACKOFF, 6, 3)).toEqual([0, 0, 1, 0, 0, 1.6])
})

test('dials a silent endpoint for 20 s before it pauses', () => {
  expect(listPauses(INITIAL_BACKOFF, 5, 1, seconds(5))).toEqual([0, 0, 0, 1, 0])
})

test('takes the next connected endpoint, or else dials the next one', () => {
  expect([0, 1, 2].map((previous) => findNextEndpoint(previous, [0, 2], 3))).toEqual([2, 2, 0])
  expect([0, 1, 2].map((previous) => findNextEndpoint(previous, [], 3))).toEqual([1, 2, 0])
})

const run = (input: object, seed = 1) =>
  runScenario(scenario(input as ScenarioInput), { seed }).verdict

longTest('a pause that begins after a ping is noticed only by the next one', () => {
  const verdict = run({
    cluster: 1,
    steps: [
      { at: '5s', etcdctl: { run: 'watch a', from: 'operator', to: 'm1' } },
      { at: '17s', pause: 'm1', duration: '20s' },
    ],
    expect: [
      { never: { event: { kind: 'http.failed' } }, since: '6s', until: '32s' },
      { by: '34s', since: '32s', event: { kind: 'http.failed', failure: 'dial-timeout' } },
    ],
    duration: '40s',
  })

  expect(verdict).toMatchObject({ kind: 'passed' })
})

/** Measured on 3.4.23, 3.5.30, 3.6.14 and 3.7.1. */
longTest.each(['3.4', '3.7'])(
  'a watch logs in again after its member has restarted, on %s',
  (version) => {
    const verdict = run({
      'etcd-version': version,
      cluster: 1,
      credentials: 'root:secret',
      steps: [
        { at: '4s', etcdctl: 'user add root:secret' },
        { at: '4.5s', etcdctl: 'user grant-role root root' },
        { at: '5s', etcdctl: 'auth enable' },
        { at: '6s', etcdctl: { run: 'watch a', from: 'operator', to: 'm1' }, as: 'watch' },
        { at: '8s', crash: 'm1', duration: '1s' },
        { at: '20s', etcdctl: 'put a later' },
      ],
      expect: [{ at: '21s', response: 'watch', output: { contains: 'later' } }],
      duration: '21s',
    })

    expect(verdict).toMatchObject({ kind: 'passed' })
  },
)

longTest('a lock that outlasts its auth token logs in again to release it', () => {
  const verdict = run({
    cluster: 1,
    credentials: 'root:secret',
    steps: [
      { at: '4s', etcdctl: 'user add root:secret' },
      { at: '5s', etcdctl: 'auth enable' },
      { at: '6s', etcdctl: 'lock job sleep 400', as: 'lock' },
    ],
    expect: [{ at: '410s', response: 'lock', 'exit-code': 0 }],
    duration: '410s',
  })

  expect(verdict).toMatchObject({ kind: 'passed' })
})

longTest.each([1, 2, 3, 4])(
  'a put with a TTL uses one endpoint for both calls: seed %i',
  (seed) => {
    const steps = [{ at: '6s', put: { key: 'a', value: '1', ttl: 9 } }]
    const { trace } = runScenario(
      scenario({ cluster: 3, steps, duration: '7s' } as ScenarioInput),
      {
        seed,
      },
    )
    const targets = [...trace].flatMap(({ machine, event }) =>
      machine === 'operator' && event.kind === 'http.requested' ? event.to : [],
    )

    expect(targets).toEqual([targets[0], targets[0]])
  },
)
