import { ARRIVAL_WINDOW_MS, tellsOfArrival } from './rules.ts'

/** A line of Raft, of either side. */
export interface RaftLine {
  readonly atMs: number
  readonly text: string
}

const ROLE = / became (\w+) at term (\d+)$/
const LEADER = /raft\.node: \w+ (?:elected leader|lost leader|changed leader from \w+ to) (\w+) at/

/**
 * E14: whether a line is there, or missing, only for the order in which messages arrived: it tells
 * of one that came while the member's term changed, and soon it stands as on the other side.
 */
export function isOfOrder(
  line: RaftLine,
  real: readonly RaftLine[],
  sim: readonly RaftLine[],
): boolean {
  if (!tellsOfArrival(line.text)) return false
  const isTurning = [...real, ...sim].some(
    ({ atMs, text }) => ROLE.test(text) && Math.abs(atMs - line.atMs) <= ARRIVAL_WINDOW_MS,
  )
  const soonMs = line.atMs + 3 * ARRIVAL_WINDOW_MS
  return isTurning && standing(real, soonMs) === standing(sim, soonMs)
}

/** Role, term and leader of a member, as its lines tell. */
function standing(lines: readonly RaftLine[], atMs: number): string {
  const past = lines.filter((line) => line.atMs <= atMs)
  const [, role, term] = ROLE.exec(past.findLast(({ text }) => ROLE.test(text))?.text ?? '') ?? []
  const told = past.findLast(({ text }) => LEADER.test(text))?.text ?? ''
  const leader = told.includes('lost leader') ? 'nobody' : LEADER.exec(told)?.[1]
  return `${role} at term ${term} of ${leader}`
}
