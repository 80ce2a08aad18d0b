// Fuzzes until a run fails or the CPU budget is spent. main.ts bundles this file once per mutant,
// passes a `Job` on standard input and reads a `JobResult` from standard output.

import { readFileSync } from 'node:fs'
import { runInNewContext } from 'node:vm'
import type { EtcdVersion } from '../../src/base/version.ts'
import { formatCheckName } from '../../src/harness/engine/failure.ts'
import { tuneV8 } from '../../src/harness/files/v8-flags.ts'
import { findMainFailure } from '../../src/search/attempt.ts'
import { generateCases } from '../../src/search/generated.ts'
import { cpuSeconds } from '../bench/measure.ts'
import { nameExemptions, type RunSummary } from './outcome.ts'
import { reached, takeAffecting } from './probes.ts'

export interface Job {
  /** The runs to try, in order. */
  readonly runs: readonly { readonly version: EtcdVersion; readonly seed: string }[]
  readonly budgetSeconds: number
}

export interface PassedRun extends RunSummary {
  /** From the start of the process to the end of this run. */
  readonly cpuSeconds: number
  /** IDs of the probed mutants that might have changed this run. */
  readonly affectedBy: readonly string[]
}

export interface JobResult {
  readonly passed: readonly PassedRun[]
  /** Why the next run failed, if it did. */
  readonly failure: string | undefined
  /** IDs of the probed mutants whose code ran. */
  readonly reached: readonly string[]
}

/** A run is taken to loop forever after this much real time. */
const HANG_MS = 60_000

/** Returns the summary of a run, or why `etcdsim fuzz` would report it. */
function fuzz({ version, seed }: Job['runs'][number]): RunSummary | { readonly failure: string } {
  try {
    const { run, exemptions } = generateCases({ etcdVersion: version }, seed).run()
    const failure = run.verdict.kind === 'failed' ? findMainFailure(run.failures) : undefined
    if (failure === undefined)
      return { fingerprint: run.fingerprint, exemptions: nameExemptions(run.verdict, exemptions) }
    return { failure: `${formatCheckName(failure)}: ${failure.message}` }
  } catch (error) {
    return { failure: `exception: ${error}` }
  }
}

// The budget should buy as many runs as it does in `etcdsim fuzz`.
tuneV8()
const { runs, budgetSeconds }: Job = JSON.parse(readFileSync(0, 'utf8'))
const affectsEveryRun = takeAffecting()
const passed: PassedRun[] = []
let failure: string | undefined
for (const run of runs) {
  if (failure !== undefined || cpuSeconds() >= budgetSeconds) break
  // On a timeout this throws, and main.ts reports the crash.
  const outcome: ReturnType<typeof fuzz> = runInNewContext(
    'start()',
    { start: () => fuzz(run) },
    { timeout: HANG_MS },
  )
  const affectedBy = [...affectsEveryRun, ...takeAffecting()]
  if ('failure' in outcome) failure = outcome.failure
  else passed.push({ ...outcome, cpuSeconds: cpuSeconds(), affectedBy })
}
const result: JobResult = { passed, failure, reached: [...reached] }
process.stdout.write(JSON.stringify(result))
