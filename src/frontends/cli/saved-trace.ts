import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { throwIssue } from '../../base/errors.ts'
import type { Run } from '../../harness/run/run.ts'
import { savedRun } from '../../harness/run/saved-run.ts'
import { pathKind } from './path-kind.ts'

/** What a command was asked about the run that it shows. */
interface RunWish {
  readonly seed?: string
  readonly bug?: readonly string[]
}

/**
 * The run of a trace that `--trace` has written, packed by gzip or not; undefined for the word of a scenario.
 *
 * @throws {SimError} CLI_TRACE_IS_DONE for a seed or a bug; the codes of `readTrace`.
 */
export function openTrace(word: string, { seed, bug = [] }: RunWish): Run | undefined {
  if (!/\.ndjson(\.gz)?$/.test(word) || pathKind(word) !== 'file') return undefined
  if (seed !== undefined || bug.length > 0) {
    throwIssue({
      code: 'CLI_TRACE_IS_DONE',
      message: `"${word}" is a run that has been made: it has its seed and its bugs.`,
      hint: 'Leave --seed and --bug out, or name the scenario.',
    })
  }
  const bytes = readFileSync(word)
  return savedRun((word.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString('utf8'), word)
}
