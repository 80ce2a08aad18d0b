import type { Divergence } from './compare-lines.ts'
import { findEarlyBlocks } from './early-blocks.ts'
import type { BootRandom, Recording } from './recording.ts'

/**
 * Assumed values for timing that the recording omits or only bounds. fitting.ts searches over
 * these.
 */
export interface Guess {
  /** Election timeouts in ticks, keyed by `drawKey`. */
  readonly ticks: ReadonlyMap<string, number>
  /** Offset of a boot's Raft ticker from the phase that its log suggests, keyed by `bootKey`. */
  readonly phaseMs: ReadonlyMap<string, number>
  /** How long before the recorded step a machine's packet filter changed, keyed by `filterKey`. */
  readonly leadMs: ReadonlyMap<string, number>
  /**
   * Number of Raft entries added by a poll without a recorded count, keyed by the poll's start
   * time.
   */
  readonly reads: ReadonlyMap<number, number>
}

/** Uses only the recorded values. */
export const NO_GUESS: Guess = {
  ticks: new Map(),
  phaseMs: new Map(),
  leadMs: new Map(),
  reads: new Map(),
}

export function bootKey(machine: string, boot: number): string {
  return `${machine} ${boot}`
}

/** Identifies an election timeout draw by its zero-based position within a boot. */
export function drawKey(boot: string, position: number): string {
  return `${boot} ${position}`
}

/** Identifies one machine's packet filter change in the partition or heal at `atMs`. */
export function filterKey(atMs: number, machine: string): string {
  return `${atMs} ${machine}`
}

/** Ticker phases to try, within the 100 ms tick interval. */
const PHASES_MS = [10, 20, 30, 40, 50, 60, 70, 80, 90] as const
/** Offsets to try when the log shows the phase but may have been delivered late. */
const DELAYS_MS = [-10, -20, -30] as const
/** Filter lead times to try. The recorder took up to 50 ms to install its packet filters. */
const LEADS_MS = [15, 30, 45, 60] as const
/** A partition or heal is assumed to affect events at most this much later. */
const MAX_EFFECT_DELAY_MS = 4000

/** Returns the variations of a guess that might remove a divergence. */
export function nextGuesses(
  recording: Recording,
  guess: Guess,
  divergence: Divergence,
): readonly Guess[] {
  const boots = recording.expectedRandom.boots.filter(
    ({ raftStart_ms: startMs = Number.POSITIVE_INFINITY }) => startMs < divergence.atMs,
  )
  const own = boots.filter(({ machine }) => machine === divergence.machine)
  const others = boots.filter(({ machine }) => machine !== divergence.machine)
  return [
    ...varyTickerPhases([...own, ...others], guess),
    ...varyFilterLeads(recording, guess, divergence),
  ]
}

function varyFilterLeads(recording: Recording, guess: Guess, divergence: Divergence): Guess[] {
  const { environment, topology } = recording
  const changes = environment.filter(({ kind, t_ms: atMs }) => {
    // No guess is needed if the members' logs show when the partition took effect.
    const isOpen = kind === 'partition' && findEarlyBlocks(recording, atMs).length === 0
    const isFilter = isOpen || kind === 'heal'
    return isFilter && atMs < divergence.atMs && atMs > divergence.atMs - MAX_EFFECT_DELAY_MS
  })
  const machines = Object.keys(topology.machines)
  const others = machines.filter((machine) => machine !== divergence.machine)
  const groups = [[divergence.machine], machines, ...others.map((machine) => [machine])]
  return changes.reverse().flatMap(({ t_ms: atMs }) =>
    groups.flatMap((group) =>
      LEADS_MS.map((leadMs) => {
        const leads = group.map((machine) => [filterKey(atMs, machine), leadMs] as const)
        return { ...guess, leadMs: new Map([...guess.leadMs, ...leads]) }
      }),
    ),
  )
}

/**
 * Varies the ticker phase of each boot. If it campaigned, its log gives the phase up to the logging
 * delay.
 */
function varyTickerPhases(boots: readonly BootRandom[], guess: Guess): Guess[] {
  return boots.flatMap(({ machine, boot, timeouts = [] }) => {
    const hasCampaigned = timeouts.some((draw) => draw.campaign_ms !== undefined)
    return (hasCampaigned ? DELAYS_MS : PHASES_MS).map((phaseMs) => {
      const name = bootKey(machine, boot)
      return { ...guess, phaseMs: new Map([...guess.phaseMs, [name, phaseMs]]) }
    })
  })
}
