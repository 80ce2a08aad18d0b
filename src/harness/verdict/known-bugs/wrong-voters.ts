// The consequences of the two known upstream bugs that leave a member's Raft with the wrong voters. An
// invariant reports each bug when it happens. These rules attribute a later split brain to it.

import type { Violation } from '../../../analysis/invariants/invariant.ts'
import type { KnownBugName } from '../../../analysis/invariants/known-bugs.ts'
import { hasV3Api } from '../../../base/version.ts'
import type { FailureFacts } from '../../engine/failure.ts'
import { type RecordOf, type RunView, recordsOf } from '../../engine/run-view.ts'
import { between, type KnownBugRule } from './rule.ts'

/** The invariants that two leaders with disjoint majorities violate. */
const SPLIT_INVARIANTS = [
  'election-safety',
  'log-matching',
  'committed-entries-durable',
  'state-machine-safety',
  'membership-agrees',
  'revisions-increase',
]

/** The invariants that compare members, and can fail once their logs have forked. */
const FORK_INVARIANTS = [
  ...SPLIT_INVARIANTS,
  'raft-quorum',
  'raft-promises-kept',
  'kv-matches-model',
]

/** Returns true if a machine that a bug has hit at one event still has the wrong voters at a later one. */
type IsStillWrong = (run: RunView, machine: string, hitSeq: number, seq: number) => boolean

/** The member has not applied the last membership change that was in its queue. */
const hasQueuedChange: IsStillWrong = (run, machine, hitSeq, seq) => {
  const queued = recordsOf(run, 'membership.queued', machine).findLast(between(0, seq))
  const applied = recordsOf(run, 'raft.applied', machine).filter(between(hitSeq, seq))
  return queued !== undefined && !applied.some(({ event }) => event.index >= queued.event.index)
}

/** Only another snapshot replaces the voters. A restart loads them from the member's own. */
const hasNoLaterSnapshot: IsStillWrong = (run, machine, hitSeq, seq) =>
  !recordsOf(run, 'raft.snapshot-restored', machine).some(between(hitSeq, seq))

export const WRONG_VOTERS_RULES: readonly KnownBugRule[] = [
  createRule('leader-commits-with-old-voters', hasQueuedChange),
  createRule('change-applied-after-snapshot', hasNoLaterSnapshot),
]

function createRule(name: KnownBugName, isStillWrong: IsStillWrong): KnownBugRule {
  return {
    name,
    affects: hasV3Api,
    explains(run, failure) {
      const split = findSplit(run, name, isStillWrong)
      return split !== undefined && failure.at >= split.at && followsFromSplit(run, failure)
    },
    // Raft cannot reconcile members that have committed different entries.
    findVictims: (run) =>
      hasForked(run) && findSplit(run, name, isStillWrong)
        ? run.machines().map((machine) => machine.name)
        : [],
  }
}

/**
 * Returns the first violation that shows two leaders at work, if a member with the wrong voters was one
 * of them: it has won an election with those voters, or has gone on leading while another member won one.
 */
function findSplit(
  run: RunView,
  name: KnownBugName,
  isStillWrong: IsStillWrong,
): Violation | undefined {
  const split = run.violations().find(({ invariant }) => SPLIT_INVARIANTS.includes(invariant))
  if (split === undefined) return undefined
  const elections = recordsOf(run, 'raft.became-leader').filter(({ t }) => t <= split.at)
  const isInvolved = ({ knownBug, data, seq: hitSeq }: Violation) =>
    knownBug === name &&
    data?.machines?.some((machine) =>
      elections.some(
        (election) =>
          election.seq > hitSeq &&
          leadsAt(run, machine, election) &&
          isStillWrong(run, machine, hitSeq, election.seq),
      ),
    )
  return run.checks.exemptions.some(isInvolved) ? split : undefined
}

/** Returns true if a machine is a leader just after an election, which may be its own. */
function leadsAt(run: RunView, machine: string, { seq }: RecordOf<'raft.became-leader'>): boolean {
  const own = recordsOf(run, 'raft.became-leader', machine).findLast(between(0, seq + 1))
  const ends = recordsOf(run, 'raft.became-follower', machine)
  return own !== undefined && !ends.some(between(own.seq, seq))
}

const hasForked = (run: RunView): boolean =>
  run.violations().some(({ invariant }) => invariant === 'committed-entries-durable')

/** Returns true if two leaders explain a failure. Unless their logs have forked, they explain fewer kinds. */
function followsFromSplit(run: RunView, { kind, name, expectation }: FailureFacts): boolean {
  if (kind === 'invariant')
    return (hasForked(run) ? FORK_INVARIANTS : SPLIT_INVARIANTS).includes(name)
  if (expectation?.assertions.every((one) => one.kind === 'linearizable')) return true
  // A follower on the other branch rejects the same append for ever, which floods the run.
  return kind === 'limit' && name === 'maxEvents' && hasForked(run)
}
