import { propose } from '../../../src/etcd/raft/node.ts'
import { type Cluster, findLeader } from './cluster.ts'
import type { Member } from './member.ts'
import { restartMember } from './schedule.ts'

/** Recovery deadline per member, in multiples of the maximum election timeout. */
const TIMEOUTS_PER_MEMBER = 4

/**
 * Checks liveness. Removes all faults: restarts every member, heals partitions and delivers
 * messages immediately. A leader must then be elected and commit a proposal that every member of
 * its configuration applies, within a deadline proportional to the cluster size. Otherwise a
 * `progress` violation is reported.
 *
 * Like an operator, it restarts a leader that is no longer a voter and, once the leader has applied
 * its whole log, runs exactly the members in its configuration.
 *
 * @returns The number of ticks that recovery took.
 */
export function healAndCheckLiveness(cluster: Cluster): number {
  cluster.isolated.clear()
  cluster.isLazy = false
  for (const member of cluster.members.values()) {
    if (member.isUp) cluster.settle(member.id)
    else restartMember(cluster, member)
  }
  cluster.deliverAll()
  const { electionTicks } = cluster.member(1).config
  const maxTicks = 2 * electionTicks * TIMEOUTS_PER_MEMBER * cluster.members.size
  const proposedTerms = new Set<number>()
  for (let passed = 0; passed < maxTicks; passed += 1) {
    if (isHealed(cluster)) return passed
    actAsOperator(cluster, proposedTerms)
    cluster.run(1)
  }
  if (!isBlockedByRemovedVoter(cluster)) {
    cluster.checker.report('progress', `nothing was committed everywhere within ${maxTicks} ticks`)
  }
  return maxTicks
}

/**
 * Returns true if a removed or demoted member has a more up-to-date log than all remaining voters,
 * which have not learned of the change. Raft cannot recover: the voters need that member's vote,
 * which it rejects, and it may not campaign itself. This is why operators transfer leadership
 * before removing the leader.
 */
function isBlockedByRemovedVoter(cluster: Cluster): boolean {
  if (findLeader(cluster) !== undefined) return false
  return [...cluster.members.values()].some((member) => {
    const { voters, votersOutgoing } = member.confState
    const remaining = [...voters, ...votersOutgoing]
    return (
      remaining.length > 0 &&
      !remaining.includes(member.id) &&
      remaining.every((id) => hasNewerLog(member, cluster.member(id)))
    )
  })
}

function hasNewerLog(a: Member, b: Member): boolean {
  const lastTerms = [a, b].map(({ storage }) => storage.term(storage.lastIndex))
  const [termA = 0, termB = 0] = lastTerms
  if (termA !== termB) return termA > termB
  return a.storage.lastIndex > b.storage.lastIndex
}

const PROBE_DATA = 'healed'

function isHealed(cluster: Cluster): boolean {
  const leader = findLeader(cluster)
  if (leader === undefined || !leader.applied.some(({ data }) => data === PROBE_DATA)) return false
  return configuredIds(leader).every((id) => {
    const member = cluster.member(id)
    return member.appliedIndex === leader.appliedIndex && member.digest === leader.digest
  })
}

function actAsOperator(cluster: Cluster, proposedTerms: Set<number>): void {
  const leader = findLeader(cluster)
  if (leader === undefined) return
  const { term } = leader.storage.hardState
  if (!configuredIds(leader).includes(leader.id) || leader.confState.learners.includes(leader.id)) {
    leader.crash(1)
    restartMember(cluster, leader)
    return
  }
  const hasAppliedAll = leader.appliedIndex === leader.storage.lastIndex
  if (leader.appliedTerm !== term || !hasAppliedAll) return
  for (const member of cluster.members.values()) {
    if (!configuredIds(leader).includes(member.id)) member.crash(1)
    else if (!member.isUp) restartMember(cluster, member)
  }
  if (proposedTerms.has(term)) return
  if (cluster.input(leader.id, (raft) => propose(raft, PROBE_DATA)) === undefined)
    proposedTerms.add(term)
  cluster.deliverAll()
}

function configuredIds({ confState }: Member): readonly number[] {
  return [...confState.voters, ...confState.votersOutgoing, ...confState.learners]
}
