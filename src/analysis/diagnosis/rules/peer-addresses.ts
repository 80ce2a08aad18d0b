// Rules for members that cannot be reached at the peer URL that they advertise.

import { hostOf, isLocalAddress, portOf, schemeOf } from '../../../base/address.ts'
import { formatNameList } from '../../../base/text/name-list.ts'
import { hasV3Api } from '../../../base/version.ts'
import type { EtcdStart, RunFacts } from '../facts/facts.ts'
import {
  addressOf,
  etcdMachines,
  findMachineByUrl,
  isLoopbackListener,
  lastEtcdOn,
  machinesOf,
  mainClusterId,
  membersOf,
  parseInitialClusterUrls,
  reachesDialer,
  runningEtcdOn,
  runningEtcdsIn,
} from '../facts/members.ts'
import { hasPort } from '../facts/reachability.ts'
import { eventsOf, oncePerMachine } from '../facts/records.ts'
import { advice, bootstrapAdvice, type Fix } from '../fixes/fix.ts'
import { type DiagnosisRule, detectAll, perSymptom } from '../rule.ts'
import { cite, type Statement, withVerb } from '../statement.ts'
import { isConnectivitySymptom, symptomsOfKind, symptomsOn } from '../symptom.ts'
import { bootstrapAgain } from './network.ts'

const CLOUD_CONFIG_FIX =
  'Set "addr: $private_ipv4:4001" and "peer-addr: $private_ipv4:7001" in the cloud-config'

const formatFlags04 = (facts: RunFacts, machine: string): string =>
  `-addr=${addressOf(facts, machine)}:4001 and -peer-addr=${addressOf(facts, machine)}:7001`

/** Returns the URL with which a member listens on all interfaces, given its peer URL. */
const toWildcardUrl = (url: string): string => `${schemeOf(url)}://0.0.0.0:${portOf(url)}`

const listensOnLoopbackOnly = (facts: RunFacts, { config }: EtcdStart): boolean =>
  config.peerListen.every((address) => isLoopbackListener(facts, address))

const LOOPBACK = { name: 'unreachable-peer-address', isProven: true } as const

/** etcd 0.4: a member joined with a loopback peer address, so the leader dials itself and exits. */
const findLoopbackJoiners: DiagnosisRule = (facts, symptoms) =>
  facts.starts.flatMap((start) => {
    const { machine, config, at } = start
    const [url = ''] = config.peerUrls
    if (hasV3Api(facts.etcdVersion) || !reachesDialer(facts, url)) return []
    const isAddedByPeer = eventsOf(facts, 'member.added').some(
      ({ event, machine: by, seq }) =>
        by !== machine && seq > start.seq && event.peerId === config.name && event.peerUrl === url,
    )
    if (!isAddedByPeer) return []
    return {
      ...LOOPBACK,
      machine,
      cause: cite(
        start,
      )`${machine} joined with ${url} as its peer address. A leader that dials that address receives its own messages as if from another leader, and exits.`,
      fix: bootstrapAdvice(
        facts,
        `Bootstrap the cluster again, and start ${machine} with ${formatFlags04(facts, machine)}.`,
      ),
      explains: symptoms.filter((symptom) => symptom.at >= at && isConnectivitySymptom(symptom)),
    }
  })

/** Returns the last etcd process of each machine. Earlier ones may have had other settings. */
const lastStarts = (facts: RunFacts): readonly EtcdStart[] =>
  etcdMachines(facts).flatMap((machine) => lastEtcdOn(facts, machine) ?? [])

/** Several machines registered a loopback peer address with the discovery service. */
const findLoopbackRegistrations: DiagnosisRule = (facts, symptoms) => {
  const all = lastStarts(facts).filter(
    ({ config }) =>
      config.discovery !== '' && config.peerUrls.some((url) => reachesDialer(facts, url)),
  )
  const machines = machinesOf(all)
  // If a line of the user-data overrides a correct address, `userDataError` reports that line.
  const isOverridden = facts.warnings.some(
    ({ issueCode, data }) =>
      issueCode.endsWith('_SET_TWICE') && String(data.variable).includes('PEER'),
  )
  const [first] = all
  if (first === undefined || machines.length < 2 || isOverridden) return []
  const fix = hasV3Api(facts.etcdVersion)
    ? "Advertise each machine's own address (--initial-advertise-peer-urls=http://ADDRESS:2380)"
    : CLOUD_CONFIG_FIX
  return [
    {
      ...LOOPBACK,
      machine: first.machine,
      otherMachines: machines,
      cause: describeLoopbackUrls(first, all),
      fix: bootstrapAdvice(facts, `${fix}, and bootstrap again with a new discovery token.`),
      explains: symptomsOn(symptoms, ...machines),
    },
  ]
}

const describeLoopbackUrls = (first: EtcdStart, all: readonly EtcdStart[]): Statement =>
  cite(
    first,
    ...all,
  )`${formatNameList(machinesOf(all))} advertise loopback peer URLs, such as ${first.config.peerUrls[0] ?? ''}. A machine or container that dials one reaches only itself.`

/** A cluster has no quorum because too many members advertise or listen only on loopback. */
const findLoopbackQuorums = perSymptom(['no-quorum'], (symptom, facts, symptoms) => {
  const running = runningEtcdsIn(facts, symptom.clusterId)
  const advertisers = running.filter(({ config }) =>
    config.peerUrls.every((url) => reachesDialer(facts, url)),
  )
  const areAdvertisers = machinesOf(advertisers).length > 1
  const culprits = areAdvertisers
    ? advertisers
    : running.filter((start) => listensOnLoopbackOnly(facts, start))
  const machines = machinesOf(culprits)
  const [first] = culprits
  if (!hasV3Api(facts.etcdVersion) || first === undefined || machines.length < 2) return undefined
  const explains = [...new Set([symptom, ...symptomsOn(symptoms, ...machines)])]
  const common = { ...LOOPBACK, machine: first.machine, otherMachines: machines, explains }
  if (areAdvertisers) {
    const fix = advice('Advertise an address at which the other members can reach each one.')
    return { ...common, cause: describeLoopbackUrls(first, culprits), fix }
  }
  if (culprits.length * 2 < membersOf(facts, symptom.clusterId).length) return undefined
  return {
    ...common,
    cause: cite(
      first,
      ...culprits,
    )`${formatNameList(machines)} listen for peers only on loopback (${first.config.peerListen.join(', ')} on ${first.machine}), so no other machine can connect to them.`,
    fix: advice(
      `Start every member with --listen-peer-urls=${toWildcardUrl(first.config.peerUrls[0] ?? '')}.`,
    ),
  }
})

/** One member of a working cluster advertises or listens only on loopback. */
const findLoopbackMembers = perSymptom(['peer-unreachable'], (symptom, facts, symptoms) => {
  const { machine, at, listed } = symptom
  const start = runningEtcdOn(facts, machine)
  const isAdvertised = reachesDialer(facts, listed.url)
  if (start === undefined || (!isAdvertised && !listensOnLoopbackOnly(facts, start)))
    return undefined
  const cause = isAdvertised
    ? cite(
        start,
        listed,
      )`${machine} advertised ${listed.url} as its peer address, so each member that dials it reaches itself instead of ${machine}.`
    : cite(
        start,
      )`${machine} listens for peers on ${start.config.peerListen.join(', ')}, which is reachable only from ${machine} itself.`
  const { name } = LOOPBACK
  if (!hasV3Api(facts.etcdVersion)) {
    // An etcd 0.4 member panics if it dials a peer and reaches itself.
    const later = symptomsOfKind(symptoms, 'exited', 'no-quorum').filter((other) => other.at >= at)
    const fix = advice(
      start.startAction === null
        ? `${CLOUD_CONFIG_FIX} of ${machine}, and reboot it.`
        : `Start it with ${formatFlags04(facts, machine)}.`,
    )
    return { name, cause, fix, explains: [symptom, ...later] }
  }
  const url = toWildcardUrl(listed.url)
  const update = isAdvertised
    ? `, and set its peer URL to ${url.replace('0.0.0.0', addressOf(facts, machine))} with "member update"`
    : ''
  return { name, cause, fix: advice(`Start ${machine} with --listen-peer-urls=${url}${update}.`) }
})

/** Members advertise a loopback peer address, or listen for peers only on loopback. */
export const loopbackPeers = detectAll(
  findLoopbackJoiners,
  findLoopbackQuorums,
  findLoopbackMembers,
  findLoopbackRegistrations,
)

/** A member is not reachable at its peer URL in the member list. */
export const peerAddressChanged = perSymptom(['peer-unreachable'], ({ machine, listed }, facts) => {
  const start = runningEtcdOn(facts, machine)
  // `loopbackPeers` reports loopback addresses.
  if (
    start === undefined ||
    reachesDialer(facts, listed.url) ||
    listensOnLoopbackOnly(facts, start)
  )
    return undefined
  const { peerUrls, peerListen } = start.config
  const own = facts.addresses.get(machine) ?? []
  const isMoved = own[0] !== undefined && !own.includes(hostOf(listed.url))
  // The member list already has the advertised URL, so there is nothing to update.
  if (!isMoved && peerUrls.includes(listed.url)) return undefined
  const urls = isMoved
    ? [`${schemeOf(listed.url)}://${own[0]}:${portOf(peerListen[0] ?? '')}`]
    : peerUrls
  const actual = isMoved ? `had the address ${own[0]}` : `listened on ${peerListen.join(', ')}`
  const mismatch =
    listed.updated !== undefined && listed.updated.seq > start.seq
      ? cite(
          start,
        )`The peer URL of ${machine} was set to ${listed.url} at ${listed.updated}, but ${machine} has ${actual} since it started`
      : cite(
          start,
        )`The member list has ${listed.url} for ${machine}, but it has ${actual} at least since ${start}`
  return {
    name: 'peer-address-changed',
    cause: cite(start)`${mismatch}. The other members cannot connect to it.`,
    fix: advice(
      hasV3Api(facts.etcdVersion)
        ? `Use "member update" to set the peer URL of ${machine} to ${urls.join(', ')}, because --initial-advertise-peer-urls applies only to the first start.`
        : `Give ${machine} its old address back, or restart it with the new one as -peer-addr while the others have a leader.`,
    ),
  }
})

/** A member listens for peers on one port but advertises another. */
export const peerPortMismatch: DiagnosisRule = (facts, symptoms) => {
  const all = facts.starts.flatMap((start) => {
    const { machine, clusterId, id, config, exit } = start
    // After the first start, peers use the member list and not the advertised URL.
    const url =
      membersOf(facts, clusterId).find((member) => member.id === id)?.url ??
      config.peerUrls[0] ??
      ''
    const isOwn = findMachineByUrl(facts, url) === machine && config.peerUrls.includes(url)
    return exit === null && isOwn && !hasPort(config.peerListen, url) ? { start, url } : []
  })
  return all.map(({ start, url }) => {
    const { machine, clusterId, config } = start
    const [address = ''] = config.peerListen
    // One unreachable member can still dial its peers, but two cannot connect to each other.
    const isShared = all.filter((other) => other.start.clusterId === clusterId).length > 1
    return {
      name: 'peer-port-mismatch',
      machine,
      cause: cite(
        start,
      )`etcd on ${machine} listens for peers on port ${portOf(address)} but advertises port ${portOf(url)} (${url}), so other members cannot connect to it.`,
      fix: choosePortFix(facts, start, url, isShared),
      explains: [
        ...symptomsOfKind(symptomsOn(symptoms, machine), 'peer-unreachable', 'waiting'),
        ...symptomsOfKind(symptoms, 'no-quorum').filter(
          (symptom) => isShared && symptom.clusterId === clusterId,
        ),
      ],
      isProven: true,
    }
  })
}

function choosePortFix(
  facts: RunFacts,
  { machine, config }: EtcdStart,
  url: string,
  isShared: boolean,
): Fix {
  const [address = ''] = config.peerListen
  if (!hasV3Api(facts.etcdVersion))
    return advice('Use the same port in -peer-addr and -peer-bind-addr.')
  if (!hasPort(config.clientListen, url))
    return advice(
      `Listen on the port in --initial-advertise-peer-urls: --listen-peer-urls=${schemeOf(url)}://${hostOf(address)}:${portOf(url)}${isShared ? ` on ${machine}` : ''}.`,
    )
  const text = `Use the peer port instead of the client port in --initial-advertise-peer-urls${config.discovery === '' ? ' and --initial-cluster' : ''}, as in ${schemeOf(url)}://${hostOf(url)}:${portOf(address)}`
  // These flags apply only to the first start.
  return mainClusterId(facts) === ''
    ? bootstrapAdvice(facts, `${text}, and ${bootstrapAgain(facts)}.`)
    : advice(`${text}, and set that URL with "member update".`)
}

/** A member dials a peer with http:// although it listens with TLS, or the other way round. */
export const schemeMismatch: DiagnosisRule = (facts, symptoms) =>
  oncePerMachine(
    eventsOf(facts, 'dial.tls-failed').flatMap((dial) => {
      const { to, address, scheme, failure } = dial.event
      const start = runningEtcdOn(facts, to)
      if (failure !== 'scheme-mismatch' || start === undefined || start.seq > dial.seq) return []
      // "etcdctl member update" may have corrected the URL since.
      const listed = membersOf(facts, start.clusterId).find(({ id }) => id === start.id)
      if (!hasPort(start.config.peerListen, address) || (listed && schemeOf(listed.url) !== scheme))
        return []
      return {
        name: 'peer-scheme-mismatch',
        machine: to,
        cause: cite(
          dial,
        )`${dial.machine} dials ${scheme}://${address}, but etcd on ${to} listens there ${scheme === 'http' ? 'with' : 'without'} TLS.`,
        fix: advice(
          'Use https:// in --listen-peer-urls and in every peer URL, with --peer-cert-file and --peer-key-file, and change the URL of an existing member with "etcdctl member update".',
        ),
        explains: symptomsOn(symptoms, dial.machine, to).filter(
          (symptom) =>
            isConnectivitySymptom(symptom) ||
            (symptom.kind === 'unhealthy' && symptom.problem.kind === 'peer-unreachable'),
        ),
        isProven: true,
        isNote: listed !== undefined,
      }
    }),
  )

/** Several machines have the same IP address, or a machine advertises another machine's address. */
export const sharedAddress: DiagnosisRule = (facts, symptoms) => {
  // A replacement may have taken over the address of a machine that is down.
  const starts = lastStarts(facts).filter(({ machine }) => !facts.down.has(machine))
  const hosts = new Set(starts.flatMap(({ config }) => config.peerUrls.map(hostOf)))
  return [...hosts].flatMap((host) => {
    const users = starts.filter(({ config }) => config.peerUrls.some((url) => hostOf(url) === host))
    const [owner, coOwner] = [...facts.addresses].flatMap(([machine, own]) =>
      own.includes(host) ? machine : [],
    )
    const culprits =
      coOwner === undefined ? users.filter(({ machine }) => machine !== owner) : users
    const machines = machinesOf(culprits)
    const [first] = culprits
    if (first === undefined || owner === undefined || isLocalAddress(host)) return []
    const explains = symptomsOn(symptoms, ...machinesOf(users)).filter(isConnectivitySymptom)
    const common = { machine: first.machine, otherMachines: machines, explains, isProven: true }
    if (coOwner === undefined) {
      const cause = cite(
        first,
        ...culprits,
      )`${withVerb(machines, 'advertises', 'advertise')} ${host} as ${machines.length === 1 ? 'its' : 'their'} peer address, but that address belongs to ${owner}.`
      return {
        ...common,
        name: 'address-not-local',
        cause,
        fix: chooseAddressFix(facts, culprits, host),
      }
    }
    if (machines.length < 2) return []
    return {
      ...common,
      name: 'shared-address',
      cause: cite(
        first,
        ...culprits,
      )`${formatNameList(machines)} ${machines.length === 2 ? 'both' : 'all'} have the address ${host} and advertise it as their peer address, so each machine that dials it reaches itself. This is typical of a virtual machine's NAT interface.`,
      fix: bootstrapAdvice(
        facts,
        `Use $public_ipv4 instead of $private_ipv4, or another address that all peers can reach, and ${bootstrapAgain(facts)}.`,
      ),
    }
  })
}

function chooseAddressFix(facts: RunFacts, starts: readonly EtcdStart[], host: string): Fix {
  // If --initial-cluster has the right URL for a machine, only the advertised one is wrong.
  const isInList = ({ machine, config }: EtcdStart) =>
    parseInitialClusterUrls(config.cluster).some((url) => findMachineByUrl(facts, url) === machine)
  if (starts.every(isInList))
    return advice("Set --initial-advertise-peer-urls to the member's own URL in --initial-cluster.")
  const replacement = starts.some(({ machine }) => facts.userData.has(machine))
    ? `Replace ${host} with $private_ipv4 in the user-data so that each machine advertises its own address`
    : `Replace ${host} with each machine's own address`
  return starts.some(({ config }) => config.discovery !== '')
    ? bootstrapAdvice(facts, `${replacement}, and bootstrap again with a new discovery token.`)
    : advice(`${replacement}.`)
}
