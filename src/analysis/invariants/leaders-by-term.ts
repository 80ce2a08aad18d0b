/** Maximum number of terms retained. The oldest are evicted. */
const MAX_TERMS = 4096
/** Maximum number of leaders retained per term. Two already demonstrate a violation. */
const MAX_LEADERS = 4

/**
 * Sequence numbers of `raft.became-leader` events, by `clusterId term`. A term's leader creates all
 * its entries, so these events serve as the cause of entries that have no recorded event.
 */
export type LeadersByTerm = Map<string, number[]>

export function recordLeader(
  leaderships: LeadersByTerm,
  won: { readonly clusterId: string; readonly term: number },
  seq: number,
): void {
  const term = `${won.clusterId} ${won.term}`
  const leaders = leaderships.get(term) ?? []
  leaderships.set(term, leaders)
  if (leaders.length < MAX_LEADERS) leaders.push(seq)
  if (leaderships.size <= MAX_TERMS) return
  const [oldest] = leaderships.keys()
  if (oldest !== undefined) leaderships.delete(oldest)
}

/** Returns the sequence numbers of the elections won in a term, in order. */
export function findLeaderEvents(
  leaderships: LeadersByTerm,
  clusterId: string,
  term: number,
): readonly number[] {
  return leaderships.get(`${clusterId} ${term}`) ?? []
}

export function cloneLeadersByTerm(leaderships: LeadersByTerm): LeadersByTerm {
  return new Map([...leaderships].map(([term, leaders]) => [term, [...leaders]]))
}
