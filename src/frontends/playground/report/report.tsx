import { computed } from '@preact/signals'
import { formatCount } from '../../../base/text/format-count.ts'
import { StaticRows } from '../dock/report-rows.tsx'
import type { Report, ReportedFailure, ReportedScenario } from '../embedded.ts'
import { currentRun, embedded, hasOwnFiles, runSpec } from '../state.ts'
import { formatFailureTitle } from './failure-title.ts'
import { FailureDetails, FailureMessage } from './failure-view.tsx'

/**
 * Whether the current run has the scenario and seed of a run in the report, but a different
 * fingerprint.
 */
export const differsFromReport = computed(() => {
  const { scenarioName, steps } = runSpec.value
  const { seed, fingerprint } = currentRun.value
  const reported = embedded.report?.results
    .find(({ file }) => file === scenarioName)
    ?.failures.find((failure) => failure.seed === seed)
  return (
    steps.length === 0 &&
    !hasOwnFiles.value &&
    (reported?.fingerprint ?? fingerprint) !== fingerprint
  )
})

/** A link from a run back to the report's list of results. */
export function ReportLink() {
  if (embedded.report === undefined) return null
  return (
    <a class="report-link" href={location.href.replace(/#.*$/, '').concat('#')}>
      ← Report
    </a>
  )
}

/** The front page of `--reporter html`. */
export function ReportPage({ report: { subtitle, problems, results } }: { report: Report }) {
  const sum = (key: 'passed' | 'failed' | 'expectedFailures'): number =>
    results.reduce((total, result) => total + result[key], 0)
  const counts = {
    passed: sum('passed'),
    failed: sum('failed'),
    expectedFailures: sum('expectedFailures'),
  }
  return (
    <main class="report" aria-busy={false}>
      <p class="quiet">{subtitle}</p>
      <h1>{formatCounts(counts) || 'No runs'}</h1>
      {problems.map((problem) => (
        <p key={problem} class="problem">
          {problem}
        </p>
      ))}
      <ul>
        {results.map((result) => (
          <ScenarioResult key={result.file} result={result} />
        ))}
      </ul>
    </main>
  )
}

const formatCounts = ({
  failed,
  passed,
  expectedFailures,
}: Omit<ReportedScenario, 'file' | 'failures'>): string =>
  Object.entries({ failed, passed, 'failed as expected': expectedFailures })
    .flatMap(([label, count]) => (count === 0 ? [] : `${count} ${label}`))
    .join(', ')

function ScenarioResult({ result }: { result: ReportedScenario }) {
  const { file, failed, failures } = result
  const omitted = failed - failures.length
  return (
    <li class={failed > 0 ? 'failed' : ''}>
      <h2 class="scenario">
        <span class={failed > 0 ? 'bad' : 'quiet'} aria-hidden="true">
          {failed > 0 ? '✕' : '✓'}
        </span>
        <span>{file}</span>
        <span class="quiet">{formatCounts(result)}</span>
      </h2>
      {failures.map((run, position) => (
        <FailedRun key={run.reproCommand} run={run} isOpen={position === 0} />
      ))}
      {omitted > 0 && <p class="quiet">Not listed: {formatCount(omitted, 'more failed run')}.</p>}
    </li>
  )
}

function FailedRun({ run, isOpen }: { run: ReportedFailure; isOpen: boolean }) {
  const { seed, failure, failureCount, rows, remarks, reproCommand, link, obstacle } = run
  return (
    <details class="failure" open={isOpen}>
      <summary>
        {failure === null ? 'The run fails' : formatFailureTitle(failure)}{' '}
        <span class="quiet">
          seed {seed}
          {failureCount > 1 && `, first of ${failureCount} failures`}
        </span>
      </summary>
      {failure !== null && <FailureMessage failure={failure} />}
      <StaticRows rows={rows} />
      {failure !== null && <FailureDetails failure={failure} />}
      {remarks.map((remark) => (
        <p key={remark}>{remark}</p>
      ))}
      <pre class="shell">{reproCommand}</pre>
      {link !== null && (
        <p class="buttons">
          <a class="primary" href={link}>
            Open at the failure
          </a>
        </p>
      )}
      {obstacle && <p class="quiet">This run cannot be opened, because {obstacle}.</p>}
    </details>
  )
}
