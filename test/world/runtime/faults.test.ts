import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { IDLE_34 } from '../../../scripts/bench/idle-34.ts'
import { minutes, ms, seconds } from '../../../src/base/time.ts'
import { wallClockAt } from '../../../src/sim/kernel/clock.ts'
import type { Fault, Action } from '../../../src/world/runtime/action.ts'
import { hostsOf, intervene } from '../../../src/world/runtime/actions/registry.ts'
import { REAL_RULES } from '../../../src/world/runtime/bug-hooks.ts'
import { DEFAULT_NETWORK } from '../../../src/world/runtime/config.ts'
import { Core } from '../../../src/world/runtime/core.ts'
import { handleNext } from '../../../src/world/runtime/dispatch.ts'
import { connect } from '../../../src/world/runtime/power.ts'
import { ProcessHost } from '../../../src/world/runtime/process-host.ts'
import { programTable } from '../../../src/world/runtime/programs.ts'
import { World } from '../../../src/world/runtime/world.ts'
import { AskingWorld } from '../../sim/network/request-world.ts'
import { DEAF, Tape, toyMachine } from './toy.ts'

const HOSTS = ['a', 'b', 'c'] as const

/** Three bare hosts on which nothing runs: only faults make events. */
class Ground {
  readonly core: Core

  constructor() {
    const worldConfig = {
      edition: '3.4',
      seed: 'faults',
      startUs: 0,
      network: DEFAULT_NETWORK,
      discovery: null,
      machines: HOSTS.map((name, place) => toyMachine(name, `10.0.0.${place + 1}`)),
      steps: [],
      bugs: [],
    } as const
    this.core = new Core(worldConfig, DEAF, {
      programs: programTable(REAL_RULES, []),
      makeHost: (core, process, row) => new ProcessHost(core, process, row),
    })
    for (const name of HOSTS) connect(this.core, this.core.machineNamed(name))
  }

  /** Lets all happen that is due by a time. */
  pass(until: number): void {
    while (this.core.queue.nextAt() <= until) handleNext(this.core, () => {})
    this.core.moveTo(until)
  }

  do(...actions: readonly Action[]): void {
    for (const does of actions) intervene(this.core, does)
  }

  /** All that faults change, but for what clocks show. */
  get state() {
    const { network, machines } = this.core
    const links = network.links.flat().flatMap((link) => {
      const { label, cut, blockedPorts, slowUs, losePerMillion, duplicatePerMillion } = link
      const { reorderPerMillion, reorderUs } = link
      const chances = { losePerMillion, duplicatePerMillion, reorderPerMillion, reorderUs }
      const isHealthy = !cut && slowUs + Object.values(chances).reduce((a, b) => a + b) === 0
      return isHealthy && blockedPorts === 'none'
        ? []
        : [{ label, cut, blockedPorts, slowUs, ...chances }]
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
      tampers: network.tampers.map(({ path, remaining }) => ({ path, remaining })),
    }
  }
}

const host = fc.constantFrom(...HOSTS)
const anyHost = fc.constantFrom('a', 'b', '*')
const perMillion = fc.nat({ max: 1_000_000 })
const byUs = fc.nat({ max: 1_000_000 })
const ends = { from: anyHost, to: anyHost }
const one = <K extends string>(kind: K) => fc.constant(kind)

/** Every kind of fault, the compiler sees to it; the service of `discovery` stands in a test of its own. */
const KINDS: {
  readonly [K in Exclude<Fault['kind'], 'discovery'>]: fc.Arbitrary<Extract<Fault, { kind: K }>>
} = {
  cut: fc.record({ kind: one('cut'), ...ends }),
  block: fc.record({ kind: one('block'), ...ends, port: fc.constantFrom(1, 2) }),
  slow: fc.record({ kind: one('slow'), ...ends, byUs }),
  lose: fc.record({ kind: one('lose'), ...ends, perMillion }),
  duplicate: fc.record({ kind: one('duplicate'), ...ends, perMillion }),
  reorder: fc.record({ kind: one('reorder'), ...ends, perMillion, byUs }),
  partition: host.map((alone) => {
    return { kind: 'partition', groups: [[alone], HOSTS.filter((name) => name !== alone)] }
  }),
  firewall: fc.record({
    kind: one('firewall'),
    ...ends,
    port: fc.constantFrom(null, 1),
    action: fc.constantFrom('silent', 'open'),
  }),
  'tamper-reply': fc.record({
    kind: one('tamper-reply'),
    from: host,
    method: fc.constant('GET'),
    path: fc.constantFrom('/a', '/b'),
    nth: fc.constant(1),
    effect: fc.constant({ kind: 'lost' }),
  }),
  host: fc.record({ kind: one('host'), host, state: fc.constantFrom('silent', 'refusing', 'up') }),
  stop: fc.record({ kind: one('stop'), machine: host }),
  crash: fc.record({ kind: one('crash'), machine: host, disk: fc.constantFrom('kept', 'wiped') }),
  pause: fc.record({ kind: one('pause'), machine: host }),
  'slow-disk': fc.record({ kind: one('slow-disk'), machine: host, byUs }),
  'full-disk': fc.record({ kind: one('full-disk'), machine: host }),
  skew: fc.record({
    kind: one('skew'),
    machine: host,
    byUs: fc.integer({ min: -1_000_000, max: 1_000_000 }),
    driftPpm: fc.constantFrom(-60_000, 200, 60_000),
  }),
}

/** Few distinct times: ends that meet are where sums go wrong. */
const moment = fc.nat({ max: 9 }).map(seconds)
const name = fc.constantFrom(undefined, 'x', 'y')
const act: fc.Arbitrary<Action> = fc.oneof(
  fc.constant({ kind: 'heal' } as const),
  fc.constantFrom('x', 'y').map((id) => ({ kind: 'heal', id }) as const),
  fc.record({ kind: fc.constantFrom('boot', 'resume', 'reboot'), machine: host } as const),
)

/**
 * A world after faults of a few kinds and other interventions.
 *
 * @param lastsUs How long a fault lasts; for ever when undefined.
 */
const worldAfter = (lastsUs: fc.Arbitrary<number | undefined>) =>
  fc
    .uniqueArray(fc.constantFrom(...Object.values(KINDS)), { minLength: 1, maxLength: 2 })
    .chain((kinds) => {
      const fault = fc
        .tuple(fc.oneof(...kinds), lastsUs, name)
        .map(([does, span, id]) => ({ ...does, ...(span && { lastsUs: span }), ...(id && { id }) }))
      const does = fc.oneof({ weight: 4, arbitrary: fault }, act)
      return fc.array(fc.record({ at: moment, does }), { maxLength: 12, size: 'max' })
    })
    .map((steps) => {
      const ground = new Ground()
      for (const { at, does } of steps.sort((one, other) => one.at - other.at)) {
        ground.pass(at)
        ground.do(does)
      }
      return ground
    })

describe('faults that overlap', () => {
  test('leave a healthy world when all have ended', () => {
    fc.assert(
      fc.property(worldAfter(fc.integer({ min: 1, max: 9 }).map(seconds)), (ground) => {
        ground.pass(minutes(1))

        const { core } = ground
        const clocks = core.machines.map(({ clock }) => wallClockAt(clock, core.now, 0))
        expect(ground.state).toEqual(new Ground().state)
        expect(new Set(clocks)).toEqual(new Set([core.now]))
        expect([core.faults, core.deadlines.size, core.queue.size]).toEqual([[], 0, 0])
      }),
      { numRuns: 500 },
    )
  })

  test('are at every moment the sum of those in force', () => {
    fc.assert(
      fc.property(worldAfter(fc.option(moment, { nil: undefined })), (ground) => {
        const { faults, machines } = ground.core
        const fresh = new Ground()
        for (const [number, { clockAsSet }] of machines.entries()) {
          Object.assign(fresh.core.machine(number), { clock: clockAsSet, clockAsSet })
        }
        fresh.core.moveTo(ground.core.now)
        fresh.do(...faults.map(({ does }) => does))

        expect(ground.state).toEqual(fresh.state)
      }),
      { numRuns: 500 },
    )
  })

  test('take back from a clock what each has done to it, its drift included', () => {
    const ground = new Ground()
    const skew = { kind: 'skew', machine: 'a' } as const
    ground.do({ ...skew, byUs: seconds(-5), driftPpm: 50_000, lastsUs: seconds(10) })
    ground.do({ ...skew, byUs: seconds(3), driftPpm: 10_000, lastsUs: seconds(20) })
    const showsAt = (at: number): number => {
      ground.pass(at)
      return wallClockAt(ground.core.machineNamed('a').clock, at, 0)
    }

    expect(showsAt(seconds(9))).toBe(seconds(7) + ms(9 * 60))
    expect(showsAt(seconds(15))).toBe(seconds(18) + ms(15 * 10))
    expect(showsAt(seconds(25))).toBe(seconds(25))
  })
})

describe('of two faults of a machine', () => {
  /** What can be seen when a second has passed, when two, and when three. */
  const eachSecond = (look: (core: Core) => unknown, ...faults: readonly Fault[]) => {
    const ground = new Ground()
    ground.do(...faults)
    return [1, 2, 3].map((second) => {
      ground.pass(seconds(second) - 1)
      return look(ground.core)
    })
  }
  const [brief, long] = [{ lastsUs: seconds(1) }, { lastsUs: seconds(2) }]
  const crash = { kind: 'crash', machine: 'a', disk: 'kept' } as const

  test('each keeps it without power', () => {
    const power = (core: Core) => core.machineNamed('a').power

    const seen = eachSecond(power, { ...crash, ...long }, { ...crash, ...brief })
    expect(seen).toEqual(['off', 'off', 'on'])
  })

  test('the latest that lasts says how it treats packets', () => {
    const mode = (core: Core) => core.network.hosts[core.machineNamed('a').number]?.mode
    const silent = { kind: 'host', host: 'a', state: 'silent', ...long } as const

    const seen = eachSecond(mode, silent, { ...silent, state: 'refusing', ...brief })
    expect(seen).toEqual(['refusing', 'silent', 'up'])
  })

  test('neither boots it when it was off before', () => {
    const ground = new Ground()
    ground.core.machineNamed('a').power = 'off'
    ground.do({ ...crash, ...brief }, { kind: 'stop', machine: 'a', ...long })
    ground.pass(seconds(3))

    expect(ground.core.machineNamed('a').power).toBe('off')
  })
})

describe('on a link with two faults', () => {
  const slowly = (by: number, more: object = {}): Fault =>
    ({ kind: 'slow', from: 'b', to: 'a', byUs: ms(by), ...more }) as const
  /** Milliseconds that the last answer took, in whole tens. */
  const taken = (run: AskingWorld, us: number) =>
    Math.floor((run.run(us).at(-1)?.tookUs ?? 0) / ms(10)) * 10

  test('both slow it down, and one ends without the other', () => {
    const run = new AskingWorld().answering().asking()
    run.do(slowly(100, { lastsUs: seconds(2) }), slowly(30, { lastsUs: seconds(4) }))

    expect([taken(run, seconds(1.9)), taken(run, seconds(2)), taken(run, seconds(2))]).toEqual([
      130, 30, 0,
    ])
  })

  test('healing one by its name leaves the other', () => {
    const run = new AskingWorld().answering().asking()
    const apart = { kind: 'partition', groups: [['a'], ['b']], id: 'apart' } as const
    run.do(slowly(50), apart)

    expect(run.run(seconds(3)).every(({ outcome }) => outcome !== 'answered')).toBe(true)
    run.do({ kind: 'heal', id: 'apart' })
    run.run(seconds(5))
    expect(taken(run, seconds(1))).toBe(50)
    run.do({ kind: 'heal' })
    expect(taken(run, seconds(1))).toBe(0)
  })
})

test('every fault names the hosts that it is about', () => {
  fc.assert(
    fc.property(fc.oneof(...Object.values(KINDS)), (does) => {
      expect([...HOSTS, '*']).toEqual(expect.arrayContaining([...hostsOf(does)]))
    }),
  )
})

test('a fault ends at its time, also when quiet times are leapt over', () => {
  const slow = { kind: 'slow', from: 'm1', to: '*', byUs: ms(5), lastsUs: minutes(8) } as const
  const live = (isComplete: boolean) => {
    const tape = new Tape()
    const world = World.create(IDLE_34, tape)
    world.plan(minutes(3), slow)
    world.runUntil(minutes(12), { isComplete })
    const ends = tape.events.filter(({ event }) => event.kind === 'fault.healed')
    return { packets: tape.packets, history: [world.fingerprint, ends] }
  }

  const [leapt, lived] = [live(false), live(true)]

  expect(leapt.packets).toBeLessThan(lived.packets)
  expect(leapt.history).toEqual(lived.history)
  expect(leapt.history[1]).toMatchObject([{ t: minutes(11), event: { does: slow } }])
})
