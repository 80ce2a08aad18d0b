// Generates a random scenario from a seed, in the style of TigerBeetle's VOPR and etcd's robustness
// tests. A fuzz run bootstraps a cluster (topology.ts), runs client workloads (workload.ts,
// v3-workload.ts, membership-workload.ts) while injecting faults (schedule.ts, generators.ts), then
// heals all faults and checks that the cluster recovers.
//
// The result is an ordinary `Scenario`, so it can be replayed, saved and shrunk. Every random
// choice comes from a named PRNG stream (prng-streams.ts). Renaming a stream changes the run that a
// seed produces.

import { formatDuration } from '../../base/text/duration.ts'
import { type Micros, ms, seconds } from '../../base/time.ts'
import type { EtcdVersion } from '../../base/version.ts'
import type { ScheduledStep } from '../../world/runtime/config.ts'
import type { Assertion, Expectation, FuzzOptions, Scenario } from '../scenario/scenario.ts'
import { generateMembershipChanges } from './membership-workload.ts'
import { formatFuzzName } from './names.ts'
import { FuzzRandom } from './prng-streams.ts'
import { convergenceTimeUs, type FaultSchedule, generateFaultSchedule } from './schedule.ts'
import { generateTopology04, generateTopology34, type Topology } from './topology.ts'
import { finalWrite, generateWorkload, toRequestAction } from './workload.ts'

/** Time allowed for a write to be acknowledged and replicated to all members after recovery. */
const CONVERGENCE_US = seconds(11)
/**
 * Every seed divisible by this is a canary: its network never heals, so it must fail. A canary that
 * passes shows that failures are not being detected.
 */
const CANARY_INTERVAL = 1000

/**
 * Generates the scenario of one fuzz run. After all faults are healed, the cluster must elect a
 * leader within a computed time, every member must accept a write, and every member must have all
 * of those writes.
 *
 * @param seed Determines the topology, etcd flags, faults and workload, and seeds the simulation.
 * @throws {SimError} PRNG_MISSING_SEED.
 */
export function generateFuzzScenario(options: FuzzOptions, seed: string): Scenario {
  // The seed prefix and the stream names determine the run, so they must never change.
  const random = new FuzzRandom(`storm ${seed}`)
  const { etcdVersion, allowQuorumLoss } = options
  const isCanary = /^\d+$/.test(seed) && Number(seed) % CANARY_INTERVAL === 0
  const count = isCanary ? 3 : random.pick('machines', [1, 3, 3, 3, 3, 3, 5])
  const names = Array.from({ length: count }, (_, index) => `m${index + 1}`)
  const topology =
    etcdVersion === '3.4'
      ? generateTopology34(random, names, seed)
      : generateTopology04(names, seed)
  const port = etcdVersion === '3.4' ? 2379 : 4001
  const endpointOf = (name: string) => `http://10.10.10.${names.indexOf(name) + 1}:${port}`
  const { startAction, hasFastElections } = topology
  // Faults during the bootstrap of etcd 0.4 can trigger upstream bugs that prevent the cluster from
  // ever forming, so such runs have no expectations.
  const isEarly = etcdVersion === '0.4' && !isCanary && random.happens('early', 30)
  const from = isEarly ? seconds(1) : topology.bootstrappedAt
  const durationUs = hasFastElections
    ? random.duration('storm', seconds(2), seconds(10))
    : random.duration('storm', seconds(5), seconds(25))
  const until = from + durationUs
  const kinds = drawRequiredKinds(random, topology, isEarly)
  const config = {
    etcdVersion,
    machines: names,
    from,
    until,
    allowQuorumLoss,
    hasFastElections,
    kinds,
  }
  const schedule = generateFaultSchedule(
    random,
    startAction === undefined ? config : { ...config, startAction },
  )
  const healedAt = schedule.recoveredAt + convergenceTimeUs({ etcdVersion })
  const endpoints = names.map(endpointOf)
  const { joiner } = topology
  const membershipSteps =
    joiner === undefined
      ? []
      : generateMembershipChanges(random, { joiner, from: from - seconds(1), until, endpoints })
  const workloadWindow = {
    from: topology.bootstrappedAt - seconds(2),
    until: until + seconds(hasFastElections ? 1 : 3),
  }
  const workloadSteps = generateWorkload(random, { ...workloadWindow, endpoints, etcdVersion })
  const survivors = names.filter((name) => !schedule.lost.includes(name))
  const finalWrites = survivors.map((name): ScheduledStep => {
    return {
      at: healedAt,
      action: toRequestAction(`last-${name}`, endpointOf(name), finalWrite(name)),
    }
  })
  const endsAt = healedAt + CONVERGENCE_US
  const hosts = joiner === undefined ? names : [...names, joiner.name]
  const partition = { kind: 'partition', groups: hosts.map((name) => [name]) } as const
  const canarySteps = isCanary ? [{ at: healedAt - seconds(5), action: partition }] : []
  return {
    ...topology.base,
    name: formatFuzzName(options).replaceAll(':', '-'),
    file: formatFuzzName(options),
    steps: [
      ...topology.steps,
      ...schedule.steps,
      ...membershipSteps,
      ...workloadSteps,
      ...canarySteps,
      ...finalWrites,
    ]
      .sort((a, b) => a.at - b.at)
      .map(({ at, action }) => ({ at, actions: [action] })),
    expect: isEarly
      ? []
      : createExpectations(survivors, { healedAt, endsAt, etcdVersion, lost: schedule.lost }),
    endsAt,
    expectedFailure: isCanary ? 'this seed is a canary' : null,
    fuzz: options,
  }
}

/** Returns fault kinds to add to the random mix, for combinations that would otherwise be rare. */
function drawRequiredKinds(
  random: FuzzRandom,
  { joiner, base }: Topology,
  isEarly: boolean,
): readonly string[] {
  // Network faults do not affect a single-member cluster.
  if (base.machines.length === 1) return ['power-loss', 'slow-disk']
  if (isEarly) return ['isolated']
  // A membership change combined with a lost member exposes errors in counting the quorum.
  if (joiner !== undefined && random.happens('guest and loss', 60)) return ['disk-loss']
  return random.happens('many elections', 25) ? ['crash-after-vote'] : []
}

/** Regenerates a fuzz scenario for another seed. Other scenarios are returned unchanged. */
export function withSeed(scenario: Scenario, seed: string | undefined): Scenario {
  if (scenario.fuzz === undefined || seed === undefined || seed === scenario.seed) return scenario
  return generateFuzzScenario(scenario.fuzz, seed)
}

interface RecoveryTimes extends Pick<FaultSchedule, 'lost'> {
  readonly healedAt: Micros
  readonly endsAt: Micros
  readonly etcdVersion: EtcdVersion
}

/** Builds the expectations that must hold once all faults are healed. */
function createExpectations(
  names: readonly string[],
  { healedAt, endsAt, etcdVersion, lost }: RecoveryTimes,
): readonly Expectation[] {
  const end = endsAt - ms(1)
  const writesSucceed = names.map((name): Expectation => {
    const id = `last-${name}`
    const assertion: Assertion = {
      kind: 'response',
      id,
      status: 201,
      body: null,
      failure: null,
    }
    return expectAt(end, [assertion], `response: ${id}, status: 201`)
  })
  const writesReplicated = names.map((on): Expectation => {
    const assertions = names.map((name): Assertion => {
      return { kind: 'store', on, key: `/last/${name}`, value: 'after' }
    })
    return expectAt(end, assertions, `store: the last writes, on: ${on}`)
  })
  const hasLeader = expectAt(healedAt, [{ kind: 'leader', machine: 'any' }], 'leader: any')
  const isLinearizable = expectAt(
    end,
    [{ kind: 'linearizable', expected: true }],
    'linearizable: true',
  )
  const panic = { kind: 'process.exited', program: 'etcd', code: 2 }
  // A member that lost its disk may legitimately panic: if no peer rejects it at start-up, it
  // receives a commit index beyond its log.
  const others = { machine: { matches: `^(?!(${lost.join('|')})$)` } }
  const pattern = lost.length === 0 ? panic : { ...panic, ...others }
  const noPanics = expectAt(end, [{ kind: 'event', pattern, count: 0 }], 'panics: none')
  return [
    hasLeader,
    ...writesSucceed,
    ...writesReplicated,
    ...(etcdVersion === '3.4' ? [isLinearizable, noPanics] : []),
  ]
}

const expectAt = (at: Micros, assertions: readonly Assertion[], text: string): Expectation => ({
  timing: { kind: 'at', at },
  assertions,
  text: `at: ${formatDuration(at)}, ${text}`,
  location: null,
})
