import { expect, test } from 'vitest'
import {
  type InjectedBug,
  type Invariant,
  type Program,
  runScenario,
  Simulation,
  scenario,
  seconds,
} from '../../../src/index.ts'
import type { StampedEvent } from '../../../src/world/runtime/trace-record.ts'
import { threeMachines } from './small-scenario.ts'

interface Grown {
  readonly kind: 'counter.grew'
  readonly count: number
}

/** An HTTP service with a disk: each request makes its count grow. */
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
    system.emit<Grown>({ kind: 'counter.grew', count: state.count })
    system.answer(input.exchange, { status: 200, headers: [] }, String(state.count))
  },
  clone: (state) => ({ ...state }),
}

const staysSmall: Invariant<{ most: number }, StampedEvent<Grown>> = {
  name: 'stays-small',
  claim: 'The count never passes 2.',
  kinds: ['counter.grew'],
  create: () => ({ most: 2 }),
  clone: (state) => ({ ...state }),
  fold: ({ most }, { seq, t, event }) =>
    event.count <= most
      ? undefined
      : { invariant: 'stays-small', claim: `It is ${event.count}.`, at: t, seq, causes: [seq] },
}

const bare = scenario({
  title: 'A program of my own',
  edition: '3.4',
  seed: '1',
  machines: [{ name: 'm1', 'private-ipv4': '10.0.0.1', bare: true }],
  ends: '10s',
})
const START = { kind: 'start', machine: 'm1', program: 'counter', env: {}, args: [] } as const
const ASK = {
  kind: 'request',
  via: 'operator',
  method: 'GET',
  url: 'http://10.0.0.1:8000/',
  headers: [],
  body: '',
  redirects: 0,
  timeoutUs: seconds(1),
} as const

test('a program of my own runs on a machine, and an invariant of my own holds it to account', () => {
  const own = { programs: [counter], invariants: [staysSmall] }
  const run = Simulation.start(bare, own)
  const answers: string[] = []
  run.on('client.responded', ({ event }) => answers.push(event.body))

  run.apply(START)
  for (const id of ['a', 'b', 'c']) {
    run.runUntil(run.now + seconds(1))
    if (id === 'c') {
      run.apply({ kind: 'kill', machine: 'm1', program: 'counter', signal: 'SIGKILL' })
      run.apply(START)
      run.runUntil(run.now + seconds(1))
    }
    run.apply({ ...ASK, id })
  }
  run.runUntil(seconds(6))

  expect(answers).toEqual(['1', '2', '3'])
  expect(run.violations().map(({ claim }) => claim)).toEqual(['It is 3.'])
  const again = runScenario(run.recorded(), own)
  expect(again.fingerprint).toBe(run.fingerprint)
  expect(again.command).toBe('runScenario(scenario, { seed: "1", programs, invariants })')
})

/** Lets a candidate win with its own vote. */
const oneIsEnough: InjectedBug = {
  name: 'one-is-enough',
  replaces: 'goraft.quorum',
  story: 'A candidate takes itself for a majority.',
  plant: (rules) => ({ ...rules, goraft: { ...rules.goraft, quorum: () => 1 } }),
}

test('a bug of my own is planted from the start', () => {
  const hasLeader = [[], [oneIsEnough]].map((bugs) => {
    const run = Simulation.start(threeMachines(), { bugs })
    run.runUntil(seconds(10))
    for (const machine of ['m1', 'm2']) run.apply({ kind: 'crash', machine, disk: 'kept' })
    run.runUntil(seconds(15))
    return run.members().some(({ view }) => view.role === 'leader')
  })

  expect(hasLeader).toEqual([false, true])
})

test('names that are taken or unknown are refused', () => {
  const start = (options: Parameters<typeof Simulation.start>[1]) => () =>
    Simulation.start(bare, options)

  expect(start({ bugs: [oneIsEnough, oneIsEnough] })).toThrow(/BUG_NAME_TAKEN/)
  expect(start({ bugs: [{ ...oneIsEnough, name: 'assume-dead-means-new' }] })).toThrow(/TAKEN/)
  expect(start({ bugs: ['one-is-enough'] })).toThrow(/BUG_UNKNOWN/)
  expect(start({ invariants: [staysSmall, staysSmall] })).toThrow(/INVARIANT_NAME_TAKEN/)
})
