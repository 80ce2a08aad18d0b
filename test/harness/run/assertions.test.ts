import { describe, expect, test } from 'vitest'
import { documentIssues } from '../../../src/harness/scenario/user-data-issues.ts'
import { runScenario, type ScenarioInput, SimError, scenario } from '../../../src/index.ts'
import { threeMachines } from './small-scenario.ts'

const CLUSTER = '--initial-cluster=m1=http://10.10.10.1:2380'
const GOOD = [
  '--name=m1',
  CLUSTER,
  '--initial-advertise-peer-urls=http://10.10.10.1:2380',
  '--listen-peer-urls=http://10.10.10.1:2380',
  '--listen-client-urls=http://0.0.0.0:2379',
  '--advertise-client-urls=http://10.10.10.1:2379',
]

/** One machine on which etcd 3.4 is started by hand. */
const alone = (more: Partial<ScenarioInput>, args = GOOD) =>
  scenario({
    title: 'One member',
    edition: '3.4',
    seed: '1',
    machines: [{ name: 'm1', 'private-ipv4': '10.10.10.1', bare: true }],
    steps: [{ at: '1s', do: { start: { machine: 'm1', args } } }],
    ends: '10s',
    ...more,
  })

type Expect = NonNullable<ScenarioInput['expect']>

/** Why a run of such a machine is red; empty when it is green. */
function reasonsOf(expect: Expect, more: Partial<ScenarioInput> = {}, args?: string[]) {
  const { verdict } = runScenario(alone({ expect, ...more }, args))
  return verdict.kind === 'passed' ? [] : verdict.reasons
}

function codesOf(expect: Expect): readonly string[] {
  try {
    alone({ expect })
    return []
  } catch (thrown) {
    if (thrown instanceof SimError) return thrown.issues.map(({ code }) => code)
    throw thrown
  }
}

describe('what never happens', () => {
  test('an exit without a program is that of the etcd of the edition', () => {
    expect(
      reasonsOf([{ never: { on: 'm1', exit: 1 } }], {}, ['--name=m1', CLUSTER]),
    ).toMatchInlineSnapshot(`
      [
        "Expected { never: { on: m1, exit: 1 } }, but etcd on m1 ended with code 1 at 1.004s.",
      ]
    `)
  })

  test('a program that nothing starts is a mistake', () => {
    expect(codesOf([{ never: { exit: 1, program: 'fleetd' } }])).toEqual([
      'SCENARIO_UNKNOWN_PROGRAM',
    ])
  })

  test('a source that never wrote makes it fail, and the others are named', () => {
    expect(
      reasonsOf([{ never: { source: 'etdc', journal: 'became leader' } }]),
    ).toMatchInlineSnapshot(`
      [
        "Expected { never: { source: etdc, journal: became leader } }, but nothing called "etdc" wrote here; there are etcd.",
      ]
    `)
  })

  test('nor is there a line that such a source should have written', () => {
    expect(reasonsOf([{ at: '9s', source: 'etdc', journal: 'became leader' }])).toEqual([
      'Expected { at: 9s, source: etdc, journal: became leader }, but nothing called "etdc" wrote here; there are etcd.',
    ])
  })

  test('a line can be wanted by a pattern; a plain text that looks like one gives a warning', () => {
    const never = { journal: { matches: 'became.*leader' } }
    const yaml =
      'title: a\nedition: "3.4"\nseed: 1\nmachines: [{ name: m1, private-ipv4: 10.0.0.1 }]\n'
    const findings = documentIssues(
      'a.yaml',
      `${yaml}expect: [{ never: { journal: a.*b } }]\nends: 1s\n`,
    )

    expect(reasonsOf([{ never }])).toMatchInlineSnapshot(`
      [
        "Expected { never: { journal: { matches: became.*leader } } }, but there is such a line at 1.754s.",
      ]
    `)
    expect(
      findings.map((issue) => [issue.severity, issue.line, issue.message]),
    ).toMatchInlineSnapshot(`
      [
        [
          "warning",
          4,
          "m1 is never switched on.",
        ],
        [
          "warning",
          5,
          ""a.*b" is looked for as it stands, with its dots and stars.",
        ],
      ]
    `)
  })

  test('what happens once cannot always hold', () => {
    expect(codesOf([{ always: { journal: 'became leader' } }])).toEqual(['SCENARIO_ALWAYS_ONCE'])
    expect(codesOf([{ always: { event: { kind: 'machine.paused' }, count: 0 } }])).toEqual([])
  })
})

describe('whoever leads', () => {
  const steps = [
    { at: '12s', do: { crash: 'leader' }, as: 'old' },
    { at: '14s', do: { put: { key: '/a', value: 'b', via: 'follower' } }, as: 'write' },
    { at: '16s', do: { boot: 'old' } },
  ]

  test('is found when the step happens, and has a name for later', () => {
    const run = runScenario(threeMachines({ steps, expect: [{ by: '11s', leader: 'any' }] }))
    const done = [...run.trace].flatMap(({ event }) =>
      event.kind === 'action.applied' && event.does.kind !== 'boot' ? [event.does] : [],
    )

    expect(run.verdict).toEqual({ kind: 'passed' })
    expect(done.slice(0, 2)).toEqual([
      { kind: 'find', role: 'leader', name: 'old', machine: 'm1' },
      { kind: 'crash', machine: 'm1', disk: 'kept', id: 'old' },
    ])
    expect(run.trace.at(run.trace.length)).toBeDefined()
    expect(
      [...run.trace].some(
        ({ t, event }) => t === 16_000_000 && event.kind === 'machine.powered-on',
      ),
    ).toBe(true)
  })

  test('the run fails when there is nobody', () => {
    expect(
      reasonsOf([], { steps: [{ at: '5s', do: { crash: 'leader' } }] }),
    ).toMatchInlineSnapshot(`
      [
        "At 5s there was no leader: what a step wants of it was not done.",
      ]
    `)
  })
})

describe('what was found instead', () => {
  const get = (key: string) => ({ at: '5s', do: { get: { key, via: 'm1' } }, as: 'read' })
  const start = { at: '1s', do: { start: { machine: 'm1', args: GOOD } } }

  test('of a response: its status and body, or why there is none', () => {
    const expect201: Expect = [{ at: '9s', response: 'read', status: 200 }]

    expect(reasonsOf(expect201, { steps: [start, get('/gone')] })).toMatchInlineSnapshot(`
      [
        "Expected { at: 9s, response: read, status: 200 }, but "read" was answered 404 at 5s: 404 page not found.",
      ]
    `)
    expect(reasonsOf(expect201, { steps: [get('/gone')] })).toMatchInlineSnapshot(`
      [
        "Expected { at: 9s, response: read, status: 200 }, but "read" had no answer: refused at 5s.",
      ]
    `)
  })

  test('of a request without an answer: how long it waited, or that nobody asked', () => {
    const machines = [
      { name: 'm1', 'private-ipv4': '10.10.10.1', bare: true },
      { name: 'm2', 'private-ipv4': '10.10.10.2' },
    ]
    const steps: ScenarioInput['steps'] = [
      { at: '1s', do: { host: { host: 'm1', state: 'silent' } } },
      { at: '2s', do: { curl: { url: 'http://10.10.10.1:2379/' } }, as: 'late' },
      { at: '2s', do: { get: { key: '/a', via: 'm2', to: 'm1' } }, as: 'dark' },
    ]
    const expected: Expect = [
      { at: '9s', response: 'late', status: 200 },
      { at: '9s', response: 'dark', status: 200 },
    ]

    expect(reasonsOf(expected, { machines, steps })).toMatchInlineSnapshot(`
      [
        "Expected { at: 9s, response: late, status: 200 }, but "late" had no answer: dial-timeout at 7s, after the 5s that hold when \`timeout\` is left out.",
        "Expected { at: 9s, response: dark, status: 200 }, but "dark" had no answer: dial-timeout at 7s, after the 5s that hold when \`timeout\` is left out; m2, where it was asked for, is off.",
      ]
    `)
  })

  test('of a leader that should not be: since when', () => {
    expect(reasonsOf([{ never: { leader: 'm1' } }])).toMatchInlineSnapshot(`
      [
        "Expected { never: { leader: m1 } }, but m1 led from 1.754s on.",
      ]
    `)
    expect(reasonsOf([{ always: { leader: 'none' } }])).toMatchInlineSnapshot(`
      [
        "Expected { always: { leader: none } }, but m1 led from 1.754s on.",
      ]
    `)
  })

  test('of an etcd that only printed its usage: that it ended', () => {
    const found = reasonsOf([{ by: '9s', leader: 'm1' }], {}, ['--name m1', CLUSTER])

    expect(found).toMatchInlineSnapshot(`
      [
        "Expected { by: 9s, leader: m1 }, but no etcd runs: etcd on m1 ended with code 2 at 1.004s ("flag provided but not defined: -name m1").",
      ]
    `)
  })
})
