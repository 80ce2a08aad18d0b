import { formatNameList } from '../../../../base/text/name-list.ts'
import { isDiscoveryHost } from '../../../../world/host-roles.ts'
import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { exitSymptoms, symptomsOn } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

/** etcd exited on a machine that is cut off by a network partition. */
export const partitioned: DiagnosisRule = {
  names: ['partitioned'],
  detect: (facts, symptoms) =>
    exitSymptoms(symptoms).flatMap(({ machine }): readonly Finding[] => {
      // The service-unreachable rule handles a partition from the discovery service.
      const faults = [...facts.partitionedLinks].filter(
        ([pair]) => pair.split('>').includes(machine) && !pair.split('>').some(isDiscoveryHost),
      )
      const [first] = faults.map(([, fact]) => fact).sort((a, b) => a.at - b.at)
      if (first === undefined) return []
      const others = new Set(faults.flatMap(([pair]) => pair.split('>')))
      others.delete(machine)
      return [
        {
          name: 'partitioned',
          isInjectedFault: true,
          machine,
          ...first,
          causeText: `${machine} has been partitioned from ${formatNameList([...others])} since ${formatTime(first.at)}.`,
          fix: advice(
            `Repair the network between them, then restart etcd on ${machine} unless systemd does.`,
          ),
          explains: symptomsOn(symptoms, machine),
        },
      ]
    }),
}
