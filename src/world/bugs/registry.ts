import { type Issue, SimError } from '../../base/errors.ts'
import { nearestName } from '../../base/text/suggest.ts'
import type { InjectedBug } from '../runtime/bug-hooks.ts'
import { ACK_BEFORE_FSYNC } from './ack-before-fsync.ts'
import { APPLIED_INDEX_AHEAD } from './applied-index-ahead.ts'
import { ASSUME_DEAD_MEANS_NEW } from './assume-dead-means-new.ts'
import { COMPACTION_TAKES_LATEST } from './compaction-drops-latest.ts'
import { DISCOVERY_OVER_ADMISSION } from './discovery-over-admission.ts'
import { ENTRY_APPLIED_TWICE } from './entry-applied-twice.ts'
import { HALF_IS_A_MAJORITY } from './half-is-a-majority.ts'
import { KEY_KEEPS_OLD_LEASE } from './key-keeps-old-lease.ts'
import { LEARNER_COUNTS } from './learner-counts.ts'
import { LEASES_END_WITH_LEADER } from './lease-not-refreshed-on-promote.ts'
import { LOCAL_LEADER_READ } from './local-leader-read.ts'
import { READ_WITHOUT_INDEX } from './read-without-index.ts'
import { REJOIN_EMPTY_DIRECTORY } from './rejoin-empty-directory.ts'
import { REMOVED_MEMBER_COUNTS } from './removed-member-counts.ts'
import { SHORT_LOG_ELECTED } from './short-log-elected.ts'
import { SINGLE_NODE_EARLY_ACK } from './single-node-early-ack.ts'
import { SNAPSHOT_WITHOUT_LEASES } from './snapshot-without-leases.ts'
import { OLD_TERMS_UNANSWERED } from './stale-term-ignored.ts'
import { TERM_RESET_ON_RESTART } from './term-reset-on-restart.ts'
import { TORN_VOTE_RECORD } from './torn-vote-record.ts'
import { OWN_CLOCK_EXPIRY } from './ttl-uses-local-clock.ts'
import { TWO_CHANGES_AT_ONCE } from './two-changes-at-once.ts'
import { COMPARED_WHEN_ASKED } from './txn-compare-before-apply.ts'
import { VOTE_NOT_PERSISTED } from './vote-not-persisted.ts'
import { WATCH_GAP } from './watch-gap.ts'
import { WATCH_SKIPS_PAST } from './watch-skips-history.ts'

/**
 * Every planted bug, in the order of the catalogue: what `bugs` and `bug` steps of a scenario and the option
 * `bugs` of a run may name.
 */
export const BUGS: readonly InjectedBug[] = [
  VOTE_NOT_PERSISTED,
  TORN_VOTE_RECORD,
  TERM_RESET_ON_RESTART,
  ACK_BEFORE_FSYNC,
  SINGLE_NODE_EARLY_ACK,
  REJOIN_EMPTY_DIRECTORY,
  LOCAL_LEADER_READ,
  APPLIED_INDEX_AHEAD,
  OLD_TERMS_UNANSWERED,
  WATCH_GAP,
  DISCOVERY_OVER_ADMISSION,
  OWN_CLOCK_EXPIRY,
  SHORT_LOG_ELECTED,
  HALF_IS_A_MAJORITY,
  ASSUME_DEAD_MEANS_NEW,
  READ_WITHOUT_INDEX,
  LEASES_END_WITH_LEADER,
  WATCH_SKIPS_PAST,
  COMPARED_WHEN_ASKED,
  ENTRY_APPLIED_TWICE,
  SNAPSHOT_WITHOUT_LEASES,
  COMPACTION_TAKES_LATEST,
  LEARNER_COUNTS,
  REMOVED_MEMBER_COUNTS,
  KEY_KEEPS_OLD_LEASE,
  TWO_CHANGES_AT_ONCE,
]

/** Names of all bug switches: what a scenario and `--bug` may name. */
export const BUG_NAMES: readonly string[] = BUGS.map(({ name }) => name)

/**
 * The switches of these names, in the same order.
 *
 * @throws {SimError} BUG_UNKNOWN for every name that no bug has.
 */
export function findBugs(names: readonly string[]): readonly InjectedBug[] {
  const unknown = names.filter((name) => !BUG_NAMES.includes(name))
  if (unknown.length > 0) throw new SimError(unknown.map(refusal))
  return names.flatMap((name) => BUGS.filter((bug) => bug.name === name))
}

function refusal(name: string): Issue {
  const close = nearestName(name, BUG_NAMES)
  const guess = close === undefined ? '' : `Did you mean "${close}"? `
  return {
    severity: 'error',
    code: 'BUG_UNKNOWN',
    message: `No bug is called "${name}".`,
    hint: `${guess}Use one of ${BUG_NAMES.join(', ')}.`,
  }
}
