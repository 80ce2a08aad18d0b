import {
  hostOf,
  isLocalAddress,
  isLoopbackAddress,
  portOf,
  schemeOf,
} from '../../../../base/address.ts'
import { hasV3Api } from '../../../../base/version.ts'
import type { EtcdStart, MemberEntry, RunFacts } from '../../facts/facts.ts'
import { addressOf, runningEtcdOn } from '../../facts/members.ts'
import { isPeerReachable } from '../../facts/reachability.ts'
import { advice, editFlags } from '../../fixes/fix.ts'
import { isOneOf } from '../../one-of.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { formatTime } from '../../text.ts'

/** A member is not reachable at its peer URL in the member list. */
export const peerAddressChanged: DiagnosisRule = {
  names: ['peer-address-changed', 'unreachable-peer-address'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      const start = runningEtcdOn(facts, symptom.machine)
      if (symptom.kind !== 'peer-unreachable' || start === undefined) return []
      const { machine, at, seq, listed } = symptom
      if (isPeerReachable(facts, listed, start)) return []
      const common = { machine, at, seq, explains: [symptom] }
      const { peerUrls, peerListen } = start.config
      if (isLocalAddress(listed.url) || peerListen.every(isLoopbackAddress)) {
        // An etcd 0.4 member panics if it dials a peer and reaches itself.
        const later = symptoms.filter(
          (other) => other.at >= at && isOneOf(other.kind, 'exited', 'no-quorum'),
        )
        const consequences = !hasV3Api(facts.etcdVersion) ? later : []
        const explains = [symptom, ...consequences]
        return [{ ...common, explains, ...describeLoopbackPeer(facts, start, listed) }]
      }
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

type LoopbackFinding = Pick<Finding, 'name' | 'causeText' | 'fix' | 'fixParams'>

/** Describes a member that advertises a loopback peer address or listens only on loopback. */
function describeLoopbackPeer(
  facts: RunFacts,
  start: EtcdStart,
  { url }: MemberEntry,
): LoopbackFinding {
  const { machine, startAction } = start
  const name = 'unreachable-peer-address'
  const causeText = isLocalAddress(url)
    ? `${machine} advertised ${url} as its peer address, so each member that dials it reaches itself instead of ${machine}.`
    : `${machine} listens for peers on ${start.config.peerListen.join(', ')}, which is reachable only from ${machine} itself.`
  const own = addressOf(facts, machine)
  if (!hasV3Api(facts.etcdVersion)) {
    const flags = { addr: `${own}:4001`, 'peer-addr': `${own}:7001` }
    return startAction === null
      ? {
          name,
          causeText,
          fixParams: ['cloud-config'],
          fix: advice(
            'Set "addr: $private_ipv4:4001" and "peer-addr: $private_ipv4:7001" in its cloud-config, and reboot it.',
          ),
        }
      : {
          name,
          causeText,
          fix: advice(`Start it with -addr=${flags.addr} and -peer-addr=${flags['peer-addr']}.`),
        }
  }
  const peerUrls = [`${schemeOf(url)}://${own}:${portOf(url)}`]

  const flags = { 'listen-peer-urls': `${schemeOf(url)}://0.0.0.0:${portOf(url)}` }
  return {
    name,
    causeText,
    fixParams: [flags, isLocalAddress(url)],
    fix: isLocalAddress(url)
      ? advice(
          `Start ${machine} with --listen-peer-urls=${flags['listen-peer-urls']}${isLocalAddress(url) ? `, and set its peer URL to ${peerUrls[0]} with "member update"` : ''}.`,
        )
      : editFlags(
          `Start ${machine} with --listen-peer-urls=${flags['listen-peer-urls']}${isLocalAddress(url) ? `, and set its peer URL to ${peerUrls[0]} with "member update"` : ''}.`,
          [machine],
          flags,
        ),
  }
}
