import { seconds } from '../../../../base/time.ts'
import type { MemberChange } from '../../../../etcd/client/member-change.ts'
import type { RunFacts, Start } from '../../facts/facts.ts'
import { hostOf, mainClusterId, membersOf, ownerOf } from '../../facts/members.ts'
import { clusterText, inTurn, memberMove, startAgain } from '../../fixes/fix.ts'
import { isListed } from '../../fixes/sequential-join.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { endings, on } from '../../symptom.ts'

/** The list has a newcomer at an address that no machine has. */
function misplaced(
  facts: RunFacts,
  start: Start,
  url: string,
  list: string,
): Pick<Finding, 'sentence' | 'remedy' | 'remedyParams' | 'fixes'> {
  const { machine, config } = start
  const { peerUrls } = config
  const update: MemberChange = { kind: 'update', member: machine, hosts: [hostOf(url)], peerUrls }
  const others = list.split(',').filter((pair) => !pair.endsWith(`=${url}`))
  const again = startAgain(start, { 'initial-cluster': others.join(',') })
  return {
    sentence: `${machine} gives out ${peerUrls.join(', ')}, and the list has ${url} for a new member: no machine has that address.`,
    remedyParams: ['update', peerUrls],
    remedy: `"member update" that place on the list to ${peerUrls.join(', ')}, then start ${machine}.`,
    fixes: [inTurn([[memberMove(facts, mainClusterId(facts), update)], [again]])],
  }
}

/** A newcomer that is on no list; 0.4 needs none. */
export const notAdded: DiagnosisRule = {
  names: ['not-added'],
  detect(facts, symptoms) {
    const clusterId = mainClusterId(facts)
    const comers = endings(symptoms).filter(
      ({ start }) => start.config.begins === 'existing' && !isListed(facts, clusterId, start),
    )
    if (facts.edition === '0.4') return []
    return comers.flatMap(({ machine, start }, place): readonly Finding[] => {
      const { config, at, seq } = start
      const { peerUrls } = config
      const before = comers.slice(0, place).map((one) => one.start)
      const list = clusterText(facts, clusterId, ...before, start)
      const add: MemberChange = { kind: 'add', member: machine, peerUrls }
      // It was added, but with an address at which there is nobody.
      const stray = membersOf(facts, clusterId).find(
        ({ url, id }) =>
          ownerOf(facts, url) === undefined && !facts.starts.some((one) => one.id === id),
      )
      const common = { name: 'not-added', machine, at, seq, explains: on(symptoms, machine) }
      if (stray !== undefined) return [{ ...common, ...misplaced(facts, start, stray.url, list) }]
      return [
        {
          ...common,
          sentence: `${machine} was started to join a cluster that has not been told of it.`,
          remedyParams: ['add', peerUrls],
          remedy: `First "member add" ${machine} with ${peerUrls.join(',')}, then start it.`,
          fixes: [
            {
              kind: 'now',
              // A leader takes the next one when the last one has been there for five seconds.
              moves: inTurn([
                [memberMove(facts, clusterId, add)],
                [startAgain(start, { 'initial-cluster': list })],
              ]).moves.map((move) => ({ ...move, afterUs: move.afterUs + place * seconds(10) })),
            },
          ],
        },
      ]
    })
  },
}
