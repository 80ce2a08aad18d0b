import fc from 'fast-check'
import { expect, test } from 'vitest'
import { ms, seconds } from '../../src/base/time.ts'
import { Simulation } from '../../src/harness/engine/simulation.ts'
import { scenario } from '../../src/harness/scenario/build.ts'
import type { Action } from '../../src/world/actions/action.ts'
import { TOKEN, USER_DATA } from '../support/coreos-example.ts'
import { propertyRuns } from '../support/long-suite.ts'

const MACHINES = ['m1', 'm2', 'm3', 'm4'] as const
const RECOVERY_TIME_US = seconds(30)

function createScenario(seed: string, boots: readonly number[]) {
  return scenario({
    title: 'Four machines with random faults',
    'etcd-version': '0.4',
    seed,
    discovery: { url: `https://discovery.etcd.io/${TOKEN}` },
    machines: MACHINES.map((name, index) => ({
      name,
      'private-ipv4': `10.10.10.${index + 1}`,
      'boot-at': `${boots[index] ?? 0}ms`,
      'user-data': USER_DATA,
    })),
    duration: '60s',
  })
}

const machine = fc.constantFrom(...MACHINES)
const pair = fc.record({ from: machine, to: fc.constantFrom(...MACHINES, 'discovery') })
const rate = fc.nat({ max: 400_000 })

/**
 * Starts a second etcd on a machine, with its own data directory. Its ports are either free or the
 * same as the unit's.
 */
const startSecondEtcd = fc.tuple(machine, fc.boolean()).map(([name, usesFreePorts]) => {
  const ip = `10.10.10.${name.slice(1)}`
  const [clients, peers] = usesFreePorts ? [4002, 7002] : [4001, 7001]
  const env = {
    ETCD_NAME: `second-${name}`,
    ETCD_DATA_DIR: '/var/lib/second',
    ETCD_ADDR: `${ip}:${clients}`,
    ETCD_PEER_ADDR: `${ip}:${peers}`,
    ETCD_DISCOVERY: `https://discovery.etcd.io/${TOKEN}`,
  }
  return { kind: 'start', machine: name, program: 'etcd', env, args: [] } as const
})

/** Any network, machine or clock fault except disk loss. */
const fault: fc.Arbitrary<Action> = fc.oneof(
  machine.map((name) => ({ kind: 'pause', machine: name }) as const),
  machine.map((name) => ({ kind: 'resume', machine: name }) as const),
  machine.map((name) => ({ kind: 'crash', machine: name, disk: 'kept' }) as const),
  machine.map((name) => ({ kind: 'boot', machine: name }) as const),
  startSecondEtcd,
  machine.map((name) => ({ kind: 'reboot', machine: name }) as const),
  machine.map(
    (name) => ({ kind: 'kill', machine: name, program: 'etcd', signal: 'SIGKILL' }) as const,
  ),
  machine.map(
    (name) =>
      ({ kind: 'partition', groups: [[name], MACHINES.filter((m) => m !== name)] }) as const,
  ),
  pair.map((link) => ({ kind: 'partition-oneway', ...link }) as const),
  fc
    .tuple(pair, rate)
    .map(([link, perMillion]) => ({ kind: 'packet-loss', ...link, perMillion }) as const),
  fc
    .tuple(pair, rate)
    .map(([link, perMillion]) => ({ kind: 'duplicate', ...link, perMillion }) as const),
  fc
    .tuple(pair, rate, fc.nat({ max: 100_000 }))
    .map(([link, perMillion, byUs]) => ({ kind: 'reorder', ...link, perMillion, byUs }) as const),
  fc
    .tuple(pair, fc.nat({ max: 80_000 }))
    .map(([link, byUs]) => ({ kind: 'delay', ...link, byUs }) as const),
  fc
    .tuple(
      machine,
      fc.integer({ min: -5_000_000, max: 5_000_000 }),
      fc.integer({ min: -50_000, max: 50_000 }),
    )
    .map(
      ([name, byUs, driftPpm]) => ({ kind: 'clock-skew', machine: name, byUs, driftPpm }) as const,
    ),
  fc.constant({ kind: 'heal' } as const),
  fc
    .constantFrom('up', 'silent', 'refusing', 'storage-down')
    .map((state) => ({ kind: 'discovery', state }) as const),
)

const faultSchedule = fc.record({
  seed: fc.nat().map(String),
  boots: fc.array(fc.nat({ max: 6000 }), { minLength: 4, maxLength: 4 }),
  faults: fc.array(fc.record({ at: fc.nat({ max: 29_999 }), action: fault }), { maxLength: 12 }),
})

type FaultSchedule = (typeof faultSchedule extends fc.Arbitrary<infer T> ? T : never) & object

function startSimulation({ seed, boots, faults }: FaultSchedule): Simulation {
  const run = Simulation.start(createScenario(seed, boots))
  for (const { at, action } of faults) run.schedule(ms(at), action)
  return run
}

const allHaveLeader = (run: Simulation): boolean =>
  run.members().filter(({ view }) => view.leader !== '').length === MACHINES.length

test('any fault schedule preserves the invariants and gives the same fingerprint when rerun or forked', () => {
  fc.assert(
    fc.property(faultSchedule, (faults) => {
      const run = startSimulation(faults)
      run.runUntil(ms(12_345))
      const fork = run.fork()
      // Run the fork first, so that any state it wrongly shares with the original affects the
      // original.
      fork.runUntil(seconds(60))
      run.runUntil(seconds(20))
      const rerun = startSimulation(faults)
      rerun.runUntil(seconds(20))
      const midway = rerun.fingerprint
      rerun.runUntil(seconds(60))

      expect(rerun.violations()).toEqual([])
      expect(run.fingerprint).toBe(midway)
      expect(fork.fingerprint).toBe(rerun.fingerprint)
    }),
    { numRuns: propertyRuns(60) },
  )
})

test('running members agree on a leader after network faults heal', () => {
  fc.assert(
    fc.property(faultSchedule, ({ seed, boots, faults }) => {
      const networkFaults = faults.filter(({ action }) =>
        ['partition-oneway', 'partition', 'packet-loss', 'delay'].includes(action.kind),
      )
      const run = startSimulation({ seed, boots, faults: [] })
      run.runUntil(allHaveLeader)
      for (const { at, action } of networkFaults) run.schedule(run.now + ms(at / 3), action)
      run.schedule(run.now + seconds(11), { kind: 'heal' })

      run.runUntil(run.now + RECOVERY_TIME_US)

      const leaders = new Set(run.members().map(({ view }) => view.leader))
      expect(leaders.size).toBe(1)
      expect([...leaders][0]).not.toBe('')
    }),
    { numRuns: propertyRuns(40) },
  )
})
