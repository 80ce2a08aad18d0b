import { expect, test } from 'vitest'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import {
  type InjectedBug,
  type Invariant,
  type Program,
  runScenario,
  Simulation,
  scenario,
  seconds,
} from '../../../src/index.ts'
import type { DomainEvent } from '../../../src/sim/host/event.ts'
import type { TraceRecord } from '../../../src/world/trace-record.ts'
import { longTest } from '../../support/long-suite.ts'
import { threeMachines } from './small-scenario.ts'

interface CounterEvent {
  readonly kind: 'counter.grew'
  readonly count: number
}

/** An HTTP service that increments a persistent counter on each request. */
const counter: Program<{ count: number }> = {
  name: 'counter',
  timers: [],
  start(system) {
    system.listen(8000)
    return { count: system.disk.records('counts').length }
  },
  handle(state, input, system) {
    if (input.kind !== 'request') return
    state.count += 1
    system.disk.append('counts', { count: state.count })
    system.disk.sync()
    system.emit<CounterEvent>({ kind: 'counter.grew', count: state.count })
    system.sendResponse(input.exchange, { status: 200, headers: [] }, String(state.count))
  },
  clone: (state) => ({ ...state }),
}

const staysSmall: Invariant<{ max: number }, TraceRecord<CounterEvent>> = {
  name: 'stays-small',
  description: 'The count never passes 2.',
  kinds: ['counter.grew'],
  create: () => ({ max: 2 }),
  clone: (state) => ({ ...state }),
  onEvent: ({ max }, { seq, t, event }) =>
    event.count <= max
      ? undefined
      : { invariant: 'stays-small', message: `It is ${event.count}.`, at: t, seq, causes: [seq] },
}

const bare = scenario({
  title: 'A custom program',
  'etcd-version': '3.4',
  seed: '1',
  machines: [{ name: 'm1', 'private-ipv4': '10.0.0.1', bare: true }],
  duration: '10s',
})
const START = { kind: 'start', machine: 'm1', program: 'counter', env: {}, args: [] } as const
const REQUEST = {
  kind: 'request',
  from: 'operator',
  method: 'GET',
  url: 'http://10.0.0.1:8000/',
  headers: [],
  body: '',
  redirects: 0,
  timeoutUs: seconds(1),
} as const

test('runs a custom program and checks it with a custom invariant', () => {
  const extensions = { programs: [counter], properties: [staysSmall] }
  const run = Simulation.start(bare, extensions)
  const responses: string[] = []
  run.on('client.responded', ({ event }) => responses.push(event.body))

  run.applyAction(START)
  for (const id of ['a', 'b', 'c']) {
    run.runUntil(run.now + seconds(1))
    if (id === 'c') {
      run.applyAction({ kind: 'kill', machine: 'm1', program: 'counter', signal: 'SIGKILL' })
      run.applyAction(START)
      run.runUntil(run.now + seconds(1))
    }
    run.applyAction({ ...REQUEST, id })
  }
  run.runUntil(seconds(6))

  expect(responses).toEqual(['1', '2', '3'])
  expect(run.violations().map(({ message }) => message)).toEqual(['It is 3.'])
  const again = runScenario(run.toScenario(), extensions)
  expect(again.fingerprint).toBe(run.fingerprint)
  expect(again.reproCommand).toBe('runScenario(scenario, { seed: "1", programs, properties })')
})

/** Lets a candidate win with only its own vote. */
const oneIsEnough: InjectedBug = { name: 'one-is-enough', hooks: { goraft: { quorum: () => 1 } } }

longTest('injects a custom bug from the start of the run', () => {
  const hasLeader = [[], [oneIsEnough]].map((bugs) => {
    const run = Simulation.start(threeMachines(), { bugs })
    run.runUntil(seconds(10))
    for (const machine of ['m1', 'm2']) run.applyAction({ kind: 'crash', machine, disk: 'kept' })
    run.runUntil(seconds(15))
    return run.members().some(({ view }) => view.role === 'leader')
  })

  expect(hasLeader).toEqual([false, true])
})

test('rejects duplicate and unknown bug and invariant names', () => {
  const start = (options: Parameters<typeof Simulation.start>[1]) => () =>
    Simulation.start(bare, options)

  expect(start({ bugs: [oneIsEnough, oneIsEnough] })).toThrow(/BUG_NAME_TAKEN/)
  expect(start({ bugs: [{ ...oneIsEnough, name: 'assume-dead-means-new' }] })).toThrow(/TAKEN/)
  expect(start({ bugs: ['one-is-enough'] })).toThrow(/BUG_UNKNOWN/)
  expect(start({ programs: [counter], properties: [staysSmall, staysSmall] })).toThrow(
    /INVARIANT_NAME_TAKEN/,
  )
})

test('rejects an invariant with an unknown event kind', () => {
  const run = (kind: DomainEvent['kind'], programs: readonly (typeof counter)[]) => () =>
    runScenario(bare, { programs, properties: [{ ...staysSmall, kinds: [kind] }] })

  expect(run('member.remove', [])).toThrow(/"stays-small".*Did you mean "member.removed"\?/)
  expect(run('member.remove', [counter])).toThrow(/INVARIANT_UNKNOWN_KIND/)
  expect(run('counter.grew', [])).toThrow(/INVARIANT_UNKNOWN_KIND/)
  expect(run('counter.grew', [counter])).not.toThrow()
  expect(run('store.ttl-elapsed', [])).not.toThrow()
})

test.each([
  [{}, ['m1']],
  [{ includeDiscoveryService: true }, ['discovery', 'm1']],
])('an invariant with %j sees the elections on %j', (option, expected) => {
  const elected: (string | null)[] = []
  const observer: Invariant<null, TraceRecord> = {
    name: 'observer',
    description: 'Records the elections.',
    kinds: ['raft.became-leader'],
    create: () => null,
    clone: () => null,
    onEvent: (_, { machine }) => void elected.push(machine),
    ...option,
  }
  const cluster = { size: 1, bootstrap: 'discovery' } as const

  runScenario(scenario({ 'etcd-version': '3.5', cluster, duration: '20s' }), {
    properties: [observer],
  })

  expect(elected).toEqual(expected)
})

test('the events of a violation leave out a trigger that has not fired', () => {
  const text = `cluster: 1
steps:
  - { at: 1s, when: { kind: raft.snapshot-taken }, pause: m1, allow-failure: true }
  - { at: 5s, crash: m1 }
duration: 6s`
  const noCrash: Invariant<null> = {
    name: 'no-crash',
    description: 'No machine crashes.',
    kinds: ['machine.crashed'],
    create: () => null,
    clone: () => null,
    onEvent: (_, { t, seq }) => ({ invariant: 'no-crash', message: '', at: t, seq, causes: [seq] }),
  }
  const scenario = parseScenario(text, { file: 'c.yaml', read: () => undefined })
  const report = runScenario(scenario, { properties: [noCrash] }).report()
  const events = JSON.stringify(report.events)

  expect(report.failures[0]?.name).toBe('no-crash')
  expect(events).toContain('power loss on m1')
  expect(events).not.toContain('pause')
})
