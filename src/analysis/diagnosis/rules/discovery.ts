// Rules for stale or mismatched discovery tokens, and for a discovery service that does not answer.

import { hostOf, isLocalAddress } from '../../../base/address.ts'
import { formatNameList } from '../../../base/text/name-list.ts'
import { seconds } from '../../../base/time.ts'
import { capabilitiesOf, hasV3Api } from '../../../base/version.ts'
import type { ConnectionFailure } from '../../../sim/network/http.ts'
import { isDiscoveryHost } from '../../../world/host-roles.ts'
import { isEtcd } from '../../../world/processes/is-etcd.ts'
import {
  type FailedDiscovery,
  findFailedDiscoveries,
  findRejections,
  isStaleV2Token,
} from '../facts/discovery.ts'
import type { RunFacts } from '../facts/facts.ts'
import {
  etcdAt,
  etcdMachines,
  findMachineByUrl,
  hasServed,
  lastEtcdOn,
  machinesOf,
  mainClusterId,
  membersOf,
  runningEtcdsIn,
} from '../facts/members.ts'
import { type EventFact, eventsOf, oncePerMachine, stillFailing } from '../facts/records.ts'
import { isLikelyTypo, tokenOf } from '../facts/separate-cluster.ts'
import {
  advice,
  bootstrapAdvice,
  discardingAdvice,
  newTokenAdvice,
  newTokenCommand,
  usesV3Discovery,
} from '../fixes/fix.ts'
import { chooseRunbook, runbook } from '../fixes/runbooks.ts'
import { isOneOf } from '../one-of.ts'
import { type DiagnosisRule, detectAll, type Finding, perSymptom } from '../rule.ts'
import { cite } from '../statement.ts'
import { bootSymptoms, symptomsOfKind, symptomsOn } from '../symptom.ts'
import { findDnsFault } from './network.ts'
import { toFailedStart } from './startup-error/flag-fixes.ts'

/**
 * A machine uses a discovery token that has been used, but has no running cluster.
 *
 * etcd cannot distinguish this from a network partition, so it aborts discovery rather than risk a
 * split-brain. The trace shows whether the registered members are running.
 */
export const staleToken: DiagnosisRule = (facts, symptoms) => {
  const stale = findFailedDiscoveries(facts).filter(
    (attempt) => isStaleV2Token(attempt) || isStale04Token(attempt),
  )
  return stillFailing(facts, stale).map((attempt) => ({
    ...describeStaleToken(attempt),
    machine: attempt.machine,
    fix: newTokenAdvice(facts),
    problemKey: attempt.token,
    explains: bootSymptoms(symptoms, attempt.machine),
  }))
}

const isStale04Token = ({ reason, listed, isClusterAlive }: FailedDiscovery): boolean =>
  isOneOf(reason, 'no-peer-listed', 'no-peer-answers') &&
  !isClusterAlive &&
  !listed.some(({ isAlive }) => isAlive)

function describeStaleToken(attempt: FailedDiscovery): Pick<Finding, 'name' | 'cause'> {
  const { machine, token, listed, members, lostState, steps } = attempt
  const say = cite(...steps)
  if (isStaleV2Token(attempt)) {
    const cause = say`${machine} uses the stale token ${token}: it had already bootstrapped a cluster, and none of that cluster's initial members was running at ${attempt}.`
    return { name: 'stale-token', cause }
  }
  if (members.length === 0 && lostState !== undefined) {
    const cause = cite(
      ...steps,
      lostState,
    )`${machine} cannot use the discovery token ${token}: the discovery service created the _state key, but its response was lost. The token now appears used, although no cluster was bootstrapped.`
    return { name: 'token-state-without-cluster', cause }
  }
  if (listed.some(({ owner }) => owner === undefined || machinesOf(members).includes(owner))) {
    const cause = say`${machine} uses the stale token ${token}: its cluster was no longer running at ${attempt}, and none of the registered peer addresses (${listed.map(({ address }) => address).join(', ')}) belonged to a running member.`
    return { name: 'stale-token', cause }
  }
  const found =
    listed.length === 0
      ? 'no other peer address was registered'
      : `the only registered peers (${listed.map(({ owner }) => owner).join(', ')}) had not joined either`
  const cause = say`${machine} uses the discovery token of a dead cluster, ${token}: its _state key marks it as used, but at ${attempt} ${found}.`
  return { name: 'dead-cluster', cause }
}

/** Whether the main cluster's member list has a machine. */
const isMember = (facts: RunFacts, machine: string): boolean =>
  membersOf(facts, mainClusterId(facts)).some(({ url }) => findMachineByUrl(facts, url) === machine)

/**
 * A machine is in the discovery registry from an earlier start but has no WAL to restart from: it
 * was killed while waiting for peers, or lost its disk.
 */
export const alreadyRegistered: DiagnosisRule = (facts, symptoms) =>
  findRejections(facts)
    .filter((attempt) => attempt.reason === 'previously-registered' && !isStaleV2Token(attempt))
    .map(({ machine, steps }) => ({
      name: 'already-registered',
      machine,
      cause: cite(
        ...steps,
      )`The member ID of ${machine} is already registered at the discovery URL, and ${machine} has no WAL to restart from. Discovery rejects it as a duplicate on every start.`,
      // The others may have bootstrapped with its registration, although it never started.
      fix: isMember(facts, machine) ? chooseRunbook(facts, machine) : newTokenAdvice(facts),
      explains: bootSymptoms(symptoms, machine),
    }))

/**
 * A machine did not become a member because the cluster is full. This is not a failure, but etcd
 * 0.4 logs it only with `-v`, and 3.4 suggests no fix.
 */
const findSurplusMachines: DiagnosisRule = (facts, symptoms) =>
  findRejections(facts)
    .filter(
      (attempt) =>
        attempt.reason === 'cluster-full' &&
        !isStaleV2Token(attempt) &&
        (attempt.is04 || !isMember(facts, attempt.machine)),
    )
    .map(({ machine, steps, is04 }) => ({
      name: 'full-cluster',
      machine,
      cause: is04
        ? cite(
            ...steps,
          )`The cluster was full when ${machine} tried to join, so it became a standby, which holds no data and redirects clients to the leader.`
        : cite(
            ...steps,
          )`The discovery token had already reached its cluster size when ${machine} registered, so ${machine} is not a member and holds no data. It is never promoted automatically, even if a member fails.`,
      fix: is04
        ? advice(
            'Wait until a member is removed, when a standby joins automatically, or raise "activeSize" with a PUT to /v2/admin/config on a member\'s peer port.',
          )
        : discardingAdvice([machine], SURPLUS_ADVICE),
      isNote: true,
      explains: isMember(facts, machine) ? [] : bootSymptoms(symptoms, machine),
    }))

const SURPLUS_ADVICE =
  'To make it a member, add it through the members API, move its data directory aside, and start it with --initial-cluster-state=existing and without the discovery URL.'

/** A surplus machine that fell back to a proxy cannot start again. */
const findFailedProxies = perSymptom(['not-started', 'exited'], (symptom, facts) => {
  const { machine, errorMessage } = toFailedStart(facts, symptom)
  const full = findFailedDiscoveries(facts).findLast(
    (one) => one.machine === machine && one.reason === 'cluster-full',
  )
  if (full === undefined || !errorMessage.includes('Both member and proxy directories'))
    return undefined
  return {
    name: 'full-cluster',
    cause: cite(
      full,
    )`The discovery token was full, so ${machine} fell back to a proxy at ${full}, which holds no data and is never promoted. Its restart at ${symptom} failed, because its data directory has both a member and a proxy directory. This is the known upstream bug proxy-cannot-restart.`,
    fix: discardingAdvice(
      [machine],
      `Move the member directory aside to keep ${machine} as a proxy. ${SURPLUS_ADVICE}`,
    ),
    isProven: true,
  }
})

export const fullCluster = detectAll(findSurplusMachines, findFailedProxies)

/** The machines of a cluster are assumed to boot within this time of each other. */
const BOOT_SPREAD_US = seconds(30)

/** Fewer machines have registered than the token's size. etcd waits for the rest without a timeout. */
export const incompleteCluster: DiagnosisRule = (facts, symptoms) => {
  const waiting = new Map<string, EventFact<'discovery.waiting'>>()
  const ends = [
    'cluster.bootstrapped',
    'process.exited',
    'machine.crashed',
    'machine.powered-off',
  ] as const
  for (const { event, ...fact } of eventsOf(facts, 'discovery.waiting', ...ends)) {
    if (event.kind === 'discovery.waiting') {
      if (waiting.get(fact.machine)?.event.missing !== event.missing)
        waiting.set(fact.machine, { ...fact, event })
    } else if (event.kind !== 'process.exited' || isEtcd(event.program))
      waiting.delete(fact.machine)
  }
  const absent = machinesOf(symptomsOfKind(symptoms, 'exited', 'not-started', 'waiting')).filter(
    (machine) => !waiting.has(machine),
  )
  const remedy =
    absent.length === 0
      ? "Boot enough machines to reach the token's cluster size"
      : `Solve the problem of ${formatNameList(absent)} first. If too few machines register even then, add more`
  return [...waiting.values()]
    .filter(({ at }) => facts.now - at >= BOOT_SPREAD_US)
    .map(({ event: { missing }, ...wait }) => ({
      name: 'incomplete-cluster',
      machine: wait.machine,
      cause: cite(
        wait,
      )`${wait.machine} is waiting for ${missing === 1 ? 'one more machine' : `${missing} more machines`} to register at the discovery ${usesV3Discovery(facts) ? 'service' : 'URL'}, and never times out. Until then, its ports accept connections but do not respond.`,
      fix: bootstrapAdvice(
        facts,
        `${remedy}, or bootstrap again with a new token of the right size.`,
      ),
      explains: bootSymptoms(symptoms, wait.machine),
    }))
}

/** The discovery URL points at a machine that needs the same URL to bootstrap. */
export const discoveryOnMember = perSymptom(
  ['exited', 'waiting'],
  ({ machine, start }, facts, symptoms) => {
    const { discovery } = start.config
    const owner = discovery === '' ? undefined : findMachineByUrl(facts, discovery)
    const host = facts.starts.find(
      (other) => other.machine === owner && other.config.discovery === discovery,
    )
    if (host === undefined || hasServed(facts, host.machine)) return undefined
    return {
      name: 'discovery-on-member',
      cause: cite(
        start,
        host,
      )`The discovery URL points at ${host.machine}, which needs the same URL to bootstrap. It cannot serve discovery requests until the cluster exists.`,
      problemKey: host.machine,
      fix: advice(
        `Use the public discovery service ("${newTokenCommand(facts)}"), or a separate etcd cluster that is already running.`,
      ),
      explains: symptomsOn(symptoms, machine),
      isProven: true,
    }
  },
)

/** The scenario has no discovery service at the host in the discovery URL. */
export const noDiscoveryService = perSymptom(
  ['exited', 'waiting'],
  ({ machine, start }, facts, symptoms) => {
    const { discovery, bootstrapMode } = start.config
    const host = hostOf(discovery)
    const [own] = facts.discoveryHosts
    // Other rules handle malformed URLs and URLs that point at one of the machines.
    const isOnMachine =
      findMachineByUrl(facts, discovery) !== undefined || isLocalAddress(discovery)
    const isMissing = /^https?:\/\/[^/<]/.test(discovery) && !facts.discoveryHosts.includes(host)
    if (!isMissing || isOnMachine || bootstrapMode === 'restart') return undefined
    const size = machinesOf(
      facts.starts.filter(({ config }) => config.discovery === discovery),
    ).length
    // The default cluster size is 3.
    const sized = !hasV3Api(facts.etcdVersion) || size === 3 ? '' : `, size: ${size}`
    return {
      name: 'no-discovery-service',
      cause: cite(
        start,
      )`The discovery URL of ${machine} points at ${host}, but ${own === undefined ? 'this scenario has no discovery service' : `this scenario's discovery service is ${own}`}.`,
      fix: advice(
        own === undefined
          ? `Add \`discovery: { url: ${discovery}${sized} }\` to the scenario.`
          : `Replace ${host} with ${own} in the discovery URL.`,
      ),
      explains: symptomsOn(symptoms, machine),
      isProven: true,
    }
  },
)

/** etcd 3.x keeps retrying, and its last request to the discovery service has failed. */
const findRetries = perSymptom(['waiting'], ({ machine, start }, facts, symptoms) => {
  const host = hostOf(start.config.discovery)
  // If the host name does not resolve, `http.failed` has that name instead of a simulated host's.
  const requests = eventsOf(facts, 'http.failed', 'http.responded').filter(
    ({ machine: own, seq, event }) => {
      const peer = event.kind === 'http.failed' ? event.to : event.from
      return own === machine && seq > start.seq && (isDiscoveryHost(peer) || peer === host)
    },
  )
  const failure =
    requests[requests.findLastIndex(({ event }) => event.kind === 'http.responded') + 1]
  if (failure === undefined || start.clusterId !== '' || !facts.discoveryHosts.includes(host))
    return undefined
  return {
    name: 'service-unreachable',
    cause: cite(
      start,
    )`${machine} has been unable to reach the discovery service since ${failure}, so it cannot bootstrap. It keeps retrying with exponential backoff.`,
    fix: advice(`Make ${host} reachable from the machine, then restart etcd to skip the backoff.`),
    explains: symptomsOn(symptoms, machine),
    isProven: true,
  }
})

const CONNECTION_FAILURES: Readonly<Record<ConnectionFailure, string>> = {
  refused: 'the connection was refused',
  'no-route': 'there is no route to the host',
  'unknown-host': 'its host name does not resolve',
  'lookup-timeout': 'its host name does not resolve',
  'dial-timeout': 'the request timed out',
  'header-timeout': 'the request timed out',
  'total-timeout': 'the request timed out',
  'scheme-mismatch': 'the TLS handshake failed',
  'certificate-required': 'the TLS handshake failed',
  reset: 'the connection was reset, which happens when the etcd behind the service is down',
}

/** etcd gave up on the discovery service. A restarting member does not: it finds its peers in its log. */
const findAbortedDiscoveries: DiagnosisRule = (facts, symptoms) => {
  const aborted = findFailedDiscoveries(facts).filter(
    ({ reason }) => reason === 'service-unreachable',
  )
  return stillFailing(facts, aborted).flatMap((attempt) => {
    const { machine, seq } = attempt
    const last = eventsOf(facts, 'http.failed').findLast(
      (one) => one.machine === machine && one.seq < seq,
    )
    if (last === undefined) return []
    return {
      name: 'service-unreachable',
      machine,
      cause: cite(
        last,
        attempt,
      )`${machine} could not reach the discovery service: ${CONNECTION_FAILURES[last.event.failure]}. It has no existing cluster to rejoin, so etcd exits.`,
      fix: advice(
        'Give the machine network access to the discovery service, or run your own discovery service that it can reach.',
      ),
      explains: bootSymptoms(symptoms, machine),
    }
  })
}

export const serviceUnreachable = detectAll(findRetries, findAbortedDiscoveries)

/** A member that uses SRV discovery finds no records, or none for its own peer URL. */
export const notInSrv = perSymptom(['exited'], ({ machine, start }, facts) => {
  const [, service] = /error querying DNS SRV records for (\S+)/.exec(start.errorMessage) ?? []
  // `dnsFault` reports a lookup that a fault has broken.
  if (service !== undefined && findDnsFault(start.faults, machine) === undefined) {
    return {
      name: 'no-srv-record',
      cause: cite(
        start,
      )`${machine} uses DNS discovery (--discovery-srv), but there is no SRV record for ${service}.`,
      fix: advice(
        'Create SRV records for all members, or list the members in --initial-cluster instead.',
      ),
      isProven: true,
    }
  }
  const lookup = eventsOf(facts, 'discovery.srv-resolved').findLast(
    (one) => one.machine === machine && one.seq > start.seq,
  )
  if (lookup === undefined || lookup.event.own !== null) return undefined
  const { release, usesPlainSrvRecords } = capabilitiesOf(facts.etcdVersion)
  const plain = usesPlainSrvRecords
    ? ', _etcd-server._tcp for http'
    : `. etcd ${release} ignores the _etcd-server._tcp records of http peers`
  return {
    name: 'not-in-srv-records',
    cause: cite(
      start,
      lookup,
    )`No SRV record of ${lookup.event.domain} matches ${start.config.peerUrls.join(', ')}, which ${machine} advertises. Usable records: ${lookup.event.peers.join(', ') || 'none'}.`,
    fix: advice(
      `Give every member a record with the address and port of its --initial-advertise-peer-urls: _etcd-server-ssl._tcp for https${plain}.`,
    ),
    isProven: true,
  }
})

/** etcd 0.4 split-brain: a machine bootstrapped a second cluster with a token whose first one was running. */
export const secondCluster = perSymptom(
  ['separate-cluster'],
  ({ machine, start }, facts, symptoms) => {
    const first = facts.starts.find(
      ({ bootstrapped, exit, clusterId, config, seq }) =>
        bootstrapped &&
        exit === null &&
        seq < start.seq &&
        clusterId !== start.clusterId &&
        config.discovery !== '' &&
        tokenOf(config.discovery) === tokenOf(start.config.discovery),
    )
    if (hasV3Api(facts.etcdVersion) || !start.bootstrapped || first === undefined) return undefined
    const [older, newer] = [
      runningEtcdsIn(facts, first.clusterId),
      runningEtcdsIn(facts, start.clusterId),
    ]
    const [olderNames, newerNames] = [
      formatNameList(machinesOf(older)),
      formatNameList(machinesOf(newer)),
    ]
    const joinFailure = eventsOf(facts, 'cluster.join-failed').find(
      (one) => one.machine === machine && one.seq > start.seq,
    )
    const reason =
      joinFailure === undefined
        ? ''
        : cite(joinFailure)`could not reach any peer registered at the discovery URL and `
    const bugs = [...new Set([...facts.bugs, ...facts.injectedBugs])]
    const bugNote = bugs.length === 0 ? '' : ` The run has an injected bug: ${bugs.join(', ')}.`
    return {
      name: 'second-cluster',
      otherMachines: machinesOf(newer),
      cause: cite(
        start,
        ...older,
        ...newer,
      )`${machine} ${reason}bootstrapped a second cluster while the first was still running. This is a split-brain: one cluster runs on ${olderNames} and another on ${newerNames}.${bugNote}`,
      fix: discardingAdvice(
        machinesOf(newer),
        `Repairing the network does not merge the clusters, so restart ${newerNames} with the data directory moved aside.`,
      ),
      explains: symptomsOn(symptoms, ...machinesOf(newer)),
      isProven: true,
    }
  },
)

/**
 * Machines bootstrapped different clusters with one token of v2 or v3 discovery, and drop each
 * other's messages ("cluster ID mismatch"). Member IDs are derived from the discovery URL and the
 * peer URLs, so either the URL was spelled in two ways, or the registry changed in between.
 */
export const splitBrain: DiagnosisRule = (facts, symptoms) => {
  const all = oncePerMachine(eventsOf(facts, 'cluster.bootstrapped').toReversed()).toReversed()
  const sizeOf = ({ event }: (typeof all)[number]) =>
    all.filter((one) => one.event.clusterId === event.clusterId).length
  return all.flatMap((own) => {
    const { machine, event } = own
    const [main] = all
      .filter((one) => one.event.token === event.token)
      .sort((a, b) => sizeOf(b) - sizeOf(a))
    if (event.token === null || main === undefined || main.event.clusterId === event.clusterId)
      return []
    const [url, mainUrl] = [own, main].map(
      (one) => etcdAt(facts, one.machine, one)?.config.discovery,
    )
    const isShared = event.memberIds.some((id) => main.event.memberIds.includes(id))
    const reason =
      isShared || (url !== undefined && url === mainUrl)
        ? 'The discovery registry changed between the two bootstraps'
        : 'Their discovery URLs are spelled differently, and member IDs are derived from the exact URL'
    return {
      name: 'split-brain',
      machine,
      cause: cite(
        own,
        main,
      )`${machine} and ${main.machine} bootstrapped different clusters with the same discovery token (a split-brain). ${reason}.`,
      fix: runbook('rejoin-after-split-brain', machine),
      explains: bootSymptoms(symptoms, machine, main.machine),
    }
  })
}

/** Machines meant to form one cluster use different discovery tokens. */
export const tokenMismatch: DiagnosisRule = (facts, symptoms) => {
  const isolated = symptomsOfKind(symptoms, 'separate-cluster', 'waiting').filter(
    ({ start }) => start.config.discovery !== '',
  )
  const starts = etcdMachines(facts)
    .flatMap((machine) => lastEtcdOn(facts, machine) ?? [])
    .filter(({ config }) => config.discovery !== '')
  const tokens = [...new Set(starts.map(({ config }) => tokenOf(config.discovery)))]
  const machines = machinesOf(starts)
  const [first] = isolated
  const isEach = tokens.length === machines.length
  // If one cluster formed, the waiting machines may be meant to form a second one.
  const areAllIsolated = machinesOf(isolated).length === machines.length
  const isMisspelt = tokens.some((token) => tokens.some((other) => isLikelyTypo(token, other)))
  if (first === undefined || tokens.length < 2 || isMisspelt || !(isEach || areAllIsolated))
    return []
  const [side, ...sides] = tokens.map((token) =>
    formatNameList(machinesOf(starts.filter(({ config }) => tokenOf(config.discovery) === token))),
  )
  const subject = isEach
    ? `${formatNameList(machines)} each use a different discovery token`
    : `One discovery token is used by ${side}, and another by ${sides.join(', and another by ')}`
  return [
    {
      name: 'token-mismatch',
      machine: first.machine,
      otherMachines: machines,
      cause: cite(
        first.start,
        ...starts,
      )`${subject}. Each token identifies a separate cluster, so the machines do not find each other.`,
      problemKey: tokens.join(' '),
      fix: newTokenAdvice(facts),
      explains: isolated,
      isProven: true,
    },
  ]
}

/** The errors that etcd logs for a token that does not exist. */
const UNKNOWN_TOKEN =
  /Key not found \(|unable to GET cluster size|size key not found|token not found/i

/** A machine's discovery token does not exist, or is a typo of another one. */
export const unknownToken = perSymptom(
  ['exited', 'separate-cluster', 'waiting'],
  ({ kind, machine, start }, facts, symptoms) => {
    const { discovery } = start.config
    const token = tokenOf(discovery)
    const isUnknown = !facts.tokens.includes(token) && UNKNOWN_TOKEN.test(start.errorMessage)
    if (token === '' || /[<>]/.test(token) || (kind !== 'separate-cluster' && !isUnknown))
      return undefined
    const earlier = facts.starts
      .filter(({ at }) => at < start.at)
      .map(({ config }) => tokenOf(config.discovery))
    const right = [...facts.tokens, ...earlier].find((other) => isLikelyTypo(other, token))
    // Machines with the correct token may be waiting for this one.
    const waiting = symptomsOfKind(symptoms, 'waiting').filter(
      (other) => tokenOf(other.start.config.discovery) === right,
    )
    const common = { explains: [...symptomsOn(symptoms, machine), ...waiting], isProven: true }
    if (right !== undefined) {
      return {
        ...common,
        name: 'misspelt-token',
        cause: cite(
          start,
        )`The discovery token of ${machine} appears to be mistyped: it is ${token}, which is almost the token ${right}.`,
        fix: discardingAdvice(
          [machine],
          `Copy the complete discovery URL to ${machine}, and restart it with its data directory moved aside.`,
        ),
      }
    }
    // On a self-hosted discovery service, the operator must write the token's `_config/size` key.
    const sizeUrl = `${discovery.replace(/\/+$/, '')}/_config/size`
    const described = discovery.includes('/v2/keys/')
      ? {
          cause: cite(
            start,
          )`Your discovery service had no _config/size key for the token ${token}, so etcd could not determine the cluster size.`,
          fix: advice(
            `Set the size first: "curl -X PUT ${sizeUrl} -d value=${facts.addresses.size}".`,
          ),
        }
      : {
          cause: cite(
            start,
          )`The token ${token} does not exist on this scenario's discovery service.`,
          fix: newTokenAdvice(facts),
        }
    return isUnknown
      ? { ...common, ...described, name: 'unknown-token', problemKey: token }
      : undefined
  },
)
