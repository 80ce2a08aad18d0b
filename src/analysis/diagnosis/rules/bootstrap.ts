// Rules for initial members that form no cluster, or more than one.

import { formatNameList } from '../../../base/text/name-list.ts'
import { seconds } from '../../../base/time.ts'
import { hasV3Api } from '../../../base/version.ts'
import { findRejections } from '../facts/discovery.ts'
import type { EtcdStart, MemberEntry, RunFacts } from '../facts/facts.ts'
import { flagValue, formatInitialCluster, parseInitialCluster } from '../facts/flags.ts'
import { findIntendedClusters, intendedWith, launchOf } from '../facts/intended.ts'
import {
  etcdMachines,
  findLostDisk,
  findMachineByUrl,
  hasServed,
  isListed,
  lastEtcdOn,
  machinesOf,
  mainClusterId,
  membersOf,
  parseInitialClusterUrls,
  reachesDialer,
  runningEtcdOn,
} from '../facts/members.ts'
import { computeQuorum } from '../facts/quorum.ts'
import { eventsOf } from '../facts/records.ts'
import { advice, bootstrapAdvice, type Fix } from '../fixes/fix.ts'
import { chooseClusterAdvice, chooseRunbook, runbook } from '../fixes/runbooks.ts'
import { isOneOf } from '../one-of.ts'
import { type DiagnosisRule, detectAll, type Finding, perSymptom } from '../rule.ts'
import { cite, joinStatements, type Statement, withVerb } from '../statement.ts'
import { bootSymptoms, isMemberSymptom, symptomsOfKind, symptomsOn } from '../symptom.ts'
import { configuredValue, toFailedStart } from './startup-error/flag-fixes.ts'
import { findNameClash, LISTED_URL_NOT_ADVERTISED } from './startup-error/initial-cluster-errors.ts'

/** Members that belong together disagree on `--initial-cluster` or `--initial-cluster-token`. */
export const bootstrapMismatch: DiagnosisRule = (facts, symptoms) => {
  const initialMembers = facts.starts.filter(
    ({ bootstrapped, exit, config, clusterId }) =>
      bootstrapped &&
      !isRestored(facts, clusterId) &&
      exit === null &&
      config.discovery === '' &&
      !config.peerUrls.every((address) => reachesDialer(facts, address)),
  )
  // A member that was added with `member add` should have joined, which is a different problem.
  const isJoiner = ({ config }: EtcdStart) =>
    [...facts.memberLists.values()].some((list) =>
      [...list.values()].some(
        (listed) => config.peerUrls.includes(listed.url) && wasAdded(list, listed),
      ),
    )
  // If every member lists only itself, the members may be meant as separate clusters.
  const isAlone = ({ clusterId }: EtcdStart) => listInitialUrls(facts, clusterId).length < 2
  return findIntendedClusters(facts).flatMap((group) => {
    const all = initialMembers.filter(({ machine }) => group.includes(machine))
    const sides = groupByCluster(all).sort((a, b) => b.length - a.length)
    const [majority, minority] = [sides[0]?.[0], sides.slice(1).at(-1)?.[0]]
    if (!majority || !minority || all.some(isJoiner) || all.every(isAlone)) return []
    const members = { all, majority, minority }
    const difference = describeMismatch(facts, members)
    return {
      name: 'bootstrap-mismatch',
      machine: minority.machine,
      otherMachines: machinesOf([majority, ...all]),
      ...(describeDeparture(facts, sides, difference) ?? {
        cause: difference,
        fix: chooseMismatchFix(facts, members),
      }),
      explains: symptoms.filter(
        (symptom) =>
          (isMemberSymptom(symptom) && machinesOf(all).includes(symptom.machine)) ||
          all.some(({ clusterId }) => 'clusterId' in symptom && symptom.clusterId === clusterId),
      ),
      isProven: true,
    }
  })
}

/** Every machine runs a cluster of its own. This is only a note, because it may be intended. */
export const singleMemberLists: DiagnosisRule = (facts) => {
  const origins = etcdMachines(facts).map((machine) =>
    facts.starts.findLast((start) => start.machine === machine && start.bootstrapped),
  )
  const isAlone = (start?: EtcdStart): start is EtcdStart =>
    start?.config.discovery === '' &&
    parseInitialClusterUrls(start.config.cluster).length === 1 &&
    facts.memberLists.get(start.clusterId)?.size === 1 &&
    !isRestored(facts, start.clusterId)
  if (!hasV3Api(facts.etcdVersion) || !origins.every(isAlone)) return []
  const [first, ...others] = origins.sort((a, b) => (a.machine < b.machine ? -1 : 1))
  if (first === undefined || others.length === 0) return []
  const machines = machinesOf(origins)
  return [
    {
      name: 'bootstrap-mismatch',
      machine: first.machine,
      otherMachines: machines,
      cause: cite(
        first,
        ...others,
      )`${formatNameList(machines)} each bootstrapped a cluster of one member, because their --initial-cluster named no other member.`,
      fix: bootstrapAdvice(
        facts,
        'If they are meant to be one cluster, start them on empty data directories, with the same --initial-cluster that lists them all.',
      ),
      explains: [],
      isNote: true,
      isGeneral: true,
    },
  ]
}

const groupByCluster = (starts: readonly EtcdStart[]): (readonly EtcdStart[])[] =>
  [...new Set(starts.map(({ clusterId }) => clusterId))].map((id) =>
    starts.filter(({ clusterId }) => clusterId === id),
  )

/** Whether an entry of a member list came from `member add` instead of the bootstrap. */
const wasAdded = (list: ReadonlyMap<string, MemberEntry>, { at }: MemberEntry): boolean =>
  [...list.values()].some((other) => at - other.at >= seconds(1))

/** Returns the peer URLs with which a cluster was bootstrapped, wherever they came from. */
function listInitialUrls({ memberLists }: RunFacts, clusterId: string): readonly string[] {
  const list = memberLists.get(clusterId) ?? new Map<string, MemberEntry>()
  return [...list.values()].flatMap((entry) => (wasAdded(list, entry) ? [] : entry.url)).sort()
}

const usesSrv = (facts: RunFacts, starts: readonly EtcdStart[]): boolean =>
  eventsOf(facts, 'discovery.srv-resolved').some(({ machine }) =>
    machinesOf(starts).includes(machine),
  )

interface InitialMembers {
  readonly all: readonly EtcdStart[]
  /** A member of the largest group that shares a cluster ID. `minority` is one of the smallest. */
  readonly majority: EtcdStart
  readonly minority: EtcdStart
}

/** Describes members that had been in one of the running clusters before they bootstrapped another. */
function describeDeparture(
  facts: RunFacts,
  sides: readonly (readonly EtcdStart[])[],
  difference: Statement,
): Pick<Finding, 'cause' | 'fix'> | undefined {
  for (const side of sides) {
    const former = facts.starts.filter(
      ({ clusterId, exit }) => clusterId === side[0]?.clusterId && exit !== null,
    )
    const left = sides
      .flat()
      .filter((start) => !side.includes(start) && machinesOf(former).includes(start.machine))
      .sort((a, b) => (a.machine < b.machine ? -1 : 1))
    const [first] = left
    if (first === undefined) continue
    const [stayed, machines] = [machinesOf(side), machinesOf(left)]
    const origins = left.map((start) => {
      const disk = findLostDisk(facts, start.machine, undefined, start)
      const loss = disk === undefined ? '' : cite(disk)` lost its disk at ${disk}, and`
      return cite(disk ?? start)`${start.machine}${loss} bootstrapped again at ${start}`
    })
    return {
      cause: cite(
        findLostDisk(facts, first.machine, undefined, first) ?? first,
        ...former,
      )`${withVerb(machines, 'was', 'were')} in one cluster with ${formatNameList(stayed)}, but ${joinStatements(origins, '; ')}. ${difference}`,
      fix: left.some(({ servingSince }) => servingSince !== null)
        ? chooseClusterAdvice(facts, stayed, machines)
        : chooseRunbook(facts, first.machine),
    }
  }
  return undefined
}

/** Names the settings that differed between the bootstraps. The cluster ID is a hash of the peer URLs and the token. */
function describeMismatch(facts: RunFacts, { all, majority, minority }: InitialMembers): Statement {
  const say = cite(minority, ...all)
  const namesOf = (starts: readonly EtcdStart[]) => formatNameList(machinesOf(starts))
  const hasSrv = usesSrv(facts, all)
  const urlsOf = ({ clusterId, config }: EtcdStart) =>
    hasSrv ? listInitialUrls(facts, clusterId) : parseInitialClusterUrls(config.cluster).toSorted()
  const withUrlsOf = (start: EtcdStart) =>
    all.filter((one) => `${urlsOf(one)}` === `${urlsOf(start)}`)
  if (withUrlsOf(majority).includes(minority))
    return say`${namesOf(withUrlsOf(majority))} bootstrapped with the same ${hasSrv ? 'SRV records' : 'peer URLs in --initial-cluster'}, but different values of --initial-cluster-token. Their cluster IDs differ, so they drop each other's messages.`
  const result = `so they bootstrapped ${groupByCluster(all).length} clusters instead of one`
  const [token, otherToken] = [majority, minority].map(({ machine }) => {
    const launch = launchOf(facts, machine)
    return launch && (flagValue(launch, 'initial-cluster-token') ?? 'etcd-cluster')
  })
  const tokens =
    token && otherToken && token !== otherToken
      ? ' Their values of --initial-cluster-token differ too.'
      : ''
  if (hasSrv)
    return say`${namesOf(all)} did not get the same members from SRV records, ${result}. ${majority.machine} has ${urlsOf(majority).join(', ')}, but ${minority.machine} has ${urlsOf(minority).join(', ')}.${tokens}`
  const toSide = (own: EtcdStart, other: EtcdStart) => ({
    owners: namesOf(withUrlsOf(own)),
    entries: formatInitialCluster(
      parseInitialCluster(own.config.cluster).filter(({ url }) => !urlsOf(other).includes(url)),
    ),
  })
  const difference = [toSide(majority, minority), toSide(minority, majority)]
    .sort((a, b) => Number(a.entries === '') - Number(b.entries === ''))
    .map(({ owners, entries }) => `on ${owners} ${entries === '' ? 'does not' : `has ${entries}`}`)
  return say`${namesOf(all)} had different values of --initial-cluster, ${result}. The value ${difference.join(', but the value ')}.${tokens}`
}

/**
 * A member outside the majority that has never served clients holds no data, so it only needs the
 * majority's settings. One that has served needs a runbook.
 */
function chooseMismatchFix(facts: RunFacts, { all, majority }: InitialMembers): Fix {
  const others = all.filter(({ clusterId }) => clusterId !== majority.clusterId)
  const serving = others.find(({ machine }) => hasServed(facts, machine))
  const hasMajorityServed = hasServed(facts, majority.machine)
  const rejoin = ({ machine, clusterId }: EtcdStart) =>
    runbook(
      'rejoin-after-split-brain',
      machine,
      machinesOf(all.filter((one) => one.clusterId === clusterId)),
    )
  if (serving !== undefined) return rejoin(hasMajorityServed ? serving : majority)
  // New settings cannot help a machine that is missing from the member list of a working cluster.
  const stranger = others.find((start) => !isListed(facts, majority.clusterId, start))
  if (stranger !== undefined && hasMajorityServed) return rejoin(stranger)
  return advice(
    `Give all initial members the same ${usesSrv(facts, all) ? 'SRV records' : '--initial-cluster'} and --initial-cluster-token.`,
  )
}

/** A restored cluster has its ID from the restore, not from the settings of etcd. */
const isRestored = (facts: RunFacts, clusterId: string): boolean =>
  eventsOf(facts, 'snapshot.restored').some(({ event }) => event.clusterId === clusterId)

/** A member that should have joined an existing cluster bootstrapped or resumed a different one. */
const findFailedJoins: DiagnosisRule = (facts, symptoms) => {
  const main = mainClusterId(facts)
  const urls = membersOf(facts, main).map(({ url }) => url)
  const { present, missing, needed } = computeQuorum(facts, main)
  return facts.starts.flatMap((start) => {
    const { machine, config, clusterId, exit, bootstrapped } = start
    const absence = missing.find((member) => member.machine === machine)
    if (exit !== null || isOneOf(clusterId, '', main) || config.discovery !== '') return []
    // An initial member of the main cluster was meant to bootstrap, not to join.
    if (absence?.reason === 'never-bootstrapped' || isRestored(facts, clusterId)) return []
    const namesOthers =
      bootstrapped &&
      facts.starts.some((other) => other.clusterId === main && other.seq < start.seq) &&
      parseInitialClusterUrls(config.cluster).some(
        (url) => urls.includes(url) && !config.peerUrls.includes(url),
      )
    if (!namesOthers && !isListed(facts, main, start)) return []
    const completesQuorum = absence !== undefined && present.length + 1 >= needed
    return {
      name: 'bootstrapped-separately',
      machine,
      cause: cite(
        start,
      )`${machine} ${describeFailedJoin(start, namesOthers && hasV3Api(facts.etcdVersion))}.`,
      fix: runbook('rejoin-after-split-brain', machine),
      explains: symptoms.filter(
        (symptom) =>
          symptomsOn([symptom], machine).length > 0 ||
          ('clusterId' in symptom && symptom.clusterId === clusterId) ||
          (symptom.kind === 'no-quorum' && symptom.clusterId === main && completesQuorum),
      ),
    }
  })
}

function describeFailedJoin({ bootstrapped, config }: EtcdStart, namesOthers: boolean): string {
  const intro = `${bootstrapped ? 'bootstrapped a new' : 'joined another'} cluster instead of joining the existing one`
  if (namesOthers && config.storedMemberId === '')
    return `${intro}: it was started with --initial-cluster-state=new, which is the default`
  return config.storedMemberId === ''
    ? `${intro}, after it was started with an empty data directory`
    : 'did not join the existing cluster: its data directory belongs to a different cluster, which it continues to run'
}

/** Some members were restored from a snapshot, which always makes a new cluster, and others were not. */
const findPartialRestores: DiagnosisRule = (facts, symptoms) => {
  const restores = eventsOf(facts, 'snapshot.restored')
  const running = facts.starts.filter(({ exit, clusterId }) => exit === null && clusterId !== '')
  return groupByCluster(running).flatMap((side) => {
    const [first, ...more] = restores.filter(({ event }) => event.clusterId === side[0]?.clusterId)
    if (first === undefined) return []
    const group = intendedWith(facts, first.machine)
    const others = running.filter((start) => group.includes(start.machine) && !side.includes(start))
    const otherIds = [...new Set(others.map(({ clusterId }) => clusterId))]
    // If several clusters were restored, the first restore stands for all of them.
    const isFirst = !restores.some(
      ({ seq, event }) => seq < first.seq && otherIds.includes(event.clusterId),
    )
    if (others.length === 0 || !isFirst) return []
    const [restored, rest] = [machinesOf(side).toSorted(), machinesOf(others).toSorted()]
    const isOriginal = facts.starts.some(
      ({ clusterId, seq }) =>
        clusterId === otherIds[0] && seq < first.seq && !isRestored(facts, clusterId),
    )
    const which =
      otherIds.length > 1
        ? `${otherIds.length} other clusters`
        : `${isOriginal ? 'the original' : 'another'} cluster`
    return {
      name: 'bootstrapped-separately',
      machine: first.machine,
      otherMachines: [...restored, ...rest],
      cause: cite(
        first,
        ...more,
        ...side,
        ...others,
      )`The restore of a snapshot on ${first.machine} at ${first} made a new cluster, which runs on ${formatNameList(restored)}. ${withVerb(rest, 'runs', 'run')} ${which}, and clusters do not merge.`,
      fix: chooseClusterAdvice(facts, rest, restored),
      explains: [
        ...symptomsOn(symptoms, ...restored, ...rest).filter(({ kind }) =>
          isOneOf(kind, 'separate-cluster', 'unhealthy', 'waiting'),
        ),
        ...symptomsOfKind(symptoms, 'no-quorum').filter(({ clusterId }) =>
          computeQuorum(facts, clusterId).missing.every(({ reason }) => reason === 'replaced'),
        ),
      ],
      isProven: true,
    }
  })
}

export const bootstrappedSeparately = detectAll(findPartialRestores, findFailedJoins)

/** `--initial-cluster` was extended on a member that has a data directory, where it has no effect. */
export const initialClusterIgnored: DiagnosisRule = (facts, symptoms) => {
  const main = mainClusterId(facts)
  const mainList = facts.memberLists.get(main) ?? new Map<string, MemberEntry>()
  const added = membersOf(facts, main).filter((listed) => wasAdded(mainList, listed))
  const ignoring = facts.starts.filter(({ machine, exit, config, clusterId }) => {
    // After `member add`, the flag is right and the data directory is wrong: see `findFailedJoins`.
    if (clusterId !== main && added.some(({ url }) => config.peerUrls.includes(url))) return false
    if (exit !== null || config.bootstrapMode !== 'restart' || !hasV3Api(facts.etcdVersion))
      return false
    const original = facts.starts.find(
      (other) => other.machine === machine && other.clusterId === clusterId,
    )
    const known = [
      ...parseInitialClusterUrls(original?.config.cluster ?? ''),
      ...[...(facts.memberLists.get(clusterId)?.values() ?? [])].map(({ url }) => url),
    ]
    return parseInitialClusterUrls(config.cluster).some((url) => {
      const owner = findMachineByUrl(facts, url)
      const isKnown =
        known.some((other) => findMachineByUrl(facts, other) === owner) ||
        facts.starts.some((other) => other.machine === owner && other.clusterId === clusterId)
      return owner !== undefined && lastEtcdOn(facts, owner) !== undefined && !isKnown
    })
  })
  const [first] = ignoring
  if (first === undefined) return []
  const group = intendedWith(facts, first.machine)
  const machines = machinesOf(ignoring).filter((machine) => group.includes(machine))
  const apart = group
    .flatMap((machine) => runningEtcdOn(facts, machine) ?? [])
    .filter(({ clusterId }) => !isOneOf(clusterId, '', first.clusterId))
  // Only a member whose own flag names the old cluster can have been meant to join it.
  const joiners = apart.filter(({ config }) =>
    parseInitialClusterUrls(config.cluster).some((url) =>
      machines.includes(findMachineByUrl(facts, url) ?? ''),
    ),
  )
  const bootstrappers = joiners.filter(({ bootstrapped }) => bootstrapped)
  const rejoining = joiners[0] ?? apart.find(({ clusterId }) => clusterId !== main) ?? first
  const old = groupByCluster(ignoring).length > 1 ? 'clusters' : 'cluster'
  const consequence =
    bootstrappers.length === 0
      ? ''
      : ` ${formatNameList(machinesOf(bootstrappers))} bootstrapped ${groupByCluster(bootstrappers).length > 1 ? 'other clusters' : 'another cluster'} instead of joining.`
  return [
    {
      name: 'initial-cluster-ignored',
      machine: first.machine,
      otherMachines: group,
      cause: cite(
        first,
        ...ignoring,
        ...bootstrappers,
      )`etcd ignores --initial-cluster once it has a data directory, so ${withVerb(machines, 'still runs its', 'still run their')} old ${old}, without the members that were added to the flag.${consequence}`,
      fix:
        apart.length === 0
          ? advice(
              'Add each new member with "member add", which is the only way to grow a cluster.',
            )
          : runbook('rejoin-after-split-brain', rejoining.machine),
      explains: symptomsOn(symptoms, ...group).filter(
        (symptom) => isMemberSymptom(symptom) && !isOneOf(symptom.kind, 'exited', 'not-started'),
      ),
      isProven: true,
    },
  ]
}

/** Every member tries to join an existing cluster, but there is none. */
export const noBootstrapMember: DiagnosisRule = (facts, symptoms) => {
  const joiners = symptomsOfKind(symptoms, 'exited')
    .map(({ start }) => start)
    .filter(({ config }) => config.bootstrapMode === 'existing')
  const [first] = joiners
  const members = facts.starts.filter(
    ({ clusterId, servingSince }) => clusterId !== '' || servingSince !== null,
  )
  const losses = members.flatMap((start) => findLostDisk(facts, start.machine, start) ?? [])
  if (first === undefined || losses.length < members.length) return []
  const machines = machinesOf(joiners)
  const isLost = members.length > 0
  return [
    {
      name: 'no-bootstrap-member',
      machine: first.machine,
      otherMachines: [...machines, ...machinesOf(members)],
      cause: cite(
        first,
        ...joiners,
        ...losses,
      )`${withVerb(machines, 'was', 'were all')} started with --initial-cluster-state=existing, but ${isLost ? 'every member has lost its disk, so there is no cluster left to join' : 'no cluster has been bootstrapped yet'}.`,
      fix: isLost
        ? runbook('restore-snapshot', first.machine)
        : advice(
            'Start the initial members with --initial-cluster-state=new, and use "existing" only for members that join later.',
          ),
      explains: symptomsOn(symptoms, ...machines),
      isProven: true,
    },
  ]
}

/**
 * `--initial-cluster` uses one name for two machines, which etcd reads as one member with two peer
 * URLs.
 */
export const duplicateNameInInitialCluster = perSymptom(['exited'], ({ machine, start }, facts) => {
  const entries = parseInitialCluster(start.config.cluster)
  const name = entries.find(({ url }) => findMachineByUrl(facts, url) === machine)?.name ?? ''
  const sharing = entries.filter((entry) => entry.name === name)
  const owners = new Set(sharing.flatMap(({ url }) => findMachineByUrl(facts, url) ?? []))
  if (!hasV3Api(facts.etcdVersion) || owners.size < 2 || start.config.bootstrapMode === 'restart')
    return undefined
  // Rename each duplicate after its machine, unless that has already served clients.
  const renamed = entries.map((entry) => {
    const owner = findMachineByUrl(facts, entry.url)
    if (entry.name !== name || owner === undefined || hasServed(facts, owner)) return entry
    const isTaken = owner !== name && entries.some((other) => other.name === owner)
    return { ...entry, name: isTaken ? `${owner}-new` : owner }
  })
  return {
    name: 'duplicate-name-in-initial-cluster',
    cause: cite(
      start,
    )`On ${machine}, --initial-cluster uses the name "${name}" for ${formatNameList(sharing.map(({ url }) => url))}, so etcd treats them as one member with ${sharing.length} peer URLs.`,
    fix: advice(
      `Give each member its own --name, as in --initial-cluster=${formatInitialCluster(renamed)}.`,
    ),
    isProven: true,
  }
})

/** 0.4 discovery: the registry is keyed by name, so a duplicate overwrites the first machine's entry. */
const findDuplicatesIn04 = perSymptom(['exited'], ({ machine, start }, facts) => {
  const { name } = start.config
  const registrations = eventsOf(facts, 'discovery.registered').filter(
    ({ event }) => event.name === name,
  )
  const own = registrations.findLast((one) => one.machine === machine)
  const other = registrations.find(
    (one) => one.machine !== machine && one.event.token === own?.event.token,
  )
  if (hasV3Api(facts.etcdVersion) || !own || !other || other.seq > own.seq) return undefined
  const isClone = /^[0-9a-f]{32}$/.test(name)
  return {
    name: 'duplicate-name',
    cause: cite(
      start,
      own,
      other,
    )`${machine} has the same name as ${other.machine}, "${name}"${isClone ? ', as happens when a clone keeps the machine ID' : ''}. It overwrote the peer address of ${other.machine} at the discovery URL, and then failed to join.`,
    fix: bootstrapAdvice(
      facts,
      isClone
        ? `Give ${machine} a unique machine ID ("rm /etc/machine-id", then reboot), and bootstrap again with a new discovery token.`
        : 'Remove "name" from the cloud-config so that each member is named after its machine ID, and bootstrap again with a new discovery token.',
    ),
    isProven: true,
  }
})

const RENAME_ADVICE =
  'Give each member its own --name, and bootstrap again with a new discovery token.'

/** v2 discovery: every member that reads a registry with a duplicate name exits. */
const findDuplicatesInV2: DiagnosisRule = (facts, symptoms) =>
  findRejections(facts)
    .filter(({ reason }) => reason === 'duplicate-name')
    .map(({ machine, steps }) => ({
      name: 'duplicate-name',
      machine,
      cause: cite(
        ...steps,
      )`${machine} found two machines registered with the same name at the discovery URL, so none of them can bootstrap the cluster.`,
      fix: bootstrapAdvice(facts, RENAME_ADVICE),
      explains: bootSymptoms(symptoms, machine),
    }))

/** v3 discovery does not check names. Two registrations with the same name become one member. */
const findDuplicatesInV3: DiagnosisRule = (facts, symptoms) => {
  const members = facts.starts.filter(
    ({ config, bootstrapped }) => bootstrapped && config.traits.includes('v3-discovery'),
  )
  return members.flatMap((start) => {
    const { machine, config, clusterId } = start
    const cluster = members.filter((other) => other.clusterId === clusterId)
    const first = cluster.find((other) => other.config.name === config.name)
    if (first === undefined || first.machine === machine) return []
    const violations = symptomsOfKind(symptoms, 'violated').filter(
      ({ invariant }) => invariant === 'discovery-size-respected',
    )
    return {
      name: 'duplicate-name',
      machine,
      otherMachines: [first.machine],
      cause: cite(
        start,
        first,
      )`${machine} registered with the same name as ${first.machine}, "${config.name}". v3 discovery does not detect that: the two became one member, whose ID neither of them has.`,
      fix: bootstrapAdvice(facts, RENAME_ADVICE),
      explains: [
        ...violations,
        ...symptomsOn(symptoms, ...machinesOf(cluster)).filter(isMemberSymptom),
      ],
      isProven: true,
    }
  })
}

/** Static bootstrap: a member has the name that `--initial-cluster` gives to another machine. */
const findBorrowedNames = perSymptom(['exited'], (symptom, facts) => {
  const failure = toFailedStart(facts, symptom)
  const [, listed] = LISTED_URL_NOT_ADVERTISED.exec(failure.errorMessage) ?? []
  const clash = listed === undefined ? undefined : findNameClash(failure, listed)
  // `duplicateNameInInitialCluster` reports a list that gives several machines the same name.
  if (!clash || clash.isSwap || clash.ownName === configuredValue(failure, 'name')) return undefined
  return {
    name: 'duplicate-name',
    cause: cite(
      symptom,
    )`etcd on ${symptom.machine} uses the name that --initial-cluster assigns to ${clash.owner}.`,
    fix: advice(`Start it with its own name: --name=${clash.ownName}.`),
    isProven: true,
  }
})

/** Two machines use the same member name. The effect depends on how the cluster is bootstrapped. */
export const duplicateName = detectAll(
  findDuplicatesIn04,
  findDuplicatesInV2,
  findDuplicatesInV3,
  findBorrowedNames,
)
