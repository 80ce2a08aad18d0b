// Runs a scenario on real etcd for a differential test.

import { setTimeout as sleep } from 'node:timers/promises'
import type { Row } from '../../../src/interop/confirm/compare.ts'
import { type Confirmation, conclude, type Prepared } from '../../../src/interop/confirm/confirm.ts'
import { explainRun } from '../../../src/interop/confirm/other-seeds.ts'
import { type RealRun, replay } from '../../../src/interop/confirm/replay.ts'
import { requireSandbox } from '../../../src/interop/confirm/sandbox.ts'

/** Starting a cluster is the only part of a run that needs much CPU time, so starts are spread out. */
const START_INTERVAL_MS = 800
const CONCURRENT_RUNS = Number(process.env.ETCDSIM_SEARCH_JOBS ?? 16)

let nextStart = Promise.resolve()
let runningCount = 0
const unfinished = new Set<Promise<RealRun>>()

async function replayInTurn({ plan, installations }: Prepared): Promise<RealRun> {
  nextStart = nextStart.then(async () => {
    do await sleep(START_INTERVAL_MS)
    while (runningCount >= CONCURRENT_RUNS)
    runningCount += 1
  })
  await nextStart
  try {
    return await replay(plan, { installations })
  } finally {
    runningCount -= 1
  }
}

export interface CheckResult {
  /** The answer apart from known departures. */
  readonly answer: Confirmation['answer']
  /** All rows, including the differences that were excused. */
  readonly rows: readonly Row[]
  /** The IDs of the known departures in the run. */
  readonly departures: readonly string[]
  /** Describes the first difference that was not excused. Empty if there was none. */
  readonly report: string
}

/**
 * Makes one real run. A second could not take back a difference, so there is none. Start all checks
 * at once: they queue, and resolve together.
 */
export async function check(prepared: Prepared): Promise<CheckResult> {
  requireSandbox()
  const pending = replayInTurn(prepared)
  unfinished.add(pending)
  const run = await pending.finally(() => unfinished.delete(pending))
  // Simulating other seeds blocks the event loop, which would delay the steps of real runs.
  while (unfinished.size > 0) await Promise.allSettled(unfinished)
  // Lets the test runner exchange messages between two searches.
  await sleep(0)
  const rows = explainRun(prepared.plan, run)
  const confirmation = conclude([rows.filter(({ departure }) => departure === undefined)])
  const departures = [...new Set(rows.flatMap(({ departure }) => departure ?? []))]
  return { answer: confirmation.answer, rows, departures, report: formatReport(confirmation) }
}

function formatReport(confirmation: Confirmation): string {
  if (confirmation.answer === 'confirmed') return ''
  const { label, simulated, real } = confirmation.difference
  const reason = confirmation.answer === 'inconclusive' ? ` (${confirmation.reason})` : ''
  return `${label}${reason}\n  simulated: ${JSON.stringify(simulated)}\n  real:      ${JSON.stringify(real)}`
}
