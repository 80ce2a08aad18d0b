import type { Directory } from '../../../src/etcd/v2store/node.ts'
import { peekNode } from '../../../src/etcd/v2store/read.ts'
import { MACHINES_KEY } from '../../../src/etcd/v04/member.ts'
import { createEtcd04 } from '../../../src/etcd/v04/program.ts'
import { findMember, memberNames } from '../../../src/etcd/v04/registry.ts'
import type { Etcd04, Server } from '../../../src/etcd/v04/state.ts'
import type { Program, ProgramInput } from '../../../src/sim/host/program.ts'
import type { System } from '../../../src/sim/host/system.ts'
import { CORRECT_HOOKS } from '../../../src/world/bug-hooks.ts'
import { listingDraws, type RecordedListings } from './listing-order.ts'
import type { DrawRequest, RecordedDraws } from './recorded-draws.ts'
import type { Recording } from './recording.ts'
import type { SavedDisks } from './saved-disks.ts'
import { hostName } from './topology.ts'
import type { RaftTraffic } from './traffic.ts'

/** State shared by all etcd processes of a replay. */
export interface ReplayContext {
  readonly recording: Recording
  readonly prng: RecordedDraws
  readonly listings: RecordedListings
  readonly disks: SavedDisks
  readonly traffic: RaftTraffic
}

/** The driver's state for one etcd process. */
interface InstrumentedProcess {
  readonly system: System
  readonly machine: string
  readonly boot: number
  /** Null until the program has started. */
  server: Server | null
  /** Key of the request being handled, or an empty string. */
  key: string
  /** Remaining draws of the current listing. */
  readonly pending: number[]
}

/**
 * Wraps the etcd 0.4 program to substitute recorded values for its random draws and to capture its
 * Raft RPCs. `World.stubRandom` is not enough: it assigns values by position in the stream, and the
 * position of the election timer that fired is unknown.
 */
export function createInstrumentedEtcd(context: ReplayContext): Program<Etcd04> {
  const real = createEtcd04(CORRECT_HOOKS)
  const processes = new Map<System, InstrumentedProcess>()
  const boots = new Map<string, number>()
  return {
    ...real,
    start(system, options) {
      const boot = (boots.get(system.machine) ?? 0) + 1
      boots.set(system.machine, boot)
      context.disks.prepare(system.machine, boot, system.disk)
      const instance = instrument(context, system, boot)
      processes.set(system, instance)
      const etcd = real.start(instance.system, options)
      instance.server = etcd.server
      return etcd
    },
    handle(etcd, input, system) {
      const instance = processes.get(system)
      if (instance === undefined) return
      instance.server = etcd.server
      instance.key = keyIn(input)
      context.traffic.recordOutcome(input)
      real.handle(etcd, input, instance.system)
    },
  }
}

function keyIn(input: ProgramInput): string {
  if (input.kind !== 'request') return ''
  return decodeURIComponent(/^\/v2\/keys(\/[^?]*)/.exec(input.request.path)?.[1] ?? '')
}

function instrument(context: ReplayContext, system: System, boot: number): InstrumentedProcess {
  const draw: System['randomInt'] = (purpose, low, high) => {
    const drawRequest = { machine: system.machine, boot, low, high, nowUs: system.monotonic() }
    return (
      recordedDraw(context, instance, purpose, drawRequest) ?? system.randomInt(purpose, low, high)
    )
  }
  const request: System['request'] = (target, sent, timeouts) => {
    const exchange = system.request(target, sent, timeouts)
    const call = { at: system.monotonic(), from: system.machine, exchange }
    context.traffic.recordRequest(call, target, sent)
    return exchange
  }
  const overrides = new Map<string | symbol, unknown>([
    ['randomInt', draw],
    ['request', request],
  ])
  const proxy = new Proxy(system, {
    get: (target, name) => overrides.get(name) ?? Reflect.get(target, name, target),
  })
  const instance: InstrumentedProcess = {
    system: proxy,
    machine: system.machine,
    boot,
    server: null,
    key: '',
    pending: [],
  }
  return instance
}

function recordedDraw(
  context: ReplayContext,
  instance: InstrumentedProcess,
  purpose: string,
  drawRequest: DrawRequest,
): number | undefined {
  switch (purpose) {
    case 'replay-time':
      return context.prng.replayTime(drawRequest)
    case 'return-time':
      return context.prng.returnTime(drawRequest)
    case 'opening-time':
      return context.prng.openingTime(drawRequest)
    case 'retry-interval':
      return context.prng.retryUnits(drawRequest)
    case 'election-timeout':
      return context.prng.electionTimeout(drawRequest)
    case 'removal-choice':
      return context.prng.removalIndex(drawRequest, otherMembers(context, instance))
    case 'registry-order':
      return nextOf(instance, () => registryDraws(context, instance))
    case 'listing-order':
      return nextOf(instance, () => discoveryDraws(context, instance))
    default:
      return undefined
  }
}

function nextOf(
  instance: InstrumentedProcess,
  drawAll: () => readonly number[],
): number | undefined {
  if (instance.pending.length === 0) instance.pending.push(...drawAll())
  return instance.pending.shift()
}

/** Returns the machine names of the other members, in registry order. */
function otherMembers(
  { recording }: ReplayContext,
  { server }: InstrumentedProcess,
): readonly string[] {
  if (server === null) return []
  return memberNames(server)
    .filter((name) => name !== server.config.name)
    .map((name) => hostName(recording, findMember(server, name)?.endpoint?.host ?? name))
}

function registryDraws(
  context: ReplayContext,
  { server, machine, boot }: InstrumentedProcess,
): readonly number[] {
  const order = context.prng.boot(machine, boot)?.knownPeers
  const directory = server === null ? undefined : directoryAt(server, MACHINES_KEY)
  if (server === null || order === undefined || directory === undefined) return []
  const names = new Map(
    memberNames(server).map((name) => [findMember(server, name)?.peerUrl, name]),
  )
  const expected = order.map((peer) => names.get(`http://${peer}`) ?? peer)
  return drawsOrFail(directory, expected, `peers in the log of ${machine} boot ${boot}`)
}

function discoveryDraws(
  context: ReplayContext,
  { server, machine, key }: InstrumentedProcess,
): readonly number[] {
  const directory = server === null ? undefined : directoryAt(server, key)
  if (directory === undefined) return []
  const expected = context.listings.take(machine)
  return expected === undefined ? [] : drawsOrFail(directory, expected, `a listing of ${machine}`)
}

function drawsOrFail(
  directory: Directory,
  expected: readonly string[],
  label: string,
): readonly number[] {
  const draws = listingDraws(directory, expected)
  if (draws !== undefined) return draws
  throw new Error(`${label} has the order ${expected.join(' ')}, which no draw can produce`)
}

function directoryAt(server: Server, key: string): Directory | undefined {
  const node = peekNode(server.store, key)
  return node?.kind === 'directory' ? node : undefined
}
