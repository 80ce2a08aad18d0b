import { formatNameList } from '../../../../base/text/name-list.ts'
import { seconds } from '../../../../base/time.ts'
import type { MemberChange } from '../../../../etcd/client/member-change.ts'
import type { ClientRequest, EtcdStart, RunFacts } from '../../facts/facts.ts'
import { findMachineByUrl, mainClusterId, membersOf } from '../../facts/members.ts'
import { computeQuorum, type MissingMember } from '../../facts/quorum.ts'
import { parseAddedPeerUrl } from '../../facts/rejected-requests.ts'
import {
  fixFromSequence,
  formatInitialCluster,
  memberCommand,
  startEtcdAgain,
} from '../../fixes/fix.ts'
import { startAddedMemberFix } from '../../fixes/start-added-member.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { symptomsOn } from '../../symptom.ts'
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
      const machine = url === undefined ? undefined : findMachineByUrl(facts, url)
      const isIn = membersOf(facts, clusterId).some((listed) => listed.url === url)
      if (url === undefined || machine === undefined || isIn) return []
      const joiner: JoiningMember = { request, machine, url, clusterId }
      const dead = missing.find(
        (member) => member.machine !== undefined && member.reason !== 'never-started',
      )
      const described =
        dead === undefined
          ? oneAtATime(facts, joiner, missing[0], present[0])
          : removeFirst(facts, joiner, dead, missing)
      const { at, seq } = request
      const explains = symptomsOn(symptoms, machine)
      return [{ ...described, name: 'member-add-rejected', at, seq, explains, isProven: true }]
    })
  },
}

interface JoiningMember {
  readonly request: ClientRequest
  readonly machine: string
  readonly url: string
  readonly clusterId: string
}

type Advice = Pick<Finding, 'machine' | 'causeText' | 'fixText' | 'fixParams' | 'fixes'>

const toMemberAdd = ({ machine, url }: JoiningMember): MemberChange => ({
  kind: 'add',
  member: machine,
  peerUrls: [url],
})

const lastStart = ({ starts }: RunFacts, machine: string): EtcdStart | undefined =>
  starts.findLast((start) => start.machine === machine)

function removeFirst(
  facts: RunFacts,
  joiner: JoiningMember,
  { machine: dead = '', listed }: MissingMember,
  missing: readonly MissingMember[],
): Advice {
  const { request, machine, clusterId } = joiner
  const hosts = facts.addresses.get(dead) ?? []
  const start = lastStart(facts, machine)
  const text = start === undefined ? '' : formatInitialCluster(facts, clusterId, start)
  const list = text.split(',').filter((pair) => !pair.endsWith(`=${listed.url}`))
  const memberCommands = [
    [memberCommand(facts, clusterId, { kind: 'remove', member: dead, hosts })],
    [memberCommand(facts, clusterId, toMemberAdd(joiner))],
  ]
  const isOne = missing.length === 1
  return {
    machine: dead,
    causeText: `The cluster rejected adding ${machine} at ${formatTime(request.at)}, because ${formatNameList(missing.map((member) => member.machine ?? ''))} ${isOne ? 'is' : 'are'} still in the member list but not responding.`,
    fixParams: ['remove', machine],
    fixText: `First "member remove" ${dead}, then "member add" ${machine}, then start it.`,
    fixes: [
      start === undefined
        ? fixFromSequence(memberCommands)
        : fixFromSequence([
            ...memberCommands,
            [startEtcdAgain(start, { 'initial-cluster': list.join(',') })],
          ]),
    ],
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
  survivor: EtcdStart | undefined,
): Advice {
  const { request, machine, clusterId } = joiner
  const late = membersOf(facts, clusterId)
    .filter(({ at }) => at <= request.at)
    .at(-1)
  const before =
    absent?.machine ?? findMachineByUrl(facts, late?.url ?? '') ?? 'the previous member'
  const start = lastStart(facts, machine)
  const joining = [
    [memberCommand(facts, clusterId, toMemberAdd(joiner))],
    ...(start === undefined
      ? []
      : [
          [
            startEtcdAgain(start, {
              'initial-cluster': formatInitialCluster(facts, clusterId, start),
            }),
          ],
        ]),
  ]
  const [first] =
    absent === undefined || survivor === undefined
      ? []
      : startAddedMemberFix(facts, clusterId, survivor, { url: absent.listed.url, machine: before })
          .fixes
  const joins = fixFromSequence(joining).steps
  const later = joins.map((move) => ({ ...move, afterUs: move.afterUs + seconds(8) }))
  return {
    machine,
    causeText: `The cluster rejected adding ${machine} at ${formatTime(request.at)}, because ${before} had been added before it and had not finished joining.`,
    fixParams: ['wait', absent === undefined ? null : before],
    fixText: `Add one member at a time: ${absent === undefined ? '' : `start etcd on ${before}, wait a few seconds, `}"member add" ${machine}, then start it with the --initial-cluster value that the command prints.`,
    fixes: [{ kind: 'now', steps: first?.kind === 'now' ? [...first.steps, ...later] : joins }],
  }
}
