import { signal } from '@preact/signals'
import { describeOtherRelease } from '../../base/release.ts'
import type { Link } from './link.ts'
import type { RunSpec } from './run-spec.ts'
import { currentRun, RELEASE, runSpec } from './state.ts'

const notice = signal<{ readonly text: string; readonly scenarioName: string } | null>(null)

/** Prepares the notice for a link that is being opened. A trace is not simulated again, and needs none. */
export function noteRelease({ release }: Link, { scenarioName, trace }: RunSpec): void {
  const text = release && trace === undefined && describeOtherRelease('This link', release, RELEASE)
  closed.value = null
  notice.value = text ? { text, scenarioName } : null
}

const closed = signal<string | null>(null)

/** Says that the link is from another release, or why the run cannot be changed, until the reader closes it. */
export function ReleaseNotice() {
  const isOfLink = notice.value?.scenarioName === runSpec.value.scenarioName
  const text = isOfLink ? notice.value?.text : currentRun.value.notice
  if (!text || text === closed.value) return null
  return (
    <p class="release-notice" role="status">
      <span>{text}</span>
      <button type="button" onClick={() => (closed.value = text)}>
        Close
      </button>
    </p>
  )
}
