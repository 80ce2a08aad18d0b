// Rules for members that are missing: a lost quorum, a request to an absent member, and the problems
// that only the health check finds.

import { hostOf, isIpAddress, portOf, schemeOf } from '../../../base/address.ts'
import { formatElapsed } from '../../../base/text/format-time.ts'
import { formatNameList } from '../../../base/text/name-list.ts'
import { findFailedDiscoveries } from '../facts/discovery.ts'
import type { Fact, RunFacts } from '../facts/facts.ts'
import {
  errorPatternOf,
  findLostDisk,
  findMachineByUrl,
  lastEtcdOn,
  machinesOf,
  mainClusterId,
  membersOf,
  reachesDialer,
} from '../facts/members.ts'
import {
  computeQuorum,
  findRemovedMembers,
  type MissingMember,
  type Quorum,
} from '../facts/quorum.ts'
import { isPeerReachable } from '../facts/reachability.ts'
import { advice, discardingAdvice, type Fix } from '../fixes/fix.ts'
import { canReturn, chooseRunbook, formatReturn } from '../fixes/runbooks.ts'
import { isOneOf } from '../one-of.ts'
import { type Description, perSymptom } from '../rule.ts'
import { cite, joinStatements, type Statement, withVerb } from '../statement.ts'
import { isFailedJoin, symptomsOfKind, symptomsOn } from '../symptom.ts'
import { elide, formatFault } from '../text.ts'
import { describeLostDisk } from './storage.ts'

/** Fewer than a majority of the voting members are available. */
export const quorumLost = perSymptom(['no-quorum'], (symptom, facts, symptoms) => {
  const { clusterId, at } = symptom
  const quorum = computeQuorum(facts, clusterId)
  const gone = quorum.missing.flatMap(({ machine }) => machine ?? [])
  const removal = findRemovedMembers(facts, clusterId).find(
    ({ seq, machine = '' }) => seq === symptom.seq && !gone.includes(machine),
  )
  const shrinking = removal
    ? cite(removal)` ${removal.machine ?? ''} was removed from the cluster at ${removal}.`
    : ''
  return {
    name: 'quorum-lost',
    machine: gone[0] ?? symptom.machine,
    cause: cite(
      symptom,
    )`Quorum requires ${quorum.needed} of ${quorum.members.length} members, but ${describeAvailability(facts, symptom, quorum)}.${shrinking}`,
    fix: chooseQuorumFix(facts, quorum, symptom.machine),
    explains: symptoms.filter(
      (other) =>
        other === symptom ||
        (other.kind === 'waiting' && other.start.clusterId === clusterId) ||
        (isFailedJoin(other) && other.at >= at) ||
        (other.kind !== 'no-quorum' && symptomsOn([other], ...gone).length > 0 && other.at >= at),
    ),
  }
})

function describeAvailability(
  facts: RunFacts,
  loss: Fact,
  { members, present, missing }: Quorum,
): Statement {
  const [first, second] = present
  const listed = members.find(({ id }) => id === first?.id)
  // If no member can dial another, report all of them as unreachable instead of one as available.
  if (
    first &&
    listed &&
    !second &&
    !isPeerReachable(facts, listed, first) &&
    missing.some(({ reason }) => reason === 'moved')
  ) {
    const all = [...missing, { ...first, listed, reason: 'moved' as const }]
    const sorted = all.toSorted((a, b) => ((a.machine ?? '') < (b.machine ?? '') ? -1 : 1))
    return cite(loss)`no two of them can connect: ${describeMissing(facts, sorted)}`
  }
  const subject =
    first === undefined ? 'none is' : `only ${withVerb(machinesOf(present), 'is', 'are')}`
  return cite(loss)`${subject} available: ${describeMissing(facts, missing)}`
}

function chooseQuorumFix(
  facts: RunFacts,
  { present, missing, needed }: Quorum,
  machine: string,
): Fix {
  const back = missing.filter((member) => canReturn(facts, member))
  if (back.length > 0 && present.length + back.length >= needed) {
    const failing = back.flatMap(({ machine: own = '' }) =>
      lastEtcdOn(facts, own)?.exit?.isExpected === false ? own : [],
    )
    if (failing.length > 0)
      return advice(
        `Find out why etcd exits on ${formatNameList(failing)}, and keep every data directory.`,
      )
    return advice(
      `${formatReturn(facts, back)}: a member with its data directory intact rejoins automatically.`,
    )
  }
  // Starting the members that never started cannot lose data, unlike a recovery runbook.
  const unstarted = missing.filter(
    ({ reason, machine: own }) =>
      own !== undefined && isOneOf(reason, 'never-started', 'never-bootstrapped'),
  )
  if (unstarted.length === 0 || present.length + unstarted.length < needed)
    return chooseRunbook(facts, missing[0]?.machine ?? machine)
  const absent = unstarted.filter(
    ({ machine: own = '', listed }) =>
      !lastEtcdOn(facts, own)?.config.peerUrls.includes(listed.url),
  )
  const format = (members: Quorum['missing']) =>
    formatNameList(members.map(({ machine: own, listed }) => `${own} at ${listed.url}`))
  return advice(
    absent.length > 0
      ? `Start etcd with the peer URL that the member list has: ${format(absent)}.`
      : `Check the journal of, and the network path to, ${format(unstarted)}: etcd was started there, but has not joined.`,
  )
}

/** Says which members are missing and why. Members that are missing in the same way share a clause. */
export function describeMissing(
  facts: RunFacts,
  missing: readonly MissingMember[],
): Statement | '' {
  const groups = new Map<string, [MissingMember, ...MissingMember[]]>()
  for (const member of missing) {
    const { parts, times } = describeAbsence(facts, member, false)
    const key = JSON.stringify([parts, times])
    const group = groups.get(key)
    groups.set(key, group === undefined ? [member] : [...group, member])
  }
  const clauses = [...groups.values()].map((group) => {
    const names = formatNameList(group.map(({ machine, listed }) => machine ?? hostOf(listed.url)))
    return cite(...group)`${names} ${describeAbsence(facts, group[0], group.length > 1)}`
  })
  return joinStatements(clauses, '; ')
}

/** Describes the error with which etcd last exited. A crash loop is dated by its first exit. */
function describeExit({ starts }: RunFacts, machine: string): Statement | undefined {
  const own = starts.filter((start) => start.machine === machine)
  const before = own.findLastIndex(
    (start) =>
      start.exit?.isExpected !== false || errorPatternOf(start) !== errorPatternOf(own.at(-1)),
  )
  const [first, ...later] = own.slice(before + 1)
  if (first?.exit == null || first.errorMessage === '') return undefined
  const loop = later.length === 0 ? '' : ', and again after each restart'
  return cite(
    first.exit,
  )`exited unexpectedly at ${first.exit} ("${elide(first.errorMessage)}")${loop}`
}

/** Returns the predicate of a sentence about a missing member, or about several like it. */
function describeAbsence(facts: RunFacts, member: MissingMember, isPlural: boolean): Statement {
  const { machine = '', listed, reason } = member
  const [has, was, its] = isPlural ? ['have', 'were', 'their'] : ['has', 'was', 'its']
  const say = cite(member)
  const last = lastEtcdOn(facts, machine)
  const exited = describeExit(facts, machine)
  switch (reason) {
    case 'never-bootstrapped':
    case 'never-started': {
      const failure = facts.startupFailures.findLast((one) => one.machine === machine)
      if (last?.exit === null && last.clusterId !== '') {
        return facts.memberLists.get(last.clusterId)?.get(listed.id) === listed
          ? say`${has} not finished joining`
          : cite(member, last)`${isPlural ? 'run' : 'runs'} another cluster`
      }
      if (exited !== undefined) return exited
      if (last === undefined && failure !== undefined)
        return say`failed to start at ${failure} ("${elide(failure.errorMessage)}")`
      if (last !== undefined || machine === '')
        return say`${has} not joined with the peer URL ${listed.url}`
      return reason === 'never-bootstrapped'
        ? say`${has} never been started`
        : say`${was} added at ${member}, but nothing has responded at ${listed.url} yet`
    }
    case 'disk-lost':
      return say`lost ${its} ${isPlural ? 'disks' : 'disk'} at ${member} and ${has} not rejoined`
    case 'replaced':
      return say`${has} run another cluster since ${member}`
    case 'partitioned':
      return say`${has} been partitioned from the cluster since ${member}`
    case 'moved': {
      const hasOtherAddress =
        isIpAddress(hostOf(listed.url)) &&
        !reachesDialer(facts, listed.url) &&
        findMachineByUrl(facts, listed.url) !== machine
      return say`${has} been unreachable at the peer URL in the member list since ${member}${hasOtherAddress ? `, because that is not ${its} present address` : ''}`
    }
    case 'paused':
      return say`${has} been paused since ${member}`
    case 'removed':
      return say`${was} removed at ${member}, but the others have no record that the removal was committed, and still need ${its} vote`
    case 'off':
      return say`${has} been down since ${member}`
    case 'stopped':
      if (last?.exit === null)
        return cite(
          last,
        )`stopped at ${member}, and the etcd that was started at ${last} has not rejoined`
      return exited ?? say`${has} not been running etcd since ${last?.exit ?? member}`
  }
}

/** A client sends a request to an unavailable member while the rest of the cluster has quorum. */
export const memberUnavailable = perSymptom(
  ['member-unavailable'],
  ({ machine, missing }, facts) => {
    const isRemoved = missing.reason === 'removed'
    const isPartitioned = missing.reason === 'partitioned'
    const absence = isRemoved
      ? cite(
          missing,
        )`was removed from the cluster at ${missing}, and a removed member serves no requests`
      : describeAbsence(facts, missing, false)
    return {
      name: isPartitioned ? 'partitioned' : 'member-unavailable',
      isInjectedFault: isPartitioned,
      cause: cite(missing)`${machine} ${absence}. The cluster still has a quorum.`,
      fix: advice(
        `Send requests to another member${isRemoved ? '' : `, and ${isPartitioned ? 'repair the network' : `bring ${machine} back with its data directory`}`}.`,
      ),
    }
  },
)

/** A member is in the member list, but has not started, is not in sync or does not vote. */
export const outOfSync = perSymptom(['unhealthy'], (symptom, facts, symptoms) => {
  const { machine, problem } = symptom
  const start = lastEtcdOn(facts, machine)
  const listed = membersOf(facts, mainClusterId(facts)).find(
    ({ url }) => (findMachineByUrl(facts, url) ?? hostOf(url)) === machine,
  )
  const isLearner = facts.learners.has(listed?.id ?? '')
  const rejectedAdds = symptomsOfKind(symptoms, 'command-failed').filter(
    ({ command }) => isLearner && command.output.includes('too many learner members'),
  )
  const explains = [symptom, ...rejectedAdds]
  const hasRun = start !== undefined || facts.startupFailures.some((one) => one.machine === machine)
  const absence = hasRun ? 'has not joined' : 'etcd has never been started there'
  switch (problem.kind) {
    case 'not-started':
      return (
        listed && {
          name: 'member-not-started',
          cause: isLearner
            ? cite(
                listed,
              )`${machine} was added as a learner, but ${absence}. Until it is promoted or removed, adding another learner fails by default with "too many learner members".`
            : cite(
                listed,
              )`${machine} is in the member list and counts towards quorum, but ${absence}.`,
          fix: advice('Start it, or remove it from the cluster and from every --initial-cluster.'),
          explains,
        }
      )
    case 'proxy': {
      const full = findFailedDiscoveries(facts).findLast(
        (one) => one.machine === machine && one.reason === 'cluster-full',
      )
      const reason = full
        ? cite(full)`, because the discovery token had already reached its size`
        : ''
      return (
        listed &&
        start && {
          name: 'member-not-started',
          cause: cite(
            start,
            listed,
          )`${machine} is in the member list, but its etcd became a proxy${reason}.`,
          fix: discardingAdvice(
            [machine],
            `Start ${machine} on an empty data directory, without the discovery URL or --proxy, and with the settings that "member add" printed.`,
          ),
        }
      )
    }
    case 'disk-lost':
      return describeLostDisk(facts, machine, findLostDisk(facts, machine))
    case 'client-unreachable': {
      const [url = ''] = start?.config.clientUrls ?? []
      return (
        start && {
          name: 'listens-on-loopback',
          cause: cite(
            start,
          )`${machine} advertises the client URL ${url}, but listens for clients only on ${start.config.clientListen.join(', ')}.`,
          fix: advice(
            `Start it with --listen-client-urls=${schemeOf(url)}://0.0.0.0:${portOf(url)}.`,
          ),
        }
      )
    }
    case 'learner':
      return (
        listed && {
          name: 'learner-not-promoted',
          cause: cite(
            listed,
          )`${machine} was added as a learner and never promoted. A learner does not vote, rejects most requests, and by default keeps any other learner from being added.`,
          fix: advice(`Promote ${machine} with "member promote".`),
          explains,
        }
      )
    case 'no-leader':
    case 'lagging':
    case 'cut-off': {
      // A cut link is enough by itself, whereas a slow disk or link may be harmless.
      const lags = facts.faults.flatMap((fault) => describeLag(machine, fault) ?? [])
      return lags.find(({ name }) => name === 'partitioned') ?? lags[0]
    }
    default:
      return undefined
  }
})

/** Describes a fault that keeps a member behind. Returns undefined if it cannot do that. */
function describeLag(machine: string, fault: RunFacts['faults'][number]): Description | undefined {
  const { action } = fault
  if (action.kind === 'slow-disk' && action.machine === machine) {
    return {
      name: 'slow-disk',
      isInjectedFault: true,
      cause: cite(
        fault,
      )`${machine} does not keep up with the cluster, and each of its fsyncs has taken ${formatElapsed(action.byUs)} longer since ${fault}.`,
      fix: advice(`Give ${machine} a fast, dedicated disk.`),
    }
  }
  const isLink =
    action.kind === 'partition-oneway' || action.kind === 'hold' || action.kind === 'delay'
  const ends =
    action.kind === 'partition' ? action.groups.flat() : isLink ? [action.from, action.to] : []
  if (!ends.some((end) => isOneOf(end, '*', machine))) return undefined
  return {
    name: action.kind === 'delay' ? 'slow-network' : 'partitioned',
    isInjectedFault: action.kind !== 'delay',
    cause: cite(
      fault,
    )`${machine} does not keep up with the cluster, and is affected by ${formatFault(action) ?? action.kind} at ${fault}.`,
    fix: advice('Repair the network, and the member catches up by itself.'),
  }
}
