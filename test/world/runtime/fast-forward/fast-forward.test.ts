import fc from 'fast-check'
import { expect, test } from 'vitest'
import { IDLE_34 } from '../../../../scripts/bench/idle-34.ts'
import { hours, minutes, ms, seconds } from '../../../../src/base/time.ts'
import { compile } from '../../../../src/harness/run/compile.ts'
import { scenario } from '../../../../src/harness/scenario/build.ts'
import type { Action } from '../../../../src/world/runtime/action.ts'
import type { WorldConfig } from '../../../../src/world/runtime/config.ts'
import { World } from '../../../../src/world/runtime/world.ts'
import { TraceStore } from '../../../../src/world/trace/trace-store.ts'
import { TOKEN, USER_DATA } from '../../../support/seed-document.ts'

const MACHINES = ['m1', 'm2', 'm3'] as const

const idle04 = (seed: string): WorldConfig =>
  compile(
    scenario({
      title: 'Three machines, and then nothing',
      edition: '0.4',
      seed,
      discovery: { url: `https://discovery.etcd.io/${TOKEN}` },
      machines: MACHINES.map((name, place) => ({
        name,
        'private-ipv4': `10.10.10.${place + 1}`,
        boots: `${place}s`,
        'user-data': USER_DATA,
      })),
      ends: '1d',
    }),
    {},
  )

/** What a run has told by its moments, and how many events it really handled. */
function live(
  worldConfig: WorldConfig,
  steps: readonly Step[],
  moments: readonly number[],
  isComplete: boolean,
) {
  const trace = new TraceStore()
  const world = World.create(worldConfig, trace)
  for (const { at, does } of steps) world.plan(at, does)
  const seen = moments.map((at) => {
    const end = world.runUntil(at, { isComplete })
    return { end, print: world.fingerprint, members: world.members() }
  })
  return JSON.stringify({ seen, told: [...trace] })
}

interface Step {
  readonly at: number
  readonly does: Action
}

const machine = fc.constantFrom(...MACHINES)
const pair = fc.record({ from: machine, to: machine })
const blow: fc.Arbitrary<Action> = fc.oneof(
  pair.map((link) => ({ kind: 'cut', ...link }) as const),
  pair.map((link) => ({ kind: 'slow', ...link, byUs: ms(20) }) as const),
  pair.map((link) => ({ kind: 'lose', ...link, perMillion: 50_000 }) as const),
  machine.map((name) => ({ kind: 'pause', machine: name }) as const),
  machine.map((name) => ({ kind: 'resume', machine: name }) as const),
  machine.map((name) => ({ kind: 'crash', machine: name, disk: 'kept' }) as const),
  fc
    .record({ machine, driftPpm: fc.constantFrom(0, -50, 200) })
    .map((clock) => ({ kind: 'skew', ...clock, byUs: seconds(3) }) as const),
  fc.constant({ kind: 'heal' } as const),
)
const steps = fc.array(
  fc.record({ at: fc.integer({ min: seconds(5), max: minutes(4) }), does: blow }),
  { maxLength: 5 },
)

/** Writes a key that ends by itself. */
const putFor = (ttl: number, member: string): Action => ({
  kind: 'request',
  id: 'put',
  via: 'm1',
  method: 'PUT',
  url: `http://${member}/v2/keys/a`,
  headers: [['Content-Type', 'application/x-www-form-urlencoded']],
  body: `value=b&ttl=${ttl}`,
  redirects: 1,
  timeoutUs: seconds(5),
})

test.each([
  // A dead member of 0.4 is removed after half an hour.
  ['0.4', '10.10.10.1:4001', idle04, minutes(33)],
  ['3.4', '10.0.0.1:2379', (seed: string): WorldConfig => ({ ...IDLE_34, seed }), minutes(17)],
] as const)(
  'whoever leaps over quiet times of %s sees what others live through',
  (_, member, toWorldConfig, last) => {
    const ttls = fc.integer({ min: 60, max: 1800 })
    fc.assert(
      fc.property(fc.nat().map(String), steps, ttls, (seed, blows, ttl) => {
        const story = [...blows, { at: minutes(4), does: putFor(ttl, member) }]
        const moments = [minutes(11) + 123_457, last + 1]
        const leapt = live(toWorldConfig(seed), story, moments, false)
        // Not `toBe`: to show where two whole histories differ would take minutes.
        expect(leapt === live(toWorldConfig(seed), story, moments, true)).toBe(true)
      }),
      { numRuns: 2 },
    )
  },
  120_000,
)

test('a packet that is sent again and again is given up after its last try, leapt over or not', () => {
  const story: readonly Step[] = [
    { at: minutes(1), does: { kind: 'cut', from: 'm3', to: 'm1', lastsUs: minutes(22.5) } },
    { at: seconds(380), does: { kind: 'resume', machine: 'm1' } },
  ]
  const leapt = live(idle04('1'), story, [minutes(24.5)], false)

  expect(leapt === live(idle04('1'), story, [minutes(24.5)], true)).toBe(true)
})

test('a lock is held for an hour, leapt over or not', () => {
  const lock: Action = {
    kind: 'etcdctl',
    id: 'lock',
    args: ['lock', 'a', '--ttl', '60'],
    ...{ via: 'm1', endpoints: ['10.0.0.3:2379'], input: '', limitUs: null },
  }
  const story: readonly Step[] = [
    { at: minutes(1), does: lock },
    // Whoever holds it stands still until the lock is lost.
    { at: minutes(50), does: { kind: 'pause', machine: 'm1', lastsUs: minutes(2) } },
  ]
  const leapt = live(IDLE_34, story, [hours(1)], false)

  expect(leapt === live(IDLE_34, story, [hours(1)], true)).toBe(true)
  expect(leapt).toContain('session expired')
})

test.each([
  ['0.4', idle04('1')],
  ['3.4', IDLE_34],
] as const)('quiet hours of %s are leapt over, not lived through', (_, worldConfig) => {
  let packets = 0
  const packet = () => {
    packets += 1
  }
  const world = World.create(worldConfig, { emit() {}, routine() {}, packet })
  world.runUntil(minutes(10))
  packets = 0
  world.runUntil(hours(5))
  // Whoever lives through them hears of a million.
  expect(packets).toBeLessThan(60_000)
})
