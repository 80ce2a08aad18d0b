// The step types of a scenario file: the keys that say what a step does.
//
// Each step type is defined with the helpers in `define-step.ts` and has a zod schema, a function
// that resolves its value to world `Action`s, and usually a function that serializes an action
// back. The other files group the types by subject. This file combines them into `STEP_TYPES`, from
// which the scenario schema, the resolver and the serializer are derived.

import type * as z from 'zod'
import { assert } from '../../../base/assert.ts'
import type { Action, Fault } from '../../../world/actions/action.ts'
import { isAudit } from '../../../world/actions/action-properties.ts'
import { CLIENT_STEPS } from './clients.ts'
import { CONNECTION_STEPS } from './connections.ts'
import type { ActionOfKind, SerializeContext } from './define-step.ts'
import { DISCOVERY_STEPS } from './discovery.ts'
import { ETCDCTL_STEPS } from './etcdctl.ts'
import { EXPIRE_STEPS } from './expire.ts'
import { KEY_STEPS, serializeKeyStep } from './keys.ts'
import { MACHINE_STEPS } from './machines.ts'
import { MEMBER_CHANGE_STEPS } from './member-changes.ts'
import { NETWORK_STEPS } from './network.ts'
import { RAW_REQUEST_STEPS } from './raw-request.ts'
import { WORKLOAD_STEPS } from './workload.ts'

/** The part of a step definition that serializes one kind of action. */
interface Serializer<K extends Action['kind']> {
  readonly serialize: (action: ActionOfKind<K>, context: SerializeContext) => unknown
  readonly isFault: K extends Fault['kind'] ? true : false
}

/**
 * Each action kind is serialized by the step type of the same name, except `request`,
 * `tamper-response`, `pause-program`, `respawn`, an `etcdctl` action that runs etcdutl, a final
 * `heal` and a workload without clients. A trigger is not a step type, but the `when` key of any step.
 */
type Serializers = {
  readonly [K in Exclude<
    Action['kind'],
    'request' | 'tamper-response' | 'pause-program' | 'respawn' | 'trigger'
  >]: Serializer<K>
} & {
  readonly etcdutl: Serializer<'etcdctl'>
  readonly 'stop-faults': Serializer<'heal'>
  readonly audit: Serializer<'workload'>
  readonly curl: Serializer<'request'>
  readonly 'drop-response': Serializer<'tamper-response'>
  readonly 'delay-response': Serializer<'tamper-response'>
}

/** All step types, by their key in a step. */
export const STEP_TYPES = {
  ...MACHINE_STEPS,
  ...NETWORK_STEPS,
  ...CONNECTION_STEPS,
  ...EXPIRE_STEPS,
  ...DISCOVERY_STEPS,
  ...KEY_STEPS,
  ...CLIENT_STEPS,
  ...ETCDCTL_STEPS,
  ...RAW_REQUEST_STEPS,
  ...MEMBER_CHANGE_STEPS,
  ...WORKLOAD_STEPS,
}

/** The type annotation makes it a compile error to add an action kind without a step type. */
const SERIALIZERS: Serializers = STEP_TYPES

export type StepType = keyof typeof STEP_TYPES

/**
 * The step types that the reference describes and that errors suggest. The others occur only in the
 * recordings of `serve`.
 */
export const DOCUMENTED_STEP_TYPES = (Object.keys(STEP_TYPES) as readonly StepType[]).filter(
  (type) => !Object.hasOwn(RAW_REQUEST_STEPS, type),
)

/** The schema fields of the step types. A step must set exactly one of them. */
export const STEP_FIELDS = Object.fromEntries(
  Object.entries(STEP_TYPES).map(([type, { schema }]) => [type, schema.optional()]),
) as { readonly [W in StepType]: z.ZodOptional<(typeof STEP_TYPES)[W]['schema']> }

/** Returns the step types that a step sets, in the order of its keys. A valid step sets one. */
export const listStepTypes = (step: { readonly [W in StepType]?: unknown }): readonly StepType[] =>
  Object.keys(step).filter(
    (key): key is StepType => Object.hasOwn(STEP_TYPES, key) && step[key as StepType] !== undefined,
  )

/** Converts an action to a step type and its value, such as `{ crash: 'm1' }`. */
export function serializeAction(action: Action, context: SerializeContext): object {
  const keyStep = serializeKeyStep(action, context)
  if (keyStep !== undefined) return keyStep
  const type = getStepType(action)
  const serialize: (action: never, context: SerializeContext) => unknown =
    SERIALIZERS[type].serialize
  return { [type]: serialize(action as never, context) }
}

/** Returns the type of step as which an action is written. */
export function getStepType(action: Action): keyof Serializers {
  assert(action.kind !== 'trigger', 'a trigger has no step type')
  if (action.kind === 'request') return 'curl'
  if (action.kind === 'pause-program') return 'pause'
  if (action.kind === 'heal' && action.isFinal) return 'stop-faults'
  if (action.kind === 'respawn') return 'start'
  if (action.kind === 'workload' && isAudit(action)) return 'audit'
  if (action.kind === 'etcdctl') return action.tool ?? 'etcdctl'
  if (action.kind !== 'tamper-response') return action.kind
  return action.effect.kind === 'lost' ? 'drop-response' : 'delay-response'
}
