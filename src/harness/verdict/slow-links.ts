// Over slow links, a member that works can fail its audit, and so gets a waiver. That must not also
// excuse a member that would be down anyway. A run with such a waiver is therefore checked a second
// time, with all faults ended before the audit. Only the failure of that audit counts.

import { impactOn } from '../../world/actions/impact.ts'
import type { Simulation } from '../engine/simulation.ts'
import type { Baseline } from './baseline.ts'
import { findSeparatingFault, isDelay } from './cut-off.ts'
import type { Exemption } from './exemption.ts'
import type { Decision } from './verdict.ts'

/** Returns what the second check holds the run to, or undefined if it needs none. */
export function toCheckWithoutDelays(
  run: Simulation,
  baseline: Baseline,
  { verdict, exemptions }: Decision & { readonly exemptions: readonly Exemption[] },
): Baseline | undefined {
  const isSlowed = (machine: string) => {
    const fault = findSeparatingFault(run, machine)
    return fault !== undefined && isDelay(fault) && !fault.action.lastsForever
  }
  const waived = exemptions.flatMap((one) => (one.kind === 'waiver' ? one.machine : []))
  const slowed = waived.filter((machine) => baseline.serving.includes(machine) && isSlowed(machine))
  if (verdict.kind === 'failed' || slowed.length === 0) return undefined
  const waivers = baseline.waivers.filter(({ machine }) => !slowed.includes(machine))
  const to = baseline.serving.filter((name) => !waivers.some(({ machine }) => machine === name))
  const audit = { audit: { ...Object(baseline.audit?.audit), to } }
  const delays = run.world.activeFaults.filter(isDelay).map(({ action }) => action)
  const impact = impactOn(delays, { from: '*', to: '*' })
  return { ...baseline, audit, waivers, drainUs: impact.kind === 'slows' ? impact.byUs : 0 }
}

export const failsRecovery = ({ verdict, failures }: Decision): boolean =>
  verdict.kind === 'failed' && failures.some((one) => one.isUnfinishedAudit && !one.knownBug)
