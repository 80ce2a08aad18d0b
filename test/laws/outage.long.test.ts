// Law: the longest outage and the number of requests are those that the trace shows, and `max-outage`
// holds exactly from that length on. In a cluster without faults, no request of a workload fails.
// Exceptions: the assertion also fails if the step has not ended, or if no write was acknowledged.

import fc from 'fast-check'
import { expect, test } from 'vitest'
import { assertDefined } from '../../src/base/assert.ts'
import { listTraffic } from '../../src/frontends/cli/reporters/traffic.ts'
import { type Run, runScenario, type ScenarioInput, scenario } from '../../src/index.ts'
import { propertyRuns } from '../support/long-suite.ts'

const [START, LENGTH] = [8_000_000, 6_000_000]

const settings = fc.record({
  version: fc.constantFrom('0.4', '3.4', '3.6'),
  seed: fc.integer({ min: 1, max: 1000 }),
  isWorkload: fc.boolean(),
  fault: fc.constantFrom('crash', 'pause', 'isolate'),
  targets: fc.constantFrom(['m1'], ['m2'], ['m1', 'm2']),
  faultMs: fc.integer({ min: 9000, max: 13_000 }),
  lengthMs: fc.integer({ min: 200, max: 4000 }),
})
type Settings = typeof settings extends fc.Arbitrary<infer T> ? T : never

function run(given: Settings, maxUs: number): Run {
  const { version, seed, isWorkload, fault, targets, faultMs, lengthMs } = given
  const load = isWorkload
    ? { workload: { for: `${LENGTH}us` } }
    : { put: { key: '/a', value: 'b' }, repeat: 15, every: '400ms' }
  return runScenario(
    scenario({
      'etcd-version': version,
      seed,
      cluster: 3,
      steps: [
        { at: `${START}us`, as: 'load', ...load },
        { at: `${faultMs}ms`, [fault]: targets, duration: `${lengthMs}ms` },
      ],
      expect: [{ at: '21s', response: 'load', 'max-outage': `${maxUs}us` }],
      duration: '21s',
    } as ScenarioInput),
  )
}

/** Reads the clients' own events, in order, with a timer that each acknowledgement stops. */
function readTrace({ trace }: Run, isWorkload: boolean) {
  const isWrite = new Map<string, boolean>()
  let end = isWorkload ? START + LENGTH : 0
  let since: number | undefined
  let longest = 0
  for (const { t, event } of trace) {
    if (isWorkload && t > end) break
    if (event.kind === 'client.requested' || event.kind === 'etcdctl.started') {
      const line = 'url' in event ? `${event.method} ${event.url}` : 'PUT etcdctl'
      isWrite.set(event.id, /^(PUT|DELETE) |^POST .*\/(v2\/keys|Put$|DeleteRange$)/.test(line))
      if (isWrite.get(event.id)) since ??= t
    }
    if (!isWorkload && /^(client\.(responded|failed)|etcdctl\.exited)$/.test(event.kind)) end = t
    const isAnswer =
      (event.kind === 'etcdctl.exited' && event.code === 0) ||
      (event.kind === 'client.chunk' && event.grpc?.messages.length === 1) ||
      (event.kind === 'client.responded' &&
        event.status < 300 &&
        event.body.startsWith('{"action"'))
    if (!isAnswer || !isWrite.get(event.id) || since === undefined) continue
    longest = Math.max(longest, t - since)
    since = undefined
  }
  return { requests: isWrite.size, longest: Math.max(longest, end - (since ?? end)) }
}

test('the longest outage is that of the trace, and decides max-outage', () => {
  fc.assert(
    fc.property(settings, (given) => {
      const first = run(given, 60_000_000)
      const { requests, longest } = readTrace(first, given.isWorkload)
      const traffic = assertDefined(listTraffic(first, first.scenario)[0], 'the step is measured')
      const { from, to } = assertDefined(traffic.longestOutage ?? undefined, 'it has written')

      expect([traffic.requests, to - from]).toEqual([requests, longest])
      expect([longest, longest - 1].map((max) => run(given, max).expectations[0]?.holds)).toEqual([
        true,
        false,
      ])
    }),
    { numRuns: propertyRuns(100) },
  )
}, 600_000)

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
