import { describe, expect, test } from 'vitest'
import { collectOutcomes } from '../../../src/analysis/requests/outcome.ts'
import { runScenario } from '../../../src/harness/run/run.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { serializeScenario } from '../../../src/harness/scenario/serialize/serialize.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'
import { roundTrip } from '../scenario/round-trip.ts'

const TARGETS = [
  { name: 'v2 on 0.4', version: '0.4', flags: [], api: {} },
  { name: 'v2 on 3.5', version: '3.5', flags: ['--enable-v2'], api: { api: 'v2' } },
  { name: 'v3 on 3.4', version: '3.4', flags: [], api: {} },
  { name: 'v3 on 3.6', version: '3.6', flags: [], api: {} },
]
type Target = (typeof TARGETS)[number]
type Request = readonly [type: string, fields: object, others?: object]

/** Sends one request per second from 20 s on. Their names are r0, r1 and so on. */
function parse(target: Target, requests: readonly Request[], expectations: readonly object[] = []) {
  const steps = requests.map(([type, fields, others], index) => ({
    at: `${20 + index}s`,
    [type]: { ...fields, ...target.api },
    as: `r${index}`,
    ...others,
  }))
  const document = {
    'etcd-version': target.version,
    cluster: { size: 3, flags: target.flags },
    steps,
    expect: expectations.map((expectation) => ({ at: '35s', ...expectation })),
    duration: '35s',
  }
  return parseScenario(JSON.stringify(document, null, 1), { file: 'k.json', read: () => undefined })
}

function resultsOf(target: Target, requests: readonly Request[]) {
  const run = runScenario(parse(target, requests, [{ linearizable: true }]))
  expect(run.failures).toEqual([])
  const outcomes = collectOutcomes(run.trace)
  return requests.map((_, index) => outcomes.get(`r${index}`)?.result)
}

const MAY_FAIL = { 'allow-failure': true }

describe.each(sampleCases(TARGETS))('$name', (target) => {
  test('a write is read, watched and deleted without naming a machine', () => {
    const [watched, put, got, deleted, missing] = resultsOf(target, [
      ['watch', { key: '/job' }],
      ['put', { key: '/job', value: 'worker-1' }],
      ['get', { key: '/job', to: 'leader' }],
      ['delete', { key: '/job' }],
      ['get', { key: '/job' }, MAY_FAIL],
    ])

    expect(put).toEqual({ key: '/job', value: 'worker-1', index: expect.any(Number) })
    expect(watched).toEqual(put)
    expect(got).toEqual({ ...put, values: { '/job': 'worker-1' } })
    expect(deleted).toMatchObject({ value: null })
    expect(deleted?.index).toBeGreaterThan(put?.index ?? Number.NaN)
    expect(missing).toEqual({ key: '/job', value: null, index: 0, values: {} })
  })

  const TEXTS = ['-k', '--prefix', '$leader', '$nobody', 'ü €😀', 'a"b\\c', 'a+b&c=%41?']
  const literalRequests = TEXTS.flatMap((text): Request[] => [
    ['put', { key: text, value: text, to: 'leader' }],
    ['get', { key: text }],
  ])

  longTest('keys and values are taken literally', () => {
    const results = resultsOf(target, literalRequests)

    expect(results.map((result) => result?.value)).toEqual(TEXTS.flatMap((text) => [text, text]))
  })

  test.each(sampleCases(['', 'two\nlines\n']))('the value %j is stored', (value) => {
    const [, got] = resultsOf(target, [
      ['put', { key: '/a', value }],
      ['get', { key: '/a' }],
    ])

    expect(got?.value).toBe(value)
  })

  const conditionalRequests: Request[] = [
    ['put', { key: '/a', value: '1', 'prev-exist': false }],
    ['put', { key: '/a', value: '2', 'prev-exist': false }, MAY_FAIL],
    ['put', { key: '/a', value: '3', 'prev-value': '2' }, MAY_FAIL],
    ['put', { key: '/a', value: '4', 'prev-index': 9999 }, MAY_FAIL],
    ['put', { key: '/a', value: '5', 'prev-value': '1' }],
    ['delete', { key: '/a', 'prev-value': '1' }, MAY_FAIL],
    ['delete', { key: '/a', 'prev-value': '5' }],
  ]

  longTest('a write has a result only if its conditions hold', () => {
    const values = resultsOf(target, conditionalRequests).map((result) => result?.value)

    expect(values).toEqual(['1', undefined, undefined, undefined, '5', undefined, null])
  })

  const recursiveRequests: Request[] = [
    ['put', { key: '/d/a', value: '1', ttl: 4 }],
    ['put', { key: '/d/b', value: '2' }],
    ['get', { key: '/d/', recursive: true }],
    ['watch', { key: '/d/', recursive: true }],
  ]

  test('a recursive request sees the keys below, until their TTL elapses', () => {
    const [, , listed, expired] = resultsOf(target, recursiveRequests)

    expect(listed?.values).toEqual({ '/d/a': '1', '/d/b': '2' })
    expect(expired).toMatchObject({ key: '/d/a', value: null })
  })

  test('a watch without a change ends at its timeout', () => {
    const run = runScenario(parse(target, [['watch', { key: '/a', timeout: '2s' }]]))
    const outcome = collectOutcomes(run.trace).get('r0')

    expect(outcome?.result).toBeNull()
    expect(Math.round((outcome?.endedAt ?? 0) / 1e6)).toBe(22)
  })

  longTest('`value` asserts what a get returned', () => {
    const requests: Request[] = [
      ['put', { key: '/a', value: 'blue' }],
      ['get', { key: '/a' }],
      ['get', { key: '/b' }],
    ]
    const scenario = parse(target, requests, [
      { response: 'r1', value: 'blue' },
      { response: 'r2', value: null },
      { response: 'r1', value: 'green' },
      { response: 'r1', value: null },
      { response: 'r2', value: '' },
    ])
    const { expectations, failures } = runScenario(roundTrip(scenario))

    expect(expectations.map(({ holds }) => holds)).toEqual([true, true, false, false, false])
    expect(failures.map(({ received }) => received)).toEqual([
      'value: "blue"',
      'value: "blue"',
      'value: null',
    ])
  })

  test('the steps are serialized as themselves', () => {
    const scenario = parse(target, [
      ...literalRequests.slice(-6),
      ...conditionalRequests.slice(2),
      ...recursiveRequests,
    ])
    const actionsOf = ({ steps }: typeof scenario) => steps.flatMap(({ actions }) => actions)

    expect(JSON.stringify(serializeScenario(scenario))).not.toMatch(/curl|etcdctl/)
    expect(actionsOf(roundTrip(scenario))).toEqual(actionsOf(scenario))
  })
})

const [V04, , V34, V36] = TARGETS as [Target, Target, Target, Target]

longTest('a v3 request tries the other members if one is down', () => {
  const [, , got] = resultsOf(V36, [
    ['crash', { machine: 'm1' }],
    ['put', { key: 'k', value: 'v' }, { at: '25s' }],
    ['get', { key: 'k' }, { at: '30s' }],
  ])

  expect(got?.value).toBe('v')
})

test('only a serializable read succeeds without a quorum', () => {
  const [, , , linearizable, serializable] = resultsOf(V36, [
    ['put', { key: 'k', value: 'v' }],
    ['crash', { machine: 'm2' }],
    ['crash', { machine: 'm3' }],
    ['get', { key: 'k', to: 'm1' }, MAY_FAIL],
    ['get', { key: 'k', to: 'm1', serializable: true }],
  ])

  expect(linearizable).toBeNull()
  expect(serializable?.value).toBe('v')
})

test.each(sampleCases([V04, V36]))(
  '$name: the requests are in the linearizability history',
  (target) => {
    const requests: Request[] = [
      ['put', { key: '/a', value: '1' }],
      ['get', { key: '/a' }],
    ]

    const { expectations } = runScenario(parse(target, requests, [{ linearizable: true }]))

    expect(expectations).toMatchObject([{ holds: true, operations: 2 }])
  },
)

test.each<[Target, Request, RegExp]>([
  [V36, ['put', { key: 'k', dir: true }], /no option "dir".*`recursive: true`\. \[/],
  [V34, ['get', { key: 'k', quorum: true }], /no option "quorum".*`serializable`.*`api: v2`/],
  [V04, ['get', { key: 'k', serializable: true }], /no option "serializable".*`quorum: true`/],
  [V04, ['get', { key: 'k', to: ['m1', 'm2'] }], /Name one machine/],
  [V04, ['get', { key: 'k', api: 'v3' }], /"get" step uses the v3 API/],
  [V36, ['get', { key: 'k', api: 'v2' }], /Remove `api: v2`/],
])('an option that the API lacks is rejected with its line: %#', (target, request, message) => {
  expect(() => parse(target, [request])).toThrow(message)
  expect(() => parse(target, [request])).toThrow(/^k\.json:\d\d:\d+: /)
})
