import type { Directory } from '../../../src/etcd/v2store/node.ts'
import { lookUp } from '../../../src/etcd/v2store/read.ts'
import { MACHINES_KEY } from '../../../src/etcd/v04/member.ts'
import { createEtcd04 } from '../../../src/etcd/v04/program.ts'
import { findMember, memberNames } from '../../../src/etcd/v04/registry.ts'
import type { Etcd04, Server } from '../../../src/etcd/v04/state.ts'
import type { Program, ProgramInput } from '../../../src/sim/host/program.ts'
import type { System } from '../../../src/sim/host/system.ts'
import { REAL_RULES } from '../../../src/world/runtime/bug-hooks.ts'
import type { CarriedDisks } from './carried-disks.ts'
import { listingDraws, type RecordedListings } from './listing-order.ts'
import type { AskedDraw, RecordedDraws } from './recorded-draws.ts'
import type { Recording } from './recording.ts'
import { hostName } from './topology.ts'
import type { Traffic } from './traffic.ts'

/** What the driver knows of a recording and gathers of its simulation. */
export interface Watch {
  readonly recording: Recording
  readonly chance: RecordedDraws
  readonly listings: RecordedListings
  readonly disks: CarriedDisks
  readonly traffic: Traffic
}

/** One process of etcd as the driver sees it. */
interface Watched {
  readonly system: System
  readonly machine: string
  readonly boot: number
  /** Null until its program has begun. */
  server: Server | null
  /** Key that is being asked for; empty for none. */
  key: string
  /** Draws of one listing that are still to be given. */
  readonly pending: number[]
}

/**
 * The real program, with the recorded chance behind its draws and an ear on its calls. Pins of a
 * world are given out by the count of draws; "the timer that was armed last" has no count.
 */
export function watchedEtcd(watch: Watch): Program<Etcd04> {
  const real = createEtcd04(REAL_RULES)
  const processes = new Map<System, Watched>()
  const boots = new Map<string, number>()
  return {
    ...real,
    start(system, options) {
      const boot = (boots.get(system.machine) ?? 0) + 1
      boots.set(system.machine, boot)
      watch.disks.prepare(system.machine, boot, system.disk)
      const watched = observe(watch, system, boot)
      processes.set(system, watched)
      const etcd = real.start(watched.system, options)
      watched.server = etcd.server
      return etcd
    },
    handle(etcd, input, system) {
      const watched = processes.get(system)
      if (watched === undefined) return
      watched.server = etcd.server
      watched.key = keyIn(input)
      watch.traffic.ended(input)
      real.handle(etcd, input, watched.system)
    },
  }
}

function keyIn(input: ProgramInput): string {
  if (input.kind !== 'request') return ''
  return decodeURIComponent(/^\/v2\/keys(\/[^?]*)/.exec(input.request.path)?.[1] ?? '')
}

function observe(watch: Watch, system: System, boot: number): Watched {
  const draw: System['draw'] = (purpose, low, high) => {
    const asked = { machine: system.machine, boot, low, high, nowUs: system.monotonic() }
    return recordedDraw(watch, watched, purpose, asked) ?? system.draw(purpose, low, high)
  }
  const request: System['request'] = (target, sent, timeouts) => {
    const exchange = system.request(target, sent, timeouts)
    const call = { at: system.monotonic(), from: system.machine, exchange }
    watch.traffic.sent(call, target, sent)
    return exchange
  }
  const own = new Map<string | symbol, unknown>([
    ['draw', draw],
    ['request', request],
  ])
  const seen = new Proxy(system, {
    get: (target, name) => own.get(name) ?? Reflect.get(target, name, target),
  })
  const watched: Watched = {
    system: seen,
    machine: system.machine,
    boot,
    server: null,
    key: '',
    pending: [],
  }
  return watched
}

function recordedDraw(
  watch: Watch,
  watched: Watched,
  purpose: string,
  asked: AskedDraw,
): number | undefined {
  switch (purpose) {
    case 'replay-time':
      return watch.chance.replayTime(asked)
    case 'return-time':
      return watch.chance.returnTime(asked)
    case 'opening-time':
      return watch.chance.openingTime(asked)
    case 'retry-interval':
      return watch.chance.retryUnits(asked)
    case 'election-timeout':
      return watch.chance.electionTimeout(asked)
    case 'removal-choice':
      return watch.chance.removalPlace(asked, otherMembers(watch, watched))
    case 'registry-order':
      return nextOf(watched, () => registryDraws(watch, watched))
    case 'listing-order':
      return nextOf(watched, () => discoveryDraws(watch, watched))
    default:
      return undefined
  }
}

function nextOf(watched: Watched, drawAll: () => readonly number[]): number | undefined {
  if (watched.pending.length === 0) watched.pending.push(...drawAll())
  return watched.pending.shift()
}

/** The other members as the recording calls their machines, in the order of the registry. */
function otherMembers({ recording }: Watch, { server }: Watched): readonly string[] {
  if (server === null) return []
  return memberNames(server)
    .filter((name) => name !== server.config.name)
    .map((name) => hostName(recording, findMember(server, name)?.endpoint?.host ?? name))
}

function registryDraws(watch: Watch, { server, machine, boot }: Watched): readonly number[] {
  const order = watch.chance.boot(machine, boot)?.knownPeers
  const directory = server === null ? undefined : directoryAt(server, MACHINES_KEY)
  if (server === null || order === undefined || directory === undefined) return []
  const names = new Map(
    memberNames(server).map((name) => [findMember(server, name)?.peerUrl, name]),
  )
  const wanted = order.map((peer) => names.get(`http://${peer}`) ?? peer)
  return drawsOrFail(directory, wanted, `peers in the log of ${machine} boot ${boot}`)
}

function discoveryDraws(watch: Watch, { server, machine, key }: Watched): readonly number[] {
  const directory = server === null ? undefined : directoryAt(server, key)
  if (directory === undefined) return []
  const wanted = watch.listings.take(machine)
  return wanted === undefined ? [] : drawsOrFail(directory, wanted, `a listing of ${machine}`)
}

function drawsOrFail(
  directory: Directory,
  wanted: readonly string[],
  what: string,
): readonly number[] {
  const draws = listingDraws(directory, wanted)
  if (draws !== undefined) return draws
  throw new Error(`${what} in the order ${wanted.join(' ')}: no draw gives it`)
}

function directoryAt(server: Server, key: string): Directory | undefined {
  const node = lookUp(server.store, key)
  return node?.kind === 'directory' ? node : undefined
}
