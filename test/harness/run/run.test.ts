import { describe, expect, test } from 'vitest'
import { SimError } from '../../../src/base/errors.ts'
import { ms, seconds } from '../../../src/base/time.ts'
import { evaluateRun, runScenario } from '../../../src/harness/run/run.ts'
import { Simulation } from '../../../src/harness/run/simulation.ts'
import { scenario } from '../../../src/harness/scenario/build.ts'
import type { ScenarioInput } from '../../../src/harness/scenario/schema.ts'
import { TOKEN, USER_DATA } from '../../support/seed-document.ts'

/** Two machines that become a cluster within four seconds. */
function input(more: Partial<ScenarioInput> = {}): ScenarioInput {
  const machine = (number: number, boots: string) => ({
    name: `m${number}`,
    'private-ipv4': `10.10.10.${number}`,
    boots,
    'user-data': USER_DATA,
  })
  return {
    title: 'Two machines',
    edition: '0.4',
    seed: '1',
    discovery: { url: `https://discovery.etcd.io/${TOKEN}` },
    machines: [machine(1, '0s'), machine(2, '2s')],
    ends: '10s',
    ...more,
  }
}

type Line = NonNullable<ScenarioInput['expect']>[number]

/** Whether one expectation holds, when it was decided, and what was found instead. */
function judged(line: Line, steps: ScenarioInput['steps'] = []): string {
  const { expectations } = runScenario(scenario(input({ expect: [line], steps })))
  const [result] = expectations
  if (result === undefined) return 'no result'
  return result.holds ? 'holds' : `fails: ${result.found}`
}

describe('an expectation', () => {
  test('with `by` holds at the first moment at which all its claims are true', () => {
    const line = { by: '9s', leader: 'm1', followers: ['m2'] }
    const run = runScenario(scenario(input({ expect: [line] })))
    const joined = [...run.trace].find(
      ({ event, machine }) => event.kind === 'raft.became-follower' && machine === 'm2',
    )

    expect(run.expectations.map(({ holds }) => holds)).toEqual([true])
    expect(run.expectations[0]?.at).toBeGreaterThanOrEqual(joined?.t ?? 0)
    expect(run.expectations[0]?.at).toBeLessThan(seconds(4))
  })

  test.each<[string, Line, string]>([
    ['is too early', { by: '1s', leader: 'm1' }, 'fails: no etcd runs'],
    [
      'names another leader',
      { by: '9s', leader: 'm2' },
      'fails: m1 leader in term 0, m2 follower in term 0',
    ],
    ['is exactly then', { at: '9s', leader: 'm1' }, 'holds'],
    ['is exactly then, and too early', { at: '500ms', leader: 'm1' }, 'fails: no etcd runs'],
    ['finds no leader before the first boot', { at: '500ms', leader: 'none' }, 'holds'],
    ['lists leaders', { at: '9s', leaders: ['m1'] }, 'holds'],
    ['lists members', { at: '9s', members: ['m2', 'm1'], on: 'm2' }, 'holds'],
    ['misses a member', { at: '9s', members: ['m1'] }, 'fails: members m1, m2'],
    ['lists the registry', { at: '9s', registry: ['m1', 'm2'], state: 'started' }, 'holds'],
    ['finds the registry longer', { at: '9s', registry: ['m1'] }, 'fails: listed are m1, m2'],
    ['finds no mark before', { at: '500ms', state: 'started' }, 'fails: there is no _state'],
    ['finds a journal line', { by: '9s', journal: 'initial leader', on: 'm1' }, 'holds'],
    [
      'looks on one machine only',
      { by: '9s', journal: 'initial leader', on: 'm2' },
      'fails: no such line',
    ],
    ['keeps an invariant', { always: 'election-safety' }, 'holds'],
    [
      'waits for a violation in vain',
      { by: '9s', violated: 'log-matching' },
      'fails: log-matching was kept',
    ],
    ['never sees a candidate', { never: { event: { kind: 'raft.became-candidate' } } }, 'holds'],
    ['never sees what it sees', { never: { leader: 'm1' } }, 'fails: m1 led from 1.041s on'],
    ['holds from then on', { always: { leader: 'm1' }, from: '3s' }, 'holds'],
    ['does not hold all the time', { always: { leader: 'm1' } }, 'fails: nobody led at 0s'],
    [
      'counts events',
      { at: '9s', event: { kind: 'cluster.created', machine: 'm1' }, count: 1 },
      'holds',
    ],
    [
      'counts other events',
      { at: '9s', event: { kind: 'unit.started' }, count: 1 },
      'fails: 2 of unit.started',
    ],
    ['has no diagnosis', { at: '9s', diagnosis: 'stale-token' }, 'fails: no diagnosis'],
  ])('%s', (_, line, outcome) => {
    expect(judged(line)).toBe(outcome)
  })

  test('about a response waits for the answer', () => {
    const steps: ScenarioInput['steps'] = [
      { at: '5s', do: { put: { key: '/a', value: 'b', via: 'm2' } }, as: 'write' },
    ]

    expect([
      judged({ by: '6s', response: 'write', status: 201, body: '"value":"b"' }, steps),
      judged({ at: '5s', response: 'write', status: 201 }, steps),
      judged({ by: '6s', response: 'write', failure: 'refused' }, steps),
      judged({ by: '9s', store: { '/a': 'b', '/c': null }, on: 'm1' }, steps),
      judged({ at: '4s', store: { '/a': 'b' }, on: 'm1' }, steps),
    ]).toEqual([
      'holds',
      'fails: "write", asked at 5s, had no answer yet',
      expect.stringContaining('"write" was answered 201 at 5.038s: {"action":"set"'),
      'holds',
      'fails: m1 has no /a',
    ])
  })

  test('about a failed request names the failure', () => {
    const steps: ScenarioInput['steps'] = [
      { at: '5s', do: { curl: { url: 'http://10.10.10.9/', timeout: '1s' } }, as: 'a' },
      { at: '5s', do: { curl: { url: 'http://10.10.10.1:4002/version' } }, as: 'b' },
    ]

    expect(judged({ by: '9s', response: 'b', failure: 'refused' }, steps)).toBe('holds')
    expect(judged({ by: '9s', response: 'a', failure: 'dial-timeout' }, steps)).toBe('holds')
  })
})

describe('a verdict', () => {
  test('fails with reasons in whole sentences: expectations, story, invariants', () => {
    const line = { by: '1s', leader: 'm1' }
    const step = { step: 1, say: 'Nothing.', when: { kind: 'machine.wiped' } }
    const run = runScenario(scenario(input({ expect: [line], story: [step] })))

    expect(run.verdict).toEqual({
      kind: 'failed',
      reasons: [
        'Expected { by: 1s, leader: m1 }, but no etcd runs.',
        'Story step 1 ("Nothing.") never happened: no event machine.wiped fits it.',
      ],
    })
  })

  test('fails when the events are used up, and what is open did not hold', () => {
    const line = { by: '9s', leader: 'm1' }
    const run = runScenario(scenario(input({ expect: [line] })), { maxEvents: 20 })

    expect(run.end).toEqual({ kind: 'budget-spent', at: run.end.at, events: 20 })
    expect(run.verdict).toEqual({
      kind: 'failed',
      reasons: [
        'The run used up its 20 events before it ended.',
        'Expected { by: 9s, leader: m1 }, but the run ended before; m1 discovering in term 0.',
      ],
    })
  })

  test('gives the command that repeats the run, quoted for a shell', () => {
    const built = scenario(input())
    const options = { seed: "it's", bugs: ['assume-dead-means-new'], maxEvents: 1 }

    expect(runScenario({ ...built, file: 'my two.yaml' }, options).command).toBe(
      "etcdsim run 'my two.yaml' --seed 'it'\\''s' --bug assume-dead-means-new",
    )
    expect(runScenario(built, options).command).toBe(
      `runScenario(scenario, {"seed":"it's","bugs":["assume-dead-means-new"]})`,
    )
  })

  test('an unknown bug is refused by name', () => {
    const start = () => runScenario(scenario(input()), { bugs: ['assume-dead-mean-new'] })

    expect(start).toThrow(SimError)
    expect(start).toThrowErrorMatchingInlineSnapshot(
      `[SimError: No bug is called "assume-dead-mean-new". Did you mean "assume-dead-means-new"? Use one of vote-not-persisted, torn-vote-record, term-reset-on-restart, ack-before-fsync, single-node-early-ack, rejoin-empty-directory, local-leader-read, applied-index-ahead, stale-term-ignored, watch-gap, discovery-over-admission, ttl-uses-local-clock, short-log-elected, half-is-a-majority, assume-dead-means-new, read-without-index, lease-not-refreshed-on-promote, watch-skips-history, txn-compare-before-apply, entry-applied-twice, snapshot-without-leases, compaction-drops-latest, learner-counts, removed-member-counts, key-keeps-old-lease, two-changes-at-once. [BUG_UNKNOWN]]`,
    )
  })
})

describe('a simulation', () => {
  test('runs to a predicate, is looked into, acted upon and forked', () => {
    const simulation = Simulation.start(scenario(input()))
    const end = simulation.runUntil((run) =>
      run.members().some(({ view }) => view.role === 'follower'),
    )
    const fork = simulation.fork()

    simulation.apply({ kind: 'crash', machine: 'm2', disk: 'kept' })
    simulation.runUntil(seconds(8))
    fork.runUntil(seconds(8))

    expect(end.kind).toBe('condition-met')
    expect(simulation.members().map(({ machine }) => machine)).toEqual(['m1'])
    expect(fork.members().map(({ machine }) => machine)).toEqual(['m1', 'm2'])
    expect(fork.fingerprint).toBe(runScenario(scenario(input({ ends: '8s' }))).fingerprint)
    const listed = { key: expect.any(String), name: expect.any(String) }
    expect(fork.registry()).toEqual({
      token: TOKEN,
      directory: `/_etcd/registry/${TOKEN}`,
      size: null,
      isFounded: true,
      entries: [
        { ...listed, url: 'http://10.10.10.1:7001', ttlSeconds: 604_794 },
        { ...listed, url: 'http://10.10.10.2:7001', ttlSeconds: 604_795 },
      ],
    })
  })

  test('tells listeners what they asked for; what one throws comes out, and changes nothing', () => {
    const simulation = Simulation.start(scenario(input()))
    const leaders: string[] = []
    simulation.on('raft.became-leader', ({ machine }) => leaders.push(machine ?? ''))
    simulation.once('*', () => {
      throw new Error('I will not listen')
    })

    expect(() => simulation.runUntil(seconds(10))).toThrow('I will not listen')
    expect(simulation.events).toBe(1)
    simulation.runUntil(seconds(10))

    expect(leaders).toEqual(['discovery', 'm1'])
    expect(simulation.fingerprint).toBe(runScenario(scenario(input())).fingerprint)
  })

  test('runs in pieces as it runs in one', () => {
    const line = { at: '5s', leader: 'm1' }
    const built = scenario(input({ expect: [line] }))
    const simulation = Simulation.start(built)

    for (let at = 0; at <= seconds(10); at += ms(250)) simulation.runUntil(at)

    const run = runScenario(built)
    expect(simulation.fingerprint).toBe(run.fingerprint)
    expect(simulation.expectations()).toEqual(run.expectations)
  })

  test('that keeps its last events is judged by all of them, and says what cannot be told', () => {
    const expectations: readonly Line[] = [
      { at: '9s', event: { kind: 'machine.powered-on', machine: 'm1' } },
      { at: '9s', registry: ['m1', 'm2'] },
      { at: '9s', diagnosis: 'stale-token' },
    ]
    const step = { step: 1, say: 'It boots.', when: { kind: 'machine.powered-on' } }
    const built = scenario(input({ expect: [...expectations], story: [step] }))
    const [whole, short] = [{}, { keep: 100 }].map((options) => {
      const simulation = Simulation.start(built, options)
      simulation.runUntil(seconds(8))
      for (let count = 0; count < 2000; count += 1) simulation.apply({ kind: 'heal' })
      return evaluateRun(simulation, simulation.runUntil(built.endsAt))
    })

    expect(short?.fingerprint).toBe(whole?.fingerprint)
    expect(short?.registry).toEqual(whole?.registry)
    expect([short?.diagnoses, short?.story]).toEqual([null, null])
    expect(() => [...(short?.trace ?? [])]).toThrow('TRACE_NOT_RETAINED')
    expect(short?.verdict).toEqual({
      kind: 'failed',
      reasons: [
        'Expected { at: 9s, diagnosis: stale-token }, but nothing can be told, for the first events of the run are not kept.',
        'Its story cannot be told: the first events are not kept. Run it without `keep`.',
      ],
    })
    expect(() => Simulation.start(built, { keep: -1 })).toThrow('SIMULATION_BAD_KEEP')
  })

  test('can be planned and pinned', () => {
    const simulation = Simulation.start(scenario(input()))
    simulation.plan(seconds(5), { kind: 'stop', machine: 'm2' })
    simulation.stubRandom('token discovery', [1])

    simulation.runUntil(seconds(9))

    expect(simulation.machines().map(({ name, power }) => [name, power])).toEqual([
      ['m1', 'on'],
      ['m2', 'off'],
    ])
  })

  test('goes on as if nothing had been after a predicate that throws', () => {
    const built = scenario(input())
    const simulation = Simulation.start(built)
    const broken = () => {
      throw new Error('mine')
    }

    expect(() => simulation.runUntil(broken)).toThrow('mine')
    expect(() => simulation.runUntil(broken)).toThrow('mine')
    simulation.runUntil(seconds(10))

    expect(simulation.fingerprint).toBe(runScenario(built).fingerprint)
  })

  test.each([[seconds(1)], [2_500_000.5], [Number.NaN], [Number.POSITIVE_INFINITY]])(
    'refuses the time %d, which is none to come',
    (time) => {
      const simulation = Simulation.start(scenario(input()))
      simulation.runUntil(seconds(2))

      expect(() => simulation.runUntil(time)).toThrow(/SIMULATION_BAD_TIME/)
      expect(() => simulation.plan(time, { kind: 'heal' })).toThrow(/SIMULATION_BAD_TIME/)
    },
  )
})

test('mistakes of a scenario built in TypeScript name their place', () => {
  const build = () =>
    scenario(
      input({
        ends: 'soon',
        steps: [{ at: '1s', do: { stop: 'm9' } }],
        expect: [{ by: '1s', store: { a: 'b' } }],
      }),
    )

  expect(build).toThrowErrorMatchingInlineSnapshot(`
    [SimError: ends: "soon" is not a span of time. Write a number and its unit (us, ms, s, m, h, d), such as 50ms, 1.5s or 7d. [SCENARIO_BAD_DURATION]
    steps[0].do.stop: No machine is called "m9". Did you mean "m1"? Use one of m1, m2, or declare "m9" under machines. [SCENARIO_UNKNOWN_MACHINE]
    expect[0]: The key "on" is missing. Add it, for example \`on: m1\`. [SCENARIO_MISSING_KEY]
    expect[0].store.a: "a" is not a key of the store. Begin it with a slash, such as /message. [SCENARIO_BAD_KEY]]
  `)
})

describe('a block step', () => {
  const blockedRun = { block: { from: 'm2', to: 'm1', port: 7001 } }
  const diagnosed = { at: '10s', diagnosis: 'firewall', on: 'm2' }

  test('is diagnosed as the firewall that it is', () => {
    expect(judged(diagnosed, [{ at: '1s', do: blockedRun }])).toBe('holds')
  })

  test('of another port, of the other direction or healed again is no diagnosis', () => {
    const found = [
      [{ at: '1s', do: { block: { from: 'm2', to: 'm1', port: 7002 } } }],
      [{ at: '1s', do: { block: { from: 'm1', to: 'm2', port: 7001 } } }],
      [
        { at: '1s', do: blockedRun },
        { at: '1500ms', do: 'heal' as const },
      ],
    ].map((steps) => judged(diagnosed, steps))

    expect(found).toEqual([
      'fails: no diagnosis',
      expect.not.stringContaining('firewall on m2'),
      'fails: no diagnosis',
    ])
  })

  test('is told again when it comes again', () => {
    const steps = ['1s', '9s'].map((at) => ({ at, do: blockedRun }))
    const run = runScenario(scenario(input({ ends: '30s', steps })))
    const blocked = [...run.trace].filter(({ event }) => event.kind === 'dial.blocked')

    expect(blocked.map(({ machine }) => machine)).toEqual(['m2', 'm2'])
  })
})

describe('a second etcd on a machine', () => {
  const start = {
    start: {
      machine: 'm1',
      args: ['-addr', '10.10.10.1:4002', '-peer-addr', '10.10.10.1:7002'],
      env: {
        ETCD_NAME: 'second',
        ETCD_DATA_DIR: '/var/lib/second',
        ETCD_DISCOVERY: `https://discovery.etcd.io/${TOKEN}`,
      },
    },
  }
  const steps = [{ at: '5s', do: start }]

  test('counts as its machine in claims about lists and members', () => {
    const lines: readonly Line[] = [
      { at: '9s', registry: ['m1', 'm2'] },
      { at: '9s', members: ['m1', 'm2'] },
      { at: '9s', members: ['m1', 'm2'], on: 'm1' },
      { at: '9s', leader: 'm1', leaders: ['m1'], followers: ['m1', 'm2'] },
      { at: '9s', event: { kind: 'member.added', member: 'second', machine: 'm1' } },
    ]

    expect(lines.map((line) => judged(line, steps))).toEqual(lines.map(() => 'holds'))
  })

  test('is known by its machine after its end, too', () => {
    const gone = [...steps, { at: '8s', do: { crash: 'm1' } }]

    expect(judged({ at: '9s', registry: ['m1', 'm2'] }, gone)).toBe('holds')
  })

  test('leaves claims to the one that serves where it finds the ports taken', () => {
    const env = { ...start.start.env, ETCD_ADDR: '10.10.10.1:4001', ETCD_DISCOVERY: '' }
    const clash = { start: { machine: 'm1', env, args: ['-peer-addr', '10.10.10.1:7001'] } }
    const taken = 'Failed to create listener: listen tcp :4001: bind: address already in use'
    const steps = [{ at: '5s', do: clash }]

    expect(judged({ by: '9s', journal: taken, exit: 1, on: 'm1' }, steps)).toBe('holds')
    expect(judged({ always: { members: ['m1', 'm2'], on: 'm1' }, from: '4s' }, steps)).toBe('holds')
  })
})
