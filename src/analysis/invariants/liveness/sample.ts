// The world at one moment, as the liveness invariants see it. Their preconditions are read from
// power, faults, links and clocks, and never from a member's opinion of its peers.

import type { SimTime } from '../../../base/time.ts'
import type { TokenView } from '../../../etcd/discovery/service/token-view.ts'
import { clusterStatus } from '../../../sim/host/cluster-status.ts'
import type { ListedMember, MemberView } from '../../../sim/host/member-view.ts'
import { resolveHost } from '../../../sim/network/dns.ts'
import { parseRequestTarget } from '../../../sim/network/request-url.ts'
import type { Connectivity } from '../../../world/connectivity.ts'
import { isEtcd } from '../../../world/processes/is-etcd.ts'
import type { RunningMember } from '../../../world/view.ts'
import { formMajority, raftVoters, type Voters } from '../../../world/voters.ts'
import type { SimulatedWorld } from '../../../world/world.ts'
import { memberKey } from '../running-members.ts'
import type { V3State } from '../v3/state.ts'
import type { MachineRecord, RunHistory } from './history.ts'

/** The parts of a running simulation that a sample reads. */
export interface SampledRun {
  readonly world: SimulatedWorld
  /** May lie between the world's last event and its next one. */
  readonly now: SimTime
  readonly registry: (token: string) => TokenView | undefined
}

/** An etcd process that has run since the previous sample, on a machine that no fault disturbs. */
export interface SteadyMember
  extends RunningMember,
    Pick<MachineRecord, 'config' | 'startedAt' | 'isServing' | 'isRegistered' | 'requestedAt'> {}

/** A leader that is connected to a majority of its Raft voters, none of which has a higher term. */
export interface WorkingLeader extends SteadyMember {
  /** The other members that it is connected to. */
  readonly peers: readonly SteadyMember[]
}

export class Sample {
  readonly now: SimTime
  readonly world: SimulatedWorld
  readonly connectivity: Connectivity
  readonly registry: SampledRun['registry']
  readonly history: RunHistory
  readonly v3: V3State
  readonly running: readonly RunningMember[]
  readonly steady: readonly SteadyMember[]
  /** The steady members that have started Raft, and are not shutting down. */
  readonly inRaft: readonly SteadyMember[]
  readonly leaders: readonly SteadyMember[]
  private readonly workingLeaders = new Map<SteadyMember, WorkingLeader | undefined>()

  constructor({ world, now, registry }: SampledRun, history: RunHistory, v3: V3State) {
    this.now = now
    this.world = world
    this.connectivity = world.connectivity
    this.registry = registry
    this.history = history
    this.v3 = v3
    this.running = world.members().filter(({ program }) => isEtcd(program))
    this.steady = this.running.flatMap((member, index, all) => {
      const { machine, program, view } = member
      const record = history.machines.get(machine)
      const isShared = all[index - 1]?.machine === machine || all[index + 1]?.machine === machine
      const isSteady =
        record !== undefined &&
        record.startedAt < history.sampledAt &&
        !record.hasTlsFailure &&
        !isShared &&
        !record.hasExited &&
        !history.damaged.has(view.id ?? view.name) &&
        !(history.recovered.has(view.id ?? '') && this.listsOtherEra(member)) &&
        this.connectivity.isConnected(machine, machine, view.timeouts)
      if (!isSteady) return []
      const { config, startedAt, isServing, isRegistered, requestedAt } = record
      return { machine, program, view, config, startedAt, isServing, isRegistered, requestedAt }
    })
    const { following, notFollowing } = clusterStatus(this.steady)
    this.inRaft = [...following, ...notFollowing].filter(({ view }) => view.shutdown === undefined)
    this.leaders = this.inRaft.filter(({ view }) => view.role === 'leader')
  }

  /** Returns true if a peer runs on the data of another era, in which this member has lost its log. */
  private listsOtherEra(member: RunningMember): boolean {
    const eraOf = ({ machine, view }: RunningMember) =>
      this.v3.shadows.get(memberKey(machine, view.id ?? ''))?.era.id
    return this.running.some(
      (peer) => findEntryOf(peer.view, member.view) !== undefined && eraOf(peer) !== eraOf(member),
    )
  }

  /** Returns the host that accepts a member's connections to a URL, if its links are sound and fast enough. */
  findServer({ machine, view }: SteadyMember, url: string): string | undefined {
    const { network } = this.world
    const target = parseRequestTarget(url)?.endpoint
    if (!target || this.world.reachability(machine, target).kind !== 'open') return undefined
    const from = network.hosts.findIndex(({ name }) => name === machine)
    const resolved = resolveHost(network, from, target.host)
    if (resolved.kind !== 'host') return undefined
    const host = network.hosts[resolved.number]?.name ?? ''
    return this.connectivity.isConnected(machine, host, view.timeouts) ? host : undefined
  }

  /** Returns true if `a` lists `b`, and each reaches the other at the URL that it knows. */
  isConnected(a: SteadyMember, b: SteadyMember): boolean {
    const there = findEntryOf(b.view, a.view)
    // A member that does not list the sender of a message replies to the URL that the message carries.
    const back = findEntryOf(a.view, b.view)?.peerUrl ?? a.config.peerUrls[0]
    return (
      (b.view.clusterId ?? a.view.clusterId) === a.view.clusterId &&
      this.findServer(a, there?.peerUrl ?? '') === b.machine &&
      this.findServer(b, back ?? '') === a.machine
    )
  }

  /** Progress is up to each member's Raft, so the invariants count its voters and not the cluster's. */
  votersOf({ view }: RunningMember): Voters {
    return raftVoters(view, this.world.membership)
  }

  /** This takes longer than to check an outcome, so call it only if the outcome is missing. */
  asWorkingLeader(leader: SteadyMember): WorkingLeader | undefined {
    if (this.workingLeaders.has(leader)) return this.workingLeaders.get(leader)
    const peers = this.inRaft.filter((one) => one !== leader && this.isConnected(leader, one))
    const supporters = peers.filter(({ view }) => view.term <= leader.view.term)
    const working = formMajority([leader, ...supporters], this.votersOf(leader))
      ? { ...leader, peers }
      : undefined
    this.workingLeaders.set(leader, working)
    return working
  }

  /** Returns true if a member is a working leader, or is connected to one. */
  hasWorkingLeader(member: SteadyMember): boolean {
    return this.leaders.some((one) => {
      const leader = this.asWorkingLeader(one)
      return leader !== undefined && (one === member || leader.peers.includes(member))
    })
  }

  /** Returns a majority of members that have the same Raft voters and are all connected, if there is one. */
  findMajority(candidates: readonly SteadyMember[]): readonly SteadyMember[] | undefined {
    for (const [index, first] of candidates.entries()) {
      const voters = this.votersOf(first)
      if (!formMajority(candidates.slice(index), voters)) continue
      const group: SteadyMember[] = []
      for (const next of candidates.slice(index)) {
        const fits =
          areSame(this.votersOf(next), voters) &&
          group.every((member) => this.isConnected(member, next))
        if (fits) group.push(next)
        if (formMajority(group, voters)) return group
      }
    }
    return undefined
  }
}

const idOf = (entry: ListedMember, list: MemberView): string =>
  list.detailsOf?.(entry)?.id ?? entry.name

/** Returns the entry of a member in the member list of `list`. */
export const findEntryOf = (member: MemberView, list: MemberView): ListedMember | undefined =>
  list.members.find((entry) => idOf(entry, list) === (member.id ?? member.name))

const areSame = (a: Voters, b: Voters): boolean =>
  a.count === b.count && a.listMachines().toSorted().join() === b.listMachines().toSorted().join()
