import { throwIssue } from '../../base/errors.ts'
import type { StampedEvent } from '../../world/runtime/trace-record.ts'
import { committedEntriesStay } from './committed-entries-durable.ts'
import { exactlySizeMembers } from './discovery-size-respected.ts'
import { oneLeaderPerTerm } from './election-safety.ts'
import { indexesIncrease } from './indexes-increase.ts'
import { type Invariant, type RunningCheck, startCheck } from './invariant.ts'
import { leaseNeverEarly } from './lease-never-early.ts'
import { leaseKeysTogether } from './lease-revoke-atomic.ts'
import { logsMatch } from './log-matching.ts'
import { membershipAgrees } from './membership-agrees.ts'
import { oneFounderPerToken } from './one-bootstrap-per-token.ts'
import { oneClusterPerToken } from './one-cluster-per-token.ts'
import { revisionsIncrease } from './revisions-increase.ts'
import { appliedStateAgrees } from './state-machine-safety.ts'
import { ttlNeverEarly } from './ttl-never-early.ts'
import { watchEventsComplete } from './v2-watch-reliable.ts'
import { watchersHearAll } from './watch-reliable.ts'

/**
 * Every invariant that each run is checked for, in the order in which reports name them. Expectations of a
 * scenario name them, too: `always: election-safety`.
 */
export const INVARIANTS: readonly Invariant<unknown, StampedEvent>[] = [
  oneLeaderPerTerm,
  logsMatch,
  committedEntriesStay,
  oneFounderPerToken,
  oneClusterPerToken,
  exactlySizeMembers,
  membershipAgrees,
  appliedStateAgrees,
  indexesIncrease,
  ttlNeverEarly,
  watchEventsComplete,
  revisionsIncrease,
  leaseNeverEarly,
  leaseKeysTogether,
  watchersHearAll,
]

/** Their names: what a scenario may name. */
export const INVARIANT_NAMES: readonly string[] = INVARIANTS.map(({ name }) => name)

/**
 * Begins every invariant there is, then others.
 *
 * @throws {SimError} INVARIANT_NAME_TAKEN.
 */
export function startChecks(
  own: readonly Invariant<unknown, StampedEvent>[] = [],
): readonly RunningCheck[] {
  const all = [...INVARIANTS]
  for (const invariant of own) {
    const { name } = invariant
    if (all.some((known) => known.name === name)) {
      throwIssue({
        code: 'INVARIANT_NAME_TAKEN',
        message: `Two invariants are called "${name}".`,
        hint: `Call yours otherwise, such as "my-${name}".`,
      })
    }
    all.push(invariant)
  }
  return all.map(startCheck)
}
