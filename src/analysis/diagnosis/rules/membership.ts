// Rules for changes of the member list, and for members that disagree with it.

import { hostOf } from '../../../base/address.ts'
import { formatCount } from '../../../base/text/format-count.ts'
import { formatNameList } from '../../../base/text/name-list.ts'
import { capabilitiesOf, hasV3Api } from '../../../base/version.ts'
import { describeKnownBug } from '../../invariants/known-bugs.ts'
import type { EtcdStart, Fact, MemberEntry, RunFacts } from '../facts/facts.ts'
import { findExclusiveWrites, formatWrites } from '../facts/logs.ts'
import {
  etcdAt,
  findLostDisk,
  findMachineByUrl,
  isListed,
  lastEtcdOn,
  machinesOf,
  mainClusterId,
  membersAt,
  membersOf,
  parseInitialClusterUrls,
  runningEtcdOn,
} from '../facts/members.ts'
import { computeQuorum, type MissingMember } from '../facts/quorum.ts'
import { eventsOf } from '../facts/records.ts'
import { parseAddedPeerUrl, parseRemovedMember } from '../facts/rejected-requests.ts'
import { advice, discardingAdvice } from '../fixes/fix.ts'
import { chooseRunbook, runbook } from '../fixes/runbooks.ts'
import { isOneOf } from '../one-of.ts'
import { type Description, type DiagnosisRule, type Finding, perSymptom } from '../rule.ts'
import { cite, type Statement, withVerb } from '../statement.ts'
import { symptomsOfKind, symptomsOn } from '../symptom.ts'

/** Source: etcd v3.4.23, api/rafthttp/transport.go, UpdatePeer. */
const BAD_URL_PANIC = /newURLs \[(.*?)\] should never fail/

/** A member was updated with an invalid peer URL. Its peers panic whenever they apply that entry. */
export const badPeerUrl: DiagnosisRule = (facts, symptoms) => {
  const panics = symptomsOfKind(symptoms, 'exited').filter(({ start }) =>
    BAD_URL_PANIC.test(start.errorMessage),
  )
  const [first] = panics
  if (first === undefined) return []
  const [, url = ''] = BAD_URL_PANIC.exec(first.start.errorMessage) ?? []
  const owner = findMachineByUrl(facts, `http://${url.replace(/^\w*:?\/+/, '')}`)
  return [
    {
      name: 'bad-peer-url',
      machine: first.machine,
      otherMachines: machinesOf(panics),
      cause: cite(
        first,
        ...panics,
      )`A member was given the peer URL "${url}", which is not a valid http:// or https:// URL. The change is now in the Raft log, so ${withVerb(machinesOf(panics), 'panics', 'panic')} when applying it at every start.`,
      fix: runbook('restore-snapshot', owner ?? first.machine),
      explains: [
        ...panics,
        ...symptomsOfKind(symptoms, 'no-quorum').filter(({ at }) => at >= first.at),
      ],
      isProven: true,
    },
  ]
}

/** Returns the process that removed a member by starting with `--force-new-cluster`, if one did. */
function findForcedRemoval(facts: RunFacts, { removed }: MemberEntry): EtcdStart | undefined {
  const start = removed === null ? undefined : etcdAt(facts, removed.by, removed)
  const isAtStart = (removed?.at ?? 0) <= (start?.servingSince ?? Infinity)
  return start?.config.traits.includes('force-new-cluster') && isAtStart ? start : undefined
}

/**
 * `--force-new-cluster` removed the other members, which lost committed entries or made those
 * members exit. It may also have failed to remove a learner.
 */
export const forceNewCluster: DiagnosisRule = (facts, symptoms) =>
  facts.starts.flatMap((start): Finding | readonly Finding[] => {
    const { machine, at, config, clusterId } = start
    if (!config.traits.includes('force-new-cluster')) return []
    const removed = [...(facts.memberLists.get(clusterId)?.values() ?? [])].filter(
      (listed) => findForcedRemoval(facts, listed) === start,
    )
    const gone = symptomsOfKind(symptoms, 'exited').filter(
      (symptom) => removed.some(({ id }) => id === symptom.start.id) && symptom.at >= at,
    )
    const violations = symptomsOfKind(symptoms, 'violated')
    const intro = cite(start)`${machine} was started with --force-new-cluster at ${start}`
    const [first] = gone
    if (first !== undefined) {
      const names = formatNameList(machinesOf(gone))
      const running = machinesOf(gone.filter((symptom) => symptom.start.seq < start.seq))
      return {
        name: 'force-new-cluster-split',
        machine,
        cause:
          running.length < gone.length
            ? cite(
                start,
                ...gone,
              )`${intro}, which removed ${names} from the member list. With the old data directory, a removed member cannot rejoin.`
            : cite(
                start,
                ...gone,
              )`${intro} while etcd was still running on ${names}. That removed them from the member list, so they shut down.`,
        fix: runbook('rejoin-after-split-brain', first.machine, machinesOf(gone)),
        explains: [...gone, ...violations],
        isProven: true,
      }
    }
    const others = machinesOf(
      facts.starts.filter((other) => other.clusterId === clusterId && other.machine !== machine),
    )
    // What the machine lacks now is due to the forced start only if it still has that data.
    const isCurrent =
      config.storedMemberId !== '' &&
      lastEtcdOn(facts, machine)?.config.storedMemberId === config.storedMemberId &&
      findLostDisk(facts, machine, start) === undefined
    const lost = isCurrent ? findExclusiveWrites(facts, others, [machine]) : []
    const stranded = symptomsOfKind(symptoms, 'unhealthy').filter(({ problem }) =>
      isOneOf(problem.kind, 'stranded-keys', 'separate-cluster'),
    )
    const loss: Finding = {
      name: 'force-new-cluster-single',
      machine,
      cause: cite(
        start,
        ...lost.slice(-1),
      )`${intro}. That made it a single-member cluster, without ${formatWrites(lost)}, which the other members had committed.`,
      fix: advice(
        'Keep the data directories of the other members, which hold the only copies of those entries.',
      ),
      explains: [...violations, ...stranded],
    }
    return lost.length > 0 ? loss : findLeftoverLearners(facts, start, intro)
  })

function findLeftoverLearners(
  facts: RunFacts,
  start: EtcdStart,
  intro: Statement,
): readonly Finding[] {
  const learners = membersOf(facts, start.clusterId).filter(
    ({ id, seq }) => seq < start.seq && id !== start.id && facts.learners.has(id),
  )
  return learners.flatMap((learner) => {
    const name = findMachineByUrl(facts, learner.url) ?? hostOf(learner.url)
    if (start.servingSince === null || !findSnapshot(facts, start)) return []
    return {
      name: 'force-new-cluster-single',
      machine: start.machine,
      cause: cite(
        start,
        learner,
      )`${intro}, but that left the learner ${name} in the member list. ${describeKnownBug('forced-cluster-keeps-learner')}`,
      fix: advice(`Remove ${name} with "member remove".`),
      explains: [],
      isNote: true,
    }
  })
}

const findSnapshot = (facts: RunFacts, { machine, seq }: EtcdStart): Fact | undefined =>
  eventsOf(facts, 'raft.snapshot-taken', 'raft.snapshot-restored').find(
    (one) => one.machine === machine && one.seq < seq,
  )

/** A process has the ID of a removed member, which can never rejoin. */
export const removedMember = perSymptom(['exited'], (symptom, facts) => {
  const { machine } = symptom
  const start = lastEtcdOn(facts, machine) ?? symptom.start
  const listed = facts.memberLists.get(start.clusterId)?.get(start.id)
  if (listed?.removed == null || findForcedRemoval(facts, listed) !== undefined) return undefined
  const { removed } = listed
  // The process that created the data directory which the machine has now.
  const origin = facts.starts.findLast(
    (one) => one.machine === machine && one.config.storedMemberId === '',
  )
  if (origin?.bootstrapped === true && origin.seq > removed.seq) {
    const disk = findLostDisk(facts, machine, undefined, origin)
    const loss = disk === undefined ? '' : cite(disk)` lost its disk at ${disk}, and`
    return {
      name: 'removed-member',
      cause: cite(
        removed,
      )`${machine}${loss} was started at ${origin} with an empty data directory and --initial-cluster-state=new. It therefore computed its old member ID again, which was removed at ${removed} and can never rejoin.`,
      fix: discardingAdvice(
        [machine],
        `Start ${machine} on an empty data directory, with --initial-cluster-state=existing and the other settings that "member add" prints.`,
      ),
      isProven: true,
    }
  }
  if (start.config.storedMemberId !== start.id || start.seq < removed.seq) return undefined
  const isAddedAgain = isListed(facts, start.clusterId, start)
  return {
    name: 'removed-member',
    cause: cite(
      removed,
      start,
    )`${machine} was removed from the cluster at ${removed}, but etcd was started there again with the old data directory. A removed member ID can never rejoin, and serves no requests.`,
    fix: isAddedAgain
      ? chooseRunbook(facts, machine)
      : discardingAdvice(
          [machine],
          `Keep etcd on ${machine} stopped. To bring it back, use "member add" and an empty data directory.`,
        ),
    isProven: true,
  }
})

/** A joining member's `--initial-cluster` does not match the cluster's member list. */
export const initialClusterMismatch = perSymptom(['exited'], (symptom, facts, symptoms) => {
  const { machine, start } = symptom
  const clusterId = mainClusterId(facts)
  const urls = membersAt(facts, clusterId, symptom).map(({ url }) => url)
  const named = parseInitialClusterUrls(start.config.cluster)
  const extra = named.filter((url) => !urls.includes(url))
  const left = urls.filter((url) => !named.includes(url))
  const isJoiner =
    start.config.bootstrapMode === 'existing' &&
    start.config.peerUrls.some((url) => urls.includes(url))
  if (!isJoiner || extra.length + left.length === 0) return undefined
  const restore = eventsOf(facts, 'snapshot.restored').findLast(
    ({ event }) => event.clusterId === clusterId,
  )
  const command = facts.succeededCommands.findLast(
    ({ name, via }) => name === 'snapshot restore' && via === restore?.machine,
  )
  if (restore !== undefined && command?.flags.has('initial-advertise-peer-urls') === false) {
    return {
      name: 'initial-cluster-mismatch',
      machine: restore.machine,
      otherMachines: [machine],
      cause: cite(
        restore,
        start,
      )`The snapshot was restored on ${restore.machine} without a peer URL, so the member list has http://localhost:2380 for ${restore.machine}, and ${machine} cannot join. A restore needs --name, --initial-cluster and --initial-advertise-peer-urls.`,
      fix: runbook('restore-snapshot', restore.machine),
      explains: symptomsOn(symptoms, machine, restore.machine),
      isProven: true,
    }
  }
  const differences = [
    ...(extra.length === 0 ? [] : [`${withVerb(extra, 'is', 'are')} not in the member list`]),
    ...(left.length === 0 ? [] : [`${withVerb(left, 'is', 'are')} missing`]),
  ]
  return {
    name: 'initial-cluster-mismatch',
    cause: cite(
      start,
    )`${machine} was started with ${formatCount(named.length, 'member')} in --initial-cluster, and the cluster had ${urls.length}: ${differences.join('; ')}.`,
    fix: advice(
      'List exactly the current members in --initial-cluster, as "etcdctl member list" shows them.',
    ),
  }
})

/** A machine tries to join without a prior `member add`. etcd 0.4 has no such step. */
export const memberNotAdded = perSymptom(['exited'], ({ machine, start }, facts) => {
  const clusterId = mainClusterId(facts)
  const isJoiner = hasV3Api(facts.etcdVersion) && start.config.bootstrapMode === 'existing'
  if (!isJoiner || clusterId === '') return undefined
  if (isListed(facts, clusterId, start)) return describeEarlyJoin(facts, clusterId, machine)
  const entries = [...(facts.memberLists.get(clusterId)?.values() ?? [])]
  const removed = entries.findLast(({ url }) => start.config.peerUrls.includes(url))?.removed
  // If it was still a member when it last tried, that attempt failed for another reason.
  if (removed && removed.seq > (lastEtcdOn(facts, machine)?.seq ?? 0)) return undefined
  const unstarted = membersOf(facts, clusterId).filter(
    ({ id }) => !facts.starts.some((other) => other.id === id),
  )
  // The member may have been added with the wrong port, scheme or address.
  const stray = unstarted.find(({ url }) => {
    const owner = findMachineByUrl(facts, url)
    return owner === undefined || owner === machine || runningEtcdOn(facts, owner) !== undefined
  })
  const unknown =
    findMachineByUrl(facts, stray?.url ?? '') === undefined
      ? ', an address that no machine has'
      : ''
  const since = removed ? cite(removed)`: its earlier member was removed at ${removed}` : ''
  return {
    name: 'member-not-added',
    cause:
      stray === undefined
        ? cite(start)`${machine} tried to join the cluster, but is not in the member list${since}.`
        : cite(
            start,
            stray,
          )`${machine} advertises ${start.config.peerUrls.join(', ')}, which is not in the member list. A member was added with ${stray.url}${unknown}.`,
    fix: advice(
      stray === undefined
        ? 'A member must be added with "member add" and its own peer URL before it starts.'
        : `If that member was meant to be ${machine}, correct its peer URL with "member update". Otherwise add ${machine} with "member add".`,
    ),
  }
})

/** Describes a machine that was added only after its last attempt to join. */
function describeEarlyJoin(
  facts: RunFacts,
  clusterId: string,
  machine: string,
): Description | undefined {
  const last = lastEtcdOn(facts, machine)
  if (last?.exit == null) return undefined
  const isOwn = ({ url }: MemberEntry) => last.config.peerUrls.includes(url)
  const added = membersOf(facts, clusterId).find(isOwn)
  if (added === undefined || membersAt(facts, clusterId, last.exit).some(isOwn)) return undefined
  return {
    name: 'member-not-added',
    cause: cite(
      last,
    )`${machine} last tried to join at ${last}, when it was not in the member list. It was added at ${added}, and etcd has not been started there since.`,
    fix: advice(`Start etcd on ${machine} again.`),
  }
}

/** etcd 0.4: a machine rejoins with a new name, but the member list has its address under the old one. */
export const memberNameChanged = perSymptom(['exited'], ({ machine, start }, facts) => {
  const { name, peerUrls } = start.config
  const holder = membersOf(facts, mainClusterId(facts)).find(
    ({ url, id }) =>
      peerUrls.includes(url) &&
      id !== name &&
      (findMachineByUrl(facts, url) === machine ||
        facts.starts.some((earlier) => earlier.machine === machine && earlier.id === id)),
  )
  // If the listed member is still running here, this is a second etcd and not a renamed one.
  if (
    hasV3Api(facts.etcdVersion) ||
    holder === undefined ||
    runningEtcdOn(facts, machine)?.id === holder.id
  )
    return undefined
  return {
    name: 'member-name-changed',
    cause: cite(
      start,
      holder,
    )`${machine} cannot join as "${name}", because the member list has its peer address under the name "${holder.id}".`,
    fix: advice(
      `Start it with its old name, or first remove the old member ("curl -L -X DELETE http://LEADER:7001/v2/admin/machines/${holder.id}").`,
    ),
    isProven: true,
  }
})

/** A learner cannot be promoted until it has caught up with the leader's log. */
export const learnerNotReady = perSymptom(['command-failed'], (symptom, facts, symptoms) => {
  const {
    output,
    positionals: [target = ''],
  } = symptom.command
  const learners = membersOf(facts, mainClusterId(facts)).filter(({ id }) => facts.learners.has(id))
  const owners = learners.map(({ id, url }) => ({ id, machine: findMachineByUrl(facts, url) }))
  const { machine } =
    owners.find((one) => isOneOf(target, one.id, `$${one.machine}`)) ??
    (owners.length === 1 ? owners[0] : undefined) ??
    {}
  if (!/learner member which is in sync/.test(output) || machine === undefined) return undefined
  const wasRunning = etcdAt(facts, machine, symptom) !== undefined
  return {
    name: 'learner-not-ready',
    machine,
    cause: cite(
      symptom,
    )`${machine} could not be promoted at ${symptom}, because the learner ${wasRunning ? "had not caught up with the leader's log" : 'was not running'}.`,
    fix: advice(
      `${lastEtcdOn(facts, machine) ? `Once etcd on ${machine} runs and reaches the leader, wait` : `Start etcd on ${machine} with --initial-cluster-state=existing, wait`} a few seconds for it to catch up, then promote it.`,
    ),
    // Whatever keeps a started learner from catching up has a cause of its own.
    explains: [
      symptom,
      ...symptomsOn(symptoms, machine).filter(
        (other) =>
          lastEtcdOn(facts, machine) === undefined ||
          (other.kind === 'unhealthy' && other.problem.kind === 'learner'),
      ),
    ],
    isProven: true,
  }
})

/** Returns the members that are missing now, and already were when a request was sent. */
const findMissingAt = (facts: RunFacts, request: Fact): readonly MissingMember[] =>
  computeQuorum(facts, mainClusterId(facts)).missing.filter(({ seq }) => seq < request.seq)

const ADD_REQUIREMENTS = {
  all: 'it counts all voting members as connected. Recent releases of 3.5 and later need only a majority of the enlarged cluster',
  quorum: 'those that it counts as connected would be a majority of the enlarged cluster',
} as const

/** The strict reconfiguration check rejected `member add`, because a member was down or had not started. */
export const memberAddRejected = perSymptom(['request-failed'], (symptom, facts, symptoms) => {
  const { request } = symptom
  const url = parseAddedPeerUrl(request)
  if (url === undefined || request.status === null) return undefined
  const machine = findMachineByUrl(facts, url) ?? hostOf(url)
  const missing = findMissingAt(facts, request)
  const intro = cite(request)`The cluster rejected adding ${machine} at ${request}`
  const explains = [...new Set([symptom, ...symptomsOn(symptoms, machine)])]
  const common = {
    name: 'member-add-rejected' as const,
    machine,
    explains,
    isProven: true,
    isNormalDuringSetup: true,
  }
  const { release, memberAddNeeds } = capabilitiesOf(facts.etcdVersion)
  const dead = missing.find(
    (member) => member.machine !== undefined && member.reason !== 'never-started',
  )
  if (dead?.machine !== undefined) {
    const names = missing.map((member) => member.machine ?? hostOf(member.listed.url))
    return {
      ...common,
      machine: dead.machine,
      cause: cite(
        request,
        ...missing,
      )`${intro}, because ${withVerb(names, 'was', 'were')} in the member list but not responding. etcd ${release} adds a member only if ${ADD_REQUIREMENTS[memberAddNeeds]}.`,
      fix: advice(
        `First ${dead.reason === 'disk-lost' ? `"member remove" ${dead.machine}` : `bring ${dead.machine} back`}, then "member add" ${machine}, then start it.`,
      ),
    }
  }
  const joining = membersAt(facts, mainClusterId(facts), request).findLast(
    ({ id }) =>
      !facts.learners.has(id) &&
      !facts.starts.some(
        (start) => start.id === id && (start.servingSince ?? Infinity) <= request.at,
      ),
  )
  if (joining === undefined) {
    const cause = cite(
      request,
    )`${intro}, because the member that got the request had not been connected to enough others for 5 s.`
    return {
      ...common,
      cause,
      fix: advice('Add the member once all members have been connected for 5 s.'),
    }
  }
  const cause = cite(
    request,
    joining,
  )`${intro}, because ${findMachineByUrl(facts, joining.url) ?? hostOf(joining.url)} had been added before it and had not finished joining.`
  return {
    ...common,
    cause,
    fix: advice('Add one member at a time, and start it before adding the next.'),
  }
})

/** The strict reconfiguration check rejected `member remove`, because the rest would have no quorum. */
export const memberRemoveRejected = perSymptom(
  ['request-failed'],
  ({ machine, request }, facts) => {
    if (parseRemovedMember(request) === undefined || request.status === null) return undefined
    const voters = membersAt(facts, mainClusterId(facts), request).filter(
      ({ id }) => !facts.learners.has(id),
    ).length
    const missing = findMissingAt(facts, request).filter(
      (member) => !isOneOf(member.machine, undefined, machine),
    )
    // With fewer missing members, etcd had another reason, such as connections that were too new.
    const [dead] = missing.length * 2 >= voters - 1 ? missing : []
    const names = missing.flatMap((member) => member.machine ?? [])
    const intro = cite(request)`The cluster rejected removing ${machine} at ${request}`
    const common = {
      name: 'member-remove-rejected' as const,
      isNormalDuringSetup: true,
      isProven: true,
    }
    if (dead?.machine !== undefined) {
      return {
        ...common,
        machine: dead.machine,
        otherMachines: [machine],
        cause: cite(
          request,
          ...missing,
        )`${intro}: ${withVerb(names, 'was', 'were')} not responding, so the cluster would have lost quorum without ${machine}.`,
        fix: advice(
          `First ${dead.reason === 'disk-lost' ? `"member remove" the failed member, ${dead.machine}` : `bring ${dead.machine} back`}, then remove ${machine}.`,
        ),
      }
    }
    const wasLast = voters === 1
    return {
      ...common,
      cause: cite(
        request,
      )`${intro}, because ${wasLast ? 'it was the only member' : 'too few of the remaining members had started and had been connected for 5 s'}.`,
      fix: advice(
        wasLast
          ? 'Stop etcd instead, or "member add" another machine first.'
          : 'Retry once a majority of the remaining members has been connected for 5 s.',
      ),
    }
  },
)
