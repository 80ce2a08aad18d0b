import { sayNames } from '../../base/text/name-list.ts'
import { seconds } from '../../base/time.ts'
import type { MemberChange } from '../../etcd/client/member-change.ts'
import type { Situation, Start } from './facts.ts'
import type { Finding, Suspect } from './finding.ts'
import { clusterText, inTurn, memberMove, startAgain } from './fix.ts'
import { isListed } from './joining/sequential-join.ts'
import { hostOf, mainLineage, membersOf, ownerOf, urlsIn } from './members.ts'
import { endings, on } from './symptom.ts'

const isOrAre = ({ length }: readonly unknown[]): string => (length === 1 ? 'is' : 'are')

/** `--initial-cluster` of a newcomer is not the cluster's list. */
export const listsDiffer: Suspect = (situation, symptoms) =>
  endings(symptoms).flatMap(({ machine, start }): readonly Finding[] => {
    const { config, at, seq } = start
    const lineage = mainLineage(situation)
    const urls = membersOf(situation, lineage).map(({ url }) => url)
    const named = urlsIn(config.cluster)
    const extra = named.filter((url) => !urls.includes(url))
    const left = urls.filter((url) => !named.includes(url))
    const isJoiner =
      config.begins === 'existing' && config.peerUrls.some((url) => urls.includes(url))
    if (!isJoiner || extra.length + left.length === 0) return []
    const what = [
      ...(extra.length === 0 ? [] : [`${extra.join(', ')} ${isOrAre(extra)} too many`]),
      ...(left.length === 0 ? [] : [`${left.join(', ')} ${isOrAre(left)} missing`]),
    ]
    const list = clusterText(situation, lineage, start)
    return [
      {
        name: 'lists-differ',
        machine,
        at,
        seq,
        sentence: `${machine} was started with a list of ${named.length} ${named.length === 1 ? 'member' : 'members'}, and the cluster has ${urls.length}: ${what.join('; ')}.`,
        remedy: `Start ${machine} with the list that "member add" printed: --initial-cluster=${list}. Whoever is still to come is added after it.`,
        explains: on(symptoms, machine),
        cures: [inTurn([[startAgain(start, { 'initial-cluster': list })]])],
      },
    ]
  })

/** Everybody joins, and nobody founds. */
export const nobodyFounds: Suspect = (situation, symptoms) => {
  const { starts, lostDisks } = situation
  const joiners = endings(symptoms).filter(({ start }) => start.config.begins === 'existing')
  const [first] = joiners
  const founders = starts.filter(({ founded }) => founded)
  const isGone = founders.every((one) =>
    lostDisks.some((disk) => disk.machine === one.machine && disk.at >= one.at),
  )
  if (first === undefined || !isGone) return []
  const machines = joiners.map(({ machine }) => machine)
  const isLost = founders.length > 0
  const flags = { 'initial-cluster-state': 'new' }
  return [
    {
      name: 'nobody-founds',
      machine: first.machine,
      also: machines,
      at: first.start.at,
      seq: first.start.seq,
      sentence: `${sayNames(machines)} ${machines.length === 1 ? 'was' : 'were all'} started with --initial-cluster-state=existing, and ${isLost ? 'everybody who was in the cluster has lost their disk: nobody is left to join' : 'there is no cluster yet that could be joined'}.`,
      remedy: isLost
        ? 'Begin again: start all with --initial-cluster-state=new, and write the keys back from a backup.'
        : 'Start the first members with --initial-cluster-state=new; whoever comes later joins them.',
      explains: on(symptoms, ...machines),
      isProven: true,
      cures: [inTurn([joiners.map(({ start }) => startAgain(start, flags))])],
    },
  ]
}

/** The list has a newcomer at an address that no machine has. */
function misplaced(
  situation: Situation,
  start: Start,
  url: string,
  list: string,
): Pick<Finding, 'sentence' | 'remedy' | 'cures'> {
  const { machine, config } = start
  const { peerUrls } = config
  const update: MemberChange = { kind: 'update', member: machine, hosts: [hostOf(url)], peerUrls }
  const others = list.split(',').filter((pair) => !pair.endsWith(`=${url}`))
  const again = startAgain(start, { 'initial-cluster': others.join(',') })
  return {
    sentence: `${machine} gives out ${peerUrls.join(', ')}, and the list has ${url} for a new member: no machine has that address.`,
    remedy: `"member update" that place on the list to ${peerUrls.join(', ')}, then start ${machine}.`,
    cures: [inTurn([[memberMove(situation, mainLineage(situation), update)], [again]])],
  }
}

/** A newcomer that is on no list; 0.4 needs none. */
export const notAdded: Suspect = (situation, symptoms) => {
  const lineage = mainLineage(situation)
  const comers = endings(symptoms).filter(
    ({ start }) => start.config.begins === 'existing' && !isListed(situation, lineage, start),
  )
  if (situation.edition === '0.4') return []
  return comers.flatMap(({ machine, start }, place): readonly Finding[] => {
    const { config, at, seq } = start
    const { peerUrls } = config
    const before = comers.slice(0, place).map((one) => one.start)
    const list = clusterText(situation, lineage, ...before, start)
    const add: MemberChange = { kind: 'add', member: machine, peerUrls }
    // It was added, but with an address at which there is nobody.
    const stray = membersOf(situation, lineage).find(
      ({ url, id }) =>
        ownerOf(situation, url) === undefined && !situation.starts.some((one) => one.id === id),
    )
    const facts = { name: 'not-added', machine, at, seq, explains: on(symptoms, machine) }
    if (stray !== undefined) return [{ ...facts, ...misplaced(situation, start, stray.url, list) }]
    return [
      {
        ...facts,
        sentence: `${machine} was started to join a cluster that has not been told of it.`,
        remedy: `First "member add" ${machine} with ${peerUrls.join(',')}, then start it.`,
        cures: [
          {
            kind: 'now',
            // A leader takes the next one when the last one has been there for five seconds.
            moves: inTurn([
              [memberMove(situation, lineage, add)],
              [startAgain(start, { 'initial-cluster': list })],
            ]).moves.map((move) => ({ ...move, afterUs: move.afterUs + place * seconds(10) })),
          },
        ],
      },
    ]
  })
}
