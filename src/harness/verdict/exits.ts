// Decides which error exits of etcd a fault can explain. Any other fails a search, even if a restart
// repairs it. A fault explains an exit only if it has touched the cause: the process, its disk, or a
// host to which it sent requests. docs/reference/search.md shows the table.

import { DNS_ERROR } from '../../base/text/dns-error.ts'
import { type SimTime, seconds } from '../../base/time.ts'
import type { DiscoveryFailureReason } from '../../etcd/shared/discovery-event.ts'
import { maxStallAfter } from '../../sim/network/link.ts'
import type { Fault } from '../../world/actions/action.ts'
import { changesDisk, endsEtcd, isFault, isHarmful } from '../../world/actions/action-properties.ts'
import { type Effect, isEffective } from '../../world/actions/effects.ts'
import { listHosts } from '../../world/actions/role-aliases.ts'
import { isDiscoveryHost } from '../../world/host-roles.ts'
import { isEtcd } from '../../world/processes/is-etcd.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import { recordsOf } from '../engine/run-view.ts'
import type { Simulation } from '../engine/simulation.ts'
import { listErrorExits } from './evidence/system.ts'
import { explainStuckSince } from './recovery.ts'
import { findLastingChange, readReconfiguration } from './waivers.ts'

type ErrorExit = ReturnType<typeof listErrorExits>[number]

/** A period in which a step has disturbed some hosts. */
interface Disturbance extends Pick<Effect, 'action' | 'origin'> {
  readonly from: SimTime
  /** The end of the step's effect, and of TCP's backoff after it. */
  readonly until: SimTime
  /** Later than `until` if the step has ended etcd, which took longer to serve again. */
  readonly recoveredAt: SimTime
}

/** What led to an exit. */
interface History {
  readonly machine: string
  /** The disturbances that began before the exit. */
  readonly earlier: readonly Disturbance[]
  /** The start of the process that has exited. */
  readonly startedAt: SimTime
  /** The start of the machine's first etcd process. */
  readonly firstStartedAt: SimTime
  /** True if etcd has opened its ports on the machine before, and so had a data directory. */
  readonly hasServed: boolean
  /** True if, while the process ran, a peer was still down after an exit that a fault explains, or a known bug keeps one out. */
  readonly hadFailedPeer: boolean
  /** True if the clients of a workload may have added and removed members, or a step has failed to. */
  readonly hasOtherMembers: boolean
}

/** Returns true if a correct etcd can exit after this history. */
type Explanation = (history: History) => boolean

const listOwn = ({ machine, earlier }: History): readonly Disturbance[] =>
  earlier.filter(({ action }) => 'machine' in action && action.machine === machine)

const hadFullDisk: Explanation = (history) =>
  listOwn(history).some(
    ({ action, until }) => action.kind === 'full-disk' && until >= history.startedAt,
  )

const hadDnsFault: Explanation = ({ machine, earlier, startedAt }) =>
  earlier.some(
    ({ action, until }) =>
      action.kind === 'dns' && [machine, '*'].includes(action.from) && until >= startedAt,
  )

const lostData: Explanation = (history) =>
  listOwn(history).some(({ action }) => changesDisk(action))

/** Lists the disturbances of the machine, of the discovery service, or of the links between them. */
function listOnWayToDiscovery({ machine, earlier }: History): readonly Disturbance[] {
  const isInvolved = (host: string) => host === machine || host === '*' || isDiscoveryHost(host)
  return earlier.filter(({ action }) =>
    action.kind === 'partition'
      ? action.groups.filter((group) => group.some(isInvolved)).length > 1
      : listHosts(action).every(isInvolved),
  )
}

const lostDiscoveryRequest: Explanation = (history) =>
  listOnWayToDiscovery(history).some(({ until }) => until >= history.startedAt)

/** The registry shows an earlier attempt of this machine, or others have taken its place. */
const repeatedDiscovery: Explanation = (history) =>
  lostData(history) ||
  (!history.hasServed &&
    listOnWayToDiscovery(history).some(({ recoveredAt }) => recoveredAt >= history.firstStartedAt))

/** The discovery service of 2019 accepts a restarted peer's second registration, which a waiting machine counts twice. */
const sawPeerRestart: Explanation = ({ earlier, startedAt, hadFailedPeer }) =>
  hadFailedPeer ||
  earlier.some(({ until, recoveredAt }) => recoveredAt > Math.max(until, startedAt))

/** A joining machine may ask any member. */
const missedPeers: Explanation = ({ earlier, startedAt, hadFailedPeer }) =>
  hadFailedPeer || earlier.some(({ recoveredAt }) => recoveredAt >= startedAt)

/** The flags or the version of a joining machine no longer fit its cluster, or a peer is behind. */
const joinedChangedCluster: Explanation = (history) =>
  missedPeers(history) ||
  history.hasOtherMembers ||
  history.earlier.some(({ action }) => action.kind === 'upgrade')

/** No fault explains the reasons that are missing here, because they lie in the configuration. */
const BY_DISCOVERY_FAILURE: Partial<Record<DiscoveryFailureReason, Explanation>> = {
  'service-unreachable': lostDiscoveryRequest,
  'service-error': lostDiscoveryRequest,
  'previously-registered': repeatedDiscovery,
  'duplicate-name': sawPeerRestart,
  'cluster-full': repeatedDiscovery,
  'no-peer-listed': repeatedDiscovery,
  'address-taken': repeatedDiscovery,
  'no-peer-answers': missedPeers,
}

/** For the exits without a `discovery.failed` event, by the error that etcd reports. */
const BY_ERROR: readonly (readonly [RegExp, Explanation])[] = [
  [/no space left on device/, hadFullDisk],
  // Peers refuse a member that has forgotten its log, or it notices the gap itself.
  [/has already been bootstrapped|tocommit\(\d+\) is out of range/, lostData],
  // A proxy gives up reading the registry.
  [/^context deadline exceeded|^discovery: /, lostDiscoveryRequest],
  [/fail joining the cluster/, missedPeers],
  // A `member update` that has timed out may leave a listed URL at which nobody listens.
  [/cannot fetch cluster info/, (history) => missedPeers(history) || history.hasOtherMembers],
  [/error validating peerURLs|incompatible with current running cluster/, joinedChangedCluster],
  // A step forces a new cluster on a learner, because its promotion has failed.
  [/removed all voters/, ({ hasOtherMembers }) => hasOtherMembers],
  [DNS_ERROR, hadDnsFault],
  // Only a step starts a second etcd, after a fault has kept the first from ending.
  [/address already in use/, () => true],
]

/** Removes the IDs, addresses and numbers in which two errors with the same cause differ. */
export const toExitKey = (reason: string): string => reason.replace(/[\da-f]*\d[\da-f]*/g, '')

/** @param intended The keys of the exits that the baseline has too. */
export function findUnexplainedExit(
  simulation: Simulation,
  intended: readonly string[],
): ErrorExit | undefined {
  const exits = listErrorExits(simulation).filter(
    ({ reason }) => !intended.includes(toExitKey(reason)),
  )
  if (exits.length === 0) return undefined
  const failures = recordsOf(simulation, 'discovery.failed')
  const starts = recordsOf(simulation, 'etcd.configured')
  const listening = recordsOf(simulation, 'server.listening')
  const disturbances = listDisturbances(simulation)
  const failedChanges = recordsOf(simulation, 'action.applied').filter(
    ({ event }) => readReconfiguration(simulation, event.action)?.isDone === false,
  )
  let isStuckByBug = false
  /** For each machine with an explained exit, the time at which it served again. */
  const downUntil = new Map<string, SimTime>()
  for (const exit of exits) {
    const { machine, at, reason } = exit
    const isEarlier = (record: TraceRecord) => record.machine === machine && record.t <= at
    const failure = failures.find((record) => record.machine === machine && record.t === at)
    const explain = failure
      ? BY_DISCOVERY_FAILURE[failure.event.reason]
      : BY_ERROR.find(([pattern]) => pattern.test(reason))?.[1]
    const startedAt = starts.findLast(isEarlier)?.t ?? at
    const hasFailedChange = failedChanges.some(({ t }) => t <= at)
    isStuckByBug ||= explainStuckSince(simulation, at) !== undefined
    const history = {
      machine,
      earlier: disturbances.filter(({ from }) => from <= at),
      startedAt,
      firstStartedAt: starts.find(isEarlier)?.t ?? at,
      hasServed: listening.some(isEarlier),
      hasOtherMembers:
        simulation.world.startedWorkloads.some(({ config }) => config.mix.membership) ||
        hasFailedChange,
      hadFailedPeer:
        isStuckByBug ||
        [...downUntil].some(([peer, until]) => peer !== machine && until >= startedAt),
    }
    // If a fault has kept one step from its work, the later ones may leave a machine unable to start.
    const change = exit.code === 1 ? findLastingChange(simulation, machine, at) : undefined
    const isLeftByStep = change === 'removed' || (change !== undefined && hasFailedChange)
    if (!isLeftByStep && !explain?.(history)) return exit
    downUntil.set(machine, findRecovery(listening, machine, at))
  }
  return undefined
}

/** The time for a member that has opened its ports to elect a leader, or to catch up with one. */
const SETTLE_US = seconds(5)

const findRecovery = (listening: readonly TraceRecord[], host: string, after: SimTime): SimTime =>
  (listening.find(({ machine, t }) => machine === host && t > after)?.t ?? Infinity) + SETTLE_US

/** Lists the harmful steps that had an effect. */
export function listDisturbances(simulation: Simulation): readonly Disturbance[] {
  const listening = recordsOf(simulation, 'server.listening')
  return simulation.world.effects.all.flatMap((effect) => {
    const { action, origin, at: from } = effect
    if (!isHarmful(action) || action.kind === 'expire' || !isEffective(effect)) return []
    const endsAt = isFault(action) && !endsEtcd(action) ? findEnd(simulation, action, from) : from
    const until = endsAt + maxStallAfter(endsAt - from)
    // No event says when an application serves again.
    const isOfApp = (host: string) =>
      (action.kind === 'kill' && !isEtcd(action.program)) || !runsEtcd(simulation, host)
    const recoveries = (endsEtcd(action) ? listHosts(action) : []).map((host) =>
      isOfApp(host)
        ? (isFault(action) ? findEnd(simulation, action, from) : from) + SETTLE_US
        : findRecovery(listening, host, from),
    )
    return { action, origin, from, until, recoveredAt: Math.max(until, ...recoveries) }
  })
}

const runsEtcd = (simulation: Simulation, host: string): boolean =>
  simulation.world.membership.current.members.includes(host) ||
  recordsOf(simulation, 'etcd.started', host).length > 0

/** Returns a time by which a fault has ended. */
function findEnd(simulation: Simulation, fault: Fault, from: SimTime): SimTime {
  if (fault.durationUs !== undefined) return from + fault.durationUs
  const isActive = simulation.world.activeFaults.some(
    ({ since, action }) => since === from && action.kind === fault.kind,
  )
  const last = recordsOf(simulation, 'action.applied').findLast(
    ({ t, event }) => t >= from && ['heal', 'resume'].includes(event.action.kind),
  )
  return isActive || last === undefined ? Infinity : last.t
}
