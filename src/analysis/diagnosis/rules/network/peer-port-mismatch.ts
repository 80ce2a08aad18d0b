import { hostOf, portOf, schemeOf } from '../../../../base/address.ts'
import type { EtcdStart, RunFacts } from '../../facts/facts.ts'
import { findMachineByUrl, membersOf } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import { isOneOf } from '../../one-of.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'

/** Returns a member's advertised peer URL if the member does not listen on that port. */
function findMismatchedPeerUrl(facts: RunFacts, start: EtcdStart): string | undefined {
  const { machine, clusterId, id, config } = start
  // After the first start, peers use the member list and not the advertised URL.
  const listed = membersOf(facts, clusterId).find((member) => member.id === id)
  const url = listed?.url ?? config.peerUrls[0] ?? ''
  const isOwn = findMachineByUrl(facts, url) === machine
  const isListening = config.peerListen.some((address) => portOf(address) === portOf(url))
  return isOwn && !isListening && config.peerUrls.includes(url) ? url : undefined
}

/** A member listens for peers on one port but advertises another. */
export const peerPortMismatch: DiagnosisRule = {
  names: ['peer-port-mismatch'],
  detect(facts, symptoms) {
    const all = facts.starts.flatMap((start) => {
      const url = start.exit === null ? findMismatchedPeerUrl(facts, start) : undefined
      return url === undefined ? [] : [{ start, url }]
    })
    return all.map(({ start, url }): Finding => {
      const { machine, clusterId, config, at, seq } = start
      const [address = ''] = config.peerListen
      const listen = `${schemeOf(url)}://${hostOf(address)}:${portOf(url)}`
      // One unreachable member can still dial its peers, but two cannot connect to each other.
      const isShared = all.filter((candidate) => candidate.start.clusterId === clusterId).length > 1
      // If the advertised port is the client port, the advertised URL is wrong and the listener is right.
      const isClientPort = config.clientListen.some((own) => portOf(own) === portOf(url))
      const advertised = `${schemeOf(url)}://${hostOf(url)}:${portOf(address)}`
      return {
        name: 'peer-port-mismatch',
        machine,
        at,
        seq,
        causeText: `etcd on ${machine} listens for peers on port ${portOf(address)} but advertises port ${portOf(url)} (${url}), so other members cannot connect to it.`,
        fixParams: [isClientPort],
        fix: isClientPort
          ? advice(
              `Use the peer port instead of the client port in --initial-advertise-peer-urls and --initial-cluster, as in ${advertised}.`,
            )
          : advice(
              `Listen on the port in --initial-advertise-peer-urls: --listen-peer-urls=${listen}${isShared ? ` on ${machine}` : ''}.`,
            ),
        explains: symptoms.filter(
          (symptom) =>
            (symptom.machine === machine && isOneOf(symptom.kind, 'peer-unreachable', 'waiting')) ||
            (symptom.kind === 'no-quorum' && symptom.clusterId === clusterId && isShared),
        ),
        isProven: true,
      }
    })
  },
}
