import { type Micros, ms, NEVER, seconds } from '../../base/time.ts'
import type { EtcdVersion } from '../../base/version.ts'
import type { Action } from '../../world/runtime/action.ts'
import type { PlannedStep } from '../../world/runtime/config.ts'
import type { Strike, Target } from './fault-generator.ts'
import { STRIKES } from './generators.ts'
import type { FuzzRandom } from './prng-streams.ts'

/** What a storm strikes. */
export interface StormPlace {
  readonly edition: EtcdVersion
  /** Names of the machines that can be struck. */
  readonly machines: readonly string[]
  /** From when to when faults happen; all are over at the end. */
  readonly from: Micros
  readonly until: Micros
  /** True: more than a minority of machines may be struck at once. */
  readonly isBeyond: boolean
  /** True: a leader is missed after a tenth of a second, and not after one. */
  readonly isQuick: boolean
  /** What starts a machine's etcd again; undefined where its machine does that by itself. */
  readonly starting?: (machine: string) => Action
  /** Kinds of faults that this storm has in any case. */
  readonly kinds?: readonly string[]
}

/** How long faults last: from less than a leader is missed to several elections. */
const LASTS = { least: ms(300), most: seconds(10) }
const QUICK_LASTS = { least: ms(30), most: seconds(3) }

/** The faults of a storm, and what they leave behind. */
export interface StormPlan {
  readonly steps: readonly PlannedStep[]
  /** Machines that never serve again. */
  readonly lost: readonly string[]
  /** From when on all others are on and connected. */
  readonly calmAt: Micros
}

/** Machines that are kept from the others, and until when. */
interface Absence {
  readonly until: Micros
  /** When the machine has noticed, and has caught up. */
  readonly calmAt: Micros
  readonly hits: number
  /** Whose processes have ended. */
  readonly ended: string | undefined
}

/**
 * Draws the faults of a storm: first which kinds it is made of, then each with its target, its beginning and its
 * own end. The target may be whoever leads or follows when it happens.
 *
 * Source: Groce et al., "Swarm Testing": a mix that leaves kinds out finds more than one that has them all.
 */
export function planStorm(random: FuzzRandom, place: StormPlace): StormPlan {
  const { machines, from, until, isBeyond } = place
  const kinds = random.shuffle('kinds', [...STRIKES.keys()])
  const mix = [...(place.kinds ?? []), ...kinds.slice(0, random.between('mix', 2, 8))]
  // A single member is struck as a whole.
  const minority = Math.max(1, Math.floor((machines.length - 1) / 2))
  const budget = isBeyond ? machines.length : minority
  const pause = place.isQuick
    ? random.span('calm', ms(10), seconds(1))
    : random.span('calm', ms(60), seconds(3))
  const steps: PlannedStep[] = []
  const lost: string[] = []
  const absences: Absence[] = []
  let at = from
  for (let number = 1; at < until; number += 1) {
    const now = absences.filter((one) => one.until > at)
    const room = budget - now.reduce((sum, { hits }) => sum + hits, 0)
    const { least, most } = place.isQuick ? QUICK_LASTS : LASTS
    const lastsUs = Math.min(random.span('lasts', least, most), until - at)
    const { target, finding } = drawTarget(random, place, number)
    const times = { lastsUs, leftUs: until - at }
    const struck = STRIKES.get(random.pick('kind', mix))?.(random, { ...target, ...times, room })
    const isOff = now.some(({ ended }) => ended !== undefined && ended === struck?.ended)
    // What a majority has forgotten never comes back, however long one waits.
    const isFatal = struck?.isLost === true && lost.length >= minority
    if (struck !== undefined && !isOff && !isFatal) {
      const violationExpected = finding !== undefined && JSON.stringify(struck.does).includes(finding.name)
      steps.push(...(violationExpected ? [{ at, does: finding }] : []), { at, does: struck.does })
      for (const { afterUs, does } of struck.later ?? []) steps.push({ at: at + afterUs, does })
      const { starting } = place
      const back = backOf(random, struck, { at, lastsUs: struck.lastsUs ?? lastsUs, starting })
      steps.push(...back.steps)
      const { at: until, calmAt } = back
      absences.push({ until, calmAt, hits: struck.hits, ended: struck.ended })
      if (struck.isLost === true && struck.ended !== undefined) lost.push(struck.ended)
    }
    at += random.between('next', 1, 2 * Math.floor(pause / 1000)) * 1000
  }
  const ends = absences.map((one) => one.calmAt).filter((end) => end !== NEVER)
  return { steps, lost, calmAt: Math.max(until, ...ends) }
}

const KILLED = ms(1)
/** How long a process that was started again needs to catch up. */
const STARTED = seconds(2)

/** When a machine is back, when it has caught up, and what has to be done for it. */
function backOf(
  random: FuzzRandom,
  { ended, afterUs }: Strike,
  when: { at: Micros; lastsUs: Micros; starting: StormPlace['starting'] },
): { readonly at: Micros; readonly calmAt: Micros; readonly steps: readonly PlannedStep[] } {
  const over = when.at + when.lastsUs
  if (ended === undefined || when.starting === undefined) {
    const isBack = ended === undefined
    return { at: isBack ? over : over + afterUs, calmAt: over + afterUs, steps: [] }
  }
  const at = over + KILLED + random.span('start again', ms(1), seconds(1))
  // A process that was asked to end may still be about it.
  const end = { kind: 'kill', machine: ended, program: 'etcd', signal: 'SIGKILL' } as const
  const steps = [
    { at: at - KILLED, does: end },
    { at, does: when.starting(ended) },
  ]
  if (afterUs === NEVER) return { at: NEVER, calmAt: NEVER, steps }
  return { at, calmAt: at + STARTED, steps }
}

/** A machine, or a name for whoever leads or follows then. */
function drawTarget(
  random: FuzzRandom,
  { machines, edition, starting, isQuick }: StormPlace,
  number: number,
): {
  readonly target: Omit<Target, 'room' | 'lastsUs' | 'leftUs'>
  readonly finding?: Extract<Action, { readonly kind: 'find' }>
} {
  const machine = random.pick('target', machines)
  const electionUs = isQuick ? ms(100) : seconds(1)
  const all = { machines, edition, electionUs, starting }
  if (!random.happens('by role', 50)) return { target: { machine, toEnd: machine, ...all } }
  const role = random.happens('leads', 80) ? 'leader' : 'follower'
  const name = `${role}-${number}`
  const toEnd = starting === undefined ? name : machine
  const target = { machine: name, toEnd, ...all }
  return { target, finding: { kind: 'find', role, name } }
}

/**
 * What a cluster needs from the time when all machines are on until all members agree; whole microseconds. Silent
 * connections are noticed, and votes may be split several times.
 */
export function healingTime({ edition }: Pick<StormPlace, 'edition'>): Micros {
  return edition === '3.4' ? seconds(5) + 6 * seconds(2) : seconds(15) + 6 * ms(400)
}
