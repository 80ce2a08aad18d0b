// Finds the steps that cannot affect anything in any run, and so would let any expectation pass.
// Steps that merely happen to touch nothing are found after the run, in verdict/evidence/faults.ts.

import { parseDuration } from '../../../base/text/duration.ts'
import type { Action } from '../../../world/actions/action.ts'
import { hasProperty, isFault } from '../../../world/actions/action-properties.ts'
import type { StepShape } from '../schema.ts'
import { isMachineGroup, type ResolveContext } from './context.ts'

type Shape = Omit<StepShape, 'at'>

/** Returns why a valid step can have no effect, as a clause; undefined if it can have one. */
export function explainNoEffect(
  context: ResolveContext,
  shape: Shape,
  actions: readonly Action[],
): string | undefined {
  if (actions.length === 0) return 'it names no machine'
  const reasons = actions.map((action) => explainAction(context, shape, action))
  return reasons.includes(undefined) ? undefined : reasons[0]
}

function explainAction(context: ResolveContext, shape: Shape, action: Action): string | undefined {
  // A `crash` or `stop` with a duration of 0 still has an effect: it restarts the machine.
  const needsTime = isFault(action) && !hasProperty(action, 'shutdown')
  if (needsTime && parseDuration(shape.duration ?? '') === 0) return 'its duration is 0'
  if ('perMillion' in action && action.perMillion === 0) return 'its rate is 0%'
  switch (action.kind) {
    case 'partition':
      return action.groups.filter((group) => group.length > 0).length < 2
        ? 'it leaves no host on the other side. To separate machines from each other, write `partition: [[m1], [m2], [m3]]`'
        : undefined
    case 'clock-skew': {
      // An explicit, permanent `drift: 0` removes the drift of an earlier step.
      const isPermanent = shape.as === undefined && shape.duration === undefined
      const removesDrift = isPermanent && shape['clock-skew']?.drift === 0
      const isChange = action.byUs !== 0 || action.driftPpm !== 0 || removesDrift
      return isChange ? undefined : 'neither "by" nor "drift" changes the clock'
    }
    case 'move-dir':
    case 'copy-dir':
      return action.from === action.to ? 'its two paths are the same' : undefined
    default: {
      const delay = action.kind === 'tamper-response' ? action.effect : action
      if ('byUs' in delay && delay.byUs === 0) return 'its delay is 0'
      if (!('to' in action) || action.from !== action.to) return undefined
      const isOneHost = action.from !== '*' && !isMachineGroup(context, action.from)
      return isOneHost ? `"from" and "to" are both ${action.from}` : undefined
    }
  }
}
