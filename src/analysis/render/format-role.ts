import type { MemberView } from '../../sim/host/member-view.ts'

/** Completes "m1 is ...": `candidate in term 4`, or `a proxy`, which takes no part in Raft. */
export const formatRole = ({ role, term }: Pick<MemberView, 'role' | 'term'>): string =>
  role === 'proxy' || role === 'standby' ? `a ${role}` : `${role} in term ${term}`
