// The known upstream bugs that keep a cluster from recovering. Each function returns the machines
// to which the whole chain of events has happened, each with the step or event that began it.

import { formatAction } from '../../../analysis/render/format-action.ts'
import { REMOVED_TERM } from '../../../base/term.ts'
import type { SimTime } from '../../../base/time.ts'
import { capabilitiesOf, hasV3Api } from '../../../base/version.ts'
import { routeOf } from '../../../etcd/api/route.ts'
import type { TokenView } from '../../../etcd/discovery/service/token-view.ts'
import { v3MembersPrefix } from '../../../etcd/discovery/v3/registry.ts'
import { REAL_GORAFT_RULES } from '../../../etcd/goraft/bug-hooks.ts'
import { INVALID_AUTH_OPTIONS } from '../../../etcd/server/boot/config-errors.ts'
import { lacksVersionTimeout, profileOf } from '../../../etcd/server/profile.ts'
import { memberKey } from '../../../etcd/v04/member.ts'
import { clusterStatus } from '../../../sim/host/cluster-status.ts'
import { compareLogs, type MemberView } from '../../../sim/host/member-view.ts'
import { disturbs } from '../../../world/actions/impact.ts'
import { isDiscoveryHost } from '../../../world/host-roles.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import type { RunningMember } from '../../../world/view.ts'
import { formMajority, raftVoters } from '../../../world/voters.ts'
import { findDisturbance, SLACK_US } from '../../engine/disturbances.ts'
import { readV3DiscoveryToken } from '../../engine/registry-view.ts'
import {
  listActiveMembers,
  listForcedStarts,
  type RecordOf,
  type RunView,
  recordsOf,
} from '../../engine/run-view.ts'
import { toCause } from '../exemption.ts'
import {
  between,
  findEnd,
  findKill,
  findSyncBound,
  hadTimeToSync,
  isEtcd04,
  type KnownBugRule,
  listCutOff,
  toVictim,
  type Victim,
} from './rule.ts'

export const STUCK_RULES: readonly KnownBugRule[] = [
  { name: 'registered-but-never-started', affects: hasV3Api, findVictims: findRejectedMembers },
  {
    name: 'discovery-watch-compacted',
    affects: (version) => capabilitiesOf(version).hasV3Discovery,
    findVictims: findMembersWithCompactedWatch,
  },
  {
    name: 'discovery-watch-without-leader',
    affects: (version) => capabilitiesOf(version).hasV3Discovery,
    findVictims: findMembersWatchingIsolatedHost,
  },
  { name: 'wal-without-members', affects: hasV3Api, findVictims: findMembersWithoutLog },
  {
    name: 'joiners-wait-for-each-other',
    affects: lacksVersionTimeout,
    findVictims: findDeadlockedJoiners,
  },
  {
    name: 'join-waits-for-frozen-peer',
    affects: lacksVersionTimeout,
    findVictims: findJoinersWithSilentPeer,
  },
  {
    name: 'shutdown-waits-for-frozen-peer',
    affects: lacksVersionTimeout,
    findVictims: findMembersStuckInShutdown,
  },
  { name: 'removed-before-commit-spread', affects: hasV3Api, findVictims: findRemovedButNeeded },
  {
    name: 'forced-start-undone',
    affects: (etcdVersion) =>
      hasV3Api(etcdVersion) && !profileOf({ etcdVersion }).readsVotersFromDatabase,
    findVictims: findUndoneForcedStarts,
  },
  { name: 'told-it-was-removed', affects: isEtcd04, findVictims: findMembersInRemovedTerm },
  { name: 'token-state-without-cluster', affects: isEtcd04, findVictims: findUsersOfSpentToken },
  {
    name: 'added-but-never-joined',
    affects: isEtcd04,
    findVictims: findMembersThatNeverJoined,
    needsQuorumLoss: true,
  },
  { name: 'stuck-snapshotting', affects: isEtcd04, findVictims: findMembersStuckAfterSnapshot },
  { name: 'logs-block-election', affects: isEtcd04, findVictims: findMembersWithBlockingLog },
  { name: 'removed-member-hangs', affects: isEtcd04, findVictims: findMembersHungAfterRemoval },
  { name: 'standby-without-cluster', affects: isEtcd04, findVictims: findStandbysWithoutCluster },
]

const machinesOf = (records: readonly TraceRecord[]): readonly string[] => [
  ...new Set(records.flatMap(({ machine }) => machine ?? [])),
]

const findLastStart = (run: RunView, machine: string) =>
  recordsOf(run, 'etcd.configured', machine).at(-1)

/** Returns the requests of a machine that got no response, or one of a failing server. */
function listLostRequests(run: RunView, machine: string | null) {
  const responses = recordsOf(run, 'http.responded', machine)
  const completed = new Set(
    responses.flatMap(({ event }) => (event.status < 500 ? event.exchange : [])),
  )
  return recordsOf(run, 'http.requested', machine).filter(
    ({ event }) => !completed.has(event.exchange),
  )
}

/**
 * A process registers, and loses the response to that or to its confirmation, or a later read times out,
 * or it is killed before it has applied an entry. Discovery then rejects the machine, which has no WAL, as a duplicate. A machine beyond the cluster size is
 * also rejected when it restarts, but the cluster does not wait for it.
 *
 * Source: etcd v3.4.23, v2discovery/discovery.go, ErrDuplicateID.
 */
function findRejectedMembers(run: RunView): readonly Victim[] {
  return machinesOf(recordsOf(run, 'discovery.failed')).flatMap((machine) => {
    const failures = recordsOf(run, 'discovery.failed', machine)
    const rejection = failures.find(({ event }) => event.reason === 'previously-registered')
    const isSurplus = failures.some(({ event }) => event.reason === 'cluster-full')
    if (!rejection || isSurplus || recordsOf(run, 'raft.applied', machine).length > 0) return []
    const lost = listLostRequests(run, machine)
    const [registration] = recordsOf(run, 'discovery.registered', machine)
    if (registration === undefined) {
      const write = lost.find(({ seq, event }) => event.method !== 'GET' && seq < rejection.seq)
      return write ? toVictim(write) : []
    }
    const endSeq = findEnd(run, registration)?.seq ?? rejection.seq
    const gaveUp = failures.some(({ seq, event }) => seq < endSeq && /^service-/.test(event.reason))
    // A failed DNS lookup has no `http.requested`.
    const failed = gaveUp ? [...recordsOf(run, 'http.failed', machine), ...lost] : []
    // A member that waits for its peers repeats a request that fails, unless a read has timed out.
    const wait = recordsOf(run, 'discovery.waiting', machine).find(
      between(registration.seq, endSeq),
    )
    const cause =
      findKill(run, registration) ??
      failed.find(between(registration.seq, wait?.seq ?? endSeq)) ??
      failed.filter(isTimedOutRead).find(between(registration.seq, endSeq))
    return cause && endSeq < rejection.seq ? toVictim(cause) : []
  })
}

const isTimedOutRead = ({ event }: RecordOf<'http.failed' | 'http.requested'>): boolean =>
  event.kind === 'http.failed' &&
  event.failure.endsWith('-timeout') &&
  (event.purpose === 'v2-size' || event.purpose === 'v2-list')

/**
 * A member waits in v3 discovery, and the service compacts its history beyond the revision of the
 * member's watch. A resumed or delayed watch then reaches the service, which cancels it. The member still
 * waits, although enough machines have registered.
 *
 * Source: etcd v3.7.1, v3discovery/discovery.go, getCluster and waitPeers; measured on 3.6 and 3.7.
 */
function findMembersWithCompactedWatch(run: RunView): readonly Victim[] {
  return run.members().flatMap(({ machine, view }) => {
    if (view.role !== 'discovering') return []
    const startSeq = findLastStart(run, machine)?.seq ?? 0
    const canceled = recordsOf(run, 'discovery.watch-canceled', machine).findLast(between(startSeq))
    if (canceled === undefined || !followsKnownRegistrations(run, canceled)) return []
    const { token, revision, compactRevision } = canceled.event
    if (!isComplete(run.registry(token)) || compactRevision <= revision) return []
    const compaction = recordsOf(run, 'journal.line').find(
      (line) =>
        isDiscoveryHost(line.machine) && Number(COMPACTED.exec(line.event.text)?.[1]) > revision,
    )
    const watches = recordsOf(run, 'http.requested', machine)
      .filter(between(startSeq, canceled.seq))
      .filter(({ event }) => event.path.endsWith('/Watch'))
    const created = recordsOf(run, 'http.responded', machine).find(
      ({ event }) => event.exchange === watches.at(-1)?.event.exchange,
    )
    if (!compaction || !created || created.seq < compaction.seq) return []
    const text = `the discovery service compacts its history beyond revision ${revision}`
    return { machine, cause: { ...toCause(compaction), text } }
  })
}

const isComplete = (token: TokenView | undefined): boolean =>
  Boolean(token?.size) && (token?.entries.length ?? 0) >= Number(token?.size)

const COMPACTED = /"finished scheduled compaction","compact-revision":(\d+)/

/** Returns true if a watch begins right after the registrations that its member has read, as it does in etcd. */
function followsKnownRegistrations(
  run: RunView,
  { machine, event: watch }: RecordOf<'discovery.watch-canceled'>,
): boolean {
  const known = recordsOf(run, 'discovery.peers-listed', machine).at(-1)?.event.peers ?? []
  const earlier = recordsOf(run, 'kv.changed').filter(
    ({ event }) =>
      event.key.startsWith(v3MembersPrefix(watch.token)) && event.revision < watch.revision,
  )
  return new Set(earlier.map(({ event }) => event.key)).size === known.length
}

/**
 * A member waits in v3 discovery, and its watch is open on a host that answers its pings. A fault
 * separates that host from the leader of the service, so it follows none, and it lacks a registration that
 * completes the token.
 *
 * Source: etcd v3.7.1, v3discovery/discovery.go, waitPeers; measured on 3.7.1.
 */
function findMembersWatchingIsolatedHost(run: RunView): readonly Victim[] {
  const { connectivity, network, activeFaults } = run.world
  const service = run.world.serviceMembers()
  const { leader } = clusterStatus(service)
  return [...network.exchanges.all()].flatMap(({ request, connection, target: host }) => {
    const machine = network.hosts[connection.clientHost]?.name ?? ''
    const storage = service.find((member) => member.machine === host)?.view
    if (request.purpose !== 'v3-watch' || leader === undefined || storage?.leader !== '') return []
    if (!connectivity.canHear(machine, host)) return []
    const token = recordsOf(run, 'discovery.waiting', machine).at(-1)?.event.token ?? ''
    if (!isComplete(run.registry(token)) || isComplete(readV3DiscoveryToken(storage, token)))
      return []
    const fault = activeFaults.find(({ action }) => disturbs(action, host, leader.machine))
    return fault ? { machine, cause: { at: fault.since, text: formatAction(fault.action) } } : []
  })
}

/**
 * A member creates its WAL, and its first entries never get there: a fault stops it before
 * it writes them, it loses power before it has synced them, or it rejects `--auth-token`. It restarts
 * without a member list, and no leader is elected afterwards.
 *
 * Source: etcd v3.4.23, etcdserver/raft.go, startNode and restartNode; measured on 3.4.23 and 3.5.30.
 */
function findMembersWithoutLog(run: RunView): readonly Victim[] {
  const crashes = recordsOf(run, 'cluster.bootstrapped').flatMap(({ machine, seq, t }) => {
    const crash = recordsOf(run, 'machine.crashed', machine).find(between(seq))
    const losesEntries =
      crash !== undefined &&
      crash.event.disk !== 'kept' &&
      crash.t <= t + findSyncBound(run, machine, t) &&
      !recordsOf(run, 'raft.leader-changed', machine).some(between(seq))
    return losesEntries ? [crash] : []
  })
  const failedStarts = recordsOf(run, 'etcd.failed').filter(
    ({ event }) => event.error === INVALID_AUTH_OPTIONS,
  )
  const halts = recordsOf(run, 'disk.step').filter(
    (step) => /^create-(wal|buckets)$/.test(step.event.step) && findKill(run, step)?.t === step.t,
  )
  const victims = [...crashes, ...halts, ...failedStarts].filter(({ machine, seq }) => {
    const view = run.members().find((member) => member.machine === machine)?.view
    return (
      view?.lastIndex === 0 &&
      view.clusterId !== null &&
      !recordsOf(run, 'raft.became-leader').some(
        (election) => election.event.clusterId === view.clusterId && election.seq > seq,
      )
    )
  })
  return victims.map((cause) => toVictim(cause))
}

/**
 * A joining member binds its peer port, asks every member for its version, and only then serves the
 * port. The victims are the joiners whose requests form a cycle, and those that wait for them.
 *
 * Source: etcd v3.5.30, embed/etcd.go, StartEtcd; etcdserver/cluster_util.go, getVersion; measured.
 */
function findDeadlockedJoiners(run: RunView): readonly Victim[] {
  const joiners = run
    .members()
    .flatMap(({ machine, view }) => (view.joinWait ? { machine, ...view.joinWait } : []))
  const leadsToCycle = (request: number, seen: readonly number[]): boolean => {
    if (seen.includes(request)) return true
    const peer = joiners.find(({ unanswered }) => unanswered.includes(request))
    return peer !== undefined && leadsToCycle(peer.request, [...seen, request])
  }
  return joiners.flatMap(({ machine, request }) => {
    const start = findLastStart(run, machine)
    return start && leadsToCycle(request, []) ? toVictim(start) : []
  })
}

/**
 * A removal is committed, and the removed member stops. A fault has kept the commit index from
 * another member, or that member has lost it when it was killed or lost power, since the WAL only
 * buffers a new commit index. It therefore still counts the removed member. Restarting the removed
 * member does not help if its log is longer: it refuses its vote, and as it knows of its removal, it
 * never campaigns.
 *
 * Source: etcd-io/raft, doc.go, "Implementation notes", on removing a member from a cluster of two.
 */
function findRemovedButNeeded(run: RunView): readonly Victim[] {
  const members = run.members().filter(({ machine }) => !isDiscoveryHost(machine))
  const removals = recordsOf(run, 'member.removed')
  return removals.flatMap((removal) => {
    const { machine, seq, t } = removal
    const { peerId, peerMachine } = removal.event
    const index = recordsOf(run, 'membership.applied', machine).find(between(seq))?.event.index ?? 0
    const exit = findEnd(run, { machine: peerMachine, seq })
    if (exit === undefined) return []
    const restarted = members.find((member) => member.machine === peerMachine)?.view
    const isUnaware = ({ machine: survivor, view }: (typeof members)[number]): boolean => {
      const own = removals.find((one) => one.machine === survivor && one.event.peerId === peerId)
      const hosts = [survivor, machine, peerMachine]
      const fault = own ? findKill(run, own) : findDisturbance(run, hosts, t, exit.t)
      const getsNoVote =
        restarted === undefined ||
        (restarted.appliedIndex >= index && restarted.lastIndex > view.lastIndex)
      return fault !== undefined && view.commitIndex < index && getsNoVote
    }
    return members.some(isUnaware)
      ? [peerMachine, ...findBlockedJoiners(run, peerId, exit.seq)].map((one) =>
          toVictim(removal, one),
        )
      : []
  })
}

/** Returns the machines that cannot join because a peer still lists the removed member. */
function findBlockedJoiners(run: RunView, removedId: string, exitSeq: number): readonly string[] {
  const failures = recordsOf(run, 'etcd.failed').filter(
    ({ seq, event: { error } }) =>
      seq > exitSeq &&
      error.includes(`&{ID:${removedId} `) &&
      error.endsWith('member count is unequal'),
  )
  return machinesOf(failures).filter(
    (machine) => recordsOf(run, 'raft.applied', machine).length === 0,
  )
}

/** Returns the machine as a victim if a fault still silences one of the peers that it has asked. */
function findSilentPeer(
  run: RunView,
  machine: string,
  peers: readonly string[],
): readonly Victim[] {
  return run.world.activeFaults
    .filter(({ action }) => peers.some((peer) => disturbs(action, machine, peer)))
    .map(({ since, action }) => ({ machine, cause: { at: since, text: formatAction(action) } }))
}

/**
 * A joining member asks every member for its version, and one of them is frozen. If one loses power
 * instead of answering, the wait lasts until TCP's keep-alive gives up, after about three minutes.
 *
 * Source: etcd v3.5.30, etcdserver/cluster_util.go, isCompatibleWithCluster; measured.
 */
function findJoinersWithSilentPeer(run: RunView): readonly Victim[] {
  const { exchanges, hosts } = run.world.network
  return run.members().flatMap(({ machine, view: { joinWait } }) => {
    const exchange = joinWait && exchanges.get(joinWait.request)
    const peer = exchange && hosts[exchange.connection.serverHost]
    return peer ? findSilentPeer(run, machine, [peer.name]) : []
  })
}

/**
 * A former leader shuts down while its version monitor waits for a peer that is frozen, or has
 * been cut off since the connection was opened, or is still in discovery.
 *
 * Source: etcd v3.5.30, etcdserver/server.go, run and monitorVersions; measured.
 */
function findMembersStuckInShutdown(run: RunView): readonly Victim[] {
  const { members, removed } = run.world.membership.current
  // The peer may have been removed since it was asked.
  const peers = [...members, ...Object.keys(removed)]
  const waiting = run.members().filter(({ view }) => view.shutdown === 'awaits-version')
  return waiting.flatMap((member) => [
    ...findSilentPeer(run, member.machine, peers),
    ...findDiscoveringPeer(run, member),
  ])
}

/** A peer binds its port before discovery, and answers a request for its version only afterwards. */
function findDiscoveringPeer(run: RunView, { machine, view }: RunningMember): readonly Victim[] {
  const { exchanges, hosts } = run.world.network
  const exchange = view.versionRequest && exchanges.get(view.versionRequest)
  const peer = exchange ? hosts[exchange.connection.serverHost]?.name : undefined
  const asked = run.members().find((one) => one.machine === peer && one.view.role === 'discovering')
  const start = asked && recordsOf(run, 'etcd.started', asked.machine).at(-1)
  return start ? [toVictim(start, machine)] : []
}

/**
 * A candidate that was never removed asks a member that has not applied the candidate's join since
 * it started. The candidate adopts the term of the reply, and passes it on to its peers.
 *
 * Source: etcd v0.4.9, goraft, server.go, processRequestVoteRequest.
 */
function findMembersInRemovedTerm(run: RunView): readonly Victim[] {
  const adoptions = recordsOf(run, 'raft.term-started').filter(
    ({ event }) => event.term === REMOVED_TERM,
  )
  const [first] = adoptions
  if (first === undefined) return []
  const isEarlier = between(0, first.seq)
  const isCandidate = ({ event }: { readonly event: { readonly peerName: string } }) =>
    event.peerName === first.event.name
  const knownPeers = recordsOf(run, 'member.added', first.machine).filter(isEarlier)
  const hasUnawarePeer = knownPeers.some(({ event: { peerMachine } }) => {
    const start = recordsOf(run, 'etcd.configured', peerMachine).findLast(isEarlier)
    if (start === undefined || peerMachine === first.machine) return false
    // The reply was made after the candidacy began, so what the peer learned later does not count.
    const candidacy = recordsOf(run, 'raft.became-candidate', first.machine).findLast(isEarlier)
    const joins = recordsOf(run, 'member.added', peerMachine).filter(isCandidate)
    return !joins.some(between(start.seq, candidacy?.seq))
  })
  const wasRemoved = recordsOf(run, 'member.removed').filter(isEarlier).some(isCandidate)
  const cause = findDisturbance(run, machinesOf(recordsOf(run, 'etcd.configured')), 0, first.t)
  if (!cause || !hasUnawarePeer || wasRemoved) return []
  return machinesOf(adoptions).map((machine) => ({ machine, cause }))
}

/**
 * A process registers for discovery, and later applies the removal of its member, or learns of that from
 * a vote reply. It hangs even if a later entry adds the member again. It ignores the removals that were
 * committed before it joined.
 *
 * Source: etcd v0.4.9, server/peer_server.go, asyncRemove and Stop; recording active-size-changes.
 */
function findMembersHungAfterRemoval(run: RunView): readonly Victim[] {
  return run.members().flatMap(({ machine, view }) => {
    const isSinceStart = between(findLastStart(run, machine)?.seq ?? 0)
    const hasRegistered = recordsOf(run, 'discovery.registered', machine).some(isSinceStart)
    if (view.role !== 'stopped' || !hasRegistered) return []
    const removals = recordsOf(run, 'store.changed').filter(
      ({ event }) => event.operation === 'delete' && event.key === memberKey(view.name),
    )
    const hasJoined = recordsOf(run, 'cluster.join-accepted', machine).some(isSinceStart)
    const precedesJoin = ({ event }: RecordOf<'store.changed'>) =>
      hasJoined &&
      removals.some((one) => one.event.storeIndex === event.storeIndex && !isSinceStart(one))
    const own = removals.findLast(
      (one) => one.machine === machine && isSinceStart(one) && !precedesJoin(one),
    )
    const hasGoneOn = recordsOf(run, 'raft.applied', machine).some(({ t }) => t > (own?.t ?? 0))
    const cause = view.term === REMOVED_TERM ? removals.at(-1) : !hasGoneOn && own
    return cause ? toVictim(cause, machine) : []
  })
}

/**
 * The machine that creates `_state` misses the response, or is killed before it becomes the leader.
 * Every later attempt finds `_state`, so no machine ever leads.
 *
 * Source: etcd v0.4.9, discovery/discovery.go, Do.
 */
function findUsersOfSpentToken(run: RunView): readonly Victim[] {
  const users = machinesOf(recordsOf(run, 'discovery.registered'))
  const leaders = machinesOf(recordsOf(run, 'raft.became-leader'))
  const [found] = recordsOf(run, 'discovery.state-found')
  if (found === undefined || users.some((machine) => leaders.includes(machine))) return []
  const [created] = recordsOf(run, 'discovery.state-created')
  const lost = users.flatMap((machine) => listLostRequests(run, machine))
  const cause = created
    ? findKill(run, created)
    : lost.find(({ seq, event }) => seq < found.seq && routeOf(event).path.endsWith('/_state'))
  return cause ? users.map((machine) => toVictim(cause, machine)) : []
}

/**
 * The cluster commits the join of a machine, which misses the response or loses its log in a power
 * failure. The machine starts again without a log, and its later requests to join fail.
 *
 * Source: etcd v0.4.9, server/join_command.go. The power failure is measured, in bug-added-but-never-joined.
 */
function findMembersThatNeverJoined(run: RunView): readonly Victim[] {
  const additions = recordsOf(run, 'member.added')
  return [...new Set(additions.map(({ event }) => event.peerMachine))].flatMap((machine) => {
    const addedSeq = additions.find(({ event }) => event.peerMachine === machine)?.seq ?? 0
    const start = findLastStart(run, machine)
    const joins = [
      ...recordsOf(run, 'cluster.created', machine),
      ...recordsOf(run, 'cluster.join-accepted', machine),
    ]
    if (start?.event.storedMemberId !== '' || joins.some(between(start.seq))) return []
    const lastJoin = joins.toSorted((a, b) => a.seq - b.seq).at(-1)
    if (lastJoin && recordsOf(run, 'raft.applied', machine).some(between(lastJoin.seq))) return []
    const lost = listLostRequests(run, machine).filter(
      ({ event }) => routeOf(event).path === '/join',
    )
    const cause = lastJoin ? findKill(run, lastJoin) : lost.findLast(between(0, addedSeq))
    return cause ? toVictim(cause) : []
  })
}

/**
 * A member accepts the offer of a snapshot, and stays in the snapshotting state until it sees a higher
 * term. A fault then makes it miss that snapshot or fall behind a later one, which it needs and rejects. It also falls behind
 * if the leader compacts its log before a heartbeat has carried the next entries. In that state it
 * never campaigns, so it cannot replace a leader that is lost or cut off.
 *
 * Source: etcd v0.4.9, goraft, server.go, snapshotLoop; measured, bug-stuck-snapshotting.
 */
function findMembersStuckAfterSnapshot(run: RunView): readonly Victim[] {
  const leader = recordsOf(run, 'raft.became-leader').findLast(
    ({ machine }) => !isDiscoveryHost(machine),
  )?.machine
  const snapshots = recordsOf(run, 'raft.snapshot-taken', leader)
  const isLeaderLost = !listActiveMembers(run).some(
    ({ machine, view }) => view.role === 'leader' && !listCutOff(run).includes(machine),
  )
  return run.members().flatMap(({ machine, view }) => {
    const accepted = recordsOf(run, 'raft.snapshot-awaited', machine).at(-1)
    if (view.role !== 'snapshotting' || accepted === undefined) return []
    if (recordsOf(run, 'raft.term-started', machine).some(between(accepted.seq))) return []
    const sent = recordsOf(run, 'raft.snapshot-sent').find(
      ({ seq, event }) => seq > accepted.seq && event.peerMachine === machine,
    )
    if (sent && isLeaderLost) return toVictim(sent, machine)
    const needed = snapshots.find(({ event }) => event.index > view.lastIndex)
    if (needed === undefined) return []
    // Only a fault counts that came after the member's last entry, and before the leader's snapshot.
    const since = Math.max(accepted.t, recordsOf(run, 'raft.appended', machine).at(-1)?.t ?? 0)
    const until = Math.max(since, needed.t) + SLACK_US
    const isOvertaken = wasCompactedBeforeHeartbeat(run, leader, view.lastIndex + 1, accepted.t)
    const cause = isOvertaken
      ? toCause(needed)
      : findDisturbance(run, [machine, needed.machine], since, until)
    return cause ? { machine, cause } : []
  })
}

/**
 * Returns true if the leader took a snapshot that includes an entry almost as soon as it could have
 * sent that entry: within two heartbeat intervals, of which one allows for latency.
 * @param since The time from which the follower could receive the entry.
 */
function wasCompactedBeforeHeartbeat(
  run: RunView,
  leader: string | null | undefined,
  index: number,
  since: SimTime,
): boolean {
  const includesEntry = ({ event }: { readonly event: { readonly index: number } }) =>
    event.index >= index
  const applied = recordsOf(run, 'raft.applied', leader).find(includesEntry)
  const heartbeatUs = recordsOf(run, 'etcd.configured', leader).at(-1)?.event.heartbeatUs ?? 0
  const deadline = Math.max(since, applied?.t ?? 0) + 2 * heartbeatUs
  return recordsOf(run, 'raft.snapshot-taken', leader).some(
    (snapshot) => includesEntry(snapshot) && snapshot.t >= since && snapshot.t <= deadline,
  )
}

/**
 * A member has a longer log than the member whose last entry is the newest. Raft would let it vote
 * for that member, but goraft does not, and no other connected member can get a majority either.
 *
 * Source: etcd v0.4.9, goraft, server.go, processRequestVoteRequest; measured, bug-logs-block-election.
 */
function findMembersWithBlockingLog(run: RunView): readonly Victim[] {
  // A standby or a member that has stopped still has its log, but does not vote.
  const { following, notFollowing } = clusterStatus(listActiveMembers(run))
  const cutOff = listCutOff(run)
  const members = [...following, ...notFollowing].filter(({ machine }) => !cutOff.includes(machine))
  const views = members.map(({ view }) => view)
  const { connectivity, membership } = run.world
  const canWin = ({ machine: candidate, view: own }: RunningMember): boolean => {
    const votes = members.filter(
      ({ machine, view }) => connectivity.isConnected(machine, candidate) && acceptsLog(view, own),
    )
    return own.lastIndex > 0 && formMajority(votes, raftVoters(own, membership))
  }
  const [newest] = views.toSorted((a, b) => compareLogs(b, a))
  const election = recordsOf(run, 'raft.became-leader').findLast(
    ({ event }) => event.clusterId === newest?.clusterId && event.term === newest.lastTerm,
  )
  if (!newest || !election || members.some(canWin)) return []
  return members.flatMap((one) =>
    acceptsLog(one.view, newest) ? [] : toVictim(election, one.machine),
  )
}

const lastTermOf = ({ lastTerm = 0 }: MemberView): number => lastTerm

/** Returns true if a correct voter finds the log up to date. Only goraft refuses a newer, shorter log. */
export const acceptsLog = (voter: MemberView, candidate: MemberView): boolean =>
  (voter.getV3 !== undefined && lastTermOf(candidate) > lastTermOf(voter)) ||
  REAL_GORAFT_RULES.mayGrantVote({
    candidate: candidate.name,
    candidateLastIndex: candidate.lastIndex,
    candidateLastTerm: lastTermOf(candidate),
    votedFor: '',
    ownLastIndex: voter.lastIndex,
    ownLastTerm: lastTermOf(voter),
  })

/**
 * `--force-new-cluster` appends the removals of the other members to the WAL, without the commit
 * index that covers them. A member that restarts before it has synced its first election has the old voters again.
 *
 * Source: etcd v3.4.23, etcdserver/raft.go, restartAsStandaloneNode.
 */
function findUndoneForcedStarts(run: RunView): readonly Victim[] {
  return listForcedStarts(run).flatMap((start) => {
    const { machine, seq } = start
    const elections = recordsOf(run, 'raft.became-leader', machine).filter(between(seq))
    const view = run.members().find((member) => member.machine === machine)?.view
    if (view === undefined || view.isLearner) return []
    const voters = raftVoters(view, run.world.membership)
    const isUndone =
      start.event.bootstrapMode === 'restart' &&
      voters.count > 1 &&
      recordsOf(run, 'etcd.configured', machine).some(between(seq)) &&
      !elections.some((election) => hadTimeToSync(run, election))
    // Without the bug, the absence of the old voters would not matter.
    return isUndone ? voters.listMachines().map((voter) => toVictim(start, voter)) : []
  })
}

/**
 * The last request before a machine becomes a standby fails, so it has no member list. Later syncs
 * ask only the listed members.
 *
 * Source: etcd v0.4.9, server/standby_server.go, SyncCluster and monitorCluster; measured,
 * bug-standby-without-cluster.
 */
function findStandbysWithoutCluster(run: RunView): readonly Victim[] {
  return run.members().flatMap(({ machine, view }) => {
    const [start] = recordsOf(run, 'standby.started', machine).filter(
      ({ event }) => event.leaderUrl === '',
    )
    if (start === undefined || view.standby?.peerUrls.length !== 0) return []
    const failure = recordsOf(run, 'http.failed', machine).findLast(({ t }) => t <= start.t)
    return failure && failure.t >= start.t - SLACK_US ? toVictim(failure) : []
  })
}
