import { ms } from '../../../src/base/time.ts'
import { bootName, drawName, type Guess, NO_GUESS } from './guess.ts'
import type { BootRandom, Recording, TimeoutDraw } from './recording.ts'
import { recordingMs, worldTime } from './rules.ts'
import { tickerStart, ticksUntilStanding } from './ticker.ts'

const TICK_MS = 100
const CANCELLED = 'publish error: etcdserver: request cancelled'
/** A server that stops does not do so at the recorded millisecond. */
const STOPPING_MS = 1000

/** A proxy tells of its endpoints at most so long after it has shuffled them. */
const SAME_SHUFFLE_MS = 500

/** A draw that a process of a machine makes. */
export interface AskedDraw {
  readonly machine: string
  readonly boot: number
  readonly low: number
  readonly high: number
  /** Microseconds since the start of the world. */
  readonly nowUs: number
}

/** A draw of an election timeout that a simulated process made. */
export interface MadeDraw {
  readonly atMs: number
  readonly ticks: number
}

/** E5: what chance decided in a recorded run, for draws that no count over all starts can name. */
export class RecordedDraws {
  /** The draws of an election timeout that were made, by their boot. */
  readonly drawn = new Map<string, MadeDraw[]>()
  /** When the ticker of each boot began, in milliseconds of the recording. */
  private readonly tickersMs = new Map<string, number>()
  private readonly guess: Guess
  private readonly boots: ReadonlyMap<string, BootRandom>
  private readonly orders: Recording['expectedRandom']['proxyEndpoints']
  private readonly shuffles = new Map<string, number[]>()
  /** When publications of a stopping server were cancelled, by the machine. */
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
    this.boots = new Map(boots.map((boot) => [bootName(boot.machine, boot.boot), boot]))
  }

  /** From the end of all preparations until Raft starts; undefined when that was not recorded. */
  raftStartTime({ machine, boot, low, nowUs }: AskedDraw): number | undefined {
    const name = bootName(machine, boot)
    const random = this.boots.get(name)
    if (random?.raftStart_ms === undefined) return undefined
    const startMs = tickerStart(random, random.raftStart_ms) + (this.guess.phaseMs.get(name) ?? 0)
    const waitUs = Math.max(low, Math.round(worldTime(startMs) - nowUs))
    this.tickersMs.set(name, recordingMs(nowUs + waitUs))
    return waitUs
  }

  /**
   * The election timeout that this draw of a boot gave, in ticks; undefined for a machine of which
   * nothing was recorded. One of which only bounds are known and that never ran out is as long as it
   * can have been; one that ran out lies in the middle.
   *
   * @throws {Error} when the recorded value is none that the draw can give.
   */
  electionTimeout({ machine, boot, low, high, nowUs }: AskedDraw): number | undefined {
    const name = bootName(machine, boot)
    const timeouts = this.boots.get(name)?.timeouts
    if (timeouts === undefined) return undefined
    const drawn = this.drawn.get(name) ?? []
    const ticks = this.ticksFor(name, drawn.length, recordingMs(nowUs)) ?? high
    this.drawn.set(name, [...drawn, { atMs: recordingMs(nowUs), ticks }])
    if (ticks >= low && ticks <= high) return ticks
    throw new Error(`an election timeout of ${ticks} ticks on ${machine}: no draw gives it`)
  }

  private ticksFor(boot: string, position: number, nowMs: number): number | undefined {
    const draw = this.boots.get(boot)?.timeouts?.[position]
    if (draw === undefined) return undefined
    const guessed = this.guess.ticks.get(drawName(boot, position))
    if (guessed !== undefined) return guessed
    const tickerMs = this.tickersMs.get(boot)
    const timely = tickerMs === undefined ? undefined : ticksUntilStanding(draw, tickerMs, nowMs)
    return timely ?? ticksOf(draw)
  }

  /** Whether a stopping server's publication is cancelled once more: 1 as often as it was just then. */
  choice({ machine, nowUs }: AskedDraw): number {
    const [next = Number.POSITIVE_INFINITY] = this.cancelledMs.get(machine) ?? []
    if (Math.abs(next - recordingMs(nowUs)) > STOPPING_MS) return 0
    this.cancelledMs.get(machine)?.shift()
    return 1
  }

  /**
   * The next draw of a proxy that shuffles its endpoints: only the first order of a process was
   * recorded, later ones are taken to be the same. Undefined when another number of endpoints is
   * shuffled.
   */
  proxyPlace({ machine, high, nowUs }: AskedDraw): number | undefined {
    const pending = this.shuffles.get(machine) ?? []
    if (pending.length === 0) {
      const orders = this.orders.filter((order) => order.machine === machine)
      const soonMs = recordingMs(nowUs) + SAME_SHUFFLE_MS
      const last = orders.findLast(({ t_ms: atMs }) => atMs <= soonMs) ?? orders[0]
      const recorded = last?.endpoints ?? []
      pending.push(...shuffleDraws([...recorded].sort(), recorded))
      this.shuffles.set(machine, pending)
    }
    const place = pending.shift()
    return place === undefined || place > high ? undefined : place
  }
}

/**
 * The draws of a shuffle that leads from one order to another: each puts the next item at a place
 * among those before it, whose item takes its own.
 */
export function shuffleDraws(from: readonly string[], to: readonly string[]): readonly number[] {
  const order = [...to]
  const draws: number[] = []
  for (let at = from.length - 1; at > 0; at -= 1) {
    const place = order.indexOf(from[at] ?? '')
    draws.unshift(place)
    const [mine = '', theirs = ''] = [order[at], order[place]]
    order[at] = theirs
    order[place] = mine
  }
  return draws
}

/** Undefined when nothing is known of a draw. */
function ticksOf({ timeout_ms: bounds, campaign_ms: campaignMs }: TimeoutDraw): number | undefined {
  if (bounds === undefined) return undefined
  if (campaignMs === undefined) return bounds.max / TICK_MS
  return Math.floor((bounds.min + bounds.max) / 2 / TICK_MS)
}

/** E5: times from each start of a machine until its process begins, in microseconds. */
export function startTimes(
  { expectedRandom }: Recording,
  machine: string,
  played: readonly number[],
): readonly number[] {
  return played.map((number) => {
    const boot = expectedRandom.boots.find((one) => one.machine === machine && one.boot === number)
    if (boot?.processStart_ms === undefined) return TYPICAL_START_US
    return Math.max(0, ms(boot.processStart_ms - boot.start_ms))
  })
}

const TYPICAL_START_US = 12_000
