// Fuzzes until a run fails or the CPU budget is spent. main.ts bundles this file once per mutant,
// passes a `Job` on standard input and reads a `JobResult` from standard output.

import { readFileSync } from 'node:fs'
import type { EtcdVersion } from '../../src/base/version.ts'
import { formatCheckId, listFailures, runToEnd } from '../../src/harness/explore/failure.ts'
import { findKnownUpstreamBug } from '../../src/harness/explore/known-upstream-bugs.ts'
import { generateFuzzScenario } from '../../src/harness/fuzz/generate.ts'

export interface Job {
  /** The runs to try, in order. */
  readonly runs: readonly { readonly version: EtcdVersion; readonly seed: string }[]
  readonly budgetSeconds: number
}

export interface JobResult {
  /** Those of the runs that did not fail. */
  readonly fingerprints: readonly string[]
  /** Why the next run failed, if it did. */
  readonly failure: string | undefined
  readonly isMutantReached: boolean
  readonly cpuSeconds: number
}

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1e6
}

/** Returns the fingerprint of a run, or why `etcdsim fuzz` would report it. */
function fuzz({ version, seed }: Job['runs'][number]): string | { readonly failure: string } {
  try {
    const scenario = generateFuzzScenario({ etcdVersion: version, allowQuorumLoss: false }, seed)
    const run = runToEnd(scenario, [])
    const [failure] = listFailures(run)
    if (failure === undefined) return run.fingerprint
    const results = { violations: run.violations(), expectations: run.expectations() }
    if (findKnownUpstreamBug({ scenario, trace: run.trace, ...results })) return run.fingerprint
    return { failure: `${formatCheckId(failure.check)}: ${failure.message}` }
  } catch (error) {
    return { failure: `exception: ${error}` }
  }
}

const { runs, budgetSeconds }: Job = JSON.parse(readFileSync(0, 'utf8'))
const fingerprints: string[] = []
let failure: string | undefined
for (const run of runs) {
  if (failure !== undefined || cpuSeconds() >= budgetSeconds) break
  const outcome = fuzz(run)
  if (typeof outcome === 'string') fingerprints.push(outcome)
  else failure = outcome.failure
}
const isMutantReached = Reflect.get(globalThis, 'isMutantReached') === true
const result: JobResult = { fingerprints, failure, isMutantReached, cpuSeconds: cpuSeconds() }
process.stdout.write(JSON.stringify(result))
