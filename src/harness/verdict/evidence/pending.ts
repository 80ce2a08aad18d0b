// Evidence that every step has run. The `StepMonitor` reports the requests and joins that have
// started but not ended.

import { formatDuration } from '../../../base/text/duration.ts'
import { isAudit } from '../../../world/actions/action-properties.ts'
import { withoutTrigger } from '../../../world/actions/triggers.ts'
import { formatPattern, matchesValue } from '../../../world/pattern.ts'
import { type FailureFacts, failureNameOf } from '../../engine/failure.ts'
import type { Simulation } from '../../engine/simulation.ts'
import { listRequestIds } from '../../scenario/parse-steps.ts'
import type { ScenarioStep } from '../../scenario/scenario.ts'
import { isRecoveryAssertion } from '../known-bugs/explain.ts'
import { RECOVERY_AUDIT } from '../recovery.ts'
import { listErrorExits } from './error-exits.ts'
import type { EvidenceInput, Finding } from './finding.ts'

/** Evidence that nothing was pending at the end of a run. */
export interface PendingEvidence {
  /** The number of steps that never ran, including those that are allowed to fail. */
  readonly steps: number
}

export function examinePending(input: EvidenceInput): Finding<PendingEvidence> {
  const { simulation, hasGeneratedFaults } = input
  const pending = simulation.steps.flatMap((step) => {
    const reason = explainPending(step, simulation)
    return reason === undefined ? [] : { step, reason }
  })
  const failures = pending.flatMap(({ step: { at, check, actions }, reason }): FailureFacts[] => {
    if (check === undefined || hasGeneratedFaults) return []
    return [
      {
        kind: 'step',
        name: failureNameOf(actions.at(-1) ?? { kind: 'heal' }),
        signature: 'step pending',
        message: `A step at ${formatDuration(at)} ${reason}.`,
        hint: 'Change the step, or add `allow-failure: true` to it.',
        at: simulation.now,
        location: check.location,
      },
    ]
  })
  return { counts: { steps: pending.length }, failures: [...checkWorkloads(input), ...failures] }
}

/** Says that a step has not run to its end, and why. Returns undefined if it has. */
function explainPending(step: ScenarioStep, simulation: Simulation): string | undefined {
  const { now } = simulation
  if (step.at > now) return `never ran: the run ended at ${formatDuration(now)}`
  const ids = listRequestIds(step)
  const sent = ids.findIndex((id) => simulation.stepMonitor.outcomeOf(id) === null)
  if (sent > 0) return `did not finish: the run ended after ${sent} of its ${ids.length} requests`
  if (step.actions.every(({ kind }) => kind !== 'trigger')) return undefined
  const armed = simulation.world.armedTriggers.find(
    ({ trigger, since }) => since === step.at && step.actions.includes(trigger),
  )
  if (armed === undefined) return undefined
  const { trigger, dueAt } = armed
  if (dueAt !== undefined) return `never ran: it is due at ${formatDuration(dueAt)}, after the end`
  const events = trigger.when.map(formatPattern).join(', then ')
  return trigger.withinUs === undefined || step.at + trigger.withinUs > now
    ? `never ran: it is still waiting for ${events}`
    : `never ran: it waited ${formatDuration(trigger.withinUs)} for ${events}`
}

/** Returns a clause that says what keeps the audit of the workload `id` from finishing. */
export function describeAudit(simulation: Simulation, id = RECOVERY_AUDIT): string {
  const obstacle = simulation.world.startedWorkloads.find(
    ({ config }) => config.id === id,
  )?.obstacle
  if (obstacle === undefined) return 'its audit had not yet written and read through every member'
  const exit = listErrorExits(simulation).findLast(({ machine }) => machine === obstacle.stoppedOn)
  return exit === undefined ? obstacle.text : `${obstacle.text}: ${exit.reason.replace(/\.$/, '')}`
}

/** Reports each workload that must succeed, and is unfinished or completed no request. */
function checkWorkloads(input: EvidenceInput): readonly FailureFacts[] {
  const { simulation, expectations, hasGeneratedFaults } = input
  // An expectation that has failed already reports the workload, and `never` intends that outcome.
  const assertions = expectations.flatMap(({ expectation, holds }) =>
    !holds || expectation.timing.kind === 'never' ? expectation.assertions : [],
  )
  const isEndAsserted = (id: string) =>
    assertions.some((one) => isRecoveryAssertion(one) && matchesValue(one.pattern.id ?? id, id))
  return simulation.world.startedWorkloads.flatMap(({ config, endsAt, completed, isFinished }) => {
    if (hasGeneratedFaults && config.id !== RECOVERY_AUDIT) return []
    const step = simulation.steps.find(({ actions }) =>
      actions.map(withoutTrigger).some((one) => one.kind === 'workload' && one.id === config.id),
    )
    const isIdle = completed === 0 && !isAudit(config)
    if (step?.check === undefined || (isFinished ? !isIdle : isEndAsserted(config.id))) return []
    const unfinished =
      simulation.now <= endsAt && !isAudit(config)
        ? 'its clients were still running'
        : describeAudit(simulation, config.id)
    const received = isFinished ? 'none of its requests succeeded' : unfinished
    const time = formatDuration(endsAt - config.lengthUs)
    const remedy = isFinished
      ? 'Run it while the cluster is available'
      : 'Heal the faults and leave a few seconds after it'
    const name = isAudit(config) ? 'audit' : 'workload'
    const text = isAudit(config)
      ? {
          message: `The cluster did not recover between ${time} and the end of the run: ${received}.`,
          expected: 'every voter to serve a write and a read',
        }
      : {
          message: `The workload at ${time} ${isFinished ? 'tested nothing' : 'had not finished when the run ended'}: ${received}.`,
          expected: 'the workload to complete requests and finish',
          hint: `${remedy}, or add \`allow-failure: true\` to the step.`,
        }
    return {
      kind: 'step',
      name,
      signature: `step ${name} ${isFinished ? 'idle' : 'unfinished'}`,
      isUnfinishedAudit: !isFinished,
      ...text,
      received,
      at: simulation.now,
      location: step.check.location,
    }
  })
}
