import { type Micros, ms, NEVER, seconds } from '../../base/time.ts'
import type { EtcdVersion } from '../../base/version.ts'
import type { Action } from '../../world/runtime/action.ts'
import type { ScheduledStep } from '../../world/runtime/config.ts'
import type { FaultContext, GeneratedFault } from './fault-generator.ts'
import { FAULT_GENERATORS } from './generators.ts'
import type { FuzzRandom } from './prng-streams.ts'

export interface FaultScheduleOptions {
  readonly etcdVersion: EtcdVersion
  /** Names of the machines that faults may target. */
  readonly machines: readonly string[]
  /** Start and end of the fault phase. All faults are healed by `until`. */
  readonly from: Micros
  readonly until: Micros
  /** Whether faults may make a majority of the machines unavailable at once. */
  readonly allowQuorumLoss: boolean
  /** Whether the election timeout is 100 ms instead of 1 s. */
  readonly hasFastElections: boolean
  /** Returns the action that restarts etcd on a machine. Undefined if systemd restarts it. */
  readonly startAction?: (machine: string) => Action
  /** Fault kinds that are always included in the mix. */
  readonly kinds?: readonly string[]
}

/** Fault durations range from less than an election timeout to several elections. */
const DURATIONS = { min: ms(300), max: seconds(10) }
const FAST_DURATIONS = { min: ms(30), max: seconds(3) }

/** The faults of a fuzz run and their lasting effects. */
export interface FaultSchedule {
  readonly steps: readonly ScheduledStep[]
  /** Machines that fail permanently. */
  readonly lost: readonly string[]
  /** The time by which all other machines are running and connected again. */
  readonly recoveredAt: Micros
}

/** A period during which a fault makes machines unavailable. */
interface Outage {
  readonly until: Micros
  /** The time by which the machines have reconnected and caught up. */
  readonly recoveredAt: Micros
  readonly affected: number
  /** The machine whose etcd was killed, if any. */
  readonly killed: string | undefined
}

/**
 * Generates a fault schedule: first a random subset of fault kinds, then each fault's target, start
 * and duration. A target can be a role, such as the leader at that time.
 *
 * Source: Groce et al., "Swarm Testing": runs that omit some features find more bugs than runs that
 * use all of them.
 */
export function generateFaultSchedule(
  random: FuzzRandom,
  options: FaultScheduleOptions,
): FaultSchedule {
  const { machines, from, until, allowQuorumLoss } = options
  const kinds = random.shuffle('kinds', [...FAULT_GENERATORS.keys()])
  const mix = [...(options.kinds ?? []), ...kinds.slice(0, random.between('mix', 2, 8))]
  // In a single-member cluster, faults may hit the only member.
  const minority = Math.max(1, Math.floor((machines.length - 1) / 2))
  const maxUnavailable = allowQuorumLoss ? machines.length : minority
  const pause = options.hasFastElections
    ? random.duration('calm', ms(10), seconds(1))
    : random.duration('calm', ms(60), seconds(3))
  const steps: ScheduledStep[] = []
  const lost: string[] = []
  const outages: Outage[] = []
  let at = from
  for (let number = 1; at < until; number += 1) {
    const active = outages.filter((outage) => outage.until > at)
    const budget = maxUnavailable - active.reduce((sum, { affected }) => sum + affected, 0)
    const { min, max } = options.hasFastElections ? FAST_DURATIONS : DURATIONS
    const durationUs = Math.min(random.duration('lasts', min, max), until - at)
    const { target, select } = drawTarget(random, options, number)
    const times = { durationUs, remainingUs: until - at }
    const fault = FAULT_GENERATORS.get(random.pick('kind', mix))?.(random, {
      ...target,
      ...times,
      budget,
    })
    const isOff = active.some(({ killed }) => killed !== undefined && killed === fault?.killed)
    // A cluster cannot recover if a majority loses its data.
    const isFatal = fault?.isLost === true && lost.length >= minority
    if (fault !== undefined && !isOff && !isFatal) {
      const usesAlias = select !== undefined && JSON.stringify(fault.action).includes(select.name)
      steps.push(...(usesAlias ? [{ at, action: select }] : []), { at, action: fault.action })
      for (const { afterUs, action } of fault.followUps ?? [])
        steps.push({ at: at + afterUs, action })
      const { startAction } = options
      const recovery = planRecovery(random, fault, {
        at,
        durationUs: fault.durationUs ?? durationUs,
        startAction,
      })
      steps.push(...recovery.steps)
      const { at: until, recoveredAt } = recovery
      outages.push({ until, recoveredAt, affected: fault.affected, killed: fault.killed })
      if (fault.isLost === true && fault.killed !== undefined) lost.push(fault.killed)
    }
    at += random.between('next', 1, 2 * Math.floor(pause / 1000)) * 1000
  }
  const ends = outages.map((outage) => outage.recoveredAt).filter((end) => end !== NEVER)
  return { steps, lost, recoveredAt: Math.max(until, ...ends) }
}

const KILL_US = ms(1)
/** Time for a restarted process to catch up. */
const CATCH_UP_US = seconds(2)

/** Returns when a fault's machines are back and caught up, and the steps that restart them. */
function planRecovery(
  random: FuzzRandom,
  { killed, recoveryUs }: GeneratedFault,
  when: { at: Micros; durationUs: Micros; startAction: FaultScheduleOptions['startAction'] },
): { readonly at: Micros; readonly recoveredAt: Micros; readonly steps: readonly ScheduledStep[] } {
  const healedAt = when.at + when.durationUs
  if (killed === undefined || when.startAction === undefined) {
    const isBack = killed === undefined
    return {
      at: isBack ? healedAt : healedAt + recoveryUs,
      recoveredAt: healedAt + recoveryUs,
      steps: [],
    }
  }
  const at = healedAt + KILL_US + random.duration('start again', ms(1), seconds(1))
  // A process that received SIGTERM may still be shutting down.
  const end = { kind: 'kill', machine: killed, program: 'etcd', signal: 'SIGKILL' } as const
  const steps = [
    { at: at - KILL_US, action: end },
    { at, action: when.startAction(killed) },
  ]
  if (recoveryUs === NEVER) return { at: NEVER, recoveredAt: NEVER, steps }
  return { at, recoveredAt: at + CATCH_UP_US, steps }
}

/** Picks a machine, or an alias for the leader or a follower at the time of the fault. */
function drawTarget(
  random: FuzzRandom,
  { machines, etcdVersion, startAction, hasFastElections }: FaultScheduleOptions,
  number: number,
): {
  readonly target: Omit<FaultContext, 'budget' | 'durationUs' | 'remainingUs'>
  readonly select?: Extract<Action, { readonly kind: 'select' }>
} {
  const machine = random.pick('target', machines)
  const electionUs = hasFastElections ? ms(100) : seconds(1)
  const all = { machines, etcdVersion, electionUs, startAction }
  if (!random.happens('by role', 50)) return { target: { machine, killTarget: machine, ...all } }
  const role = random.happens('leads', 80) ? 'leader' : 'follower'
  const name = `${role}-${number}`
  const killTarget = startAction === undefined ? name : machine
  const target = { machine: name, killTarget, ...all }
  return { target, select: { kind: 'select', role, name } }
}

/**
 * Returns the microseconds that a cluster may take to converge once all machines are up. Allows for
 * detecting dead connections and for several split votes.
 */
export function convergenceTimeUs({
  etcdVersion,
}: Pick<FaultScheduleOptions, 'etcdVersion'>): Micros {
  return etcdVersion === '3.4' ? seconds(5) + 6 * seconds(2) : seconds(15) + 6 * ms(400)
}
