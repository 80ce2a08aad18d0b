import * as z from 'zod'
import { formatDuration } from '../../../base/text/duration.ts'
import { seconds } from '../../../base/time.ts'
import { hasV3Api } from '../../../base/version.ts'
import type { Action } from '../../../world/actions/action.ts'
import { createIssue } from '../errors/issues.ts'
import { durationSchema, machineNameSchema } from '../schema-primitives.ts'
import {
  type ActionOfKind,
  defineFaultStep,
  defineInstantStep,
  forEachMachine,
  type StepContext,
} from './define-step.ts'
import { resolveTimeout } from './request-target.ts'

/** Long enough for an election, the five seconds of `--strict-reconfig-check` and a restart. */
const DEFAULT_TIMEOUT_US = seconds(30)

const machines = z.union([machineNameSchema, z.array(machineNameSchema)])

const join = z
  .union([
    machineNameSchema,
    z.array(machineNameSchema),
    z.strictObject({
      machine: machines.describe('The machine, or several that join one after another.'),
      learner: z.boolean().optional().describe('Adds a non-voting member. Default: false.'),
      timeout: durationSchema
        .optional()
        .describe('How long to retry before the step fails. Default: 30s.'),
    }),
  ])
  .describe(
    'Makes a machine a new member: erases its disk, runs `etcdctl member add` and starts its etcd with the new member list, which it keeps across restarts. etcd 0.4 joins through discovery or its peers.',
  )

export const JOIN_STEPS = {
  join: defineInstantStep({ schema: join, resolve: resolveJoin, serialize: serializeJoin }),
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

function resolveJoin(step: StepContext, input: JoinShape): readonly Action[] {
  const { context, path } = step
  const {
    machine: names,
    learner = false,
    timeout,
  } = isLongForm(input) ? input : { machine: input }
  if (learner && !hasV3Api(context.etcdVersion)) {
    const data = { feature: 'A learner on etcd 0.4', instead: 'Remove "learner", or use etcd 3.' }
    context.errors.push(createIssue('SCENARIO_UNSUPPORTED', [...path, 'learner'], data, 'key'))
  }
  const unknown = listJoiners(input).find(
    (name) =>
      /^m\d+$/.test(name) && !context.machines.has(name) && !context.roles?.aliases.has(name),
  )
  if (unknown !== undefined) {
    context.errors.push(createIssue('SCENARIO_UNKNOWN_JOINER', path, { name: unknown }))
    return []
  }
  const timeoutUs = resolveTimeout(step, timeout) ?? DEFAULT_TIMEOUT_US
  const at = isLongForm(input) ? { ...step, path: [...path, 'machine'] } : step
  return forEachMachine(at, names, (machine) => ({
    kind: 'join',
    machine,
    isLearner: learner,
    timeoutUs,
  }))
}

function serializeJoin({ machine, isLearner, timeoutUs }: ActionOfKind<'join'>): JoinShape {
  if (!isLearner && timeoutUs === DEFAULT_TIMEOUT_US) return machine
  return { machine, learner: isLearner, timeout: formatDuration(timeoutUs) }
}
