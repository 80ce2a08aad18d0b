// Evidence that each workload has completed requests, and that each audit has finished.

import { formatDuration } from '../../../base/text/duration.ts'
import { isAudit } from '../../../world/actions/action-properties.ts'
import { withoutTrigger } from '../../../world/actions/triggers.ts'
import { matchesValue } from '../../../world/pattern.ts'
import { type FailureFacts, formatAllowFailure } from '../../engine/failure.ts'
import type { Simulation } from '../../engine/simulation.ts'
import { isRecoveryAssertion } from '../known-bugs/explain.ts'
import { RECOVERY_AUDIT } from '../recovery.ts'
import { listErrorExits } from './error-exits.ts'
import type { EvidenceInput } from './finding.ts'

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
export function checkWorkloads(input: EvidenceInput): readonly FailureFacts[] {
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
          hint: `${remedy}, or add ${formatAllowFailure(simulation, step)} to the step.`,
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
