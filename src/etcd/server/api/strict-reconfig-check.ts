import { seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { findMember } from '../../raft/tracker.ts'
import { type CheckedChange, emitApiEvent } from '../api-event.ts'
import { type HexId, toRaftId } from '../ids.ts'
import { logEvent, logLine } from '../logger.ts'
import { formatMember, isMemberStarted, type Member } from '../member.ts'
import { profileOf } from '../profile.ts'
import type { RaftMember } from '../raft/state.ts'
import { activeSince } from '../transport/transport.ts'
import { MEMBERSHIP_ERRORS, type MembershipError } from './membership-errors.ts'

/**
 * Minimum time that a peer must have been connected to count as healthy. Source: etcd v3.4.23,
 * HealthInterval.
 */
export const HEALTH_INTERVAL_US = seconds(5)

/**
 * Runs the strict reconfiguration check for a member add, using this member's local view. On
 * failure, logs the reason and returns the error. Returns undefined if the check passes
 * or is disabled.
 * Source: etcd v3.4.23, etcdserver/server.go, checkMembershipOperationPermission and mayAddMember;
 * membership/cluster.go, IsReadyToAddVotingMember.
 */
export function validateMemberAdd(
  server: RaftMember,
  member: Member,
  system: System,
): MembershipError | undefined {
  const refusal = findAddError(server, member, system)
  const kind = member.isLearner ? 'add-learner' : 'add'
  emitChangeChecked(server, { kind, id: member.id }, refusal, system)
  return refusal
}

function findAddError(
  server: RaftMember,
  member: Member,
  system: System,
): MembershipError | undefined {
  if (!server.config.isStrictReconfig) return undefined
  const voters = votersOf(server)
  const started = voters.filter(isMemberStarted).length
  const count = voters.length + 1
  // A single-member cluster may add a second member, even though it has no quorum until that member
  // starts.
  const isReady = (started === 1 && count === 2) || started >= quorumOf(count)
  if (!member.isLearner && !isReady) {
    logQuorumShortfall(system, 'add', { started, count })
    logEvent(system, {
      level: 'warn',
      msg: 'rejecting member add request; not enough healthy members',
      fields: {
        'local-member-id': server.id,
        'requested-member-add': formatMember(member),
        error: MEMBERSHIP_ERRORS['not-enough-started'],
      },
      capnslog: [
        [
          'W',
          'etcdserver',
          `not enough started members, rejecting member add ${formatMember(member)}`,
        ],
      ],
    })
    return 'not-enough-started'
  }
  const healthy = voters.filter(({ id }) => isHealthy(server, id, system)).length
  const needed = profileOf(system).memberAddNeeds === 'all' ? voters.length : quorumOf(count)
  if (healthy >= Math.min(needed, voters.length)) return undefined
  logEvent(system, {
    level: 'warn',
    msg: 'rejecting member add request; local member has not been connected to majority peers, reconfigure breaks active quorum',
    fields: {
      'local-member-id': server.id,
      'requested-member-add': formatMember(member),
      error: MEMBERSHIP_ERRORS.unhealthy,
    },
    capnslog: [
      [
        'W',
        'etcdserver',
        `not healthy for reconfigure, rejecting member add ${formatMember(member)}`,
      ],
    ],
  })
  return 'unhealthy'
}

/**
 * Runs the strict reconfiguration check for a member removal. Returns the error on
 * failure.
 * Source: etcd v3.4.23, etcdserver/server.go, mayRemoveMember; cluster.go,
 * IsReadyToRemoveVotingMember.
 */
export function validateMemberRemove(
  server: RaftMember,
  id: HexId,
  system: System,
): MembershipError | undefined {
  const refusal = findRemoveError(server, id, system)
  emitChangeChecked(server, { kind: 'remove', id }, refusal, system)
  return refusal
}

function findRemoveError(
  server: RaftMember,
  id: HexId,
  system: System,
): MembershipError | undefined {
  const { config, membership, transport } = server
  if (!config.isStrictReconfig || membership.members.get(id)?.isLearner) return undefined
  const voters = votersOf(server)
  const others = voters.filter((voter) => voter.id !== id)
  const started = others.filter(isMemberStarted).length
  if (started < quorumOf(others.length)) {
    logQuorumShortfall(system, 'remove', { started, count: others.length })
    warn(system, `not enough started members, rejecting remove member ${id}`)
    return 'not-enough-started'
  }
  if (id !== server.id && activeSince(transport, toRaftId(id)) === null) return undefined
  const healthy = voters.filter((voter) => isHealthy(server, voter.id, system)).length
  if (healthy - 1 >= quorumOf(voters.length - 1)) return undefined
  logEvent(system, {
    level: 'warn',
    msg: 'rejecting member remove request; local member has not been connected to all peers, reconfigure breaks active quorum',
    fields: {
      'local-member-id': server.id,
      'requested-member-remove': id,
      'active-peers': healthy,
      error: MEMBERSHIP_ERRORS.unhealthy,
    },
    capnslog: [
      ['W', 'etcdserver', `reconfigure breaks active quorum, rejecting remove member ${id}`],
    ],
  })
  return 'unhealthy'
}

/**
 * Runs the strict reconfiguration check for a learner promotion. Returns the error on
 * failure. Source: etcd v3.4.23, membership/cluster.go, IsReadyToPromoteMember.
 */
export function validatePromotionQuorum(
  server: RaftMember,
  id: HexId,
  system: System,
): MembershipError | undefined {
  if (!server.config.isStrictReconfig) return undefined
  const voters = votersOf(server)
  // The learner counts as a started voter.
  const started = voters.filter(isMemberStarted).length + 1
  const count = voters.length + 1
  if (started >= quorumOf(count)) return undefined
  logQuorumShortfall(system, 'promote', { started, count })
  warn(system, `not enough started members, rejecting promote member ${id}`)
  return 'not-enough-started'
}

/** Tells the invariant checkers how a membership request was decided. */
export function emitChangeChecked(
  server: RaftMember,
  change: CheckedChange,
  refusal: MembershipError | undefined,
  system: System,
): void {
  const { membership, raft } = server
  const unnamed = [...membership.members.values()].flatMap(({ id, name }) => (name ? [] : id))
  const ownMatch = findMember(raft.members, raft.id)?.match
  const match = findMember(raft.members, toRaftId(change.id))?.match
  const details = { change, refusal, unnamed, ownMatch, match }
  emitApiEvent(server, { kind: 'api.change-checked', ...details }, system)
}

const quorumOf = (count: number): number => Math.floor(count / 2) + 1

const votersOf = ({ membership }: RaftMember): readonly Member[] =>
  [...membership.members.values()].filter(({ isLearner }) => !isLearner)

function isHealthy({ id: ownId, transport }: RaftMember, id: HexId, system: System): boolean {
  if (id === ownId) return true
  const since = activeSince(transport, toRaftId(id))
  return since !== null && system.monotonic() - since >= HEALTH_INTERVAL_US
}

function logQuorumShortfall(
  system: System,
  action: 'add' | 'remove' | 'promote',
  { started, count }: { readonly started: number; readonly count: number },
): void {
  const text = `Reject ${action} member request: the number of started member (${started})`
  const rest = `will be less than the quorum number of the cluster (${quorumOf(count)})`
  logLine(system, 'W', 'etcdserver/membership', `${text} ${rest}`)
}

const warn = (system: System, text: string): void => logLine(system, 'W', 'etcdserver', text)
