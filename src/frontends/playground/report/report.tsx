import { computed, signal } from '@preact/signals'
import { formatMargin, formatMeasured } from '../../../analysis/invariants/margin.ts'
import { formatCount } from '../../../base/text/format-count.ts'
import { StaticRows } from '../dock/report-rows.tsx'
import type { Report, ReportedFailure, ReportedScenario } from '../embedded.ts'
import { currentRun, embedded, hasOwnFiles, runSpec } from '../state.ts'
import { BoundPlot } from './bound-plot.tsx'
import { formatFailureTitle } from './failure-title.ts'
import { FailureDetails, FailureMessage } from './failure-view.tsx'
import { listRows, listVersions, type Row, type Series } from './results.ts'

/**
 * Whether the current run has the scenario and seed of a run in the report, but a different
 * fingerprint.
 */
export const differsFromReport = computed(() => {
  const { scenarioName, steps, etcdVersion } = runSpec.value
  const { seed, fingerprint } = currentRun.value
  const reported = embedded.report?.results
    .find((one) => one.file === scenarioName && one.etcdVersion === etcdVersion)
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
  const [rows, versions] = [listRows(results), listVersions(results)]
  const ownVersion = versions.length > 1 ? 'Its own version' : 'Result'
  return (
    <main class="report" aria-busy={false}>
      <p class="quiet">{subtitle}</p>
      <h1>{formatCounts(counts) || 'No runs'}</h1>
      {problems.map((problem) => (
        <p key={problem} class="problem">
          {problem}
        </p>
      ))}
      <table class="results" hidden={rows.length === 0}>
        <thead>
          <tr>
            <th scope="col">
              <span>Scenario{rows[0]?.bounds[0] && ', closest to failing first'}</span>
            </th>
            {versions.map((version) => (
              <th key={version} scope="col">
                {version ? `etcd ${version}` : ownVersion}
              </th>
            ))}
          </tr>
        </thead>
        {rows.map((row) => (
          <ScenarioRow key={row.file} row={row} versions={versions} />
        ))}
      </table>
    </main>
  )
}

const formatCounts = ({
  failed,
  passed,
  expectedFailures,
}: Pick<ReportedScenario, 'failed' | 'passed' | 'expectedFailures'>): string =>
  Object.entries({ failed, passed, 'failed as expected': expectedFailures })
    .flatMap(([label, count]) => (count === 0 ? [] : `${count} ${label}`))
    .join(', ')

/** The rows and failures that the reader has opened or closed. They stay so while the page shows a run. */
const toggled = signal<Readonly<Record<string, boolean>>>({})

function setOpen(key: string, isOpen: boolean): void {
  toggled.value = { ...toggled.value, [key]: isOpen }
}

function ScenarioRow({ row, versions }: { row: Row; versions: ReturnType<typeof listVersions> }) {
  const { file, results, hasFailed, bounds } = row
  const [tightest] = bounds
  const isOpen = toggled.value[`row ${file}`] ?? hasFailed
  const toggle = () => setOpen(`row ${file}`, !isOpen)
  return (
    <tbody class={hasFailed ? 'failed' : ''}>
      <tr>
        <th scope="row">
          {hasFailed || tightest ? (
            <button type="button" aria-expanded={isOpen} onClick={toggle}>
              {file}
              {tightest && <small>{tightest[0].name}</small>}
            </button>
          ) : (
            <span>{file}</span>
          )}
        </th>
        {versions.map((version) => {
          const result = results.find(({ etcdVersion }) => etcdVersion === version)
          return <td key={version}>{result && <Cell result={result} tightest={tightest} />}</td>
        })}
      </tr>
      {isOpen && (
        <tr>
          <td class="opened" colSpan={versions.length + 1}>
            {bounds.map((series) => (
              <BoundPlot key={series[0].name} series={series} />
            ))}
            {results.map((result) => (
              <FailedRuns key={result.etcdVersion} result={result} />
            ))}
          </td>
        </tr>
      )}
    </tbody>
  )
}

/** All cells of a row show its tightest bound, so that they can be compared. */
function Cell({
  result,
  tightest = [],
}: {
  result: ReportedScenario
  tightest?: readonly Series[] | undefined
}) {
  const { etcdVersion, failed, passed, expectedFailures } = result
  const position = tightest.findIndex((one) => one.result === result)
  const [series, previous] = [tightest[position], tightest[position - 1]]
  return (
    <>
      {etcdVersion && <small class="version">etcd {etcdVersion}</small>}
      <span class={failed > 0 ? 'bad' : ''}>
        <span aria-hidden="true">{failed > 0 ? '✕' : '✓'} </span>
        {failed > 0
          ? `${failed} of ${failed + passed + expectedFailures} failed`
          : formatCounts(result)}
      </span>
      {series && <Usage series={series} previous={previous} />}
    </>
  )
}

function Usage({ series, previous }: { series: Series; previous: Series | undefined }) {
  const { median, allowed, margin } = series
  const shares = {
    '--median': `${(100 * median) / Math.max(1, allowed)}%`,
    '--worst': `${100 * (1 - margin)}%`,
  }
  const change = median - (previous?.median ?? median)
  return (
    <>
      <span class={margin < 0 ? 'usage exceeded' : 'usage'} style={shares} />
      <small>margin {formatMargin(margin)}</small>
      <small>median {formatMeasured(median)}</small>
      {previous && change !== 0 && (
        <small>
          {formatMeasured(Math.abs(change))} {change > 0 ? 'slower' : 'faster'} than{' '}
          {previous.result.etcdVersion ?? 'its own version'}
        </small>
      )}
    </>
  )
}

function FailedRuns({ result: { etcdVersion, failed, failures } }: { result: ReportedScenario }) {
  const omitted = failed - failures.length
  return (
    <>
      {failures.map((run, position) => (
        <FailedRun key={run.reproCommand} run={run} version={etcdVersion} isOpen={position === 0} />
      ))}
      {omitted > 0 && <p class="quiet">Not listed: {formatCount(omitted, 'more failed run')}.</p>}
    </>
  )
}

interface FailedRunProps {
  readonly run: ReportedFailure
  readonly version: string | undefined
  readonly isOpen: boolean
}

function FailedRun({ run, version, isOpen }: FailedRunProps) {
  const { seed, failure, failureCount, rows, remarks, reproCommand, link, obstacle } = run
  return (
    <details
      class="failure"
      open={toggled.peek()[reproCommand] ?? isOpen}
      onToggle={({ currentTarget }) => setOpen(reproCommand, currentTarget.open)}
    >
      <summary>
        {failure === null ? 'The run fails' : formatFailureTitle(failure)}{' '}
        <span class="quiet">
          {version && `etcd ${version}, `}seed {seed}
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
