import { useSignal } from '@preact/signals'
import { useEffect } from 'preact/hooks'
import { formatEventText, formatState } from '../../../harness/report/format-report.ts'
import type { Report } from '../../../harness/report/report.ts'
import { requestReport, seek } from '../player/player.ts'
import type { RunSpec } from '../run-spec.ts'
import { currentFrame, formatTimestamp, frameIndexOfPoint, playback, runSpec } from '../state.ts'

const requests = new WeakMap<RunSpec, ReturnType<typeof requestReport>>()

/**
 * Shows the report that `etcdsim run` prints, apart from the failures and notes, which the panel has
 * already. The worker creates it when this component first appears.
 */
export function RunFacts() {
  const spec = runSpec.value
  const found = useSignal<{ spec: RunSpec; report: Report | null } | null>(null)
  useEffect(() => {
    const request = requests.get(spec) ?? requestReport(spec)
    requests.set(spec, request)
    void request.then((report) => (found.value = { spec, report }))
  }, [spec, found])
  const report = found.value?.spec === spec ? found.value.report : undefined
  return (
    <section class="run-facts" data-testid="run-facts" aria-busy={report === undefined}>
      <h3>Report</h3>
      {report === undefined && <p class="quiet">Creating the report …</p>}
      {report === null && <p class="quiet">This run has no report.</p>}
      {report && <Facts report={report} />}
    </section>
  )
}

function Facts({ report }: { report: Report }) {
  const events = report.events.filter(({ isMinor }) => !isMinor)
  const current = events.findLast(({ t }) => t <= currentFrame.value.t)
  return (
    <>
      <p>{report.outcome}</p>
      <ol class="journal">
        {events.map((event, position) => (
          <li key={position} aria-current={event === current ? 'step' : undefined}>
            <button
              type="button"
              onClick={() =>
                seek(
                  frameIndexOfPoint(playback.value.frames, { at: event.t, seq: event.seq || null }),
                )
              }
            >
              <time>{formatTimestamp(event.t)}</time>
              <span>
                <b>{event.actor}</b> {formatEventText(event, report.at)}
              </span>
            </button>
          </li>
        ))}
      </ol>
      <StateLines lines={formatState(report, {})} />
    </>
  )
}

/** Shows the lines that follow the rows of a report in the terminal. */
export const StateLines = ({ lines }: { lines: readonly string[] }) => (
  <>
    {lines.map((line, position) => (
      <p key={position} class={line.startsWith(' ') ? 'state-row' : undefined}>
        {line}
      </p>
    ))}
  </>
)
