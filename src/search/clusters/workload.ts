import type { Random } from '../../base/random.ts'
import { formatDuration } from '../../base/text/duration.ts'
import { type Micros, ms, seconds } from '../../base/time.ts'
import { capabilitiesOf, type EtcdVersion } from '../../base/version.ts'
import { flagsOf } from '../../etcd/server/options/flag-table.ts'
import { profileOf } from '../../etcd/server/profile.ts'
import type { WorkloadConfig, WorkloadFeature } from '../../etcd/workload/config.ts'
import type { Step } from '../../harness/scenario/schema.ts'
import type { Cluster } from './cluster.ts'

export type Mix = WorkloadConfig['mix']

/**
 * For each group of operations, such as `txn`: the percentage of runs that use the group, and the
 * upper limit of its random weight. The weight sets how often clients choose the group in a run.
 */
type FeatureOdds = readonly (readonly [
  feature: WorkloadFeature,
  percent: number,
  maxWeight: number,
])[]

const V3_ODDS: FeatureOdds = [
  ['kv', 100, 16],
  ['txn', 60, 16],
  ['history', 55, 8],
  ['watch', 60, 8],
  ['lease', 50, 16],
  ['lock', 25, 8],
  ['election', 20, 8],
  ['maintenance', 25, 2],
  ['alarm', 16, 2],
  ['transfer', 25, 2],
  ['auth', 33, 8],
  ['membership', 30, 5],
]

const V2_ODDS: FeatureOdds = [
  ['v2', 100, 16],
  ['v2-ttl', 60, 8],
  ['v2-watch', 60, 4],
]

/** Draws the groups of operations of a run. Each run leaves some out, as in swarm testing. */
export function drawMix(
  random: Random,
  etcdVersion: EtcdVersion,
  hasV2Api = capabilitiesOf(etcdVersion).hasV2Api,
): Mix {
  const { hasV3Api } = capabilitiesOf(etcdVersion)
  const odds = random.weighted([
    [hasV3Api ? 17 : 0, V3_ODDS],
    [hasV2Api ? 2 : 0, V2_ODDS],
    [hasV2Api && hasV3Api ? 1 : 0, [...V3_ODDS, ...V2_ODDS]],
  ])
  const drawn = odds.filter(([, percent]) => random.chance(percent))
  const mix: Mix = Object.fromEntries(
    drawn.map(([feature, , max]) => [feature, random.between(Math.ceil(max / 4), max)]),
  )
  // Before etcd 3.6, an alarm turns off a member's permission checks until it restarts, so real
  // members diverge. Do not combine alarms with auth on those versions.
  const { alarm, ...withoutAlarm } = mix
  return mix.auth && !profileOf({ etcdVersion }).keepsChecksUnderAlarm ? withoutAlarm : mix
}

/** Draws a mix that has `feature`, which the version must support. */
export function drawMixWith(random: Random, version: EtcdVersion, feature: WorkloadFeature): Mix {
  const mix = drawMix(random, version)
  return feature in mix ? mix : drawMixWith(random, version, feature)
}

/**
 * Returns the etcd 3.x flags that the operations of a mix need, or that make them exercise more of
 * the server.
 */
export function drawFlagsFor(random: Random, mix: Mix, version: EtcdVersion): readonly string[] {
  // A flag loses its `experimental-` prefix in the release that makes it stable.
  const flag = (name: string, value: string) =>
    `--${flagsOf(version).has(name) ? '' : 'experimental-'}${name}=${value}`
  return [
    ...(mix.v2 ? ['--enable-v2=true'] : []),
    ...(mix.watch ? [flag('watch-progress-notify-interval', '200ms')] : []),
    // `--strict-reconfig-check` would reject membership changes until all members have been
    // connected for five seconds.
    ...(mix.membership && random.chance(90) ? ['--strict-reconfig-check=false'] : []),
    ...(mix.history && random.chance(20) ? [flag('corrupt-check-time', '1s')] : []),
    // An empty database is 20 KiB, so these quotas are reached after about 60 and 90 writes.
    ...(mix.alarm && random.chance(40)
      ? [`--quota-backend-bytes=${random.pick([28, 32]) * 1024}`]
      : []),
    ...(mix.lease && random.chance(30) ? enableCheckpoints(version) : []),
  ]
}

const enableCheckpoints = (version: EtcdVersion): readonly string[] =>
  flagsOf(version).has('feature-gates')
    ? ['--feature-gates=LeaseCheckpoint=true,LeaseCheckpointPersist=true']
    : ['--experimental-enable-lease-checkpoint', '--experimental-enable-lease-checkpoint-persist']

/** Whether a mix has keys or leases that need a few seconds to expire. */
export const hasExpiry = (mix: Mix): boolean =>
  Boolean(mix.lease || mix.lock || mix.election || mix['v2-ttl'])

/** Draws the clients of a run, which send a few hundred requests in all. */
export function drawWorkload(
  random: Random,
  cluster: Cluster,
  mix: Mix,
  lengthUs: Micros,
): NonNullable<Step['workload']> {
  const requests = random.scaled(60, 360)
  const { electionUs, members, spares } = cluster
  const clients = random.between(3, 7)
  const joiners = spares.map((machine) => ({
    machine,
    ...(random.chance(60) && { learner: true }),
  }))
  return {
    for: formatDuration(lengthUs),
    clients,
    mix,
    keys: random.between(2, 5),
    pause: formatDuration(ms(Math.ceil((lengthUs * clients) / requests / 1000))),
    timeout: formatDuration(random.duration(electionUs / 2, Math.min(seconds(8), 12 * electionUs))),
    ...(mix.membership && {
      joiners,
      'min-members': random.between(1, Math.min(2, members.length)),
    }),
  }
}
