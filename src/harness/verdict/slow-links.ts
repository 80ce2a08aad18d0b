// Over slow or lossy links, or with a slow disk, a member that works can fail its audit. It therefore gets a
// waiver, or the audit leaves it out. That must not also excuse a member that would be down anyway. Such a
// run is checked a second time, with those faults ended before the audit. Only the failure of that audit counts.

import type { ActiveFault } from '../../world/actions/action.ts'
import { SLOWING } from '../../world/actions/action-properties.ts'
import { impactOf } from '../../world/actions/impact.ts'
import type { Simulation } from '../engine/simulation.ts'
import type { Baseline } from './baseline.ts'
import { findSeparatingFault } from './cut-off.ts'
import type { Exemption } from './exemption.ts'
import type { Decision } from './verdict.ts'

const isLastingSlowness = ({ action }: ActiveFault): boolean =>
  action.durationUs === undefined && SLOWING.some((kind) => kind === action.kind)

/** Returns what the second check holds the run to, or undefined if it needs none. */
export function toCheckWithoutSlowness(
  run: Simulation,
  baseline: Baseline,
  { verdict, exemptions }: Decision & { readonly exemptions: readonly Exemption[] },
): Baseline | undefined {
  const faults = run.world.activeFaults.filter(isLastingSlowness)
  if (verdict.kind === 'failed' || faults.length === 0) return undefined
  const isSlowed = (machine: string) =>
    faults.some((one) => one === findSeparatingFault(run, machine))
  const { voters } = run.world.membership.current
  const serving = [...new Set([...baseline.serving, ...voters.filter(isSlowed)])]
  const isWaived = exemptions.some(
    (one) => one.kind === 'waiver' && serving.includes(one.machine) && isSlowed(one.machine),
  )
  if (!isWaived && !faults.some(({ action }) => action.lastsForever)) return undefined
  const waivers = baseline.waivers.filter(({ machine }) => !isSlowed(machine))
  const to = serving.filter((name) => !waivers.some(({ machine }) => machine === name))
  if (to.length === 0) return undefined
  const audit = { audit: { ...Object(baseline.audit?.audit), to } }
  const drainUs = faults.reduce((sum, { action }) => {
    const impact = impactOf(action, { from: '*', to: '*' })
    return sum + (impact.kind === 'slows' ? impact.byUs : 0)
  }, 0)
  return { ...baseline, serving, audit, waivers, drainUs }
}

export const failsRecovery = ({ verdict, failures }: Decision): boolean =>
  verdict.kind === 'failed' && failures.some((one) => one.isUnfinishedAudit && !one.knownBug)
