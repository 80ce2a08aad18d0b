// Generates a random scenario from a seed, in the style of TigerBeetle's VOPR and etcd's robustness
// tests. Most runs start a cluster (cluster.ts) and let clients use it (workload.ts) while faults
// are injected (schedule.ts, faults.ts, sequences.ts). Other runs only bootstrap a cluster
// (bootstrap.ts), or have one fault (single-fault.ts) or none (no-faults.ts), which allows stricter
// expectations. Once all faults have ended, the cluster must pass an audit, and the run ends as
// soon as the audit passes. Only `branches` runs (branches.ts) have no audit. kinds.ts decides how
// often each kind of run occurs.
//
// The result is an ordinary `Scenario`, so it can be replayed, saved and shrunk.

import { throwIssue } from '../../base/errors.ts'
import { Random } from '../../base/random.ts'
import { formatDuration } from '../../base/text/duration.ts'
import { type Micros, ms, seconds } from '../../base/time.ts'
import { hasV3Api } from '../../base/version.ts'
import { maxStallAfter } from '../../sim/network/link.ts'
import type { ScheduledStep } from '../../world/config.ts'
import { Simulation } from '../run/simulation.ts'
import type { SimulationOptions } from '../run/simulation-options.ts'
import type { FuzzOptions } from '../scenario/fuzz-options.ts'
import type { Assertion, Expectation, Scenario } from '../scenario/scenario.ts'
import { generateBootstrapPlan } from './bootstrap.ts'
import { MAX_BRANCH_ELECTIONS, searchBranches, TRUNK_ELECTIONS } from './branches.ts'
import {
  type Cluster,
  createStaticCluster,
  drawCoreOsCluster,
  drawTuning,
  type ExpectedEvent,
  type FuzzPlan,
  type TuningOdds,
  toPlan,
} from './cluster.ts'
import { endOf } from './faults.ts'
import { drawKind, previousVersionOf } from './kinds.ts'
import { formatFuzzName } from './names.ts'
import { generateFaultFreePlan } from './no-faults.ts'
import { generateFaultSchedule } from './schedule.ts'
import { generateSingleFaultPlan } from './single-fault.ts'
import {
  drawFlagsFor,
  drawMix,
  drawMixWith,
  drawWorkload,
  hasExpiry,
  type Mix,
} from './workload.ts'

/**
 * Time for the cluster to pass the audit once its peer streams flow again. It allows for a restart
 * by systemd, the backoff of discovery, and several split votes.
 */
const RECOVERY_US = seconds(45)
const RECOVERY: ExpectedEvent = { pattern: { kind: 'workload.finished' }, count: null }

/**
 * Every seed divisible by this is a canary: its network never heals, so it must fail. A canary that
 * passes shows that failures are not being detected.
 */
const CANARY_INTERVAL = 1000

/** 10 August 2014, the default start date of scenarios. */
const START_US = 1_407_628_800_000_000
const TITLE = 'Fuzz run'

/**
 * Generates the scenario of one fuzz run.
 *
 * @param seed Determines the cluster, its flags, the faults and the workload, and seeds the run.
 * @param extensions The bugs and invariants with which the scenario will run. A `branches` run is
 *   the result of a search, which simulates the cluster with them.
 * @throws {SimError} FUZZ_KIND_UNAVAILABLE, EXTENSION_FAILED.
 */
export function generateFuzzScenario(
  options: FuzzOptions,
  seed: string,
  extensions: Omit<SimulationOptions, 'seed'> = {},
): Scenario {
  const random = new Random(`fuzz ${seed}`)
  if (/^\d+$/.test(seed) && Number(seed) % CANARY_INTERVAL === 0) {
    const canary = toScenario(generateCanary(random, options), options, seed)
    return { ...canary, expectedFailure: ['event'] }
  }
  const start = (plan: FuzzPlan) => Simulation.start(toScenario(plan, options, seed), extensions)
  return toScenario(generatePlan(random, options, start), options, seed)
}

function toScenario(plan: FuzzPlan, options: FuzzOptions, seed: string): Scenario {
  const { etcdVersion } = options
  const { steps, healedAt, expect = [], hasAudit = true, ...world } = plan
  const endsAt = hasAudit ? healedAt + maxStallAfter(healedAt) + RECOVERY_US : healedAt
  return {
    ...world,
    name: formatFuzzName(options).replaceAll(':', '-'),
    file: formatFuzzName(options),
    title: TITLE,
    source: null,
    etcdVersion,
    seed,
    fixedSeed: false,
    expectedFailure: null,
    // A fault can stop a correct etcd. The expectations rule out a panic, and require recovery.
    allowsEtcdFailure: true,
    startUs: START_US,
    token: world.discovery?.tokens[0] ?? null,
    steps: [...steps]
      .sort((a, b) => a.at - b.at)
      .map(({ at, action }) => ({ at, actions: [action], isGenerated: true })),
    bugs: [],
    expect: createExpectations(endsAt, hasAudit ? [...expect, RECOVERY] : expect),
    narration: { title: TITLE, source: '', description: '', takeaway: '', steps: [] },
    endsAt,
    endsWithWorkload: hasAudit,
    fuzz: options,
  }
}

function generatePlan(
  random: Random,
  options: FuzzOptions,
  start: (plan: FuzzPlan) => Simulation,
): FuzzPlan {
  const { etcdVersion } = options
  const kind = drawKind(random, options)
  switch (kind) {
    case 'bootstrap':
      return generateBootstrapPlan(random, etcdVersion)
    case 'single-fault':
      return generateSingleFaultPlan(random, etcdVersion)
    case 'no-faults':
      return generateFaultFreePlan(random, etcdVersion)
    case 'branches':
      return generateBranch(random, options, start)
    case 'upgrade':
      return generateUpgrade(random, options)
    case 'traffic':
      return generateTraffic(random, options, drawMix(random, etcdVersion))
    default:
      return generateTraffic(random, options, drawMixWith(random, etcdVersion, kind))
  }
}

function drawCluster(
  random: Random,
  { etcdVersion }: FuzzOptions,
  mix: Mix,
  { size = drawSize(random, mix), ...odds }: TuningOdds & { readonly size?: number } = {},
): Cluster {
  if (!hasV3Api(etcdVersion)) return drawCoreOsCluster(random, size)
  const spares = mix.membership ? random.between(1, 3) : 0
  const flags = drawFlagsFor(random, mix, etcdVersion)
  // Auth, alarms and membership change rarely, so a snapshot is likely to include such a change
  // only if snapshots are frequent.
  const shortLogsPercent = mix.auth || mix.alarm || mix.membership ? 40 : 25
  const tuning = drawTuning(random, size, { shortLogsPercent, ...odds })
  return createStaticCluster({ etcdVersion, size, spares, flags }, tuning)
}

/** With membership changes, two members are common, because a removal then leaves one voter. */
const drawSize = (random: Random, mix: Mix): number =>
  random.weighted(
    mix.membership
      ? [
          [2, 1],
          [4, 2],
          [7, 3],
          [1, 4],
        ]
      : [
          [2, 1],
          [14, 3],
          [1, 4],
          [3, 5],
        ],
  )

/** Generates a run without faults (the trunk), and adds the branch that `searchBranches` picks. */
function generateBranch(
  random: Random,
  options: FuzzOptions,
  start: (plan: FuzzPlan) => Simulation,
): FuzzPlan {
  const mix = drawMix(random, options.etcdVersion, false)
  // Prefer the longest election timeout. With a short one, an election always ends before etcd's
  // fixed timers fire, such as the retry of a ReadIndex after 500 ms.
  const cluster = drawCluster(random, options, mix, { timeoutWeights: [1, 1, 3] })
  const { electionUs, formedAt } = cluster
  const lengthUs = (TRUNK_ELECTIONS + MAX_BRANCH_ELECTIONS) * electionUs
  const pauseUs = random.duration(electionUs / 2, 2 * electionUs)
  const workload = {
    at: formedAt,
    action: { ...drawWorkload(random, cluster, mix, lengthUs), pauseUs },
  }
  const trunk = start(toPlan(cluster, [workload], formedAt + lengthUs))
  const { steps, endsAt, violations = [] } = searchBranches(random, cluster, trunk)
  const plan = { ...toPlan(cluster, [workload, ...steps], endsAt), hasAudit: false }
  for (const { name } of trunk.options.invariants ?? []) {
    if (!violations.some(({ invariant }) => invariant === name)) continue
    const replay = start(plan)
    replay.runUntil(endsAt)
    if (replay.violations().some(({ invariant }) => invariant === name)) continue
    throwIssue({
      code: 'EXTENSION_FAILED',
      message: `The invariant "${name}" is violated in a fork of the run, but not in a replay of that fork.`,
      hint: 'Keep all of its state in the result of "create", and return an independent copy from "clone".',
    })
  }
  return plan
}

/**
 * Generates a run in which clients use a cluster that has already formed, while faults are
 * injected.
 */
function generateTraffic(random: Random, options: FuzzOptions, mix: Mix): FuzzPlan {
  const cluster = drawCluster(random, options, mix)
  const { electionUs, formedAt, members, isBare } = cluster
  const from = formedAt + electionUs
  const minLengthUs = hasExpiry(mix) ? seconds(2) : 0
  const until = from + Math.max(minLengthUs, random.between(10, 40) * electionUs)
  const { allowQuorumLoss } = options
  const faults = generateFaultSchedule(random, {
    cluster,
    from,
    until,
    allowQuorumLoss,
    mix,
  })
  const healedAt = Math.max(until, endOf(faults)) + ms(1)
  // Restart every stopped member at the end, because overlapping faults can leave a member stopped.
  const respawns = (isBare ? members : []).map(
    (machine): ScheduledStep => ({ at: healedAt, action: { kind: 'respawn', machine } }),
  )
  // Sometimes one member is lost permanently, and the others must recover without it.
  const isLossy = members.length >= 3 && !mix.membership && random.chance(15)
  const loss = isLossy
    ? [
        {
          at: healedAt,
          action: { kind: 'crash', machine: random.pick(members), disk: 'kept' },
        } as const,
      ]
    : []
  const workload = { at: formedAt, action: drawWorkload(random, cluster, mix, healedAt - formedAt) }
  return toPlan(cluster, [workload, ...faults, ...respawns, ...loss], healedAt)
}

/**
 * Generates a run with clients and faults, in which a cluster of the previous version is upgraded
 * one member at a time. Some runs end with the upgrade unfinished.
 */
function generateUpgrade(random: Random, options: FuzzOptions): FuzzPlan {
  const previous = previousVersionOf(options.etcdVersion) ?? options.etcdVersion
  // Leave out the features that do not work across versions in real etcd: members can diverge over
  // auth and alarms, 3.6 refuses v2 data, and an old member cannot join once the cluster version
  // has been raised.
  const { auth, alarm, membership, ...mix } = drawMix(random, previous, false)
  const plan = generateTraffic(random, { ...options, etcdVersion: previous }, mix)
  const names = random.shuffle(plan.machines.map(({ name }) => name))
  const upgraded = random.chance(70) ? names : names.slice(0, random.between(1, names.length))
  const formedAt = plan.steps.find(({ action }) => action.kind === 'workload')?.at ?? 0
  const intervalUs = Math.floor((plan.healedAt - formedAt) / (upgraded.length + 1))
  const upgrades = upgraded.map(
    (machine, index): ScheduledStep => ({
      at: formedAt + (index + 1) * intervalUs,
      action: { kind: 'upgrade', machine, etcdVersion: options.etcdVersion },
    }),
  )
  const machines = plan.machines.map((machine) => ({ ...machine, etcdVersion: previous }))
  // No member is lost for good, because before 3.6 a leader's shutdown waits minutes for a dead peer.
  const steps = plan.steps.filter(({ action }) => action.kind !== 'crash' || 'durationUs' in action)
  return { ...plan, machines, steps: [...steps, ...upgrades] }
}

function generateCanary(random: Random, options: FuzzOptions): FuzzPlan {
  const cluster = drawCluster(random, options, {}, { size: 3 })
  const { formedAt: at, members } = cluster
  const workload = drawWorkload(
    random,
    cluster,
    hasV3Api(options.etcdVersion) ? { kv: 1 } : { v2: 1 },
    seconds(1),
  )
  const partition = { kind: 'partition', groups: members.map((name) => [name]) } as const
  return toPlan(
    cluster,
    [
      { at, action: workload },
      { at, action: partition },
    ],
    at,
  )
}

function createExpectations(
  endsAt: Micros,
  more: readonly ExpectedEvent[],
): readonly Expectation[] {
  const expect = (assertion: Assertion, text: string, from?: Micros, at = endsAt): Expectation => ({
    timing: { kind: 'at', at, ...(from === undefined ? {} : { from }) },
    assertions: [assertion],
    text: `${from === undefined ? '' : `from: ${formatDuration(from)}, `}at: ${formatDuration(at)}, ${text}`,
    location: null,
  })
  const expectEvent = ({ pattern, count, from, until }: ExpectedEvent): Expectation => {
    const fields = Object.entries(pattern).map(([name, value]) => `${name}: ${value}`)
    const text = `event: { ${fields.join(', ')} }${count === null ? '' : `, count: ${count}`}`
    return expect({ kind: 'event', pattern, count }, text, from, until)
  }
  const noPanic = { pattern: { kind: 'process.exited', program: 'etcd', code: 2 }, count: 0 }
  return [
    expect({ kind: 'linearizable', expected: true }, 'linearizable: true'),
    ...[noPanic, ...more].map(expectEvent),
  ]
}
