import { INVARIANT_NAMES } from '../../analysis/invariants/registry.ts'
import type { Run } from '../run/run.ts'
import { findKnownUpstreamBug } from './known-upstream-bugs.ts'

/** The result that the CLI and the playground report for a run. */
export interface Classification {
  readonly outcome: 'passed' | 'failed' | 'expected-failure'
  /** Full sentences about the run as a whole. */
  readonly remarks: readonly string[]
  /** The name of the known upstream bug that explains an expected failure, if one does. */
  readonly knownBug?: string
}

/**
 * Classifies a run as passed, failed or an expected failure. A failure is expected if the scenario
 * has `expected-failure`, or if a known upstream bug explains it.
 */
export function classifyRun(run: Run): Classification {
  const { failures, scenario } = run
  const reason = scenario.expectedFailure
  if (reason === null) {
    if (failures.length === 0) return { outcome: 'passed', remarks: [] }
    const bug = findKnownUpstreamBug(run)
    if (bug === null) return { outcome: 'failed', remarks: [] }
    return {
      outcome: 'expected-failure',
      remarks: [`This is the known upstream bug ${bug.name}: ${bug.description}.`],
      knownBug: bug.name,
    }
  }
  if (failures.length === 0) {
    const remark = `The scenario passed, but is marked as an expected failure (${reason}). Remove the "expected-failure" key.`
    return { outcome: 'failed', remarks: [remark] }
  }
  if (INVARIANT_NAMES.includes(reason) && !failures.some(({ name }) => name === reason)) {
    const remark = `The scenario is meant to fail by violating ${reason}, but failed for another reason.`
    return { outcome: 'failed', remarks: [remark] }
  }
  const remark = `The scenario is meant to fail: it has \`expected-failure: ${reason}\`.`
  return { outcome: 'expected-failure', remarks: [remark] }
}
