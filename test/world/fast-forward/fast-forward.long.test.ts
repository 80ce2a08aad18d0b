import fc from 'fast-check'
import { expect, test } from 'vitest'
import { hours, minutes, ms, seconds } from '../../../src/base/time.ts'
import type { ExpiryRules } from '../../../src/etcd/shared/expiry-rules.ts'
import { compile } from '../../../src/harness/engine/compile.ts'
import { runScenario, scenario } from '../../../src/index.ts'
import type { Action } from '../../../src/world/actions/action.ts'
import type { InjectedBug } from '../../../src/world/bug-hooks.ts'
import type { WorldConfig } from '../../../src/world/config.ts'
import { TraceStore } from '../../../src/world/trace/trace-store.ts'
import { SimulatedWorld } from '../../../src/world/world.ts'
import { TOKEN, USER_DATA } from '../../support/coreos-example.ts'
import { IDLE_34 } from '../../support/idle-34.ts'
import { fullTest, propertyRuns } from '../../support/long-suite.ts'

const MACHINES = ['m1', 'm2', 'm3'] as const

const idle04 = (seed: string): WorldConfig =>
  compile(
    scenario({
      title: 'Three machines, and then nothing',
      'etcd-version': '0.4',
      seed,
      discovery: { url: `https://discovery.etcd.io/${TOKEN}` },
      machines: MACHINES.map((name, index) => ({
        name,
        'private-ipv4': `10.10.10.${index + 1}`,
        'boot-at': `${index}s`,
        'user-data': USER_DATA,
      })),
      duration: '1d',
    }),
    {},
  )

/** Runs a world and serializes its trace and its state at each of the given times. */
function simulate(
  worldConfig: WorldConfig,
  steps: readonly Step[],
  times: readonly number[],
  isComplete: boolean,
  bugs: readonly InjectedBug[] = [],
) {
  const trace = new TraceStore()
  const world = SimulatedWorld.create(worldConfig, trace, { bugs })
  for (const { at, action } of steps) world.schedule(at, action)
  const seen = times.map((at) => {
    const end = world.runUntil(at, { isComplete })
    return { end, print: world.fingerprint, members: world.members() }
  })
  return JSON.stringify({ seen, events: [...trace] })
}

interface Step {
  readonly at: number
  readonly action: Action
}

test('skipping a pause with a full receive buffer does not change the run', () => {
  const config = compile(scenario({ 'etcd-version': '3.6', cluster: 3, duration: '1d' }), {})
  const pause: readonly Step[] = [
    { at: seconds(20), action: { kind: 'pause', machine: 'm3' } },
    { at: hours(1), action: { kind: 'resume', machine: 'm3' } },
  ]

  const skipped = simulate(config, pause, [minutes(61)], false)

  expect(skipped).toContain('"reason":"buffer-full"')
  expect(skipped).toBe(simulate(config, pause, [minutes(61)], true))
})

test.for([[[]], [['--experimental-enable-lease-checkpoint']]])(
  'the renewals of one lease are not skipped past the deadlines of another, with the flags %j',
  ([flags]) => {
    const steps = [
      { at: '5s', etcdctl: 'lease grant 60', as: 'renewed' },
      { at: '6s', etcdctl: 'lease keep-alive $renewed' },
      { at: '20s', put: { key: '/k', value: 'a', ttl: 1500 } },
    ]
    const cluster = { size: 1, flags }
    const config = compile(scenario({ 'etcd-version': '3.5', cluster, steps, duration: '1h' }), {})

    const skipped = simulate(config, [], [hours(1)], false)

    expect(skipped).toContain('"kind":"lease.expired"')
    expect(skipped).toBe(simulate(config, [], [hours(1)], true))
  },
)

/** Returns a cluster with a skewed follower and a key, in which a bug replaces `expiry.dueBy`. */
function withCutoff(version: string, ttl: number, dueBy: ExpiryRules['dueBy']) {
  const bugs = [{ name: 'cutoff', hooks: { expiry: { dueBy } } }]
  const steps = [
    { at: '10s', 'clock-skew': { machine: 'follower', by: '4m' } },
    { at: '11s', put: { key: '/a', value: '1', ttl, api: 'v2', to: 'leader' } },
  ]
  const cluster = { size: 3, ...(version !== '0.4' && { flags: ['--enable-v2'] }) }
  const input = { 'etcd-version': version, cluster, steps, duration: '8d' }
  return { bugs, config: compile(scenario(input), { bugs }) }
}

test.each<[string, ExpiryRules['dueBy']]>([
  ['early', ({ loggedUs }) => loggedUs + minutes(2)],
  ['late', ({ loggedUs }) => loggedUs - minutes(6)],
  ['in steps', ({ loggedUs }) => loggedUs - (loggedUs % minutes(12))],
  ['by both clocks', ({ loggedUs, localUs }) => Math.round((loggedUs + localUs) / 2)],
])('skipping does not change a run whose keys expire %s', (_, dueBy) => {
  const { config, bugs } = withCutoff('0.4', 360, dueBy)

  const skipped = simulate(config, [], [minutes(14)], false, bugs)

  expect(skipped).toContain('store.expired')
  expect(skipped).toBe(simulate(config, [], [minutes(14)], true, bugs))
})

test.each(['0.4', '3.4'])('a cutoff a day ahead expires a key a day early on %s', (version) => {
  const { config, bugs } = withCutoff(version, 7 * 86_400, ({ loggedUs }) => loggedUs + hours(24))
  const trace = new TraceStore()

  SimulatedWorld.create(config, trace, { bugs }).runUntil(hours(6 * 24 + 1))

  const expired = [...trace].filter(({ event }) => event.kind === 'store.expired')
  expect(expired.map(({ t }) => Math.floor(t / minutes(1)))).toEqual(Array(3).fill(6 * 24 * 60))
})

fullTest(
  'a skip continues while a term in the journal gains a digit, and does not change the run',
  () => {
    const steps = [{ at: '10s', crash: 'followers' }]
    const config = compile(
      scenario({ 'etcd-version': '3.4', cluster: 3, steps, duration: '7d' }),
      {},
    )
    const countExecuted = (until: number) => {
      const world = SimulatedWorld.create(config, new TraceStore())
      world.runUntil(until)
      return world.executedEventCount
    }

    const skipped = simulate(config, [], [hours(5)], false)

    expect(skipped).toContain('became candidate at term 10001')
    expect(skipped).toBe(simulate(config, [], [hours(5)], true))
    expect(countExecuted(hours(72))).toBeLessThan(1.3 * countExecuted(hours(3)))
  },
)

const machine = fc.constantFrom(...MACHINES)
const pair = fc.record({ from: machine, to: machine })
const fault: fc.Arbitrary<Action> = fc.oneof(
  pair.map((link) => ({ kind: 'partition-oneway', ...link }) as const),
  pair.map((link) => ({ kind: 'delay', ...link, byUs: ms(20) }) as const),
  pair.map((link) => ({ kind: 'packet-loss', ...link, perMillion: 50_000 }) as const),
  machine.map((name) => ({ kind: 'pause', machine: name }) as const),
  machine.map((name) => ({ kind: 'resume', machine: name }) as const),
  machine.map((name) => ({ kind: 'crash', machine: name, disk: 'kept' }) as const),
  fc
    .record({ machine, driftPpm: fc.constantFrom(0, -50, 200) })
    .map((clock) => ({ kind: 'clock-skew', ...clock, byUs: seconds(3) }) as const),
  fc.constant({ kind: 'heal' } as const),
)
const steps = fc.array(
  fc.record({ at: fc.integer({ min: seconds(5), max: minutes(4) }), action: fault }),
  { maxLength: 5 },
)

/** Writes a key with a TTL. */
const putWithTtl = (ttl: number, member: string): Action => ({
  kind: 'request',
  id: 'put',
  from: 'm1',
  method: 'PUT',
  url: `http://${member}/v2/keys/a`,
  headers: [['Content-Type', 'application/x-www-form-urlencoded']],
  body: `value=b&ttl=${ttl}`,
  redirects: 1,
  timeoutUs: seconds(5),
})

test.each([
  // etcd 0.4 removes a dead member after 30 minutes.
  ['0.4', '10.10.10.1:4001', idle04, minutes(33)],
  ['3.4', '10.0.0.1:2379', (seed: string): WorldConfig => ({ ...IDLE_34, seed }), minutes(17)],
] as const)(
  'fast-forwarding etcd %s gives the same trace and state as executing every event',
  (_, member, toWorldConfig, last) => {
    const ttls = fc.integer({ min: 60, max: 1800 })
    fc.assert(
      fc.property(fc.nat().map(String), steps, ttls, (seed, faults, ttl) => {
        const schedule = [...faults, { at: minutes(4), action: putWithTtl(ttl, member) }]
        const times = [minutes(11) + 123_457, last + 1]
        const skipped = simulate(toWorldConfig(seed), schedule, times, false)
        // Compare as a boolean, because diffing two whole traces would take minutes.
        expect(skipped === simulate(toWorldConfig(seed), schedule, times, true)).toBe(true)
      }),
      { numRuns: propertyRuns(2) },
    )
  },
  120_000,
)

test('a packet is dropped after its last retransmission, with or without fast-forwarding', () => {
  const schedule: readonly Step[] = [
    {
      at: minutes(1),
      action: { kind: 'partition-oneway', from: 'm3', to: 'm1', durationUs: minutes(22.5) },
    },
    { at: seconds(380), action: { kind: 'resume', machine: 'm1' } },
  ]
  const skipped = simulate(idle04('1'), schedule, [minutes(24.5)], false)

  expect(skipped === simulate(idle04('1'), schedule, [minutes(24.5)], true)).toBe(true)
})

test('a week with a one-way cut is skipped', () => {
  const steps = [{ at: '10s', 'partition-oneway': { from: 'follower', to: 'leader' } }]
  const week = scenario({ 'etcd-version': '3.6', cluster: 3, steps, duration: '7d' })

  // A week of heartbeats alone has 30 million events.
  expect(runScenario(week, { maxEvents: 1_000_000 }).verdict).toEqual({ kind: 'passed' })
})

test('a long-held lock and its expiry are the same with or without fast-forwarding', () => {
  const lock: Action = {
    kind: 'etcdctl',
    id: 'lock',
    args: ['lock', 'a', '--ttl', '60'],
    from: 'm1',
    endpoints: ['10.0.0.3:2379'],
    input: '',
    limitUs: null,
  }
  const schedule: readonly Step[] = [
    { at: minutes(1), action: lock },
    // Pause the holder until its session expires.
    { at: minutes(50), action: { kind: 'pause', machine: 'm1', durationUs: minutes(2) } },
  ]
  const skipped = simulate(IDLE_34, schedule, [hours(1)], false)

  expect(skipped === simulate(IDLE_34, schedule, [hours(1)], true)).toBe(true)
  expect(skipped).toContain('session expired')
})

test.each([
  ['0.4', idle04('1')],
  ['3.4', IDLE_34],
] as const)('fast-forwards through idle hours of etcd %s', (_, worldConfig) => {
  let packets = 0
  const packet = () => {
    packets += 1
  }
  const world = SimulatedWorld.create(worldConfig, { emit() {}, emitTransient() {}, packet })
  world.runUntil(minutes(10))
  packets = 0
  world.runUntil(hours(5))
  // Executing every event would produce about a million packets.
  expect(packets).toBeLessThan(60_000)
})

test('does not take a lease that is renewed during a fast-forward for overdue', () => {
  const input = { cluster: 3, steps: [{ at: '10s', etcdctl: 'lock a' }], duration: '2h' } as const

  expect(runScenario(scenario(input)).violations).toEqual([])
})
