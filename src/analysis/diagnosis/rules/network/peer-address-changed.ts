import { hostOf, portOf, schemeOf } from '../../../../base/address.ts'
import { isLoopbackListener, reachesDialer, runningEtcdOn } from '../../facts/members.ts'
import { isPeerReachable } from '../../facts/reachability.ts'
import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { formatTime } from '../../text.ts'

/** A member is not reachable at its peer URL in the member list. */
export const peerAddressChanged: DiagnosisRule = {
  names: ['peer-address-changed'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      const start = runningEtcdOn(facts, symptom.machine)
      if (symptom.kind !== 'peer-unreachable' || start === undefined) return []
      const { machine, at, seq, listed } = symptom
      if (isPeerReachable(facts, listed, start)) return []
      const common = { machine, at, seq, explains: [symptom] }
      const { peerUrls, peerListen } = start.config
      // The rule in loopback-peers.ts reports loopback addresses.
      if (
        reachesDialer(facts, listed.url) ||
        peerListen.every((address) => isLoopbackListener(facts, address))
      )
        return []
      const own = facts.addresses.get(machine) ?? []

      const isMoved = own[0] !== undefined && !own.includes(hostOf(listed.url))
      // The member list already has the advertised URL, so there is nothing to update.
      if (!isMoved && peerUrls.includes(listed.url)) return []
      const urls = isMoved
        ? [`${schemeOf(listed.url)}://${own[0]}:${portOf(peerListen[0] ?? '')}`]
        : peerUrls
      const description = isMoved
        ? `had the address ${own[0]}`
        : `listened on ${peerListen.join(', ')}`

      return [
        {
          ...common,
          name: 'peer-address-changed',
          causeText: `The member list has ${listed.url} for ${machine}, but it has ${description} since ${formatTime(at)}. The other members cannot connect to it, so it depends on the connections that it opens to them.`,
          fixParams: [urls],
          fix: advice(
            `Use "member update" to set the peer URL of ${machine} to ${urls.join(', ')}, because --initial-advertise-peer-urls applies only to the first start.`,
          ),
        },
      ]
    }),
}
