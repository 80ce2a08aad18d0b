import { keysRouteOf, REQUEST_EVENT_KINDS } from '../../../analysis/requests/outcome.ts'
import {
  measureTraffic,
  outageLengthOf,
  type Traffic,
  trafficNameOf,
} from '../../../analysis/requests/traffic.ts'
import { formatDuration } from '../../../base/text/duration.ts'
import { isRequestAction } from '../../../world/actions/action-properties.ts'
import { withoutTrigger } from '../../../world/actions/triggers.ts'
import type { Assertion } from '../../scenario/scenario.ts'
import type { RunView } from '../run-view.ts'
import { formatTimeMs, type Observation } from './actual.ts'

export const measureStep = (step: string, view: RunView): Traffic =>
  measureTraffic(step, view.eventsOfKind(REQUEST_EVENT_KINDS), view.now)

/** Returns a phrase such as "2.104s, from 15.012s to 17.116s". */
export const formatOutage = ({ from, to }: NonNullable<Traffic['longestOutage']>): string =>
  `${formatTimeMs(to - from)}, from ${formatTimeMs(from)} to ${formatTimeMs(to)}`

/** Returns why an assertion of `max-outage` fails, or undefined if it holds. */
export function findOutageFailure(
  { step, maxUs }: Extract<Assertion, { kind: 'outage' }>,
  view: RunView,
): Observation | undefined {
  const traffic = measureStep(step, view)
  const { requests, failed, longestOutage, acknowledgedWrites, hasEnded } = traffic
  const counts = `${failed} of ${requests} requests failed${hasOneMember(step, view) ? '. A repeated v2 write stays on one member, so this need not be an outage of the cluster' : ''}`
  if (longestOutage !== null && outageLengthOf(traffic) > maxUs) {
    return {
      actual: `"${step}" had an outage of ${formatOutage(longestOutage)}, longer than ${formatDuration(maxUs)}; ${counts}`,
      received: `an outage of ${formatOutage(longestOutage)}`,
      values: { outage: 'too long' },
    }
  }
  if (!hasEnded)
    return {
      actual: `"${step}" had not ended, so its outage is not known yet`,
      values: { pending: true },
    }
  // Otherwise a step that is shorter than the bound, or that never writes, could not fail.
  if (acknowledgedWrites > 0) return undefined
  return { actual: `no write of "${step}" was acknowledged; ${counts}`, values: { writes: 0 } }
}

const hasOneMember = (step: string, { stepMonitor }: RunView): boolean =>
  stepMonitor.index.steps
    .flatMap(({ actions }) => actions.map(withoutTrigger).filter(isRequestAction))
    .some((action) => trafficNameOf(action) === step && keysRouteOf(action) !== undefined)
