// Generates an ordinary scenario from a seed, as a user would write it: a `cluster` (cluster.ts) that
// bootstraps (bootstrap.ts), serves a `workload` (workload.ts), is upgraded, is maintained by an operator
// (operations.ts), recovers from a crash (crash-recovery.ts), or goes through a whole life (lifecycle/).
// The scenario must pass as it is. The search then adds the faults.

import { throwIssue } from '../../base/errors.ts'
import { Random } from '../../base/random.ts'
import { formatDuration } from '../../base/text/duration.ts'
import { type Micros, ms, seconds } from '../../base/time.ts'
import {
  capabilitiesOf,
  type EtcdVersion,
  hasV3Api,
  previousVersionOf,
} from '../../base/version.ts'
import { ROOT_CREDENTIALS } from '../../etcd/workload/admin.ts'
import { FUZZ_KINDS, type FuzzKind, type FuzzOptions } from '../../harness/scenario/fuzz-options.ts'
import type { ScenarioInput } from '../../harness/scenario/schema.ts'
import { type Edit, set } from '../document.ts'
import { toMicros } from '../faults/space.ts'
import { generateBootstrap } from './bootstrap.ts'
import { drawCluster } from './cluster.ts'
import { generateCrashRecovery } from './crash-recovery.ts'
import { EvenChoices } from './even-choices.ts'
import { generateLifecycle } from './lifecycle/lifecycle.ts'
import { generateOperations } from './operations.ts'
import {
  drawFlagsFor,
  drawMix,
  drawMixWith,
  drawWorkload,
  hasExpiry,
  type Mix,
} from './workload.ts'

export interface Generated {
  readonly input: ScenarioInput
  /** The time from which faults are most useful. */
  readonly faultsFrom: Micros
  /** For a scenario with a model: the members at its end. */
  readonly members?: readonly string[]
  /** For such a scenario: the numbers of its turns, and a function that writes it with only some. */
  readonly life?: {
    readonly turns: readonly number[]
    readonly rewrite: (kept: readonly number[]) => {
      readonly input: ScenarioInput
      readonly turnsEndAt: Micros
    }
  }
  /** See `CaseOptions.underFaults`. */
  readonly underFaults?: readonly Edit[]
}

/** The default weight of each kind of scenario. */
const listShares = (version: EtcdVersion): readonly (readonly [number, FuzzKind])[] => [
  [16, 'lifecycle'],
  [24, 'bootstrap'],
  [20, 'traffic'],
  [6, hasV3Api(version) ? 'crash-recovery' : 'traffic'],
  [5, 'membership'],
  [27, 'operations'],
  [2, 'upgrade'],
]

/** A baseline of traffic rarely finds what the run with faults does not, so it sends fewer requests. */
const BASELINE_PAUSE_FACTOR = 5

/** The time that the last workload of a scenario gets for its audit. */
const AUDIT_US = seconds(60)

/** @throws {SimError} FUZZ_KIND_UNAVAILABLE. */
export function generateScenario(options: FuzzOptions, seed: string): Generated {
  const { etcdVersion: version } = options
  const random = new Random(`fuzz ${seed}`)
  const choices = new EvenChoices(seed)
  const kind = drawKind(choices, options)
  if (kind === 'bootstrap') return generateBootstrap(random, choices, version)
  if (kind === 'lifecycle') return generateLifecycle(random, choices, version)
  if (kind === 'operations') return generateOperations(random, choices, version)
  if (kind === 'crash-recovery') return generateCrashRecovery(random, choices, version)
  if (kind === 'upgrade') return generateUpgrade(random, version)
  const mix = kind === 'traffic' ? drawMix(random, version) : drawMixWith(random, version, kind)
  return generateTraffic(random, version, mix)
}

function drawKind(choices: EvenChoices, { etcdVersion, kinds = [] }: FuzzOptions): FuzzKind {
  const available = FUZZ_KINDS.filter((kind) => {
    if (kind === 'upgrade') return previousVersionOf(etcdVersion) !== undefined
    if (kind.startsWith('v2')) return capabilitiesOf(etcdVersion).hasV2Api
    return hasV3Api(etcdVersion) || ['lifecycle', 'bootstrap', 'traffic'].includes(kind)
  })
  const missing = kinds.find((kind) => !available.includes(kind))
  if (missing !== undefined) {
    throwIssue({
      code: 'FUZZ_KIND_UNAVAILABLE',
      message: `There are no fuzz runs of the kind "${missing}" for etcd ${etcdVersion}.`,
      hint: `Choose another version, or one of these kinds: ${available.join(', ')}.`,
    })
  }
  if (kinds.length > 0) return choices.pick(available.filter((kind) => kinds.includes(kind)))
  return choices.weighted(listShares(etcdVersion).filter(([, kind]) => available.includes(kind)))
}

function generateTraffic(random: Random, version: EtcdVersion, mix: Mix) {
  const cluster = drawCluster(random, version, {
    // With membership changes, two members are common, because a removal then leaves one voter.
    size: random.pick(
      mix.membership ? [1, 2, 2, 3, 3, 3, 4] : [1, 1, 3, 3, 3, 3, 3, 3, 3, 3, 4, 5],
    ),
    spares: mix.membership ? random.between(1, 2) : 0,
    flags: hasV3Api(version) ? drawFlagsFor(random, mix, version) : [],
    // Auth, alarms and membership change rarely, so only frequent snapshots include such a change.
    shortLogsPercent: mix.auth || mix.alarm || mix.membership ? 40 : 25,
  })
  const { hosts, electionUs, formedAt } = cluster
  // A lease has to be granted, expire on one leader and be renewed by the next.
  const expiryUs = hasExpiry(mix) ? seconds(random.between(2, 8)) : 0
  const lengthUs = Math.max(expiryUs, random.between(10, 30) * electionUs)
  const workload = drawWorkload(random, cluster, mix, lengthUs)
  const pause = formatDuration(toMicros(workload.pause) * BASELINE_PAUSE_FACTOR)
  const underFaults = [set(['steps', 0, 'workload', 'pause'], workload.pause)]
  const duration = formatDuration(formedAt + lengthUs + AUDIT_US)
  const input = {
    ...hosts,
    // A fault that replaces a member has to log in.
    ...(mix.auth && { credentials: ROOT_CREDENTIALS }),
    // A joiner exits if the member list changes while it starts.
    ...(mix.membership && { 'allow-etcd-failure': true }),
    // A short workload can end before split votes do, so only its audit has to succeed.
    steps: [
      { at: formatDuration(formedAt), workload: { ...workload, pause }, 'allow-failure': true },
    ],
    expect: [{ at: duration, event: { kind: 'workload.finished' } }],
    duration,
    'end-with-workload': true,
  }
  return { input, faultsFrom: formedAt, underFaults, cluster, lengthUs }
}

/** A cluster of the previous version is upgraded under load. Some upgrades stay unfinished. */
function generateUpgrade(random: Random, to: EtcdVersion): Generated {
  const previous = previousVersionOf(to) ?? to
  // Leave out the features that do not work across versions in real etcd: members can diverge over
  // auth and alarms, 3.6 refuses v2 data, and an old member cannot join once the cluster version
  // has been raised.
  const { auth, alarm, membership, ...mix } = drawMix(random, previous, false)
  const { input, faultsFrom, underFaults, cluster, lengthUs } = generateTraffic(
    random,
    previous,
    mix,
  )
  const names = random.shuffle(cluster.members)
  const upgraded = random.chance(70) ? names : names.slice(0, random.between(1, names.length))
  const intervalUs = ms(Math.floor(lengthUs / 1000 / (upgraded.length + 1)))
  const upgrades = upgraded.map((machine, index) => ({
    at: formatDuration(faultsFrom + (index + 1) * intervalUs),
    upgrade: { machine, to },
  }))
  return { input: { ...input, steps: [...input.steps, ...upgrades] }, faultsFrom, underFaults }
}
