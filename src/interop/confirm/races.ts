// Finds the outcomes of a plan that depend on finer timing than a real run keeps.

import { formatAction } from '../../analysis/render/format-action.ts'
import { hasFailed } from '../../analysis/requests/outcome.ts'
import type { SimTime } from '../../base/time.ts'
import { HEALTH_INTERVAL_US } from '../../etcd/server/api/strict-reconfig-check.ts'
import type { Simulation } from '../../harness/engine/simulation.ts'
import type { Action } from '../../world/actions/action.ts'
import {
  ELECTION_SPREAD_US,
  listFiniteRequests,
  type PlannedRequest,
  RESOLUTION_US,
  type Subject,
} from './plan.ts'

/** Matches the label of a request that adds or removes a member, with etcdctl or either HTTP API. */
const MEMBER_CHANGE = /member[ /](add|remove)|(POST|DELETE) \S+\/v2\/members/

export class Races {
  /** Set at the first fault that needs exact timing, after which every outcome counts as a race. It is the reason to report. */
  all: string | undefined
  /** The requests that were sent just before a fault. */
  private readonly interrupted = new Set<Subject>()
  /** The times at which a peer has been active for long enough to count as healthy. */
  private readonly healthyAt: SimTime[] = []

  /** Marks the outcomes that depend on the exact time of a fault as races. */
  onFault(action: Action, running: Iterable<Subject>, simulation: Simulation): void {
    for (const request of listFiniteRequests(running)) {
      if (simulation.now - request.outcome.sentAt >= RESOLUTION_US) continue
      request.race ??= `"${formatAction(action)}" follows the request within 100 ms`
      this.interrupted.add(request)
    }
    this.markIfTriggered(action, simulation)
  }

  onEnd(request: PlannedRequest): void {
    if (this.interrupted.has(request) && hasFailed(request.outcome))
      this.all ??= `a fault follows "${request.label}" within 100 ms`
  }

  /** A real run applies a step at its simulated time, when the real event may be seconds away. */
  markIfTriggered(action: Action, { scenario, now }: Simulation): void {
    const isScheduled = scenario.steps.some(
      ({ at, actions }) => at === now && actions.some(({ kind }) => kind === action.kind),
    )
    const hasQuickTrigger = scenario.steps
      .flatMap(({ actions }) => actions)
      .some(
        (one) =>
          one.kind === 'trigger' && one.action.kind === action.kind && one.afterUs < RESOLUTION_US,
      )
    if (hasQuickTrigger && !isScheduled)
      this.all ??= `"${formatAction(action)}" follows an internal event within 100 ms`
  }

  /** Marks the requests that are in flight, or that have just failed, as races with the election. */
  onElection(subjects: Iterable<Subject>, now: SimTime): void {
    for (const request of listFiniteRequests(subjects)) {
      const { endedAt } = request.outcome
      const isRecent = endedAt !== null && now - endedAt < ELECTION_SPREAD_US
      if (endedAt === null || (isRecent && hasFailed(request.outcome)))
        request.race ??= 'the request races with an election'
    }
  }

  onPeerActive(at: SimTime): void {
    this.healthyAt.push(at + HEALTH_INTERVAL_US)
  }

  /** etcd accepts a change of members only from the moment at which its peers count as healthy. */
  findHealthRace(label: string, now: SimTime): string | undefined {
    const isRace =
      MEMBER_CHANGE.test(label) && this.healthyAt.some((at) => Math.abs(at - now) < RESOLUTION_US)
    return isRace
      ? 'a peer has been connected for the required 5 s within 100 ms of the request'
      : undefined
  }
}
