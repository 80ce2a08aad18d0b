import { formatLiteral } from '../../../base/text/format-literal.ts'
import { signatureOf } from '../../../harness/engine/failure.ts'
import type { Step } from '../../../harness/scenario/schema.ts'
import { type Execution, hasFailed } from '../../../interop/exec/execution.ts'
import type { RunReport } from '../reporters/run-report.ts'
import { reportExemptions } from '../reporters/run-report.ts'

const OUTPUT_LINES = 20

const formatSection = (title: string, lines: readonly string[]): readonly string[] =>
  lines.length === 0 ? [] : [title, ...lines.map((line) => `  ${line}`)]

export const formatSteps = (steps: readonly Step[]): readonly string[] =>
  formatSection(
    'Faults:',
    steps.map((step) => `- ${formatLiteral(step)}`),
  )

/** Formats the faults that were generated for a run, with a note if some of them never started. */
export function formatFaults({ run }: Execution, steps: readonly Step[]): readonly string[] {
  const hasUnstarted = (run.evidence?.faults.generated.applied ?? 0) < steps.length
  return [
    ...formatSteps(steps),
    ...(hasUnstarted ? ['Not every fault started before the run ended.'] : []),
  ]
}

/** Explains a shrunk failure that has a revoked lease among its faults. */
export function formatLeaseNote(steps: readonly Step[], isMinimal: boolean): readonly string[] {
  if (!steps.some(({ expire }) => typeof expire === 'object')) return []
  return [
    `The failure ${isMinimal ? 'needs' : 'may need'} a lease to end before its TTL, which stands in for a long pause of its client.`,
    "If the command may rely on the TTL, pass --exclude 'expire lease-of'.",
  ]
}

/** Formats the last lines that the command printed. */
export function formatOutput({ output }: Execution): readonly string[] {
  const lines = output.split(/\r?\n/).filter((line) => line !== '')
  const title =
    lines.length > OUTPUT_LINES ? `The last ${OUTPUT_LINES} lines of output:` : 'Output:'
  return formatSection(title, lines.slice(-OUTPUT_LINES))
}

/** @param details Lines to show if the run has failed. */
export function createReport(
  execution: Execution,
  reproCommand: string,
  details: readonly string[],
): RunReport {
  const { scenario, seed, verdict, failures, totals, evidence, end, fingerprint } = execution.run
  const { at: endedAt, events } = end
  return {
    name: 'exec',
    file: scenario.file ?? 'exec',
    seed,
    bugs: [],
    verdict: verdict.kind,
    ...reportExemptions(execution.run, execution.exemptions),
    ...(verdict.knownBugs === undefined ? {} : { knownBugs: verdict.knownBugs }),
    stats: { endedAt, events, fingerprint, traceHash: null, seconds: execution.seconds },
    reasons: verdict.kind === 'passed' ? [] : verdict.reasons,
    failures,
    // The exit status of the command is an assertion too.
    totals: { ...totals, assertions: totals.assertions + 1 },
    evidence,
    warnings: execution.run.warnings,
    details: hasFailed(execution) ? [...details, ...formatOutput(execution)] : [],
    facts: hasFailed(execution) ? execution.run.report() : null,
    reproCommand,
  }
}

/** Turns the report of a replay that passed into a failure, because its faults touched nothing. */
export function failAsIdle(report: RunReport): RunReport {
  const message = 'The replay tested nothing, because none of its faults had an effect.'
  const facts = { kind: 'test', name: 'replay', message, at: 0, location: null } as const
  const failure = { ...facts, signature: signatureOf(facts) }
  return { ...report, verdict: 'failed', reasons: [message], failures: [failure] }
}
