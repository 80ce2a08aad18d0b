// Runs a scenario on real etcd for a differential test.

import { setTimeout as sleep } from 'node:timers/promises'
import { isKnownDeparture } from '../../../scripts/docs/departures.ts'
import { differs, type Row } from '../../../src/frontends/confirm/compare.ts'
import {
  type Confirmation,
  conclude,
  confirm,
  type Prepared,
} from '../../../src/frontends/confirm/confirm.ts'

/** A difference counts only if this many real runs have it. */
const MAX_RUNS = 3
/** Starting a cluster is the only part of a run that needs much CPU time, so starts are spread out. */
const START_INTERVAL_MS = 800

/** Recognizes the rows of scripts/docs/departures.yaml that scenarios can reach, by their ID. */
const DEPARTURES: Readonly<Record<string, (row: Row) => boolean>> = {
  'stop-with-pending-call': ({ simulated, real }) =>
    simulated.includes('code = Unavailable') && real.includes('timed out'),
  'database-size': ({ simulated, real }) =>
    [simulated, real].filter((text) => text.includes('database space exceeded')).length === 1,
}

let nextStart = Promise.resolve()

export interface Check {
  /** `confirmed` if any run agreed, and the ID of a known departure if that explains a difference. */
  readonly outcome: string
  readonly isConfirmedAtOnce: boolean
  /** The rows of the last run. */
  readonly rows: readonly Row[]
  /** Describes the first difference, if there was one. */
  readonly report: string
}

/** Repeats the real run until it agrees with the simulated one, or the difference is settled. */
export async function check(prepared: Prepared): Promise<Check> {
  const { etcdVersion } = prepared.plan.scenario
  const runs: (readonly Row[])[] = []
  for (;;) {
    const turn = nextStart
    nextStart = turn.then(() => sleep(START_INTERVAL_MS))
    await turn
    const [rows = []] = (await confirm(prepared, { repeat: 1 })).runs
    runs.push(rows)
    const first = rows.find(differs)
    const confirmation = conclude(runs)
    const isConfirmedAtOnce = confirmation.answer === 'confirmed'
    const result = { isConfirmedAtOnce, rows, report: formatReport(confirmation) }
    if (first === undefined) return { ...result, outcome: 'confirmed' }
    const departure = Object.keys(DEPARTURES).find(
      (id) => isKnownDeparture(id, etcdVersion) && DEPARTURES[id]?.(first),
    )
    if (departure !== undefined) return { ...result, outcome: departure }
    if (runs.length === MAX_RUNS || first.race !== undefined)
      return { ...result, outcome: confirmation.answer }
  }
}

function formatReport(confirmation: Confirmation): string {
  if (confirmation.answer === 'confirmed') return ''
  const { label, simulated, real } = confirmation.difference
  const reason = confirmation.answer === 'inconclusive' ? ` (${confirmation.reason})` : ''
  return `${label}${reason}\n  simulated: ${JSON.stringify(simulated)}\n  real:      ${JSON.stringify(real)}`
}
