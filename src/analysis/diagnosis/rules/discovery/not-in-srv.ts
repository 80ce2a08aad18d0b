import { capabilitiesOf } from '../../../../base/version.ts'
import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { bootSymptoms, exitSymptoms } from '../../symptom.ts'

/** A member that uses SRV discovery finds no records, or none for its own peer URL. */
export const notInSrv: DiagnosisRule = {
  names: ['no-srv-record', 'not-in-srv-records'],
  readsStartupErrors: true,
  detect: (facts, symptoms) =>
    exitSymptoms(symptoms).flatMap(({ start }): readonly Finding[] => {
      const { machine, config, at, seq } = start
      const common = { machine, at, seq, explains: bootSymptoms(symptoms, machine), isProven: true }
      const [, service] = /error querying DNS SRV records for (\S+)/.exec(start.errorMessage) ?? []
      if (service !== undefined) {
        const causeText = `${machine} uses DNS discovery (--discovery-srv), but there is no SRV record for ${service}.`
        const fix = advice(
          'Create SRV records for all members, or list the members in --initial-cluster instead.',
        )
        return [{ ...common, name: 'no-srv-record', causeText, fix }]
      }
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
          ...common,
          name: 'not-in-srv-records',
          causeText: `No SRV record of ${event.domain} matches ${config.peerUrls.join(', ')}, which ${machine} advertises. Usable records: ${found}.`,
          fix: advice(
            `Give every member a record with the address and port of its --initial-advertise-peer-urls: _etcd-server-ssl._tcp for https${plain}.`,
          ),
        },
      ]
    }),
}
