import { ms } from '../../../src/base/time.ts'
import { formatRetryInterval, retryDelaySeconds } from '../../../src/etcd/v04/boot/join.ts'
import type { BootRandom, Recording } from './recording.ts'
import { startOperations } from './topology.ts'

/** A request for a random integer in `[low, high]`, made by one boot of a machine. */
export interface DrawRequest {
  readonly machine: string
  readonly boot: number
  readonly low: number
  readonly high: number
  /** Microseconds since the start of the recording. */
  readonly nowUs: number
}

/**
 * R1, R2: derives the values of random draws from a recording. These draws are identified by boot
 * and time, because their position in the PRNG stream is unknown.
 */
export class RecordedDraws {
  private readonly recording: Recording
  private readonly boots: ReadonlyMap<string, BootRandom>

  constructor(recording: Recording) {
    this.recording = recording
    this.boots = new Map(
      recording.expectedRandom.boots.map((boot) => [`${boot.machine} ${boot.boot}`, boot]),
    )
  }

  boot(machine: string, boot: number): BootRandom | undefined {
    return this.boots.get(`${machine} ${boot}`)
  }

  /** R1: time from a restart's first journal line until it contacts its peers or exits. */
  replayTime({ machine, boot, low, high }: DrawRequest): number {
    const random = this.boot(machine, boot)
    const exit = this.recording.exits.find(
      (end) => end.machine === machine && end.boot === boot && end.by === 'itself',
    )
    const endMs = random?.networkStart_ms ?? exit?.ran_ms ?? 0
    return clamp(ms(endMs - (random?.processStart_ms ?? 0)), low, high)
  }

  /** R1: time from a standby's promotion until it has replayed its old log and starts Raft. */
  returnTime({ machine, boot, low, high, nowUs }: DrawRequest): number {
    const lines = (this.recording.logs[machine] ?? []).filter((line) => line.boot === boot)
    const joined = lines.filter(({ line }) => line.includes('join through leader'))
    const nearest = [...joined].sort((a, b) => distance(a.t_ms, nowUs) - distance(b.t_ms, nowUs))[0]
    const started = lines.find(
      ({ t_ms, line }) => t_ms >= (nearest?.t_ms ?? 0) && line.includes('starting in peer mode'),
    )
    return clamp(ms((started?.t_ms ?? 0) - (nearest?.t_ms ?? 0)), low, high)
  }

  /** R1: time from now until Raft starts and the ports open. */
  openingTime({ machine, boot, low, high, nowUs }: DrawRequest): number {
    const start = startOperations(this.recording).find(
      (operation) => operation.machine === machine && operation.boot === boot,
    )
    const startedMs = this.boot(machine, boot)?.raftStart_ms
    if (start === undefined || startedMs === undefined) return low
    return clamp(ms(start.t_ms + startedMs) - nowUs, low, high)
  }

  /**
   * R2: returns the draw that yields the recorded retry interval, or undefined if none was
   * recorded.
   */
  retryUnits({ machine, boot }: DrawRequest): number | undefined {
    const random = this.boot(machine, boot)
    if (random === undefined || !hasRetried(random)) return undefined
    return retryDraw(random)
  }

  /**
   * R2: makes an election timer fire at the next recorded expiry if that is in range. Other timers
   * did not fire in the recording and get the maximum timeout.
   */
  electionTimeout({ machine, boot, low, high, nowUs }: DrawRequest): number {
    const ends = this.boot(machine, boot)?.electionTimeouts_ms ?? []
    const next = ends.map((end) => ms(end.t_ms)).find((at) => at > nowUs + SIMULTANEOUS_US)
    if (next === undefined || next - nowUs > high) return high
    return clamp(Math.round(next - nowUs), low, high)
  }

  /**
   * R2: returns the index in `others` of the member that the recorded leader removed at about this
   * time.
   */
  removalIndex(request: DrawRequest, others: readonly string[]): number | undefined {
    const choices = this.recording.expectedRandom.removalChoices ?? []
    const nearest = [...choices]
      .filter((choice) => choice.machine === request.machine && choice.boot === request.boot)
      .sort((a, b) => distance(a.t_ms, request.nowUs) - distance(b.t_ms, request.nowUs))[0]
    const index = nearest === undefined ? -1 : others.indexOf(nearest.removed)
    return index < 0 ? undefined : index
  }
}

const SIMULTANEOUS_US = 1_000

function distance(tMs: number, nowUs: number): number {
  return Math.abs(ms(tMs) - nowUs)
}

function clamp(value: number, low: number, high: number): number {
  return Math.min(high, Math.max(low, Math.round(value)))
}

function hasRetried(boot: BootRandom): boolean {
  return boot.retryInterval_s !== undefined || boot.retryIntervalLogged_s !== undefined
}

/**
 * Finds the draw (50 to 99 units of 50 ms) that matches both recorded values: the log rounds it to
 * one decimal, and the sleep truncates it to whole seconds.
 */
function retryDraw(boot: BootRandom): number {
  const { retryInterval_s: slept, retryIntervalLogged_s: logged } = boot
  for (let draw = 50; draw <= 99; draw += 1) {
    const fitsSleep = slept === undefined || retryDelaySeconds(null, draw) === slept
    const fitsLog = logged === undefined || Number(formatRetryInterval(null, draw)) === logged
    if (fitsSleep && fitsLog) return draw
  }
  throw new Error(`no draw yields a retry interval logged as ${logged} s and slept as ${slept} s`)
}
