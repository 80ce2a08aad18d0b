import { seconds } from '../../../../base/time.ts'
import { hasV3Api } from '../../../../base/version.ts'
import type { MemberChange } from '../../../../etcd/client/member-change.ts'
import type { EtcdStart, RunFacts } from '../../facts/facts.ts'
import { findMachineByUrl, hostOf, mainClusterId, membersOf } from '../../facts/members.ts'
import {
  fixFromSequence,
  formatInitialCluster,
  memberCommand,
  startEtcdAgain,
} from '../../fixes/fix.ts'
import { isListed } from '../../fixes/sequential-join.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { exitSymptoms, symptomsOn } from '../../symptom.ts'

/** Describes a member that was added with a peer URL that no machine has. */
function describeWrongPeerUrl(
  facts: RunFacts,
  start: EtcdStart,
  url: string,
  list: string,
): Pick<Finding, 'causeText' | 'fixText' | 'fixParams' | 'fixes'> {
  const { machine, config } = start
  const { peerUrls } = config
  const update: MemberChange = { kind: 'update', member: machine, hosts: [hostOf(url)], peerUrls }
  const others = list.split(',').filter((pair) => !pair.endsWith(`=${url}`))
  const again = startEtcdAgain(start, { 'initial-cluster': others.join(',') })
  return {
    causeText: `${machine} advertises ${peerUrls.join(', ')}, but the new member was added with ${url}, an address that no machine has.`,
    fixParams: ['update', peerUrls],
    fixText: `Use "member update" to set that member's peer URL to ${peerUrls.join(', ')}, then start ${machine}.`,
    fixes: [fixFromSequence([[memberCommand(facts, mainClusterId(facts), update)], [again]])],
  }
}

/** A machine tries to join without a prior `member add`. etcd 0.4 has no such step. */
export const memberNotAdded: DiagnosisRule = {
  names: ['member-not-added'],
  detect(facts, symptoms) {
    const clusterId = mainClusterId(facts)
    const joiners = exitSymptoms(symptoms).filter(
      ({ start }) =>
        start.config.bootstrapMode === 'existing' && !isListed(facts, clusterId, start),
    )
    if (!hasV3Api(facts.etcdVersion)) return []
    return joiners.flatMap(({ machine, start }, index): readonly Finding[] => {
      const { config, at, seq } = start
      const { peerUrls } = config
      const before = joiners.slice(0, index).map((symptom) => symptom.start)
      const list = formatInitialCluster(facts, clusterId, ...before, start)
      const add: MemberChange = { kind: 'add', member: machine, peerUrls }
      // The member may have been added with the wrong address.
      const stray = membersOf(facts, clusterId).find(
        ({ url, id }) =>
          findMachineByUrl(facts, url) === undefined &&
          !facts.starts.some((other) => other.id === id),
      )
      const common = {
        name: 'member-not-added',
        machine,
        at,
        seq,
        explains: symptomsOn(symptoms, machine),
      }
      if (stray !== undefined)
        return [{ ...common, ...describeWrongPeerUrl(facts, start, stray.url, list) }]
      return [
        {
          ...common,
          causeText: `${machine} tried to join the cluster without being added to the member list first.`,
          fixParams: ['add', peerUrls],
          fixText: `First "member add" ${machine} with ${peerUrls.join(',')}, then start it.`,
          fixes: [
            {
              kind: 'now',
              // The leader accepts the next member only after the previous one has been connected
              // for 5 s.
              steps: fixFromSequence([
                [memberCommand(facts, clusterId, add)],
                [startEtcdAgain(start, { 'initial-cluster': list })],
              ]).steps.map((move) => ({ ...move, afterUs: move.afterUs + index * seconds(10) })),
            },
          ],
        },
      ]
    })
  },
}
