import * as z from 'zod'
import { formatDuration } from '../../../base/text/duration.ts'
import { seconds } from '../../../base/time.ts'
import type { MemberChange } from '../../../etcd/client/member-change.ts'
import { addressOf } from '../../../world/runtime/config.ts'
import { problem } from '../issues.ts'
import { checkMachine } from '../resolve/context.ts'
import { machineName, text } from '../schema-primitives.ts'
import { versionTraits } from '../version-traits.ts'
import { act, type Of, type Step, type StepWriting } from './define-step.ts'
import { asked, askedMember, timeoutOf } from './request-target.ts'

const CHANGES = ['add', 'remove', 'update', 'promote'] as const

/** As long as a client waits that is told nothing else. */
const DEFAULT_TIMEOUT_US = seconds(5)

const member = z
  .strictObject({
    add: machineName.optional().describe('Puts a machine on the list, before its etcd starts.'),
    remove: machineName.optional().describe('Takes a machine off the list, for ever.'),
    update: machineName.optional().describe('Gives a member other peer URLs.'),
    promote: machineName.optional().describe('Makes a voter of a learner.'),
    'peer-urls': z
      .array(text)
      .min(1)
      .optional()
      .describe('For update, and for add, where http://PRIVATE-IPV4:2380 is meant without.'),
    ...asked,
  })
  .describe('Edition 3.4: changes the members through the members API of a machine.')

type MemberShape = z.output<typeof member>

/** Changes of a cluster's members. */
export const MEMBER_WORDS = {
  member: act({ schema: member, read: readChange, write: writeChange }),
}

/** Nothing when the step says not which change, or several. */
function readChange(step: Step, said: MemberShape): readonly Of<'member'>[] {
  const { into, path, name } = step
  if (into.edition === '0.4') {
    into.problems.push(problem('SCENARIO_NO_MEMBERS_API', path, {}, 'key'))
    return []
  }
  const keys = CHANGES.filter((key) => said[key] !== undefined)
  const [kind] = keys
  if (kind === undefined) {
    into.problems.push(problem('SCENARIO_EMPTY_STEP', path, { known: CHANGES }))
    return []
  }
  if (keys.length > 1) into.problems.push(problem('SCENARIO_MULTIPLE_ACTIONS', path, { keys }))
  const { via, endpoint } = askedMember(step, said)
  const timeoutUs = timeoutOf(step, said.timeout) ?? DEFAULT_TIMEOUT_US
  return [
    { kind: 'member', id: name, via, endpoint, change: changeOf(step, said, kind), timeoutUs },
  ]
}

function changeOf(
  { into, path }: Step,
  said: MemberShape,
  kind: MemberChange['kind'],
): MemberChange {
  const name = said[kind] ?? ''
  // Its address is needed now.
  checkMachine({ ...into, roles: null }, [...path, kind], name)
  const machine = into.machines.get(name)
  const ip = machine === undefined ? '0.0.0.0' : addressOf(machine)
  const hosts = [...new Set([ip, machine?.publicIpv4 ?? ip])]
  const given = said['peer-urls']
  const peerUrls = given ?? [`http://${ip}:${versionTraits(into.edition).peerPort}`]
  if (kind === 'add') return { kind, member: name, peerUrls }
  if (kind !== 'update') {
    const at = [...path, 'peer-urls']
    if (given !== undefined) {
      into.problems.push(problem('SCENARIO_UNUSED_PEER_URLS', at, { change: kind }, 'key'))
    }
    return { kind, member: name, hosts }
  }
  if (given === undefined) {
    const example = `["http://${ip}:2380"]`
    into.problems.push(problem('SCENARIO_MISSING_KEY', path, { key: 'peer-urls', example }))
  }
  return { kind, member: name, hosts, peerUrls }
}

function writeChange(
  { via, endpoint, change, timeoutUs }: Of<'member'>,
  { edition, machines }: StepWriting,
): z.input<typeof member> {
  const { clientPort } = versionTraits(edition)
  const asked = machines.find(
    (machine) => endpoint === `http://${addressOf(machine)}:${clientPort}`,
  )
  const [, found = via] = /^http:\/\/([A-Za-z][^:]*):/.exec(endpoint) ?? []
  return {
    [change.kind]: change.member,
    ...('peerUrls' in change ? { 'peer-urls': [...change.peerUrls] } : {}),
    via,
    to: asked?.name ?? found,
    timeout: formatDuration(timeoutUs),
  }
}
