// Checks a simulated run against real etcd.
//
// planner.ts simulates the scenario and lists what happened to the machines. replay.ts repeats that with
// real processes in a sandbox (sandbox.ts), and compare.ts pairs the outcomes that clients and
// operators can observe. departures.ts and other-seeds.ts explain differences. This file repeats
// real runs and draws the conclusion.

import type { SimTime } from '../../base/time.ts'
import { capabilitiesOf, type EtcdVersion, V3_VERSIONS } from '../../base/version.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import { isV3Registry } from '../../world/config.ts'
import { isDiscoveryHost } from '../../world/host-roles.ts'
import { differs, type Row } from './compare.ts'
import { isListedRace, isUnlisted } from './departures.ts'
import type { Installation } from './installations.ts'
import { explainRun } from './other-seeds.ts'
import type { CannotRun, Plan, PlanOptions } from './plan.ts'
import { createPlan } from './planner.ts'
import { type RealRun, replay } from './replay.ts'
import { findTool, requireSandbox } from './sandbox.ts'

/** A scenario that has been simulated and can run on the installed etcd releases. */
export interface Prepared {
  readonly plan: Plan
  readonly installations: ReadonlyMap<EtcdVersion, Installation>
  /** The real and the simulated patch releases, such as `etcd 3.5.16 (simulated: 3.5.30)`. */
  readonly releases: string
}

/** Simulates a scenario and selects the programs for its real run. It starts no real process. */
export function prepare(
  scenario: Scenario,
  available: readonly Installation[],
  options: PlanOptions = {},
): Prepared | CannotRun {
  const plan = createPlan(scenario, options)
  if ('reason' in plan) return plan
  const installations = new Map<EtcdVersion, Installation>()
  const releases = new Set<string>()
  // Any release with the v2 API can serve v2 discovery.
  const v2Servers = V3_VERSIONS.filter((version) => capabilitiesOf(version).hasV2Api)
  for (const { version, host, label } of plan.subjects) {
    const isService = isDiscoveryHost(plan.hosts[host]?.name ?? null)
    const accepted = isService && !isV3Registry(scenario.discovery) ? v2Servers : [version]
    const candidates = available.filter((one) => accepted.includes(one.version))
    const found = candidates.find((one) => one.version === version) ?? candidates[0]
    if (found === undefined) {
      const has = [...new Set(available.map(({ release }) => release))].join(', ') || 'none'
      return {
        reason: `${label}: it needs etcd ${accepted.join(' or ')} (found: ${has}). Pass --etcd DIR, or choose another version with --etcd-version`,
      }
    }
    installations.set(version, found)
    if (!isService) releases.add(`${found.release} (simulated: ${capabilitiesOf(version).release})`)
  }
  if (releases.size === 0) return { reason: 'it starts no etcd, so there is nothing to compare' }
  if (plan.operations.some(({ kind }) => kind === 'slow-disk') && findTool('strace') === undefined)
    return { reason: 'slow-disk needs strace. On Debian or Ubuntu: apt-get install strace' }
  return { plan, installations, releases: `etcd ${[...releases].sort().join(' and ')}` }
}

export interface ConfirmOptions {
  /** The number of real runs. Default: one, and a second if the first differs. */
  readonly repeat?: number | undefined
  readonly hasExactTimeouts?: boolean | undefined
  /** @param run Counts from 1. */
  readonly onProgress?: (run: number, at: SimTime) => void
  readonly onRun?: (run: number, result: RealRun) => void
}

export type Confirmation = {
  /** The rows of each real run. */
  readonly runs: readonly (readonly Row[])[]
} & (
  | { readonly answer: 'confirmed' }
  | { readonly answer: 'differs'; readonly difference: Row }
  | {
      readonly answer: 'intermittent' | 'inconclusive'
      readonly difference: Row
      readonly reason: string
    }
)

export const isUnaccepted = (row: Row): boolean => differs(row) && !isListedRace(row)

/** @throws {SimError} CONFIRM_NO_SANDBOX, CONFIRM_NO_ETCD. */
export async function confirm(
  { plan, installations }: Prepared,
  { repeat, hasExactTimeouts, onProgress, onRun }: ConfirmOptions = {},
): Promise<Confirmation> {
  requireSandbox()
  const runs: (readonly Row[])[] = []
  while (runs.length < (repeat ?? (runs[0]?.some(isUnaccepted) ? 2 : 1))) {
    const number = runs.length + 1
    const report = (at: SimTime) => onProgress?.(number, at)
    const result = await replay(plan, { installations, hasExactTimeouts, onProgress: report })
    onRun?.(number, result)
    runs.push(explainRun(plan, result))
  }
  return conclude(runs)
}

/**
 * A run is evidence of a difference unless its first difference has a caveat, because all later ones
 * may follow from that. Runs that agree do not outweigh such evidence. A listed race is no
 * difference, and any other known departure neither confirms a run nor counts against it.
 */
export function conclude(runs: Confirmation['runs']): Confirmation {
  const differences = runs.map((rows) => rows.filter(isUnlisted))
  const firsts = differences.flatMap(([row]) => row ?? [])
  const first = firsts.find(({ caveat }) => caveat === undefined) ?? firsts[0]
  if (first === undefined) {
    const difference = runs.flat().find(isUnaccepted)
    if (difference === undefined) return { answer: 'confirmed', runs }
    const reason = `the simulator has the known limit ${difference.departure}`
    return { answer: 'inconclusive', runs, difference, reason }
  }
  if (first.caveat !== undefined)
    return { answer: 'inconclusive', runs, difference: first, reason: first.caveat }
  const countRuns = ({ label }: Row) =>
    differences.filter((rows) => rows.some((row) => row.label === label)).length
  const difference = [first, ...differences.flat()].find(
    (row) => row.caveat === undefined && countRuns(row) === runs.length,
  )
  if (difference !== undefined) return { answer: 'differs', runs, difference }
  const reason = `${countRuns(first)} of ${runs.length} real runs had an outcome for which no seed was found`
  return { answer: 'intermittent', runs, difference: first, reason }
}
