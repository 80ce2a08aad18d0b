import { listMachines } from '../../world/pattern.ts'
import type { Label } from './label.ts'
import type { MarkerRow, WalkRow } from './walk/row.ts'

/** Tracks one machine's attempts to bootstrap or join a cluster. */
interface Attempts {
  /** Row indexes of the current attempt; undefined between attempts. */
  current: number[] | undefined
  /** Labels of the fault markers in the current attempt. */
  faults: string[]
  /** The fault labels of the last finished attempt; empty if it did not fail. */
  outcome: string
  /** Index of the row that summarizes the repeats, or -1. */
  summaryIndex: number
  count: number
}

/**
 * Replaces attempts that fail in the same way as the previous one with a marker that counts them.
 * Otherwise a unit that restarts every ten seconds would fill pages. Steps and notes are kept, as
 * is an attempt during which a narration step refers to that machine.
 */
export function collapseRepeatedAttempts(rows: readonly WalkRow[]): readonly WalkRow[] {
  const kept: (WalkRow | undefined)[] = [...rows]
  const byMachine = new Map<string, Attempts>()
  for (const [position, row] of rows.entries()) {
    if (row.kind === 'step') resetOutcomes(byMachine, listMachines(row.step.when))
    if (row.kind !== 'marker' && row.kind !== 'arrow') continue
    const attempts = byMachine.get(row.actor) ?? createAttempts()
    byMachine.set(row.actor, attempts)
    if (row.kind === 'marker' && row.attempt === 'start') beginAttempt(attempts)
    if (attempts.current === undefined) {
      attempts.outcome = ''
      continue
    }
    attempts.current.push(position)
    if (row.kind === 'marker' && row.style === 'fault') attempts.faults.push(row.label[0])
    if (row.kind === 'marker' && row.attempt === 'end') endAttempt(attempts, kept, row)
  }
  return kept.filter((row) => row !== undefined)
}

function resetOutcomes(
  byMachine: ReadonlyMap<string, Attempts>,
  machines: readonly string[],
): void {
  for (const [machine, attempts] of byMachine) if (machines.includes(machine)) attempts.outcome = ''
}

const createAttempts = (): Attempts => ({
  current: undefined,
  faults: [],
  outcome: '',
  summaryIndex: -1,
  count: 0,
})

function beginAttempt(attempts: Attempts): void {
  attempts.current = []
  attempts.faults = []
}

function endAttempt(attempts: Attempts, kept: (WalkRow | undefined)[], last: MarkerRow): void {
  const positions = attempts.current ?? []
  const outcome = attempts.faults.join(', ')
  attempts.current = undefined
  if (outcome !== attempts.outcome || last.isKilled === true) {
    attempts.outcome = outcome
    attempts.summaryIndex = -1
    attempts.count = 0
    return
  }
  for (const position of positions) kept[position] = undefined
  if (attempts.summaryIndex >= 0) kept[attempts.summaryIndex] = undefined
  attempts.summaryIndex = positions.at(-1) ?? -1
  attempts.count += 1
  const { count } = attempts
  const times = `${count} more times`
  const label: Label = count === 1 ? ['exited again'] : [`exited ${times}`, `${count} more exits`]
  kept[attempts.summaryIndex] = { ...last, label }
}
