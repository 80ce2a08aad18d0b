/**
 * The term 2^64-1, which etcd 0.4 sends to a candidate that is not a member. A double cannot represent
 * that value, so 2^64 stands in for it and `formatTerm` prints the real one.
 *
 * Source: etcd v0.4.9, goraft, server.go, processRequestVoteRequest.
 */
export const REMOVED_TERM = 2 ** 64

export function formatTerm(term: number): string {
  return term === REMOVED_TERM ? '18446744073709551615' : String(term)
}
