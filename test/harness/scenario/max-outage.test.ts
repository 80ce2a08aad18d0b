import { expect, test } from 'vitest'
import { simulate } from '../../../src/frontends/testing/testing.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { runScenario, Simulation } from '../../../src/index.ts'
import { longTest } from '../../support/long-suite.ts'
import { roundTrip, withoutSourceInfo } from './round-trip.ts'

const WORKLOAD = 'workload: { for: 6s, clients: 1 }'
const PUTS = 'put: { key: a, value: b }, repeat: 12, every: 500ms'
const CRASH = '{ at: 4s, crash: m1, duration: 1s }'

const parse = (step: string, expectation: string, fault = '', version = '3.6') =>
  parseScenario(
    `etcd-version: "${version}"
cluster: 1
steps: [{ at: 3s, ${step}, as: load }, ${fault}]
expect: [{ ${expectation} }]
duration: 20s`,
    { file: 'a.yaml', read: () => undefined },
  )

const bound = (max: string, at = '20s') => `at: ${at}, response: load, max-outage: ${max}`

function reasonsOf(...args: Parameters<typeof parse>): string {
  const { verdict } = runScenario(parse(...args))
  return verdict.kind === 'passed' ? '' : verdict.reasons.join('\n')
}

for (const step of [WORKLOAD, PUTS]) {
  longTest(`${step} tolerates failed requests within the bound, and fails beyond it`, () => {
    expect(reasonsOf(step, bound('5s'), CRASH)).toBe('')
    expect(reasonsOf(step, bound('1s'), CRASH)).toMatch(
      /^[^\n]*"load" had an outage of [\d.]+s, from [45][\d.]*s to [6-9][\d.]*s, longer than 1s; \d+ of \d+ requests failed\.$/,
    )
  })

  test(`the bound of ${step} survives in a saved scenario`, () => {
    const scenario = parse(step, bound('2s'))

    expect(withoutSourceInfo(roundTrip(scenario))).toEqual(withoutSourceInfo(scenario))
  })
}

longTest.each([WORKLOAD, PUTS])('an outage that outlasts %s counts until it ends', (step) => {
  const reasons = reasonsOf(step, bound('5s'), '{ at: 8s, crash: m1, duration: 7s }')

  expect(reasons).toMatch(/an outage of [\d.]+s, from 8s to 1[5-7]\./)
})

longTest.each([WORKLOAD, PUTS])('an outage of %s that is still open fails any bound', (step) => {
  const crash = '{ at: 8.4s, crash: m1, duration: 5s }'

  expect(reasonsOf(step, bound('1m', '9s'), crash)).toContain('writes still failed')
  expect(reasonsOf(step, bound('1m', '9s'))).toBe('')
})

longTest('an outage that begins after the step does not count', () => {
  expect(reasonsOf(WORKLOAD, bound('100ms'), '{ at: 9s, crash: m1, duration: 2s }')).toBe('')
})

longTest.each(['0.4', '3.6'])('the clients of a workload cause no outage on %s', (version) => {
  const slow = 'workload: { for: 6s, clients: 1, pause: 2s }'

  expect(reasonsOf(slow, bound('200ms'), '', version)).toBe('')
})

longTest.each([
  ['clients that are cut off', '{ at: 4s, partition: [[operator], [m1]], duration: 3s }'],
  ['a stalled disk', '{ at: 4s, slow-disk: { machine: m1, by: 3s }, duration: 1s }'],
])('%s cause an outage', (_, fault) => {
  expect(reasonsOf(WORKLOAD, bound('2s'), fault)).toContain('had an outage')
})

longTest.each([
  ['3.6', '{ watch: 1 }'],
  ['3.4', '{ v2-watch: 1 }'],
  ['0.4', '{ v2-watch: 1 }'],
])('a probe on %s changes no key, and no client event shows it', (version, mix) => {
  const count = (name: string) => {
    const text = `{ etcd-version: "${version}", cluster: { size: 3${version === '3.4' ? ', flags: [--enable-v2]' : ''} }, duration: 9s, steps: [{ at: 8s, workload: { for: 1s, clients: 1, pause: 1h, mix: ${mix} }${name} }] }`
    const run = Simulation.start(parseScenario(text, { file: 'a.yaml', read: () => undefined }))
    const kinds: string[] = []
    run.runUntil('8s')
    run.on('*', ({ event }) => kinds.push(event.kind)).runUntil('8.99s')
    const probes = run.world.probers.resultsOf('load')?.acknowledged
    return { probes, kinds: kinds.filter((kind) => !/^raft\.(appended|applied)$/.test(kind)) }
  }

  expect(count(', as: load')).toEqual({ ...count(''), probes: 10 })
})

longTest.each([
  [
    'flags: [--auto-tls, "--listen-client-urls=https://0.0.0.0:2379", "--advertise-client-urls=https://10.10.10.1:2379"]',
    'kv',
    true,
  ],
  ['flags: []', 'auth', true],
  ['flags: [--quota-backend-bytes=1000]', 'kv', false],
])('with %s and a mix of %s, probes are acknowledged: %s', (flags, mix, holds) => {
  const text = `{ cluster: { size: 1, ${flags} }, duration: 9s, expect: [{ ${bound('500ms', '9s')} }], steps: [{ at: 3s, workload: { for: 5s, mix: { ${mix}: 1 } }, as: load }] }`

  const run = runScenario(parseScenario(text, { file: 'a.yaml', read: () => undefined }))

  expect(run.expectations[0]?.holds).toBe(holds)
})

longTest.each([
  ['workload: { for: 6s, mix: { kv: 1 } }', false],
  ['etcdctl: put a b, repeat: 12, every: 500ms', false],
  ['etcdctl: "put a b --user root:pw", repeat: 12, every: 500ms', true],
])('once auth is enabled, `%s` has no outage: %s', (load, holds) => {
  const text = `cluster: 1
steps:
  - { at: 3s, etcdctl: "user add root:pw" }
  - { at: 3.5s, etcdctl: user grant-role root root }
  - { at: 4s, ${load}, as: load, allow-failure: true }
  - { at: 9s, etcdctl: auth enable }
expect: [{ ${bound('2s', '20s')} }]
duration: 20s`

  const run = runScenario(parseScenario(text, { file: 'a.yaml', read: () => undefined }))

  expect(run.expectations[0]?.holds).toBe(holds)
})

longTest('does not pass while the step goes on, or without an acknowledged write', () => {
  const off = '{ at: 2.9s, crash: m1, duration: 13s }'

  expect(reasonsOf(WORKLOAD, bound('5s', '6s'))).toContain('had not ended')
  expect(reasonsOf(PUTS, bound('5s', '6s'))).toContain('had not ended')
  expect(reasonsOf(PUTS, bound('1m'), off)).toContain('no write of "load" was acknowledged')
})

longTest('a named repeated write still fails on a failed request if nothing bounds it', () => {
  const off = '{ at: 4s, crash: m1, duration: 7s }'

  expect(reasonsOf(PUTS, 'at: 20s, leader: any', off)).toContain('A step failed (request')
})

longTest('the failure of a repeated v2 write says that it stays on one member', () => {
  expect(reasonsOf(PUTS.replace('a,', '/a,'), bound('500ms'), CRASH, '0.4')).toContain(
    'stays on one member',
  )
})

longTest("a test's body can assert it", async () => {
  const assertBound = (max: string) =>
    simulate(1, {}, async (world) => {
      await world.apply({ workload: { for: '1s' }, as: 'load' })
      await world.eventually({ event: { kind: 'workload.finished' } })
      world.assert({ response: 'load', 'max-outage': max })
    })

  await assertBound('1s')
  await expect(assertBound('1us')).rejects.toThrow('had an outage')
})

test.each([
  [WORKLOAD, 'at: 20s, response: load', 'Missing key "max-outage"'],
  [PUTS, 'at: 20s, response: load', 'Missing key "max-outage"'],
  [PUTS, `${bound('1s')}, value: b`, '"value" does not apply'],
  ['put: { key: a, value: b }', bound('1s'), '"max-outage" does not apply'],
  ['get: { key: a }, repeat: 2, every: 1s', bound('1s'), 'SCENARIO_NAMED_REPEAT'],
  [WORKLOAD, 'at: 20s, healthy: true, max-outage: 1s', 'only applies together with "response"'],
  [WORKLOAD, `${bound('1s')}, since: 5s`, 'SCENARIO_UNUSED_START'],
  [WORKLOAD, 'never: { response: load, max-outage: 1s }', 'SCENARIO_DOUBLE_NEGATIVE'],
  [WORKLOAD, 'always: { response: load, max-outage: 1s }', 'SCENARIO_ALWAYS_WITH_EVENT'],
])('rejects %s with %s', (step, expectation, message) => {
  expect(() => parse(step, expectation)).toThrow(message)
})
