import { formatDuration } from '../../../base/text/duration.ts'
import type { Action, Trigger } from '../../../world/runtime/action.ts'
import { createIssue, type DocumentPath } from '../issues.ts'
import type { StepShape } from '../schema.ts'
import { resolveEventPattern } from './assertions.ts'
import { type ResolveContext, resolveDuration } from './context.ts'

type TriggerShape = Pick<StepShape, 'when' | 'nth' | 'after' | 'within'>

/** Wraps each action of a step in a trigger if the step has `when`. */
export function resolveTrigger(
  context: ResolveContext,
  path: DocumentPath,
  shape: TriggerShape,
  actions: readonly Action[],
): readonly Action[] {
  const { when, nth = 1, after, within } = shape
  if (when === undefined) {
    for (const key of ['nth', 'after', 'within'] as const) {
      if (shape[key] === undefined) continue
      const data = { key, owner: '"when"' }
      context.errors.push(createIssue('SCENARIO_UNUSED_KEY', [...path, key], data, 'key'))
    }
    return actions
  }
  // A pattern is compared with the recorded machine name, so it cannot use a role.
  const plain = { ...context, roles: null }
  const trigger = {
    kind: 'trigger',
    when: Array.isArray(when)
      ? when.map((pattern, index) => resolveEventPattern(plain, [...path, 'when', index], pattern))
      : [resolveEventPattern(plain, [...path, 'when'], when)],
    nth,
    afterUs: after === undefined ? 0 : resolveDuration(context, [...path, 'after'], after),
    ...(within === undefined
      ? {}
      : { withinUs: resolveDuration(context, [...path, 'within'], within) }),
  } as const
  return actions.map((action) => ({ ...trigger, action }))
}

/** The inverse of `resolveTrigger`. */
export function serializeTrigger({ when, nth, afterUs, withinUs }: Trigger): TriggerShape {
  const [first, ...others] = when
  return {
    when: first !== undefined && others.length === 0 ? first : [...when],
    ...(nth === 1 ? {} : { nth }),
    ...(afterUs === 0 ? {} : { after: formatDuration(afterUs) }),
    ...(withinUs === undefined ? {} : { within: formatDuration(withinUs) }),
  }
}
