// Finds the cause of each error exit of etcd. An exit without one fails any run, even if a restart
// repairs it. A fault is a cause only if it has touched the process, its disk, or a host that it
// needed. docs/reference/exemptions.md shows the table.

import type { Cause } from '../../analysis/invariants/cause.ts'
import type { KnownBug } from '../../analysis/invariants/known-bugs.ts'
import { DNS_ERROR } from '../../base/text/dns-error.ts'
import type { SimTime } from '../../base/time.ts'
import { SEGMENT_ENTRIES } from '../../etcd/server/files/wal.ts'
import type { DiscoveryFailureReason } from '../../etcd/shared/discovery-event.ts'
import type { MemberFile } from '../../sim/host/disk.ts'
import { changesLog } from '../../world/actions/action-properties.ts'
import { listHosts } from '../../world/actions/role-aliases.ts'
import { isDiscoveryHost } from '../../world/host-roles.ts'
import { isEtcd } from '../../world/processes/is-etcd.ts'
import { type DiscoveryRequest, listRequestsOfRun } from '../engine/discovery-requests.ts'
import {
  type Disturbance,
  findRecovery,
  listDisturbances,
  SETTLE_US,
} from '../engine/disturbances.ts'
import { findLastReconfiguration } from '../engine/reconfigurations.ts'
import type { RecordOf } from '../engine/run-view.ts'
import { recordsOf } from '../engine/run-view.ts'
import type { Simulation } from '../engine/simulation.ts'
import { listErrorExits } from './evidence/error-exits.ts'
import { type AllowedExit, toCause } from './exemption.ts'
import { findProfile } from './known-bugs/data-dir.ts'
import { between } from './known-bugs/rule.ts'
import { explainStuckSince } from './recovery.ts'
import { findRemoval, hasOutdatedPeers } from './waivers.ts'

export type ErrorExit = ReturnType<typeof listErrorExits>[number]

/** What led to an exit. */
interface History extends ErrorExit {
  readonly run: Simulation
  /** The disturbances that began before the exit, in the order of their ends. */
  readonly earlier: readonly Disturbance[]
  /** The start of the process that has exited. */
  readonly start: RecordOf<'etcd.configured'>
  /** Returns the run's requests to the discovery service. */
  readonly listRequests: () => readonly DiscoveryRequest[]
  /** Returns why a peer was down while the process ran: for the cause of its own exit, or for a known bug. */
  readonly explainFailedPeer: () => Cause | undefined
}

/** Returns the cause for which a correct etcd exits after this history, if there is one. */
type Explanation = (history: History) => Cause | undefined

const endOf = ({ until, recoveredAt }: Disturbance) =>
  recoveredAt < Infinity ? recoveredAt : until

const listOwn = ({ machine, earlier }: History): readonly Disturbance[] =>
  earlier.filter(({ action }) => 'machine' in action && action.machine === machine)

const hadFullDisk: Explanation = (history) =>
  listOwn(history).findLast(
    ({ action, until }) => action.kind === 'full-disk' && until >= history.start.t,
  )?.cause

/** A member that has a log resolves no name before it serves. */
const hadDnsFault: Explanation = ({ machine, earlier, start }) =>
  (start.event.storedMemberId === '' ? earlier : []).findLast(
    ({ action, until }) =>
      action.kind === 'dns' && [machine, '*'].includes(action.from) && until >= start.t,
  )?.cause

const lostData: Explanation = (history) =>
  listOwn(history).findLast(({ action }) => changesLog(action))?.cause

/**
 * A leader has not applied the removal of the machine's former member, and still sends that member's
 * heartbeats to the same address. etcd 3.4 does not check for whom a message is meant.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, Process. Not compared with a run of real etcd.
 */
const gotPredecessorsHeartbeat: Explanation = ({ run, machine, start, at }) => {
  if (findProfile(run, machine, start.seq).checksMessageRecipient) return undefined
  const removals = recordsOf(run, 'member.removed').filter(({ t }) => t <= at)
  const removal = removals.findLast(
    ({ seq, event }) => event.peerMachine === machine && seq < start.seq,
  )
  const leader = recordsOf(run, 'raft.became-leader').findLast(({ t }) => t <= at)?.machine
  if (removal === undefined || leader === undefined) return undefined
  const isQueued = recordsOf(run, 'membership.queued', leader).some(({ t }) => t <= at)
  const isApplied = removals.some(
    (one) =>
      one.machine === leader && one.event.peerId === removal.event.peerId && one.seq < start.seq,
  )
  return isQueued && !isApplied ? toCause(removal) : undefined
}

const hadCorruptDisk: Explanation = (history) =>
  listOwn(history).findLast(({ action }) => action.kind === 'corrupt-disk')?.cause

/** Returns the step that has deleted a file, unless the member has served since. */
function findLoss(history: History, file: MemberFile): Cause | undefined {
  const { run, machine, start } = history
  const served = recordsOf(run, 'server.listening', machine).findLast(between(0, start.seq))
  return listOwn(history).findLast(
    ({ action, from }) =>
      action.kind === 'wipe' && action.file === file && from >= (served?.t ?? 0),
  )?.cause
}

const findRead = ({ run, machine, start }: History) =>
  recordsOf(run, 'data-dir.read', machine).find(between(start.seq))?.event

/** The member starts from a snapshot, and has lost its own database or the one that came with that snapshot. */
const lostDatabase: Explanation = (history) => {
  const { databaseIndex = 0, snapshotIndex = 0 } = findRead(history) ?? {}
  if (databaseIndex >= snapshotIndex) return undefined
  return findLoss(history, 'database') ?? findLoss(history, 'snapshot')
}

/** A log needs its snapshot only if one from the leader has left a gap in it, or a segment was purged. */
const lostSnapshot: Explanation = (history) => {
  const { run, machine, start } = history
  const hasGap =
    recordsOf(run, 'raft.snapshot-restored', machine).some(between(0, start.seq)) ||
    (findRead(history)?.commitIndex ?? 0) >= SEGMENT_ENTRIES
  return hasGap ? findLoss(history, 'snapshot') : undefined
}

/** Lists the disturbances of the machine, of the discovery service, or of the links between them. */
function listOnWayToDiscovery({ machine, earlier }: History): readonly Disturbance[] {
  const isInvolved = (host: string) => host === machine || host === '*' || isDiscoveryHost(host)
  return earlier.filter(({ action }) =>
    action.kind === 'partition'
      ? action.groups.filter((group) => group.some(isInvolved)).length > 1
      : listHosts(action).every(isInvolved),
  )
}

const isOfService = ({ action }: Disturbance): boolean => listHosts(action).every(isDiscoveryHost)

/** A host of the service that a step has stopped fails requests until it serves again. */
const lostDiscoveryRequest: Explanation = (history) =>
  listOnWayToDiscovery(history).findLast(
    (one) => (isOfService(one) ? one.recoveredAt : one.until) >= history.start.t,
  )?.cause

/** The registry shows an earlier attempt of this machine: that of another process, or a failed request. */
const repeatedDiscovery: Explanation = (history) => {
  const { run, machine, start, at } = history
  const hasServed = recordsOf(run, 'server.listening', machine).some(({ t }) => t <= at)
  const [first = start] = recordsOf(run, 'etcd.configured', machine)
  const isRepeated =
    first !== start ||
    history
      .listRequests()
      .some((one) => one.client === machine && one.hasFailed && one.endedAt <= at)
  const fault = listOnWayToDiscovery(history).find(({ recoveredAt }) => recoveredAt >= first.t)
  return lostData(history) ?? (isRepeated && !hasServed ? fault?.cause : undefined)
}

/** The discovery service of 2019 accepts a restarted peer's second registration, which a waiting machine counts twice. */
const sawPeerRestart: Explanation = ({ earlier, start, explainFailedPeer }) =>
  earlier.findLast((one) => !isOfService(one) && one.recoveredAt > Math.max(one.until, start.t))
    ?.cause ?? explainFailedPeer()

/** A joining machine may ask any member. A fault of the service affects only a member that waits for it. */
const missedPeers: Explanation = (history) => {
  const { machine, earlier, start, explainFailedPeer } = history
  const waits = history
    .listRequests()
    .filter((request) => request.client !== machine && request.endedAt + SETTLE_US >= start.t)
  const hasAffectedPeer = (one: Disturbance) =>
    isOfService(one)
      ? waits.some(({ at, endedAt }) => at <= one.recoveredAt && endedAt >= one.from)
      : one.recoveredAt >= start.t
  return earlier.findLast(hasAffectedPeer)?.cause ?? explainFailedPeer()
}

/** A join of etcd 0.4 needs a leader, and the members may still count one that a step has removed. */
const foundNoLeader: Explanation = (history) => {
  const { run, start, at } = history
  const outage = run.world.availability.outages.find(
    ({ from, until }) => from <= at && (until ?? at) >= start.t,
  )
  const removal =
    outage &&
    run
      .machines()
      .map(({ name }) => findRemoval(run, name, at))
      .find(Boolean)
  return missedPeers(history) ?? (removal && toCause(removal))
}

/** Returns the response in which a peer has sent its member list to a joining machine. */
const findMemberList = ({ run, machine, start, at }: History) =>
  recordsOf(run, 'http.responded', machine).find(
    ({ seq, t, event }) => seq > start.seq && t <= at && event.body.includes('peerURLs'),
  )

/** Returns the index up to which a peer's process had loaded or applied the log when it was asked for its members. */
function findIndexOfPeer(history: History): number {
  const { run, machine } = history
  const { from: peer = '', exchange } = findMemberList(history)?.event ?? {}
  const request = recordsOf(run, 'http.requested', machine).find(
    ({ event }) => event.exchange === exchange,
  )
  const start = recordsOf(run, 'etcd.configured', peer).findLast(between(0, request?.seq))
  const isKnown = between(start?.seq ?? 0, request?.seq)
  const read = recordsOf(run, 'data-dir.read', peer).findLast(isKnown)
  const applied = recordsOf(run, 'raft.applied', peer).findLast(isKnown)
  const hasStoredMembers = read && findProfile(run, peer, read.seq).readsMembersFromDatabase
  const loaded = hasStoredMembers ? read.event.databaseIndex : read?.event.snapshotIndex
  return Math.max(loaded ?? 0, applied?.event.index ?? 0)
}

const lastReconfiguration: Explanation = ({ run, at }) => {
  const step = findLastReconfiguration(run, at)
  return step && toCause(step)
}

/** A fault has kept the peers in `--initial-cluster` from answering, or all have been removed or moved. */
const lostAllPeers: Explanation = (history) => {
  const { run, machine, start, at } = history
  const isAtKnownUrl = (peer: string) =>
    recordsOf(run, 'etcd.configured', peer)
      .findLast(({ t }) => t < start.t)
      ?.event.peerUrls.some((url) => start.event.cluster.includes(url))
  const peers = run.world.membership.at(at)?.members.filter((peer) => peer !== machine) ?? []
  return (
    missedPeers(history) ?? (peers.some(isAtKnownUrl) ? undefined : lastReconfiguration(history))
  )
}

/** `--initial-cluster` differs from the committed member list, or the peer has not applied that list. */
const joinedChangedCluster: Explanation = (history) => {
  const { run, start, at } = history
  const peer = findMemberList(history)?.event.from ?? ''
  const { members = [], since = 0 } = run.world.membership.at(at) ?? {}
  const change = recordsOf(run, 'membership.applied').findLast(({ t }) => t <= since)
  const isBehind = findIndexOfPeer(history) < (change?.event.index ?? 0)
  if (!isBehind && members.includes(peer) && !hasOutdatedPeers(run, start, at)) return undefined
  return lastReconfiguration(history) ?? missedPeers(history)
}

const joinedOtherVersion: Explanation = (history) =>
  lostAllPeers(history) ??
  history.earlier.findLast(({ action }) => action.kind === 'upgrade')?.cause

/** A step forces a new cluster on a member that was added as a learner, and has not applied a promotion. */
const forcedLearner: Explanation = ({ run, machine, start }) => {
  const isOwn = ({ seq, event }: RecordOf<'member.learner-added' | 'member.promoted'>) =>
    seq < start.seq && event.peerId === start.event.storedMemberId
  const isLearner =
    recordsOf(run, 'member.learner-added').some(isOwn) &&
    !recordsOf(run, 'member.promoted', machine).some(isOwn)
  return isLearner && start.event.traits.includes('force-new-cluster') ? toCause(start) : undefined
}

/** A step has started a second etcd on a machine, whose first still ran. */
const startedTwice: Explanation = ({ run, machine, start }) => {
  const boot = recordsOf(run, 'machine.powered-on', machine).findLast(({ t }) => t <= start.t)
  const count = (kind: 'process.started' | 'process.exited') =>
    recordsOf(run, kind, machine)
      .filter(between(boot?.seq ?? 0, start.seq))
      .filter(({ event }) => isEtcd(event.program)).length
  return count('process.started') - count('process.exited') > 1 ? toCause(start) : undefined
}

/** A machine may also fail to join because a step has removed it from the cluster, or failed to add it. */
const orRemoval =
  (explain: Explanation): Explanation =>
  (history) => {
    const removal = findRemoval(history.run, history.machine, history.at)
    return explain(history) ?? (removal && toCause(removal))
  }

const fetchedNoMemberList: Explanation = (history) =>
  findMemberList(history) ? undefined : orRemoval(lostAllPeers)(history)

/** No fault explains the reasons that are missing here, because they lie in the configuration. */
const BY_DISCOVERY_FAILURE: Partial<Record<DiscoveryFailureReason, Explanation>> = {
  'service-unreachable': lostDiscoveryRequest,
  'service-error': lostDiscoveryRequest,
  'previously-registered': orRemoval(repeatedDiscovery),
  'duplicate-name': sawPeerRestart,
  'cluster-full': orRemoval(repeatedDiscovery),
  'no-peer-listed': orRemoval(repeatedDiscovery),
  'address-taken': orRemoval(repeatedDiscovery),
  'no-peer-answers': orRemoval(foundNoLeader),
}

/** For the exits without a `discovery.failed` event, by the error that etcd reports. */
const BY_ERROR: readonly (readonly [RegExp, Explanation])[] = [
  [/no space left on device/, hadFullDisk],
  [/walpb: crc mismatch/, hadCorruptDisk],
  // Peers refuse a member that has forgotten its log, or it notices the gap itself.
  [/has already been bootstrapped|tocommit\(\d+\) is out of range/, lostData],
  [/tocommit\(\d+\) is out of range/, gotPredecessorsHeartbeat],
  [/backend from snapshot/, lostDatabase],
  [/wal: slice bounds out of range|state\.commit \d+ is out of range/, lostSnapshot],
  // A proxy gives up reading the registry.
  [
    /^context deadline exceeded|^discovery: |^client: response is invalid json/,
    lostDiscoveryRequest,
  ],
  [/fail joining the cluster/, orRemoval(foundNoLeader)],
  [/cannot fetch cluster info/, fetchedNoMemberList],
  [DNS_ERROR, hadDnsFault],
  [/error validating peerURLs/, orRemoval(joinedChangedCluster)],
  [/incompatible with current running cluster/, joinedOtherVersion],
  [/removed all voters/, forcedLearner],
  [/address already in use/, startedTwice],
]

function explainExit(history: History): Cause | undefined {
  const { run, machine, at, reason } = history
  const failure = recordsOf(run, 'discovery.failed', machine).find(({ t }) => t === at)
  const explanations = failure
    ? [BY_DISCOVERY_FAILURE[failure.event.reason]]
    : BY_ERROR.flatMap(([pattern, explain]) => (pattern.test(reason) ? explain : []))
  return explanations.map((explain) => explain?.(history)).find(Boolean)
}

/** Removes the IDs, addresses and numbers in which two errors with the same cause differ. */
export const toExitKey = (reason: string): string => reason.replace(/[\da-f]*\d[\da-f]*/g, '')

const isSameError = (a: ErrorExit, b: ErrorExit) => toExitKey(a.reason) === toExitKey(b.reason)
export const isRepetition = (a: ErrorExit, b: ErrorExit) =>
  a.machine === b.machine && isSameError(a, b)

/** Returns the first exit of each machine with each error. */
export const listDistinctExits = (run: Simulation): readonly ErrorExit[] =>
  listErrorExits(run).filter((exit, _, all) => all.find((one) => isRepetition(one, exit)) === exit)

/**
 * Returns the first exit without a cause, and those that were allowed before it, without repetitions.
 * @param intended The exits of the baseline, or those that the scenario asserts. Each allows its error on one machine, which a fault may change.
 */
export function explainExits(run: Simulation, intended: readonly ErrorExit[]) {
  const exits = listErrorExits(run)
  const allowed: AllowedExit[] = []
  const shared = [...intended]
  const missing = intended.filter((one) => !exits.some((exit) => isRepetition(one, exit)))
  /** For each machine that a fault has made exit: why, and when it served again. */
  const outages = new Map<string, { readonly cause: Cause; readonly until: SimTime }>()
  let bug: KnownBug | undefined
  let requests: readonly DiscoveryRequest[] | undefined
  const listRequests = () => (requests ??= listRequestsOfRun(run))
  const findFault = (exit: ErrorExit) => {
    const { machine, at } = exit
    const start = recordsOf(run, 'etcd.configured', machine).findLast(({ t }) => t <= at)
    if (start === undefined) return undefined
    const outage = [...outages].find(([peer, { until }]) => peer !== machine && until >= start.t)
    const explainFailedPeer = () => {
      if (outage === undefined) bug ??= explainStuckSince(run, at)
      return (outage?.[1] ?? bug)?.cause
    }
    const earlier = listDisturbances(run)
      .filter(({ from }) => from <= at)
      .sort((a, b) => endOf(a) - endOf(b))
    const cause = explainExit({ ...exit, run, earlier, start, listRequests, explainFailedPeer })
    if (cause) outages.set(machine, { cause, until: findRecovery(run, machine, at) })
    return cause
  }
  const takeOver = (exit: ErrorExit) => {
    const usual = missing.find((one) => isSameError(one, exit) && shared.includes(one))
    if (usual) shared[shared.indexOf(usual)] = { ...usual, machine: exit.machine }
    return usual && citeBaseline(usual)
  }
  for (const exit of exits) {
    const usual = shared.find((one) => isRepetition(one, exit))
    const cause = usual ? citeBaseline(usual) : (findFault(exit) ?? takeOver(exit))
    if (cause === undefined) return { allowed, unexplained: exit }
    if (exits.find((one) => isRepetition(one, exit)) === exit)
      allowed.push({ kind: 'exit', machine: exit.machine, error: exit.reason, cause })
  }
  return { allowed }
}

const citeBaseline = ({ machine, at }: ErrorExit): Cause => ({
  at,
  text: `${machine} exits in the same way without faults`,
})
