import { ms, seconds } from '../../../src/base/time.ts'
import { createEtcd34 } from '../../../src/etcd/server/program.ts'
import type { Server } from '../../../src/etcd/server/state.ts'
import { REAL_RULES } from '../../../src/world/runtime/bug-hooks.ts'
import {
  type WorldConfig,
  DEFAULT_NETWORK,
  type PlannedStep,
} from '../../../src/world/runtime/config.ts'
import { erase } from '../../../src/world/runtime/programs.ts'
import { World } from '../../../src/world/runtime/world.ts'
import { pinConnections } from './connected-since.ts'
import { Directories } from './disks.ts'
import { endpointProgram } from './endpoint.ts'
import { arrivalsOf } from './endpoint-arrivals.ts'
import { endpointRules } from './endpoint-rules.ts'
import { type Guess, NO_GUESS } from './guess.ts'
import { writersBegan } from './heartbeats.ts'
import { keptCommit } from './kept-commits.ts'
import { MessageArrivals } from './message-arrivals.ts'
import { type MadeDraw, RecordedDraws, startTimes } from './recorded-draws.ts'
import type { Recording } from './recording.ts'
import { LEAD_US, worldTime } from './rules.ts'
import { Gatherer } from './simulated.ts'
import {
  BESIDE_PROGRAM,
  bootsBeside,
  endOf,
  MEMBER_PROGRAM,
  playedBoots,
  stepsOf,
} from './steps.ts'
import { ENDPOINT, endpointOf, machinesOf, registryNodes } from './topology.ts'
import { watchedMember } from './watched-member.ts'

/** What a simulation of a recording did. */
export interface Played {
  readonly run: Gatherer
  readonly endMs: number
  /** The election timeouts that were drawn, by the boot's name. */
  readonly drawn: ReadonlyMap<string, readonly MadeDraw[]>
}

const MAX_EVENTS = 20_000_000
const CLIENT_PORT = 2379
const PEER_PORT = 2380

/** Plays a recording in a world of its own, to its end or to an earlier time. */
export function playRecording(
  recording: Recording,
  guess = NO_GUESS,
  untilMs = endOf(recording),
): Played {
  const run = new Gatherer()
  const machines = Object.keys(recording.topology.machines)
  const boots = new Map(machines.map((machine) => [machine, playedBoots(recording, machine)]))
  const bootsOf = (machine: string) => boots.get(machine) ?? []
  const watch = {
    chance: new RecordedDraws(recording, guess),
    arrivals: new MessageArrivals(recording),
    directories: new Directories(recording),
    bootsOf,
    writersBegan: (machine: string, boot: number) => writersBegan(recording, machine, boot),
    keptCommit: (machine: string, boot: number) => keptCommit(recording, machine, boot),
    pinConnections: (machine: string, server: Server, nowMs: number) =>
      pinConnections(recording, machine, server, nowMs),
  }
  const endpoint = endpointProgram({
    port: endpointOf(recording)?.port ?? 0,
    registry: registryNodes(recording).map(({ ip }) => ip),
    isPublicShape: recording.topology.discovery.publicShape === true,
    rules: endpointRules(recording),
    fallsUs: recording.environment.flatMap((entry) =>
      entry.kind === 'discovery' && entry.state === 'refusing' && entry.t_ms > 0
        ? [ms(entry.t_ms)]
        : [],
    ),
    leadUs: LEAD_US,
    senderOf: (exchange) => run.senderOf(exchange),
    arrivalOf: arrivalsOf(recording),
  })
  const real = createEtcd34(REAL_RULES)
  const member = watchedMember(watch, real)
  const world = World.create(toWorldConfig(recording, guess), run, {
    programs: [erase(member), erase({ ...real, name: BESIDE_PROGRAM }), erase(endpoint)],
  })
  for (const machine of machines) {
    const times = startTimes(recording, machine, bootsOf(machine))
    world.stubRandom(`start-time ${MEMBER_PROGRAM}-3.4 ${machine}`, times)
    const beside = startTimes(recording, machine, bootsBeside(recording, machine))
    world.stubRandom(`start-time ${BESIDE_PROGRAM}-3.4 ${machine}`, beside)
  }
  pinRegistry(world, recording)
  const endMs = Math.min(untilMs, endOf(recording))
  world.runUntil(worldTime(endMs), { maxEvents: MAX_EVENTS })
  return { run, endMs, drawn: watch.chance.drawn }
}

/** E4: the registry is up before the recording begins, its first member leads it. */
function pinRegistry(world: World, recording: Recording): void {
  if (endpointOf(recording) !== undefined) world.stubRandom(`start-time endpoint ${ENDPOINT}`, [0])
  for (const [position, { name }] of registryNodes(recording).entries()) {
    const timeout = position === 0 ? 10 : 19
    world.stubRandom(`start-time ${MEMBER_PROGRAM}-3.4 ${name}`, [0])
    world.stubRandom(`election-timeout ${name}`, [timeout, timeout])
  }
}

function toWorldConfig(recording: Recording, guess: Guess): WorldConfig {
  const { min, max } = recording.expectedRandom.clock.t0UnixMs
  return {
    edition: '3.4',
    seed: recording.scenario,
    startUs: ms(Math.floor((min + max) / 2)) - LEAD_US,
    network: {
      ...DEFAULT_NETWORK,
      // The recording machine: all hosts on one bridge, nothing synced.
      latency: { from: 100, to: 100 },
      loopback: { from: 40, to: 40 },
      serviceTime: { from: 150, to: 150 },
      syncTime: { from: 100, to: 100 },
      startTime: { from: 0, to: seconds(10) },
      evenDials: 4,
    },
    discovery: null,
    machines: machinesOf(recording),
    steps: [...registrySteps(recording), ...stepsOf(recording, guess)],
    bugs: [],
  }
}

/** E4: a fresh registry of one or three members, and the endpoint in front of it. */
function registrySteps(recording: Recording): readonly PlannedStep[] {
  const nodes = registryNodes(recording)
  if (nodes.length === 0) return []
  const cluster = nodes.map(({ name, ip }) => `${name}=http://${ip}:${PEER_PORT}`).join(',')
  const starts = nodes.map(({ name, ip }) => registryStart(name, ip, cluster))
  const start = { machine: ENDPOINT, program: 'endpoint', env: {}, args: [] }
  return [...starts, { at: 0, does: { kind: 'start', ...start } }]
}

function registryStart(name: string, ip: string, cluster: string): PlannedStep {
  const peer = `http://${ip}:${PEER_PORT}`
  const client = `http://${ip}:${CLIENT_PORT}`
  const args = [
    ...['--name', name, '--data-dir', `${name}.etcd`, '--enable-v2=true'],
    ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer],
    ...['--listen-client-urls', client, '--advertise-client-urls', client],
    ...['--initial-cluster', cluster],
  ]
  return { at: 0, does: { kind: 'start', machine: name, program: MEMBER_PROGRAM, env: {}, args } }
}
