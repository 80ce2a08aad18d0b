import { signal } from '@preact/signals'
import { describeOtherRelease } from '../../base/release.ts'
import type { Link } from './link.ts'
import type { RunSpec } from './run-spec.ts'
import { RELEASE, runSpec } from './state.ts'

const notice = signal<{ readonly text: string; readonly scenarioName: string } | null>(null)

/** Prepares the notice for a link that is being opened. A trace is not simulated again, and needs none. */
export function noteRelease({ release }: Link, { scenarioName, trace }: RunSpec): void {
  const text = release && trace === undefined && describeOtherRelease('This link', release, RELEASE)
  notice.value = text ? { text, scenarioName } : null
}

/** Says that the link of the shown scenario is from another release, until the reader closes it. */
export function ReleaseNotice() {
  if (notice.value?.scenarioName !== runSpec.value.scenarioName) return null
  return (
    <p class="release-notice" role="status">
      <span>{notice.value.text}</span>
      <button type="button" onClick={() => (notice.value = null)}>
        Close
      </button>
    </p>
  )
}
