// The requests of a step with `repeat`. The step holds only the first, and the world schedules each
// further one when it sends the one before.

import type { Micros } from '../../base/time.ts'
import type { Action, Repetition } from './action.ts'
import { isRequestAction, type RequestAction } from './action-properties.ts'

export const repetitionOf = (action: Action): Repetition | undefined =>
  isRequestAction(action) ? action.repetition : undefined

/** Returns the ID of a step's request at `index`: `step-3`, `step-3#2`, `step-3#3` and so on. */
export const formatRequestId = (step: string, index: number): string =>
  index === 0 ? step : `${step}#${index + 1}`

/** Returns the request that follows an action after `delayUs`, if there is one. */
export function findNextRequest(
  action: Action,
): { readonly request: RequestAction; readonly delayUs: Micros } | undefined {
  if (!isRequestAction(action) || action.repetition === undefined) return undefined
  const repetition = { ...action.repetition, index: action.repetition.index + 1 }
  const { step, index, count, everyUs } = repetition
  if (index >= count) return undefined
  return { request: { ...action, id: formatRequestId(step, index), repetition }, delayUs: everyUs }
}
