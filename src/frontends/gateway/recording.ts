import type { SerializedScenario } from '../../harness/scenario/serialize.ts'
import { serializeScenario } from '../../harness/scenario/serialize.ts'
import type { Session } from './session.ts'

/**
 * Serializes a session as a scenario that replays it with the same fingerprint. The scenario ends
 * at the current time, or after the last scheduled action.
 */
export function serializeSession({ run }: Session): SerializedScenario {
  // Serving a request can stop between two events with the same timestamp, but a scenario ends
  // after all of them.
  run.runUntil(Math.max(run.now, ...run.actions.slice(-1).map(({ at }) => at)))
  const scenario = run.toScenario()
  return serializeScenario({ ...scenario, title: `Recorded session: ${scenario.title}` })
}
