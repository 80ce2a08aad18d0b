// The two meanings of "the voters". Neither includes a learner.
//
// The cluster's voters are those of its newest committed configuration. They decide what the cluster
// can promise: whether it has a quorum, and how many machines it may lose.
//
// A member's Raft voters are those whose votes and acknowledgements its Raft counts. They decide what
// that member does: whether it can win an election, commit an entry or go on leading. Raft learns of a
// change only when the member applies it, so even a leader can have outdated voters for long.

import { isMajority } from '../base/majority.ts'
import type { MemberView } from '../sim/host/member-view.ts'
import type { Configuration, MemberDirectory } from './configuration.ts'
import type { RunningMember } from './view.ts'

export interface Voters {
  /** Includes the voters that are down, have never started or have no machine. */
  readonly count: number
  /** Returns true if a running member has a vote. Another member on a voter's machine has none. */
  readonly includes: (member: MemberView) => boolean
  /** Returns the voters' machines, whether or not etcd runs on them. */
  readonly listMachines: () => readonly string[]
}

/**
 * A proxy, a standby and a process that has yet to join have no vote, even under a voter's name. A
 * member of etcd 0.4 votes before it has received the log, which has the cluster ID.
 */
function hasJoined({ role, clusterId }: MemberView): boolean {
  if (role === 'proxy' || role === 'standby') return false
  return clusterId !== null || (role !== 'discovering' && role !== 'joining')
}

/** @param accepted The name of a process of etcd 0.4 that has joined, but may not have the response yet. */
export const clusterVoters = (
  { voters, voterIds }: Pick<Configuration, 'voters' | 'voterIds'>,
  accepted?: string,
): Voters => ({
  count: voterIds.length,
  includes(member) {
    const isAccepted = member.role === 'joining' && member.name === accepted
    return (isAccepted || hasJoined(member)) && voterIds.includes(member.id ?? member.name)
  },
  listMachines: () => voters,
})

/**
 * A member that has yet to receive the log has no voters. One whose Raft has restored a snapshot knows
 * the machines of new voters only once it has also applied that snapshot.
 */
export function raftVoters(view: MemberView, membership: MemberDirectory): Voters {
  const { members, detailsOf } = view
  // Every member of etcd 0.4 votes, and is identified by its name.
  const { count, has, listed } = view.raftConfiguration ?? {
    count: members.length,
    has: (id: string) => members.some(({ name }) => name === id),
    listed: members,
  }
  return {
    count,
    includes: (member) => hasJoined(member) && has(member.id ?? member.name),
    listMachines() {
      const voters = listed.filter((entry) => has(detailsOf?.(entry)?.id ?? entry.name))
      // After a bug, Raft can count a voter that only an earlier configuration lists.
      const former = (voters.length < count ? membership.history : [])
        .flatMap(({ peerUrls }) => Object.entries(peerUrls))
        .flatMap(([id, [peerUrl = '']]) => (has(id) ? { name: '', peerUrl } : []))
      const machines = voters.flatMap((entry) => membership.machineOf(entry) ?? [])
      const others = new Set(former.flatMap((entry) => membership.machineOf(entry) ?? []))
      return [...machines, ...[...others].filter((name) => !machines.includes(name))]
    },
  }
}

/** Returns false for a member that is paused, or whose process has outlived its Raft. */
export const takesPartInRaft = (
  view: MemberView,
  machine: { readonly paused?: boolean } | undefined,
): boolean => !view.isRaftStopped && !machine?.paused

/** Returns true if these running members include a majority of the voters. */
export function formMajority(members: readonly RunningMember[], voters: Voters): boolean {
  const present = members.filter(({ view }) => voters.includes(view))
  // Machines with copies of one data directory share a vote.
  return isMajority(new Set(present.map(({ view }) => view.id ?? view.name)).size, voters.count)
}

/** Returns true if these machines hold a majority of the voters, whether or not etcd runs on them. */
export function holdMajority(machines: readonly string[], voters: Voters): boolean {
  const own = new Set(voters.listMachines())
  return isMajority([...own].filter((machine) => machines.includes(machine)).length, voters.count)
}
