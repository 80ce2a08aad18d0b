import { addressOf, etcdMachines, isLoopback } from '../../facts/members.ts'
import { withToken } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { isConnectivitySymptom } from '../../symptom.ts'

/** 0.4: a member that has joined with its loopback address leads the leader to itself, which ends it. */
export const loopbackJoiner: DiagnosisRule = {
  names: ['unreachable-peer-address'],
  detect: (facts, symptoms) =>
    facts.starts.flatMap((start): readonly Finding[] => {
      const { machine, config, founded, at, seq } = start
      const [url = ''] = config.peerUrls
      const isListed = [...facts.lists.values()].some((list) => list.get(config.name)?.url === url)
      const affected = symptoms.filter((one) => one.at >= at && isConnectivitySymptom(one))
      if (facts.edition !== '0.4' || founded || !isLoopback(url) || !isListed) return []
      if (affected.length === 0) return []
      const own = addressOf(facts, machine)
      const flags = { addr: `${own}:4001`, 'peer-addr': `${own}:7001` }
      const all = etcdMachines(facts)
      return [
        {
          name: 'unreachable-peer-address',
          machine,
          at,
          seq,
          sentence: `${machine} has joined with ${url} as its peer address: there the leader finds itself, takes its own messages for those of another one, and ends.`,
          remedy: `Begin again, and start ${machine} with -addr=${flags.addr} and -peer-addr=${flags['peer-addr']}.`,
          explains: affected,
          isProven: true,
          fixes: [
            {
              kind: 'rebuild',
              changes: [...withToken(facts, all), { kind: 'flags', machine, from: 0, flags }],
            },
          ],
        },
      ]
    }),
}
