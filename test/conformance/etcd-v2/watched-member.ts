import { type Micros, ms } from '../../../src/base/time.ts'
import type { Message } from '../../../src/etcd/raft/message.ts'
import type { Etcd34, Server } from '../../../src/etcd/server/state.ts'
import { HEARTBEAT_TIMER } from '../../../src/etcd/server/transport/stream-writer.ts'
import type { Program, ProgramInput } from '../../../src/sim/host/program.ts'
import type { System } from '../../../src/sim/host/system.ts'
import { headerOf } from '../../../src/sim/network/http.ts'
import type { Directories } from './disks.ts'
import { keepCommit } from './kept-commits.ts'
import type { MessageArrivals } from './message-arrivals.ts'
import type { RecordedDraws } from './recorded-draws.ts'
import { withRemoteCalls } from './remote-calls.ts'
import { recordingMs, worldTime } from './rules.ts'

/** When a message that came too early is handled. */
const EARLY_TIMER = 'early-message'

/** What a member answers whoever posts a message. */
const TAKEN = { status: 204, headers: [] } as const

/** What the driver puts around each process of a recorded machine. */
export interface MemberWatch {
  readonly chance: RecordedDraws
  readonly arrivals: MessageArrivals
  readonly directories: Directories
  /** Numbers of a machine's boots in the order in which their processes begin. */
  readonly bootsOf: (machine: string) => readonly number[]
  /** When a process began to write to each of its peers; see `heartbeats.ts`. */
  readonly writersBegan: (machine: string, boot: number) => readonly (number | undefined)[]
  /** See `kept-commits.ts`. */
  readonly keptCommit: (machine: string, boot: number) => number | undefined
  /** Sets since when a member has been connected to its peers; see `connected-since.ts`. */
  readonly pinConnections: (machine: string, server: Server, nowMs: number) => void
}

/**
 * The real program with the recorded chance behind its draws. Pins of a world are given out by the
 * count of draws over all starts; of a recording the draws of each start are known.
 */
export function watchedMember(watch: MemberWatch, real: Program<Etcd34>): Program<Etcd34> {
  const hosts = new Map<System, System>()
  const kept = new Map<System, number | undefined>()
  const begun = new Map<string, number>()
  const early: ProgramInput[] = []
  return {
    ...real,
    timers: [...real.timers, EARLY_TIMER],
    start(system, options) {
      const position = begun.get(system.machine) ?? 0
      begun.set(system.machine, position + 1)
      const boot = watch.bootsOf(system.machine)[position]
      if (boot === undefined) return real.start(system, options)
      watch.directories.prepare(system.machine, boot, system.disk)
      const observed = observedHost(watch, system, boot)
      hosts.set(system, observed)
      kept.set(system, watch.keptCommit(system.machine, boot))
      return real.start(observed, options)
    },
    handle(etcd, input, system) {
      const observed = hosts.get(system) ?? system
      if (input.kind === 'timer' && input.timer === EARLY_TIMER) {
        const message = early[input.key]
        if (message !== undefined) real.handle(etcd, message, observed)
        return
      }
      if (input.kind === 'signal' && hosts.has(system) && etcd.stage.kind === 'member') {
        watch.pinConnections(system.machine, etcd.stage.server, recordingMs(system.monotonic()))
      }
      const earlyUs = hosts.has(system) ? earlyBy(watch, etcd, input, system) : 0
      if (earlyUs === Number.POSITIVE_INFINITY) {
        if (input.kind === 'request') system.answer(input.exchange, TAKEN, '')
        return
      }
      if (earlyUs > 0) {
        system.setTimer(EARLY_TIMER, early.push(input) - 1, earlyUs)
        return
      }
      real.handle(etcd, withRemoteCalls(etcd, input, observed), observed)
      if (etcd.stage.kind !== 'member' || !hosts.has(system)) return
      keepCommit(etcd.stage.server, kept.get(system), observed)
    },
  }
}

/** By how much a message of Raft came earlier than it did in the recording. */
function earlyBy(
  { arrivals }: MemberWatch,
  etcd: Etcd34,
  input: ProgramInput,
  system: System,
): Micros {
  const body = input.kind === 'request' ? input.request.body : input.kind === 'chunk' && input.body
  if (typeof body !== 'object') return 0
  // Peers send each other nothing else, but for signs of life, which have no sender.
  const message = body.message as Message
  const nowMs = recordingMs(system.monotonic())
  if (etcd.stage.kind === 'member') {
    const from = etcd.stage.server.membership.names.get(message.from)
    return from === undefined ? 0 : ms(arrivals.earlyMs(system.machine, from, message, nowMs))
  }
  if (input.kind !== 'request') return 0
  // What waits at a port that nobody serves yet is read all at once, in any order.
  const from = headerOf(input.request.headers, 'X-Server-From') ?? ''
  const startMs = arrivals.nextStartMs(system.machine, nowMs)
  const earlyMs = arrivals.earlyMs(system.machine, from, message, startMs)
  return earlyMs > 0 && Number.isFinite(earlyMs) ? ms(startMs - nowMs + earlyMs) : 0
}

function observedHost(watch: MemberWatch, system: System, boot: number): System {
  const began = [...watch.writersBegan(system.machine, boot)]
  const known = new Set<number>()
  const setTimer: System['setTimer'] = (timer, key, delay) => {
    const isFirst = timer === HEARTBEAT_TIMER && !known.has(key)
    if (isFirst) known.add(key)
    const beganMs = isFirst ? began.shift() : undefined
    const lateUs = beganMs === undefined ? 0 : worldTime(beganMs) - system.monotonic()
    system.setTimer(timer, key, delay + (Math.abs(lateUs) < delay ? lateUs : 0))
  }
  const draw: System['draw'] = (purpose, low, high) => {
    const asked = { machine: system.machine, boot, low, high, nowUs: system.monotonic() }
    return recordedDraw(watch, purpose, asked) ?? system.draw(purpose, low, high)
  }
  return new Proxy(system, {
    get: (target, name) => {
      if (name === 'draw') return draw
      return name === 'setTimer' ? setTimer : memberOf(target, name)
    },
  })
}

/** A host's methods work on the host itself, not on what stands around it. */
function memberOf(target: System, name: string | symbol): unknown {
  const value: unknown = Reflect.get(target, name, target)
  return typeof value === 'function' ? value.bind(target) : value
}

function recordedDraw(
  { chance }: MemberWatch,
  purpose: string,
  asked: Parameters<RecordedDraws['electionTimeout']>[0],
): number | undefined {
  switch (purpose) {
    case 'election-timeout':
      return chance.electionTimeout(asked)
    case 'proxy-order':
      return chance.proxyPlace(asked)
    case 'go-select':
      return chance.choice(asked)
    case 'raft-start-time':
      return chance.raftStartTime(asked)
    default:
      return undefined
  }
}
