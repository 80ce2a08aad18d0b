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
    "Adds a machine to the cluster as a new member. The step erases the machine's disk, runs `etcdctl member add`, gives the running members up to 1s to apply the addition, and starts etcd there with the new member list. The machine keeps that configuration across restarts. etcd 0.4 has no `member add`, so on that version the machine joins through discovery or by contacting its peers.",
  )

export const MEMBER_CHANGE_STEPS = {
  join: defineInstantStep({ schema: join, resolve: resolveJoin, serialize: serializeJoin }),
  promote: defineInstantStep({
    schema: change.describe(
      "Makes a learner a voter. etcd refuses that until the learner has caught up, so the step repeats `etcdctl member promote` until the command succeeds. If the machine's `join` is still in progress, the step waits for it. If the member is already a voter, the step succeeds. etcd 0.4 has no learners.",
    ),
    resolve(step, input) {
      rejectLearners(step, step.path, 'Remove the step, or use etcd 3.')
      return resolveChange(step, input, { kind: 'promote' })
    },
    serialize: (action: ActionOfKind<'promote'>) => serializeChange(action),
  }),
  'remove-member': defineInstantStep({
    schema: change.describe(
      "Removes a member from the cluster. The step repeats `etcdctl member remove` until a leader no longer lists the member. On etcd 0.4, it uses the admin API instead. If the machine is not a member, the step succeeds. The step never removes the cluster's only voter. The machine stays on and keeps its disk. On etcd 0.4, the removed member keeps running as a standby. It joins again by itself if the cluster has fewer members than its configured size.",
    ),
    resolve: (step, input) => resolveChange(step, input, { kind: 'remove-member' }),
    serialize: (action: ActionOfKind<'remove-member'>) => serializeChange(action),
  }),
  'replace-member': defineFaultStep({
    schema: machines.describe(
      "Removes a member, powers its machine off and erases its disk. When the fault ends, the machine joins again as a new member. If the member is the cluster's only voter, the removal waits until there is a second voter.",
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
