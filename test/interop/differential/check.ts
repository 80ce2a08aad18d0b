// Runs a scenario on real etcd for a differential test.

import { setTimeout as sleep } from 'node:timers/promises'
import { differs, type Row } from '../../../src/frontends/confirm/compare.ts'
import {
  type Confirmation,
  conclude,
  confirm,
  type Prepared,
} from '../../../src/frontends/confirm/confirm.ts'
import { excuseDepartures } from './departures.ts'

/** A difference counts only if this many real runs have it. */
const MAX_RUNS = 3
/** Starting a cluster is the only part of a run that needs much CPU time, so starts are spread out. */
const START_INTERVAL_MS = 800

let nextStart = Promise.resolve()

export interface CheckResult {
  /** `confirmed` if any run agreed with the simulator, apart from known departures. */
  readonly answer: Confirmation['answer']
  /** The number of real runs. */
  readonly runCount: number
  /** The rows of the last run, including the differences that were excused. */
  readonly rows: readonly Row[]
  /** The IDs of the known departures in the last run. */
  readonly departures: readonly string[]
  /** Describes the first difference that was not excused, in any run. Empty if there was none. */
  readonly report: string
}

/** Repeats the real run until it agrees with the simulated one, or the difference is settled. */
export async function check(prepared: Prepared): Promise<CheckResult> {
  const runs: (readonly Row[])[] = []
  for (;;) {
    const turn = nextStart
    nextStart = turn.then(() => sleep(START_INTERVAL_MS))
    await turn
    const [rows = []] = (await confirm(prepared, { repeat: 1 })).runs
    const excused = excuseDepartures(rows, prepared.plan.scenario)
    const runCount = runs.push(excused.rows)
    const confirmation = conclude(runs)
    const report = formatReport(confirmation)
    const result = { runCount, rows, departures: excused.departures, report }
    const first = excused.rows.find(differs)
    if (first === undefined) return { ...result, answer: 'confirmed' }
    if (runCount === MAX_RUNS || first.caveat !== undefined)
      return { ...result, answer: confirmation.answer }
  }
}

function formatReport(confirmation: Confirmation): string {
  if (confirmation.answer === 'confirmed') return ''
  const { label, simulated, real } = confirmation.difference
  const reason = confirmation.answer === 'inconclusive' ? ` (${confirmation.reason})` : ''
  return `${label}${reason}\n  simulated: ${JSON.stringify(simulated)}\n  real:      ${JSON.stringify(real)}`
}
