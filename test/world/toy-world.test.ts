import { expect, test } from 'vitest'
import { ms, seconds } from '../../src/base/time.ts'
import type { DiskCrashMode } from '../../src/machine/init/event.ts'
import { TORN_RECORD } from '../../src/sim/host/disk.ts'
import { eraseProgramTypes } from '../../src/world/processes/programs.ts'
import { FanOut } from '../../src/world/trace/fan-out.ts'
import { SimulatedWorld } from '../../src/world/world.ts'
import { longTest } from '../support/long-suite.ts'
import {
  eventsOfKind,
  leaky,
  NULL_SINK,
  RecordingSink,
  TOYS,
  toyWorld,
  toyWorldConfig,
} from './toy.ts'

test('equal seeds give equal fingerprints, and different seeds different ones', () => {
  const fingerprints = ['s', 's', 't'].map((seed) => {
    const world = toyWorld(seed, NULL_SINK)
    world.runUntil(seconds(5))
    return world.fingerprint
  })

  expect(fingerprints[0]).toBe(fingerprints[1])
  expect(fingerprints[0]).not.toBe(fingerprints[2])
})

test('the number of sinks does not affect the run', () => {
  const fingerprints = [0, 1, 10].map((count) => {
    const tapes = Array.from({ length: count }, () => new RecordingSink())
    const world = toyWorld('s', new FanOut(tapes, tapes[0] ?? NULL_SINK))
    world.runUntil(seconds(5))
    for (const tape of tapes) expect(tape.events.length).toBeGreaterThan(500)
    if (count > 0) expect(tapes[0]?.packets).toBeGreaterThan(200)
    return world.fingerprint
  })

  expect(new Set(fingerprints).size).toBe(1)
})

longTest('a fork taken at any time continues exactly like the original', () => {
  for (const at of [0, 1, 1_234_567, 2_000_000, 3_999_999]) {
    const tape = new RecordingSink()
    const world = toyWorld('s', tape)
    world.runUntil(at)
    const forkTape = new RecordingSink()
    const fork = world.fork(forkTape)
    const before = tape.events.length

    world.runUntil(seconds(5))
    fork.runUntil(seconds(5))

    expect(fork.fingerprint).toBe(world.fingerprint)
    expect(forkTape.events).toEqual(tape.events.slice(before))
  }
})

test('a fork deep-equals its original', () => {
  const world = toyWorld('s', NULL_SINK)
  world.runUntil(2_500_000)

  expect(plain(world.fork(NULL_SINK))).toEqual(plain(world))
})

/**
 * Returns a world's data without functions, the process-context cache and the sink. A reference to an
 * enclosing object becomes its depth, so a fork that refers back to its original differs from it.
 */
function plain(value: unknown, ancestors: readonly unknown[] = []): unknown {
  if (typeof value === 'function') return undefined
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return value
  if (ancestors.includes(value)) return { ancestor: ancestors.indexOf(value) }
  const inner = (item: unknown) => plain(item, [...ancestors, value])
  if (value instanceof Map) return new Map([...value].map(([key, item]) => [key, inner(item)]))
  if (value instanceof Set) return new Set([...value].map(inner))
  if (Array.isArray(value)) return value.map(inner)
  return Object.fromEntries(
    Object.entries(value)
      .filter(([key]) => !['contexts', 'sink', 'programs', 'extensions'].includes(key))
      .map(([key, item]) => [key, inner(item)]),
  )
}

test('streams arrive complete and in order despite packet loss, duplication and reordering', () => {
  const tape = new RecordingSink()
  const world = toyWorld('s', tape)

  world.runUntil(seconds(6))

  const received = eventsOfKind(tape, 'toy.echoed').map(
    (event) => (event as { received?: string }).received,
  )
  expect(received.length).toBeGreaterThan(15)
  expect(received.every((text) => /^n\d+$/.test(text ?? ''))).toBe(true)
  expect(new Set(received).size).toBe(received.length)
})

test('requests fail with reset or refused after a kill, and time out after a crash', () => {
  const tape = new RecordingSink()
  const world = toyWorld('s', tape)
  world.runUntil(ms(500))
  const failures = () =>
    eventsOfKind(tape, 'toy.failed').map((event) => (event as { failure?: string }).failure)

  world.apply({ kind: 'kill', machine: 'a', program: 'echo', signal: 'SIGKILL' })
  world.runUntil(seconds(1))
  const whenClosed = new Set(failures())
  world.apply({ kind: 'crash', machine: 'a', disk: 'kept' })
  world.runUntil(seconds(4))

  expect([...whenClosed].every((failure) => failure === 'refused' || failure === 'reset')).toBe(
    true,
  )
  expect(whenClosed.has('refused')).toBe(true)
  expect(failures().at(-1)).toBe('dial-timeout')
})

test('a paused machine makes no progress and continues on resume', () => {
  const tape = new RecordingSink()
  const world = toyWorld('s', tape)
  world.runUntil(ms(300))
  world.apply({ kind: 'pause', machine: 'c' })
  const before = eventsOfKind(tape, 'toy.counted').length

  world.runUntil(seconds(2))
  const during = eventsOfKind(tape, 'toy.counted').length
  world.apply({ kind: 'resume', machine: 'c' })
  world.runUntil(seconds(3))
  const after = eventsOfKind(tape, 'toy.counted').length

  expect(during).toBe(before)
  expect(after - during).toBeGreaterThan(80)
  expect(after - during).toBeLessThan(110)
})

test('clock skew speeds up timers and shifts the wall clock', () => {
  const tape = new RecordingSink()
  const world = toyWorld('s', tape)
  world.runUntil(seconds(1))
  const slow = eventsOfKind(tape, 'toy.counted').length
  world.apply({ kind: 'clock-skew', machine: 'c', byUs: seconds(3600), driftPpm: 100_000 })
  world.runUntil(seconds(2))

  const counted = eventsOfKind(tape, 'toy.counted')
  const wall = (counted.at(-1) as { wall?: number }).wall ?? 0
  expect(counted.length - slow).toBeGreaterThan(slow * 1.05)
  expect(wall - (1_407_628_800_000_000 + seconds(3602))).toBeGreaterThan(0)
  expect(wall - (1_407_628_800_000_000 + seconds(3602.2))).toBeLessThan(0)
})

test.each<[DiskCrashMode, (durable: number, found: readonly object[]) => boolean]>([
  ['kept', (durable, found) => found.length >= durable],
  ['unsynced-lost', (durable, found) => found.length === durable],
  ['torn', (durable, found) => found.length === durable + 1 && found.at(-1) === TORN_RECORD],
  ['wiped', (_, found) => found.length === 0],
])('a crash with disk mode %s keeps the expected records', (end, holds) => {
  const tape = new RecordingSink()
  const world = toyWorld('s', tape)
  world.runUntil(seconds(1))
  const last = () =>
    (eventsOfKind(tape, 'toy.counted').at(-1) as { upTo?: number } | undefined)?.upTo ?? 0
  const written = () =>
    (eventsOfKind(tape, 'toy.written').at(-1) as { id?: number } | undefined)?.id ?? 0
  const underWay = world.runUntil(() => written() > last())
  const durable = last()

  world.apply({ kind: 'crash', machine: 'c', disk: end })
  world.apply({ kind: 'start', machine: 'c', program: 'counter', env: {}, args: [] })
  world.runUntil(world.now + seconds(1))

  const found = (
    eventsOfKind(tape, 'toy.counter-started').at(-1) as { records?: readonly object[] }
  ).records
  expect(underWay.kind).toBe('condition-met')
  expect(holds(durable, found ?? [])).toBe(true)
})

test.each([
  ['Math.random', () => Math.floor(Math.random() * 1000)],
  ['Date.now', () => Number(process.hrtime.bigint() % 1000n) + (Date.now() % 7)],
])('a program that reads %s gets different fingerprints in two runs', (_, readOutside) => {
  const fingerprints = [1, 2].map(() => {
    const world = SimulatedWorld.create(toyWorldConfig('s'), NULL_SINK, {
      programs: [...TOYS, eraseProgramTypes(leaky(readOutside))],
    })
    world.apply({ kind: 'start', machine: 'a', program: 'leaky', env: {}, args: [] })
    world.runUntil(ms(100))
    return world.fingerprint
  })

  expect(fingerprints[0]).not.toBe(fingerprints[1])
})

test('runUntil reports why it stopped', () => {
  const world = toyWorld('s', NULL_SINK)

  expect(world.runUntil(ms(1)).kind).toBe('time-reached')
  expect(world.runUntil(seconds(9), { maxEvents: 3 }).kind).toBe('max-events')
  expect(world.runUntil((now) => now.now > ms(20)).kind).toBe('condition-met')
  expect(world.runUntil(() => false, { by: seconds(1) })).toMatchObject({
    kind: 'time-reached',
    at: seconds(1),
  })
})

test('rejects an action on an unknown host without changing the world', () => {
  const world = toyWorld('s', NULL_SINK)
  const before = world.fingerprint

  expect(() => world.apply({ kind: 'pause', machine: 'm9' })).toThrowErrorMatchingInlineSnapshot(
    `[SimError: Unknown host "m9" in pause. Use one of operator, discovery, a, b, c. [WORLD_UNKNOWN_HOST]]`,
  )
  expect(world.fingerprint).toBe(before)
})

test('rejects an unknown host or bug when the step is scheduled', () => {
  const world = toyWorld('s', NULL_SINK)

  expect(() => world.schedule(seconds(2), { kind: 'boot', machine: 'zz' })).toThrow(
    'Unknown host "zz" in boot.',
  )
  expect(() => world.schedule(seconds(2), { kind: 'bug', name: 'none' })).toThrow(
    'Unknown bug "none".',
  )
  expect(world.runUntil(seconds(3)).kind).toBe('time-reached')
})

test.each([
  { kind: 'delay', from: 'a', to: 'b', byUs: -1 },
  { kind: 'packet-loss', from: 'a', to: 'b', perMillion: 0.5 },
  { kind: 'pause', machine: 'a', durationUs: Number.POSITIVE_INFINITY },
  { kind: 'clock-skew', machine: 'a', byUs: -1, driftPpm: 100_001 },
] as const)('rejects an out-of-range number when the step is scheduled: %o', (action) => {
  const world = toyWorld('s', NULL_SINK)

  expect(() => world.schedule(seconds(2), action)).toThrowErrorMatchingSnapshot()
})

test('a predicate that throws does not make the next run stop early', () => {
  const world = toyWorld('s', NULL_SINK)
  const failing = () => {
    throw new Error('no')
  }

  expect(() => world.runUntil(failing, { by: seconds(1) })).toThrow('no')
  expect(world.runUntil(seconds(2))).toMatchObject({ kind: 'time-reached', at: seconds(2) })
})

test('rejects more machines than the network supports', () => {
  const worldConfig = toyWorldConfig('s')
  const machines = Array.from({ length: 4095 }, () => worldConfig.machines)
    .flat()
    .slice(0, 4095)

  expect(() => SimulatedWorld.create({ ...worldConfig, machines }, NULL_SINK)).toThrow(
    'Too many machines: 4095.',
  )
})
