import { isLocalAddress } from '../../../../base/address.ts'
import { hasV3Api } from '../../../../base/version.ts'
import { addressOf } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { isConnectivitySymptom } from '../../symptom.ts'

/** etcd 0.4: a member joined with a loopback peer address, so the leader dials itself and exits. */
export const loopbackJoiner: DiagnosisRule = {
  names: ['unreachable-peer-address'],
  detect: (facts, symptoms) =>
    facts.starts.flatMap((start): readonly Finding[] => {
      const { machine, config, bootstrapped, at, seq } = start
      const [url = ''] = config.peerUrls
      const isListed = [...facts.memberLists.values()].some(
        (list) => list.get(config.name)?.url === url,
      )
      const affected = symptoms.filter(
        (symptom) => symptom.at >= at && isConnectivitySymptom(symptom),
      )
      if (hasV3Api(facts.etcdVersion) || bootstrapped || !isLocalAddress(url) || !isListed)
        return []
      if (affected.length === 0) return []
      const own = addressOf(facts, machine)
      const flags = { addr: `${own}:4001`, 'peer-addr': `${own}:7001` }
      return [
        {
          name: 'unreachable-peer-address',
          machine,
          at,
          seq,
          causeText: `${machine} joined with ${url} as its peer address. The leader dials that address, receives its own messages as if from another leader, and exits.`,
          fix: advice(
            `Bootstrap the cluster again, and start ${machine} with -addr=${flags.addr} and -peer-addr=${flags['peer-addr']}.`,
          ),
          explains: affected,
          isProven: true,
        },
      ]
    }),
}
