// The outcome of a run as one value, and the difference between two outcomes in sentences.

import { formatAction } from '../../analysis/render/format-action.ts'
import { describeMemberRequest } from '../../analysis/render/format-etcdctl.ts'
import { type ClientCall, formatReturned, nameAccess } from '../../analysis/render/format-http.ts'
import { truncateValue } from '../../analysis/render/format-rpc.ts'
import { findClientOperations } from '../../analysis/render/playback/client-operations.ts'
import { concludeRequest, isInDoubt } from '../../analysis/requests/conclusion.ts'
import {
  collectOutcomes,
  hasFailed,
  hasSucceeded,
  REQUEST_EVENT_KINDS,
  type RequestOutcome,
} from '../../analysis/requests/outcome.ts'
import { isSameJson } from '../../base/json.ts'
import { capitalize } from '../../base/text/capitalize.ts'
import { formatElapsed } from '../../base/text/format-time.ts'
import { formatNameList } from '../../base/text/name-list.ts'
import { truncate } from '../../base/text/truncate.ts'
import { type Micros, minutes, ms, type SimTime } from '../../base/time.ts'
import type { Conclusion } from '../../etcd/client/conclusion.ts'
import { clusterStatus, findNewestMember } from '../../sim/host/cluster-status.ts'
import type { ConnectionFailure } from '../../sim/network/http.ts'
import type { Outage } from '../../world/availability.ts'
import { addressOf } from '../../world/config.ts'
import { isDiscoveryHost } from '../../world/host-roles.ts'
import type { RunningMember } from '../../world/view.ts'
import { formMajority, raftVoters, takesPartInRaft } from '../../world/voters.ts'
import { formatTimeMs } from '../engine/assertions/actual.ts'
import { readKeys } from '../engine/cluster-view.ts'
import { listActiveMembers, type RunView } from '../engine/run-view.ts'
import { findLatestClusters, withShownClusters } from '../engine/shown-members.ts'
import type { Simulation } from '../engine/simulation.ts'
import { listErrorExits } from '../verdict/evidence/error-exits.ts'
import { isUncommittedWrite, listKeyChanges } from './writes.ts'

/** What came of a run. Plain JSON data. */
export interface RunOutcome {
  readonly endedAt: SimTime
  /** The requests and commands of the steps, in the order of sending. */
  readonly requests: readonly RequestSummary[]
  /** The members that run at the end, grouped by their leader. The largest cluster comes first. */
  readonly clusters: readonly ClusterSummary[]
  /** The machines by the cluster that they were last in, whether or not they run at the end. */
  readonly quorums: ReturnType<typeof listQuorums>
  /** The machines on the member list at the end. */
  readonly listed: readonly string[]
  /** The machines that have taken part in Raft at some time. */
  readonly joined: readonly string[]
  readonly firstElectedAt: SimTime | null
  /** The exits of etcd with an error. */
  readonly exits: ReturnType<typeof listErrorExits>
  readonly outages: readonly Outage[]
}

interface RequestSummary {
  readonly id: string
  /** Such as `etcdctl put a 1 on m1`. */
  readonly request: string
  /** The subject of a sentence about the request, such as `the write of a: 1`. */
  readonly subject: string
  /** The machine that the client contacts. Empty if it may contact several. */
  readonly via: string
  readonly sentAt: SimTime
  readonly endedAt: SimTime | null
  readonly state: 'succeeded' | 'failed' | 'pending'
  readonly call: ClientCall
  /** Null while the client waits. */
  readonly conclusion: Conclusion | null
  /** A summary of the response or the error. Empty if there is none, or if the response is a plain acknowledgement. */
  readonly result: string
  /** Why an HTTP request got no response. */
  readonly failure: ConnectionFailure | null
  /** For a write that failed for its client, whether it was committed. Absent if the trace cannot tell. */
  readonly isCommitted?: boolean
  /** When the first member applied such a write. */
  readonly committedAt?: SimTime
  /** For a request that has not succeeded, what stood in its way, such as `m1 had no power`. */
  readonly obstacle?: { readonly at: SimTime; readonly text: string }
}

interface ClusterSummary {
  readonly members: readonly string[]
  /** Null for members of one cluster that follow no running leader. */
  readonly leader: string | null
  /** The keys on the member that has applied the most entries. */
  readonly keys: Keys
  /** The keys on each member, in the order of `members`. */
  readonly stores: readonly Keys[]
}

type Keys = Readonly<Record<string, string>>

const JOIN_KINDS = new Set(['raft.became-follower', 'raft.became-leader', 'cluster.join-accepted'])

/** Returns the outcome of a run up to now. Needs the complete trace. */
export function readOutcome(simulation: Simulation): RunOutcome {
  const joins = [...simulation.eventsOfKind(JOIN_KINDS, 'unrepeated')].filter(
    ({ machine }) => !isDiscoveryHost(machine),
  )
  return {
    endedAt: simulation.now,
    requests: listRequests(simulation),
    clusters: listClusters(simulation),
    quorums: listQuorums(simulation),
    listed: simulation.world.membership.current.members,
    joined: [...new Set(joins.flatMap(({ machine }) => machine ?? []))].sort(),
    firstElectedAt: joins.find(({ event }) => event.kind === 'raft.became-leader')?.t ?? null,
    exits: listErrorExits(simulation),
    outages: simulation.world.availability.outages,
  }
}

function listQuorums(run: Simulation) {
  const { connectivity, membership } = run.world
  const ids = new Map([...findLatestClusters(run)].map(([name, one]) => [name, one.clusterId]))
  const names = run.scenario.machines.map(({ name }) => name).filter((name) => ids.get(name))
  return [...new Set(names.map((name) => ids.get(name)))].map((id) => {
    const machines = names.filter((name) => ids.get(name) === id)
    const running = listActiveMembers(run).filter(
      ({ machine, view }) =>
        machines.includes(machine) && takesPartInRaft(view, run.machine(machine)),
    )
    const hasQuorum = running.some(({ machine, view }) => {
      const heard = running.filter((other) => connectivity.canHear(machine, other.machine))
      return formMajority(heard, raftVoters(view, membership))
    })
    return { machines, hasQuorum, off: machines.filter((one) => run.machine(one)?.power === 'off') }
  })
}

export function listRequests(simulation: Simulation): readonly RequestSummary[] {
  const kinds = new Set([...REQUEST_EVENT_KINDS, 'cluster.created'])
  const events = [...simulation.eventsOfKind(kinds, 'unrepeated')]
  const outcomes = collectOutcomes(events)
  const changes = listKeyChanges(simulation)
  const machines = simulation.scenario.machines.map((one) => ({
    name: one.name,
    ip: addressOf(one),
  }))
  const unacknowledged = changes.filter(
    ({ isUnacknowledged, sources }) => isUnacknowledged && sources.length === 1,
  )
  return findClientOperations(events, machines).flatMap(({ id, call, via, states }) => {
    const outcome = outcomes.get(id)
    if (outcome === undefined || outcome.action.kind === 'raw-request') return []
    const { action, sentAt, endedAt, failure } = outcome
    const state = hasFailed(outcome) ? 'failed' : hasSucceeded(outcome) ? 'succeeded' : 'pending'
    const result = states.at(-1)?.answer ?? ''
    const request = formatAction(action)
    const conclusion = endedAt === null ? null : concludeRequest(outcome)
    const change = action.kind === 'etcdctl' ? describeMemberRequest(action) : undefined
    const subject = change ?? `the ${nameAccess(call) ?? `request ${request}`}`
    const summary = {
      id,
      request,
      subject,
      via,
      sentAt,
      endedAt,
      state,
      call,
      conclusion,
      result,
      failure,
    } as const
    if (!isInDoubt(conclusion)) return summary
    const committedAt =
      change === undefined
        ? unacknowledged.find(({ sources }) => sources[0]?.outcome.action.id === id)?.record.t
        : findMemberChange(simulation, outcome, outcomes)
    if (committedAt !== undefined) return { ...summary, isCommitted: true, committedAt }
    return isUncommittedWrite(action, sentAt, changes)
      ? { ...summary, isCommitted: false }
      : summary
  })
}

/** Returns when the members changed, if no other request could have changed them then. */
function findMemberChange(
  { world: { membership } }: Simulation,
  request: RequestOutcome,
  outcomes: ReadonlyMap<string, RequestOutcome>,
): SimTime | undefined {
  const rivals = [...outcomes.values()].filter(
    (one) =>
      one !== request &&
      one.action.kind === 'etcdctl' &&
      describeMemberRequest(one.action) !== undefined &&
      concludeRequest(one)?.kind !== 'refused' &&
      (one.sentAt >= request.sentAt || !hasSucceeded(one)),
  )
  const until = Math.min(...rivals.map(({ sentAt }) => sentAt))
  if (!membership.at(request.sentAt)?.clusterId) return undefined
  return membership.history.find(({ since }) => since > request.sentAt && since < until)?.since
}

/** Groups the running members by their leader. The largest cluster comes first. */
export const listClusters = (run: RunView): readonly ClusterSummary[] =>
  groupByLeader(withShownClusters(run, listActiveMembers(run)))

function groupByLeader(members: readonly RunningMember[]): readonly ClusterSummary[] {
  const { leader, following, notFollowing } = clusterStatus(members)
  const group = leader
    ? following
    : notFollowing.filter(({ view }) => view.clusterId === notFollowing[0]?.view.clusterId)
  const newest = findNewestMember(group)
  if (newest === undefined) return []
  const stores = group.map(({ view }) => Object.fromEntries(readKeys(view)))
  const cluster = {
    members: group.map(({ machine }) => machine),
    leader: leader?.machine ?? null,
    keys: stores[group.indexOf(newest)] ?? {},
    stores,
  }
  return [cluster, ...groupByLeader(notFollowing.filter((member) => !group.includes(member)))]
}

/** Sentences about quorum, membership and clusters, about the results of requests, and about the rest. */
type Difference = Readonly<Record<'cluster' | 'requests' | 'details', readonly string[]>>

/** Describes how `outcome` differs from `original`. It compares the requests that both runs have sent. */
export function describeDifference(original: RunOutcome, outcome: RunOutcome): Difference {
  // Times are rounded and values are shortened, so a difference is stated only if its sentence shows it.
  const compare = (start: string, format: (one: RunOutcome) => string, again = '') =>
    format(outcome) === format(original)
      ? []
      : [`${start}${format(outcome)}. In the original run, ${again}${format(original)}.`]
  const sent = new Map(original.requests.map((request) => [request.id, request]))
  const keys = [original, outcome].flatMap(({ clusters }) => Object.keys(clusters[0]?.keys ?? {}))
  const hasStores = original.clusters.length > 0 && outcome.clusters.length > 0
  const unjoined = formatNameList(original.joined.filter((one) => !outcome.joined.includes(one)))
  // The outages and the member list follow whichever cluster is the largest, so they describe only one.
  const isSplit = [original, outcome].some(({ quorums }) => quorums.length > 1)
  const compareOutages = (lacks: Outage['lacks']) =>
    isSplit ||
    Math.abs(sumOutages(outcome, lacks) - sumOutages(original, lacks)) < MIN_OUTAGE_DIFFERENCE_US
      ? []
      : compare('The cluster ', (one) => formatOutages(one, lacks), 'it ')
  const formatListed = ({ listed }: RunOutcome) => formatNameList(listed) || 'nobody'
  const clusters = compare('At the end, ', formatClusters)
  const groupsOf = (one: RunOutcome) => one.clusters.map(({ members }) => members)
  const hasSameGroups = isSameJson(groupsOf(original), groupsOf(outcome))
  return {
    cluster: [
      ...(isSplit ? describeLostQuorums(original, outcome) : compareOutages('quorum')),
      ...(hasSameGroups ? [] : clusters),
      ...(unjoined ? [`Unlike in the original run, ${unjoined} never joined a cluster.`] : []),
      ...(isSplit ? [] : compare('At the end, the member list has ', formatListed, 'it has ')),
    ],
    requests: outcome.requests.flatMap((request) => {
      const before = sent.get(request.id)
      if (before === undefined || isAlike(before, request)) return []
      return `${describeRequest(request)} In the original run, it ${explainResult(before)}.`
    }),
    details: [
      ...(hasStores ? [...new Set(keys)].sort() : [])
        .filter((key) => readNewest(outcome, key) !== readNewest(original, key))
        .flatMap((key) => compare('At the end, the key ', (one) => formatKey(one, key))),
      ...describeOwnExits(outcome, original, 'exited'),
      ...describeOwnExits(original, outcome, 'did not exit'),
      ...(hasSameGroups ? clusters : []),
      ...compareFirstElections(original.firstElectedAt, outcome.firstElectedAt),
      ...compareOutages('leader'),
    ],
  }
}

const describeLostQuorums = (original: RunOutcome, { quorums }: RunOutcome): readonly string[] =>
  quorums
    .filter((one) => !one.hasQuorum && !original.quorums.some((other) => isSameJson(one, other)))
    .map(({ machines, off }) => {
      const cause =
        off.length === 0
          ? ''
          : ` At the end, ${formatNameList(off)} ${off.length > 1 ? 'are' : 'is'} off.`
      return `The cluster of ${formatNameList(machines)} lost its quorum, and never regained it.${cause}`
    })

/** The wait for the first leader is not among the outages. */
function compareFirstElections(original: SimTime | null, at: SimTime | null): readonly string[] {
  if (at === original) return []
  if (at === null) return ['Unlike in the original run, no leader was ever elected.']
  if (original !== null && Math.abs(at - original) < MIN_OUTAGE_DIFFERENCE_US) return []
  const usual = original === null ? 'none was' : `it was elected at ${formatSeconds(original)}`
  return [`The first leader was elected at ${formatSeconds(at)}. In the original run, ${usual}.`]
}

export const describeRequest = (request: RequestSummary): string =>
  `${capitalize(request.subject)} at ${formatTimeMs(request.sentAt)} ${explainResult(request)}.`

function explainResult(request: RequestSummary): string {
  const { obstacle, isCommitted } = request
  if (obstacle === undefined) return formatResult(request)
  // The obstacle of a committed write did not hold at the time of the commit.
  const when = isCommitted ? `; at ${formatTimeMs(obstacle.at)},` : ', at a time when'
  return `${formatResult(request)}${when} ${obstacle.text}`
}

/** That the trace can rule out a commit in only one of the runs is no difference. */
const isAlike = (a: RequestSummary, b: RequestSummary): boolean =>
  a.state === b.state && isSameJson(answerOf(a), answerOf(b)) && !a.isCommitted === !b.isCommitted

const answerOf = ({ conclusion, result }: RequestSummary) =>
  (conclusion?.kind === 'succeeded' && conclusion.pairs) || result

const lookUp = (keys: Keys, key: string) => (Object.hasOwn(keys, key) ? keys[key] : undefined)

/** Reads the newest copy in the largest cluster, because a member that lags does not change a key. */
const readNewest = ({ clusters }: RunOutcome, key: string) => lookUp(clusters[0]?.keys ?? {}, key)

/** Formats a key on the running members. A member that is not running may have another value. */
function formatKey({ clusters }: RunOutcome, key: string): string {
  const holders = new Map<string | undefined, readonly string[]>()
  // Clusters of equal size are ordered by their terms. Another order must not look like a changed key.
  const byFirstMember = clusters.toSorted((a, b) => (`${a.members}` < `${b.members}` ? -1 : 1))
  for (const { members, stores } of byFirstMember) {
    for (const [index, member] of members.entries()) {
      const value = lookUp(stores[index] ?? {}, key)
      holders.set(value, [...(holders.get(value) ?? []), member])
    }
  }
  const clauses = [...holders].map(([value, members]) => {
    const text = value === undefined ? 'missing' : JSON.stringify(truncateValue(value))
    return `${text} on ${formatNameList(members)}`
  })
  return `${key} is ${clauses.join(', and ')}`
}

const MAX_REASON_LENGTH = 100

function describeOwnExits(own: RunOutcome, other: RunOutcome, verb: string): readonly string[] {
  const names = [...new Set(own.exits.map(({ machine }) => machine))]
    .filter((name) => !other.exits.some(({ machine }) => machine === name))
    .sort()
  const [reason, ...others] = new Set(
    names.map((name) => own.exits.find(({ machine }) => machine === name)?.reason),
  )
  const shared = reason && others.length === 0 ? ` (${truncate(reason, MAX_REASON_LENGTH)})` : ''
  return names.length === 0
    ? []
    : [
        `Unlike in the original run, etcd ${verb} with an error on ${formatNameList(names)}${shared}.`,
      ]
}

function formatResult(request: RequestSummary): string {
  const { call, conclusion, result, failure, isCommitted, committedAt } = request
  const unknown = `its client got only an error (${result})`
  if (committedAt !== undefined)
    return `was committed at ${formatTimeMs(committedAt)}, but ${unknown}`
  if (conclusion === null)
    return result === '' ? 'got no response' : `was still running (${result})`
  if (conclusion.kind === 'succeeded') {
    if (result === '' && !conclusion.pairs?.length) return 'succeeded'
    return call.access || conclusion.pairs?.length
      ? `returned ${formatReturned(call, conclusion, result)}`
      : `ended (${result})`
  }
  if (conclusion.kind === 'refused' && failure === null) return `was refused (${result})`
  if (!isInDoubt(conclusion) || call.access?.operation === 'read')
    return `failed (${result || 'no response'})`
  return isCommitted === false
    ? `was not committed, and ${unknown}`
    : `has an unknown outcome (${result})`
}

/** A smaller difference comes from the random timing of elections. */
const MIN_OUTAGE_DIFFERENCE_US = ms(500)

const sumOutages = ({ outages, endedAt }: RunOutcome, lacks: Outage['lacks']): Micros =>
  outages
    .filter((outage) => outage.lacks === lacks)
    .reduce((sum, { from, until }) => sum + (until ?? endedAt) - from, 0)

/** Rounds to tenths of a second, or to a larger unit from ten minutes on. */
const formatSeconds = (us: Micros): string =>
  us < minutes(10) ? `${Math.max(1, Math.round(us / ms(100))) / 10}s` : formatElapsed(us)

function formatOutages(outcome: RunOutcome, lacks: Outage['lacks']): string {
  const sum = sumOutages(outcome, lacks)
  const last = outcome.outages.at(-1)
  // The length of an outage that lasts depends on when the run ends.
  const length =
    last?.lacks === lacks && last.until === null
      ? `from ${formatSeconds(last.from)} on`
      : `for ${formatSeconds(sum)}`
  if (lacks === 'quorum') return sum === 0 ? 'always had a quorum' : `had no quorum ${length}`
  return sum === 0
    ? 'had a leader whenever it had a quorum'
    : `had a quorum but no leader ${length}`
}

const formatClusters = ({ clusters }: RunOutcome): string =>
  clusters
    .map(({ members, leader }) => {
      const others = formatNameList(members.filter((member) => member !== leader))
      if (leader === null) return `${others} ${members.length > 1 ? 'have' : 'has'} no leader`
      return others === '' ? `${leader} leads alone` : `${leader} leads ${others}`
    })
    .join(', and ') || 'no cluster is running'
