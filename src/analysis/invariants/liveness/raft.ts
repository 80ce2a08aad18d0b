// The progress that Raft promises to a majority that is running and connected.
//
// Source: Raft thesis, 3.4, 3.5, 3.9, 3.10 and 6.2.

import { formatNameList } from '../../../base/text/name-list.ts'
import { compareLogs } from '../../../sim/host/member-view.ts'
import { formMajority } from '../../../world/voters.ts'
import type { LivenessInvariant } from './obligation.ts'
import type { Sample, SteadyMember } from './sample.ts'

/** A slow leader counts, because it keeps its followers from electing another one. */
const hasLeader = (sample: Sample, member: SteadyMember): boolean =>
  sample.running.some(
    (other) =>
      other.view.role === 'leader' &&
      other.view.name === member.view.leader &&
      sample.connectivity.canHear(member.machine, other.machine),
  )

/**
 * Returns the members that must vote for one candidate of etcd 3.x, if they are a majority of its
 * voters. Their own voters do not matter: a learner may have missed its promotion.
 */
function findElectorate(sample: Sample, members: readonly SteadyMember[]) {
  for (const candidate of members) {
    const voters = sample.votersOf(candidate)
    if (candidate.view.id === undefined || !voters.includes(candidate.view)) continue
    const group = members.filter(
      (one) =>
        one === candidate ||
        (compareLogs(candidate.view, one.view) >= 0 &&
          sample.isConnected(candidate, one) &&
          sample.isConnected(one, candidate)),
    )
    if (formMajority(group, voters)) return group
  }
  return undefined
}

export const leaderElected: LivenessInvariant = {
  name: 'leader-elected',
  label: 'a majority has no leader',
  description: 'A majority of the voters that is running and connected elects a leader.',
  unit: 'waits',
  listObligations(sample) {
    const leaderless = sample.inRaft.filter(
      (member) => member.view.role !== 'leader' && !hasLeader(sample, member),
    )
    const majority = sample.findMajority(leaderless) ?? findElectorate(sample, leaderless) ?? []
    const machines = majority.map(({ machine }) => machine)
    return majority.slice(0, 1).map((member) => ({
      member,
      key: sample.history.electedAt,
      due: 'elect a leader',
      because: `a majority (${formatNameList(machines)}) is running and connected`,
      data: { machines },
    }))
  },
}

export const leaderStepsDown: LivenessInvariant = {
  name: 'leader-steps-down',
  label: 'a leader without a majority stays',
  description: 'A leader of etcd 3.x that cannot reach a majority of the voters steps down.',
  notOn: { '0.4': 'a leader never checks its quorum' },
  unit: 'waits',
  listObligations: (sample) =>
    sample.leaders.flatMap((member) => {
      const { view } = member
      // goraft has no CheckQuorum.
      if (view.id === undefined) return []
      const heard = sample.running.filter((other) =>
        sample.connectivity.canHear(member.machine, other.machine),
      )
      if (formMajority(heard, sample.votersOf(member))) return []
      return { member, key: view.term, due: 'step down', because: 'it reaches no majority' }
    }),
}

const HAS_MAJORITY = 'it is connected to a majority'

export const entriesCommit: LivenessInvariant = {
  name: 'entries-commit',
  label: 'a leader commits nothing',
  description: 'A leader that is connected to a majority commits and applies its entries.',
  unit: 'waits',
  listObligations: (sample) =>
    sample.leaders.flatMap((member) => {
      const { appliedIndex, lastIndex, term } = member.view
      if (appliedIndex >= lastIndex || !sample.asWorkingLeader(member)) return []
      const index = appliedIndex + 1
      const due = `commit and apply entry ${index}`
      return { member, key: index, due, because: HAS_MAJORITY, data: { term, index } }
    }),
}

/**
 * Returns true if a member hears another one that is not connected to the leader. On etcd 0.4, which
 * grants votes despite a leader, those two can take turns faster than either repairs the member's log.
 */
const hasRival = (sample: Sample, leader: SteadyMember, member: SteadyMember): boolean =>
  leader.view.id === undefined &&
  sample.running.some(
    ({ machine, view }) =>
      machine !== leader.machine &&
      sample.votersOf(leader).includes(view) &&
      sample.connectivity.canHear(member.machine, machine) &&
      !sample.asWorkingLeader(leader)?.peers.some((peer) => peer.machine === machine),
  )

export const memberCatchesUp: LivenessInvariant = {
  name: 'member-catches-up',
  label: 'a member stays behind',
  description:
    'A member that is connected to a leader with a majority follows it, and applies its entries.',
  unit: 'waits',
  listObligations: (sample) =>
    sample.leaders.flatMap((leader) => {
      const { name, term, commitIndex } = leader.view
      const behind = sample.inRaft.filter(
        ({ view }) => view.leader !== name || view.term !== term || view.appliedIndex < commitIndex,
      )
      const peers = behind.length > 0 ? (sample.asWorkingLeader(leader)?.peers ?? []) : []
      return behind
        .filter((member) => peers.includes(member))
        .map((member) => ({
          member,
          key: `${hasRival(sample, leader, member) ? leader.machine : ''} ${member.view.appliedIndex}`,
          due: `follow ${leader.machine} and apply its ${commitIndex} entries`,
          because: 'it is connected to that leader, which has a majority',
          data: { machines: [member.machine, leader.machine], term },
        }))
    }),
}

export const transferEnds: LivenessInvariant = {
  name: 'transfer-ends',
  label: 'a transfer never ends',
  description: 'A leader finishes or abandons a transfer of its leadership.',
  notOn: { '0.4': 'no transfer of leadership' },
  unit: 'waits',
  listObligations: ({ leaders }) =>
    leaders
      .filter(({ view }) => view.isTransferring)
      .map((member) => ({
        member,
        // A leader appends nothing during a transfer, so a longer log means another transfer.
        key: `${member.view.term} ${member.view.lastIndex}`,
        due: 'finish or abandon the transfer of its leadership',
        because: 'it drops all proposals until then',
      })),
}
