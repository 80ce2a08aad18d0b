import fc from 'fast-check'
import { expect, test } from 'vitest'
import { minutes, ms, seconds } from '../../src/base/time.ts'
import type { Action } from '../../src/world/actions/action.ts'
import { propertyRuns } from '../support/long-suite.ts'
import { RecordingSink, toyWorld } from '../world/toy.ts'

const HOSTS = ['a', 'b', 'c'] as const
const PROGRAMS = { a: 'echo', b: 'pinger', c: 'counter' } as const
const DURATION_US = seconds(6)

const host = fc.constantFrom(...HOSTS)
const pair = fc.record({ from: fc.constantFrom('a', 'b', '*'), to: fc.constantFrom('a', 'b', '*') })
const perMillion = fc.nat({ max: 900_000 })

/** Any host, clock, disk or network fault. */
const fault: fc.Arbitrary<Action> = fc.oneof(
  host.map((machine) => ({ kind: 'pause', machine }) as const),
  host.map((machine) => ({ kind: 'resume', machine }) as const),
  fc
    .tuple(host, fc.constantFrom('kept', 'unsynced-lost', 'torn', 'wiped'))
    .map(([machine, disk]) => ({ kind: 'crash', machine, disk }) as const),
  host.map((machine) => ({ kind: 'stop', machine }) as const),
  host.map((machine) => ({ kind: 'wipe', machine }) as const),
  host.map((machine) => startAction(machine)),
  fc
    .tuple(host, fc.constantFrom('SIGKILL', 'SIGTERM', 'SIGINT'))
    .map(([machine, signal]) => ({ ...killAction(machine), signal }) as const),
  fc.constant({ kind: 'partition', groups: [['a'], ['b', 'c']] } as const),
  pair.map((link) => ({ kind: 'partition-oneway', ...link }) as const),
  pair.map((link) => ({ kind: 'firewall', ...link, port: 9000, action: 'drop' }) as const),
  fc
    .tuple(pair, fc.constantFrom('packet-loss', 'duplicate'), perMillion)
    .map(([link, kind, rate]) => ({ kind, ...link, perMillion: rate }) as const),
  fc
    .tuple(pair, perMillion, fc.nat({ max: 200_000 }))
    .map(([link, rate, byUs]) => ({ kind: 'reorder', ...link, perMillion: rate, byUs }) as const),
  fc
    .tuple(pair, fc.nat({ max: 300_000 }))
    .map(([link, byUs]) => ({ kind: 'delay', ...link, byUs }) as const),
  fc
    .tuple(fc.constantFrom('a', 'b'), fc.constantFrom('up', 'silent', 'refusing'))
    .map(([name, state]) => ({ kind: 'host', host: name, state }) as const),
  fc
    .tuple(host, fc.integer({ min: -1e7, max: 1e7 }), fc.integer({ min: -100_000, max: 100_000 }))
    .map(([machine, byUs, driftPpm]) => ({ kind: 'clock-skew', machine, byUs, driftPpm }) as const),
  fc.constant({ kind: 'heal' } as const),
)

function startAction(machine: keyof typeof PROGRAMS): Action {
  return { kind: 'start', machine, program: PROGRAMS[machine], env: {}, args: [] }
}

function killAction(machine: keyof typeof PROGRAMS) {
  return { kind: 'kill', machine, program: PROGRAMS[machine], signal: 'SIGKILL' } as const
}

const faultSchedule = fc.record({
  seed: fc.nat().map(String),
  faults: fc.array(fc.record({ at: fc.nat({ max: 5999 }), action: fault }), { maxLength: 20 }),
  forkedAt: fc.nat({ max: 5999 }),
})

test('under any fault schedule, time is monotonic, queues stay bounded and no resources leak', () => {
  fc.assert(
    fc.property(faultSchedule, ({ seed, faults, forkedAt }) => {
      const sink = new RecordingSink()
      const world = toyWorld(seed, sink)
      for (const { at, action } of faults) world.schedule(ms(at), action)
      world.runUntil(ms(forkedAt))
      const fork = world.fork(new RecordingSink())

      for (const branch of [world, fork]) branch.runUntil(DURATION_US)
      const { pending, deadlines, connections, deferred } = world.load()
      const times = sink.events.map(({ t }) => t)
      const sequenceNumbers = sink.events.map(({ seq }) => seq)

      expect(fork.fingerprint).toBe(world.fingerprint)
      expect(times).toEqual([...times].sort((a, b) => a - b))
      expect(sequenceNumbers).toEqual(sequenceNumbers.map((_, position) => position + 1))
      expect(sink.events.every(({ seq, cause }) => cause < seq)).toBe(true)
      expect(Math.max(pending, deadlines, connections, deferred)).toBeLessThan(1000)

      world.apply({ kind: 'heal' })
      for (const name of HOSTS) {
        world.apply({ kind: 'resume', machine: name })
        world.apply(killAction(name))
      }
      world.runUntil(world.now + minutes(30))

      expect(world.load()).toEqual({
        pending: 0,
        deadlines: 0,
        connections: 0,
        exchanges: 0,
        processes: 0,
        deferred: 0,
      })
    }),
    { numRuns: propertyRuns(300) },
  )
})
