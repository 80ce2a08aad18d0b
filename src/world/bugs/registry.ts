// The catalogue of injected bugs. Each entry of `BUGS` replaces a hook of the correct
// implementation (see `world/bug-hooks.ts`) with a faulty one. Most are modelled on a real issue,
// which their `Source:` line cites.
//
// Injected bugs test the invariants and the fuzzer, and let scenarios show why a rule of Raft or
// etcd exists.

import { type Issue, SimError } from '../../base/errors.ts'
import { findClosestName } from '../../base/text/suggest.ts'
import type { BootstrapEvidence } from '../../etcd/discovery/bug-hooks.ts'
import type { Registration } from '../../etcd/discovery/registration.ts'
import type { Mvcc, SavedMvcc } from '../../etcd/mvcc/mvcc.ts'
import { COMPARE_RESULT, COMPARE_TARGET, type TxnRequest } from '../../etcd/mvcc/request.ts'
import { evaluateCompares } from '../../etcd/mvcc/transaction.ts'
import type { VoteRequest } from '../../etcd/raft/bug-hooks.ts'
import { CORRECT_HOOKS, type InjectedBug } from '../bug-hooks.ts'

/**
 * All built-in injected bugs. Enable one by name with a scenario's `bugs` key, a `bug` step, or the
 * `bugs` run option.
 */
export const BUGS: readonly Required<InjectedBug>[] = [
  // Source: Raft paper, figure 2; nodedb issue 161.
  {
    name: 'vote-not-persisted',
    hooks: { member: { restoreHardState: (kept) => ({ ...kept, vote: 0 }) } },
    description:
      'A restarted member forgets its vote. It can vote again in the same term, and the term then ' +
      'has two leaders.',
  },
  // Source: hashicorp/raft issue 661: term and vote are stored by two writes.
  {
    name: 'torn-vote-record',
    hooks: { member: { mustSync: ({ hasEntries }) => hasEntries } },
    description:
      'The term and vote are synced to disk only together with log entries. A member that is ' +
      'killed before the next sync can vote twice in one term.',
  },
  // Source: PySyncObj pull request 202.
  {
    name: 'term-reset-on-restart',
    hooks: {
      member: {
        restoreHardState: ({ commit }, lastTerm) => ({
          term: lastTerm,
          vote: 0,
          commit,
        }),
      },
    },
    description:
      'A restarted member resets its term to the term of its last log entry. A term can then be ' +
      'reused by a second leader.',
  },
  // Source: etcd issue 14140; Raft paper, figure 2.
  {
    name: 'ack-before-fsync',
    hooks: { member: { sendsBeforeSync: () => true } },
    description:
      'A follower acknowledges entries before the WAL fsync completes. A power failure then loses ' +
      'entries that the leader has counted as replicated.',
  },
  // Source: etcd issue 14370.
  {
    name: 'single-node-early-ack',
    hooks: { member: { appliesBeforeSync: true } },
    description:
      'A single-member cluster responds to a write before the WAL fsync completes. A power ' +
      'failure then loses an acknowledged write.',
  },
  // Source: etcd issue 21178.
  {
    name: 'rejoin-empty-directory',
    hooks: { discovery: { allowDuplicateId: true }, member: { allowsRebootstrap: true } },
    description:
      'A member that has lost its data directory rejoins under its old discovery registration, ' +
      'having forgotten its votes and the entries it acknowledged.',
  },
  // Source: etcd issue 741.
  {
    name: 'local-leader-read',
    hooks: { member: { readsThroughLog: false } },
    description:
      'A v2 quorum read is served from the local store instead of going through Raft, so it can ' +
      'return stale data.',
  },
  // Source: etcd issue 13766 and the postmortem of 3.5.
  {
    name: 'applied-index-ahead',
    hooks: {
      member: { appliedIndexOnRestart: (index, commit) => (index < commit ? index + 1 : index) },
    },
    description:
      'The applied index is persisted before the data it covers. A member that restarts from a ' +
      'snapshot skips the first entry after the snapshot.',
  },
  // Source: etcd issues 8243 and 8501.
  {
    name: 'stale-term-ignored',
    hooks: { raft: { respondsToStaleTerms: false } },
    description:
      'Messages with a stale term are dropped without a response. The leader never learns the ' +
      'higher term of a returning member, which therefore cannot rejoin.',
  },
  // Not modelled on a known issue.
  {
    name: 'watch-gap',
    hooks: { member: { v2WatchStartIndex: () => 0 } },
    description:
      'A v2 watch ignores waitIndex and reports only future changes. A client that resumes a ' +
      'watch misses the changes made in between.',
  },
  // Source: rook issue 273; etcd pull request 3094.
  {
    name: 'discovery-over-admission',
    hooks: { discovery: { selectMembers: forceAdmission } },
    description:
      'A machine that registers after the token is full counts itself as the last initial member, ' +
      'and bootstraps a cluster that the other members do not know about.',
  },
  // Not modelled on a known issue. etcd avoids this bug by replicating the expiry time through
  // Raft.
  {
    name: 'ttl-uses-local-clock',
    hooks: { expiry: { dueBy: ({ localUs }) => localUs } },
    description:
      'Each member expires keys by its local clock instead of the time in the Raft log, so ' +
      'members with clock skew hold different keys.',
  },
  // Source: Raft paper, section 5.4.1.
  {
    name: 'short-log-elected',
    hooks: { raft: { grantsVote: grantsWithoutLogCheck } },
    description:
      'Voters do not check that the log of a candidate is up to date. A candidate that lacks ' +
      'committed entries can win and overwrite them on every member.',
  },
  // Source: Raft paper, section 5.2; etcd pull request 11640 (wrong voter count after a membership
  // change).
  {
    name: 'half-is-a-majority',
    hooks: { raft: { majority: (voters) => Math.max(1, voters >> 1) } },
    description:
      'The quorum is half of the voters instead of a majority, so both sides of a partition can ' +
      'elect a leader and commit entries.',
  },
  // This bug treats unreachable peers as dead, which can create a second cluster under one token.
  {
    name: 'assume-dead-means-new',
    hooks: { discovery: { mayBootstrap: mayBootstrapWhenUnreachable } },
    description:
      'A machine that cannot reach any registered peer assumes that all are dead and bootstraps a ' +
      'new cluster. If they are only partitioned away, the result is a split brain.',
  },
  // Source: Raft thesis, section 6.4: a leader that serves a read locally may have been deposed.
  {
    name: 'read-without-index',
    hooks: { member: { usesReadIndex: false } },
    description:
      'A member serves linearizable v3 reads from its local state without a ReadIndex request, so ' +
      'it can return stale data.',
  },
  // Source: etcd pull request 4778.
  {
    name: 'lease-not-refreshed-on-promote',
    hooks: { member: { refreshesLeasesOnPromote: false } },
    description:
      'A new leader treats all leases as expired instead of refreshing their TTLs. Keys are ' +
      'deleted while their owners are still alive.',
  },
  // Not modelled on a known issue.
  {
    name: 'watch-skips-history',
    hooks: { member: { watchStartRevision: (next, now) => Math.max(next, now + 1) } },
    description:
      'A v3 watch ignores its start revision and reports only future changes. A client that ' +
      'resumes a watch misses the changes made in between.',
  },
  // Source: Raft paper, section 2: state machines execute commands in log order.
  {
    name: 'txn-compare-before-apply',
    hooks: { member: { txnToPropose: evaluateComparesEarly } },
    description:
      'A txn evaluates its comparisons when it is proposed instead of when it is applied. Two ' +
      'concurrent clients can both acquire the same lock.',
  },
  // Source: etcd pull request 14685.
  {
    name: 'entry-applied-twice',
    hooks: { member: { appliesAgain: (index, lastBefore) => index === lastBefore } },
    description:
      'The applied index is persisted after the data it covers. A member that restarts applies ' +
      'its last entry a second time.',
  },
  // Source: etcd issue 12651: leases are missing on one member after its restart.
  {
    name: 'snapshot-without-leases',
    hooks: { member: { restoresLeases: false } },
    description:
      'Snapshots contain keys but no leases. A member that restores from a snapshot disagrees ' +
      'with the other members about which leases exist.',
  },
  // Source: etcd issue 22376.
  {
    name: 'compaction-drops-latest',
    hooks: { member: { keepsLatest: false } },
    description:
      'Compaction removes the latest revision of a key along with the older ones, so a key that ' +
      'was never deleted disappears.',
  },
  // Source: etcd pull request 11640; Raft thesis, section 4.2.1.
  {
    name: 'learner-counts',
    hooks: { member: { learnersVote: true } },
    description:
      'A learner counts toward the quorum. If it never starts, the failure of one voter is enough ' +
      'to lose quorum.',
  },
  // Source: Raft thesis, section 4.1; etcd v3.4.23, etcdserver/server.go, applyConfChange.
  {
    name: 'removed-member-counts',
    hooks: { member: { appliesRemovalToRaft: false } },
    description:
      'A removed member is deleted from the member list but not from the Raft configuration, so ' +
      'it still counts toward the quorum.',
  },
  // Source: etcd issue 6102 (a key that was attached to several leases in turn).
  {
    name: 'key-keeps-old-lease',
    hooks: { member: { detachesFromOldLease: false } },
    description:
      'A key that is overwritten with a different lease stays attached to the old lease. It is ' +
      'deleted when the old lease ends, and survives the new one.',
  },
  // Source: Raft thesis, section 4.1 (majorities are guaranteed to overlap only if the
  // configurations differ by one voter); etcd v3.4.23, raft/raft.go, stepLeader, pendingConfIndex.
  {
    name: 'two-changes-at-once',
    hooks: {
      raft: {
        validateConfChange: (proposal) =>
          CORRECT_HOOKS.raft.validateConfChange({ ...proposal, pendingIndex: 0 }),
      },
    },
    description:
      'A leader accepts a second membership change before the first is applied. The old and new ' +
      'configurations can then form disjoint majorities.',
  },
  // Source: etcd issue 14571 and pull request 14574.
  {
    name: 'stale-permission-cache',
    hooks: { member: { permissionsAfterSnapshot: (_, previous) => previous } },
    description:
      'A member that installs a snapshot keeps its cache of permissions until users or roles next ' +
      'change. It refuses writes that the other members apply, or the reverse.',
  },
  // Source: etcd issue 17780. Real etcd also had to crash before the compaction had finished.
  {
    name: 'restore-lowers-revision',
    hooks: {
      member: {
        restoreKeys: (saved) => ({
          ...saved,
          revision: saved.changes.at(-1)?.modRevision ?? 1,
        }),
      },
    },
    description:
      'A member that loads its keys takes the revision from the newest stored change. If that was ' +
      'a deletion and compaction has removed it, the revision decreases.',
  },
  // Source: etcd issue 19179 and pull request 19188. In real etcd the deletion was left out of the
  // index, and then removed by the compaction that a crash had interrupted.
  {
    name: 'restore-drops-tombstone',
    hooks: { member: { restoreKeys: dropLeadingTombstones } },
    description:
      'A member that loads its keys skips a deletion that is the oldest stored change of its key. ' +
      'From etcd 3.5 on, a watch that starts at the compacted revision then misses the deletion.',
  },
]

function dropLeadingTombstones(saved: SavedMvcc): SavedMvcc {
  const indexed = new Set<string>()
  const changes = saved.changes.filter(({ key, isDelete }) => {
    if (!isDelete) indexed.add(key)
    return indexed.has(key)
  })
  return { ...saved, changes }
}

function forceAdmission(
  registrations: readonly Registration[],
  size: number,
  ownId: string,
): readonly Registration[] {
  const admitted = registrations.slice(0, size)
  const own = registrations.find(({ id }) => id === ownId)
  return own === undefined || admitted.includes(own) ? admitted : [...admitted.slice(0, -1), own]
}

function grantsWithoutLogCheck({ from, ownVote, leader, isFuturePreVote }: VoteRequest): boolean {
  return ownVote === from || (ownVote === 0 && leader === 0) || isFuturePreVote
}

/**
 * Allows a machine to bootstrap when no registered peer responds or none is registered. This is
 * unsafe: from inside a partition, unreachable peers look exactly like dead ones.
 */
export function mayBootstrapWhenUnreachable(evidence: BootstrapEvidence): boolean {
  return evidence.stateCreated || evidence.peersResponding === 0
}

/** A comparison that always fails, because no key has a negative version. */
const ALWAYS_FALSE = {
  key: '\0',
  rangeEnd: '',
  target: COMPARE_TARGET.VERSION,
  result: COMPARE_RESULT.LESS,
  version: 0,
  createRevision: 0,
  modRevision: 0,
  value: '',
  lease: '0',
}

function evaluateComparesEarly<T extends TxnRequest>(request: T, keys: Mvcc): T {
  return { ...request, compare: evaluateCompares(keys, request) ? [] : [ALWAYS_FALSE] }
}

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
