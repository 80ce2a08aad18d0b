import { ms } from '../../../src/base/time.ts'
import { bootKey, drawKey, type Guess, NO_GUESS } from './guess.ts'
import type { BootRandom, Recording, TimeoutDraw } from './recording.ts'
import { recordingMs, worldTime } from './rules.ts'
import { inferTickerStart, ticksUntilCampaign } from './ticker.ts'

const TICK_MS = 100
const CANCELLED = 'publish error: etcdserver: request cancelled'
/** Allowed difference between the recorded and simulated time of a server's shutdown. */
const SHUTDOWN_TOLERANCE_MS = 1000

/** Maximum delay between a proxy shuffling its endpoints and logging them. */
const SAME_SHUFFLE_MS = 500

/** A request for a random integer in `[low, high]`, made by one boot of a machine. */
export interface DrawRequest {
  readonly machine: string
  readonly boot: number
  readonly low: number
  readonly high: number
  /** Microseconds since the start of the simulation. */
  readonly nowUs: number
}

/** An election timeout that a simulated process drew. */
export interface DrawnTimeout {
  readonly atMs: number
  readonly ticks: number
}

/**
 * E5: derives the values of random draws from a recording. These draws are identified per boot,
 * because their position in the machine's PRNG stream is unknown.
 */
export class RecordedDraws {
  /** The election timeouts drawn so far, keyed by `bootKey`. */
  readonly drawn = new Map<string, DrawnTimeout[]>()
  /** Start of each boot's Raft ticker, in recording milliseconds. */
  private readonly tickersMs = new Map<string, number>()
  private readonly guess: Guess
  private readonly boots: ReadonlyMap<string, BootRandom>
  private readonly orders: Recording['expectedRandom']['proxyEndpoints']
  private readonly shuffles = new Map<string, number[]>()
  /** Times at which a stopping server logged a cancelled publish request, by machine. */
  private readonly cancelledMs: ReadonlyMap<string, number[]>

  constructor(recording: Recording, guess: Guess = NO_GUESS) {
    const { boots, proxyEndpoints } = recording.expectedRandom
    this.guess = guess
    this.orders = proxyEndpoints
    this.cancelledMs = new Map(
      Object.entries(recording.logs).map(([machine, lines]) => [
        machine,
        lines.filter(({ msg }) => msg?.endsWith(CANCELLED) === true).map(({ t_ms: atMs }) => atMs),
      ]),
    )
    this.boots = new Map(boots.map((boot) => [bootKey(boot.machine, boot.boot), boot]))
  }

  /** Returns the microseconds from now until Raft starts, or undefined if that was not recorded. */
  raftStartTime({ machine, boot, low, nowUs }: DrawRequest): number | undefined {
    const name = bootKey(machine, boot)
    const random = this.boots.get(name)
    if (random?.raftStart_ms === undefined) return undefined
    const startMs =
      inferTickerStart(random, random.raftStart_ms) + (this.guess.phaseMs.get(name) ?? 0)
    const waitUs = Math.max(low, Math.round(worldTime(startMs) - nowUs))
    this.tickersMs.set(name, recordingMs(nowUs + waitUs))
    return waitUs
  }

  /**
   * Returns a boot's next election timeout in ticks, or undefined if none were recorded for it. If
   * only bounds are known, a timeout that never fired gets the upper bound and one that fired gets
   * the midpoint.
   *
   * @throws {Error} if the recorded value is outside the range of the draw.
   */
  electionTimeout({ machine, boot, low, high, nowUs }: DrawRequest): number | undefined {
    const name = bootKey(machine, boot)
    const timeouts = this.boots.get(name)?.timeouts
    if (timeouts === undefined) return undefined
    const drawn = this.drawn.get(name) ?? []
    const ticks = this.ticksFor(name, drawn.length, recordingMs(nowUs)) ?? high
    this.drawn.set(name, [...drawn, { atMs: recordingMs(nowUs), ticks }])
    if (ticks >= low && ticks <= high) return ticks
    throw new Error(
      `an election timeout of ${ticks} ticks on ${machine} is outside the range of the draw`,
    )
  }

  private ticksFor(boot: string, position: number, nowMs: number): number | undefined {
    const draw = this.boots.get(boot)?.timeouts?.[position]
    if (draw === undefined) return undefined
    const guessed = this.guess.ticks.get(drawKey(boot, position))
    if (guessed !== undefined) return guessed
    const tickerMs = this.tickersMs.get(boot)
    const exact = tickerMs === undefined ? undefined : ticksUntilCampaign(draw, tickerMs, nowMs)
    return exact ?? estimateTicks(draw)
  }

  /**
   * Decides the Go `select` in a stopping server's publish loop. Returns 1 (one more cancelled
   * attempt) once for each cancellation recorded around this time.
   */
  selectCase({ machine, nowUs }: DrawRequest): number {
    const [next = Number.POSITIVE_INFINITY] = this.cancelledMs.get(machine) ?? []
    if (Math.abs(next - recordingMs(nowUs)) > SHUTDOWN_TOLERANCE_MS) return 0
    this.cancelledMs.get(machine)?.shift()
    return 1
  }

  /**
   * Returns the next draw of a proxy's endpoint shuffle. Only the first order of a process was
   * recorded, and later ones are assumed to be equal. Returns undefined if the number of endpoints
   * differs.
   */
  proxyShuffleIndex({ machine, high, nowUs }: DrawRequest): number | undefined {
    const pending = this.shuffles.get(machine) ?? []
    if (pending.length === 0) {
      const orders = this.orders.filter((order) => order.machine === machine)
      const soonMs = recordingMs(nowUs) + SAME_SHUFFLE_MS
      const last = orders.findLast(({ t_ms: atMs }) => atMs <= soonMs) ?? orders[0]
      const recorded = last?.endpoints ?? []
      pending.push(...shuffleDraws([...recorded].sort(), recorded))
      this.shuffles.set(machine, pending)
    }
    const index = pending.shift()
    return index === undefined || index > high ? undefined : index
  }
}

/**
 * Returns the draws with which a Fisher-Yates shuffle turns `from` into `to`. Each draw is the
 * index with which the next item is swapped.
 */
export function shuffleDraws(from: readonly string[], to: readonly string[]): readonly number[] {
  const order = [...to]
  const draws: number[] = []
  for (let at = from.length - 1; at > 0; at -= 1) {
    const index = order.indexOf(from[at] ?? '')
    draws.unshift(index)
    const [mine = '', theirs = ''] = [order[at], order[index]]
    order[at] = theirs
    order[index] = mine
  }
  return draws
}

/** Estimates a timeout from its recorded bounds, if there are any. */
function estimateTicks({
  timeout_ms: bounds,
  campaign_ms: campaignMs,
}: TimeoutDraw): number | undefined {
  if (bounds === undefined) return undefined
  if (campaignMs === undefined) return bounds.max / TICK_MS
  return Math.floor((bounds.min + bounds.max) / 2 / TICK_MS)
}

/** E5: returns the start-up delay of each of the given boots, in microseconds. */
export function startTimes(
  { expectedRandom }: Recording,
  machine: string,
  bootNumbers: readonly number[],
): readonly number[] {
  return bootNumbers.map((number) => {
    const boot = expectedRandom.boots.find(
      (entry) => entry.machine === machine && entry.boot === number,
    )
    if (boot?.processStart_ms === undefined) return TYPICAL_START_US
    return Math.max(0, ms(boot.processStart_ms - boot.start_ms))
  })
}

const TYPICAL_START_US = 12_000
