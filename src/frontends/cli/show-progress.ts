import { onRunProgress, type RunInProgress } from '../../base/run-progress.ts'
import { formatDuration } from '../../base/text/duration.ts'
import { seconds } from '../../base/time.ts'
import type { Terminal } from './terminal.ts'

/** A run that ends sooner shows no progress. */
const QUIET_MS = 2000

/**
 * Shows the virtual time of each long run in the progress line, until the returned function is called.
 *
 * @param clock Returns the real time in milliseconds.
 */
export function showRunProgress(
  terminal: Pick<Terminal, 'status'>,
  clock = () => performance.now(),
): () => void {
  const firstSeenAt = new WeakMap<RunInProgress, number>()
  onRunProgress((run) => {
    const startMs = firstSeenAt.get(run) ?? clock()
    firstSeenAt.set(run, startMs)
    if (clock() - startMs < QUIET_MS) return
    const { name, endsAt } = run.scenario
    const reached = formatDuration(run.now - (run.now % seconds(1)))
    terminal.status(`${reached} of ${formatDuration(endsAt)} simulated in ${name}`)
  })
  return () => {
    onRunProgress(undefined)
    terminal.status('')
  }
}
