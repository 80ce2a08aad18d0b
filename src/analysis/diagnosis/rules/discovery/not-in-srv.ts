import { capabilitiesOf } from '../../../../base/version.ts'
import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { bootSymptoms, exitSymptoms } from '../../symptom.ts'

/** A member that uses SRV discovery finds no record for its own peer URL. */
export const notInSrv: DiagnosisRule = {
  names: ['not-in-srv-records'],
  detect: (facts, symptoms) =>
    exitSymptoms(symptoms).flatMap(({ start }): readonly Finding[] => {
      const { machine, config, at, seq } = start
      const event = facts.events.findLast(
        (record) =>
          record.machine === machine &&
          record.seq > seq &&
          record.event.kind === 'discovery.srv-resolved',
      )?.event
      if (event?.kind !== 'discovery.srv-resolved' || event.own !== null) return []
      const { release, usesPlainSrvRecords } = capabilitiesOf(facts.etcdVersion)
      const plain = usesPlainSrvRecords
        ? ', _etcd-server._tcp for http'
        : `. etcd ${release} ignores the _etcd-server._tcp records of http peers`
      const found = event.peers.join(', ') || 'none'
      return [
        {
          name: 'not-in-srv-records',
          machine,
          at,
          seq,
          causeText: `No SRV record of ${event.domain} matches ${config.peerUrls.join(', ')}, which ${machine} advertises. Usable records: ${found}.`,
          fix: advice(
            `Give every member a record with the address and port of its --initial-advertise-peer-urls: _etcd-server-ssl._tcp for https${plain}.`,
          ),
          explains: bootSymptoms(symptoms, machine),
          isProven: true,
        },
      ]
    }),
}
