// Finds assertions about keys that could not have failed, given the requests of a run. See vacuous.ts.

import {
  collectOutcomes,
  hasFailed,
  REQUEST_EVENT_KINDS,
} from '../../../analysis/requests/outcome.ts'
import { type SimTime, seconds } from '../../../base/time.ts'
import { parseEtcdctlArgs } from '../../../etcd/etcdctl/command-line.ts'
import type { Action } from '../../../world/actions/action.ts'
import { isHarmful } from '../../../world/actions/action-properties.ts'
import { type Impossibility, isOpaqueTraffic, listWrittenWords } from '../../scenario/vocabulary.ts'
import { type RunView, recordsOf } from '../run-view.ts'
import { formatTimeMs } from './actual.ts'

const listApplied = (view: RunView): readonly { readonly t: SimTime; readonly action: Action }[] =>
  recordsOf(view, 'action.applied').map(({ t, event }) => ({ t, action: event.action }))

/**
 * Explains why a key could not have existed by a time. A write that failed still counts if
 * the scenario asserts its result, or if a fault may have caused the failure.
 */
export function checkNeverWritten(
  key: string,
  until: SimTime,
  view: RunView,
): Impossibility | undefined {
  const applied = listApplied(view).filter(({ t }) => t <= until)
  if (applied.some(({ action }) => isOpaqueTraffic(action))) return undefined
  const assertions = view.scenario.expect.flatMap((expectation) => expectation.assertions)
  // If another assertion expects a value for the key, the assertion that the key is absent is taken
  // to check the state before the write.
  if (assertions.some((one) => one.kind === 'store' && one.key === key && one.value !== null))
    return undefined
  const writes = [...collectOutcomes(view.eventsOfKind(REQUEST_EVENT_KINDS)).values()].filter(
    ({ action }) => listWrittenWords(action).some((word) => `${word}/`.startsWith(`${key}/`)),
  )
  const [first] = writes
  if (first === undefined) return undefined
  if (first.sentAt >= until) {
    const reason = `nothing writes ${key} until ${formatTimeMs(first.sentAt)}`
    return { reason, hint: 'Check the key after the write, or also assert the value that it gets.' }
  }
  const mayHaveBeenWritten = writes.some(
    (write) =>
      write.sentAt <= until &&
      (!hasFailed(write) ||
        assertions.some((one) => 'id' in one && one.id === write.action.id) ||
        applied.some(({ t, action }) => t <= (write.endedAt ?? until) && isHarmful(action))),
  )
  if (mayHaveBeenWritten) return undefined
  const hint = 'Correct the write, or assert its failure with `response`.'
  return { reason: `every write of ${key} had failed, without a fault`, hint }
}

/** Explains why no lease could have expired in the run, if `kind` is the event of an expiry. */
export function checkExpiry(kind: string, view: RunView): Impossibility | undefined {
  if (kind !== 'lease.expired') return undefined
  const earliest = listApplied(view).reduce(
    (time, { t, action }) => Math.min(time, t + shortestTtlOf(action) * seconds(1)),
    Number.POSITIVE_INFINITY,
  )
  if (earliest <= view.now || earliest === Number.POSITIVE_INFINITY) return undefined
  const reason = `no lease can expire before ${formatTimeMs(earliest)}, which is after the end`
  return { reason, hint: 'Shorten the TTL, or make the run longer.' }
}

/** Returns the seconds after which an action can make a lease expire, or 0 if that is unknown. */
function shortestTtlOf(action: Action): number {
  if (isOpaqueTraffic(action) || action.kind === 'clock-skew') return 0
  if (action.kind !== 'etcdctl') return Number.POSITIVE_INFINITY
  if (action.keyRequest !== undefined) return action.keyRequest.ttl ?? Number.POSITIVE_INFINITY
  const line = parseEtcdctlArgs(action.args)
  if ('kind' in line || line.name === 'lock' || line.name === 'elect') return 0
  return line.name === 'lease grant' ? Number(line.positionals[0]) || 0 : Number.POSITIVE_INFINITY
}
