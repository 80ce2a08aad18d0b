import { seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { type HexId, raftIdOf } from '../ids.ts'
import { say } from '../logger.ts'
import { formatMember, isStarted, type Member } from '../member.ts'
import type { RaftMember } from '../raft/state.ts'
import { activeSince } from '../transport/transport.ts'

const TOO_FEW = 'etcdserver: re-configuration failed due to not enough started members'
const UNHEALTHY = 'etcdserver: unhealthy cluster'

/** How long a peer must have been connected to count. Source: etcd v3.4.23, HealthInterval. */
const HEALTHY_US = seconds(5)

/**
 * Why the strict check refuses an addition, in upstream's words, after its lines in the journal;
 * undefined when it does not, or is switched off. A member judges by its own view.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, checkMembershipOperationPermission and mayAddMember;
 * membership/cluster.go, IsReadyToAddVotingMember.
 */
export function refuseAddition(
  server: RaftMember,
  member: Member,
  system: System,
): string | undefined {
  if (!server.config.isStrictReconfig) return undefined
  const voters = votersOf(server)
  const started = voters.filter(isStarted).length
  const count = voters.length + 1
  // The one member of a cluster may take a second one, though it cannot lose it again.
  const isReady = (started === 1 && count === 2) || started >= quorumOf(count)
  if (!member.isLearner && !isReady) {
    sayCount(system, 'add', { started, count })
    warn(system, `not enough started members, rejecting member add ${formatMember(member)}`)
    return TOO_FEW
  }
  if (voters.every(({ id }) => isHealthy(server, id, system))) return undefined
  warn(system, `not healthy for reconfigure, rejecting member add ${formatMember(member)}`)
  return UNHEALTHY
}

/**
 * The same of a removal.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, mayRemoveMember; cluster.go, IsReadyToRemoveVotingMember.
 */
export function refuseRemoval(server: RaftMember, id: HexId, system: System): string | undefined {
  const { config, membership, transport } = server
  if (!config.isStrictReconfig || membership.members.get(id)?.isLearner) return undefined
  const voters = votersOf(server)
  const others = voters.filter((voter) => voter.id !== id)
  const started = others.filter(isStarted).length
  if (started < quorumOf(others.length)) {
    sayCount(system, 'remove', { started, count: others.length })
    warn(system, `not enough started members, rejecting remove member ${id}`)
    return TOO_FEW
  }
  if (id !== server.id && activeSince(transport, raftIdOf(id)) === null) return undefined
  const healthy = voters.filter((voter) => isHealthy(server, voter.id, system)).length
  if (healthy - 1 >= quorumOf(voters.length - 1)) return undefined
  warn(system, `reconfigure breaks active quorum, rejecting remove member ${id}`)
  return UNHEALTHY
}

/** The same of a promotion. Source: etcd v3.4.23, membership/cluster.go, IsReadyToPromoteMember. */
export function refusePromotion(server: RaftMember, id: HexId, system: System): string | undefined {
  if (!server.config.isStrictReconfig) return undefined
  const voters = votersOf(server)
  // The learner counts as a voter that has started.
  const started = voters.filter(isStarted).length + 1
  const count = voters.length + 1
  if (started >= quorumOf(count)) return undefined
  sayCount(system, 'promote', { started, count })
  warn(system, `not enough started members, rejecting promote member ${id}`)
  return TOO_FEW
}

const quorumOf = (count: number): number => Math.floor(count / 2) + 1

const votersOf = ({ membership }: RaftMember): readonly Member[] =>
  [...membership.members.values()].filter(({ isLearner }) => !isLearner)

function isHealthy({ id: ownId, transport }: RaftMember, id: HexId, system: System): boolean {
  if (id === ownId) return true
  const since = activeSince(transport, raftIdOf(id))
  return since !== null && system.monotonic() - since >= HEALTHY_US
}

function sayCount(
  system: System,
  what: 'add' | 'remove' | 'promote',
  { started, count }: { readonly started: number; readonly count: number },
): void {
  const text = `Reject ${what} member request: the number of started member (${started})`
  const rest = `will be less than the quorum number of the cluster (${quorumOf(count)})`
  say(system, 'W', 'etcdserver/membership', `${text} ${rest}`)
}

const warn = (system: System, text: string): void => say(system, 'W', 'etcdserver', text)
