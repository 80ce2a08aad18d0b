// When the steps of a run have disturbed which hosts. The verdict and the search both read this.

import type { Cause } from '../../analysis/invariants/cause.ts'
import { formatAction } from '../../analysis/render/format-action.ts'
import { ms, type SimTime, seconds } from '../../base/time.ts'
import { maxStallAfter } from '../../sim/network/link.ts'
import type { Action } from '../../world/actions/action.ts'
import { endsEtcd, hasProperty, isFault, isHarmful } from '../../world/actions/action-properties.ts'
import { type Effect, findEnd, isEffective } from '../../world/actions/effects.ts'
import { impactOf, overridesState } from '../../world/actions/impact.ts'
import { listHosts } from '../../world/actions/role-aliases.ts'
import { isDiscoveryHost } from '../../world/host-roles.ts'
import { isEtcd } from '../../world/processes/is-etcd.ts'
import { type RunView, recordsOf } from './run-view.ts'

/** A period in which a step has disturbed some hosts. */
export interface Disturbance extends Pick<Effect, 'action' | 'origin'> {
  readonly cause: Cause
  readonly from: SimTime
  /** The end of the step's effect, and of TCP's backoff after it. */
  readonly until: SimTime
  /** Later than `until` if the step has ended etcd, which took longer to serve again. */
  readonly recoveredAt: SimTime
}

/** The time for a member that has opened its ports to elect a leader, or to catch up with one. */
export const SETTLE_US = seconds(5)

/** Returns the time by which a member that was down serves again. Infinite if it has not restarted. */
export const findRecovery = (run: RunView, host: string, after: SimTime): SimTime =>
  (recordsOf(run, 'server.listening', host).find(({ t }) => t > after)?.t ?? Infinity) + SETTLE_US

/** Lists the harmful steps that had an effect. */
export function listDisturbances(run: RunView): readonly Disturbance[] {
  const { all } = run.world.effects
  return all.flatMap((effect, index) => {
    const { action, origin, at } = effect
    if (!isHarmful(action) || action.kind === 'expire' || !isEffective(effect)) return []
    // No event says when an application serves again.
    const isOfApp = (host: string) =>
      (action.kind === 'kill' && !isEtcd(action.program)) || !runsEtcd(run, host)
    const recoveries = (endsEtcd(action) ? listHosts(action) : []).map((host) =>
      isOfApp(host) ? findEnd(effect) + SETTLE_US : findRecovery(run, host, at),
    )
    const cause = { at, text: formatAction(action) }
    return listPeriods(effect, all.slice(index + 1)).map(([from, end]) => {
      const until = end + maxStallAfter(end - from)
      return { action, origin, cause, from, until, recoveredAt: Math.max(until, ...recoveries) }
    })
  })
}

/** Returns when an effect has acted: from its start to its end, except while a later step has suspended it. */
function listPeriods(effect: Effect, following: readonly Effect[]) {
  const { action, at } = effect
  if (endsEtcd(action)) return [[at, at] as const]
  const end = findEnd(effect)
  const periods: (readonly [SimTime, SimTime])[] = []
  let from = at
  for (const later of following) {
    if (later.at >= end) break
    if (isHarmful(later.action) || !overridesState(later.action, action)) continue
    if (later.at > from) periods.push([from, later.at])
    from = Math.max(from, findEnd(later))
  }
  return from < end || from === at ? [...periods, [from, end] as const] : periods
}

const runsEtcd = (run: RunView, host: string): boolean =>
  run.world.membership.current.members.includes(host) ||
  recordsOf(run, 'etcd.started', host).length > 0

/** The time that a machine takes to start etcd is longer than this. */
const MAX_MILD_DELAY_US = ms(100)

/**
 * Returns true for a fault that only slows some hosts, and too little to make etcd fail. A round trip meets
 * a delay twice, and half of the shortest timeout is left for the latency. etcd 0.4 gives a dial only one
 * heartbeat interval.
 */
export function isMild(run: RunView, action: Action): boolean {
  if (!isFault(action)) return false
  const impact = impactOf(action, { from: '*', to: '*' })
  if (impact.kind !== 'slows') return false
  const limitsDial = hasProperty(action, 'link') && run.scenario.etcdVersion === '0.4'
  const timeouts = recordsOf(run, 'etcd.configured').flatMap(({ machine, event }) =>
    isDiscoveryHost(machine) ? [] : limitsDial ? event.heartbeatUs : event.electionUs,
  )
  return impact.byUs < MAX_MILD_DELAY_US && timeouts.every((us) => impact.byUs < us / 4)
}

/** Allows for the messages that are in flight or being retried when a fault starts or ends. */
export const SLACK_US = seconds(1)

/** Returns the last step that can have held up one of these hosts, or its messages, between two times. */
export const findDisturbance = (
  run: RunView,
  hosts: readonly (string | null)[],
  since: SimTime,
  to: SimTime,
): Cause | undefined =>
  listDisturbances(run).findLast(
    ({ action, from, recoveredAt }) =>
      from <= to &&
      recoveredAt >= since - SLACK_US &&
      action.kind !== 'clock-skew' &&
      listHosts(action).some((host) => host === '*' || hosts.includes(host)),
  )?.cause
