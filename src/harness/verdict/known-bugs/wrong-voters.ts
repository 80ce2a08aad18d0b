// The consequences of the two known upstream bugs that leave a member's Raft with the wrong voters. An
// invariant reports each bug when it happens. These rules attribute a later split brain to it.

import type { KnownBugName } from '../../../analysis/invariants/known-bugs.ts'
import type { SimTime } from '../../../base/time.ts'
import { hasV3Api } from '../../../base/version.ts'
import { clusterStatus } from '../../../sim/host/cluster-status.ts'
import type { FailureFacts } from '../../engine/failure.ts'
import { listActiveMembers, type RecordOf, type RunView, recordsOf } from '../../engine/run-view.ts'
import { between, hasForked, type KnownBugRule, toVictim } from './rule.ts'

/** The invariants that two leaders with disjoint majorities violate. */
const SPLIT_INVARIANTS = [
  'election-safety',
  'log-matching',
  'committed-entries-durable',
  'revisions-increase',
]

/** The invariants that compare what two members have applied. */
const STATE_INVARIANTS = ['state-machine-safety', 'membership-agrees']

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
    explain: (run, failure) =>
      followsFromSplit(run, failure) ? findSplit(run, name, isStillWrong, failure.at) : undefined,
    findVictims(run) {
      const election = findSplit(run, name, isStillWrong, run.now)
      return election ? listForked(run).map((machine) => toVictim(election, machine)) : []
    },
  }
}

/**
 * Returns the election that has led to two leaders at work by some time, if a member with the wrong voters
 * was one of them: it has won with those voters, or has gone on leading while another member won.
 */
function findSplit(run: RunView, name: KnownBugName, isStillWrong: IsStillWrong, by: SimTime) {
  const split = run.violations().find(({ invariant }) => SPLIT_INVARIANTS.includes(invariant))
  if (split === undefined || split.at > by) return undefined
  const hits = run.checks.exemptions.filter(({ knownBug }) => knownBug?.name === name)
  const elections = recordsOf(run, 'raft.became-leader').filter(({ t }) => t <= split.at)
  return elections.find((election) =>
    hits
      .filter(between(0, election.seq))
      .some(({ data, seq }) =>
        data?.machines?.some(
          (one) => leadsAt(run, one, election) && isStillWrong(run, one, seq, election.seq),
        ),
      ),
  )
}

/** Returns true if a machine is a leader just after an election, which may be its own. */
function leadsAt(run: RunView, machine: string, { seq }: RecordOf<'raft.became-leader'>): boolean {
  const own = recordsOf(run, 'raft.became-leader', machine).findLast(between(0, seq + 1))
  const ends = recordsOf(run, 'raft.became-follower', machine)
  return own !== undefined && !ends.some(between(own.seq, seq))
}

/** Lists the machines that have committed other entries than the leader, which Raft cannot reconcile. */
export function listForked(run: RunView): readonly string[] {
  if (!hasForked(run)) return []
  const { leader } = clusterStatus(listActiveMembers(run))
  return run.machines().flatMap(({ name }) => (areForked(run, name, leader?.machine) ? name : []))
}

/** Returns true if a machine has kept a log entry where a peer, or by default any member, has applied another. */
function areForked(run: RunView, machine = '', peer?: string): boolean {
  const appended = recordsOf(run, 'raft.appended', machine)
  const own = new Map(
    appended.map(({ event }) => [`${event.clusterId} ${event.index}`, event.digest]),
  )
  return recordsOf(run, 'raft.applied', peer).some(
    ({ event: { clusterId, index, digest } }) =>
      (own.get(`${clusterId} ${index}`) ?? digest) !== digest,
  )
}

/** Returns true if two leaders explain a failure. They explain nothing that a member gets wrong by itself. */
export function followsFromSplit(
  run: RunView,
  { kind, name, data, expectation }: FailureFacts,
): boolean {
  if (STATE_INVARIANTS.includes(name))
    return areForked(run, data?.machines?.[0], data?.machines?.[1])
  // `kv-matches-model` names a revision when it compares the hashes of two members.
  if (name === 'kv-matches-model') return data?.revision !== undefined && hasForked(run)
  if (kind === 'invariant') return SPLIT_INVARIANTS.includes(name)
  if (expectation?.assertions.every((one) => one.kind === 'linearizable')) return true
  // A follower on the other branch rejects the same append for ever, which floods the run.
  return kind === 'limit' && name === 'maxEvents' && hasForked(run)
}
