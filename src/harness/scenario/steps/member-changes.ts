import * as z from 'zod'
import { formatDuration } from '../../../base/text/duration.ts'
import { seconds } from '../../../base/time.ts'
import { hasV3Api } from '../../../base/version.ts'
import type { Action } from '../../../world/actions/action.ts'
import { createIssue, type DocumentPath } from '../errors/issues.ts'
import { durationSchema, machineNameSchema } from '../schema-primitives.ts'
import {
  type ActionOfKind,
  atKey,
  defineFaultStep,
  defineInstantStep,
  forEachMachine,
  type StepContext,
} from './define-step.ts'
import { resolveTimeout } from './request-target.ts'

/** Long enough for an election, the five seconds of `--strict-reconfig-check` and a restart. */
const DEFAULT_TIMEOUT_US = seconds(30)

const machines = z.union([machineNameSchema, z.array(machineNameSchema)])

const timeout = durationSchema
  .optional()
  .describe('How long to retry before the step fails. Default: 30s.')

const change = z.union([
  machineNameSchema,
  z.array(machineNameSchema),
  z.strictObject({ machine: machines.describe('The machine, or several.'), timeout }),
])

const join = z
  .union([
    machineNameSchema,
    z.array(machineNameSchema),
    z.strictObject({
      machine: machines.describe('The machine, or several that join one after another.'),
      learner: z.boolean().optional().describe('Adds a non-voting member. Default: false.'),
      timeout,
    }),
  ])
  .describe(
    'Makes a machine a new member: erases its disk, runs `etcdctl member add` and starts its etcd with the new member list, which it keeps across restarts. etcd 0.4 joins through discovery or its peers.',
  )

export const MEMBER_CHANGE_STEPS = {
  join: defineInstantStep({ schema: join, resolve: resolveJoin, serialize: serializeJoin }),
  promote: defineInstantStep({
    schema: change.describe(
      'Makes a learner a voter: repeats `etcdctl member promote` until the learner has caught up. It waits for an earlier `join` of the machine, and succeeds for a member that is a voter already. etcd 0.4 has no learners.',
    ),
    resolve(step, input) {
      rejectLearners(step, step.path, 'Remove the step, or use etcd 3.')
      return resolveChange(step, input, { kind: 'promote' })
    },
    serialize: (action: ActionOfKind<'promote'>) => serializeChange(action),
  }),
  'remove-member': defineInstantStep({
    schema: change.describe(
      'Takes a member out of the cluster: repeats `etcdctl member remove`, or the admin request of etcd 0.4, until a leader no longer lists it. It succeeds for a machine that is not a member. The machine stays on and keeps its disk, so a running etcd 0.4 stands by and joins again if there is room. The only voter is not removed.',
    ),
    resolve: (step, input) => resolveChange(step, input, { kind: 'remove-member' }),
    serialize: (action: ActionOfKind<'remove-member'>) => serializeChange(action),
  }),
  'replace-member': defineFaultStep({
    schema: machines.describe(
      'Removes a member, powers its machine off and erases its disk. When the fault ends, the machine joins again as a new member. The only voter is not removed until there is another.',
    ),
    resolve: (step, names) =>
      forEachMachine(step, names, (machine) => ({ kind: 'replace-member', machine })),
    serialize: ({ machine }: ActionOfKind<'replace-member'>) => machine,
  }),
}

type JoinShape = z.output<typeof join>

const isLongForm = (input: JoinShape): input is Extract<JoinShape, { machine: unknown }> =>
  typeof input === 'object' && !Array.isArray(input)

/** Returns the machine names in the value of a `join` step. */
export const listJoiners = (input: JoinShape): readonly string[] =>
  [isLongForm(input) ? input.machine : input].flat()

function rejectLearners({ context }: StepContext, path: DocumentPath, instead: string): void {
  if (hasV3Api(context.etcdVersion)) return
  const data = { feature: 'A learner on etcd 0.4', instead }
  context.errors.push(createIssue('SCENARIO_UNSUPPORTED', path, data, 'key'))
}

function resolveJoin(step: StepContext, input: JoinShape): readonly Action[] {
  const { context, path } = step
  const isLearner = isLongForm(input) && input.learner === true
  if (isLearner) rejectLearners(step, [...path, 'learner'], 'Remove "learner", or use etcd 3.')
  const unknown = listJoiners(input).find(
    (name) =>
      /^m\d+$/.test(name) && !context.machines.has(name) && !context.roles?.aliases.has(name),
  )
  if (unknown === undefined) return resolveChange(step, input, { kind: 'join', isLearner })
  context.errors.push(createIssue('SCENARIO_UNKNOWN_JOINER', path, { name: unknown }))
  return []
}

function resolveChange(
  step: StepContext,
  input: JoinShape,
  fields: { kind: 'join'; isLearner: boolean } | { kind: 'promote' | 'remove-member' },
): readonly Action[] {
  const { machine: names, timeout } = isLongForm(input) ? input : { machine: input }
  const timeoutUs = resolveTimeout(step, timeout) ?? DEFAULT_TIMEOUT_US
  const at = isLongForm(input) ? atKey(step, 'machine') : step
  return forEachMachine(at, names, (machine) => ({ ...fields, machine, timeoutUs }))
}

const serializeChange = ({ machine, timeoutUs }: ActionOfKind<'promote' | 'remove-member'>) =>
  timeoutUs === DEFAULT_TIMEOUT_US ? machine : { machine, timeout: formatDuration(timeoutUs) }

function serializeJoin({ machine, isLearner, timeoutUs }: ActionOfKind<'join'>): JoinShape {
  if (!isLearner && timeoutUs === DEFAULT_TIMEOUT_US) return machine
  return { machine, learner: isLearner, timeout: formatDuration(timeoutUs) }
}
