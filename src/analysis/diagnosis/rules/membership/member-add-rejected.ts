import { formatNameList } from '../../../../base/text/name-list.ts'
import { seconds } from '../../../../base/time.ts'
import type { MemberChange } from '../../../../etcd/client/member-change.ts'
import type { ClientRequest, RunFacts, Start } from '../../facts/facts.ts'
import { mainClusterId, membersOf, ownerOf } from '../../facts/members.ts'
import { type Missing, quorumOf } from '../../facts/quorum.ts'
import { newcomerIn } from '../../facts/rejected-requests.ts'
import { clusterText, inTurn, memberMove, startAgain } from '../../fixes/fix.ts'
import { startNewcomer } from '../../fixes/start-added-member.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { on } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

/** A newcomer was refused, as somebody on the list was not there. */
export const additionRefused: DiagnosisRule = {
  names: ['member-add-rejected'],
  detect(facts, symptoms) {
    const clusterId = mainClusterId(facts)
    const { present, missing, needed } = quorumOf(facts, clusterId)
    // Without a quorum nobody would have been added, dead ones on the list or not.
    if (present.length < needed) return []
    return facts.refusals.flatMap((asked): readonly Finding[] => {
      const url = newcomerIn(asked)
      const machine = url === undefined ? undefined : ownerOf(facts, url)
      const isIn = membersOf(facts, clusterId).some((listed) => listed.url === url)
      if (url === undefined || machine === undefined || isIn) return []
      const newcomer: Newcomer = { asked, machine, url, clusterId }
      const dead = missing.find((one) => one.machine !== undefined && one.why !== 'never-started')
      const described =
        dead === undefined
          ? oneAtATime(facts, newcomer, missing[0], present[0])
          : removeFirst(facts, newcomer, dead, missing)
      const { at, seq } = asked
      const explains = on(symptoms, machine)
      return [{ ...described, name: 'member-add-rejected', at, seq, explains, isProven: true }]
    })
  },
}

interface Newcomer {
  readonly asked: ClientRequest
  readonly machine: string
  readonly url: string
  readonly clusterId: string
}

type Advice = Pick<Finding, 'machine' | 'sentence' | 'remedy' | 'remedyParams' | 'fixes'>

const addingOf = ({ machine, url }: Newcomer): MemberChange => ({
  kind: 'add',
  member: machine,
  peerUrls: [url],
})

const lastStart = ({ starts }: RunFacts, machine: string): Start | undefined =>
  starts.findLast((one) => one.machine === machine)

function removeFirst(
  facts: RunFacts,
  newcomer: Newcomer,
  { machine: dead = '', listed }: Missing,
  missing: readonly Missing[],
): Advice {
  const { asked, machine, clusterId } = newcomer
  const hosts = facts.addresses.get(dead) ?? []
  const start = lastStart(facts, machine)
  const text = start === undefined ? '' : clusterText(facts, clusterId, start)
  const list = text.split(',').filter((pair) => !pair.endsWith(`=${listed.url}`))
  const asking = [
    [memberMove(facts, clusterId, { kind: 'remove', member: dead, hosts })],
    [memberMove(facts, clusterId, addingOf(newcomer))],
  ]
  const isOne = missing.length === 1
  return {
    machine: dead,
    sentence: `The cluster refused to add ${machine} at ${formatTime(asked.at)}: ${formatNameList(missing.map((one) => one.machine ?? ''))} ${isOne ? 'is still on its list and does' : 'are still on its list and do'} not answer.`,
    remedyParams: ['remove', machine],
    remedy: `First "member remove" ${dead}, then "member add" ${machine}, then start it.`,
    fixes: [
      start === undefined
        ? inTurn(asking)
        : inTurn([...asking, [startAgain(start, { 'initial-cluster': list.join(',') })]]),
    ],
  }
}

/** Several were added at once: a cluster takes the next one when the last one has been there for five seconds. */
function oneAtATime(
  facts: RunFacts,
  newcomer: Newcomer,
  absent: Missing | undefined,
  survivor: Start | undefined,
): Advice {
  const { asked, machine, clusterId } = newcomer
  const late = membersOf(facts, clusterId)
    .filter(({ at }) => at <= asked.at)
    .at(-1)
  const before = absent?.machine ?? ownerOf(facts, late?.url ?? '') ?? 'the last one'
  const start = lastStart(facts, machine)
  const joining = [
    [memberMove(facts, clusterId, addingOf(newcomer))],
    ...(start === undefined
      ? []
      : [[startAgain(start, { 'initial-cluster': clusterText(facts, clusterId, start) })]]),
  ]
  const [first] =
    absent === undefined || survivor === undefined
      ? []
      : startNewcomer(facts, clusterId, survivor, { url: absent.listed.url, machine: before }).fixes
  const joins = inTurn(joining).moves
  const later = joins.map((move) => ({ ...move, afterUs: move.afterUs + seconds(8) }))
  return {
    machine,
    sentence: `The cluster refused to add ${machine} at ${formatTime(asked.at)}: ${before} had been added before it and was not there yet.`,
    remedyParams: ['wait', absent === undefined ? null : before],
    remedy: `One at a time: ${absent === undefined ? '' : `start the etcd of ${before}, wait some seconds, `}"member add" ${machine}, then start it with the list that this prints.`,
    fixes: [{ kind: 'now', moves: first?.kind === 'now' ? [...first.moves, ...later] : joins }],
  }
}
