import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { throwIssue } from '../../base/errors.ts'
import type { Run } from '../../harness/run/run.ts'
import { parseSavedRun } from '../../harness/run/saved-run.ts'
import { pathKind } from './path-kind.ts'

interface RunOverrides {
  readonly seed?: string
  readonly bug?: readonly string[]
}

/**
 * Loads a run from a trace file written by `--trace`, optionally gzipped. Returns undefined if
 * `path` is not a trace file.
 * @throws {SimError} CLI_TRACE_OPTION_CONFLICT if a seed or bug is given; the codes of `readTrace`.
 */
export function loadTraceFile(path: string, { seed, bug = [] }: RunOverrides): Run | undefined {
  if (!/\.ndjson(\.gz)?$/.test(path) || pathKind(path) !== 'file') return undefined
  if (seed !== undefined || bug.length > 0) {
    throwIssue({
      code: 'CLI_TRACE_OPTION_CONFLICT',
      message: `"${path}" is a trace of a finished run, so its seed and injected bugs cannot be changed.`,
      hint: 'Remove --seed and --bug, or pass the scenario instead.',
    })
  }
  const bytes = readFileSync(path)
  return parseSavedRun((path.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString('utf8'), path)
}
