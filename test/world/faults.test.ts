import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { minutes, ms, seconds } from '../../src/base/time.ts'
import { wallClockAt } from '../../src/sim/kernel/clock.ts'
import type { Action, Fault } from '../../src/world/actions/action.ts'
import { applyAction, referencedHosts } from '../../src/world/actions/registry.ts'
import { CORRECT_HOOKS } from '../../src/world/bug-hooks.ts'
import { DEFAULT_NETWORK } from '../../src/world/config.ts'
import { Core } from '../../src/world/core.ts'
import { handleNext } from '../../src/world/dispatch.ts'
import { connectMachine } from '../../src/world/power.ts'
import { ProcessHost } from '../../src/world/processes/process-host.ts'
import { createProgramTable } from '../../src/world/processes/programs.ts'
import { SimulatedWorld } from '../../src/world/world.ts'
import { RequestWorld } from '../sim/network/request-world.ts'
import { IDLE_34 } from '../support/idle-34.ts'
import { longTest, propertyRuns } from '../support/long-suite.ts'
import { NULL_SINK, RecordingSink, toyMachine } from './toy.ts'

const HOSTS = ['a', 'b', 'c'] as const

/** Three bare hosts without programs, so that only faults produce events. */
class FaultWorld {
  readonly core: Core

  constructor() {
    const worldConfig = {
      etcdVersion: '3.4',
      seed: 'faults',
      startUs: 0,
      network: DEFAULT_NETWORK,
      discovery: null,
      machines: HOSTS.map((name, index) => toyMachine(name, `10.0.0.${index + 1}`)),
      steps: [],
      bugs: [],
    } as const
    this.core = new Core(worldConfig, NULL_SINK, {
      programs: createProgramTable(CORRECT_HOOKS, []),
      makeHost: (core, process, entry) => new ProcessHost(core, process, entry),
    })
    for (const name of HOSTS) connectMachine(this.core, this.core.machineByName(name))
  }

  /** Handles all events up to a time. */
  advance(until: number): void {
    while (this.core.queue.nextAt() <= until) handleNext(this.core, () => {})
    this.core.advanceTo(until)
  }

  do(...actions: readonly Action[]): void {
    for (const action of actions) applyAction(this.core, action)
  }

  /** All state that faults affect, except clock readings. */
  get state() {
    const { network, machines } = this.core
    const links = network.links.flat().flatMap((link) => {
      const { label, cut, slowUs, losePerMillion, duplicatePerMillion } = link
      const { reorderPerMillion, reorderUs } = link
      const rates = { losePerMillion, duplicatePerMillion, reorderPerMillion, reorderUs }
      const isHealthy = !cut && slowUs + Object.values(rates).reduce((a, b) => a + b) === 0
      return isHealthy ? [] : [{ label, cut, slowUs, ...rates }]
    })
    return {
      links: links.sort((one, other) => (one.label < other.label ? -1 : 1)),
      hosts: network.hosts.map(({ mode, powered }) => ({ mode, powered })),
      machines: machines.map(({ power, paused, clock }) => ({
        power,
        paused,
        drift: clock.driftPpm,
      })),
      firewall: network.firewall,
      tampers: network.responseFaults.map(({ path, remaining }) => ({ path, remaining })),
    }
  }
}

const host = fc.constantFrom(...HOSTS)
const anyHost = fc.constantFrom('a', 'b', '*')
const perMillion = fc.nat({ max: 1_000_000 })
const byUs = fc.nat({ max: 1_000_000 })
const ends = { from: anyHost, to: anyHost }
const one = <K extends string>(kind: K) => fc.constant(kind)

/** Every fault kind, as enforced by the type. `discovery` and `replace-member` are tested separately. */
const KINDS: {
  readonly [K in Exclude<Fault['kind'], 'discovery' | 'replace-member'>]: fc.Arbitrary<
    Extract<Fault, { kind: K }>
  >
} = {
  'partition-oneway': fc.record({ kind: one('partition-oneway'), ...ends }),
  delay: fc.record({ kind: one('delay'), ...ends, byUs }),
  hold: fc.record({ kind: one('hold'), ...ends, replayUs: byUs }),
  'packet-loss': fc.record({ kind: one('packet-loss'), ...ends, perMillion }),
  duplicate: fc.record({ kind: one('duplicate'), ...ends, perMillion }),
  reorder: fc.record({ kind: one('reorder'), ...ends, perMillion, byUs }),
  partition: host.map((alone) => {
    return { kind: 'partition', groups: [[alone], HOSTS.filter((name) => name !== alone)] }
  }),
  firewall: fc.record({
    kind: one('firewall'),
    ...ends,
    port: fc.constantFrom(null, 1),
    action: fc.constantFrom('drop', 'accept'),
  }),
  'tamper-response': fc.record({
    kind: one('tamper-response'),
    from: host,
    method: fc.constant('GET'),
    path: fc.constantFrom('/a', '/b'),
    nth: fc.constant(1),
    effect: fc.constant({ kind: 'lost' }),
  }),
  host: fc.record({ kind: one('host'), host, state: fc.constantFrom('silent', 'refusing', 'up') }),
  dns: fc.record({
    kind: one('dns'),
    from: host,
    state: fc.constantFrom('silent', 'unknown-host'),
  }),
  stop: fc.record({ kind: one('stop'), machine: host }),
  crash: fc.record({ kind: one('crash'), machine: host, disk: fc.constantFrom('kept', 'wiped') }),
  pause: fc.record({ kind: one('pause'), machine: host }),
  'slow-disk': fc.record({ kind: one('slow-disk'), machine: host, byUs }),
  'full-disk': fc.record({ kind: one('full-disk'), machine: host }),
  'idle-drop': fc.record({ kind: fc.constant('idle-drop'), host: fc.constantFrom('a', 'b') }),
  'pause-program': fc.record({
    kind: fc.constant('pause-program'),
    machine: fc.constantFrom('a', 'b'),
    program: fc.constant('app'),
  }),
  'clock-skew': fc.record({
    kind: one('clock-skew'),
    machine: host,
    byUs: fc.integer({ min: -1_000_000, max: 1_000_000 }),
    driftPpm: fc.constantFrom(-60_000, 200, 60_000),
  }),
}

/** Uses few distinct times, because bugs are most likely when faults end simultaneously. */
const time = fc.nat({ max: 9 }).map(seconds)
const name = fc.constantFrom(undefined, 'x', 'y')
const instantAction: fc.Arbitrary<Action> = fc.oneof(
  fc.constant({ kind: 'heal' } as const),
  fc.constantFrom('x', 'y').map((id) => ({ kind: 'heal', id }) as const),
  fc.record({ kind: fc.constantFrom('boot', 'resume', 'reboot'), machine: host } as const),
)

/**
 * Generates a world to which faults of one or two kinds and other actions have been applied.
 *
 * @param durationUs The duration of each fault, or undefined for no limit.
 */
const worldAfter = (durationUs: fc.Arbitrary<number | undefined>) =>
  fc
    .uniqueArray(fc.constantFrom(...Object.values(KINDS)), { minLength: 1, maxLength: 2 })
    .chain((kinds) => {
      const fault = fc
        .tuple(fc.oneof(...kinds), durationUs, name)
        .map(([action, duration, id]) => ({
          ...action,
          ...(duration && { durationUs: duration }),
          ...(id && { id }),
        }))
      const action = fc.oneof({ weight: 4, arbitrary: fault }, instantAction)
      return fc.array(fc.record({ at: time, action }), { maxLength: 12, size: 'max' })
    })
    .map((steps) => {
      const world = new FaultWorld()
      for (const { at, action } of steps.sort((one, other) => one.at - other.at)) {
        world.advance(at)
        world.do(action)
      }
      return world
    })

describe('overlapping faults', () => {
  longTest('leave the world healthy once all have expired', () => {
    fc.assert(
      fc.property(worldAfter(fc.integer({ min: 1, max: 9 }).map(seconds)), (world) => {
        world.advance(minutes(1))

        const { core } = world
        const clocks = core.machines.map(({ clock }) => wallClockAt(clock, core.now, 0))
        expect(world.state).toEqual(new FaultWorld().state)
        expect(new Set(clocks)).toEqual(new Set([core.now]))
        expect([core.faults, core.deadlines.size, core.queue.size]).toEqual([[], 0, 0])
      }),
      { numRuns: propertyRuns(500) },
    )
  })

  test('always produce the same state as applying only the active faults', () => {
    fc.assert(
      fc.property(worldAfter(fc.option(time, { nil: undefined })), (world) => {
        const { faults, machines } = world.core
        const fresh = new FaultWorld()
        for (const [number, { baseClock }] of machines.entries()) {
          Object.assign(fresh.core.machine(number), { clock: baseClock, baseClock })
        }
        fresh.core.advanceTo(world.core.now)
        fresh.do(...faults.map(({ action }) => action))

        expect(world.state).toEqual(fresh.state)
      }),
      { numRuns: propertyRuns(500) },
    )
  })

  test('each undo their own clock offset and accumulated drift', () => {
    const world = new FaultWorld()
    const skew = { kind: 'clock-skew', machine: 'a' } as const
    world.do({ ...skew, byUs: seconds(-5), driftPpm: 50_000, durationUs: seconds(10) })
    world.do({ ...skew, byUs: seconds(3), driftPpm: 10_000, durationUs: seconds(20) })
    const wallClockReading = (at: number): number => {
      world.advance(at)
      return wallClockAt(world.core.machineByName('a').clock, at, 0)
    }

    expect(wallClockReading(seconds(9))).toBe(seconds(7) + ms(9 * 60))
    expect(wallClockReading(seconds(15))).toBe(seconds(18) + ms(15 * 10))
    expect(wallClockReading(seconds(25))).toBe(seconds(25))
  })
})

describe('two faults on one machine', () => {
  /** Samples the world just before 1 s, 2 s and 3 s. */
  const eachSecond = (sample: (core: Core) => unknown, ...faults: readonly Fault[]) => {
    const world = new FaultWorld()
    world.do(...faults)
    return [1, 2, 3].map((second) => {
      world.advance(seconds(second) - 1)
      return sample(world.core)
    })
  }
  const [brief, long] = [{ durationUs: seconds(1) }, { durationUs: seconds(2) }]
  const crash = { kind: 'crash', machine: 'a', disk: 'kept' } as const

  test('keep it powered off until the last one ends', () => {
    const power = (core: Core) => core.machineByName('a').power

    const seen = eachSecond(power, { ...crash, ...long }, { ...crash, ...brief })
    expect(seen).toEqual(['off', 'off', 'on'])
  })

  test('set its host state according to the latest active fault', () => {
    const mode = (core: Core) => core.network.hosts[core.machineByName('a').number]?.mode
    const silent = { kind: 'host', host: 'a', state: 'silent', ...long } as const

    const seen = eachSecond(mode, silent, { ...silent, state: 'refusing', ...brief })
    expect(seen).toEqual(['refusing', 'silent', 'up'])
  })

  test('do not boot it if it was already off', () => {
    const world = new FaultWorld()
    world.core.machineByName('a').power = 'off'
    world.do({ ...crash, ...brief }, { kind: 'stop', machine: 'a', ...long })
    world.advance(seconds(3))

    expect(world.core.machineByName('a').power).toBe('off')
  })
})

describe('two faults on one link', () => {
  const delayFault = (by: number, more: object = {}): Fault =>
    ({ kind: 'delay', from: 'b', to: 'a', byUs: ms(by), ...more }) as const
  /** Runs the world and returns the latency of the last response, rounded down to 10 ms. */
  const latencyMs = (run: RequestWorld, us: number) =>
    Math.floor((run.run(us).at(-1)?.tookUs ?? 0) / ms(10)) * 10

  test('add their delays and expire independently', () => {
    const run = new RequestWorld().startServer().startClient()
    run.do(delayFault(100, { durationUs: seconds(2) }), delayFault(30, { durationUs: seconds(4) }))

    expect([
      latencyMs(run, seconds(1.9)),
      latencyMs(run, seconds(2)),
      latencyMs(run, seconds(2)),
    ]).toEqual([130, 30, 0])
  })

  test('can be healed separately by ID', () => {
    const run = new RequestWorld().startServer().startClient()
    const partition = { kind: 'partition', groups: [['a'], ['b']], id: 'apart' } as const
    run.do(delayFault(50), partition)

    expect(run.run(seconds(3)).every(({ outcome }) => outcome !== 'ok')).toBe(true)
    run.do({ kind: 'heal', id: 'apart' })
    run.run(seconds(5))
    expect(latencyMs(run, seconds(1))).toBe(50)
    run.do({ kind: 'heal' })
    expect(latencyMs(run, seconds(1))).toBe(0)
  })
})

test('referencedHosts returns only host names for every fault kind', () => {
  fc.assert(
    fc.property(fc.oneof(...Object.values(KINDS)), (action) => {
      expect([...HOSTS, '*']).toEqual(expect.arrayContaining([...referencedHosts(action)]))
    }),
  )
})

longTest('a fault expires on time even when idle periods are fast-forwarded', () => {
  const slow = { kind: 'delay', from: 'm1', to: '*', byUs: ms(5), durationUs: minutes(8) } as const
  const simulate = (isComplete: boolean) => {
    const tape = new RecordingSink()
    const world = SimulatedWorld.create(IDLE_34, tape)
    world.schedule(minutes(3), slow)
    world.runUntil(minutes(12), { isComplete })
    const ends = tape.events.filter(({ event }) => event.kind === 'fault.healed')
    return { packets: tape.packets, history: [world.fingerprint, ends] }
  }

  const [skipped, executed] = [simulate(false), simulate(true)]

  expect(skipped.packets).toBeLessThan(executed.packets)
  expect(skipped.history).toEqual(executed.history)
  expect(skipped.history[1]).toMatchObject([{ t: minutes(11), event: { action: slow } }])
})
