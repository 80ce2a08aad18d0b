import { formatDuration } from '../../base/text/duration.ts'
import type { Action } from '../../world/runtime/action.ts'
import { canFail, isFault, isRequestAction } from '../../world/runtime/action-properties.ts'
import { withoutTrigger } from '../../world/runtime/triggers.ts'
import { namesDefinedBy } from './parse-steps.ts'
import { serializeTrigger } from './resolve/triggers.ts'
import type { ScenarioStep } from './scenario.ts'
import type { ScenarioInput } from './schema.ts'
import type { SerializeContext } from './steps/define-step.ts'
import { listStepTypes, serializeAction } from './steps/registry.ts'

/** One item of `steps`, as written in a scenario file. */
export type StepInput = NonNullable<ScenarioInput['steps']>[number]

/**
 * Converts a step back to one or more items of `steps`. The inverse of `resolveSteps`.
 *
 * @param index - The index that the first item will have in `steps`. Default: 0.
 */
export function serializeStep(
  context: SerializeContext,
  step: ScenarioStep,
  index = 0,
): readonly StepInput[] {
  const { at, actions, check } = step
  const time = formatDuration(at)
  const written = restoreWrittenStep(step, index)
  if (written !== undefined) return [{ at: time, ...written }]
  const items = actions.map((outer) => {
    const action = withoutTrigger(outer)
    return {
      ...(outer.kind === 'trigger' ? serializeTrigger(outer) : {}),
      ...serializeAction(action, context),
      ...serializeNameAndDuration(action),
      ...(check === undefined && canFail(action) ? { 'allow-failure': true } : {}),
    } as const
  })
  return (mergeByMachine(actions, items) ?? items).map((item) => ({ at: time, ...item }))
}

/** A step without its time. */
export type UntimedStep = Omit<StepInput, 'at'>

/**
 * Returns a step as the user wrote it, or undefined if that would resolve to other actions. The
 * default name of a step depends on its index. `as` can restore the name of a response, but not the
 * alias that a fault generates for a role.
 */
function restoreWrittenStep(
  { actions, check, written }: ScenarioStep,
  index: number,
): UntimedStep | undefined {
  if (written === undefined) return undefined
  const { defaultName } = written
  const { at: _, ...fields } = written.step
  const isUnchecked = check === undefined && actions.map(withoutTrigger).some(canFail)
  const step = isUnchecked ? { ...fields, 'allow-failure': true } : fields
  const generated = actions.flatMap(namesDefinedBy).filter((name) => name.includes(defaultName))
  if (generated.length === 0 || defaultName === `step-${index + 1}`) return step
  return generated.includes(defaultName) ? { ...step, as: defaultName } : undefined
}

/** Returns the `as` and `duration` keys of an action. */
function serializeNameAndDuration(action: Action): Pick<StepInput, 'as' | 'duration'> {
  if (isRequestAction(action) || action.kind === 'workload') return { as: action.id }
  if (!isFault(action)) return {}
  const { id, durationUs } = action
  return {
    ...(id === undefined ? {} : { as: id }),
    ...(durationUs === undefined ? {} : { duration: formatDuration(durationUs) }),
  }
}

/**
 * Merges items that apply the same action to different machines into one. Returns undefined if they
 * differ.
 */
function mergeByMachine(
  actions: readonly Action[],
  items: readonly UntimedStep[],
): readonly UntimedStep[] | undefined {
  const [first] = items
  if (first === undefined) return [{ boot: [] }]
  const machines = actions.flatMap((action) => ('machine' in action ? action.machine : []))
  if (items.length === 1 || machines.length < items.length) return undefined
  const [stepType = ''] = listStepTypes(first)
  // Only items whose value is just the machine name can be merged.
  const expectedJson = (machine: string): string =>
    JSON.stringify({ ...first, [stepType]: machine })
  const canMerge = items.every(
    (item, index) => JSON.stringify(item) === expectedJson(machines[index] ?? ''),
  )
  return canMerge ? [{ ...first, [stepType]: machines }] : undefined
}
