// Rules for partitions, firewalls, missing routes, DNS and proxies.

import { hostOf, hostPortOf, isIpAddress, isLocalAddress, portOf } from '../../../base/address.ts'
import { DNS_ERROR } from '../../../base/text/dns-error.ts'
import { formatNameList } from '../../../base/text/name-list.ts'
import { hasV3Api } from '../../../base/version.ts'
import type { BlockReason } from '../../../sim/network/event.ts'
import type { EtcdStart, Fact, RunFacts } from '../facts/facts.ts'
import {
  addressOf,
  etcdMachines,
  findMachineByUrl,
  lastEtcdOn,
  machinesOf,
  mainClusterId,
  membersOf,
  parseInitialClusterUrls,
} from '../facts/members.ts'
import { computeQuorum } from '../facts/quorum.ts'
import { type EventFact, eventsOf, oncePerMachine } from '../facts/records.ts'
import { advice, bootstrapAdvice } from '../fixes/fix.ts'
import { isOneOf } from '../one-of.ts'
import { type DiagnosisRule, perSymptom } from '../rule.ts'
import { cite } from '../statement.ts'
import { bootSymptoms, type Symptom, symptomsOfKind, symptomsOn } from '../symptom.ts'

/** The clause of advice that calls for a new cluster. */
export const bootstrapAgain = ({ starts }: RunFacts): string =>
  `bootstrap again${starts.some(({ config }) => config.discovery !== '') ? ' with a new discovery token' : ''}`

/** etcd exited on a machine that a network partition cuts off from another member. */
export const partitioned = perSymptom(['exited'], ({ machine, exited }, facts) => {
  // `serviceUnreachable` handles a partition from the discovery service.
  const links = [...facts.partitionedLinks]
    .map(([pair, fact]) => ({ ...fact, ends: pair.split('>') }))
    .filter(
      ({ ends }) =>
        ends.includes(machine) && ends.every((end) => etcdMachines(facts).includes(end)),
    )
    .sort((a, b) => a.at - b.at)
  const [first] = links
  // A partition makes etcd 3 exit only while it is joining.
  const failed = exited.filter((one) => one.servingSince === null || !hasV3Api(facts.etcdVersion))
  if (first === undefined || !failed.some(({ exit }) => (exit?.seq ?? 0) > first.seq))
    return undefined
  const others = new Set(links.filter(({ seq }) => seq === first.seq).flatMap(({ ends }) => ends))
  others.delete(machine)
  return {
    name: 'partitioned',
    isInjectedFault: true,
    cause: cite(
      first,
    )`${machine} has been partitioned from ${formatNameList([...others])} since ${first}.`,
    fix: advice(
      `Repair the network between them, then restart etcd on ${machine} unless systemd does.`,
    ),
  }
})

/** Returns the dials to an advertised peer address that were blocked for one reason, in trace order. */
function findBlockedDials(
  facts: RunFacts,
  reason: BlockReason,
): readonly EventFact<'dial.blocked'>[] {
  const kinds = [
    'etcd.configured',
    'discovery.registered',
    'server.listening',
    'member.added',
  ] as const
  const urls = eventsOf(facts, ...kinds).flatMap(({ event }) =>
    event.kind === 'etcd.configured' ? parseInitialClusterUrls(event.cluster) : event.peerUrl,
  )
  const addresses = new Set(urls.map(hostPortOf))
  return eventsOf(facts, 'dial.blocked').filter(
    ({ event }) => event.reason === reason && addresses.has(event.address),
  )
}

/** Returns a machine, the other end of a blocked dial, and all whose dials to that machine were blocked. */
const involvedMachines = (facts: RunFacts, machine: string, other: string): readonly string[] => [
  machine,
  other,
  ...machinesOf(eventsOf(facts, 'dial.blocked').filter(({ event }) => event.to === machine)),
]

/**
 * Whether blocked dials can explain a symptom. They keep a member from joining, but leave open
 * connections alone, and do not account for a member that a fault or a step has taken away.
 */
function canFollowBlockedDial(facts: RunFacts, symptom: Symptom): boolean {
  if (symptom.kind !== 'no-quorum') return symptom.kind !== 'member-unavailable'
  const { present, missing, needed } = computeQuorum(facts, symptom.clusterId)
  const keptOut = missing.filter(({ machine = '', reason }) => {
    const start = lastEtcdOn(facts, machine)
    const isTrying = start !== undefined && start.exit?.isExpected !== true
    return isTrying && isOneOf(reason, 'never-started', 'never-bootstrapped', 'stopped')
  })
  return present.length + keptOut.length >= needed
}

/**
 * A firewall blocks a machine from another machine's peer port. To etcd, a dropped packet looks
 * like a dead machine and a rejected one like a closed port.
 */
export const firewall: DiagnosisRule = (facts, symptoms) => {
  const active = findBlockedDials(facts, 'firewall').filter(
    ({ machine, event, seq }) => facts.blocked.get(machine)?.get(event.address)?.seq === seq,
  )
  return oncePerMachine(active).map((dial) => {
    const {
      machine,
      event: { to: owner, address },
    } = dial
    const involved = involvedMachines(facts, machine, owner)
    const blocked = symptomsOn(symptoms, ...involved).filter(
      (symptom) =>
        symptom.kind === 'peer-blocked' ||
        (symptom.kind === 'unhealthy' && isOneOf(symptom.problem.kind, 'no-leader', 'lagging')),
    )
    const isJoining = [machine, owner].some(
      (own) => lastEtcdOn(facts, own)?.config.bootstrapMode === 'existing',
    )
    return {
      name: 'firewall',
      isInjectedFault: true,
      machine,
      cause: cite(
        dial,
      )`A firewall blocks ${machine} from reaching ${address}, the peer address of ${owner}.`,
      fix: advice(
        `Open port ${portOf(address)} in both directions between all machines in the cluster${isJoining && hasV3Api(facts.etcdVersion) ? ', and add members with --learner, so that one that cannot join does not cost the quorum' : ''}.`,
      ),
      problemKey: portOf(address),
      explains: [...blocked, ...bootSymptoms(symptoms, ...involved)].filter((symptom) =>
        canFollowBlockedDial(facts, symptom),
      ),
      isProven: true,
      isGeneral: true,
    }
  })
}

/** A machine advertised a peer address that is private to its region, and so looks dead to others. */
export const unreachablePeerAddress: DiagnosisRule = (facts, symptoms) =>
  oncePerMachine(
    findBlockedDials(facts, 'no-route').flatMap((dial) => {
      const { to: owner, address } = dial.event
      if (lastEtcdOn(facts, owner)?.config.peerUrls.map(hostPortOf).includes(address) === false)
        return []
      const setting = hasV3Api(facts.etcdVersion)
        ? 'Advertise the public address of every machine (--initial-advertise-peer-urls)'
        : 'Use $public_ipv4 for addr and peer-addr in the cloud-config of every machine'
      return {
        name: 'unreachable-peer-address',
        machine: owner,
        cause: cite(
          lastEtcdOn(facts, owner) ?? dial,
          dial,
        )`${owner} advertised the peer address ${address}, which is private to its region. ${dial.machine} is in another region and has no route to it.`,
        fix: bootstrapAdvice(facts, `${setting}, and ${bootstrapAgain(facts)}.`),
        explains: bootSymptoms(symptoms, ...involvedMachines(facts, owner, dial.machine)).filter(
          (symptom) => canFollowBlockedDial(facts, symptom),
        ),
      }
    }),
  )

/** A member does not come up because it dials its peers through an HTTP proxy. */
export const httpProxy = perSymptom(['waiting', 'exited'], ({ machine, start }) => {
  const isCutOff = start.exit === null || start.errorMessage.includes('cannot fetch cluster info')
  if (!isCutOff || !start.config.traits.includes('http-proxy')) return undefined
  return {
    name: 'http-proxy',
    cause: cite(
      start,
    )`etcd on ${machine} has HTTP_PROXY or HTTPS_PROXY in its environment, and dials every peer that is not in NO_PROXY through that proxy.`,
    fix: advice("Add the peers' addresses to NO_PROXY, or remove the variable, and restart etcd."),
    isProven: true,
  }
})

export const findDnsFault = (faults: RunFacts['faults'], machine: string): Fact | undefined =>
  faults.findLast(({ action }) => action.kind === 'dns' && isOneOf(action.from, '*', machine))

/** A `dns` fault has made etcd exit, or is active on a member that has to look up its peers. */
export const dnsFault = perSymptom(
  ['exited', 'no-quorum', 'waiting', 'unhealthy'],
  (symptom, facts, symptoms) => {
    const { machine, kind } = symptom
    const needsDns =
      kind === 'exited'
        ? DNS_ERROR.test(symptom.start.errorMessage)
        : membersOf(facts, mainClusterId(facts)).some(({ url }) => !isIpAddress(hostOf(url)))
    const fault = findDnsFault(kind === 'exited' ? symptom.start.faults : facts.faults, machine)
    if (!needsDns || fault === undefined) return undefined
    return {
      name: 'dns-failure',
      cause: cite(
        fault,
      )`${machine} needs DNS to find its peers, but a fault broke its lookups at ${fault}.`,
      fix: advice('Repair DNS. If etcd has exited, restart it unless systemd does.'),
      explains: symptomsOn(symptoms, machine),
      isProven: kind === 'exited',
    }
  },
)

const isUnresolvedUrl = (facts: RunFacts, url: string): boolean =>
  !isIpAddress(hostOf(url)) && !isLocalAddress(url) && findMachineByUrl(facts, url) === undefined

/** Finds peer URLs in a member list that do not resolve, and that no running member advertises. */
const findUnresolvedMembers = perSymptom(['no-quorum', 'unhealthy'], (symptom, facts, symptoms) => {
  const clusterId = symptom.kind === 'no-quorum' ? symptom.clusterId : mainClusterId(facts)
  const { missing, present, needed } = computeQuorum(facts, clusterId)
  const unresolved = missing
    .map(({ listed }) => listed)
    .filter(({ url }) => isUnresolvedUrl(facts, url))
  const [listed] = unresolved
  const host = hostOf(listed?.url ?? '')
  const isEffect =
    symptom.kind === 'no-quorum'
      ? present.length + unresolved.length >= needed
      : symptom.machine === host
  if (listed === undefined || !isEffect) return undefined
  const problem = /^[\d.]+$/.test(host)
    ? 'is not a valid IP address, so etcd looks it up as a host name'
    : 'does not resolve'
  return {
    name: 'dns-failure',
    machine: present[0]?.machine ?? symptom.machine,
    cause: cite(
      listed,
    )`The member list has the peer URL ${listed.url}, but ${host} ${problem} ("no such host").`,
    fix: advice(
      `Make ${host} resolve, or correct it: with "member update" if the cluster has a quorum, and otherwise in the flags of every member, before a new bootstrap.`,
    ),
    explains: [
      symptom,
      ...symptomsOfKind(symptoms, 'waiting').filter(({ start }) => start.clusterId === clusterId),
    ],
    isProven: true,
  }
})

/** A peer URL has a host name that does not resolve. */
export const dnsFailure: DiagnosisRule = (facts, symptoms) => {
  const findUrl = ({ config, clusterId, id }: EtcdStart) =>
    config.peerUrls.find(
      (url) =>
        isUnresolvedUrl(facts, url) &&
        // After the first start, peers use the member list and not the advertised URL.
        membersOf(facts, clusterId).every(
          (listed) => listed.id !== id || isUnresolvedUrl(facts, listed.url),
        ),
    )
  const lost = facts.starts.filter((start) => start.exit === null && findUrl(start) !== undefined)
  const [first] = lost
  if (!hasV3Api(facts.etcdVersion)) return []
  if (first === undefined) return findUnresolvedMembers(facts, symptoms)
  const { machine } = first
  const url = findUrl(first) ?? ''
  const ownHost =
    facts.addresses.get(machine)?.find((host) => !isIpAddress(host)) ?? addressOf(facts, machine)
  return [
    {
      name: 'dns-failure',
      machine,
      otherMachines: machinesOf(lost),
      cause: cite(
        first,
      )`${machine} advertises the peer URL ${url}, but ${hostOf(url)} does not resolve ("no such host").`,
      fix: advice(
        `Make the host names resolvable on every machine (in a scenario, with "names"), or use names or addresses that the machines have, such as ${ownHost}.`,
      ),
      explains: [
        ...new Set([
          ...symptomsOn(symptoms, ...machinesOf(lost)),
          ...symptomsOfKind(symptoms, 'no-quorum'),
        ]),
      ],
      isProven: true,
    },
  ]
}
