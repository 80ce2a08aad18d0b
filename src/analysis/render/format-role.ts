import { formatTerm } from '../../base/term.ts'
import type { MemberView } from '../../sim/host/member-view.ts'

/** Completes "m1 is ...": `candidate in term 4`, or `a proxy` or `joining`, which have no term. */
export function formatRole({
  role,
  term,
  isLearner,
}: Pick<MemberView, 'role' | 'term' | 'isLearner'>): string {
  if (role === 'follower' && isLearner) return `learner in term ${formatTerm(term)}`
  if (role === 'proxy' || role === 'standby') return `a ${role}`
  if (role === 'initialized') return 'still starting'
  const hasTerm = !['discovering', 'joining', 'stopped'].includes(role)
  return hasTerm ? `${role} in term ${formatTerm(term)}` : role
}

/** Describes a member whose backend is blocked, with the number of committed entries that wait. */
export const formatBlockage = ({
  commitIndex,
  appliedIndex,
}: Pick<MemberView, 'commitIndex' | 'appliedIndex'>): string =>
  `backend blocked, ${commitIndex - appliedIndex} to apply`
