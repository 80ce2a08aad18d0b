import { computed, signal } from '@preact/signals'
import type { PlaygroundRun } from '../play.ts'
import { seek } from '../player/player.ts'
import {
  activeTab,
  currentRun,
  cursor,
  frameIndexOfFailure,
  highlightedFailures,
  sandbox,
  showTab,
} from '../state.ts'
import type { ShownFailure } from './result.ts'

/** The failure that the user selected most recently. It may belong to an earlier run. */
export const selectedFailure = signal<ShownFailure | null>(null)

/** The failure that occurs in the current frame, if any. */
export const currentFailure = computed(() => {
  const here = highlightedFailures.value.filter(
    (failure) => frameIndexOfFailure(failure) === cursor.value,
  )
  return here.find((failure) => failure === selectedFailure.value) ?? here[0]
})

/** Seeks to a failure and shows its details. */
export function showFailure(failure: ShownFailure): void {
  seek(frameIndexOfFailure(failure))
  selectedFailure.value = failure
  activeTab.value = 'checks'
}

/**
 * Sets the initial view of a newly opened run: the controls of a sandbox, or else the first
 * failure and the report. A report without a failure opens at its first row.
 */
export function showInitialView(): void {
  const [first] = highlightedFailures.value
  const { report, playback, opensAtFailure } = currentRun.value
  if (sandbox.value !== undefined) {
    seek(lastFrameOf(currentRun.value))
    activeTab.value = 'sandbox'
  } else if (opensAtFailure && first !== undefined) showFailure(first)
  else if (report !== null) seek(playback.stops[0]?.last ?? 0)
  if (report !== null) showTab('checks')
}

export const lastFrameOf = (run: PlaygroundRun): number => run.playback.frames.length - 1
