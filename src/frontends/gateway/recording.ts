import type { WrittenScenario } from '../../harness/scenario/write.ts'
import { serializeScenario } from '../../harness/scenario/write.ts'
import type { Session } from './session.ts'

/**
 * A session as a scenario that repeats it offline. It ends now, with the fingerprint that the session has now,
 * after what was done last.
 */
export function recordingOf({ run }: Session): WrittenScenario {
  // An outside request stops the world in the middle of a moment; a scenario ends after one.
  run.runUntil(Math.max(run.now, ...run.actions.slice(-1).map(({ at }) => at)))
  const scenario = run.recorded()
  return serializeScenario({ ...scenario, title: `Session with: ${scenario.title}` })
}
