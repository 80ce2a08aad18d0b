import { UNNAMED_RELEASE } from '../../base/release.ts'
import type { Scenario } from './scenario.ts'

/** Begins the title of a recording of `serve`. */
export const RECORDING_TITLE = 'Recorded session: '

/** Returns the key `saved` of a scenario file. Up to release 1.4, only its title marks a recording. */
export function readSaved({
  saved,
  title,
}: Pick<Scenario, 'saved'> & { readonly title?: unknown }) {
  const isRecording = typeof title === 'string' && title.startsWith(RECORDING_TITLE)
  return saved ?? (isRecording ? ({ release: UNNAMED_RELEASE } as Scenario['saved']) : undefined)
}
