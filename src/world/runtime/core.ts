import { assert, present } from '../../base/assert.ts'
import { type Micros, type SimTime, seconds } from '../../base/time.ts'
import type { DomainEvent } from '../../sim/host/event.ts'
import type { ProcessId, ProgramInput } from '../../sim/host/program.ts'
import type { DateLine, InitSystem } from '../../sim/host/system.ts'
import { wallClockAt } from '../../sim/kernel/clock.ts'
import { Deadlines } from '../../sim/kernel/deadlines.ts'
import { PROCESS, rankOf, TIMER } from '../../sim/kernel/event-priority.ts'
import { EventQueue } from '../../sim/kernel/event-queue.ts'
import { Fingerprint } from '../../sim/kernel/fingerprint.ts'
import { Prng } from '../../sim/kernel/prng.ts'
import type { NetworkInput, NetworkPort } from '../../sim/network/environment.ts'
import type { NetworkEvent } from '../../sim/network/event.ts'
import { InFlight } from '../../sim/network/in-flight.ts'
import {
  type DropReason,
  fateCode,
  kindCode,
  type Packet,
  sizeOf,
} from '../../sim/network/packet.ts'
import { cloneNetwork, hasUnsureLinks, type Network } from '../../sim/network/state.ts'
import type { FaultInForce } from './action.ts'
import type { WorldConfig } from './config.ts'
import type { WorldEvent } from './event.ts'
import { dated, type Notes } from './event-template.ts'
import { buildMachines, buildNetwork } from './hosts.ts'
import { cloneMachine, type Machine } from './machines.ts'
import { cloneProcess, type Process } from './processes.ts'
import type { ProgramRow, ProgramTable } from './programs.ts'
import type { WorldSink } from './trace-record.ts'

/** Number of the network's own timer among a process's timers; programs count from 1. */
const LIMIT_TIMER = 0
const TIMER_SHIFT = 24

/** Makes the face of the operating system that a process sees. */
export type MakeHost = (core: Core, process: Process, row: ProgramRow) => InitSystem

/** What a core is built with besides its blueprint. */
export interface CoreParts {
  readonly programs: ProgramTable
  readonly makeHost: MakeHost
}

/** A living process with its code and its operating system. Holds no state of its own. */
export interface Face {
  readonly process: Process
  readonly row: ProgramRow
  readonly system: InitSystem
}

/** Owner of the deadlines that end faults: no process has this number. */
export const OUTSIDE: ProcessId = 0

/** What an event of a process is, by its serial number; 2 and 3 hand over a signal. */
export const PROCESS_SERIALS = { start: 0, end: 1, ready: 4 } as const

/**
 * How long a round is: the least time that all timers of an idle cluster divide. 0.4: 50 ms, 0.5 and 1 s;
 * 3.4: 100 ms, 5/3, 4, 5 and 30 s.
 */
const roundOf = ({ edition }: WorldConfig): Micros => seconds(edition === '0.4' ? 1 : 60)

/**
 * What comes again and again while nothing changes. Lines and what a command prints are no news either: what
 * changes is told by an event of its own.
 */
const RECURRING: ReadonlySet<string> = new Set<WorldEvent['kind'] | 'etcdctl.output'>([
  'journal.line',
  'etcdctl.output',
  'raft.became-candidate',
  'raft.peer-unreachable',
  'raft.snapshot-taken',
])

/** A copy of a world goes on by its chance, unless its blueprint has another seed. */
function chanceFor(worldConfig: WorldConfig, from: Core | undefined): Prng {
  const { seed } = worldConfig
  if (from === undefined) return new Prng(seed)
  return seed === from.worldConfig.seed ? from.chance.clone() : from.chance.reseeded(seed)
}

/** The state of a world and the few things everything in it needs. */
export class Core implements NetworkPort {
  readonly worldConfig: WorldConfig
  readonly sink: WorldSink
  programs: ProgramTable
  now: SimTime = 0
  /** Chronicled events so far: the number of the last one. */
  seq = 0
  /** What caused whatever is being handled: number of a chronicled event, 0 for none. */
  cause = 0
  queue: EventQueue<Packet | null>
  deadlines: Deadlines<Packet | null>
  chance: Prng
  fingerprint: Fingerprint
  network: Network
  machines: Machine[]
  /** Host numbers by name. */
  readonly hostNumbers: ReadonlyMap<string, number>
  /** Living processes by number. */
  processes: Map<ProcessId, Process>
  nextProcess: ProcessId = 1
  /** Planned steps that have been taken. */
  stepsTaken = 0
  /** Events handled so far. */
  handled = 0
  /** Those among them that were leapt over. */
  skipped = 0
  /** See `endRound`. */
  readonly roundUs: Micros
  roundEnd: SimTime
  /** Something was chronicled in the present round that does not come again and again. */
  private hasNews = false
  /** The last round was like any other. */
  isQuiet = false
  /** What is chronicled while somebody takes notes, numbered as there. */
  notes: Notes | null = null
  /** In the order in which they began. */
  faults: readonly FaultInForce[] = []
  /** Faults that have begun so far. */
  faultsBegun = 0
  /** Of living processes that have been asked for; clients come and go by the million. */
  private faces = new InFlight<Face>()
  private readonly makeHost: MakeHost

  constructor(worldConfig: WorldConfig, sink: WorldSink, parts: CoreParts, from?: Core) {
    const { programs, makeHost } = parts
    this.makeHost = makeHost
    this.worldConfig = worldConfig
    this.sink = sink
    this.programs = programs
    this.queue = from?.queue.clone() ?? new EventQueue()
    this.deadlines = from?.deadlines.clone(this.queue) ?? new Deadlines(this.queue, null)
    this.chance = chanceFor(worldConfig, from)
    this.roundUs = roundOf(worldConfig)
    this.roundEnd = this.roundUs
    this.fingerprint = from?.fingerprint.clone() ?? new Fingerprint()
    this.network = from ? cloneNetwork(from.network) : buildNetwork(worldConfig, this.chance)
    this.machines = from ? from.machines.map(cloneMachine) : buildMachines(worldConfig)
    this.hostNumbers =
      from?.hostNumbers ?? new Map(this.machines.map(({ name, number }) => [name, number]))
    this.processes = new Map()
    if (from !== undefined) this.copyFrom(from)
  }

  private copyFrom(from: Core): void {
    this.now = from.now
    this.seq = from.seq
    this.cause = from.cause
    this.nextProcess = from.nextProcess
    this.stepsTaken = from.stepsTaken
    this.handled = from.handled
    this.skipped = from.skipped
    this.roundEnd = from.roundEnd
    this.hasNews = from.hasNews
    this.isQuiet = from.isQuiet
    this.faults = from.faults
    this.faultsBegun = from.faultsBegun
    for (const [id, process] of from.processes) {
      const row = from.rowOf(process)
      this.processes.set(id, cloneProcess(process, row.program))
    }
  }

  /** Lets the clock go on. */
  moveTo(now: SimTime): void {
    this.now = now
    if (now >= this.roundEnd) this.endRound()
  }

  /**
   * Ends a round. While nothing new happens, chance goes round: each round draws what the one before drew.
   * So a cluster that idles comes back to the same state, but for its clocks and counters; see fast-forward.ts.
   * Where packets are lost by chance no round is like the other.
   */
  private endRound(): void {
    this.roundEnd = this.endOfRound()
    this.isQuiet = !this.hasNews && !hasUnsureLinks(this.network)
    this.hasNews = false
    if (this.isQuiet) this.chance.goBack()
    else this.chance.mark()
  }

  private endOfRound(): SimTime {
    return this.now - (this.now % this.roundUs) + this.roundUs
  }

  /**
   * Takes something into the fingerprint, and with it how much was handled and drawn before: routine
   * enters it by its amount.
   */
  fold(who: number, payload: number | DomainEvent): void {
    this.fingerprint.fold(this.now, who, this.handled, payload, this.chance.draws)
  }

  /** The machine of a host number. */
  machine(number: number): Machine {
    return present(this.machines[number], 'a host number names a host')
  }

  /** The machine of a host name that is known to be one. */
  machineNamed(name: string): Machine {
    return this.machine(this.hostNumbers.get(name) ?? -1)
  }

  /** The program that a process runs. */
  rowOf({ program, machine }: Process): ProgramRow {
    return this.programs.rowOf(program, this.machine(machine).edition)
  }

  /** What code a living process runs and what it sees. */
  faceOf(process: Process): Face {
    const known = this.faces.get(process.id)
    if (known !== undefined) return known
    const row = this.rowOf(process)
    const face = { process, row, system: this.makeHost(this, process, row) }
    this.faces.set(process.id, face)
    return face
  }

  /** The same by the number of a process; undefined when it has ended. */
  findFace(id: ProcessId): Face | undefined {
    const known = this.faces.get(id)
    if (known !== undefined) return known
    const process = this.processes.get(id)
    return process && this.faceOf(process)
  }

  /** Runs other code under the same program names from now on. */
  replacePrograms(programs: ProgramTable): void {
    this.programs = programs
    this.faces = new InFlight()
  }

  /** Forgets an ended process. */
  forget(process: Process): void {
    this.processes.delete(process.id)
    this.faces.delete(process.id)
  }

  // What the network needs.

  launch(at: SimTime, rank: number, serial: number, packet: Packet): void {
    this.queue.push(at, rank, serial, packet, this.cause)
  }

  deliver(id: ProcessId, input: NetworkInput): void {
    this.handInput(id, input)
  }

  listener(host: number, port: number, address: string): ProcessId {
    const open = this.machines[host]?.listeners.find((listener) => {
      return listener.port === port && (listener.address === '' || listener.address === address)
    })
    return open?.process ?? 0
  }

  armLimit(process: ProcessId, connection: number, at: SimTime): void {
    const serial = (LIMIT_TIMER << TIMER_SHIFT) | (connection & 0xffffff)
    this.deadlines.arm(rankOf(TIMER, process), serial, at, this.cause)
  }

  disarmLimit(process: ProcessId, connection: number): void {
    const serial = (LIMIT_TIMER << TIMER_SHIFT) | (connection & 0xffffff)
    this.deadlines.disarm(rankOf(TIMER, process), serial)
  }

  restLimit(process: ProcessId, connection: number): void {
    const serial = (LIMIT_TIMER << TIMER_SHIFT) | (connection & 0xffffff)
    this.deadlines.rest(rankOf(TIMER, process), serial)
  }

  emit(host: number | null, event: NetworkEvent): void {
    this.tell(host, event)
  }

  emitTransient(host: number, event: NetworkEvent): void {
    this.tellRoutine(host, event)
  }

  recordPacket(packet: Packet, fate: 'delivered' | DropReason): void {
    const { from, to, kind, exchange } = packet
    this.sink.packet(this.now, from, to, kindCode(kind), exchange, fateCode(fate), sizeOf(packet))
  }

  // What programs need.

  /** Hands an input to a running process; nothing happens when it has ended. */
  handInput(id: ProcessId, input: ProgramInput): void {
    const face = this.findFace(id)
    if (face === undefined || face.process.status !== 'running') return
    face.row.program.handle(face.process.state, input, face.system as never)
  }

  /** Queues what happens to a process: its start, its end, or that it is up. */
  queueProcess(id: ProcessId, at: SimTime, what: keyof typeof PROCESS_SERIALS): void {
    this.queue.push(at, rankOf(PROCESS, id), PROCESS_SERIALS[what], null, this.cause)
  }

  // The trace.

  /**
   * Chronicles an event; everything that follows has it as its cause.
   *
   * @param date How the program that prints a line dates it; its text comes without the date.
   */
  tell<E extends DomainEvent>(host: number | null, event: E, date?: DateLine): void {
    this.hasNews ||= !RECURRING.has(event.kind)
    const { now: at, cause, handled, chance } = this
    this.notes?.push({ at, host, cause, handled, draws: chance.draws, event, date })
    this.seq += 1
    // A date says nothing that the time does not say.
    this.fold(host ?? -1, event)
    const machine = host === null ? undefined : this.machine(host)
    const wallClock = date && machine ? wallClockAt(machine.clock, at, this.worldConfig.startUs) : 0
    const whole = date === undefined ? event : dated(event, date, wallClock)
    this.sink.emit({ seq: this.seq, t: at, machine: machine?.name ?? null, cause, event: whole })
    this.cause = this.seq
  }

  /** Lets a time come without living through it. @param handled Events that were handled until then. */
  skipTo(now: SimTime, handled: number, draws: number): void {
    this.sink.skip?.(this.now, now)
    this.now = now
    this.roundEnd = this.endOfRound()
    this.skipped += handled - this.handled
    this.handled = handled
    this.chance.addDraws(draws - this.chance.draws)
  }

  tellRoutine<E extends DomainEvent>(host: number, event: E): void {
    const machine = this.machine(host).name
    this.sink.routine({ seq: this.seq, t: this.now, machine, cause: this.cause, event })
  }
}

/** What tells a timer from others of its process: its program's number for it, then its key. */
export function timerSerial(number: number, key: number): number {
  assert(key >= 0 && key <= 0xffffff, 'a timer key has 24 bits')
  return (number << TIMER_SHIFT) | key
}

/** The key of a timer's identity. */
export const timerKey = (serial: number): number => serial & 0xffffff
/** The number of a timer's name: 0 is the network's limit, programs count from 1. */
export const timerNumber = (serial: number): number => serial >>> TIMER_SHIFT
