import { expect, test } from 'vitest'
import { ms } from '../../../src/base/time.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { serializeScenario } from '../../../src/harness/scenario/serialize/serialize.ts'
import { runScenario, type ScenarioInput, Simulation, seconds } from '../../../src/index.ts'
import { threeMachines } from '../../harness/engine/small-scenario.ts'
import { longTest } from '../../support/long-suite.ts'

type Steps = NonNullable<ScenarioInput['steps']>

const REGISTERED = { kind: 'discovery.registered' }
const PAUSE_SECOND: Steps = [
  {
    at: '0s',
    when: REGISTERED,
    nth: 2,
    after: '3ms',
    pause: 'event-machine',
    duration: '1s',
  },
]

const eventsOf = (run: Pick<Simulation, 'trace'>, kind: string) => [
  ...run.trace.of(new Set([kind])),
]

test('applies the step to the machine of the nth event, once, after the delay', () => {
  const run = runScenario(threeMachines({ steps: PAUSE_SECOND }))
  const second = eventsOf(run, 'discovery.registered')[1]
  expect(eventsOf(run, 'machine.paused').map(({ machine, t }) => [machine, t])).toEqual([
    ['m2', (second?.t ?? 0) + ms(3)],
  ])
  expect(run.verdict).toEqual({ kind: 'passed' })
})

test('matches a list of patterns in order', () => {
  const when = [{ ...REGISTERED, machine: 'm2' }, { kind: 'machine.powered-on' }]
  const run = runScenario(threeMachines({ steps: [{ at: '0s', when, pause: 'event-machine' }] }))
  expect(eventsOf(run, 'machine.paused').map(({ machine, t }) => [machine, t])).toEqual([
    ['m3', seconds(4) + 1],
  ])
})

longTest('a step whose event never occurs fails the run, unless it is allowed to fail', () => {
  const step = { at: '10s', when: REGISTERED, pause: 'm1' }
  expect(runScenario(threeMachines({ steps: [step] })).verdict).toMatchObject({
    reasons: [expect.stringContaining('still waiting for discovery.registered')],
  })
  const optional = { ...step, at: '0s', within: '100ms', 'allow-failure': true }
  const expired = runScenario(threeMachines({ steps: [optional] }))
  expect([expired.verdict, eventsOf(expired, 'machine.paused')]).toEqual([{ kind: 'passed' }, []])
})

longTest('a half-counted trigger survives forking and saving', () => {
  const scenario = threeMachines({ steps: PAUSE_SECOND })
  const run = Simulation.start(scenario)
  run.runUntil(seconds(2))
  const { yaml, files } = serializeScenario(scenario, () => null)
  const saved = parseScenario(yaml, { file: 'saved.yaml', read: (file) => files.get(file) })
  const copies = [run.fork(), Simulation.start(saved), run]
  for (const copy of copies) copy.runUntil(seconds(8))
  expect(new Set(copies.map(({ fingerprint }) => fingerprint)).size).toBe(1)
})

test('rejects trigger keys and event-machine without `when`', () => {
  expect(() => threeMachines({ steps: [{ at: '0s', nth: 2, pause: 'm1' }] })).toThrow(/when/)
  expect(() => threeMachines({ steps: [{ at: '0s', pause: 'event-machine' }] })).toThrow(
    /Unknown machine "event-machine"/,
  )
})

test('a host that stops hanging resets the requests that it did not read', () => {
  const run = Simulation.start(threeMachines())
  run.runUntil(seconds(10))
  run.applyAction({ kind: 'host', host: 'm1', state: 'hanging', durationUs: seconds(1) })
  const request = { method: 'GET', path: '/version', headers: [], body: '' } as const
  const to = { host: '10.10.10.1', port: 4001 }
  run.applyAction({ kind: 'raw-request', id: 'unread', from: 'operator', to, ...request })
  run.runUntil(seconds(12))
  expect(eventsOf(run, 'client.failed').map(({ event }) => event)).toEqual([
    { kind: 'client.failed', id: 'unread', failure: 'reset' },
  ])
})
