// The catalogue of injected bugs. Each file in this folder defines one `InjectedBug`, which
// replaces a hook of the correct implementation (see `runtime/bug-hooks.ts`) with a faulty one.
// Most are modelled on a real issue, which their `Source:` line cites.
//
// Injected bugs test the invariants and the fuzzer, and let scenarios show why a rule of Raft or
// etcd exists.

import { type Issue, SimError } from '../../base/errors.ts'
import { findClosestName } from '../../base/text/suggest.ts'
import type { InjectedBug } from '../runtime/bug-hooks.ts'
import { ACK_BEFORE_FSYNC } from './ack-before-fsync.ts'
import { APPLIED_INDEX_AHEAD } from './applied-index-ahead.ts'
import { ASSUME_DEAD_MEANS_NEW } from './assume-dead-means-new.ts'
import { COMPACTION_DROPS_LATEST } from './compaction-drops-latest.ts'
import { DISCOVERY_OVER_ADMISSION } from './discovery-over-admission.ts'
import { ENTRY_APPLIED_TWICE } from './entry-applied-twice.ts'
import { HALF_IS_A_MAJORITY } from './half-is-a-majority.ts'
import { KEY_KEEPS_OLD_LEASE } from './key-keeps-old-lease.ts'
import { LEARNER_COUNTS } from './learner-counts.ts'
import { LEASE_NOT_REFRESHED_ON_PROMOTE } from './lease-not-refreshed-on-promote.ts'
import { LOCAL_LEADER_READ } from './local-leader-read.ts'
import { READ_WITHOUT_INDEX } from './read-without-index.ts'
import { REJOIN_EMPTY_DIRECTORY } from './rejoin-empty-directory.ts'
import { REMOVED_MEMBER_COUNTS } from './removed-member-counts.ts'
import { SHORT_LOG_ELECTED } from './short-log-elected.ts'
import { SINGLE_NODE_EARLY_ACK } from './single-node-early-ack.ts'
import { SNAPSHOT_WITHOUT_LEASES } from './snapshot-without-leases.ts'
import { STALE_TERM_IGNORED } from './stale-term-ignored.ts'
import { TERM_RESET_ON_RESTART } from './term-reset-on-restart.ts'
import { TORN_VOTE_RECORD } from './torn-vote-record.ts'
import { TTL_USES_LOCAL_CLOCK } from './ttl-uses-local-clock.ts'
import { TWO_CHANGES_AT_ONCE } from './two-changes-at-once.ts'
import { TXN_COMPARE_BEFORE_APPLY } from './txn-compare-before-apply.ts'
import { VOTE_NOT_PERSISTED } from './vote-not-persisted.ts'
import { WATCH_GAP } from './watch-gap.ts'
import { WATCH_SKIPS_HISTORY } from './watch-skips-history.ts'

/**
 * All built-in injected bugs. Enable one by name with a scenario's `bugs` key, a `bug` step, or the
 * `bugs` run option.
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
  STALE_TERM_IGNORED,
  WATCH_GAP,
  DISCOVERY_OVER_ADMISSION,
  TTL_USES_LOCAL_CLOCK,
  SHORT_LOG_ELECTED,
  HALF_IS_A_MAJORITY,
  ASSUME_DEAD_MEANS_NEW,
  READ_WITHOUT_INDEX,
  LEASE_NOT_REFRESHED_ON_PROMOTE,
  WATCH_SKIPS_HISTORY,
  TXN_COMPARE_BEFORE_APPLY,
  ENTRY_APPLIED_TWICE,
  SNAPSHOT_WITHOUT_LEASES,
  COMPACTION_DROPS_LATEST,
  LEARNER_COUNTS,
  REMOVED_MEMBER_COUNTS,
  KEY_KEEPS_OLD_LEASE,
  TWO_CHANGES_AT_ONCE,
]

/** The names that scenarios and `--bug` accept. */
export const BUG_NAMES: readonly string[] = BUGS.map(({ name }) => name)

/**
 * Returns the built-in bugs with the given names, in the same order.
 *
 * @throws {SimError} BUG_UNKNOWN for each unknown name.
 */
export function findBugs(names: readonly string[]): readonly InjectedBug[] {
  const unknown = names.filter((name) => !BUG_NAMES.includes(name))
  if (unknown.length > 0) throw new SimError(unknown.map(unknownBugIssue))
  return names.flatMap((name) => BUGS.filter((bug) => bug.name === name))
}

function unknownBugIssue(name: string): Issue {
  const close = findClosestName(name, BUG_NAMES)
  const suggestion = close === undefined ? '' : `Did you mean "${close}"? `
  return {
    severity: 'error',
    code: 'BUG_UNKNOWN',
    message: `Unknown bug "${name}".`,
    hint: `${suggestion}Use one of ${BUG_NAMES.join(', ')}.`,
  }
}
