import * as z from 'zod'
import { formatDuration } from '../../../base/text/duration.ts'
import { seconds } from '../../../base/time.ts'
import { capabilitiesOf, hasV3Api } from '../../../base/version.ts'
import { type MemberChange, toEtcdctlArgs } from '../../../etcd/client/member-change.ts'
import { addressOf } from '../../../world/runtime/config.ts'
import { createIssue } from '../issues.ts'
import { validateMachineName } from '../resolve/context.ts'
import { machineNameSchema, stringSchema } from '../schema-primitives.ts'
import {
  type ActionOfKind,
  defineInstantStep,
  type SerializeContext,
  type StepContext,
} from './define-step.ts'
import { resolveEtcdctl } from './etcdctl.ts'
import { requestTargetFields, resolveRequestTarget, resolveTimeout } from './request-target.ts'

const CHANGE_KINDS = ['add', 'remove', 'update', 'promote'] as const

/** Matches the default timeout of the other client steps. */
const DEFAULT_TIMEOUT_US = seconds(5)

const member = z
  .strictObject({
    add: machineNameSchema
      .optional()
      .describe('Adds the machine to the member list, before its etcd starts.'),
    remove: machineNameSchema
      .optional()
      .describe('Permanently removes the machine from the member list.'),
    update: machineNameSchema.optional().describe('Changes the peer URLs of a member.'),
    promote: machineNameSchema.optional().describe('Promotes a learner to a voting member.'),
    'peer-urls': z
      .array(stringSchema)
      .min(1)
      .optional()
      .describe('Required for update. Default for add: http://PRIVATE-IPV4:2380.'),
    learner: z.boolean().optional().describe('With add: adds a non-voting member. Default: false.'),
    ...requestTargetFields,
  })
  .describe(
    'Changes the membership of an etcd 3.x cluster. Runs `etcdctl member`, or uses the v2 members API if the scenario has --enable-v2.',
  )

type MemberShape = z.output<typeof member>

export const MEMBER_STEPS = {
  member: defineInstantStep({
    schema: member,
    resolve: resolveMemberStep,
    serialize: serializeMemberStep,
  }),
}

/**
 * Resolves a `member` step to a v2 request or an etcdctl command. Reports an error and returns no
 * action for etcd 0.4, or if the change is invalid.
 */
function resolveMemberStep(
  step: StepContext,
  input: MemberShape,
): readonly ActionOfKind<'member' | 'etcdctl'>[] {
  const { context, path, name } = step
  if (!hasV3Api(context.etcdVersion)) {
    context.errors.push(createIssue('SCENARIO_NO_MEMBERS_API', path, {}, 'key'))
    return []
  }
  const keys = CHANGE_KINDS.filter((key) => input[key] !== undefined)
  const [kind] = keys
  if (kind === undefined) {
    context.errors.push(createIssue('SCENARIO_EMPTY_STEP', path, { known: CHANGE_KINDS }))
    return []
  }
  if (keys.length > 1) context.errors.push(createIssue('SCENARIO_MULTIPLE_ACTIONS', path, { keys }))
  const errorCount = context.errors.length
  const change = resolveMemberChange(step, input, kind)
  const { learner = false } = input
  if (learner && kind !== 'add') {
    context.errors.push(
      createIssue('SCENARIO_UNUSED_LEARNER', [...path, 'learner'], { change: kind }, 'key'),
    )
  }
  if (context.errors.length > errorCount) return []
  // The v2 API cannot add a learner.
  if (!context.enablesV2 || learner) {
    const run = [...toEtcdctlArgs(change), ...(learner ? ['--learner'] : [])]
    return resolveEtcdctl(step, { run, from: input.from, to: input.to, timeout: input.timeout })
  }
  const { from, endpoint } = resolveRequestTarget(step, input)
  const timeoutUs = resolveTimeout(step, input.timeout) ?? DEFAULT_TIMEOUT_US
  return [{ kind: 'member', id: name, from, endpoint, change, timeoutUs }]
}

function resolveMemberChange(
  { context, path }: StepContext,
  input: MemberShape,
  kind: MemberChange['kind'],
): MemberChange {
  const name = input[kind] ?? ''
  validateMachineName(context, [...path, kind], name)
  const machine = context.machines.get(name)
  // For a role or alias, the name is used in place of the address, and is replaced when the step
  // runs.
  const ip = machine === undefined ? name : addressOf(machine)
  const hosts = [...new Set([ip, machine?.publicIpv4 ?? ip])]
  const explicitUrls = input['peer-urls']
  const peerUrls = explicitUrls ?? [`http://${ip}:${capabilitiesOf(context.etcdVersion).peerPort}`]
  if (kind === 'add') return { kind, member: name, peerUrls }
  if (kind !== 'update') {
    const at = [...path, 'peer-urls']
    if (explicitUrls !== undefined) {
      context.errors.push(createIssue('SCENARIO_UNUSED_PEER_URLS', at, { change: kind }, 'key'))
    }
    return { kind, member: name, hosts }
  }
  if (explicitUrls === undefined) {
    const example = `["http://${ip}:2380"]`
    context.errors.push(createIssue('SCENARIO_MISSING_KEY', path, { key: 'peer-urls', example }))
  }
  return { kind, member: name, hosts, peerUrls }
}

function serializeMemberStep(
  { from, endpoint, change, timeoutUs }: ActionOfKind<'member'>,
  { etcdVersion, machines }: SerializeContext,
): z.input<typeof member> {
  const { clientPort } = capabilitiesOf(etcdVersion)
  const target = machines.find(
    (machine) => endpoint === `http://${addressOf(machine)}:${clientPort}`,
  )
  const [, alias = from] = /^http:\/\/([A-Za-z][^:]*):/.exec(endpoint) ?? []
  return {
    [change.kind]: change.member,
    ...('peerUrls' in change ? { 'peer-urls': [...change.peerUrls] } : {}),
    from,
    to: target?.name ?? alias,
    timeout: formatDuration(timeoutUs),
  }
}
