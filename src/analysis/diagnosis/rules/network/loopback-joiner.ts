import { addressOf, isLoopback } from '../../facts/members.ts'
import type { Finding, Suspect } from '../../finding.ts'
import { withToken } from '../../fixes/fix.ts'
import { isHurt } from '../../symptom.ts'

/** 0.4: a member that has joined with its loopback address leads the leader to itself, which ends it. */
export const loopbackJoiner: Suspect = (situation, symptoms) =>
  situation.starts.flatMap((start): readonly Finding[] => {
    const { machine, config, founded, at, seq } = start
    const [url = ''] = config.peerUrls
    const isListed = [...situation.lists.values()].some(
      (list) => list.get(config.name)?.url === url,
    )
    const hurt = symptoms.filter((one) => one.at >= at && isHurt(one))
    if (situation.edition !== '0.4' || founded || !isLoopback(url) || !isListed) return []
    if (hurt.length === 0) return []
    const own = addressOf(situation, machine)
    const flags = { addr: `${own}:4001`, 'peer-addr': `${own}:7001` }
    const all = [...new Set(situation.starts.map((one) => one.machine))]
    return [
      {
        name: 'unreachable-peer-address',
        machine,
        at,
        seq,
        sentence: `${machine} has joined with ${url} as its peer address: there the leader finds itself, takes its own messages for those of another one, and ends.`,
        remedy: `Begin again, and start ${machine} with -addr=${flags.addr} and -peer-addr=${flags['peer-addr']}.`,
        explains: hurt,
        isProven: true,
        cures: [
          {
            kind: 'anew',
            changes: [...withToken(situation, all), { kind: 'flags', machine, from: 0, flags }],
          },
        ],
      },
    ]
  })
