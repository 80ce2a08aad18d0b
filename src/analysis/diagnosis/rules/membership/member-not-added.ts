import { hasV3Api } from '../../../../base/version.ts'
import type { RunFacts } from '../../facts/facts.ts'
import {
  findMachineByUrl,
  isListed,
  mainClusterId,
  membersOf,
  runningEtcdOn,
} from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { exitSymptoms, symptomsOn } from '../../symptom.ts'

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
    const unstarted = membersOf(facts, clusterId).filter(
      ({ id }) => !facts.starts.some((other) => other.id === id),
    )
    return joiners.map(({ machine, start: { config, at, seq } }): Finding => {
      // The member may have been added with the wrong port, scheme or address.
      const stray =
        unstarted.find(({ url }) => findMachineByUrl(facts, url) === machine) ??
        unstarted.find(({ url }) => !isAwaited(facts, url))
      return {
        name: 'member-not-added',
        machine,
        at,
        seq,
        causeText:
          stray === undefined
            ? `${machine} tried to join the cluster without being added to the member list first.`
            : `${machine} advertises ${config.peerUrls.join(', ')}, but the new member was added with ${stray.url}${findMachineByUrl(facts, stray.url) === undefined ? ', an address that no machine has' : ''}.`,
        fix: advice(
          'A member must be added with "member add" and its own peer URL before it starts.',
        ),
        explains: symptomsOn(symptoms, machine),
      }
    })
  },
}

/** Returns true if a peer URL belongs to a machine on which a new member could still start. */
function isAwaited(facts: RunFacts, url: string): boolean {
  const machine = findMachineByUrl(facts, url)
  return machine !== undefined && runningEtcdOn(facts, machine) === undefined
}
