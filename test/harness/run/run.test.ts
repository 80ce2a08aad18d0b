import { describe, expect, test } from 'vitest'
import { SimError } from '../../../src/base/errors.ts'
import { ms, seconds } from '../../../src/base/time.ts'
import { evaluateRun } from '../../../src/harness/run/run.ts'
import { scenario } from '../../../src/harness/scenario/build.ts'
import type { ScenarioInput } from '../../../src/harness/scenario/schema.ts'
import { runScenario, Simulation } from '../../../src/index.ts'
import { TOKEN, USER_DATA } from '../../support/coreos-example.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'

/** Two machines that form a cluster within four seconds. */
function input(more: Partial<ScenarioInput> = {}): ScenarioInput {
  const machine = (number: number, boots: string) => ({
    name: `m${number}`,
    'private-ipv4': `10.10.10.${number}`,
    'boot-at': boots,
    'user-data': USER_DATA,
  })
  return {
    title: 'Two machines',
    'etcd-version': '0.4',
    seed: '1',
    discovery: { url: `https://discovery.etcd.io/${TOKEN}` },
    machines: [machine(1, '0s'), machine(2, '2s')],
    duration: '10s',
    ...more,
  }
}

type Line = NonNullable<ScenarioInput['expect']>[number]

/** Runs one expectation and returns "holds" or the failure description. */
function evaluate(line: Line, steps: ScenarioInput['steps'] = []): string {
  const { expectations } = runScenario(scenario(input({ expect: [line], steps })))
  const [result] = expectations
  if (result === undefined) return 'no result'
  return result.holds ? 'holds' : `fails: ${result.actual}`
}

describe('an expectation', () => {
  test('with `by` holds as soon as all its assertions are true', () => {
    const line = { by: '9s', leader: 'm1', followers: ['m2'] }
    const run = runScenario(scenario(input({ expect: [line] })))
    const joined = [...run.trace].find(
      ({ event, machine }) => event.kind === 'raft.became-follower' && machine === 'm2',
    )

    expect(run.expectations.map(({ holds }) => holds)).toEqual([true])
    expect(run.expectations[0]?.at).toBeGreaterThanOrEqual(joined?.t ?? 0)
    expect(run.expectations[0]?.at).toBeLessThan(seconds(4))
  })

  test.each<[string, Line, string]>(
    sampleCases([
      ['is too early', { by: '1s', leader: 'm1' }, 'fails: no etcd is running'],
      [
        'names another leader',
        { by: '9s', leader: 'm2' },
        'fails: m1 is leader in term 0, m2 is follower in term 0',
      ],
      ['with `at` is checked at that time', { at: '9s', leader: 'm1' }, 'holds'],
      [
        'with `at` fails before the leader is elected',
        { at: '500ms', leader: 'm1' },
        'fails: no etcd is running',
      ],
      ['finds no leader before the first boot', { at: '500ms', leader: 'none' }, 'holds'],
      ['lists leaders', { at: '9s', leaders: ['m1'] }, 'holds'],
      ['lists members', { at: '9s', members: ['m2', 'm1'], on: 'm2' }, 'holds'],
      ['misses a member', { at: '9s', members: ['m1'] }, 'fails: the members are m1, m2'],
      [
        'lists the registry',
        { at: '9s', registry: ['m1', 'm2'], 'discovery-state': 'started' },
        'holds',
      ],
      [
        'finds the registry longer',
        { at: '9s', registry: ['m1'] },
        'fails: the registry lists m1, m2',
      ],
      [
        'finds no _state before bootstrap',
        { at: '500ms', 'discovery-state': 'started' },
        'fails: _state does not exist',
      ],
      ['finds a journal line', { by: '9s', journal: 'initial leader', on: 'm1' }, 'holds'],
      [
        'searches the journal of one machine only',
        { by: '9s', journal: 'initial leader', on: 'm2' },
        'fails: no journal line matched',
      ],
      ['checks an invariant', { always: 'election-safety' }, 'holds'],
      [
        'expects a violation that does not occur',
        { by: '9s', violated: 'log-matching' },
        'fails: log-matching was not violated',
      ],
      ['never sees a candidate', { never: { event: { kind: 'raft.became-candidate' } } }, 'holds'],
      [
        'with `never` fails once it is true',
        { never: { leader: 'm1' } },
        'fails: m1 was leader since 1.041s',
      ],
      ['with `always` starts at `since`', { always: { leader: 'm1' }, since: '3s' }, 'holds'],
      [
        'does not hold all the time',
        { always: { leader: 'm1' } },
        'fails: there was no leader at 0s',
      ],
      [
        'counts events',
        { at: '9s', event: { kind: 'cluster.created', machine: 'm1' }, count: 1 },
        'holds',
      ],
      [
        'counts other events',
        { at: '9s', event: { kind: 'unit.started' }, count: 1 },
        'fails: the count of unit.started was 2',
      ],
      ['has no diagnosis', { at: '9s', diagnosis: 'stale-token' }, 'fails: there was no diagnosis'],
    ]),
  )('%s', (_, line, outcome) => {
    expect(evaluate(line)).toBe(outcome)
  })

  longTest('on a response waits for the response', () => {
    const steps: ScenarioInput['steps'] = [
      { at: '5s', put: { key: '/a', value: 'b', from: 'm2' }, as: 'write' },
    ]

    expect([
      evaluate(
        { by: '6s', response: 'write', status: 201, body: { contains: '"value":"b"' } },
        steps,
      ),
      evaluate({ at: '5.001s', response: 'write', status: 201 }, steps),
      evaluate({ by: '6s', response: 'write', failure: 'refused' }, steps),
      evaluate({ by: '9s', store: { '/a': 'b' }, on: 'm1' }, steps),
      evaluate({ at: '4s', store: { '/a': 'b' }, on: 'm1' }, steps),
    ]).toEqual([
      'holds',
      'fails: "write", sent at 5s, had no response yet',
      expect.stringContaining('"write" returned 201 at 5.038s: {"action":"set"'),
      'holds',
      'fails: m1 has no /a',
    ])
  })

  test('on a failed request matches the kind of failure', () => {
    const steps: ScenarioInput['steps'] = [
      { at: '5s', curl: { url: 'http://10.10.10.9/', timeout: '1s' }, as: 'a' },
      { at: '5s', curl: { url: 'http://10.10.10.1:4002/version' }, as: 'b' },
    ]

    expect(evaluate({ by: '9s', response: 'b', failure: 'refused' }, steps)).toBe('holds')
    expect(evaluate({ by: '9s', response: 'a', failure: 'dial-timeout' }, steps)).toBe('holds')
  })
})

describe('a verdict', () => {
  test('lists failed expectations and unmatched narration steps as reasons', () => {
    const line = { by: '1s', leader: 'm1' }
    const step = { step: 1, text: 'Nothing.', when: { kind: 'machine.wiped' } }
    const run = runScenario(scenario(input({ expect: [line], narration: [step] })))

    expect(run.verdict).toEqual({
      kind: 'failed',
      reasons: [
        'Expected { by: 1s, leader: m1 }, but no etcd is running.',
        'Narration step 1 ("Nothing.") never happened: no machine.wiped event matches it.',
      ],
    })
  })

  test('fails at maxEvents and counts pending expectations as failed', () => {
    const line = { by: '9s', leader: 'm1' }
    const run = runScenario(scenario(input({ expect: [line] })), { maxEvents: 20 })

    expect(run.end).toEqual({ kind: 'max-events', at: run.end.at, events: 20 })
    expect(run.verdict).toEqual({
      kind: 'failed',
      reasons: [
        'The run reached its limit of 20 events before the scenario ended.',
        'Expected { by: 9s, leader: m1 }, but the run ended first; m1 is discovering.',
      ],
    })
  })

  test('comes with a shell-quoted command that reproduces the run', () => {
    const built = scenario(input())
    const options = { seed: "it's", bugs: ['assume-dead-means-new'], maxEvents: 1 }

    expect(runScenario({ ...built, file: 'my two.yaml' }, options).reproCommand).toBe(
      "etcdsim run 'my two.yaml' --seed 'it'\\''s' --bug assume-dead-means-new",
    )
    expect(runScenario(built, options).reproCommand).toBe(
      `runScenario(scenario, {"seed":"it's","bugs":["assume-dead-means-new"]})`,
    )
  })

  test('is not reached with an unknown bug name, which throws', () => {
    const start = () => runScenario(scenario(input()), { bugs: ['assume-dead-mean-new'] })

    expect(start).toThrow(SimError)
    expect(start).toThrowErrorMatchingInlineSnapshot(
      `[SimError: Unknown bug "assume-dead-mean-new". Did you mean "assume-dead-means-new"? Use one of vote-not-persisted, torn-vote-record, term-reset-on-restart, ack-before-fsync, single-node-early-ack, rejoin-empty-directory, local-leader-read, applied-index-ahead, stale-term-ignored, watch-gap, discovery-over-admission, ttl-uses-local-clock, short-log-elected, half-is-a-majority, assume-dead-means-new, read-without-index, lease-not-refreshed-on-promote, watch-skips-history, txn-compare-before-apply, entry-applied-twice, snapshot-without-leases, compaction-drops-latest, learner-counts, removed-member-counts, key-keeps-old-lease, two-changes-at-once, stale-permission-cache, restore-lowers-revision, restore-drops-tombstone. [BUG_UNKNOWN]]`,
    )
  })
})

describe('a simulation', () => {
  test('can run until a predicate holds, be inspected, apply actions and fork', () => {
    const simulation = Simulation.start(scenario(input()))
    const end = simulation.runUntil((run) =>
      run.members().some(({ view }) => view.role === 'follower'),
    )
    const fork = simulation.fork()

    simulation.applyAction({ kind: 'crash', machine: 'm2', disk: 'kept' })
    simulation.runUntil(seconds(8))
    fork.runUntil(seconds(8))

    expect(end.kind).toBe('condition-met')
    expect(simulation.members().map(({ machine }) => machine)).toEqual(['m1'])
    expect(fork.members().map(({ machine }) => machine)).toEqual(['m1', 'm2'])
    expect(fork.fingerprint).toBe(runScenario(scenario(input({ duration: '8s' }))).fingerprint)
    const listed = { key: expect.any(String), name: expect.any(String) }
    expect(fork.registry()).toEqual({
      token: TOKEN,
      directory: `/_etcd/registry/${TOKEN}`,
      size: null,
      hasState: true,
      entries: [
        { ...listed, url: 'http://10.10.10.1:7001', ttlSeconds: 604_794 },
        { ...listed, url: 'http://10.10.10.2:7001', ttlSeconds: 604_795 },
      ],
    })
  })

  test('calls listeners by event kind and rethrows their errors without affecting the run', () => {
    const simulation = Simulation.start(scenario(input()))
    const leaders: string[] = []
    simulation.on('raft.became-leader', ({ machine }) => leaders.push(machine ?? ''))
    simulation.once('*', () => {
      throw new Error('I will not listen')
    })

    expect(() => simulation.runUntil(seconds(10))).toThrow('I will not listen')
    expect(simulation.eventCount).toBe(1)
    simulation.runUntil(seconds(10))

    expect(leaders).toEqual(['discovery', 'm1'])
    expect(simulation.fingerprint).toBe(runScenario(scenario(input())).fingerprint)
  })

  longTest('gives the same result when run in increments', () => {
    const line = { at: '5s', leader: 'm1' }
    const built = scenario(input({ expect: [line] }))
    const simulation = Simulation.start(built)

    for (let at = 0; at <= seconds(10); at += ms(250)) simulation.runUntil(at)

    const run = runScenario(built)
    expect(simulation.fingerprint).toBe(run.fingerprint)
    expect(simulation.expectations()).toEqual(run.expectations)
  })

  longTest(
    'with retainEvents still checks all events, and reports what needs the full trace',
    () => {
      const expectations: readonly Line[] = [
        { at: '9s', event: { kind: 'machine.powered-on', machine: 'm1' } },
        { at: '9s', registry: ['m1', 'm2'] },
        { at: '9s', diagnosis: 'stale-token' },
      ]
      const step = { step: 1, text: 'It boots.', when: { kind: 'machine.powered-on' } }
      const built = scenario(input({ expect: [...expectations], narration: [step] }))
      const [whole, short] = [{}, { retainEvents: 100 }].map((options) => {
        const simulation = Simulation.start(built, options)
        simulation.runUntil(seconds(8))
        for (let count = 0; count < 2000; count += 1) simulation.applyAction({ kind: 'heal' })
        return evaluateRun(simulation, simulation.runUntil(built.endsAt))
      })

      expect(short?.fingerprint).toBe(whole?.fingerprint)
      expect(short?.registry).toEqual(whole?.registry)
      expect([short?.report().diagnoses, short?.narration]).toEqual([[], null])
      expect(() => [...(short?.trace ?? [])]).toThrow('TRACE_NOT_RETAINED')
      expect(short?.verdict).toEqual({
        kind: 'failed',
        reasons: [
          'Expected { at: 9s, diagnosis: stale-token }, but the expectation cannot be checked, because the start of the trace was not retained.',
          'The narration needs the start of the trace, which was not retained. Run without `retainEvents`.',
        ],
      })
      expect(() => Simulation.start(built, { retainEvents: -1 })).toThrow('BAD_ARGUMENT')
    },
  )

  test('can schedule actions and stub random draws', () => {
    const simulation = Simulation.start(scenario(input()))
    simulation.schedule(seconds(5), { kind: 'stop', machine: 'm2' })
    simulation.stubRandom('token discovery', [1])

    simulation.runUntil(seconds(9))

    expect(simulation.machines().map(({ name, power }) => [name, power])).toEqual([
      ['m1', 'on'],
      ['m2', 'off'],
    ])
  })

  test('resumes unaffected after a predicate throws', () => {
    const built = scenario(input())
    const simulation = Simulation.start(built)
    const throwing = () => {
      throw new Error('mine')
    }

    expect(() => simulation.runUntil(throwing)).toThrow('mine')
    expect(() => simulation.runUntil(throwing)).toThrow('mine')
    simulation.runUntil(seconds(10))

    expect(simulation.fingerprint).toBe(runScenario(built).fingerprint)
  })

  test.each([[seconds(1)], [2_500_000.5], [Number.NaN], [Number.POSITIVE_INFINITY]])(
    'rejects the past or non-integer time %d',
    (time) => {
      const simulation = Simulation.start(scenario(input()))
      simulation.runUntil(seconds(2))

      expect(() => simulation.runUntil(time)).toThrow(/SIMULATION_BAD_TIME/)
      expect(() => simulation.schedule(time, { kind: 'heal' })).toThrow(/SIMULATION_BAD_TIME/)
    },
  )
})

test('errors in a scenario built in TypeScript include their path', () => {
  const build = () =>
    scenario(
      input({
        duration: 'soon',
        steps: [{ at: '1s', stop: 'm9' }],
        expect: [{ by: '1s', store: { a: 'b' } }],
      }),
    )

  expect(build).toThrowErrorMatchingInlineSnapshot(`
    [SimError: duration: Invalid duration "soon". Use a number and a unit (us, ms, s, m, h, d), such as 50ms, 1.5s or 7d. [SCENARIO_BAD_DURATION]
    steps[0].stop: Unknown machine "m9". Did you mean "m1"? Use one of m1, m2, leader, follower, followers, or declare "m9" under "machines". [SCENARIO_UNKNOWN_MACHINE]
    expect[0]: Missing key "on". Add it, for example \`on: m1\`. [SCENARIO_MISSING_KEY]
    expect[0].store.a: Invalid etcd key "a". Start it with a slash, such as /message. [SCENARIO_BAD_KEY]]
  `)
})

describe('a block step', () => {
  const blockedRun = { firewall: { from: 'm2', to: 'm1', port: 7001 } }
  const diagnosed = { at: '10s', diagnosis: 'firewall', on: 'm2' }

  test('is diagnosed as a firewall', () => {
    expect(evaluate(diagnosed, [{ at: '1s', ...blockedRun }])).toBe('holds')
  })

  longTest('is not diagnosed for another port, for the opposite direction or after healing', () => {
    const outcomes = [
      [{ at: '1s', firewall: { from: 'm2', to: 'm1', port: 7002 } }],
      [{ at: '1s', firewall: { from: 'm1', to: 'm2', port: 7001 } }],
      [
        { at: '1s', ...blockedRun },
        { at: '1500ms', heal: true as const },
      ],
    ].map((steps) => evaluate(diagnosed, steps))

    expect(outcomes).toEqual([
      'fails: there was no diagnosis',
      expect.not.stringContaining('firewall on m2'),
      'fails: there was no diagnosis',
    ])
  })

  test('emits dial.blocked again when it is repeated', () => {
    const steps = ['1s', '9s'].map((at) => ({ at, ...blockedRun }))
    const run = runScenario(scenario(input({ duration: '30s', steps })))
    const blocked = [...run.trace].filter(({ event }) => event.kind === 'dial.blocked')

    expect(blocked.map(({ machine }) => machine)).toEqual(['m2', 'm2'])
  })
})

describe('a second etcd on a machine', () => {
  const start = {
    start: {
      machine: 'm1',
      flags: ['-addr', '10.10.10.1:4002', '-peer-addr', '10.10.10.1:7002'],
      env: {
        ETCD_NAME: 'second',
        ETCD_DATA_DIR: '/var/lib/second',
        ETCD_DISCOVERY: `https://discovery.etcd.io/${TOKEN}`,
      },
    },
  }
  const steps = [{ at: '5s', ...start }]

  longTest('counts as its machine in registry and membership assertions', () => {
    const lines: readonly Line[] = [
      { at: '9s', registry: ['m1', 'm2'] },
      { at: '9s', members: ['m1', 'm2'] },
      { at: '9s', members: ['m1', 'm2'], on: 'm1' },
      { at: '9s', leader: 'm1', leaders: ['m1'], followers: ['m1', 'm2'] },
      { at: '9s', event: { kind: 'member.added', peerName: 'second', machine: 'm1' } },
    ]

    expect(lines.map((line) => evaluate(line, steps))).toEqual(lines.map(() => 'holds'))
  })

  test('still maps to its machine after a crash', () => {
    const gone = [...steps, { at: '8s', crash: 'm1' }]

    expect(evaluate({ at: '9s', registry: ['m1', 'm2'] }, gone)).toBe('holds')
  })

  test('does not affect assertions if it exits because its ports are in use', () => {
    const env = { ...start.start.env, ETCD_ADDR: '10.10.10.1:4001', ETCD_DISCOVERY: '' }
    const clash = { start: { machine: 'm1', env, flags: ['-peer-addr', '10.10.10.1:7001'] } }
    const taken = 'Failed to create listener: listen tcp :4001: bind: address already in use'
    const steps = [{ at: '5s', ...clash }]

    expect(evaluate({ by: '9s', journal: taken, 'exit-code': 1, on: 'm1' }, steps)).toBe('holds')
    expect(evaluate({ always: { members: ['m1', 'm2'], on: 'm1' }, since: '4s' }, steps)).toBe(
      'holds',
    )
  })
})
