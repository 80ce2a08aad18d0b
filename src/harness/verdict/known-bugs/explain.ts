// Decides which failures of a run a known upstream bug explains. analysis/invariants/known-bugs.ts
// lists the bugs, and rule.ts defines a rule. stuck.ts has the rules for a cluster that does not
// recover, unsafe.ts and wrong-voters.ts those for violations and panics, and data-dir.ts those of a restart.

import type { Violation } from '../../../analysis/invariants/invariant.ts'
import type { KnownBug } from '../../../analysis/invariants/known-bugs.ts'
import { isMajority } from '../../../base/majority.ts'
import { seconds } from '../../../base/time.ts'
import { clusterStatus } from '../../../sim/host/cluster-status.ts'
import type { ListedMember, MemberRole } from '../../../sim/host/member-view.ts'
import { isDisturbedForever } from '../../../world/actions/impact.ts'
import { formMajority, holdMajority, raftVoters, type Voters } from '../../../world/voters.ts'
import {
  describeViolation,
  endSentence,
  type FailureFacts,
  failedUntil,
} from '../../engine/failure.ts'
import { listActiveMembers, type RunView, recordsOf } from '../../engine/run-view.ts'
import type { Assertion } from '../../scenario/scenario.ts'
import { toCause } from '../exemption.ts'
import { DATA_DIR_RULES } from './data-dir.ts'
import { FORGOTTEN_COMMITS_RULE } from './forgotten-commits.ts'
import { type KnownBugRule, listCutOff } from './rule.ts'
import { SNAPSHOT_GAP_RULES } from './snapshot-gap.ts'
import { acceptsLog, STUCK_RULES } from './stuck.ts'
import { UNSAFE_RULES } from './unsafe.ts'
import { WRONG_VOTERS_RULES } from './wrong-voters.ts'

function listRules({ scenario, isTraceComplete }: RunView): readonly KnownBugRule[] {
  // A rule needs the whole chain of events, and often that some event is absent.
  if (!isTraceComplete) return []
  const versions = [scenario, ...scenario.machines].map(
    ({ etcdVersion }) => etcdVersion ?? scenario.etcdVersion,
  )
  return [
    FORGOTTEN_COMMITS_RULE,
    ...UNSAFE_RULES,
    ...WRONG_VOTERS_RULES,
    ...DATA_DIR_RULES,
    ...STUCK_RULES,
    ...SNAPSHOT_GAP_RULES,
  ].filter(({ affects }) => versions.some(affects))
}

/** Returns whether an assertion requires a workload's audit to finish. */
export const isRecoveryAssertion = (
  assertion: Assertion,
): assertion is Extract<Assertion, { kind: 'event' }> =>
  assertion.kind === 'event' && assertion.pattern.kind === 'workload.finished'

/** Returns the failure, with `knownBug` if a known upstream bug explains it. */
export function explainFailure(run: RunView, failure: FailureFacts): FailureFacts {
  // A failure with a tolerance is about its whole interval, so the rules look at all events up to its end.
  const knownBug = failure.knownBug ?? findBug(run, { ...failure, at: failedUntil(failure) })
  return knownBug === undefined ? failure : { ...failure, knownBug }
}

/** Returns the exits that a known upstream bug has caused, whether or not the run allows them. */
export function listKnownExits(run: RunView): readonly FailureFacts[] {
  const exits = new Map(recordsOf(run, 'etcd.failed').map((one) => [one.event.error, one]))
  return [...exits].flatMap(([error, { t: at, machine }]) => {
    const message = endSentence(`etcd exited on ${machine}: ${error}`)
    const facts = { kind: 'system', name: 'exit', signature: 'system exit 1' } as const
    const failure = explainFailure(run, { ...facts, message, at, location: null })
    return failure.knownBug === undefined ? [] : failure
  })
}

/** Returns the first occurrence of each known bug in a run, beginning with those that explain its failures. */
export function listKnownBugs(failures: readonly FailureFacts[], run?: RunView | null): KnownBug[] {
  const others = run ? [...run.checks.exemptions, ...listKnownExits(run)] : []
  const bugs = [...failures, ...others].flatMap(({ knownBug }) => knownBug ?? [])
  return bugs.filter(({ name }, index) => bugs.findIndex((bug) => bug.name === name) === index)
}

export const needsWorkingCluster = (assertion: Assertion): boolean =>
  ((assertion.kind === 'healthy' || assertion.kind === 'quorum') && assertion.expected) ||
  (assertion.kind === 'leader' && assertion.machine === 'any')

function findBug(run: RunView, failure: FailureFacts): KnownBug | undefined {
  const { expectation, data, at } = failure
  const asserts = (test: (assertion: Assertion) => boolean) => expectation?.assertions.every(test)
  if (failure.isUnfinishedAudit || asserts(isRecoveryAssertion)) return explainStuckCluster(run)
  if (at === run.now && asserts(needsWorkingCluster)) return explainStuckCluster(run)
  const absent = expectation?.assertions
    .flatMap((one) => (one.kind === 'members' ? one.machines : []))
    .filter((machine) => !run.world.membership.current.members.includes(machine))
  const lacksMembers = at === run.now && absent?.length && asserts(({ kind }) => kind === 'members')
  const keepsThemOut = lacksMembers && explainMissingProgress(run, absent)
  if (keepsThemOut) return keepsThemOut
  // A history that is not linearizable has the cause of the violation that shows the same anomaly.
  const isSame = (other: FailureFacts['data']) =>
    data?.machines
      ? other?.machines === data.machines
      : other?.keys?.some((key) => data?.keys?.includes(key))
  const anomaly =
    asserts(({ kind }) => kind === 'linearizable') &&
    run.violations().find((one) => isSame(one.data))
  const shared = anomaly && explainFailure(run, describeViolation(anomaly)).knownBug
  if (shared) return shared
  for (const { name, explain } of listRules(run)) {
    const cause = explain?.(run, failure)
    if (cause) return { name, cause: toCause(cause) }
  }
  return undefined
}

/** Returns the machines that known upstream bugs keep out of the cluster now: all bugs, or one. */
export const listVictims = (run: RunView, only?: string) =>
  listRules(run).flatMap(({ name, findVictims, needsQuorumLoss }) => {
    const victims = (name === (only ?? name) && findVictims?.(run)) || []
    return victims.map(({ machine, cause }) => ({ machine, needsQuorumLoss, bug: { name, cause } }))
  })

/** Returns the known upstream bug that keeps the cluster from recovering now, if there is one. */
export function explainStuckCluster(
  run: RunView,
  victims = listVictims(run),
): KnownBug | undefined {
  if (victims.length === 0 || !isStuckBecauseOf(run, victims)) return undefined
  const isEnough = ({ name }: KnownBug) =>
    isStuckBecauseOf(
      run,
      victims.filter(({ bug }) => bug.name === name),
    )
  // If no bug is enough by itself, several have taken a member each.
  return victims.map(({ bug }) => bug).find(isEnough) ?? victims[0]?.bug
}

/**
 * Returns the known upstream bug that keeps these machines from making progress: it has cost the cluster
 * its quorum, or has disabled all of them, or one of them while the cluster has a leader.
 */
function explainMissingProgress(run: RunView, machines: readonly string[]): KnownBug | undefined {
  const victims = listVictims(run)
  const outage = explainStuckCluster(
    run,
    victims.map((one) => ({ ...one, needsQuorumLoss: true })),
  )
  const bugs = machines.map((name) => victims.find(({ machine }) => machine === name)?.bug)
  const isEnough = bugs.every(Boolean) || clusterStatus(listActiveMembers(run)).leader
  return outage ?? (isEnough ? bugs.find(Boolean) : undefined)
}

/** Returns the known upstream bug behind a liveness violation that has just been found. */
export function explainLivenessViolation(
  run: RunView,
  violation: Omit<Violation, 'seq'>,
): KnownBug | undefined {
  for (const { name, explainLiveness } of listRules(run)) {
    const cause = explainLiveness?.(run, violation)
    if (cause) return { name, cause: toCause(cause) }
  }
  return explainMissingProgress(run, violation.data?.machines ?? [])
}

/** A follower of a working leader is at most this many entries behind. */
const MAX_LAG = 1

/** A working leader commits an entry within this time. */
const MAX_COMMIT_US = seconds(2)

/**
 * Returns true if the absence of the bugs' victims accounts for the state of the cluster: either only
 * they are missing from a majority, or the cluster works and only they are missing from it.
 */
function isStuckBecauseOf(run: RunView, found: ReturnType<typeof listVictims>): boolean {
  const victims = found.map(({ machine }) => machine)
  const { machines, discovery } = run.scenario
  const cutOff = listCutOff(run)
  const members = listActiveMembers(run).filter(({ machine }) => !cutOff.includes(machine))
  const { connectivity, membership } = run.world
  const machineOf = (entry: ListedMember) => membership.machineOf(entry) ?? entry.name
  const { leader, following, notFollowing } = clusterStatus(members)
  const isVictim = (machine: string) => victims.includes(machine)
  const hasRole = (name: string, role: MemberRole) =>
    members.some(({ machine, view }) => machine === name && view.role === role)
  const isAbsent = (machine: string) =>
    // A leader of etcd 0.4 that removes itself becomes a standby before the others learn of that.
    (!leader && hasRole(machine, 'standby')) ||
    run.machine(machine)?.power !== 'on' ||
    cutOff.includes(machine) ||
    isDisturbedForever(run.world.activeFaults, machine, leader?.machine ?? 'operator')
  const lacksQuorum = (voters: Voters): boolean => {
    const others = voters.listMachines().filter((one) => !isVictim(one) && !isAbsent(one))
    const group = connectivity.findLargestGroup(others.filter((one) => !hasRole(one, 'stopped')))
    // If the others have stopped or are not connected among themselves, the outage has another cause too.
    const isOnlyCause =
      group.length === others.length && holdMajority([...group, ...victims], voters)
    return isOnlyCause && !holdMajority(group, voters)
  }
  // The members' Raft voters can differ, and one candidate with a majority of its own is enough.
  const canWin = ({ machine: candidate, view: own }: (typeof members)[number]): boolean => {
    const voters = raftVoters(own, membership)
    const votes = notFollowing.filter(
      ({ machine, view }) =>
        voters.includes(view) &&
        connectivity.isConnected(machine, candidate) &&
        // A member that waits for a snapshot votes, but does not campaign.
        (view.role === 'snapshotting' ? machine !== candidate : !isVictim(machine)) &&
        view.members.map(machineOf).includes(candidate) &&
        acceptsLog(view, own),
    )
    const campaigns = own.lastIndex > 0 && votes.some(({ machine }) => machine === candidate)
    return campaigns && formMajority(votes, voters)
  }
  if (leader === undefined) {
    if (members.some(canWin)) return false
    const known = members
      .map(({ view }) => raftVoters(view, membership))
      .filter(({ count }) => count > 0)
    if (known.length > 0) return known.some(lacksQuorum)
    const started = machines.filter(
      ({ name }) => recordsOf(run, 'etcd.configured', name).length > 0,
    )
    const size = discovery?.size ?? started.length
    return !isMajority(size - new Set(victims).size, size)
  }
  if (lacksQuorum(raftVoters(leader.view, membership))) return true
  const working = following
    .filter(({ view }) => view.shutdown === undefined)
    .filter(({ view }) => view.appliedIndex >= leader.view.commitIndex - MAX_LAG)
    .map(({ machine }) => machine)
  const missing = leader.view.members
    .map(machineOf)
    .filter((machine) => !working.includes(machine) && !isAbsent(machine))
  const isCommitOverdue = recordsOf(run, 'raft.appended', leader.machine).some(
    ({ t, event: { term, index } }) =>
      term === leader.view.term && index > leader.view.commitIndex && t < run.now - MAX_COMMIT_US,
  )
  const keptOut = found.flatMap(({ machine, needsQuorumLoss }) => (needsQuorumLoss ? [] : machine))
  return !isCommitOverdue && missing.length > 0 && missing.every((one) => keptOut.includes(one))
}
