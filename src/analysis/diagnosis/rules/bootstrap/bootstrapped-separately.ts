import type { Start } from '../../facts/facts.ts'
import { mainClusterId, membersOf, urlsIn } from '../../facts/members.ts'
import { quorumOf } from '../../facts/quorum.ts'
import { isListed, joinInTurn } from '../../fixes/sequential-join.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'

/** Somebody who was added began a cluster of the same people instead. */
export const bootstrappedSeparately: DiagnosisRule = {
  names: ['bootstrapped-separately'],
  detect(facts, symptoms) {
    const main = mainClusterId(facts)
    const urls = membersOf(facts, main).map(({ url }) => url)
    const unbegun = quorumOf(facts, main).missing.flatMap(({ why, machine = '' }) =>
      why === 'not-begun' ? [machine] : [],
    )
    const namesOthers = ({ config, founded }: Start): boolean =>
      founded &&
      urlsIn(config.cluster).some((url) => urls.includes(url) && !config.peerUrls.includes(url))
    const apart = facts.starts.filter((start) => {
      const { config, clusterId } = start
      if (clusterId === '' || clusterId === main || config.discovery !== '') return false
      // Who was to found that cluster with the others was to join nobody.
      if (unbegun.includes(start.machine)) return false
      // Its own list names members of a cluster that was there already, or that cluster's list names it.
      return namesOthers(start) || (start.end === null && isListed(facts, main, start))
    })
    const joining = joinInTurn(facts, main, apart)
    return apart.map((start, place): Finding => {
      const { machine, config, clusterId, at, seq } = start
      return {
        name: 'bootstrapped-separately',
        machine,
        at,
        seq,
        sentence: namesOthers(start)
          ? `${machine} was to join, and has founded a cluster of its own: it was started with --initial-cluster-state=new, which is the default.`
          : `${machine} was to join, and its data directory belongs to another cluster, in which it goes on.`,
        remedyParams: [config.dataDir],
        remedy: `Stop ${machine}, empty its data directory (${config.dataDir}), and start it with --initial-cluster-state=existing. The flag alone changes nothing: the disk counts.`,
        explains: symptoms.filter(
          (one) => one.machine === machine || ('clusterId' in one && one.clusterId === clusterId),
        ),
        fixes: [{ kind: 'now', moves: joining[place] ?? [] }],
      }
    })
  },
}
