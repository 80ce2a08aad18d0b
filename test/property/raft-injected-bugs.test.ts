import fc from 'fast-check'
import { expect, test } from 'vitest'
import { AssertionError } from '../../src/base/assert.ts'
import { CORRECT_RAFT_HOOKS, type RaftHooks } from '../../src/etcd/raft/bug-hooks.ts'
import { healAndCheckLiveness } from '../etcd/raft/liveness.ts'
import type { RaftInvariant } from '../etcd/raft/safety-checker.ts'
import { createScheduleCluster, runCommand, type Schedule } from '../etcd/raft/schedule.ts'
import { contestedElections, schedules, slowDisks } from './raft-schedules.ts'

/** An injected bug, the invariant it violates, and the schedules that expose it. */
interface InjectedBug {
  readonly description: string
  readonly invariant: RaftInvariant
  readonly hooks: Partial<RaftHooks>
  readonly arbitrary: fc.Arbitrary<Schedule>
}

const HALF_QUORUM: Partial<RaftHooks> = {
  majority: (voters) => Math.max(1, Math.floor(voters / 2)),
}

const EMPTY_LOG = { term: 0, index: 0 }

const INJECTED_BUGS: readonly InjectedBug[] = [
  {
    description: 'a voter forgets its vote',
    invariant: 'election-safety',
    hooks: {
      grantsVote: (ballot) => CORRECT_RAFT_HOOKS.grantsVote({ ...ballot, ownVote: 0, leader: 0 }),
    },
    arbitrary: contestedElections,
  },
  {
    description: 'a voter forgets its vote',
    invariant: 'monotonic',
    hooks: {
      grantsVote: (ballot) => CORRECT_RAFT_HOOKS.grantsVote({ ...ballot, ownVote: 0, leader: 0 }),
    },
    arbitrary: contestedElections,
  },
  {
    description: 'half of the voters count as a quorum',
    invariant: 'election-safety',
    hooks: HALF_QUORUM,
    arbitrary: contestedElections,
  },
  {
    description: 'half of the voters count as a quorum',
    invariant: 'committed-is-durable',
    hooks: HALF_QUORUM,
    arbitrary: contestedElections,
  },
  {
    description: 'half of the voters count as a quorum',
    invariant: 'linearizable-reads',
    hooks: HALF_QUORUM,
    arbitrary: contestedElections,
  },
  {
    description: 'a follower ignores the previous log term of an append',
    invariant: 'log-matching',
    hooks: { appendFits: (ownTerm) => ownTerm > 0 },
    arbitrary: contestedElections,
  },
  {
    description: 'a voter skips the log up-to-date check',
    invariant: 'leader-completeness',
    hooks: {
      grantsVote: (ballot) => CORRECT_RAFT_HOOKS.grantsVote({ ...ballot, ownLast: EMPTY_LOG }),
    },
    arbitrary: contestedElections,
  },
  {
    description: 'a voter skips the log up-to-date check',
    invariant: 'state-machine-safety',
    hooks: {
      grantsVote: (ballot) => CORRECT_RAFT_HOOKS.grantsVote({ ...ballot, ownLast: EMPTY_LOG }),
    },
    arbitrary: contestedElections,
  },
  {
    description: 'a leader commits entries of earlier terms by counting replicas',
    invariant: 'leader-completeness',
    hooks: { mayCommit: () => true },
    arbitrary: contestedElections,
  },
  {
    description: 'entries are applied before they are written',
    invariant: 'committed-is-durable',
    hooks: { applicableUpTo: (committed) => committed },
    arbitrary: slowDisks,
  },
  {
    description: 'appends are acknowledged before they are written',
    invariant: 'committed-is-durable',
    hooks: {
      waitsForDisk: (kind) => kind !== 'app-resp' && CORRECT_RAFT_HOOKS.waitsForDisk(kind),
    },
    arbitrary: slowDisks,
  },
  {
    description: 'a leader serves reads before it has committed in its term',
    invariant: 'linearizable-reads',
    hooks: { mayRead: () => true },
    arbitrary: contestedElections,
  },
  {
    description: 'no member may campaign',
    invariant: 'progress',
    hooks: { mayCampaign: () => false },
    arbitrary: schedules(),
  },
]

/**
 * Returns the invariants that a schedule violates. The run stops early if a Raft assertion fails.
 */
function findViolations(
  schedule: Schedule,
  raftHooks: RaftHooks,
  invariant: RaftInvariant,
): ReadonlySet<RaftInvariant> {
  const cluster = createScheduleCluster(schedule, raftHooks)
  try {
    for (const [position, text] of schedule.commands.entries()) runCommand(cluster, text, position)
    if (invariant === 'progress') healAndCheckLiveness(cluster)
  } catch (error) {
    if (!(error instanceof AssertionError)) throw error
  }
  cluster.checker.finish()
  return new Set(cluster.checker.violations.map((violation) => violation.invariant))
}

test.each(INJECTED_BUGS)(
  'a short schedule violates $invariant when $description',
  ({ invariant, hooks, arbitrary }) => {
    const raftHooks = { ...CORRECT_RAFT_HOOKS, ...hooks }

    const result = fc.check(
      fc.property(
        arbitrary,
        (schedule) => !findViolations(schedule, raftHooks, invariant).has(invariant),
      ),
      { numRuns: 10_000 },
    )

    const [schedule] = result.counterexample ?? []
    if (schedule === undefined) throw new Error(`No schedule violates ${invariant}.`)
    expect(schedule.commands.length).toBeLessThanOrEqual(25)
    expect(findViolations(schedule, CORRECT_RAFT_HOOKS, invariant)).toEqual(new Set())
  },
)
