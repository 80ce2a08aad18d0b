import { present } from '../../base/assert.ts'
import { type Micros, NEVER } from '../../base/time.ts'
import type { Disk } from '../../sim/host/disk.ts'
import type { DomainEvent, JournalLine } from '../../sim/host/event.ts'
import type { ProcessId, Signal, StartOptions } from '../../sim/host/program.ts'
import type { DateLine, InitSystem, ListenResult } from '../../sim/host/system.ts'
import { type MachineClock, monotonicAt, trueDelay, wallClockAt } from '../../sim/kernel/clock.ts'
import { rankOf, TIMER } from '../../sim/kernel/event-priority.ts'
import { addressBehind, isEveryAddress, resolve } from '../../sim/network/dns.ts'
import { abortExchange, openExchange } from '../../sim/network/exchange.ts'
import type {
  Body,
  Endpoint,
  ExchangeId,
  Head,
  HttpRequest,
  Timeouts,
} from '../../sim/network/http.ts'
import { sendFurther } from '../../sim/network/request-stream.ts'
import { answerTo, dropServed, endOf, respondTo, writeTo } from '../../sim/network/server.ts'
import { type Core, timerSerial } from './core.ts'
import { CLOUD_INIT_PID, INIT_PID, type Machine } from './machines.ts'
import { DiskFace } from './process-disk.ts'
import { endProcess, signalProcess, spawnProcess } from './process-lifecycle.ts'
import type { Process } from './processes.ts'
import type { ProgramRow } from './programs.ts'

/**
 * Providers that lead a public address to a machine which does not have it itself, so that no program can listen
 * there. Only where a story names one: the address of a machine of nobody's is its own.
 */
const TRANSLATING: ReadonlySet<string> = new Set(['ec2', 'gce', 'azure'])

/** What a process sees of its machine. Holds no state of its own: a fork makes new ones. */
export class ProcessHost implements InitSystem {
  readonly process: ProcessId
  readonly machine: string
  readonly disk: Disk
  private readonly core: Core
  private readonly self: Process
  private readonly on: Machine
  private readonly row: ProgramRow
  private readonly timerRank: number
  /** By purpose; most programs draw nothing. */
  private streams: Map<string, number> | undefined

  constructor(core: Core, self: Process, row: ProgramRow) {
    this.row = row
    this.core = core
    this.self = self
    this.on = core.machine(self.machine)
    this.process = self.id
    this.timerRank = rankOf(TIMER, self.id)
    this.machine = this.on.name
    this.disk = new DiskFace(core, this.on, self)
  }

  monotonic(): Micros {
    return monotonicAt(this.on.clock, this.core.now)
  }

  wallClock(): Micros {
    return wallClockAt(this.on.clock, this.core.now, this.core.worldConfig.startUs)
  }

  setTimer(timer: string, key: number, delay: Micros): void {
    // A handler may go on for a moment after it has called `exit`.
    if (this.self.status === 'ended') return
    const { now, deadlines, cause } = this.core
    const at = now + trueDelay(this.on.clock, delay)
    deadlines.arm(this.timerRank, timerSerial(this.numberOf(timer), key), at, cause)
  }

  clearTimer(timer: string, key: number): void {
    this.core.deadlines.disarm(this.timerRank, timerSerial(this.numberOf(timer), key))
  }

  private numberOf(timer: string): number {
    return present(this.row.numbers.get(timer), 'a program declares its timers')
  }

  request(target: Endpoint, request: HttpRequest, timeouts: Timeouts): ExchangeId {
    if (this.self.status === 'ended') return 0
    const client = { process: this.process, host: this.on.number }
    const { clock } = this.on
    const limits = clock.driftPpm === 0 ? timeouts : inTrueTime(clock, timeouts)
    return openExchange(this.core.network, this.core, client, target, request, limits)
  }

  send(exchange: ExchangeId, body: Body): void {
    sendFurther(this.core.network, this.core, exchange, body)
  }

  closeSend(exchange: ExchangeId): void {
    sendFurther(this.core.network, this.core, exchange, null)
  }

  abort(exchange: ExchangeId): void {
    abortExchange(this.core.network, this.core, exchange)
  }

  listen(port: number, name = ''): ListenResult {
    if (this.self.status === 'ended') return 'listening'
    const { number, listeners } = this.on
    const address = isEveryAddress(name) ? '' : addressBehind(this.core.network, number, name)
    const isTaken = listeners.some((other) => {
      const isSame = other.address === address || other.address === '' || address === ''
      return other.port === port && isSame
    })
    if (isTaken) return 'address-in-use'
    this.on.listeners = [...listeners, { port, address, process: this.process }]
    return 'listening'
  }

  hasAddress(ip: string): boolean {
    const { worldConfig } = this.on
    const isPublic = worldConfig !== null && ip !== '' && worldConfig.publicIpv4 === ip
    if (isPublic && worldConfig.privateIpv4 !== '' && TRANSLATING.has(worldConfig.provider ?? '')) {
      return false
    }
    const found = resolve(this.core.network, this.on.number, ip)
    return found.kind === 'host' && found.number === this.on.number
  }

  respond(exchange: ExchangeId, head: Head): void {
    respondTo(this.core.network, this.core, exchange, head)
  }

  write(exchange: ExchangeId, body: Body): void {
    writeTo(this.core.network, this.core, exchange, body)
  }

  end(exchange: ExchangeId): void {
    endOf(this.core.network, this.core, exchange)
  }

  answer(exchange: ExchangeId, head: Head, body: Body): void {
    answerTo(this.core.network, this.core, exchange, head, body)
  }

  drop(exchange: ExchangeId): void {
    dropServed(this.core.network, this.core, exchange)
  }

  draw(purpose: string, low: number, high: number): number {
    this.streams ??= new Map()
    let stream = this.streams.get(purpose)
    if (stream === undefined) {
      stream = this.core.chance.stream(`${purpose} ${this.machine}`)
      this.streams.set(purpose, stream)
    }
    return this.core.chance.between(stream, low, high)
  }

  log(text: string, date?: DateLine): void {
    this.journal(this.self.source, this.self.pid, text, date)
  }

  logAs(source: string, text: string, position = 0): void {
    this.journal(source, source === 'systemd' ? INIT_PID : CLOUD_INIT_PID + position, text)
  }

  private journal(source: string, pid: number, text: string, date?: DateLine): void {
    const line: JournalLine = { kind: 'journal.line', source, pid, text }
    this.core.tell(this.on.number, line, date)
  }

  emit<E extends DomainEvent>(event: E): void {
    this.core.tell(this.on.number, event)
  }

  emitTransient<E extends DomainEvent>(event: E): void {
    this.core.tellRoutine(this.on.number, event)
  }

  notifyReady(): void {
    if (this.self.status !== 'ended') this.core.queueProcess(this.process, this.core.now, 'ready')
  }

  exit(code: number): void {
    endProcess(this.core, this.self, { code, signal: null })
  }

  exitBySignal(signal: Signal): void {
    endProcess(this.core, this.self, { code: null, signal })
  }

  spawn(program: string, source: string, options: StartOptions): ProcessId {
    return spawnProcess(this.core, this.on, { program, source, options, parent: this.process })
  }

  kill(process: ProcessId, signal: Signal): void {
    const child = this.core.processes.get(process)
    if (child !== undefined && child.machine === this.on.number)
      signalProcess(this.core, child, signal)
  }
}

/** Limits on a machine's own clock, in true time. */
function inTrueTime(clock: MachineClock, { dial, header, total }: Timeouts): Timeouts {
  const limit = (us: Micros): Micros => (us === NEVER ? NEVER : trueDelay(clock, us))
  return { dial: limit(dial), header: limit(header), total: limit(total) }
}
