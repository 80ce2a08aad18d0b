import { formatNameList } from '../../../../base/text/name-list.ts'
import { hasV3Api } from '../../../../base/version.ts'
import { intendedWith } from '../../facts/intended.ts'
import {
  findMachineByUrl,
  lastEtcdOn,
  parseInitialClusterUrls,
  runningEtcdOn,
} from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import { runbook } from '../../fixes/runbooks.ts'
import { isOneOf } from '../../one-of.ts'
import type { DiagnosisRule } from '../../rule.ts'
import { isMemberSymptom, symptomsOn } from '../../symptom.ts'

/** `--initial-cluster` was changed on a member that has a data directory, where it has no effect. */
export const initialClusterIgnored: DiagnosisRule = {
  names: ['initial-cluster-ignored'],
  detect(facts, symptoms) {
    const ignoring = facts.starts.filter((start) => {
      const { exit, config, clusterId } = start
      if (exit !== null || config.bootstrapMode !== 'restart' || !hasV3Api(facts.etcdVersion))
        return false
      const everListed = [...(facts.memberLists.get(clusterId)?.values() ?? [])]
      return parseInitialClusterUrls(config.cluster).some((url) => {
        const owner = findMachineByUrl(facts, url)
        const wasMember = facts.starts.some(
          (other) => other.machine === owner && other.clusterId === clusterId,
        )
        const isKnown = everListed.some((listed) => findMachineByUrl(facts, listed.url) === owner)
        return (
          owner !== undefined && lastEtcdOn(facts, owner) !== undefined && !wasMember && !isKnown
        )
      })
    })
    const [first] = ignoring
    if (first === undefined) return []
    const group = intendedWith(facts, first.machine)
    const machines = ignoring
      .map(({ machine }) => machine)
      .filter((machine) => group.includes(machine))
    const others = group.filter((machine) => !machines.includes(machine))
    const apart = others.filter(
      (machine) =>
        isOneOf(runningEtcdOn(facts, machine)?.clusterId, undefined, first.clusterId) === false,
    )
    const consequence =
      apart.length === 0
        ? ''
        : ` ${formatNameList(apart)} bootstrapped a second cluster instead of joining.`
    const rejoiner = group.find(
      (machine) => !isOneOf(runningEtcdOn(facts, machine)?.clusterId, undefined, first.clusterId),
    )
    const isOneCluster = ignoring.every(({ clusterId }) => clusterId === first.clusterId)
    const old = `still run their old cluster${isOneCluster ? '' : 's'}`
    return [
      {
        name: 'initial-cluster-ignored',
        machine: first.machine,
        otherMachines: group,
        at: first.at,
        seq: first.seq,
        causeText: `etcd ignores --initial-cluster once it has a data directory, so ${formatNameList(machines)} ${machines.length === 1 ? 'still runs its old cluster' : old}, without the members that were added to the flag.${consequence}`,
        fix:
          rejoiner === undefined
            ? advice(
                'Add each new member with "member add", which is the only way to grow a cluster.',
              )
            : runbook('rejoin-after-split-brain', rejoiner),
        explains: symptomsOn(symptoms, ...group).filter(
          (symptom) => isMemberSymptom(symptom) && !isOneOf(symptom.kind, 'exited', 'not-started'),
        ),
        isProven: true,
      },
    ]
  },
}
