import { describe, expect, test } from 'vitest'
import { lintDocument } from '../../../src/harness/scenario/lint-document.ts'
import { runScenario, type ScenarioInput, SimError, scenario } from '../../../src/index.ts'
import { longTest } from '../../support/long-suite.ts'
import { threeMachines } from './small-scenario.ts'

const CLUSTER = '--initial-cluster=m1=http://10.10.10.1:2380'
const VALID_ARGS = [
  '--name=m1',
  CLUSTER,
  '--initial-advertise-peer-urls=http://10.10.10.1:2380',
  '--listen-peer-urls=http://10.10.10.1:2380',
  '--listen-client-urls=http://0.0.0.0:2379',
  '--advertise-client-urls=http://10.10.10.1:2379',
]

/** A scenario with one machine on which etcd 3.4 is started manually. */
const singleMember = (more: Partial<ScenarioInput>, args = VALID_ARGS) =>
  scenario({
    title: 'One member',
    'etcd-version': '3.4',
    seed: '1',
    machines: [{ name: 'm1', 'private-ipv4': '10.10.10.1', bare: true }],
    steps: [{ at: '1s', start: { machine: 'm1', flags: args } }],
    duration: '10s',
    ...more,
  })

type Expect = NonNullable<ScenarioInput['expect']>

/** Returns the failure reasons of a single-member run; empty if it passes. */
function reasonsOf(expect: Expect, more: Partial<ScenarioInput> = {}, args?: string[]) {
  const { verdict } = runScenario(singleMember({ expect, ...more }, args))
  return verdict.kind === 'passed' ? [] : verdict.reasons
}

function codesOf(expect: Expect): readonly string[] {
  try {
    singleMember({ expect })
    return []
  } catch (thrown) {
    if (thrown instanceof SimError) return thrown.issues.map(({ code }) => code)
    throw thrown
  }
}

describe('never and always expectations', () => {
  test("an exit code without a program refers to the scenario's etcd", () => {
    expect(
      reasonsOf([{ never: { on: 'm1', 'exit-code': 1 } }], {}, ['--name=m1', CLUSTER]),
    ).toMatchInlineSnapshot(`
      [
        "etcd is not running on m1: --initial-cluster has m1=http://10.10.10.1:2380 but missing from --initial-advertise-peer-urls=http://localhost:2380 (resolved urls: "http://localhost:2380" != "http://10.10.10.1:2380"). If that is intended, assert \`'exit-code': 1\`, or add \`'allow-etcd-failure': true\` to the scenario.",
        "Expected { never: { on: m1, exit-code: 1 } }, but etcd on m1 exited with code 1 at 1.004s.",
      ]
    `)
  })

  test('a failure lists only the exits since the start of the window', () => {
    const start = { machine: 'm1', flags: ['--name=m1', CLUSTER] }
    const steps = ['1s', '5s'].map((at) => ({ at, start }))

    expect(reasonsOf([{ never: { 'exit-code': 1 }, since: '3s' }], { steps }).at(-1)).toMatch(
      /but etcd on m1 exited with code 1 at 5\.\d+s\.$/,
    )
    expect(reasonsOf([{ by: '9s', 'exit-code': 1, since: '7s' }], { steps }).at(-1)).toContain(
      'etcd did not exit since 7s',
    )
  })

  test('rejects a program that is never started', () => {
    expect(codesOf([{ never: { 'exit-code': 1, program: 'fleetd' } }])).toEqual([
      'SCENARIO_UNKNOWN_PROGRAM',
    ])
  })

  test('fails a strict run if the journal source wrote nothing, and lists the existing sources', () => {
    expect(
      reasonsOf([{ never: { source: 'etdc', journal: { contains: 'became leader' } } }], {
        strict: true,
      }),
    ).toMatchInlineSnapshot(`
      [
        "The assertion { never: { source: etdc, journal: { contains: became leader } } } had nothing to look at: no journal line has the source "etdc"; the sources are etcd. This is a warning, which \`strict\` makes a failure.",
      ]
    `)
  })

  test('reports a missing journal source for an at expectation too', () => {
    expect(reasonsOf([{ at: '9s', source: 'etdc', journal: 'became leader' }])).toEqual([
      'Expected { at: 9s, source: etdc, journal: became leader }, but no journal line has the source "etdc"; the sources are etcd.',
    ])
  })

  test('matches journal lines by regular expression, and warns about a literal that looks like one', () => {
    const never = { journal: { matches: 'became.*leader' } }
    const yaml =
      'title: a\netcd-version: "3.4"\nseed: 1\nmachines: [{ name: m1, private-ipv4: 10.0.0.1 }]\n'
    const findings = lintDocument(
      'a.yaml',
      `${yaml}expect: [{ at: 1s, journal: a.*b }]\nduration: 1s\n`,
    )

    expect(reasonsOf([{ never }])).toMatchInlineSnapshot(`
      [
        "Expected { never: { journal: { matches: became.*leader } } }, but a journal line matched at 1.754s.",
      ]
    `)
    expect(
      findings.map((issue) => [issue.severity, issue.line, issue.message]),
    ).toMatchInlineSnapshot(`
      [
        [
          "warning",
          4,
          "m1 is never powered on.",
        ],
        [
          "warning",
          5,
          ""a.*b" is matched literally, not as a regular expression.",
        ],
      ]
    `)
  })

  test('rejects always with a one-off event', () => {
    expect(codesOf([{ always: { journal: 'became leader' } }])).toEqual([
      'SCENARIO_ALWAYS_WITH_EVENT',
    ])
    expect(codesOf([{ always: { event: { kind: 'machine.paused' }, count: 0 } }])).toEqual([])
  })
})

describe('a step that targets the leader', () => {
  const steps = [
    { at: '12s', crash: 'leader', as: 'old' },
    { at: '14s', put: { key: '/a', value: 'b', from: 'follower' }, as: 'write' },
    { at: '16s', boot: 'old' },
  ]

  longTest('resolves the leader when the step runs and names it for later steps', () => {
    const run = runScenario(threeMachines({ steps, expect: [{ by: '11s', leader: 'any' }] }))
    const done = [...run.trace].flatMap(({ event }) =>
      event.kind === 'action.applied' && event.action.kind !== 'boot' ? [event.action] : [],
    )

    expect(run.verdict).toEqual({ kind: 'passed' })
    expect(done.slice(0, 2)).toEqual([
      { kind: 'select', role: 'leader', name: 'old', machines: ['m1'] },
      { kind: 'crash', machine: 'm1', disk: 'kept', id: 'old' },
    ])
    expect(run.trace.at(run.trace.length)).toBeDefined()
    expect(
      [...run.trace].some(
        ({ t, event }) => t === 16_000_000 && event.kind === 'machine.powered-on',
      ),
    ).toBe(true)
  })

  test('fails the run if there is no leader', () => {
    expect(reasonsOf([], { steps: [{ at: '5s', crash: 'leader' }] })).toMatchInlineSnapshot(`
      [
        "A step at 5s was skipped because there was no leader. Change the step, or add \`'allow-failure': true\` to it.",
      ]
    `)
  })
})

describe('the message of a failed expectation', () => {
  const get = (key: string) => ({
    at: '5s',
    get: { key, from: 'm1', api: 'v2' as const },
    as: 'read',
  })
  const start = { at: '1s', start: { machine: 'm1', flags: VALID_ARGS } }

  test('shows the response status and body, or the connection failure', () => {
    const expect201: Expect = [{ at: '9s', response: 'read', status: 200 }]

    expect(reasonsOf(expect201, { steps: [start, get('/gone')] })).toMatchInlineSnapshot(`
      [
        "Expected { at: 9s, response: read, status: 200 }, but "read" returned 404 at 5s: 404 page not found.",
      ]
    `)
    expect(reasonsOf(expect201, { steps: [get('/gone')] })).toMatchInlineSnapshot(`
      [
        "Expected { at: 9s, response: read, status: 200 }, but "read" got no response: refused at 5s.",
      ]
    `)
  })

  test('shows the timeout of a request, and whether its sender is powered off', () => {
    const machines = [
      { name: 'm1', 'private-ipv4': '10.10.10.1', bare: true },
      { name: 'm2', 'private-ipv4': '10.10.10.2' },
    ]
    const steps: ScenarioInput['steps'] = [
      { at: '1s', host: { host: 'm1', state: 'silent' } },
      { at: '2s', curl: { url: 'http://10.10.10.1:2379/' }, as: 'late' },
      { at: '2s', get: { key: '/a', from: 'm2', to: 'm1', api: 'v2' }, as: 'dark' },
    ]
    const expected: Expect = [
      { at: '9s', response: 'late', status: 200 },
      { at: '9s', response: 'dark', status: 200 },
    ]

    expect(reasonsOf(expected, { machines, steps })).toMatchInlineSnapshot(`
      [
        "Expected { at: 9s, response: late, status: 200 }, but "late" got no response: dial-timeout at 7s, after the default \`timeout\` of 5s.",
        "Expected { at: 9s, response: dark, status: 200 }, but "dark" got no response: dial-timeout at 7s, after the default \`timeout\` of 5s; m2, which sends it, is powered off.",
      ]
    `)
  })

  test('shows since when an unexpected leader has been leader', () => {
    expect(reasonsOf([{ never: { leader: 'm1' } }])).toMatchInlineSnapshot(`
      [
        "Expected { never: { leader: m1 } }, but m1 was leader since 1.754s.",
      ]
    `)
    expect(reasonsOf([{ always: { leader: 'none' } }])).toMatchInlineSnapshot(`
      [
        "Expected { always: { leader: none } }, but m1 was leader since 1.754s.",
      ]
    `)
  })

  test('shows the exit code and error of an etcd that rejected its flags', () => {
    const reasons = reasonsOf([{ by: '9s', leader: 'm1' }], {}, ['--name m1', CLUSTER])

    expect(reasons).toMatchInlineSnapshot(`
      [
        "etcd is not running on m1: flag provided but not defined: -name m1. If that is intended, assert \`'exit-code': 2\`, or add \`'allow-etcd-failure': true\` to the scenario.",
        "Expected { by: 9s, leader: m1 }, but etcd is not running on m1: flag provided but not defined: -name m1.",
      ]
    `)
  })
})
