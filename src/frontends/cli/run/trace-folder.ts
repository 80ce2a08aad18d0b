import { join } from 'node:path'
import { parseJsonObject } from '../../../base/json.ts'
import { packageVersion } from '../../../harness/files/package.ts'
import { readLines } from '../../../harness/files/read-file.ts'
import type { Run } from '../../../harness/run/run.ts'
import { serializeTrace } from '../../../harness/view/trace.ts'
import { joinIntoBlocks } from '../buffered-output.ts'
import type { RunReport } from '../reporters/run-report.ts'
import { isTraceFile } from '../saved-trace.ts'
import { createOutputDirectory, type FileGuard, writeOutputFile } from '../write-file.ts'

const EXAMPLE = '--trace traces'

/** Seeds are truncated to this length in file names. */
const MAX_SEED_LENGTH = 64

export const toSafeName = (text: string): string => text.replace(/[^\p{L}\p{M}\p{N}.-]/gu, '_')

/** Returns the name of a file or directory for one run of a scenario, without an extension. */
export const toFileName = ({ name, seed, fault }: RunReport): string =>
  toSafeName(
    `${name}-${seed.slice(0, MAX_SEED_LENGTH)}${fault === undefined ? '' : `-fault-${fault}`}`,
  )

/** @throws {SimError} CLI_CANNOT_WRITE. */
export const createTraceDirectory = (path: string): void =>
  createOutputDirectory({ path, example: EXAMPLE })

/** The output directory of `--trace`, which must exist. */
export class TraceFolder {
  private readonly folder: string
  private readonly guard: FileGuard
  private readonly version = packageVersion()
  private readonly usedPaths = new Set<string>()

  constructor(folder: string, guard: FileGuard) {
    this.folder = folder
    this.guard = guard
  }

  /** @throws {SimError} CLI_OUTPUT_CONFLICT, CLI_CANNOT_WRITE. */
  write(run: Run, report: RunReport): void {
    const file = { path: this.reservePath(run, report), example: EXAMPLE }
    this.guard.claim([file])
    writeOutputFile(file, joinIntoBlocks(serializeTrace(run, { version: this.version })))
  }

  /**
   * Scenarios in different directories can share a name. So this adds a number if the command has
   * used the path, or an earlier one has written the trace of another scenario there.
   */
  private reservePath({ scenario }: Run, report: RunReport): string {
    const name = toFileName(report)
    for (let count = 1; ; count += 1) {
      const path = join(this.folder, `${count === 1 ? name : `${name}-${count}`}.ndjson`)
      if (this.usedPaths.has(path) || isOfOtherScenario(path, scenario)) continue
      this.usedPaths.add(path)
      return path
    }
  }
}

function isOfOtherScenario(path: string, { file }: Run['scenario']): boolean {
  const [header = ''] = isTraceFile(path) ? readLines(path) : []
  const { kind, scenario } = parseJsonObject(header) ?? {}
  return kind === 'etcdsim-trace' && Object(scenario).file !== file
}
