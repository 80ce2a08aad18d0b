import { ARRIVAL_WINDOW_MS, isMessageArrivalLine } from './rules.ts'

/** A Raft log line of the recorded or the simulated run. */
export interface RaftLine {
  readonly atMs: number
  readonly text: string
}

const ROLE = / became (\w+) at term (\d+)$/
const LEADER = /raft\.node: \w+ (?:elected leader|lost leader|changed leader from \w+ to) (\w+) at/

/**
 * E14: returns true if message ordering explains why only one run has this line. The line must be
 * about a message that arrived around a role change, and soon afterwards the member must have the
 * same role, term and leader in both runs.
 */
export function isExplainedByMessageOrder(
  line: RaftLine,
  real: readonly RaftLine[],
  sim: readonly RaftLine[],
): boolean {
  if (!isMessageArrivalLine(line.text)) return false
  const isNearRoleChange = [...real, ...sim].some(
    ({ atMs, text }) => ROLE.test(text) && Math.abs(atMs - line.atMs) <= ARRIVAL_WINDOW_MS,
  )
  const soonMs = line.atMs + 3 * ARRIVAL_WINDOW_MS
  return isNearRoleChange && raftStateAt(real, soonMs) === raftStateAt(sim, soonMs)
}

/** Returns a member's role, term and leader at a time, according to its log lines. */
function raftStateAt(lines: readonly RaftLine[], atMs: number): string {
  const past = lines.filter((line) => line.atMs <= atMs)
  const [, role, term] = ROLE.exec(past.findLast(({ text }) => ROLE.test(text))?.text ?? '') ?? []
  const leaderLine = past.findLast(({ text }) => LEADER.test(text))?.text ?? ''
  const leader = leaderLine.includes('lost leader') ? 'none' : LEADER.exec(leaderLine)?.[1]
  return `${role} at term ${term} of ${leader}`
}
