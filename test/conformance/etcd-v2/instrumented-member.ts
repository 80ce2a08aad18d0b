import { type Micros, ms } from '../../../src/base/time.ts'
import type { Message } from '../../../src/etcd/raft/message.ts'
import type { EtcdServer, Server } from '../../../src/etcd/server/state.ts'
import { LINK_HEARTBEAT_TIMER } from '../../../src/etcd/server/transport/stream-writer.ts'
import type { Program, ProgramInput } from '../../../src/sim/host/program.ts'
import type { System } from '../../../src/sim/host/system.ts'
import { getHeader } from '../../../src/sim/network/http.ts'
import type { DataDirectories } from './disks.ts'
import type { MessageArrivals } from './message-arrivals.ts'
import { flushAtPersistedCommit } from './persisted-commit.ts'
import type { RecordedDraws } from './recorded-draws.ts'
import { recordingMs, worldTime } from './rules.ts'
import { interceptV3Rpc } from './v3-rpcs.ts'

/** Fires when a Raft message that was held back is due. */
const EARLY_TIMER = 'early-message'

/** A member's response to a POSTed Raft message. */
const NO_CONTENT = { status: 204, headers: [] } as const

/** The recorded data that the driver applies to each member process. */
export interface ReplayContext {
  readonly prng: RecordedDraws
  readonly arrivals: MessageArrivals
  readonly directories: DataDirectories
  /** Returns a machine's boot numbers in start order. */
  readonly bootsOf: (machine: string) => readonly number[]
  /** See heartbeats.ts. */
  readonly writerStartTimes: (machine: string, boot: number) => readonly (number | undefined)[]
  /** See persisted-commit.ts. */
  readonly persistedCommit: (machine: string, boot: number) => number | undefined
  /** See connected-since.ts. */
  readonly pinConnections: (machine: string, server: Server, nowMs: number) => void
}

/**
 * Wraps the etcd 3.4 program to replay its recorded random draws and message timing.
 * `World.stubRandom` is not enough: it numbers draws across all boots of a machine, and the
 * recording numbers them per boot.
 */
export function createInstrumentedMember(
  context: ReplayContext,
  real: Program<EtcdServer>,
): Program<EtcdServer> {
  const hosts = new Map<System, System>()
  const persistedCommits = new Map<System, number | undefined>()
  const startCounts = new Map<string, number>()
  const early: ProgramInput[] = []
  return {
    ...real,
    timers: [...real.timers, EARLY_TIMER],
    start(system, options) {
      const position = startCounts.get(system.machine) ?? 0
      startCounts.set(system.machine, position + 1)
      const boot = context.bootsOf(system.machine)[position]
      if (boot === undefined) return real.start(system, options)
      context.directories.prepare(system.machine, boot, system.disk)
      const instrumented = instrumentSystem(context, system, boot)
      hosts.set(system, instrumented)
      persistedCommits.set(system, context.persistedCommit(system.machine, boot))
      return real.start(instrumented, options)
    },
    handle(etcd, input, system) {
      const instrumented = hosts.get(system) ?? system
      if (input.kind === 'timer' && input.timer === EARLY_TIMER) {
        const message = early[input.key]
        if (message !== undefined) real.handle(etcd, message, instrumented)
        return
      }
      if (input.kind === 'signal' && hosts.has(system) && etcd.phase.kind === 'member') {
        context.pinConnections(system.machine, etcd.phase.server, recordingMs(system.monotonic()))
      }
      const earlyUs = hosts.has(system) ? earlyBy(context, etcd, input, system) : 0
      if (earlyUs === Number.POSITIVE_INFINITY) {
        if (input.kind === 'request') system.sendResponse(input.exchange, NO_CONTENT, '')
        return
      }
      if (earlyUs > 0) {
        system.setTimer(EARLY_TIMER, early.push(input) - 1, earlyUs)
        return
      }
      real.handle(etcd, interceptV3Rpc(etcd, input, instrumented), instrumented)
      if (etcd.phase.kind !== 'member' || !hosts.has(system)) return
      flushAtPersistedCommit(etcd.phase.server, persistedCommits.get(system), instrumented)
    },
  }
}

/**
 * Returns how much earlier than recorded a Raft message has arrived: 0 for other inputs, Infinity
 * if it must be dropped.
 */
function earlyBy(
  { arrivals }: ReplayContext,
  etcd: EtcdServer,
  input: ProgramInput,
  system: System,
): Micros {
  const body = input.kind === 'request' ? input.request.body : input.kind === 'chunk' && input.body
  if (typeof body !== 'object' || body.kind !== 'peer-call') return 0
  // Peers exchange only Raft messages. Link heartbeats have no sender and are never held.
  const message = body.message as Message
  const nowMs = recordingMs(system.monotonic())
  if (etcd.phase.kind === 'member') {
    const from = etcd.phase.server.membership.idsByRaftId.get(message.from)
    return from === undefined ? 0 : ms(arrivals.earlyMs(system.machine, from, message, nowMs))
  }
  if (input.kind !== 'request') return 0
  // Requests that queue up before the server starts are read all at once, in any order.
  const from = getHeader(input.request.headers, 'X-Server-From') ?? ''
  const startMs = arrivals.nextStartMs(system.machine, nowMs)
  const earlyMs = arrivals.earlyMs(system.machine, from, message, startMs)
  return earlyMs > 0 && Number.isFinite(earlyMs) ? ms(startMs - nowMs + earlyMs) : 0
}

function instrumentSystem(context: ReplayContext, system: System, boot: number): System {
  const writerStarts = [...context.writerStartTimes(system.machine, boot)]
  const known = new Set<number>()
  const setTimer: System['setTimer'] = (timer, key, delay) => {
    const isFirst = timer === LINK_HEARTBEAT_TIMER && !known.has(key)
    if (isFirst) known.add(key)
    const writerStartMs = isFirst ? writerStarts.shift() : undefined
    const lateUs = writerStartMs === undefined ? 0 : worldTime(writerStartMs) - system.monotonic()
    system.setTimer(timer, key, delay + (Math.abs(lateUs) < delay ? lateUs : 0))
  }
  const draw: System['randomInt'] = (purpose, low, high) => {
    const request = { machine: system.machine, boot, low, high, nowUs: system.monotonic() }
    return recordedDraw(context, purpose, request) ?? system.randomInt(purpose, low, high)
  }
  return new Proxy(system, {
    get: (target, name) => {
      if (name === 'randomInt') return draw
      return name === 'setTimer' ? setTimer : getBound(target, name)
    },
  })
}

/** Reads a property of the target, binding methods to it instead of the proxy. */
function getBound(target: System, name: string | symbol): unknown {
  const value: unknown = Reflect.get(target, name, target)
  return typeof value === 'function' ? value.bind(target) : value
}

function recordedDraw(
  { prng }: ReplayContext,
  purpose: string,
  request: Parameters<RecordedDraws['electionTimeout']>[0],
): number | undefined {
  switch (purpose) {
    case 'election-timeout':
      return prng.electionTimeout(request)
    case 'proxy-order':
      return prng.proxyShuffleIndex(request)
    case 'go-select':
      return prng.selectCase(request)
    case 'raft-start-time':
      return prng.raftStartTime(request)
    default:
      return undefined
  }
}
