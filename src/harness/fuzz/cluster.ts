// The cluster of a fuzz run: its machines, timing, flags and internal limits.

import type { Random } from '../../base/random.ts'
import { type Micros, ms, seconds } from '../../base/time.ts'
import { capabilitiesOf, type EtcdVersion } from '../../base/version.ts'
import { computeMemberId, formatDecimalId } from '../../etcd/server/ids.ts'
import type { InternalLimits } from '../../etcd/shared/limits.ts'
import { initialClusterFlag, staticMemberFlags } from '../../etcd/shared/member-flags.ts'
import {
  DEFAULT_NETWORK,
  type MachineConfig,
  type NetworkConfig,
  type ScheduledStep,
} from '../../world/config.ts'
import { machineIdOf } from '../../world/machine-id.ts'
import type { EventPattern } from '../../world/pattern.ts'
import { scenario } from '../scenario/build.ts'
import { DEFAULT_DISCOVERY_URL } from '../scenario/resolve/discovery.ts'
import type { Scenario } from '../scenario/scenario.ts'
import type { ScenarioInput } from '../scenario/schema.ts'

/**
 * An event that must occur `count` times between `from` and `until`. By default, the period is the
 * whole run.
 */
export interface ExpectedEvent {
  readonly pattern: EventPattern
  /** The exact number of occurrences, or null for at least one. */
  readonly count: number | null
  readonly from?: Micros
  readonly until?: Micros
}

/** The randomly generated parts of a fuzz scenario. */
export interface FuzzPlan extends Pick<Scenario, 'machines' | 'network' | 'discovery' | 'limits'> {
  readonly steps: readonly ScheduledStep[]
  /** The time at which all faults have ended and the final audit starts. */
  readonly healedAt: Micros
  /** If false, the run ends at `healedAt`, and the cluster need not recover. Default: true. */
  readonly hasAudit?: boolean
  /** Events that this run must produce, in addition to the expectations of every fuzz run. */
  readonly expect?: readonly ExpectedEvent[]
}

/** A cluster, before faults and clients are added. */
export interface Cluster extends Omit<FuzzPlan, 'healedAt' | 'hasAudit' | 'expect'> {
  readonly etcdVersion: EtcdVersion
  /** Names of the initial members. */
  readonly members: readonly string[]
  /** Names of the bare machines that may join later. */
  readonly spares: readonly string[]
  /** The flags that all members share. */
  readonly flags: readonly string[]
  /** The election timeout. A follower campaigns after one to two times this duration. */
  readonly electionUs: Micros
  /** The time by which the members have usually elected a leader. */
  readonly formedAt: Micros
  /**
   * True if the machines are bare, so that `respawn` restarts etcd at once. Otherwise systemd
   * restarts it after 10 s.
   */
  readonly isBare: boolean
  /**
   * Whether the members' Raft logs are so short that a follower needs a snapshot after missing a
   * few writes.
   */
  readonly hasShortLogs: boolean
}

/**
 * Returns a time by which every member serves clients, even after several split votes. A member that
 * receives its own publish request in a snapshot serves only after it has repeated that request,
 * which times out after 5 s plus two election timeouts.
 */
export const settledAt = ({ formedAt, electionUs }: Cluster): Micros =>
  formedAt + Math.max(20 * electionUs, seconds(5) + 3 * electionUs)

export const nameMachines = (count: number): readonly string[] =>
  Array.from({ length: count }, (_, index) => `m${index + 1}`)

/** Machine `mN` has the address 10.10.10.N. */
export const ipOf = (name: string): string => `10.10.10.${name.slice(1)}`

export const peerUrlOf = (name: string): string => `http://${ipOf(name)}:2380`

/** Returns the decimal ID of an initial member of a static cluster. */
export const initialIdOf = (name: string): string =>
  formatDecimalId(computeMemberId([peerUrlOf(name)], 'etcd-cluster'))

export const clientUrlOf = (name: string, version: EtcdVersion): string =>
  `http://${ipOf(name)}:${capabilitiesOf(version).clientPort}`

/** Creates a bare machine, which is on from the start. */
const createMachine = (name: string): MachineConfig => ({
  name,
  machineId: machineIdOf(name),
  privateIpv4: ipOf(name),
  publicIpv4: null,
  bootAt: null,
  bare: true,
  userData: null,
  userDataFile: null,
})

const initialClusterOf = (names: readonly string[]): string =>
  initialClusterFlag(names.map((name) => ({ name, peerUrl: peerUrlOf(name) })))

/** Returns the name and address flags of a member of etcd 3.x. */
export function memberFlags(
  name: string,
  version: EtcdVersion,
  peerUrl = peerUrlOf(name),
): readonly string[] {
  return staticMemberFlags({ name, peerUrl, clientUrl: clientUrlOf(name, version) })
}

/** Resolves the keys that declare the hosts of a scenario. */
export function resolveHosts(
  version: EtcdVersion,
  hosts: Pick<ScenarioInput, 'cluster' | 'discovery'>,
): Pick<FuzzPlan, 'machines' | 'network' | 'discovery'> {
  const { machines, network, discovery } = scenario({
    ...hosts,
    'etcd-version': version,
    duration: '1h',
  })
  return { machines, network, discovery }
}

/** Returns the cloud-config of a machine that runs etcd 0.4. */
export const createUserData = (snapshotCount = 10_000): string => `#cloud-config

coreos:
  etcd:
    discovery: ${DEFAULT_DISCOVERY_URL}
    addr: $private_ipv4:4001
    peer-addr: $private_ipv4:7001
    snapshot-count: ${snapshotCount}
  units:
    - name: etcd.service
      command: start
`

/**
 * Creates a cluster of CoreOS machines that boot one after another. etcd 0.4 does not persist its
 * vote, so it is only safe if restarts are slow, as they are under systemd.
 */
export function drawCoreOsCluster(random: Random, size: number): Cluster {
  const takesSnapshots = random.chance(50)
  const userData = createUserData(takesSnapshots ? random.scaled(4, 64) : undefined)
  const members = nameMachines(size)
  return {
    etcdVersion: '0.4',
    members,
    spares: [],
    flags: [],
    ...resolveHosts('0.4', {
      cluster: {
        size,
        'user-data': userData,
        'boot-at': members.map((_, index) => `${2 * index}s`),
      },
    }),
    ...(takesSnapshots ? { limits: { catchUpEntries: random.scaled(4, 64) } } : {}),
    steps: [],
    electionUs: ms(200),
    formedAt: seconds(2 * size + 4),
    isBare: false,
    hasShortLogs: false,
  }
}

export interface StaticClusterOptions {
  readonly etcdVersion: EtcdVersion
  readonly size: number
  readonly spares: number
  /** Flags that the workload needs. */
  readonly flags: readonly string[]
}

/** The settings in which clusters of etcd 3.x differ, apart from their size. */
export interface Tuning extends Pick<Cluster, 'network' | 'electionUs' | 'hasShortLogs' | 'flags'> {
  readonly limits: InternalLimits
}

export const DEFAULT_TUNING: Tuning = {
  network: DEFAULT_NETWORK,
  electionUs: seconds(1),
  hasShortLogs: false,
  flags: [],
  limits: {},
}

export interface TuningOdds {
  readonly shortLogsPercent?: number
  /** The relative frequencies of election timeouts of 100 ms, 300 ms and 1 s. */
  readonly timeoutWeights?: readonly [number, number, number]
}

export function drawTuning(random: Random, size: number, odds: TuningOdds = {}): Tuning {
  const { shortLogsPercent = 25, timeoutWeights = [7, 2, 1] } = odds
  // Short timeouts make elections frequent enough to overlap with leases, watches and requests in
  // flight.
  const [heartbeatMs, electionMs] = random.weighted([
    [timeoutWeights[0], [20, 100]],
    [timeoutWeights[1], [30, 300]],
    [timeoutWeights[2], [100, 1000]],
  ] as const)
  const hasShortLogs = size > 1 && random.chance(shortLogsPercent)
  const takesSnapshots = hasShortLogs || random.chance(60)
  const flags = [
    ...(electionMs === 1000
      ? []
      : [`--heartbeat-interval=${heartbeatMs}`, `--election-timeout=${electionMs}`]),
    `--pre-vote=${random.chance(50)}`,
    ...(takesSnapshots ? [`--snapshot-count=${random.scaled(2, hasShortLogs ? 4 : 24)}`] : []),
  ]
  const electionUs = ms(electionMs)
  const network = drawNetwork(random, electionUs)
  const limits = {
    ...drawLimits(random, takesSnapshots),
    ...(hasShortLogs ? { catchUpEntries: 1 } : {}),
  }
  return { network, electionUs, hasShortLogs, flags, limits }
}

/** Creates a statically configured cluster of etcd 3.x on bare machines. */
export function createStaticCluster(options: StaticClusterOptions, tuning: Tuning): Cluster {
  const { etcdVersion, size } = options
  const { network, electionUs } = tuning
  const names = nameMachines(size + options.spares)
  const members = names.slice(0, size)
  const flags = [...tuning.flags, ...options.flags]
  // Stagger the starts. A new member first asks its peers for their member lists. If two members
  // ask each other, both wait for a timeout of 1 s, and a short run would end before the cluster
  // has formed.
  const startGapUs = ms(20) + 2 * size * network.latency.to
  const steps = members.map((machine, index): ScheduledStep => {
    const args = [...memberFlags(machine, etcdVersion), initialClusterOf(members), ...flags]
    return {
      at: index * startGapUs,
      action: { kind: 'start', machine, program: 'etcd', env: {}, args },
    }
  })
  return {
    ...tuning,
    etcdVersion,
    members,
    spares: names.slice(size),
    flags,
    machines: names.map(createMachine),
    discovery: null,
    steps,
    formedAt: ms(100) + size * startGapUs + 15 * network.fsyncLatency.to + 3 * electionUs,
    isBare: true,
  }
}

/**
 * Creates three members on a fast network, so that one election timeout is ample for any request.
 * A follower that misses a few entries needs a snapshot.
 */
export function drawQuickCluster(random: Random, etcdVersion: EtcdVersion, spares = 0): Cluster {
  // `--strict-reconfig-check` would reject membership changes until all members have been connected
  // for five seconds.
  const flags = ['--strict-reconfig-check=false', `--snapshot-count=${random.between(1, 3)}`]
  const options = { etcdVersion, size: 3, spares, flags }
  const tuning = drawTuning(random, options.size)
  const limits = { ...tuning.limits, catchUpEntries: random.between(1, 3) }
  return createStaticCluster(options, { ...tuning, network: DEFAULT_NETWORK, limits })
}

/**
 * Draws the network and fsync latencies. Slow links and disks widen the windows in which a message
 * or a write is in flight.
 */
function drawNetwork(random: Random, electionUs: Micros): NetworkConfig {
  const slow = () => ({ from: ms(1), to: random.duration(ms(2), electionUs / 8) })
  return {
    ...DEFAULT_NETWORK,
    ...(random.chance(30) ? { latency: slow() } : {}),
    ...(random.chance(30) ? { fsyncLatency: slow() } : {}),
  }
}

/**
 * Draws small values for etcd's internal limits, so that a short run reaches them.
 *
 * Source: FoundationDB's simulation, which randomizes its "knobs" for each run.
 */
function drawLimits(random: Random, takesSnapshots: boolean): InternalLimits {
  return {
    ...(takesSnapshots && random.chance(90) ? { catchUpEntries: random.scaled(1, 8) } : {}),
    ...(random.chance(60) ? { messageBytes: random.pick([1, 1, 1, 400]) } : {}),
    ...(random.chance(50) ? { inflightMessages: random.scaled(1, 8) } : {}),
    ...(random.chance(50) ? { watchBatchRevisions: random.scaled(2, 32) } : {}),
    ...(random.chance(25) ? { watchersPerSync: random.between(2, 4) } : {}),
    ...(random.chance(25) ? { revokesPerScan: random.between(2, 4) } : {}),
    watchFragmentBytes: random.scaled(50, 800),
    leaseCheckpointSeconds: 1,
  }
}

export function toPlan(
  { machines, network, discovery, limits, steps }: Cluster,
  more: readonly ScheduledStep[],
  healedAt: Micros,
): FuzzPlan {
  return {
    machines,
    network,
    discovery,
    ...(limits === undefined ? {} : { limits }),
    steps: [...steps, ...more],
    healedAt,
  }
}
