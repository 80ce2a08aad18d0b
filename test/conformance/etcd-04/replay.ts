import { parseRfc3339 } from '../../../src/base/date.ts'
import { ms, seconds } from '../../../src/base/time.ts'
import {
  type DiscoveryService2014,
  discoveryService2014,
} from '../../../src/etcd/discovery/service/2014/program.ts'
import type { Program } from '../../../src/sim/host/program.ts'
import { DEFAULT_NETWORK, type WorldConfig } from '../../../src/world/config.ts'
import { eraseProgramTypes } from '../../../src/world/processes/programs.ts'
import { SimulatedWorld } from '../../../src/world/world.ts'
import { createInstrumentedEtcd } from './instrumented-etcd.ts'
import { RecordedListings } from './listing-order.ts'
import { OutputCollector } from './output-collector.ts'
import { RecordedDraws } from './recorded-draws.ts'
import type { BootRandom, Recording } from './recording.ts'
import { TYPICAL_START_MS } from './rules.ts'
import { SavedDisks } from './saved-disks.ts'
import { recordingEndUs, toScheduledSteps } from './steps.ts'
import { discoveryPorts, startOperations, toDiscoveryConfig, toMachineConfigs } from './topology.ts'
import { RaftTraffic } from './traffic.ts'

/** The output of replaying a recording in the simulator. */
export interface ReplayResult {
  readonly run: OutputCollector
  readonly traffic: RaftTraffic
  readonly endMs: number
}

const MAX_EVENTS = 50_000_000

/** Replays a recording to its end in a new world. */
export function replayRecording(recording: Recording): ReplayResult {
  const context = {
    recording,
    prng: new RecordedDraws(recording),
    listings: new RecordedListings(recording),
    disks: new SavedDisks(recording),
    traffic: new RaftTraffic(),
  }
  const run = new OutputCollector((from, to, path) =>
    context.listings.recordRequest(from, to, path),
  )
  const programs = [
    eraseProgramTypes(createInstrumentedEtcd(context)),
    eraseProgramTypes(discoveryServiceOnPorts(discoveryPorts(recording))),
  ]
  const world = SimulatedWorld.create(toWorldConfig(recording), run, { programs })
  for (const machine of Object.keys(recording.topology.machines)) {
    world.stubRandom(`start-time etcd ${machine}`, startTimes(recording, machine))
  }
  const tokens = tokenDraws(recording)
  if (tokens.length > 0) world.stubRandom('token discovery', tokens)
  const end = recordingEndUs(recording)
  world.runUntil(end, { maxEvents: MAX_EVENTS })
  return { run, traffic: context.traffic, endMs: end / 1000 }
}

/** Returns a discovery service that also listens on the ports in the recorded discovery URLs. */
function discoveryServiceOnPorts(ports: readonly number[]): Program<DiscoveryService2014> {
  return {
    ...discoveryService2014,
    start(system, options) {
      for (const port of ports) system.listen(port)
      return discoveryService2014.start(system, options)
    },
  }
}

/** R1: returns the start-up delay of each boot of a machine, in microseconds. */
function startTimes(recording: Recording, machine: string): readonly number[] {
  return recording.expectedRandom.boots
    .filter((boot) => boot.machine === machine)
    .map((boot) => startTime(recording, boot))
}

/**
 * A process normally starts at its first journal line. With an empty disk it contacts the discovery
 * service immediately and the arrival order decides races, so its start is derived from the
 * recorded arrival instead. On a restart, the log replay time absorbs the difference.
 */
function startTime(recording: Recording, boot: BootRandom): number {
  const firstLineUs = ms(boot.processStart_ms ?? TYPICAL_START_MS)
  const arrivals = recording.expectedRandom.discoveryOrder ?? []
  const index = arrivals.findIndex(
    (arrival) => arrival.machine === boot.machine && arrival.boot === boot.boot,
  )
  const start = startOperations(recording).find(
    (operation) => operation.machine === boot.machine && operation.boot === boot.boot,
  )
  const arrival = arrivals[index]
  if (arrival === undefined || start === undefined || boot.knownPeers !== undefined)
    return firstLineUs
  const ties = arrivals.slice(0, index).filter(({ t_ms }) => t_ms === arrival.t_ms)
  const requested = ms(arrival.t_ms - start.t_ms) - DIAL_US + ties.length * TIE_US
  return requested - firstLineUs < DIAL_LIMIT_US ? Math.max(0, requested) : firstLineUs
}

/** Time from process start until its first request is on the wire. */
const DIAL_US = 300
/**
 * Separates arrivals with equal timestamps (resolution 0.1 ms), preserving their recorded order.
 */
const TIE_US = 20
/** A first request that arrived later than this after the first journal line was a retry. */
const DIAL_LIMIT_US = ms(50)

/**
 * Returns the draws that make the discovery service generate the recorded tokens: eight of 16 bits
 * per token.
 */
function tokenDraws(recording: Recording): readonly number[] {
  return recording.operations
    .flatMap((operation) => (operation.kind === 'new-token' ? [operation.token] : []))
    .flatMap((token) =>
      [...token.matchAll(/[0-9a-f]{4}/g)].map(([digits]) => Number.parseInt(digits, 16)),
    )
}

function toWorldConfig(recording: Recording): WorldConfig {
  return {
    etcdVersion: '0.4',
    seed: recording.scenario,
    startUs: parseRfc3339(recording.startedAt) ?? 0,
    network: {
      ...DEFAULT_NETWORK,
      // The recorded hosts shared one bridge. There is no jitter, so start times alone decide races
      // (R1).
      latency: { from: 150, to: 150 },
      loopback: { from: 40, to: 40 },
      serviceTime: { from: 150, to: 150 },
      startTime: { from: 0, to: seconds(10) },
    },
    discovery: toDiscoveryConfig(recording),
    machines: toMachineConfigs(recording),
    steps: toScheduledSteps(recording),
    bugs: [],
  }
}
