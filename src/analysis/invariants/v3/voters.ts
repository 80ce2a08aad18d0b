// Checks that each member's Raft has the voters that its log implies.
//
// In the known upstream bug `change-applied-after-snapshot` it has others. The checker computes those
// too, from the snapshot and the changes that were applied over it, and excuses no other difference.

import type { MemberChange } from '../../../etcd/server/apply/membership.ts'
import {
  type ApiEventOf,
  type Configuration,
  type Context,
  MAX_RETAINED,
  toDecimalId,
  type WrongVoters,
} from './state.ts'

/** The term of the entries that add the initial members. The first leader has a later one. */
const BOOTSTRAP_TERM = 1

type Member = Pick<Context, 'shadow' | 'history'>

/** Returns the members at an applied index: those of the model, unless Raft has later ones from the database. */
function getConfiguration({ shadow, history }: Member, index: number): Configuration {
  const stored = shadow.raft.storedMembers
  const members =
    stored !== null && index < stored.index
      ? stored.members.map(({ id, isLearner }) => ({ id: toDecimalId(id), isLearner }))
      : [...history.model.members].flatMap(([id, one]) =>
          one ? { id, isLearner: one.isLearner } : [],
        )
  return {
    voters: members.flatMap(({ id, isLearner }) => (isLearner ? [] : id)),
    learners: members.flatMap(({ id, isLearner }) => (isLearner ? id : [])),
  }
}

/** Records the voters at an applied index. Call it whenever the model's members may have changed. */
export function trackVoters(member: Member, index: number): void {
  const { raft } = member.shadow
  raft.voterSets = [...raft.voterSets, getConfiguration(member, index).voters]
}

/** Changes a configuration as Raft does, which does not validate the change. */
function applyChange(before: WrongVoters, { kind, member }: MemberChange): WrongVoters {
  if (kind === 'update') return before
  const id = toDecimalId(member.id)
  const voters = before.voters.filter((other) => other !== id)
  const learners = before.learners.filter((other) => other !== id)
  if (kind === 'add' && member.isLearner) learners.push(id)
  else if (kind !== 'remove') voters.push(id)
  return { ...before, voters, learners }
}

/** A member's snapshots pass its wrong voters on, to its peers and to its next process. */
export function trackSavedVoters({ state, shadow }: Context, index: number): void {
  const { wrongVoters } = shadow.raft
  if (wrongVoters === undefined || state.savedWrongVoters.size >= MAX_RETAINED) return
  const key = `${shadow.settings.clusterId} ${index}`
  state.savedWrongVoters.set(key, [...new Set(state.savedWrongVoters.get(key)).add(wrongVoters)])
}

/** Returns the configurations that the known bug can leave a member with when it loads a snapshot. */
function predictAfterSnapshot(context: Context, index: number): readonly WrongVoters[] {
  const { machine, settings, raft } = context.shadow
  const inherited = context.state.savedWrongVoters.get(`${settings.clusterId} ${index}`) ?? []
  if (raft.restored?.index !== index || raft.restored.staleChanges.length === 0) return inherited
  const { at, staleChanges } = raft.restored
  const text = `${machine} received the snapshot at index ${index} before it had applied an earlier membership change`
  const knownBug = { name: 'change-applied-after-snapshot', cause: { at, text } } as const
  return [{ ...getConfiguration(context, index), knownBug }, ...inherited].map((base) =>
    staleChanges.reduce(applyChange, base),
  )
}

/** Returns the change that an entry makes in Raft, which may already have it from the database. */
function findChange({ shadow }: Context, { command, refusal, index }: ApiEventOf<'api.applied'>) {
  const isNew = refusal === undefined && index > (shadow.raft.storedMembers?.index ?? 0)
  return isNew && command.api === 'members' ? [command.memberChange] : []
}

const formatIds = (ids: readonly string[]): string =>
  ids
    .map((id) => BigInt(id).toString(16))
    .sort()
    .join(' ')

/**
 * Checks that Raft has the voters of the model, and no removed learner. Call it after `trackVoters`.
 * Raft is rightly ahead while a snapshot waits in the apply queue, and while a new cluster applies its
 * initial members.
 */
export function checkVoters(
  context: Context,
  event: ApiEventOf<'api.applied' | 'api.state-loaded'>,
): void {
  const { raft } = context.shadow
  const { index, raftVoters } = event
  raft.applied = index
  if (index >= (raft.queuedChange?.index ?? 0)) raft.queuedChange = undefined
  const isApplied = event.kind === 'api.applied'
  if (raftVoters === undefined || (isApplied && event.term === BOOTSTRAP_TERM)) return
  const changes = isApplied ? findChange(context, event) : []
  if (changes.length > 0) raft.changedAt = context.now
  const { restored, wrongVoters } = raft
  if (restored !== undefined && index < restored.index) {
    raft.restored = { ...restored, staleChanges: [...restored.staleChanges, ...changes] }
    return
  }
  context.state.checked['voters-match-log'] += 1
  const expected = formatIds(raft.voterSets.at(-1) ?? [])
  const actual = raftVoters.ids.toSorted().join(' ')
  const learners = raftVoters.learnerIds.map(toDecimalId)
  const hasRemovedLearner =
    index >= (raft.storedMembers?.index ?? 0) &&
    learners.some((id) => !context.history.model.members.get(id))
  raft.wrongVoters = undefined
  if (actual === expected && !hasRemovedLearner) return
  const predicted = isApplied
    ? wrongVoters && [changes.reduce(applyChange, wrongVoters)]
    : predictAfterSnapshot(context, index)
  raft.wrongVoters = predicted?.find(
    (one) => formatIds(one.voters) === actual && formatIds(one.learners) === formatIds(learners),
  )
  if (raft.wrongVoters) raft.wrongVoterSets = [...raft.wrongVoterSets, raft.wrongVoters]
  const problem = hasRemovedLearner
    ? `Raft has a learner that the log up to index ${index} has removed`
    : `Raft has the voters [${actual}], although the log up to index ${index} implies [${expected}]`
  const ids = `${actual} ${expected}`.split(' ').filter(Boolean)
  const wrongIds = ids.filter((id) => ids.indexOf(id) === ids.lastIndexOf(id))
  context.report('voters-match-log', problem, { index, wrongIds }, raft.wrongVoters?.knownBug)
}
