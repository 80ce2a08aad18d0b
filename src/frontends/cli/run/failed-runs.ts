import { SimError, throwIssue } from '../../../base/errors.ts'
import { describeOtherRelease, UNNAMED_RELEASE } from '../../../base/release.ts'
import { shellQuote } from '../../../base/text/shell-quote.ts'
import type { EtcdVersion } from '../../../base/version.ts'
import { packageVersion } from '../../../harness/files/package.ts'
import { quotePath } from '../../../harness/files/platform.ts'
import { readText } from '../../../harness/files/read-file.ts'
import type { RunReport } from '../reporters/run-report.ts'
import { formatExtensionArgs } from './extensions.ts'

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
  /** The release of etcdsim that wrote the report. */
  readonly release: string
  /** The number of seeds in the report. */
  readonly seedCount: number
}

/**
 * Reads the failures from a file written by `--reporter json=FILE`.
 * @throws {SimError} CLI_NO_REPORT if the file is missing or is not such a report.
 */
export function readFailedRuns(path: string): FailedRuns {
  try {
    const {
      etcdsim: release = UNNAMED_RELEASE,
      runs,
      bugs = [],
      invalidFiles = [],
      stoppedEarly,
    } = JSON.parse(readText(path)) as Partial<Report>
    if (runs?.every(({ injected }) => injected === undefined)) {
      const failed = runs.filter(({ verdict }) => verdict === 'failed' || verdict === 'crashed')
      return {
        release,
        seedCount: new Set(runs.map(({ seed }) => seed)).size,
        runs: failed.map(({ file, seed, etcdVersion }) => ({ file, seed, etcdVersion })),
        invalidFiles: invalidFiles.map(({ file }) => file),
        bugs,
        stoppedEarly,
        etcdVersion: runs.find((run) => run.etcdVersion && !run.isVersionListed)?.etcdVersion,
        extensions: runs[0]?.extensions,
      }
    }
  } catch (thrown) {
    if (thrown instanceof SimError && thrown.issues[0]?.code !== 'FILE_UNREADABLE') throw thrown
  }
  return throwIssue({
    code: 'CLI_NO_REPORT',
    message: `"${path}" is not a JSON report of an earlier run.`,
    hint: 'Pass a file written by `--reporter json=run.json`. To repeat a run of `fuzz` with a file or with fault options, use its `reproCommand`.',
  })
}

/** The command that `describeLostFailures` suggests tries at least this many seeds. */
const MIN_SEEDS = 100

/** Returns why it proves nothing that the failed runs pass, if they are from another minor release. */
export function describeLostFailures(previous: FailedRuns, program: string): string | undefined {
  const { runs, bugs, etcdVersion, extensions = {}, release, seedCount } = previous
  const note = describeOtherRelease('The report', release, packageVersion())
  if (note === undefined || runs.length === 0) return undefined
  const args = [
    ...new Set(runs.map(({ file }) => quotePath(file))),
    `--seeds 1..${Math.max(MIN_SEEDS, seedCount)}`,
    ...bugs.map((bug) => `--bug ${shellQuote(bug)}`),
    ...(etcdVersion === undefined ? [] : [`--etcd-version ${etcdVersion}`]),
    ...formatExtensionArgs(extensions),
  ]
  return `${note} Its failed runs pass now, but the bug may remain. Search again: ${program} run ${args.join(' ')}`
}

interface Report {
  readonly etcdsim: string
  readonly stoppedEarly: boolean
  readonly runs: readonly RunReport[]
  readonly invalidFiles: readonly { readonly file: string }[]
  readonly bugs: readonly string[]
}
