// Finds the error with which etcd exited.

import {
  isRoutineLogLine,
  REMOVED_ERROR,
  summarizeJsonLogLine,
  summarizeLogLine,
} from '../../base/text/log-line.ts'
import { isEtcdExecutable } from '../../base/version.ts'
import type { TraceEvent } from '../../world/trace-record.ts'

/** etcd logs most start-up errors as "discovery failed", even if it does not use discovery. */
const START_FAILURE = /^discovery failed \((.*)\)$/s

/**
 * Returns the error that etcd reported, or else its last journal line outside any usage text, unless
 * that is routine.
 * @param events The last events on its machine before the exit.
 */
export function findEtcdError(events: readonly TraceEvent[], code: number): string {
  let [line, previous] = ['', '']
  for (const event of events) {
    if (event.kind === 'etcd.failed')
      return summarizeJsonLogLine(line)?.replace(START_FAILURE, '$1') ?? event.error
    if (event.kind !== 'journal.line' || !isEtcdExecutable(event.source)) continue
    // etcd 0.4 prints its usage text after an empty line and before the error.
    if (event.text.startsWith('Usage') && previous !== '') break
    if (event.text.includes(REMOVED_ERROR)) return REMOVED_ERROR
    previous = event.text
    line = event.text || line
  }
  return (!isRoutineLogLine(line) && summarizeLogLine(line)) || `exit code ${code}`
}
