// The outcome of a run as one value, and the difference between two outcomes in sentences.

import { formatAction } from '../../../analysis/render/format-action.ts'
import { truncateValue } from '../../../analysis/render/format-rpc.ts'
import { findClientOperations } from '../../../analysis/render/playback/client-operations.ts'
import {
  collectOutcomes,
  hasFailed,
  hasSucceeded,
  REQUEST_EVENT_KINDS,
} from '../../../analysis/requests/outcome.ts'
import { capitalize } from '../../../base/text/capitalize.ts'
import { formatElapsed } from '../../../base/text/format-time.ts'
import { formatNameList } from '../../../base/text/name-list.ts'
import { type Micros, ms, type SimTime } from '../../../base/time.ts'
import { hasV3Api } from '../../../base/version.ts'
import { clusterStatus, findNewestMember } from '../../../sim/host/cluster-status.ts'
import { isDiscoveryHost } from '../../../world/host-roles.ts'
import { isEtcd } from '../../../world/processes/is-etcd.ts'
import type { RunningMember } from '../../../world/view.ts'
import { formatTimeMs } from '../assertions/actual.ts'
import { readKeys } from '../cluster-view.ts'
import { listErrorExits } from '../evidence/system.ts'
import { listActiveMembers, recordsOf } from '../run-view.ts'
import type { Simulation } from '../simulation.ts'

/** What came of a run. Plain JSON data. */
export interface RunOutcome {
  readonly endedAt: SimTime
  /** The requests and commands of the steps, in the order of sending. */
  readonly requests: readonly RequestSummary[]
  /** The members that run at the end, grouped by their leader. The largest cluster comes first. */
  readonly clusters: readonly ClusterSummary[]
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
  readonly sentAt: SimTime
  readonly endedAt: SimTime | null
  readonly state: 'succeeded' | 'failed' | 'pending'
  /** A summary of the response or the error. */
  readonly result: string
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

/** A period in which the cluster had no leader with a quorum. */
export interface Outage {
  readonly from: SimTime
  /** Null if the outage lasts to the end of the run. */
  readonly until: SimTime | null
}

/** Returns the outcome of a run up to now. Needs the complete trace. */
export function readOutcome(simulation: Simulation): RunOutcome {
  return {
    endedAt: simulation.now,
    requests: listRequests(simulation),
    clusters: listClusters(listActiveMembers(simulation)),
    exits: listErrorExits(simulation),
    outages: listOutages(simulation),
  }
}

function listRequests(simulation: Simulation): readonly RequestSummary[] {
  const events = [...simulation.eventsOfKind(REQUEST_EVENT_KINDS, 'unrepeated')]
  const outcomes = collectOutcomes(events)
  return findClientOperations(events, []).flatMap(({ id, request: call, states }) => {
    const outcome = outcomes.get(id)
    if (outcome === undefined || outcome.action.kind === 'raw-request') return []
    const { action, sentAt, endedAt } = outcome
    const state = hasFailed(outcome) ? 'failed' : hasSucceeded(outcome) ? 'succeeded' : 'pending'
    const result = states.at(-1)?.text ?? ''
    const request = formatAction(action)
    const [, verb, target] = /^(write|read)s (.*)/.exec(call) ?? []
    const subject = verb === undefined ? `the request ${request}` : `the ${verb} of ${target}`
    return { id, request, subject, sentAt, endedAt, state, result }
  })
}

function listClusters(members: readonly RunningMember[]): readonly ClusterSummary[] {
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
  return [cluster, ...listClusters(notFollowing.filter((member) => !group.includes(member)))]
}

const OUTAGE_KINDS = new Set([
  'process.started',
  'process.exited',
  'machine.crashed',
  'machine.paused',
  'machine.resumed',
  'raft.became-leader',
  'raft.became-follower',
  'raft.leader-changed',
])

/**
 * Returns the periods, after the first election, in which no running leader was followed by a
 * running majority of the current voters. A leader that is cut off counts until it steps
 * down, so an outage may have been longer, but never shorter.
 */
function listOutages(simulation: Simulation): readonly Outage[] {
  const processes = new Map<string, number>()
  const paused = new Set<string>()
  /** The ID of the leader that each member follows, by its machine and name. A leader follows itself. */
  const members = new Map<string, { machine: string; id: string; leaderId: string }>()
  const isRunning = (machine: string) => (processes.get(machine) ?? 0) > 0 && !paused.has(machine)
  const changes = [
    ...simulation.eventsOfKind(OUTAGE_KINDS, 'unrepeated'),
    ...simulation.membership.history.map(({ since: t, voters }) => ({ t, voters })),
  ].sort((a, b) => a.t - b.t)
  // A follower of etcd 0.4 does not always report its leader. It counts while its process runs,
  // unless that process ends by giving up joining.
  const reportsLeader = hasV3Api(simulation.scenario.etcdVersion)
  const failedJoins = listErrorExits(simulation).filter(({ reason }) =>
    reason.includes('via given peers'),
  )
  const starts = recordsOf(simulation, 'process.started').filter(({ event }) =>
    isEtcd(event.program),
  )
  const failsToJoin = (voter: string, now: SimTime) =>
    failedJoins.some(
      ({ machine, at }) =>
        machine === voter &&
        at > now &&
        !starts.some((start) => start.machine === voter && start.t > now && start.t < at),
    )
  const outages: Outage[] = []
  let voters: readonly string[] = []
  let hadQuorum: boolean | undefined
  for (const [index, change] of changes.entries()) {
    if ('voters' in change) voters = change.voters
    else if (change.machine !== null && !isDiscoveryHost(change.machine)) {
      const { machine, event } = change
      const count = processes.get(machine) ?? 0
      if ('program' in event && isEtcd(event.program))
        processes.set(machine, Math.max(0, count + (event.kind === 'process.started' ? 1 : -1)))
      // The start of a process may lie in a fast-forwarded period.
      if ('term' in event) processes.set(machine, Math.max(1, count))
      if (event.kind === 'machine.crashed') processes.delete(machine)
      if (event.kind === 'machine.paused') paused.add(machine)
      else paused.delete(machine)
      if (event.kind === 'raft.became-leader' || event.kind === 'raft.leader-changed') {
        const leaderId = event.kind === 'raft.became-leader' ? event.memberId : event.peerId
        members.set(`${machine} ${event.name}`, { machine, id: event.memberId, leaderId })
      }
      if (event.kind === 'raft.became-follower') {
        const key = `${machine} ${event.name}`
        if (members.get(key)?.leaderId === event.memberId) members.delete(key)
      }
      for (const [key, member] of members) if (!processes.get(member.machine)) members.delete(key)
    }
    if (changes[index + 1]?.t === change.t) continue
    const running = [...members.values()].filter(({ machine }) => isRunning(machine))
    const follows = (voter: string, id: string) =>
      reportsLeader
        ? running.some(({ machine, leaderId }) => machine === voter && leaderId === id)
        : isRunning(voter) && !failsToJoin(voter, change.t)
    const countVoters = (id: string) => voters.filter((voter) => follows(voter, id)).length
    const hasQuorum = running.some(
      ({ id, leaderId }) => id === leaderId && 2 * countVoters(id) > voters.length,
    )
    if (hadQuorum === true && !hasQuorum) outages.push({ from: change.t, until: null })
    const ended = hadQuorum === false && hasQuorum && outages.pop()
    if (ended) outages.push({ ...ended, until: change.t })
    if (hasQuorum || hadQuorum !== undefined) hadQuorum = hasQuorum
  }
  return outages
}

/**
 * Describes how `outcome` differs from `original`. Each item says what happened, and then what
 * happened in the original run. The requests that both runs have sent come first, and then the
 * keys, the clusters, the exits and the outages.
 */
export function describeDifference(original: RunOutcome, outcome: RunOutcome): readonly string[] {
  const compare = (start: string, format: (one: RunOutcome) => string, again = '') =>
    format(outcome) === format(original)
      ? []
      : [`${start}${format(outcome)}. In the original run, ${again}${format(original)}.`]
  const sent = new Map(original.requests.map((request) => [request.id, request]))
  const keys = [original, outcome].flatMap(({ clusters }) => Object.keys(clusters[0]?.keys ?? {}))
  const hasStores = original.clusters.length > 0 && outcome.clusters.length > 0
  return [
    ...outcome.requests.flatMap((request) => {
      const before = sent.get(request.id)
      if (before === undefined || formatResult(before) === formatResult(request)) return []
      const subject = `${capitalize(request.subject)} at ${formatTimeMs(request.sentAt)}`
      return `${subject} ${formatResult(request)}. In the original run, it ${formatResult(before)}.`
    }),
    ...(hasStores ? [...new Set(keys)].sort() : [])
      .filter((key) => readNewest(outcome, key) !== readNewest(original, key))
      .flatMap((key) => compare('At the end, the key ', (one) => formatKey(one, key))),
    ...compare('At the end, ', formatClusters),
    ...describeOwnExits(outcome, original, 'exited'),
    ...describeOwnExits(original, outcome, 'did not exit'),
    ...(Math.abs(sumOutages(outcome) - sumOutages(original)) < MIN_OUTAGE_DIFFERENCE_US
      ? []
      : compare(
          'The cluster had ',
          (one) =>
            sumOutages(one) === 0
              ? 'no known loss of quorum'
              : `at least ${formatElapsed(sumOutages(one))} without a quorum`,
          'it had ',
        )),
  ]
}

const lookUp = (keys: Keys, key: string) => (Object.hasOwn(keys, key) ? keys[key] : undefined)

/** Reads the newest copy in the largest cluster, because a member that lags does not change a key. */
const readNewest = ({ clusters }: RunOutcome, key: string) => lookUp(clusters[0]?.keys ?? {}, key)

/** Formats a key on the running members. A member that is not running may have another value. */
function formatKey({ clusters }: RunOutcome, key: string): string {
  const holders = new Map<string | undefined, readonly string[]>()
  for (const { members, stores } of clusters) {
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

function describeOwnExits(own: RunOutcome, other: RunOutcome, verb: string): readonly string[] {
  const names = [...new Set(own.exits.map(({ machine }) => machine))]
    .filter((name) => !other.exits.some(({ machine }) => machine === name))
    .sort()
  return names.length === 0
    ? []
    : [`Unlike in the original run, etcd ${verb} with an error on ${formatNameList(names)}.`]
}

function formatResult({ subject, state, result }: RequestSummary): string {
  if (state === 'failed') return `failed (${result})`
  if (state === 'pending')
    return result === 'waiting' ? 'got no response' : `was still running (${result})`
  if (result === 'OK') return 'succeeded'
  return subject.startsWith('the request') ? `ended (${result})` : `returned "${result}"`
}

/** A smaller difference comes from the random timing of elections. */
const MIN_OUTAGE_DIFFERENCE_US = ms(500)

const sumOutages = ({ outages, endedAt }: RunOutcome): Micros =>
  outages.reduce((sum, { from, until }) => sum + (until ?? endedAt) - from, 0)

const formatClusters = ({ clusters }: RunOutcome): string =>
  clusters
    .map(({ members, leader }) => {
      const others = formatNameList(members.filter((member) => member !== leader))
      if (leader === null) return `${others} ${members.length > 1 ? 'have' : 'has'} no leader`
      return others === '' ? `${leader} leads alone` : `${leader} leads ${others}`
    })
    .join(', and ') || 'no member is running'
