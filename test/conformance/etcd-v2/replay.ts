import { ms, seconds } from '../../../src/base/time.ts'
import { createEtcdServer } from '../../../src/etcd/server/program.ts'
import type { Server } from '../../../src/etcd/server/state.ts'
import { PHASE_STREAM } from '../../../src/etcd/server/timer-phase.ts'
import { CORRECT_HOOKS } from '../../../src/world/bug-hooks.ts'
import { DEFAULT_NETWORK, type ScheduledStep, type WorldConfig } from '../../../src/world/config.ts'
import { eraseProgramTypes } from '../../../src/world/processes/programs.ts'
import { SimulatedWorld } from '../../../src/world/world.ts'
import { pinPeerActiveSince } from './connected-since.ts'
import { DataDirectories } from './disks.ts'
import { createEndpointProgram } from './endpoint.ts'
import { createArrivalLookup } from './endpoint-arrivals.ts'
import { endpointRules } from './endpoint-rules.ts'
import { type Guess, NO_GUESS } from './guess.ts'
import { streamWriterStartTimes } from './heartbeats.ts'
import { createInstrumentedMember } from './instrumented-member.ts'
import { MessageArrivals } from './message-arrivals.ts'
import { OutputCollector } from './output-collector.ts'
import { findPersistedCommit } from './persisted-commit.ts'
import { type DrawnTimeout, RecordedDraws, startTimes } from './recorded-draws.ts'
import type { Recording } from './recording.ts'
import { WARM_UP_US, worldTime } from './rules.ts'
import {
  MEMBER_PROGRAM,
  primaryBoots,
  recordingEndMs,
  SECONDARY_PROGRAM,
  secondaryBoots,
  toScheduledSteps,
} from './steps.ts'
import { ENDPOINT_HOST, endpointAddress, registryNodes, toMachineConfigs } from './topology.ts'

/** The output of replaying a recording in the simulator. */
export interface ReplayResult {
  readonly run: OutputCollector
  readonly endMs: number
  /** The election timeouts that were drawn, keyed by `bootKey`. */
  readonly drawn: ReadonlyMap<string, readonly DrawnTimeout[]>
}

const MAX_PINNED_DRAWS = 100
const MAX_EVENTS = 20_000_000
const CLIENT_PORT = 2379
const PEER_PORT = 2380

/** Replays a recording in a new world, up to `untilMs` or its end. */
export function replayRecording(
  recording: Recording,
  guess = NO_GUESS,
  untilMs = recordingEndMs(recording),
): ReplayResult {
  const run = new OutputCollector()
  const machines = Object.keys(recording.topology.machines)
  const boots = new Map(machines.map((machine) => [machine, primaryBoots(recording, machine)]))
  const bootsOf = (machine: string) => boots.get(machine) ?? []
  const context = {
    prng: new RecordedDraws(recording, guess),
    arrivals: new MessageArrivals(recording),
    directories: new DataDirectories(recording),
    bootsOf,
    writerStartTimes: (machine: string, boot: number) =>
      streamWriterStartTimes(recording, machine, boot),
    persistedCommit: (machine: string, boot: number) =>
      findPersistedCommit(recording, machine, boot),
    pinConnections: (machine: string, server: Server, nowMs: number) =>
      pinPeerActiveSince(recording, machine, server, nowMs),
  }
  const endpoint = createEndpointProgram({
    port: endpointAddress(recording)?.port ?? 0,
    registry: registryNodes(recording).map(({ ip }) => ip),
    isPublicShape: recording.topology.discovery.publicShape === true,
    rules: endpointRules(recording),
    crashTimesUs: recording.environment.flatMap((entry) =>
      entry.kind === 'discovery' && entry.state === 'refusing' && entry.t_ms > 0
        ? [ms(entry.t_ms)]
        : [],
    ),
    warmUpUs: WARM_UP_US,
    senderOf: (exchange) => run.senderOf(exchange),
    arrivalOf: createArrivalLookup(recording),
  })
  const real = createEtcdServer(CORRECT_HOOKS)
  const member = createInstrumentedMember(context, real)
  const world = SimulatedWorld.create(toWorldConfig(recording, guess), run, {
    programs: [
      eraseProgramTypes(member),
      eraseProgramTypes({ ...real, name: SECONDARY_PROGRAM }),
      eraseProgramTypes(endpoint),
    ],
  })
  for (const machine of machines) {
    const times = startTimes(recording, machine, bootsOf(machine))
    world.stubRandom(`start-time ${MEMBER_PROGRAM}-3.4 ${machine}`, times)
    // The recording fixes the times of the starts and elections, from which the timers count.
    for (const stream of [PHASE_STREAM, 'load-time'])
      world.stubRandom(`${stream} ${machine}`, Array(MAX_PINNED_DRAWS).fill(0))
    const secondaryTimes = startTimes(recording, machine, secondaryBoots(recording, machine))
    world.stubRandom(`start-time ${SECONDARY_PROGRAM}-3.4 ${machine}`, secondaryTimes)
  }
  pinRegistry(world, recording)
  const endMs = Math.min(untilMs, recordingEndMs(recording))
  world.runUntil(worldTime(endMs), { maxEvents: MAX_EVENTS })
  return { run, endMs, drawn: context.prng.drawn }
}

/**
 * E4: starts the registry before the recording begins and makes its first member win the election.
 */
function pinRegistry(world: SimulatedWorld, recording: Recording): void {
  if (endpointAddress(recording) !== undefined)
    world.stubRandom(`start-time endpoint ${ENDPOINT_HOST}`, [0])
  for (const [position, { name }] of registryNodes(recording).entries()) {
    const timeout = position === 0 ? 10 : 19
    world.stubRandom(`start-time ${MEMBER_PROGRAM}-3.4 ${name}`, [0])
    world.stubRandom(`election-timeout ${name}`, [timeout, timeout])
  }
}

function toWorldConfig(recording: Recording, guess: Guess): WorldConfig {
  const { min, max } = recording.expectedRandom.clock.t0UnixMs
  return {
    etcdVersion: '3.4',
    seed: recording.scenario,
    startUs: ms(Math.floor((min + max) / 2)) - WARM_UP_US,
    network: {
      ...DEFAULT_NETWORK,
      // The recorded hosts shared one bridge and ran without fsync.
      latency: { from: 100, to: 100 },
      loopback: { from: 40, to: 40 },
      serviceTime: { from: 150, to: 150 },
      fsyncLatency: { from: 100, to: 100 },
      startTime: { from: 0, to: seconds(10) },
      linearSynRetries: 4,
      filtersAtSender: true,
    },
    discovery: null,
    machines: toMachineConfigs(recording),
    steps: [...registrySteps(recording), ...toScheduledSteps(recording, guess)],
    bugs: [],
  }
}

/** E4: starts a new registry cluster of one or three members, and the endpoint in front of it. */
function registrySteps(recording: Recording): readonly ScheduledStep[] {
  const nodes = registryNodes(recording)
  if (nodes.length === 0) return []
  const cluster = nodes.map(({ name, ip }) => `${name}=http://${ip}:${PEER_PORT}`).join(',')
  const starts = nodes.map(({ name, ip }) => registryStart(name, ip, cluster))
  const start = { machine: ENDPOINT_HOST, program: 'endpoint', env: {}, args: [] }
  return [...starts, { at: 0, action: { kind: 'start', ...start } }]
}

function registryStart(name: string, ip: string, cluster: string): ScheduledStep {
  const peer = `http://${ip}:${PEER_PORT}`
  const client = `http://${ip}:${CLIENT_PORT}`
  const args = [
    `--name=${name}`,
    `--data-dir=${name}.etcd`,
    '--enable-v2=true',
    `--listen-peer-urls=${peer}`,
    `--initial-advertise-peer-urls=${peer}`,
    `--listen-client-urls=${client}`,
    `--advertise-client-urls=${client}`,
    `--initial-cluster=${cluster}`,
  ]
  return { at: 0, action: { kind: 'start', machine: name, program: MEMBER_PROGRAM, env: {}, args } }
}
