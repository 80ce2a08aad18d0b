import { hostPortOf } from '../../../base/address.ts'
import type { DiscoveryFailureReason } from '../../../etcd/shared/discovery-event.ts'
import type { ConnectionFailure } from '../../../sim/network/http.ts'
import { isEtcd } from '../../../world/processes/is-etcd.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'

/** A failed etcd 0.4 discovery attempt, with global knowledge that the machine itself lacks. */
export interface FailedDiscovery {
  readonly machine: string
  readonly token: string
  readonly reason: DiscoveryFailureReason
  readonly listed: readonly ListedPeer[]
  /** The machine that bootstrapped the token's cluster, or null if the trace shows none. */
  readonly bootstrapper: { readonly machine: string; readonly isAlive: boolean } | null
  /**
   * Whether a request to create the token's `_state` key may have been applied without its response
   * arriving.
   */
  readonly isStateReplyLost: boolean
  /** Sequence numbers of the attempt's events, in ascending order. */
  readonly evidence: readonly number[]
}

/** A peer address read from the discovery registry. */
export interface ListedPeer {
  /** `host:port`. */
  readonly address: string
  /** The machine that registered the address, or null if no machine in this run did. */
  readonly owner: string | null
  /** Whether the owner was ever a member of the token's cluster. */
  readonly wasMember: boolean
  /** Whether the owner is a running member of any cluster when the attempt fails. */
  readonly isAlive: boolean
}

/** Connection failures after which the request may or may not have been applied. */
const AMBIGUOUS_FAILURES: ReadonlySet<ConnectionFailure> = new Set([
  'reset',
  'header-timeout',
  'total-timeout',
])

/** A discovery attempt in progress. */
interface Attempt {
  readonly token: string
  readonly evidence: number[]
  peers: readonly string[]
}

interface AttemptTracker {
  readonly attempts: Map<string, Attempt>
  /** The machine that last registered each address. */
  readonly owners: Map<string, string>
  readonly initialMembers: Map<string, string>
  /** The machines that were ever members, by token. */
  readonly members: Map<string, Set<string>>
  readonly alive: Set<string>
  /** The path of each in-flight `_state` creation, by HTTP exchange. */
  readonly creating: Map<number, string>
  /** The paths of `_state` creations that got no response. */
  readonly lost: string[]
}

/**
 * Returns the failed discovery attempts in trace order, each with the cluster's state at that time.
 */
export function findFailedDiscoveries(events: readonly TraceRecord[]): readonly FailedDiscovery[] {
  const tracker: AttemptTracker = {
    attempts: new Map(),
    owners: new Map(),
    initialMembers: new Map(),
    members: new Map(),
    alive: new Set(),
    creating: new Map(),
    lost: [],
  }
  const failed: FailedDiscovery[] = []
  for (const recorded of events) {
    const { machine, event } = recorded
    trackStateRequests(tracker, recorded)
    if (machine === null) continue
    trackMembers(tracker, machine, recorded)
    const attempt = trackAttempt(tracker, machine, recorded)
    if (event.kind !== 'discovery.failed' || attempt === undefined) continue
    failed.push(toFailedDiscovery(tracker, { machine, attempt, reason: event.reason }))
    tracker.attempts.delete(machine)
  }
  return failed
}

function trackStateRequests(tracker: AttemptTracker, { event }: TraceRecord): void {
  switch (event.kind) {
    case 'http.requested':
      if (event.method === 'PUT' && event.path.includes('/_state')) {
        tracker.creating.set(event.exchange, event.path)
      }
      return
    case 'http.responded':
      tracker.creating.delete(event.exchange)
      return
    case 'http.failed': {
      const path = tracker.creating.get(event.exchange)
      tracker.creating.delete(event.exchange)
      // The request can only have been applied if the connection failed after it was sent.
      if (path !== undefined && AMBIGUOUS_FAILURES.has(event.failure)) tracker.lost.push(path)
      return
    }
    default:
      return
  }
}

function trackMembers(tracker: AttemptTracker, machine: string, { event }: TraceRecord): void {
  switch (event.kind) {
    case 'discovery.state-created':
      if (!tracker.initialMembers.has(event.token)) tracker.initialMembers.set(event.token, machine)
      return
    case 'cluster.created':
    case 'cluster.join-accepted':
    case 'cluster.id-learned':
      tracker.alive.add(machine)
      if (event.token === null) return
      recordMember(tracker, event.token, machine)
      if (event.kind === 'cluster.created' && !tracker.initialMembers.has(event.token)) {
        tracker.initialMembers.set(event.token, machine)
      }
      return
    case 'process.exited':
      if (isEtcd(event.program)) tracker.alive.delete(machine)
      return
    case 'machine.powered-off':
    case 'machine.crashed':
      tracker.alive.delete(machine)
      return
    default:
      return
  }
}

function recordMember(tracker: AttemptTracker, token: string, machine: string): void {
  const members = tracker.members.get(token) ?? new Set()
  members.add(machine)
  tracker.members.set(token, members)
}

function trackAttempt(
  tracker: AttemptTracker,
  machine: string,
  { event, seq }: TraceRecord,
): Attempt | undefined {
  const attempt = tracker.attempts.get(machine)
  switch (event.kind) {
    case 'discovery.registered': {
      tracker.owners.set(hostPortOf(event.peerUrl), machine)
      const started = { token: event.token, evidence: [seq], peers: [] }
      tracker.attempts.set(machine, started)
      return started
    }
    case 'discovery.peers-listed':
      if (attempt !== undefined) attempt.peers = event.peers.map(hostPortOf)
      attempt?.evidence.push(seq)
      return attempt
    case 'discovery.state-found':
    case 'cluster.join-failed':
      attempt?.evidence.push(seq)
      return attempt
    case 'discovery.failed': {
      const failed = attempt ?? { token: event.token, evidence: [], peers: [] }
      failed.evidence.push(seq)
      return failed
    }
    default:
      return attempt
  }
}

interface AttemptFailure {
  readonly machine: string
  readonly attempt: Attempt
  readonly reason: DiscoveryFailureReason
}

function toFailedDiscovery(
  tracker: AttemptTracker,
  { machine, attempt, reason }: AttemptFailure,
): FailedDiscovery {
  const { token, peers, evidence } = attempt
  const bootstrapper = tracker.initialMembers.get(token)
  return {
    machine,
    token,
    reason,
    listed: peers.map((address) => toListedPeer(tracker, token, address)),
    bootstrapper:
      bootstrapper === undefined
        ? null
        : { machine: bootstrapper, isAlive: tracker.alive.has(bootstrapper) },
    isStateReplyLost: tracker.lost.some((path) => path.includes(token)),
    evidence: [...evidence],
  }
}

function toListedPeer(tracker: AttemptTracker, token: string, address: string): ListedPeer {
  const owner = tracker.owners.get(address) ?? null
  return {
    address,
    owner,
    wasMember: owner !== null && tracker.members.get(token)?.has(owner) === true,
    isAlive: owner !== null && tracker.alive.has(owner),
  }
}
