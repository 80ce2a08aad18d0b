// Scenarios that look as if they checked something, and how each of them is caught.

import { describe, expect, test } from 'vitest'
import { parseSavedRun } from '../../../src/harness/run/saved-run.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { serializeTrace } from '../../../src/harness/view/trace.ts'
import { renderWalkthrough } from '../../../src/harness/view/walk.ts'
import { type Run, runScenario, SimError, Simulation } from '../../../src/index.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'
import { rowsOf } from '../../support/report.ts'
import { roundTrip } from '../scenario/round-trip.ts'

const DOWN = '{ at: 6s, crash: [m1, m2, m3], as: down }'
const PUT = '{ at: 8s, etcdctl: put /a 100, as: w }'
const CURL = '{ at: 8s, curl: { url: "http://10.10.10.1:2379/nothing" }, as: c }'

/** The steps are on line 2 and the expectations on line 3. */
const parse = (steps: readonly string[], expectations: readonly string[] = []) =>
  parseScenario(
    `cluster: 3\nsteps: [${steps.join(', ')}]\nexpect: [${expectations.join(', ')}]\nduration: 15s\n`,
    { file: 'c.yaml', read: () => undefined },
  )

const run = (...args: Parameters<typeof parse>): Run => runScenario(parse(...args))

const messagesOf = ({ failures }: Run): string[] => failures.map(({ message }) => message)

describe('by', () => {
  const SPLIT = '{ at: 6s, partition: [[m1], [m2], [m3]] }'

  test.each(
    sampleCases([
      [DOWN, 'leader: any', false],
      [DOWN, 'since: 5s, leader: any', false],
      [SPLIT, 'since: 6s, leader: any', false],
      [
        '{ at: 0s, when: { kind: raft.became-leader }, after: 3s, crash: [m1, m2] }',
        'leader: any',
        false,
      ],
      ['{ at: 6s, crash: follower }', 'since: 6s, leader: any', true],
      ['{ at: 6s, crash: leader }', 'leader: any', true],
      ['{ at: 6s, crash: [m1, m2], duration: 1s }', 'since: 6s, healthy: false', true],
      [PUT, 'leader: none', false],
    ]),
  )('with the step %s, { %s } is %s', (step, assertion, holds) => {
    expect(run([step], [`{ by: 15s, ${assertion} }`]).expectations).toMatchObject([{ holds }])
  })

  test.each(
    sampleCases([
      'event: { kind: machine.crashed }, count: 0',
      'event: { kind: etcdctl.exited }, count: 1',
      'response: watch, output: ""',
    ]),
  )('does not accept { %s } on the way to another value', (assertion) => {
    const steps = [
      '{ at: 5s, etcdctl: watch /a, as: watch }',
      PUT,
      '{ at: 9s, etcdctl: get /a }',
      '{ at: 10s, crash: m3 }',
    ]

    expect(run(steps, [`{ by: 15s, since: 1s, ${assertion} }`]).verdict.kind).toBe('failed')
  })
})

describe('store', () => {
  test('does not take a stopped member for one without the key', () => {
    expect(messagesOf(run([DOWN], ['{ at: 9s, store: { /a: null }, on: m1 }']))).toEqual([
      expect.stringContaining('no etcd member is running on m1'),
    ])
  })

  test('sees a v3 value that exists only briefly, also without a slash or outside ASCII', () => {
    const steps = ['{ at: 8s, etcdctl: put é ü }', '{ at: 9s, etcdctl: del é }']

    expect(run(steps, ['{ never: { store: { é: ü }, on: followers } }']).failures).toMatchObject([
      { received: 'store: { é: "ü" }' },
    ])
  })
})

test.each([
  ['{ never: { store: { /a: null }, on: m1 }, since: down }', 'the member was not running'],
  ['{ never: { journal: { contains: panic }, on: operator } }', 'the journal of operator is empty'],
  ['{ never: { response: early, exit-code: 1 }, since: 10s }', 'before the window'],
])('%s warns that it had nothing to look at', (expectation, reason) => {
  const steps = ['{ at: 5s, etcdctl: get /a, as: early }', DOWN]

  expect(run(steps, [expectation]).warnings[0]?.message).toContain(reason)
})

test('allow-failure does not excuse an unknown member in a trigger', () => {
  const step = '{ at: 0s, when: { kind: raft.voted, name: node2 }, kill: m2, allow-failure: true }'

  expect(() => parse([step])).toThrow('"node2" is not the name of a member')
})

describe('a step', () => {
  const failing: readonly (readonly [step: string, message: string])[] = [
    ['etcdctl: put /a 1 --lease=1234', 'requested lease not found'],
    ['curl: { url: "http://10.10.10.1:2379/nothing" }', 'returned 404'],
    ['curl: { url: "http://10.10.10.1:1/" }', 'got no response: refused'],
    ['raw-request: { to: "10.10.10.1:2379", path: /nothing }', 'returned 404'],
    ['etcdctl: { run: get /a, from: operator, to: m3, timeout: 1m }', 'still pending'],
    ['etcdctl: { run: lock l, from: operator, to: m3 }', 'still pending'],
    ['boot: m1', 'm1 was already powered on'],
    ['crash: m3', 'm3 was already powered off'],
    ['stop: m3', 'm3 was already powered off'],
    ['pause: m3', 'm3 was powered off'],
    ['resume: m1', 'm1 was not paused'],
    ['kill: m3', 'etcd was not running on m3'],
    ['start: { machine: m3 }', 'm3 was powered off'],
    ['when: { kind: member.removed }, boot: m3', 'never ran'],
    ['when: { kind: action.applied }, after: 1m, boot: m3 }, { at: 11s, kill: m1', 'after the end'],
  ]
  const crash = '{ at: 5s, crash: m3 }'

  test.each(sampleCases(failing))('with { %s } fails the run', (step, message) => {
    expect(run([crash, `{ at: 10s, ${step} }`]).failures).toMatchObject([
      { kind: 'step', message: expect.stringContaining(message) },
    ])
  })

  test('that heals before any fault fails the run', () => {
    expect(run([crash, '{ at: 4s, heal: true }']).failures).toMatchObject([
      { kind: 'step', message: expect.stringContaining('no fault had been injected') },
    ])
  })

  longTest('does not fail the run if it is allowed to fail', () => {
    const steps = failing
      .filter(([step]) => !step.startsWith('when'))
      .map(([step]) => `{ at: 10s, ${step}, allow-failure: true }`)
    const scenario = parse([crash, ...steps])

    expect(runScenario(roundTrip(scenario)).verdict).toEqual({ kind: 'passed' })
  })

  test('may keep watching, hold a lock or be disconnected', () => {
    const steps = [
      '{ at: 5s, etcdctl: watch /a }',
      '{ at: 5s, etcdctl: lock l }',
      '{ at: 6s, etcdctl: lock l, as: waiting }',
      '{ at: 7s, disconnect: waiting }',
    ]

    expect(run(steps).verdict).toEqual({ kind: 'passed' })
  })

  test.each(
    sampleCases([
      ['{ at: 15s, response: w, exit-code: 1 }', []],
      ['{ at: 15s, response: w, output: { contains: deadline } }', []],
      ['{ never: { response: w, exit-code: 0 } }', []],
      ['{ never: { response: w, exit-code: 2 } }', []],
      ['{ at: 15s, response: w }', ['expectation']],
      ['{ at: 15s, leader: none }', ['step']],
    ]),
  )('that fails under %s gives the failures %j', (expectation, kinds) => {
    expect(run([DOWN, PUT], [expectation]).failures.map(({ kind }) => kind)).toEqual(kinds)
  })

  test.each([0, 1])('that is still pending is not covered by never exit-code %i', (code) => {
    const steps = [DOWN, PUT.replace('8s', '14s')]

    expect(messagesOf(run(steps, [`{ never: { response: w, exit-code: ${code} } }`]))).toEqual([
      'A step was still pending when the run ended: "w", sent at 14s, had no response yet.',
    ])
  })

  test('is allowed to fail in a recording, which has no expectations to cover it', () => {
    const simulation = Simulation.start(parse([CURL], ['{ at: 9s, response: c, status: 404 }']))
    simulation.runUntil(9_000_000)

    expect(runScenario(roundTrip(simulation.toScenario())).verdict).toEqual({ kind: 'passed' })
  })
})

test.each([
  ['{ never: { response: w, status: 500 } }', 'SCENARIO_WRONG_SUBJECT'],
  ['{ at: 9s, response: w, failure: refused }', 'SCENARIO_WRONG_SUBJECT'],
  ['{ never: { response: c, exit-code: 1 } }', 'SCENARIO_WRONG_SUBJECT'],
  ['{ at: 9s, response: c, failure: refused, status: 200 }', 'SCENARIO_CONFLICTING_KEYS'],
  ['{ at: 9s, response: w, exit-code: 0, on: m1 }', 'SCENARIO_CONFLICTING_KEYS'],
  ['{ never: { response: w, output: Error } }', 'SCENARIO_NEVER_EXACT'],
  ['{ never: { response: w, exit-code: 1 }, until: 7s }', 'SCENARIO_STEP_AFTER_WINDOW'],
  ['{ at: 9s, response: w, output: { contains: "" } }', 'SCENARIO_EMPTY_ASSERTION'],
  ['{ at: 9s, response: w, output: { matches: "OK|" } }', 'SCENARIO_EMPTY_ASSERTION'],
  ['{ at: 9s, response: w, output: { matches: "(" } }', 'SCENARIO_BAD_PATTERN'],
  ['{ at: 9s, response: w, output: {} }', 'SCENARIO_BAD_MATCHER'],
  ['{ at: 9s, journal: "" }', 'SCENARIO_EMPTY_ASSERTION'],
  ['{ at: 9s, followers: [] }', 'SCENARIO_EMPTY_ASSERTION'],
  ['{ at: 9s, store: {}, on: m1 }', 'SCENARIO_EMPTY_ASSERTION'],
  ['{ at: 9s, store: { /a: null }, on: operator }', 'SCENARIO_UNKNOWN_MACHINE'],
  ['{ by: 9s, since: dwon, leader: any }', 'SCENARIO_BAD_BOUND'],
  ['{ by: 9s, since: late, leader: any }', 'SCENARIO_TRIGGERED_BOUND'],
  ['{ by: 5s, since: down, leader: any }', 'SCENARIO_EMPTY_INTERVAL'],
  ['{ at: 9s, since: 5s, leader: any }', 'SCENARIO_UNUSED_START'],
  ['{ by: 9s, since: 5s, linearizable: true }', 'SCENARIO_UNUSED_START'],
  ['{ never: election-safety }', 'SCENARIO_DOUBLE_NEGATIVE'],
  ['{ never: { journal: { contains: panic }, exit-code: 2 } }', 'SCENARIO_NEVER_SEVERAL'],
  ['{ at: 9s, leader: leader }', 'SCENARIO_ROLE_NOT_ALLOWED'],
  ['{ never: { exit-code: 1, on: leader } }', 'SCENARIO_ROLE_NOT_ALLOWED'],
  ['{ never: { event: { kind: raft.voted, term: "2" } } }', 'SCENARIO_FIELD_NEVER_MATCHES'],
  ['{ never: { event: { kind: action.applied, machine: m1 } } }', 'SCENARIO_FIELD_NEVER_MATCHES'],
  ['{ never: { event: { kind: invariant.violated } } }', 'SCENARIO_UNKNOWN_EVENT'],
])('%s is an input error', (expectation, code) => {
  const late = '{ at: 1s, when: { kind: raft.voted }, kill: m1, as: late }'
  const issues = (): unknown => {
    try {
      return parse([DOWN, PUT, CURL, late], [expectation])
    } catch (thrown) {
      return thrown instanceof SimError ? thrown.issues : thrown
    }
  }

  expect(issues()).toMatchObject([{ code, file: 'c.yaml', line: 3 }])
})

describe('the totals', () => {
  test('count assertions, operations and the invariants that had something to check', () => {
    const { totals, warnings } = run([PUT], ['{ at: 9s, leader: any, linearizable: true }'])

    expect({ totals, warnings }).toMatchObject({
      totals: { assertions: 2, operations: 1 },
      warnings: [],
    })
    expect(totals.idleInvariants).toContain('lease-never-early')
    expect(totals.idleInvariants).not.toContain('election-safety')
  })
})

describe('a failure', () => {
  const steps = [PUT, '{ at: 9s, etcdctl: get /a, as: r }']
  const scenario = parse(steps, ['{ at: 10s, response: r, output: "" }'])
  const failed = runScenario(scenario, { bugs: ['watch-gap'] })

  test('has the expected and received values, the source and the events that led to it', () => {
    expect(failed.failures).toMatchObject([
      {
        kind: 'expectation',
        name: 'at: 10s, response: r, output: ""',
        expected: 'response: "r", output: ""',
        received: 'exit-code: 0, output: "/a\\n100"',
        at: 10_000_000,
        location: {
          line: 3,
          column: 10,
          excerpt: expect.stringContaining('3 | expect: [{ at: 10s'),
        },
      },
    ])
    expect(rowsOf(failed.report()).join('\n')).toMatch(/etcdctl put \/a 100.*\n.*get \/a.*100/)
  })

  test('is restored from a saved trace, with the command that reproduces it', () => {
    const text = [...serializeTrace(failed, { version: '1' })].join('\n')
    const saved = parseSavedRun(text, 't.ndjson')

    expect(saved.failures).toEqual(failed.failures)
    expect(saved.report()).toEqual(failed.report())
    expect(saved.reproCommand).toBe('etcdsim run c.yaml --seed 1 --bug watch-gap')
    expect(renderWalkthrough(saved, { explain: true }).join('\n')).toMatch(
      /Events[\s\S]*etcdctl put \/a 100/,
    )
  })
})

const parseText = (text: string) => parseScenario(text, { file: 'c.yaml', read: () => undefined })

describe('a response fault', () => {
  const drop = (path: string, nth = 1, more = '') =>
    `{ at: 5s, drop-response: { from: m1, method: GET, path: ${path}, nth: ${nth} }${more} }`
  const warningsOf = (...steps: readonly string[]) =>
    runScenario(
      parseText(`cluster: 1
duration: 8s
steps:
  - { at: 7s, curl: { url: "http://10.10.10.1:2379/health", from: m1 }, allow-failure: true }
${steps.map((step) => `  - ${step}\n`).join('')}`),
    ).warnings.map(
      ({ location, message }) => `${location?.line}: ${/because (.*?)\./.exec(message)?.[1]}`,
    )

  test('warns unless it triggers or is allowed to fail', () => {
    expect(
      warningsOf(
        drop('/typo'),
        drop('/health', 2),
        drop('/health'),
        drop('/other', 1, ', allow-failure: true'),
      ),
    ).toEqual(['5: no request matched', '6: only 1 of 2 requests matched'])
  })

  test('must trigger before it is healed', () => {
    expect(warningsOf(drop('/health', 1, ', duration: 1s'))).toEqual(['5: no request matched'])
    expect(warningsOf(drop('/health', 1, ', duration: 2500ms'))).toEqual([])
  })
})

describe('a step that cannot work', () => {
  test.each([
    'put: { key: /a, value: b, from: m1, api: v2 }',
    'get: { key: /a, from: leader, api: v2 }',
    'delete: { key: /a, from: m1, api: v2 }',
    'watch: { key: /a, from: m1, api: v2 }',
  ])('%s is an input error without the v2 API', (step) => {
    const rest = `steps: [{ at: 5s, ${step} }]\nduration: 9s\n`

    expect(() => parseText(`cluster: 3\n${rest}`)).toThrow(/v2 API, which etcd 3.6 does not have/)
    expect(() => parseText(`etcd-version: "3.5"\ncluster: 3\n${rest}`)).not.toThrow()
  })

  test('isolating every machine is an input error', () => {
    expect(() => parse(['{ at: 5s, isolate: [m1, m2, m3] }'])).toThrow(/can have no effect/)
  })
})
