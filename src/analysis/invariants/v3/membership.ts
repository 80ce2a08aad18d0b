import { typedMessage } from '../../../etcd/api/typed-message.ts'
import type { MemberChange } from '../../../etcd/server/apply/membership.ts'
import { changeMembers, isListedAsLearner } from '../../models/v3.ts'
import {
  type Call,
  type CallEntry,
  type Context,
  nameOf,
  type Outcome,
  requestOf,
  responseOf,
} from './state.ts'

const NAME = 'membership-matches-model'

/**
 * Applies a membership change to the model, and checks that the model accepts it if and only if the
 * member did.
 */
export function applyMemberChange(
  context: Context,
  { kind, member }: MemberChange,
  refusal: string | undefined,
): CallEntry['expected'] {
  const { model } = context.history
  context.state.checked[NAME] += 1
  const { peerUrls } = member
  // The maximum number of learners is configurable but at least 1, so this rejection is valid
  // whenever a learner exists.
  const hasLearner = [...model.members.values()].some(isListedAsLearner)
  if (refusal === 'too-many-learners' && member.isLearner && hasLearner) return undefined
  const id = BigInt(`0x${member.id || 0}`).toString()
  const isValid = changeMembers(model, { kind, id, peerUrls, isLearner: member.isLearner })
  if (isValid !== (refusal === undefined)) {
    const verb = isValid ? 'a valid request was refused' : 'an invalid request was accepted'
    context.report(NAME, `${verb}: ${kind} member ${member.id}`)
  }
  const updated = kind === 'update' && isValid ? model.members.get(id) : undefined
  if (updated && isListedAsLearner(updated) && !context.profile.keepsLearnerOnUpdate) {
    model.members.set(id, { ...updated, isListedAsVoter: true })
    const problem = `an update listed the learner ${member.id} as a voter`
    context.report(NAME, problem, {}, 'update-unlists-learner')
  }
  return isValid ? typedMessage('MembersResponse', {}) : undefined
}

/**
 * Checks that a learner accepts only serializable reads, Status and, in releases that allow it,
 * Snapshot.
 */
export function checkLearnerCall(context: Context, call: Call): void {
  const { history, shadow, profile } = context
  const isAllowed =
    (call.method === 'etcdserverpb.Maintenance/Snapshot' && profile.servesSnapshotAsLearner) ||
    call.method === 'etcdserverpb.Maintenance/Status' ||
    requestOf(call, 'etcdserverpb.KV/Range')?.serializable
  if (!isAllowed && isListedAsLearner(history.model.members.get(shadow.raft.id)))
    context.report(NAME, `a learner accepted a ${nameOf(call)}`)
}

/** The gRPC codes NotFound and FailedPrecondition. */
const REFUSAL_CODES: readonly number[] = [5, 9]

export function checkMembersOutcome(context: Context, call: Call, outcome: Outcome): void {
  if (!call.method.startsWith('etcdserverpb.Cluster/')) return
  context.state.checked[NAME] += 1
  const problem = findProblem(context, call, outcome)
  if (problem !== undefined) context.report(NAME, `a ${nameOf(call)} ${problem}`)
}

function findProblem({ history }: Context, call: Call, outcome: Outcome): string | undefined {
  const isApplied = call.entry?.expected !== undefined
  if ('error' in outcome) {
    const isRefused =
      typeof outcome.error !== 'string' && REFUSAL_CODES.includes(outcome.error.code)
    return isRefused && isApplied ? 'was refused, but took effect' : undefined
  }
  // A follower relays the leader's response to MemberPromote, possibly before it has applied the
  // promotion itself.
  if (call.method === 'etcdserverpb.Cluster/MemberPromote' && call.entry === undefined) {
    return undefined
  }
  if (call.method !== 'etcdserverpb.Cluster/MemberList' && !isApplied) {
    return 'succeeded without taking effect'
  }
  const { members = [], member } = responseOf('etcdserverpb.Cluster/MemberAdd', outcome)
  const added = requestOf(call, 'etcdserverpb.Cluster/MemberAdd')
  if (added !== undefined && added.isLearner !== member?.isLearner) return 'ignored isLearner'
  const actual = members.map(({ id = '0', ...rest }) => formatMember(id, rest)).sort()
  const expected = [...history.model.members]
    .flatMap(([id, listed]) =>
      listed === null ? [] : formatMember(id, { ...listed, isLearner: isListedAsLearner(listed) }),
    )
    .sort()
  return actual.join() === expected.join()
    ? undefined
    : `listed [${actual}] instead of [${expected}]`
}

function formatMember(
  id: string,
  member: {
    readonly peerUrls?: readonly string[] | undefined
    readonly isLearner?: boolean | undefined
  },
): string {
  return [id, ...(member.peerUrls ?? []), ...(member.isLearner ? ['(learner)'] : [])].join(' ')
}
