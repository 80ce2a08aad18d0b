import { isLoopbackAddress, portOf, schemeOf } from '../../../../base/address.ts'
import { formatNameList } from '../../../../base/text/name-list.ts'
import { hasV3Api } from '../../../../base/version.ts'
import { membersOf } from '../../facts/members.ts'
import { editFlags } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { symptomsOn } from '../../symptom.ts'

/** So many members listen for peers only on loopback that the cluster has no quorum. */
export const loopbackListeners: DiagnosisRule = {
  names: ['unreachable-peer-address'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'no-quorum' || !hasV3Api(facts.etcdVersion)) return []
      const { clusterId } = symptom
      const listeners = facts.starts.filter(
        (start) =>
          start.clusterId === clusterId &&
          start.exit === null &&
          start.config.peerListen.every(isLoopbackAddress),
      )
      const [first] = listeners
      if (first === undefined || listeners.length * 2 < membersOf(facts, clusterId).length)
        return []
      if (listeners.length < 2) return []
      const machines = listeners.map(({ machine }) => machine)
      const address = first.config.peerListen.join(', ')
      const flags = {
        'listen-peer-urls': `${schemeOf(first.config.peerUrls[0] ?? '')}://0.0.0.0:${portOf(address)}`,
      }
      return [
        {
          name: 'unreachable-peer-address',
          machine: first.machine,
          otherMachines: machines,
          at: first.at,
          seq: first.seq,
          causeText: `${formatNameList(machines)} listen for peers only on loopback (${address} on ${first.machine}), so no other machine can connect to them.`,
          fixParams: [flags],
          fix: editFlags(
            `Start every member with --listen-peer-urls=${flags['listen-peer-urls']}.`,
            machines,
            flags,
          ),
          explains: [...new Set([symptom, ...symptomsOn(symptoms, ...machines)])],
          isProven: true,
        },
      ]
    }),
}
