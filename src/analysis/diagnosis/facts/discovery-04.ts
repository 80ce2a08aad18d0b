import type { RefusalReason } from '../../../etcd/discovery/event.ts'
import type { ConnectionFailure } from '../../../sim/network/http.ts'
import type { Recorded } from '../../../world/trace/event.ts'
import { isEtcd } from '../../../world/trace/is-etcd.ts'

/** One vain attempt of a machine to get into a cluster, with what only an onlooker knows. */
export interface RefusedAttempt {
  readonly machine: string
  readonly token: string
  readonly reason: RefusalReason
  readonly listed: readonly ListedPeer[]
  /** Null when nobody is known to have founded a cluster under the token. */
  readonly founder: { readonly machine: string; readonly isAlive: boolean } | null
  /** True: somebody's creation of `_state` under the token was carried out, but not answered. */
  readonly isStateReplyLost: boolean
  /** Numbers of the events that make up the attempt, rising. */
  readonly evidence: readonly number[]
}

/** An address that the machine read back, and whose it is. */
export interface ListedPeer {
  /** `host:port`. */
  readonly address: string
  /** Null when no machine of this run has registered it. */
  readonly owner: string | null
  /** True when the owner has ever been a member of the cluster under the token. */
  readonly wasMember: boolean
  /** True when the owner runs as a member of some cluster at the moment of the refusal. */
  readonly isAlive: boolean
}

/** Failures that say nothing about whether the request was carried out. */
const MAY_BE_DONE: ReadonlySet<ConnectionFailure> = new Set([
  'reset',
  'header-timeout',
  'total-timeout',
])

/** What an attempt has come to so far. */
interface Attempt {
  readonly token: string
  readonly evidence: number[]
  peers: readonly string[]
}

interface AttemptTracker {
  readonly attempts: Map<string, Attempt>
  /** Owner by address; the last one that registered it. */
  readonly owners: Map<string, string>
  readonly founders: Map<string, string>
  /** By token: machines that were ever members. */
  readonly members: Map<string, Set<string>>
  readonly alive: Set<string>
  /** Path of each creation of `_state` under way, by exchange. */
  readonly creating: Map<number, string>
  /** Paths of creations that were not answered. */
  readonly lost: string[]
}

/** All refusals of a run in their order, each as an onlooker knows it at that moment. */
export function refusedAttempts(events: readonly Recorded[]): readonly RefusedAttempt[] {
  const tracker: AttemptTracker = {
    attempts: new Map(),
    owners: new Map(),
    founders: new Map(),
    members: new Map(),
    alive: new Set(),
    creating: new Map(),
    lost: [],
  }
  const refused: RefusedAttempt[] = []
  for (const recorded of events) {
    const { machine, event } = recorded
    lookAtWire(tracker, recorded)
    if (machine === null) continue
    lookAtCluster(tracker, machine, recorded)
    const attempt = lookAtAttempt(tracker, machine, recorded)
    if (event.kind !== 'discovery.failed' || attempt === undefined) continue
    refused.push(judge(tracker, { machine, attempt, reason: event.reason }))
    tracker.attempts.delete(machine)
  }
  return refused
}

function lookAtWire(tracker: AttemptTracker, { event }: Recorded): void {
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
      // Only a failure after the request was on its way may hide that it was carried out.
      if (path !== undefined && MAY_BE_DONE.has(event.failure)) tracker.lost.push(path)
      return
    }
    default:
      return
  }
}

function lookAtCluster(tracker: AttemptTracker, machine: string, { event }: Recorded): void {
  switch (event.kind) {
    case 'discovery.state-created':
      if (!tracker.founders.has(event.token)) tracker.founders.set(event.token, machine)
      return
    case 'cluster.created':
    case 'cluster.join-accepted':
    case 'cluster.id-learned':
      tracker.alive.add(machine)
      if (event.token === null) return
      noteMember(tracker, event.token, machine)
      if (event.kind === 'cluster.created' && !tracker.founders.has(event.token)) {
        tracker.founders.set(event.token, machine)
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

function noteMember(tracker: AttemptTracker, token: string, machine: string): void {
  const members = tracker.members.get(token) ?? new Set()
  members.add(machine)
  tracker.members.set(token, members)
}

function lookAtAttempt(
  tracker: AttemptTracker,
  machine: string,
  { event, seq }: Recorded,
): Attempt | undefined {
  const attempt = tracker.attempts.get(machine)
  switch (event.kind) {
    case 'discovery.registered': {
      tracker.owners.set(addressOf(event.url), machine)
      const begun = { token: event.token, evidence: [seq], peers: [] }
      tracker.attempts.set(machine, begun)
      return begun
    }
    case 'discovery.peers-listed':
      if (attempt !== undefined) attempt.peers = event.peers.map(addressOf)
      attempt?.evidence.push(seq)
      return attempt
    case 'discovery.state-found':
    case 'cluster.join-failed':
      attempt?.evidence.push(seq)
      return attempt
    case 'discovery.failed': {
      const refused = attempt ?? { token: event.token, evidence: [], peers: [] }
      refused.evidence.push(seq)
      return refused
    }
    default:
      return attempt
  }
}

interface Refused {
  readonly machine: string
  readonly attempt: Attempt
  readonly reason: RefusalReason
}

function judge(tracker: AttemptTracker, { machine, attempt, reason }: Refused): RefusedAttempt {
  const { token, peers, evidence } = attempt
  const founder = tracker.founders.get(token)
  return {
    machine,
    token,
    reason,
    listed: peers.map((address) => listedPeer(tracker, token, address)),
    founder:
      founder === undefined ? null : { machine: founder, isAlive: tracker.alive.has(founder) },
    isStateReplyLost: tracker.lost.some((path) => path.includes(token)),
    evidence: [...evidence],
  }
}

function listedPeer(tracker: AttemptTracker, token: string, address: string): ListedPeer {
  const owner = tracker.owners.get(address) ?? null
  return {
    address,
    owner,
    wasMember: owner !== null && tracker.members.get(token)?.has(owner) === true,
    isAlive: owner !== null && tracker.alive.has(owner),
  }
}

/** `host:port` of a peer URL or of an address that is one already. */
function addressOf(url: string): string {
  return url.replace(/^[a-z]+:\/\//, '').replace(/\/.*$/, '')
}
