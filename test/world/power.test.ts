import { expect, test } from 'vitest'
import { hours, ms, seconds } from '../../src/base/time.ts'
import { RequestWorld } from '../sim/network/request-world.ts'
import { longTest } from '../support/long-suite.ts'
import { eventsOfKind, RecordingSink, toyWorld } from './toy.ts'

/** Returns a world whose server is listening, and paused. */
function withPausedServer(): RequestWorld {
  const sim = new RequestWorld().startServer()
  sim.run(ms(100))
  return sim.do({ kind: 'pause', machine: 'a' })
}

const CUT = { kind: 'partition', groups: [['a'], ['b']] } as const

longTest('a long pause keeps the number of deferred packets bounded', () => {
  const sim = withPausedServer().startClient()

  sim.run(hours(1))
  const { deferred } = sim.world.load()
  const after = sim.do({ kind: 'resume', machine: 'a' }).run(seconds(2))

  expect(deferred).toBeLessThan(4200)
  expect(sim.world.load().connections).toBeLessThan(30)
  expect(after.at(-1)?.outcome).toBe('ok')
})

test('a paused machine accepts a dial to an open port, and refuses one to a closed port', () => {
  const closed = new RequestWorld().do({ kind: 'pause', machine: 'a' })

  expect(withPausedServer().startClient().run(seconds(2))[0]?.outcome).toBe('header-timeout')
  expect(closed.startClient().run(seconds(2))[0]?.outcome).toBe('refused')
})

test('a paused machine keeps a request that arrived before the link failed', () => {
  const sim = withPausedServer().startClient('10.0.0.1', 'no-timeout')
  sim.run(ms(500))
  expect(sim.count('toy.request-received')).toBe(0)

  sim.do(CUT, { kind: 'resume', machine: 'a' }).run(ms(10))

  expect(sim.count('toy.request-received')).toBe(1)
})

test('a request that a paused machine has not read is lost in a crash', () => {
  const sim = withPausedServer().startClient('10.0.0.1', 'no-timeout')
  sim.run(ms(500))

  sim.do({ kind: 'crash', machine: 'a', disk: 'kept' }).run(ms(500))
  const results = sim.startServer().run(seconds(10))

  expect(results.map(({ outcome }) => outcome)).toEqual(['reset'])
})

test.each([
  ['stays on', ['ok']],
  ['loses power', []],
  ['loses power and boots', []],
])('a dropped response is sent again only if the server stays on: it %s', (fate, outcomes) => {
  const sim = withPausedServer().startClient('10.0.0.1', 'no-timeout')
  sim.run(ms(500))
  sim.do({ ...CUT, durationUs: ms(100) }, { kind: 'resume', machine: 'a' }).run(ms(50))

  if (fate !== 'stays on') sim.do({ kind: 'crash', machine: 'a', disk: 'kept' })
  if (fate === 'loses power and boots') sim.startServer()

  expect(sim.run(seconds(5)).map(({ outcome }) => outcome)).toEqual(outcomes)
})

test('a paused machine defers SIGTERM until it resumes, but not SIGKILL', () => {
  const sim = new RequestWorld().startServer().do({ kind: 'pause', machine: 'a' })
  const signal = (name: 'SIGTERM' | 'SIGKILL') =>
    ({ kind: 'kill', machine: 'a', program: 'test-server', signal: name }) as const
  const running = () => sim.world.machines()[0]?.programs

  sim.run(ms(100))
  sim.do({ kind: 'resume', machine: 'a' }).run(ms(100))
  sim.do({ kind: 'pause', machine: 'a' }, signal('SIGTERM'), signal('SIGTERM')).run(ms(100))
  const paused = running()
  sim.do({ kind: 'resume', machine: 'a' }).run(ms(100))
  const resumed = running()
  sim.startServer().run(ms(100))
  sim.do({ kind: 'pause', machine: 'a' }, signal('SIGKILL')).run(ms(100))

  expect([paused, resumed, running()]).toEqual([['test-server'], [], []])
})

test("request timeouts run on the client's drifting clock", () => {
  const sim = new RequestWorld().startServer('hanging')
  sim.do({ kind: 'clock-skew', machine: 'b', byUs: 0, driftPpm: 100_000 }).startClient()

  const results = sim.run(seconds(2))

  const took = results.map(({ tookUs }) => tookUs)
  expect(Math.min(...took)).toBeGreaterThan(ms(349))
  expect(Math.max(...took)).toBeLessThan(ms(360))
})

test('drift affects both clocks, and an offset affects only the wall clock', () => {
  const tape = new RecordingSink()
  const world = toyWorld('s', tape)
  // The toy world heals all faults at 4 s.
  world.runUntil(seconds(5))
  world.apply({ kind: 'clock-skew', machine: 'c', byUs: -seconds(100), driftPpm: -100_000 })
  const before = eventsOfKind(tape, 'toy.counted').length

  world.runUntil(seconds(15))

  const counted = eventsOfKind(tape, 'toy.counted')
  const wall = (counted.at(-1) as { wall?: number }).wall ?? 0
  // At -10% drift, 10 s yield 900 ticks instead of 1000, regardless of the wall-clock offset.
  expect(counted.length - before).toBeGreaterThan(890)
  expect(counted.length - before).toBeLessThan(910)
  expect(wall - (1_407_628_800_000_000 + seconds(5 + 9 - 100))).toBeLessThan(ms(10))
  expect(wall - (1_407_628_800_000_000 + seconds(5 + 9 - 100))).toBeGreaterThan(-ms(30))
})
