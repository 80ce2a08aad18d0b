import { namesDefinedBy } from '../../harness/scenario/parse-steps.ts'
import type { SerializedScenario } from '../../harness/scenario/serialize/serialize.ts'
import { serializeScenario } from '../../harness/scenario/serialize/serialize.ts'
import type { Action } from '../../world/actions/action.ts'
import { isEffective } from '../../world/actions/effects.ts'
import type { Session } from './session.ts'

/**
 * Serializes a session as a scenario that replays it with the same fingerprint. The scenario ends
 * at the current time, or after the last scheduled action.
 */
export function serializeSession({ run }: Session): SerializedScenario {
  // Serving a request can stop between two events with the same timestamp, but a scenario ends
  // after all of them.
  run.runUntil(run.actions.reduce((latest, { at }) => Math.max(latest, at), run.now))
  const scenario = run.toScenario()
  const idle = new Set(run.world.effects.all.flatMap((one) => (isEffective(one) ? [] : one.origin)))
  const failed = new Set(run.stepMonitor.failures([]).map(({ name }) => name))
  const hasFailed = (action: Action): boolean =>
    action.kind === 'trigger' ||
    idle.has(action) ||
    [action.kind, ...namesDefinedBy(action)].some((name) => failed.has(name))
  // Mark the user's steps that succeeded as checked, so that they are written without
  // `allow-failure`.
  const steps = scenario.steps.map((step) =>
    step.written === undefined || step.actions.some(hasFailed)
      ? step
      : { ...step, check: { location: null } },
  )
  return serializeScenario({ ...scenario, steps, title: `Recorded session: ${scenario.title}` })
}
