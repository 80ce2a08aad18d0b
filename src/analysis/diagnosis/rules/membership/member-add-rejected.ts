import { hostOf } from '../../../../base/address.ts'
import { formatNameList } from '../../../../base/text/name-list.ts'
import { capabilitiesOf } from '../../../../base/version.ts'
import type { ClientRequest, RunFacts } from '../../facts/facts.ts'
import { findMachineByUrl, mainClusterId, membersOf } from '../../facts/members.ts'
import { computeQuorum, type MissingMember } from '../../facts/quorum.ts'
import { parseAddedPeerUrl } from '../../facts/rejected-requests.ts'
import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { formatTime } from '../../text.ts'

/**
 * The strict reconfiguration check rejected `member add` because an existing member was down or had
 * not started.
 */
export const memberAddRejected: DiagnosisRule = {
  names: ['member-add-rejected'],
  detect(facts, symptoms) {
    const clusterId = mainClusterId(facts)
    const { present, missing, needed } = computeQuorum(facts, clusterId)
    // Without quorum, the request would have failed anyway.
    if (present.length < needed) return []
    return facts.failedRequests.flatMap((request): readonly Finding[] => {
      const url = parseAddedPeerUrl(request)
      const isIn = membersOf(facts, clusterId).some((listed) => listed.url === url)
      if (url === undefined || isIn) return []
      const machine = findMachineByUrl(facts, url) ?? hostOf(url)
      const joiner: JoiningMember = { request, machine, clusterId }
      const dead = missing.find(
        (member) => member.machine !== undefined && member.reason !== 'never-started',
      )
      const described =
        dead === undefined
          ? oneAtATime(facts, joiner, missing[0])
          : removeFirst(facts, joiner, dead, missing)
      const { at, seq } = request
      const explains = symptoms.filter(
        (symptom) =>
          symptom.machine === machine ||
          (symptom.kind === 'request-failed' && symptom.request === request),
      )
      return [
        {
          ...described,
          name: 'member-add-rejected',
          at,
          seq,
          explains,
          isProven: true,
          isNormalDuringSetup: true,
        },
      ]
    })
  },
}

interface JoiningMember {
  readonly request: ClientRequest
  readonly machine: string
  readonly clusterId: string
}

type Advice = Pick<Finding, 'machine' | 'causeText' | 'fix' | 'fixParams'>

const REQUIREMENTS = {
  all: 'it counts all voting members as connected. Recent releases of 3.5 and later need only a majority of the enlarged cluster',
  quorum: 'those that it counts as connected would be a majority of the enlarged cluster',
} as const

function removeFirst(
  { etcdVersion }: RunFacts,
  joiner: JoiningMember,
  member: MissingMember,
  missing: readonly MissingMember[],
): Advice {
  const { request, machine } = joiner
  const { machine: dead = '', reason } = member
  const { release, memberAddNeeds } = capabilitiesOf(etcdVersion)
  const isLost = reason === 'disk-lost'
  return {
    machine: dead,
    causeText: `The cluster rejected adding ${machine} at ${formatTime(request.at)}, because ${formatNameList(missing.map((other) => other.machine ?? ''))} ${missing.length === 1 ? 'is' : 'are'} still in the member list but not responding. etcd ${release} adds a member only if ${REQUIREMENTS[memberAddNeeds]}.`,
    fixParams: [isLost, machine],
    fix: advice(
      `First ${isLost ? `"member remove" ${dead}` : `bring ${dead} back`}, then "member add" ${machine}, then start it.`,
    ),
  }
}

/**
 * Describes adding several members at once. The leader accepts the next one only after the previous
 * one has been connected for 5 s.
 */
function oneAtATime(
  facts: RunFacts,
  joiner: JoiningMember,
  absent: MissingMember | undefined,
): Advice {
  const { request, machine, clusterId } = joiner
  const late = membersOf(facts, clusterId).findLast(({ at }) => at <= request.at)
  const before =
    absent?.machine ?? findMachineByUrl(facts, late?.url ?? '') ?? 'the previous member'
  const isJoining =
    absent !== undefined ||
    !facts.starts.some(
      ({ id, servingSince }) =>
        id === late?.id && servingSince !== null && servingSince <= request.at,
    )
  const reason = isJoining
    ? `${before} had been added before it and had not finished joining`
    : 'the member that got the request had not been connected to all others for 5 s'
  return {
    machine,
    causeText: `The cluster rejected adding ${machine} at ${formatTime(request.at)}, because ${reason}.`,
    fixParams: ['wait', absent === undefined ? null : before],
    fix: advice(
      isJoining
        ? 'Add one member at a time, and start it before adding the next.'
        : 'Add the member once all members have been connected for 5 s.',
    ),
  }
}
