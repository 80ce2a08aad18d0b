import { packageVersion } from '../../harness/files/package.ts'
import { namesDefinedBy } from '../../harness/scenario/parse-steps.ts'
import { RECORDING_TITLE } from '../../harness/scenario/saved.ts'
import type { ScenarioStep } from '../../harness/scenario/scenario.ts'
import type { SerializedScenario } from '../../harness/scenario/serialize/serialize.ts'
import { serializeScenario } from '../../harness/scenario/serialize/serialize.ts'
import type { Action } from '../../world/actions/action.ts'
import { isEffective } from '../../world/actions/effects.ts'
import { withoutTrigger } from '../../world/actions/triggers.ts'
import type { SimulatedWorld } from '../../world/world.ts'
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
  return serializeScenario({
    ...scenario,
    steps: steps.map((step) => nameTargets(step, run.world)),
    title: `${RECORDING_TITLE}${scenario.title}`,
    saved: { release: packageVersion() },
  })
}

/** Binds the roles of a step to the machines that had them, since another release may elect another leader. */
function nameTargets(step: ScenarioStep, world: SimulatedWorld): ScenarioStep {
  const bind = (action: Action): Action => {
    if (action.kind === 'trigger') return { ...action, action: bind(action.action) }
    if (action.kind !== 'select') return action
    const machines = world.machinesOf(action.name)
    return machines === undefined ? action : { ...action, machines }
  }
  if (!step.actions.some((action) => withoutTrigger(action).kind === 'select')) return step
  const { written: _, ...unwritten } = step
  return { ...unwritten, actions: step.actions.map(bind) }
}
