import { readFileSync } from 'node:fs'
import { throwIssue } from '../../../base/errors.ts'
import type { EtcdVersion } from '../../../base/version.ts'
import type { RunReport } from '../reporters/run-report.ts'

/** The failures in an earlier JSON report. */
export interface FailedRuns {
  readonly runs: readonly Pick<RunReport, 'file' | 'seed' | 'etcdVersion'>[]
  /** Files that could not be loaded. */
  readonly invalidFiles: readonly string[]
  /** Injected bugs that were enabled. */
  readonly bugs: readonly string[]
  /** The value of `--etcd-version`. */
  readonly etcdVersion?: EtcdVersion | undefined
  readonly extensions?: RunReport['extensions']
  readonly stoppedEarly?: boolean | undefined
}

/**
 * Reads the failures from a file written by `--reporter json=FILE`.
 * @throws {SimError} CLI_NO_REPORT if the file is missing or is not such a report.
 */
export function readFailedRuns(path: string): FailedRuns {
  try {
    const {
      runs,
      bugs = [],
      invalidFiles = [],
      stoppedEarly,
    } = JSON.parse(readFileSync(path, 'utf8')) as Partial<Report>
    if (runs?.every(({ injected }) => injected === undefined)) {
      const failed = runs.filter(({ verdict }) => verdict === 'failed' || verdict === 'crashed')
      return {
        runs: failed.map(({ file, seed, etcdVersion }) => ({ file, seed, etcdVersion })),
        invalidFiles: invalidFiles.map(({ file }) => file),
        bugs,
        stoppedEarly,
        etcdVersion: runs.find((run) => run.etcdVersion && !run.isVersionListed)?.etcdVersion,
        extensions: runs[0]?.extensions,
      }
    }
  } catch {
    // Falls through to the error below.
  }
  return throwIssue({
    code: 'CLI_NO_REPORT',
    message: `"${path}" is not a JSON report of an earlier run.`,
    hint: 'Pass a file written by `--reporter json=run.json`. To repeat a run of `fuzz` with a file or with fault options, use its `reproCommand`.',
  })
}

interface Report {
  readonly stoppedEarly: boolean
  readonly runs: readonly RunReport[]
  readonly invalidFiles: readonly { readonly file: string }[]
  readonly bugs: readonly string[]
}
