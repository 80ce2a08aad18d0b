import type { RunFacts, Start } from '../../facts/facts.ts'
import { hostOf, isLoopback, membersOf, ownerOf, portOf } from '../../facts/members.ts'
import { inTurn, startAgain, stopEtcd } from '../../fixes/fix.ts'
import { isOneOf } from '../../one-of.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'

/** The peer URL that a member gives out with a port at which it does not listen; undefined when it does. */
function unheardUrl(facts: RunFacts, start: Start): string | undefined {
  const { machine, clusterId, id, config } = start
  // After the first start the list counts, and not what is given out.
  const listed = membersOf(facts, clusterId).find((one) => one.id === id)
  const url = listed?.url ?? config.peerUrls[0] ?? ''
  const isOwn = ownerOf(facts, url) === machine && !isLoopback(url)
  const isHeard = config.peerListen.some((place) => portOf(place) === portOf(url))
  return isOwn && !isHeard && config.peerUrls.includes(url) ? url : undefined
}

/** Members listen for the others on one port, and give out another one. */
export const portsDiffer: DiagnosisRule = {
  names: ['ports-differ'],
  detect(facts, symptoms) {
    const all = facts.starts.flatMap((start) => {
      const url = start.end === null ? unheardUrl(facts, start) : undefined
      return url === undefined ? [] : [{ start, url }]
    })
    return all.map(({ start, url }): Finding => {
      const { machine, clusterId, config, at, seq } = start
      const [place = ''] = config.peerListen
      const listen = `http://${hostOf(place)}:${portOf(url)}`
      // One of two members always finds the other; two that nobody finds do not.
      const isShared = all.filter((one) => one.start.clusterId === clusterId).length > 1
      return {
        name: 'ports-differ',
        machine,
        at,
        seq,
        sentence: `The etcd of ${machine} listens for the others on port ${portOf(place)}, and gives out port ${portOf(url)} (${url}): nobody can call it.`,
        remedyParams: [listen],
        remedy: `Make the two equal: --listen-peer-urls=${listen}, as --initial-advertise-peer-urls says.`,
        explains: symptoms.filter(
          (one) =>
            (one.machine === machine && isOneOf(one.kind, 'unheard', 'waits')) ||
            (one.kind === 'no-quorum' && one.clusterId === clusterId && isShared),
        ),
        isProven: true,
        fixes: [inTurn([[stopEtcd(start)], [startAgain(start, { 'listen-peer-urls': listen })]])],
      }
    })
  },
}
