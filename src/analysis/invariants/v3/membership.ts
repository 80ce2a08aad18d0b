import { typedMessage } from '../../../etcd/api/typed-message.ts'
import type { MemberChange } from '../../../etcd/server/apply/membership.ts'
import { changeMembers, isListedAsLearner } from '../../models/v3.ts'
import {
  type ApiEventOf,
  type Call,
  type CallEntry,
  type Context,
  nameOf,
  type Outcome,
  requestOf,
  responseOf,
  toDecimalId,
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
  const learners = [...model.members.values()].filter(isListedAsLearner).length
  const exceedsLimit =
    kind === 'add' && member.isLearner && learners >= context.shadow.settings.maxLearners
  const id = toDecimalId(member.id)
  const isValid =
    !exceedsLimit && changeMembers(model, { kind, id, peerUrls, isLearner: member.isLearner })
  if (isValid !== (refusal === undefined)) {
    const verb = isValid ? 'a valid request was refused' : 'an invalid request was accepted'
    context.report(
      NAME,
      `${verb}: ${kind} member ${member.id}`,
      isValid ? {} : { wrongIds: [member.id] },
    )
  }
  const updated = kind === 'update' && isValid ? model.members.get(id) : undefined
  // After an upgrade, a replayed update has the result that it had before.
  const key = `${context.source.member} ${member.id}`
  const unlists = !context.profile.keepsLearnerOnUpdate || context.state.unlisted.has(key)
  if (updated && isListedAsLearner(updated) && unlists) {
    context.state.unlisted.add(key)
    model.members.set(id, { ...updated, isListedAsVoter: true })
    const problem = `an update listed the learner ${member.id} as a voter`
    const text = `${context.shadow.machine} applied a request to update the learner ${member.id}`
    context.report(
      NAME,
      problem,
      {},
      { name: 'update-unlists-learner', cause: { at: context.now, text } },
    )
  }
  return isValid ? typedMessage('MembersResponse', {}) : undefined
}

type Decision = ApiEventOf<'api.change-checked'>

/**
 * Checks that a request is refused because of a lagging learner, or of too few started members,
 * exactly if it must be. etcd tests its connections last, so a request that is refused as
 * `unhealthy` must have passed both rules.
 *
 * Source: etcd v3.4.23 and v3.7.1, etcdserver/server.go, mayAddMember, mayRemoveMember and
 * mayPromoteMember.
 */
export function checkChangeDecision(context: Context, decision: Decision): void {
  const { change, refusal } = decision
  if (refusal === 'id-not-found' && !context.history.model.members.get(toDecimalId(change.id)))
    return
  context.state.checked[NAME] += 1
  const expected = predictRefusal(context, decision)
  const mayBeUnhealthy = expected === undefined && context.shadow.settings.isStrictReconfig
  if (refusal === expected || (refusal === 'unhealthy' && mayBeUnhealthy)) return
  const [was, instead] = [refusal, expected].map((one) => (one ? `refused (${one})` : 'accepted'))
  context.report(NAME, `the request "${change.kind} ${change.id}" was ${was} instead of ${instead}`)
}

/** The share of the leader's log that a learner needs in order to be promoted. */
const IN_SYNC_PERCENT = 90

function predictRefusal(
  { history, shadow, source }: Context,
  decision: Decision,
): Decision['refusal'] {
  const { change, unnamed, ownMatch = 0, match = ownMatch } = decision
  const { kind } = change
  if (kind === 'promote' && source.leaderTerm === 0) return 'not-leader'
  if (kind === 'promote' && 100 * match < IN_SYNC_PERCENT * ownMatch) return 'learner-not-ready'
  const { members } = history.model
  const removed = kind === 'remove' ? toDecimalId(change.id) : ''
  const keepsVoters = kind === 'add-learner' || isListedAsLearner(members.get(removed))
  if (keepsVoters || !shadow.settings.isStrictReconfig) return undefined
  const unstarted = unnamed.map(toDecimalId)
  // For each voter after the change: whether it has started.
  const voters = [...members]
    .filter(([id, member]) => id !== removed && member !== null && !isListedAsLearner(member))
    .map(([id]) => !unstarted.includes(id))
  // A single member is exempt, because it could otherwise never get a second one.
  if (kind === 'add' && voters.length === 1 && voters[0]) return undefined
  if (kind !== 'remove') voters.push(kind === 'promote')
  return 2 * voters.filter(Boolean).length > voters.length ? undefined : 'not-enough-started'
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
