// The verdict on a run of a search. It is that of `etcdsim run`, with two more requirements: a
// linearizable history, and no exit that the faults do not explain (exits.ts). A failure is excused
// if a known upstream bug or one of the subject's own steps has caused it.

import { describeKnownBug } from '../analysis/invariants/known-bugs.ts'
import { ms } from '../base/time.ts'
import { checkRunLinearizability } from '../harness/run/assertions/linearizable.ts'
import { examineFaults } from '../harness/run/evidence/faults.ts'
import { endSentence, type FailureFacts } from '../harness/run/failure.ts'
import { explainStuckCluster } from '../harness/run/known-bugs/explain.ts'
import { awaitRecovery } from '../harness/run/recovery.ts'
import { listActiveMembers, listForcedStarts, recordsOf } from '../harness/run/run-view.ts'
import type { Simulation } from '../harness/run/simulation.ts'
import { type Decision, decideVerdict, type VerdictOptions } from '../harness/run/verdict.ts'
import type { Assertion, Expectation, Timing } from '../harness/scenario/scenario.ts'
import { findNewestMember } from '../sim/host/cluster-status.ts'
import type { Action } from '../world/actions/action.ts'
import { hasProperty } from '../world/actions/action-properties.ts'
import { isDisturbedForever } from '../world/actions/active-faults.ts'
import { withoutTrigger } from '../world/actions/triggers.ts'
import { isDiscoveryHost } from '../world/host-roles.ts'
import { findUnexplainedExit, toExitKey } from './exits.ts'
import { type Baseline, listLastingChanges, recover } from './recovery.ts'

/** The excuse for a run in which a step, and not etcd, has left a member unable to run. */
export const OWN_STEP = 'own-step'

/** The excuse instead of `OWN_STEP` if the user has asked for a fault that takes a member out permanently. */
export const IRREVERSIBLE_FAULT = 'irreversible-fault'

export interface CaseDecision extends Decision {
  /** The failures that only a search looks for. They are among `failures` too. */
  readonly found: readonly SearchFailure[]
  /** See `findExcuse`. An excused run has the verdict `expected-failure`. */
  readonly excuse: string | undefined
}

/**
 * Decides a run that has ended with the check of recovery. Does not change the simulation.
 * @param baseline Undefined for a run as its author wrote it, which gets the verdict of `etcdsim run`.
 */
export function decideCase(
  simulation: Simulation,
  baseline: Baseline | undefined,
  options: VerdictOptions = {},
): CaseDecision {
  const found = baseline ? listSearchFailures(simulation, baseline) : []
  const otherFailures = [...(options.otherFailures ?? []), ...found]
  const { verdict, ...decision } = decideVerdict(simulation, { ...options, otherFailures })
  if (baseline === undefined || verdict.kind !== 'failed')
    return { ...decision, verdict, found, excuse: undefined }
  // A test that allows a violation, such as a split cluster, also allows its consequences.
  const isConsequence = ({ kind, signature, isUnfinishedAudit }: FailureFacts) =>
    kind === 'invariant' || isUnfinishedAudit || found.some((one) => one.signature === signature)
  const isAllowed =
    simulation.violations().some(({ invariant }) => options.allowViolations?.includes(invariant)) &&
    decision.failures.every(isConsequence)
  const excuse = isAllowed ? OWN_STEP : findExcuse(simulation, decision.failures, baseline)
  if (excuse === undefined) return { ...decision, verdict, found, excuse }
  const reasons = [...verdict.reasons, ...(excuse === OWN_STEP ? [OWN_STEP_REMARK] : [])]
  return {
    ...decision,
    verdict: { ...verdict, kind: 'expected-failure', reasons },
    found,
    excuse: excuse === OWN_STEP && hasIrreversibleFault(simulation) ? IRREVERSIBLE_FAULT : excuse,
  }
}

const listGenerated = ({ steps }: Simulation): readonly Action[] =>
  steps.flatMap(({ isGenerated, actions }) => (isGenerated ? actions.map(withoutTrigger) : []))

const hasIrreversibleFault = (simulation: Simulation): boolean =>
  listGenerated(simulation).some(
    (action) =>
      action.kind === 'wipe' ||
      (action.kind === 'etcdctl' && action.args.join(' ').startsWith('member remove')),
  )

/** Decides a run whose test body or command has ended. `recovered` has the events of its failures. */
export function recoverAndDecide(
  simulation: Simulation,
  baseline: Baseline | undefined,
  options: VerdictOptions,
): CaseDecision & { readonly recovered: Simulation } {
  if (baseline === undefined)
    return { ...decideCase(simulation, baseline, options), recovered: simulation }
  const recovered = recover(simulation, baseline)
  const decision = decideCase(recovered, baseline, options)
  // A fault that has touched something only after the clients had ended has not tested them.
  const faults = examineFaults({ simulation, hasGeneratedFaults: true }).counts
  return { ...decision, evidence: { ...decision.evidence, faults }, recovered }
}

/**
 * Excuses the failure of a test body or command if a temporary fault has left the cluster permanently
 * broken, because no client could cope with that. The cause must be a known upstream bug, or a
 * generated `replace-member` that the test's own steps have kept from adding the member again.
 */
export function excuseClients(
  simulation: Simulation,
  baseline: Baseline,
): CaseDecision | undefined {
  const mayCollide =
    baseline.changes.length > 0 &&
    listGenerated(simulation).some(({ kind }) => kind === 'replace-member')
  const findCause = (run: Simulation) =>
    mayCollide && run.replacements.some((machine) => isTakenOut(run, machine))
      ? OWN_STEP
      : explainStuckCluster(run)
  if (findCause(simulation) === undefined) return undefined
  const recovered = recover(simulation, baseline)
  if (recovered !== simulation) awaitRecovery(recovered, () => recovered.replacements.length === 0)
  const excuse = findCause(recovered)
  if (excuse === undefined || (excuse !== OWN_STEP && simulation.options.failOnKnownBugs))
    return undefined
  const decision = decideCase(recovered, baseline, {
    hasGeneratedFaults: true,
    deferred: ['eventually', 'sometimes'],
  })
  // A broken cluster explains a loss of availability, but not a violation of safety.
  const unsafe = decision.failures.filter(({ kind }) => kind === 'invariant' || kind === 'system')
  if (unsafe.length > 0 && findExcuse(recovered, unsafe, baseline) === undefined) return undefined
  const reasons = [excuse === OWN_STEP ? OWN_STEP_REMARK : describeKnownBug(excuse)]
  return {
    ...decision,
    excuse,
    verdict: { ...decision.verdict, kind: 'expected-failure', reasons },
  }
}

/** Whether `replace-member` got as far as removing the member. Until then the cluster is intact. */
const isTakenOut = (run: Simulation, machine: string): boolean =>
  run.membership.history.some(({ removed }) => machine in removed)

const OWN_STEP_REMARK = 'The run is excused: a step with a lasting effect explains its failure.'

/** A failure that only a search looks for, with the expectation that makes `run` find it too. */
export type SearchFailure = FailureFacts & { readonly expectation: Expectation }

function listSearchFailures(simulation: Simulation, baseline: Baseline): readonly SearchFailure[] {
  const { now } = simulation
  const describe = (text: string, timing: Timing, assertion: Assertion) => ({
    kind: 'expectation' as const,
    name: text,
    location: null,
    expectation: { timing, assertions: [assertion], text, location: null },
  })
  const failures: SearchFailure[] = []
  const exit = findUnexplainedExit(simulation, baseline.exits)
  if (exit !== undefined) {
    const { machine, at, code, reason } = exit
    const window = {
      kind: 'never',
      from: Math.max(0, at - ms(1) - (at % ms(1))),
      until: now,
    } as const
    failures.push({
      ...describe(`never: { exit-code: ${code} }`, window, {
        kind: 'exit',
        on: machine,
        program: 'etcd',
        code,
      }),
      signature: `expectation exit ${toExitKey(reason)}`,
      message: endSentence(
        `etcd exited on ${machine} with an error that no fault explains: ${reason}`,
      ),
      at,
    })
  }
  const mustBeLinearizable = baseline.isLinearizable && !hasDisasterRecovery(simulation)
  const history = mustBeLinearizable ? checkRunLinearizability(simulation) : undefined
  if (history?.kind === 'violated') {
    failures.push({
      ...describe(
        'linearizable: true',
        { kind: 'at', at: now },
        { kind: 'linearizable', expected: true },
      ),
      signature: 'expectation linearizable',
      message: history.message,
      data: history.data,
      at: now,
    })
  }
  if (baseline.members !== undefined && !reachesMembers(simulation, baseline)) {
    const [expected, actual] = [baseline.members, simulation.membership.current.members]
    failures.push({
      ...describe(
        `members: [${expected.join(', ')}]`,
        { kind: 'at', at: now },
        { kind: 'members', machines: expected, on: null },
      ),
      signature: 'expectation members',
      message: `the members are [${actual.join(', ')}] after the time to recover, although the same steps led to [${expected.join(', ')}] without faults.`,
      at: now,
    })
  }
  return failures
}

/** Returns false if the cluster works and its steps have gone as predicted, but it ends with other members. */
function reachesMembers(simulation: Simulation, baseline: Baseline): boolean {
  const isAsPredicted = ({ membership }: Simulation) =>
    membership.current.members.join() === baseline.members?.join()
  if (
    isAsPredicted(simulation) ||
    simulation.workloads.some(({ isFinished }) => !isFinished) ||
    hasPermanentFault(simulation) ||
    // Each election restarts the delay after which etcd 0.4 removes a member. `active-size-restored` checks that.
    simulation.membership.current.members.some(
      (name) => simulation.machine(name)?.power === 'off',
    ) ||
    hasDiverged(simulation, baseline)
  )
    return true
  const fork = simulation.fork()
  return awaitRecovery(fork, () => isAsPredicted(fork))
}

/** Returns a known upstream bug or `OWN_STEP` if such causes explain all the failures of a run. */
export function findExcuse(
  simulation: Simulation,
  failures: readonly FailureFacts[],
  baseline: Baseline,
): string | undefined {
  const excuses = failures.map((failure) => {
    const { kind, name, knownBug } = failure
    if (kind === 'invariant' && baseline.violated.includes(name)) return OWN_STEP
    if (knownBug !== undefined) return simulation.options.failOnKnownBugs ? undefined : knownBug
    if (failure.isEventual)
      return isUnmetByOwnStep(simulation, name, baseline) ? OWN_STEP : undefined
    if (failure.isUnfinishedAudit)
      return isStuckByOwnStep(simulation, baseline) ? OWN_STEP : undefined
    const isErrorExit =
      failure.expectation?.timing.kind === 'never' &&
      failure.expectation.assertions.some((one) => one.kind === 'exit' && one.code === 1)
    return isErrorExit && hasDiverged(simulation, baseline) ? OWN_STEP : undefined
  })
  return excuses.includes(undefined) ? undefined : excuses[0]
}

/**
 * Disaster recovery discards the writes that the snapshot file or the surviving member lacks, by
 * design. If the restore fails, the member starts without any.
 */
const hasDisasterRecovery = (simulation: Simulation): boolean =>
  listForcedStarts(simulation).length > 0 ||
  recordsOf(simulation, 'etcdctl.started').some(({ event }) =>
    event.args.join(' ').includes('snapshot restore'),
  )

export const hasPermanentFault = (simulation: Simulation): boolean =>
  simulation.activeFaults.some(({ action }) => action.lastsForever)

/**
 * Returns true if the steps with a lasting effect have gone differently than in the baseline. Replacing
 * a member also counts: those steps rely on the member list, and so does the version of a cluster
 * that is being upgraded.
 */
function hasDiverged(simulation: Simulation, { changes }: Baseline): boolean {
  const kinds = recordsOf(simulation, 'action.applied').map(({ event }) => event.action.kind)
  return (
    listLastingChanges(simulation).join() !== changes.join() ||
    (kinds.includes('replace-member') && (changes.length > 0 || kinds.includes('upgrade')))
  )
}

/**
 * Returns true if the machines that stay off are needed for a quorum, or if the steps with a lasting
 * effect have gone differently than in the baseline and a member cannot run, is cut off or is gone.
 */
function isStuckByOwnStep(simulation: Simulation, baseline: Baseline): boolean {
  const problems = simulation.healthProblems() ?? []
  const absent = problems.filter(
    ({ kind, machine }) =>
      (kind === 'stopped' || kind === 'not-started') && simulation.machine(machine),
  )
  const voters = simulation
    .members()
    .filter(
      ({ machine, view }) =>
        !isDiscoveryHost(machine) && !view.isLearner && view.members.length > 0,
    )
  if (absent.length > 0 && absent.length >= voters.length) return true
  // `leader-elected` decides whether the faults that never end leave a majority that owes a leader.
  if (hasPermanentFault(simulation) && !hasLeaderOfMajority(simulation, baseline)) return true
  if (problems.some(({ machine }) => hasMovedUnnoticed(simulation, machine))) return true
  const isBlocked =
    problems.some(
      ({ kind }) => kind === 'not-running' || kind === 'separate-cluster' || kind === 'proxy',
    ) ||
    simulation.activeFaults.some(
      ({ action }) => !hasProperty(action, 'shutdown') && !action.lastsForever,
    )
  const isTooSmall =
    voters.length === 0 || voters.some(({ view }) => view.members.length < baseline.serving.length)
  return (isBlocked || isTooSmall) && hasDiverged(simulation, baseline)
}

/** A member of etcd 0.4 announces a new peer address by joining again. If that fails, it runs unlisted. */
function hasMovedUnnoticed(simulation: Simulation, machine: string): boolean {
  const peerUrl = recordsOf(simulation, 'server.listening', machine).at(-1)?.event.peerUrl
  const listed = findNewestMember(listActiveMembers(simulation))?.view.members ?? []
  const startSeq = recordsOf(simulation, 'etcd.configured', machine).at(-1)?.seq ?? 0
  return (
    listed.some((entry) => entry.name === machine && entry.peerUrl !== peerUrl) &&
    recordsOf(simulation, 'cluster.join-failed', machine).some(({ seq }) => seq > startSeq)
  )
}

/**
 * Returns true if a leader works, and no permanent fault separates it from half of the baseline's
 * members. A leader that is cut off before the others have joined it works, but stays alone.
 */
function hasLeaderOfMajority(simulation: Simulation, { serving }: Baseline): boolean {
  const sample = simulation.sample()
  return sample.leaders.some((leader) => {
    const lost = serving.filter((name) =>
      isDisturbedForever(simulation.activeFaults, leader.machine, name),
    )
    return sample.asWorkingLeader(leader) !== undefined && 2 * lost.length < serving.length
  })
}

/** Unlike the audit, an `eventually` property also sees machines that are off, and learners. */
function isUnmetByOwnStep(simulation: Simulation, name: string, baseline: Baseline): boolean {
  const isIncomplete = simulation
    .healthProblems()
    ?.some(({ kind }) => kind === 'stopped' || kind === 'not-started' || kind === 'learner')
  return (
    baseline.unreachable?.includes(name) ||
    (isIncomplete && hasDiverged(simulation, baseline)) ||
    isStuckByOwnStep(simulation, baseline)
  )
}
