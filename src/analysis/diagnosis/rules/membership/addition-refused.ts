import { sayNames } from '../../../../base/text/name-list.ts'
import { seconds } from '../../../../base/time.ts'
import type { MemberChange } from '../../../../etcd/client/member-change.ts'
import type { Asked, Situation, Start } from '../../facts/facts.ts'
import { mainLineage, membersOf, ownerOf } from '../../facts/members.ts'
import { type Missing, quorumOf } from '../../facts/quorum.ts'
import { newcomerIn } from '../../facts/rejected-requests.ts'
import type { Finding, Suspect } from '../../finding.ts'
import { clusterText, inTurn, memberMove, startAgain } from '../../fixes/fix.ts'
import { startNewcomer } from '../../fixes/start-added-member.ts'
import { on, sayAt } from '../../symptom.ts'

/** A newcomer was refused, as somebody on the list was not there. */
export const additionRefused: Suspect = (situation, symptoms) => {
  const lineage = mainLineage(situation)
  const { present, missing, needed } = quorumOf(situation, lineage)
  // Without a quorum nobody would have been added, dead ones on the list or not.
  if (present.length < needed) return []
  return situation.refusals.flatMap((asked): readonly Finding[] => {
    const url = newcomerIn(asked)
    const machine = url === undefined ? undefined : ownerOf(situation, url)
    const isIn = membersOf(situation, lineage).some((listed) => listed.url === url)
    if (url === undefined || machine === undefined || isIn) return []
    const newcomer: Newcomer = { asked, machine, url, lineage }
    const dead = missing.find((one) => one.machine !== undefined && one.why !== 'never-started')
    const told =
      dead === undefined
        ? oneAtATime(situation, newcomer, missing[0], present[0])
        : removeFirst(situation, newcomer, dead, missing)
    const { at, seq } = asked
    const explains = on(symptoms, machine)
    return [{ ...told, name: 'addition-refused', at, seq, explains, isProven: true }]
  })
}

interface Newcomer {
  readonly asked: Asked
  readonly machine: string
  readonly url: string
  readonly lineage: string
}

type Told = Pick<Finding, 'machine' | 'sentence' | 'remedy' | 'cures'>

const addingOf = ({ machine, url }: Newcomer): MemberChange => ({
  kind: 'add',
  member: machine,
  peerUrls: [url],
})

const lastStart = ({ starts }: Situation, machine: string): Start | undefined =>
  starts.findLast((one) => one.machine === machine)

function removeFirst(
  situation: Situation,
  newcomer: Newcomer,
  { machine: dead = '', listed }: Missing,
  missing: readonly Missing[],
): Told {
  const { asked, machine, lineage } = newcomer
  const hosts = situation.addresses.get(dead) ?? []
  const start = lastStart(situation, machine)
  const text = start === undefined ? '' : clusterText(situation, lineage, start)
  const list = text.split(',').filter((pair) => !pair.endsWith(`=${listed.url}`))
  const asking = [
    [memberMove(situation, lineage, { kind: 'remove', member: dead, hosts })],
    [memberMove(situation, lineage, addingOf(newcomer))],
  ]
  const isOne = missing.length === 1
  return {
    machine: dead,
    sentence: `The cluster refused to add ${machine} at ${sayAt(asked.at)}: ${sayNames(missing.map((one) => one.machine ?? ''))} ${isOne ? 'is still on its list and does' : 'are still on its list and do'} not answer.`,
    remedy: `First "member remove" ${dead}, then "member add" ${machine}, then start it.`,
    cures: [
      start === undefined
        ? inTurn(asking)
        : inTurn([...asking, [startAgain(start, { 'initial-cluster': list.join(',') })]]),
    ],
  }
}

/** Several were added at once: a cluster takes the next one when the last one has been there for five seconds. */
function oneAtATime(
  situation: Situation,
  newcomer: Newcomer,
  absent: Missing | undefined,
  survivor: Start | undefined,
): Told {
  const { asked, machine, lineage } = newcomer
  const late = membersOf(situation, lineage)
    .filter(({ at }) => at <= asked.at)
    .at(-1)
  const before = absent?.machine ?? ownerOf(situation, late?.url ?? '') ?? 'the last one'
  const start = lastStart(situation, machine)
  const joining = [
    [memberMove(situation, lineage, addingOf(newcomer))],
    ...(start === undefined
      ? []
      : [[startAgain(start, { 'initial-cluster': clusterText(situation, lineage, start) })]]),
  ]
  const [first] =
    absent === undefined || survivor === undefined
      ? []
      : startNewcomer(situation, lineage, survivor, { url: absent.listed.url, machine: before })
          .cures
  const joins = inTurn(joining).moves
  const later = joins.map((move) => ({ ...move, afterUs: move.afterUs + seconds(8) }))
  return {
    machine,
    sentence: `The cluster refused to add ${machine} at ${sayAt(asked.at)}: ${before} had been added before it and was not there yet.`,
    remedy: `One at a time: ${absent === undefined ? '' : `start the etcd of ${before}, wait some seconds, `}"member add" ${machine}, then start it with the list that this prints.`,
    cures: [{ kind: 'now', moves: first?.kind === 'now' ? [...first.moves, ...later] : joins }],
  }
}
