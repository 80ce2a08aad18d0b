import { errorMessage, throwIssue } from '../../base/errors.ts'
import type { EtcdVersion } from '../../base/version.ts'
import { readLines } from '../../harness/files/read-file.ts'
import { parseSavedRun, type SavedRun } from '../../harness/run/saved-run.ts'
import { findEditedPart } from '../../world/trace/ndjson.ts'
import { pathKind } from './path-kind.ts'

/** The options that select one run of a scenario. */
export interface RunOverrides {
  readonly seed?: string
  readonly bug?: readonly string[]
  readonly module?: string
  readonly etcdVersion?: EtcdVersion
}

/**
 * Loads a run from a trace file written by `--trace`, optionally gzipped. Returns undefined if
 * `path` is not a trace file.
 * @throws {SimError} CLI_TRACE_OPTION_CONFLICT if any override is given; the codes of `readTrace`.
 */
export function loadTraceFile(
  path: string,
  { seed, bug = [], module, etcdVersion }: RunOverrides,
): SavedRun | undefined {
  if (!isTraceFile(path)) return undefined
  if ((seed ?? bug[0] ?? module ?? etcdVersion) !== undefined) {
    throwIssue({
      code: 'CLI_TRACE_OPTION_CONFLICT',
      message: `"${path}" is a trace of a finished run, so its seed, version and injected bugs cannot be changed.`,
      hint: 'Remove --seed, --etcd-version, --bug and --module, or pass the scenario instead.',
    })
  }
  return parseSavedRun(readLines(path), path)
}

/**
 * Blames an unexpected error on the trace that a command has read, if that was changed after it was
 * written. The reader does not validate every nested value, so such a trace can break any view. With
 * an intact trace, the error is a defect of etcdsim.
 * @throws {SimError} TRACE_EDITED.
 */
export function blameEditedTrace(path: string, thrown: unknown): void {
  const part = isTraceFile(path) ? findEditedPart(readLines(path)) : undefined
  if (part === undefined) return
  throwIssue({
    code: 'TRACE_EDITED',
    file: path,
    message: `The trace cannot be shown, and its checksum does not match its ${part}: ${errorMessage(thrown)}.`,
    hint: 'Regenerate the trace with this version of etcdsim, and do not edit it.',
  })
}

export const isTraceFile = (path: string): boolean =>
  /\.ndjson(\.gz)?$/.test(path) && pathKind(path) === 'file'
