import { CORRECT_RAFT_HOOKS } from '../../../../src/etcd/raft/bug-hooks.ts'
import { quorumIndex } from '../../../../src/etcd/raft/quorum.ts'
import type { QuorumCase } from './quorum-case.ts'

/** Returns the index that a voter has acknowledged, or 0 if it is unknown. */
type IndexOf = (id: number) => number

/**
 * Prints a table of the acknowledged indexes, then the commit index. Source: etcd-io/raft, quorum/.
 */
export function describeCommitted({ incoming, outgoing = [], values }: QuorumCase): string {
  const indexOf = (id: number) => values.get(id) ?? 0
  const matches = (ids: readonly number[]) => ids.map((id) => ({ match: indexOf(id) }))
  const halves = { incoming: matches(incoming), outgoing: matches(outgoing) }
  const committed = quorumIndex(halves, CORRECT_RAFT_HOOKS, 0)
  const reference = Math.min(
    referenceCommitIndex(incoming, indexOf),
    referenceCommitIndex(outgoing, indexOf),
  )
  const mismatch = reference === committed ? '' : `${show(reference)} <-- via the definition\n`
  const voters = [...new Set([...incoming, ...outgoing])]
  return `${table(voters, values)}${show(committed)}\n${mismatch}`
}

/**
 * Reference implementation of the commit index: the highest index that a majority has acknowledged.
 */
function referenceCommitIndex(voters: readonly number[], indexOf: IndexOf): number {
  if (voters.length === 0) return Number.POSITIVE_INFINITY
  const reached = voters
    .map(indexOf)
    .filter((index) => 2 * voters.filter((id) => indexOf(id) >= index).length > voters.length)
  return Math.max(0, ...reached)
}

function show(index: number): string {
  return index === Number.POSITIVE_INFINITY ? '∞' : String(index)
}

/** Formats one line per voter, sorted by ID, with a bar that shows the rank of its index. */
function table(voters: readonly number[], values: ReadonlyMap<number, number>): string {
  if (voters.length === 0) return '<empty majority quorum>'
  const bars = barLengths(voters, values)
  const lines = [...voters]
    .sort((a, b) => a - b)
    .map((id) => {
      const bar = bars.get(id) ?? 0
      const padding = ' '.repeat(voters.length - (values.has(id) ? bar : 0))
      const drawn = values.has(id) ? `${'x'.repeat(bar)}>${padding}` : `?${padding}`
      const index = String(values.get(id) ?? 0).padStart(5)
      return `${drawn} ${index}    (id=${id.toString(16)})\n`
    })
  return `${' '.repeat(voters.length + 4)}idx\n${lines.join('')}`
}

/** Returns each voter's bar length: the number of voters with a lower index. */
function barLengths(
  voters: readonly number[],
  values: ReadonlyMap<number, number>,
): ReadonlyMap<number, number> {
  const indexOf = (id: number) => values.get(id) ?? 0
  return new Map(
    voters.map((id) => [id, voters.filter((other) => indexOf(other) < indexOf(id)).length]),
  )
}
