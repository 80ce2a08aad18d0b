// The verdict on a run of a search. It is that of `etcdsim run`, with three more requirements: recovery,
// a linearizable history, and no exit that the faults do not explain (exits.ts). Three rules say what counts:
//
// 1. What the user states must hold, whatever the user's own steps have done.
// 2. A known upstream bug sets a run aside, for a lack of progress or for an invariant that its rule names.
// 3. Recovery is not required of a machine that a step has left unable to work (waivers.ts), nor of
//    the others if they lack a majority without it.

import { describeKnownBug } from '../analysis/invariants/known-bugs.ts'
import { formatNameList } from '../base/text/name-list.ts'
import { ms } from '../base/time.ts'
import { checkRunLinearizability } from '../harness/run/assertions/linearizable.ts'
import { examineFaults } from '../harness/run/evidence/faults.ts'
import { endSentence, type FailureFacts, type RunWarning } from '../harness/run/failure.ts'
import { explainStuckCluster } from '../harness/run/known-bugs/explain.ts'
import { awaitRecovery } from '../harness/run/recovery.ts'
import { listForcedStarts, recordsOf } from '../harness/run/run-view.ts'
import type { Simulation } from '../harness/run/simulation.ts'
import {
  type Decision,
  decideVerdict,
  describeWarning,
  type VerdictOptions,
} from '../harness/run/verdict.ts'
import type { Assertion, Expectation, Timing } from '../harness/scenario/scenario.ts'
import { type Exemption, formatWaiverCause } from './exemption.ts'
import { findUnexplainedExit, toExitKey } from './exits.ts'
import {
  type Baseline,
  listLastingChanges,
  listUnhealthyWaivers,
  recover,
  waiveRecovery,
} from './recovery.ts'
import type { Waiver } from './waivers.ts'

export interface CaseDecision extends Decision {
  /** The failures that only a search looks for. They are among `failures` too. */
  readonly found: readonly SearchFailure[]
  /** The checks that did not count. If one of them has failed, the verdict is `expected-failure`. */
  readonly exemptions: readonly Exemption[]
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
  if (baseline === undefined)
    return { ...decideVerdict(simulation, options), found: [], exemptions: [] }
  const { otherFailures = [], deferred = [] } = options
  const { isStrict } = baseline
  const allowed = options.allowViolations ?? []
  const isGenerated = baseline.unreachable !== undefined
  const unhealthy = listNewWaivers(listUnhealthyWaivers(simulation), baseline)
  const found = [
    ...listSearchFailures(simulation, baseline, allowed),
    ...(isStrict ? describeStrictWaivers(unhealthy, simulation) : []),
  ]
  // The model of a generated scenario promises health only if its steps have gone as predicted.
  const isUnmodelled = isGenerated && (unhealthy.length > 0 || hasDiverged(simulation, baseline))
  const { verdict, failures, warnings, evidence } = decideVerdict(simulation, {
    ...options,
    otherFailures: [...otherFailures, ...found],
    allowViolations: [...allowed, ...baseline.violated, ...(baseline.unreachable ?? [])],
    deferred: isUnmodelled ? [...deferred, 'eventually'] : deferred,
  })

  const isSetAside = ({ knownBug }: FailureFacts) =>
    knownBug !== undefined && !simulation.options.failOnKnownBugs
  const isStuck = failures.some((one) => one.isUnfinishedAudit && one.knownBug === undefined)
  const stuck = isStuck ? waiveRecovery(simulation, baseline) : []
  const isWaived = (failure: FailureFacts) =>
    failure.isUnfinishedAudit &&
    stuck.length > 0 &&
    !(isStrict && listNewWaivers(stuck, baseline).length > 0)
  const waivers = isStuck ? stuck : isGenerated ? [] : unhealthy
  const waiverWarnings = isGenerated ? [] : listNewWaivers(waivers, baseline).map(toWarning)
  const decision = { failures, evidence, found, warnings: [...warnings, ...waiverWarnings] }
  const exemptions = [...new Set(waivers.map(({ cause }) => cause))].map(
    (cause): Exemption => ({ kind: 'waiver', cause }),
  )
  if (verdict.kind !== 'failed' || !failures.every((one) => isSetAside(one) || isWaived(one)))
    return { ...decision, verdict, exemptions }
  const bug = failures.find(isSetAside)?.knownBug
  const reasons = [...verdict.reasons, ...stuck.map((waiver) => toWarning(waiver).message)]
  return {
    ...decision,
    verdict: { ...verdict, kind: 'expected-failure', reasons },
    exemptions: bug === undefined ? exemptions : [{ kind: 'set-aside', bug }],
  }
}

/** Leaves out the waivers of each cause that the run without faults needs as often. */
const listNewWaivers = (waivers: readonly Waiver[], baseline: Baseline): readonly Waiver[] =>
  waivers.filter(
    ({ cause }) =>
      waivers.filter((one) => one.cause === cause).length >
      baseline.waivers.filter((one) => one.cause === cause).length,
  )

const toWarning = ({ machine, cause }: Waiver): RunWarning => ({
  kind: 'waived-recovery',
  subject: cause,
  message: `Recovery was not required of ${machine}, which ${formatWaiverCause(cause)}.`,
  location: null,
})

const describeStrictWaivers = (waivers: readonly Waiver[], { now }: Simulation): SearchFailure[] =>
  waivers.slice(0, 1).map((waiver) => {
    const machine = formatNameList(
      waivers.flatMap((one) => (one.cause === waiver.cause ? one.machine : [])),
    )
    return {
      ...describeWarning(toWarning({ ...waiver, machine }), now),
      ...stateAs('healthy: true', { kind: 'at', at: now }, { kind: 'healthy', expected: true }),
      signature: 'expectation healthy',
    }
  })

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
 * Sets aside a run whose test body or command has failed to make progress, if a known upstream bug
 * had left the cluster stuck by then, still does after the time to recover, and nothing else is wrong.
 */
export function setClientsAside(
  simulation: Simulation,
  baseline: Baseline,
): CaseDecision | undefined {
  if (simulation.options.failOnKnownBugs || explainStuckCluster(simulation) === undefined)
    return undefined
  const recovered = recover(simulation, baseline)
  const bug = explainStuckCluster(recovered)
  if (bug === undefined) return undefined
  const decision = decideCase(recovered, baseline, {
    hasGeneratedFaults: true,
    deferred: ['eventually', 'sometimes'],
  })
  const isUnsafe = ({ kind, knownBug }: FailureFacts) =>
    (kind === 'invariant' || kind === 'system') && knownBug === undefined
  if (decision.failures.some(isUnsafe)) return undefined
  return {
    ...decision,
    exemptions: [{ kind: 'set-aside', bug }],
    verdict: { ...decision.verdict, kind: 'expected-failure', reasons: [describeKnownBug(bug)] },
  }
}

/** A failure that only a search looks for, with the expectation that makes `run` find it too. */
export type SearchFailure = FailureFacts & { readonly expectation: Expectation }

const stateAs = (text: string, timing: Timing, assertion: Assertion) => ({
  kind: 'expectation' as const,
  name: text,
  location: null,
  expectation: { timing, assertions: [assertion], text, location: null },
})

function listSearchFailures(
  simulation: Simulation,
  baseline: Baseline,
  allowed: readonly string[],
): readonly SearchFailure[] {
  const { now } = simulation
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
      ...stateAs(`never: { exit-code: ${code} }`, window, {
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
  // A test that allows a violation, such as a split cluster, also allows the history that follows.
  const mustBeLinearizable =
    baseline.isLinearizable &&
    !hasDisasterRecovery(simulation) &&
    !simulation
      .violations()
      .some(({ invariant }) => [...allowed, ...baseline.violated].includes(invariant))
  const history = mustBeLinearizable ? checkRunLinearizability(simulation) : undefined
  if (history?.kind === 'violated') {
    failures.push({
      ...stateAs(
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
      ...stateAs(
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
 * Returns true if the steps of a generated scenario have gone differently than its model says. Replacing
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
