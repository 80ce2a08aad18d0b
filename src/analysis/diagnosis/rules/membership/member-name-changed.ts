import { hostOf, isLocalAddress } from '../../../../base/address.ts'
import { hasV3Api } from '../../../../base/version.ts'
import { mainClusterId, membersOf, runningEtcdOn } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { exitSymptoms, symptomsOn } from '../../symptom.ts'

/**
 * etcd 0.4: a machine rejoins with a new name, but the member list has its peer address under the
 * old one.
 */
export const memberNameChanged: DiagnosisRule = {
  names: ['member-name-changed'],
  detect: (facts, symptoms) =>
    exitSymptoms(symptoms).flatMap(({ machine, start }): readonly Finding[] => {
      const { config, at, seq } = start
      const holder = membersOf(facts, mainClusterId(facts)).find(
        ({ url, id }) => config.peerUrls.includes(url) && id !== config.name,
      )
      if (hasV3Api(facts.etcdVersion) || holder === undefined || isLocalAddress(holder.url))
        return []
      // If the address belongs to another machine, this is not a renamed member.
      if (facts.addresses.get(machine)?.includes(hostOf(holder.url)) !== true) return []
      // If the listed member is still running here, this is a second etcd and not a renamed one.
      if (runningEtcdOn(facts, machine)?.id === holder.id) return []
      return [
        {
          name: 'member-name-changed',
          machine,
          at,
          seq,
          causeText: `${machine} cannot join as "${config.name}", because the member list has its peer address under the name "${holder.id}".`,
          fixParams: [holder.id],
          fix: advice(
            `Start it with its old name, or first remove the old member ("curl -L -X DELETE http://LEADER:7001/v2/admin/machines/${holder.id}").`,
          ),
          explains: symptomsOn(symptoms, machine),
          isProven: true,
        },
      ]
    }),
}
