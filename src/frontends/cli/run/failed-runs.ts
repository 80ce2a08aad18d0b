import { readFileSync } from 'node:fs'
import { throwIssue } from '../../../base/errors.ts'

/** What an earlier report says about runs that were not as they should be. */
export interface FailedRuns {
  readonly runs: readonly { readonly file: string; readonly seed: string }[]
  /** Files that could not be run for their mistakes. */
  readonly broken: readonly string[]
  /** Planted bugs that they had. */
  readonly bugs: readonly string[]
}

/**
 * Reads the file of `--reporter json=FILE`.
 *
 * @throws {SimError} CLI_NO_REPORT when there is none, or nothing of that kind in it.
 */
export function failedRuns(path: string): FailedRuns {
  try {
    const {
      runs,
      bugs = [],
      broken = [],
    } = JSON.parse(readFileSync(path, 'utf8')) as Partial<Report>
    if (runs !== undefined) {
      const failed = runs.filter(({ verdict }) => verdict === 'failed' || verdict === 'died')
      return {
        runs: failed.map(({ file, seed }) => ({ file, seed })),
        broken: broken.map(({ file }) => file),
        bugs,
      }
    }
  } catch {
    // Told below.
  }
  return throwIssue({
    code: 'CLI_NO_REPORT',
    message: `"${path}" is not the report of an earlier run.`,
    hint: 'Name a file that `--reporter json=run.json` has written.',
  })
}

interface Report {
  readonly runs: readonly {
    readonly file: string
    readonly seed: string
    readonly verdict: string
  }[]
  readonly broken: readonly { readonly file: string }[]
  readonly bugs: readonly string[]
}
