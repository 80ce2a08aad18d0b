// A scenario must check what its faults did: a request or an expectation must follow the last
// fault, and if the cluster ends without a quorum, an expectation must say so. A test's body can
// check both in code, so these rules do not apply to it.

import { isCutOff } from '../../../analysis/health/health-problems.ts'
import { formatAction } from '../../../analysis/render/format-action.ts'
import { formatDuration } from '../../../base/text/duration.ts'
import type { SimTime } from '../../../base/time.ts'
import { hasV3Api } from '../../../base/version.ts'
import { isHarmful, isRequestAction } from '../../../world/actions/action-properties.ts'
import { isJoinAction } from '../../../world/actions/joins.ts'
import { withoutTrigger } from '../../../world/actions/triggers.ts'
import type { Assertion, ScenarioStep } from '../../scenario/scenario.ts'
import { isHistoryAssertion, isNegative } from '../../scenario/timing.ts'
import type { Impossibility } from '../../scenario/vocabulary.ts'
import { bindAlias } from '../assertions/bind-machines.ts'
import { matchesEvent } from '../assertions/history.ts'
import { activeMembers, leaderOf } from '../assertions/state.ts'
import type { ExpectationResult } from '../expectation-monitor.ts'
import type { FailureFacts } from '../failure.ts'
import type { Simulation } from '../simulation.ts'
import { assertsOutage, listAliases } from './asserted-failures.ts'
import type { EvidenceInput } from './finding.ts'

/** Reports the scenario's last fault that must have an effect, if nothing checks its outcome. */
export function findUncheckedFault(input: EvidenceInput): readonly FailureFacts[] {
  const { simulation, expectations } = input
  const { scenario, now } = simulation
  if (simulation.hasExternalActions || !simulation.isTraceComplete) return []
  const faults = simulation.effects.all.flatMap(({ action, origin, at }) => {
    const check = scenario.steps.find(({ actions }) => actions.includes(origin))?.check
    return check !== undefined && isHarmful(action) ? { action, at, ...check } : []
  })
  const fault = faults.at(-1)
  if (fault === undefined) return []
  const { action, at, location } = fault
  const report = (name: string, message: string, hint: string): readonly FailureFacts[] => [
    {
      kind: 'step',
      name: action.kind,
      signature: `step ${action.kind} ${name}`,
      message,
      hint,
      at: now,
      location,
    },
  ]
  const subject = `the fault at ${formatDuration(at)} (${formatAction(action)})`
  if (assertsOutage(input, at) || hasClientAfter(simulation, at)) return []
  const later = expectations.flatMap((result) => listAssertionsAfter(input, result, at))
  // Without expectations, a scenario relies on the invariants, which only need time to pass.
  if (later.length === 0 && (expectations.length > 0 || at === now)) {
    const { reason, hint } = explainUnchecked(input, at)
    return report('unchecked', `Nothing checks ${subject}: ${reason}.`, hint)
  }
  if (scenario.allowsEtcdFailure || later.some(noticesLostQuorum) || hasQuorum(simulation))
    return []
  return report(
    'lost quorum',
    `The cluster has no quorum at the end, after ${subject}, and no expectation says so.`,
    'End the fault with `duration`, or assert `healthy: false` at the end.',
  )
}

function explainUnchecked({ simulation, expectations }: EvidenceInput, at: SimTime): Impossibility {
  const hint = 'Assert what happens after the fault, or add `allow-failure: true` to the step.'
  if (at === simulation.now) return { reason: 'the run ends at that moment', hint }
  const instant = expectations.find((one) => one.at === at && one.expectation.timing.kind === 'by')
  if (instant !== undefined) {
    return {
      reason: `\`${instant.expectation.text}\` held at the instant of the fault, before any member had noticed it`,
      hint: 'Use `at` with a later time, or wait for an event, such as raft.became-leader.',
    }
  }
  const reason = expectations.some((one) => one.at !== null && one.at > at)
    ? "the expectations after it depend only on earlier requests or events, or on the fault's own events"
    : 'every expectation holds before it'
  return { reason, hint }
}

/** Returns true if a request, a workload or a join was in progress after a time. */
function hasClientAfter(simulation: Simulation, time: SimTime): boolean {
  const isLater = ({ id }: { readonly id: string }): boolean => {
    const outcome = simulation.outcomeOf(id)
    return outcome != null && (outcome.endedAt ?? outcome.sentAt) > time
  }
  // The caller of `apply` sees the result of a request even if the step has `allow-failure`.
  const isObserved = (step: ScenarioStep): boolean =>
    step.check !== undefined || !simulation.scenario.steps.includes(step)
  return (
    simulation.workloads.some(({ endsAt }) => endsAt > time) ||
    simulation.steps.some((step) =>
      step.actions
        .map(withoutTrigger)
        .some((one) =>
          isRequestAction(one)
            ? isLater(one) && isObserved(step)
            : isJoinAction(one) && step.at >= time,
        ),
    )
  )
}

const AUDIT_KINDS = new Set(['workload.finished'])

/** The kinds of event that a step causes by itself, whatever the cluster does. */
const STEP_KINDS = new Set(['action.applied', 'fault.healed', 'machine.resumed', 'machine.wiped'])

interface LaterAssertion {
  readonly assertion: Assertion
  readonly isNegative: boolean
}

/** Returns the assertions of an expectation whose outcome was still open at a time. */
function listAssertionsAfter(
  input: EvidenceInput,
  { expectation: { assertions, timing }, at }: ExpectationResult,
  time: SimTime,
): readonly LaterAssertion[] {
  const { simulation } = input
  const aliases = listAliases(input)
  const isOpen = (assertion: Assertion): boolean => {
    if (at === null || at < time) return false
    // No client follows the fault, so only a workload's audit can still extend the history.
    if (assertion.kind === 'linearizable')
      return [...simulation.eventsOfKind(AUDIT_KINDS)].some(({ t }) => t > time)
    if (!isHistoryAssertion(assertion)) return at > time
    if (assertion.kind === 'event' && STEP_KINDS.has(assertion.pattern.kind)) return false
    if ('id' in assertion) return (simulation.outcomeOf(assertion.id)?.endedAt ?? at) >= time
    const isCounted = assertion.kind === 'event' && assertion.count !== null
    if (isCounted || timing.kind === 'never') return at > time
    // An event that occurred earlier satisfies the assertion whatever the fault does.
    const kinds =
      assertion.kind === 'event' ? [assertion.pattern.kind] : ['journal.line', 'process.exited']
    return [...simulation.eventsOfKind(new Set(kinds))].some((record) => {
      if (record.t < time || record.t > at) return false
      const bound = bindAlias(assertion, aliases, record)
      return !('id' in bound) && matchesEvent(bound, record)
    })
  }
  return assertions
    .filter(isOpen)
    .map((assertion) => ({ assertion, isNegative: isNegative(assertion, timing) }))
}

/** Returns false for an assertion that can still hold after the cluster has lost its quorum. */
function noticesLostQuorum({ assertion: { kind }, isNegative }: LaterAssertion): boolean {
  if (kind === 'journal' || kind === 'exit') return !isNegative
  return !['store', 'members', 'registry', 'state', 'linearizable', 'holds'].includes(kind)
}

/** Returns true if some member can reach a majority, even if an election is still in progress. */
function hasQuorum(simulation: Simulation): boolean {
  // A leader of etcd 3.x steps down without a quorum. One of 0.4 does not.
  if (hasV3Api(simulation.scenario.etcdVersion) && leaderOf(simulation) !== null) return true
  const members = activeMembers(simulation).filter(({ view }) => view.members.length > 0)
  const network = { reachability: simulation.reachability.bind(simulation) }
  return (
    // system.ts reports a cluster that is down or never formed.
    members.length === 0 ||
    members.some(({ machine, view }) => {
      const reached = view.members.filter(
        (entry) =>
          members.some((other) => other.view.name === entry.name) &&
          !isCutOff(network, machine, entry),
      )
      return reached.length * 2 > view.members.length
    })
  )
}
