import type { EtcdStart } from '../../facts/facts.ts'
import { isListed, mainClusterId, membersOf, parseInitialClusterUrls } from '../../facts/members.ts'
import { computeQuorum } from '../../facts/quorum.ts'
import { runbook } from '../../fixes/runbooks.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'

/** A member that should have joined an existing cluster bootstrapped or resumed a different one. */
export const bootstrappedSeparately: DiagnosisRule = {
  names: ['bootstrapped-separately'],
  detect(facts, symptoms) {
    const main = mainClusterId(facts)
    const urls = membersOf(facts, main).map(({ url }) => url)
    const { present, missing, needed } = computeQuorum(facts, main)
    const completesQuorum = (machine: string): boolean =>
      present.length + 1 >= needed && missing.some((member) => member.machine === machine)
    const unstarted = missing.flatMap(({ reason, machine = '' }) =>
      reason === 'never-bootstrapped' ? [machine] : [],
    )
    const namesOthers = ({ config, bootstrapped }: EtcdStart): boolean =>
      bootstrapped &&
      parseInitialClusterUrls(config.cluster).some(
        (url) => urls.includes(url) && !config.peerUrls.includes(url),
      )
    const apart = facts.starts.filter((start) => {
      const { config, clusterId } = start
      if (clusterId === '' || clusterId === main || config.discovery !== '') return false
      // An initial member of the main cluster was meant to bootstrap, not to join.
      if (unstarted.includes(start.machine)) return false
      // Either its `--initial-cluster` has members of the main cluster, or it is in that cluster's
      // member list.
      return start.exit === null && (namesOthers(start) || isListed(facts, main, start))
    })

    return apart.map((start): Finding => {
      const { machine, clusterId, at, seq } = start
      return {
        name: 'bootstrapped-separately',
        machine,
        at,
        seq,
        causeText: namesOthers(start)
          ? `${machine} bootstrapped a new cluster instead of joining the existing one: it was started with --initial-cluster-state=new, which is the default.`
          : `${machine} did not join the existing cluster: its data directory belongs to a different cluster, which it continues to run.`,
        fix: runbook('rejoin-after-split-brain', machine),
        explains: symptoms.filter(
          (symptom) =>
            symptom.machine === machine ||
            ('clusterId' in symptom && symptom.clusterId === clusterId) ||
            (symptom.kind === 'no-quorum' &&
              symptom.clusterId === main &&
              completesQuorum(machine)),
        ),
      }
    })
  },
}
