import { portOf, schemeOf } from '../../../../base/address.ts'
import { formatNameList } from '../../../../base/text/name-list.ts'
import { hasV3Api } from '../../../../base/version.ts'
import type { EtcdStart, RunFacts } from '../../facts/facts.ts'
import {
  addressOf,
  isLoopbackListener,
  membersOf,
  reachesDialer,
  runningEtcdOn,
  runningEtcdsIn,
} from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import { isOneOf } from '../../one-of.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { isConnectivitySymptom, symptomsOn } from '../../symptom.ts'

const NAME = 'unreachable-peer-address'

const CLOUD_CONFIG_FIX =
  'Set "addr: $private_ipv4:4001" and "peer-addr: $private_ipv4:7001" in the cloud-config'

const formatFlags04 = (facts: RunFacts, machine: string): string =>
  `-addr=${addressOf(facts, machine)}:4001 and -peer-addr=${addressOf(facts, machine)}:7001`

/** Returns the URL with which a member listens on all interfaces, given its peer URL. */
const toWildcardUrl = (url: string): string => `${schemeOf(url)}://0.0.0.0:${portOf(url)}`

/** Returns the common fields of a proven finding whose problem began when a member started. */
const fromStart = ({ machine, at, seq }: EtcdStart, otherMachines: readonly string[] = []) => ({
  name: NAME,
  machine,
  otherMachines,
  at,
  seq,
  isProven: true,
})

/** etcd 0.4: a member joined with a loopback peer address, so the leader dials itself and exits. */
const findJoiners: DiagnosisRule['detect'] = (facts, symptoms) =>
  facts.starts.flatMap((start) => {
    const { machine, config, bootstrapped, at } = start
    const [url = ''] = config.peerUrls
    const isListed = [...facts.memberLists.values()].some(
      (list) => list.get(config.name)?.url === url,
    )
    const explains = symptoms.filter(
      (symptom) => symptom.at >= at && isConnectivitySymptom(symptom),
    )
    if (hasV3Api(facts.etcdVersion) || bootstrapped || !reachesDialer(facts, url)) return []
    if (!isListed || explains.length === 0) return []
    return {
      ...fromStart(start),
      causeText: `${machine} joined with ${url} as its peer address. The leader dials that address, receives its own messages as if from another leader, and exits.`,
      fixParams: ['joiner'],
      fix: advice(
        `Bootstrap the cluster again, and start ${machine} with ${formatFlags04(facts, machine)}.`,
      ),
      explains,
    }
  })

/** Several machines registered a loopback peer address with the discovery service. */
const findRegistrations: DiagnosisRule['detect'] = (facts, symptoms) => {
  const all = facts.starts.filter(
    ({ config }) =>
      config.peerUrls.some((address) => reachesDialer(facts, address)) && config.discovery !== '',
  )
  const machines = [...new Set(all.map(({ machine }) => machine))]
  const [first] = all
  // If a line of the user-data overrides a correct address, the user-data rule reports that line.
  const isOverridden = facts.warnings.some(
    ({ issueCode: code, data }) =>
      code.endsWith('_SET_TWICE') && String(data.variable).includes('PEER'),
  )
  if (first === undefined || machines.length < 2 || isOverridden) return []
  const [effect, fix] = hasV3Api(facts.etcdVersion)
    ? [
        'The discovery service sees one member registering several times.',
        "Advertise each machine's own address (--initial-advertise-peer-urls=http://ADDRESS:2380)",
      ]
    : ['Each machine that dials it reaches itself.', CLOUD_CONFIG_FIX]
  return [
    {
      ...fromStart(first, machines),
      causeText: `${formatNameList(machines)} ${machines.length === 2 ? 'both' : 'all'} advertise ${first.config.peerUrls[0]} as their peer address. ${effect}`,
      fixParams: ['registered'],
      fix: advice(`${fix}, and bootstrap again with a new discovery token.`),
      explains: symptomsOn(symptoms, ...machines),
    },
  ]
}

/**
 * Finds clusters that have no quorum because too many members advertise or listen only on loopback.
 */
const findLostQuorums: DiagnosisRule['detect'] = (facts, symptoms) =>
  symptoms.flatMap((symptom): readonly Finding[] => {
    if (symptom.kind !== 'no-quorum' || !hasV3Api(facts.etcdVersion)) return []
    const running = runningEtcdsIn(facts, symptom.clusterId)
    const advertisers = running.filter(({ config }) =>
      config.peerUrls.every((address) => reachesDialer(facts, address)),
    )
    const listeners = running.filter(({ config }) =>
      config.peerListen.every((address) => isLoopbackListener(facts, address)),
    )
    const areAdvertisers = new Set(advertisers.map(({ machine }) => machine)).size > 1
    const culprits = areAdvertisers ? advertisers : listeners
    const machines = [...new Set(culprits.map(({ machine }) => machine))]
    const [first] = culprits
    if (first === undefined || machines.length < 2) return []
    const names = formatNameList(machines)
    const [peerUrl = ''] = first.config.peerUrls
    const common = {
      ...fromStart(first, machines),
      explains: [...new Set([symptom, ...symptomsOn(symptoms, ...machines)])],
    }
    if (areAdvertisers) {
      const causeText = `${names} advertise loopback peer URLs, such as ${peerUrl}. A machine or container that dials one reaches only itself.`
      const fix = advice('Advertise an address at which the other members can reach each one.')
      return [{ ...common, causeText, fix }]
    }
    if (listeners.length * 2 < membersOf(facts, symptom.clusterId).length) return []
    const url = toWildcardUrl(peerUrl)
    const causeText = `${names} listen for peers only on loopback (${first.config.peerListen.join(', ')} on ${first.machine}), so no other machine can connect to them.`
    const fix = advice(`Start every member with --listen-peer-urls=${url}.`)
    return [{ ...common, causeText, fix, fixParams: ['all', url] }]
  })

/** One member of a working cluster advertises or listens only on loopback. */
const findSingleMembers: DiagnosisRule['detect'] = (facts, symptoms) =>
  symptoms.flatMap((symptom): readonly Finding[] => {
    const start = runningEtcdOn(facts, symptom.machine)
    if (symptom.kind !== 'peer-unreachable' || start === undefined) return []
    const { machine, at, seq, listed } = symptom
    const isAdvertised = reachesDialer(facts, listed.url)
    if (
      !isAdvertised &&
      !start.config.peerListen.every((address) => isLoopbackListener(facts, address))
    )
      return []
    const causeText = isAdvertised
      ? `${machine} advertised ${listed.url} as its peer address, so each member that dials it reaches itself instead of ${machine}.`
      : `${machine} listens for peers on ${start.config.peerListen.join(', ')}, which is reachable only from ${machine} itself.`
    const common = { name: NAME, machine, at, seq, causeText }
    if (!hasV3Api(facts.etcdVersion)) {
      // An etcd 0.4 member panics if it dials a peer and reaches itself.
      const later = symptoms.filter(
        (other) => other.at >= at && isOneOf(other.kind, 'exited', 'no-quorum'),
      )
      const hasUnit = start.startAction === null
      const fix = advice(
        hasUnit
          ? `${CLOUD_CONFIG_FIX} of ${machine}, and reboot it.`
          : `Start it with ${formatFlags04(facts, machine)}.`,
      )
      return [{ ...common, fix, fixParams: [hasUnit], explains: [symptom, ...later] }]
    }
    const url = toWildcardUrl(listed.url)
    const text = `Start ${machine} with --listen-peer-urls=${url}`
    const peerUrl = url.replace('0.0.0.0', addressOf(facts, machine))
    const fix = isAdvertised
      ? advice(`${text}, and set its peer URL to ${peerUrl} with "member update".`)
      : advice(`${text}.`)
    return [{ ...common, fix, fixParams: [url, isAdvertised], explains: [symptom] }]
  })

/** Members advertise a loopback peer address, or listen for peers only on loopback. */
export const loopbackPeers: DiagnosisRule = {
  names: [NAME],
  detect: (facts, symptoms) =>
    [findJoiners, findLostQuorums, findSingleMembers, findRegistrations].flatMap((find) =>
      find(facts, symptoms),
    ),
}
