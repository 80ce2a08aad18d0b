import { join } from 'node:path'
import { packageVersion } from '../../../harness/files/package.ts'
import type { Run } from '../../../harness/run/run.ts'
import { serializeTrace } from '../../../harness/view/trace.ts'
import { joinIntoBlocks } from '../buffered-output.ts'
import type { RunReport } from '../reporters/run-report.ts'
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
  private readonly usedNames = new Set<string>()

  constructor(folder: string, guard: FileGuard) {
    this.folder = folder
    this.guard = guard
  }

  /** @throws {SimError} CLI_OUTPUT_CONFLICT, CLI_CANNOT_WRITE. */
  write(run: Run, report: RunReport): void {
    const file = { path: join(this.folder, `${this.reserveName(report)}.ndjson`), example: EXAMPLE }
    this.guard.claim([file])
    writeOutputFile(file, joinIntoBlocks(serializeTrace(run, { version: this.version })))
  }

  /**
   * Adds a numeric suffix if the name is in use, as happens when scenarios in different directories
   * share a name.
   */
  private reserveName(report: RunReport): string {
    const baseName = toFileName(report)
    let name = baseName
    for (let count = 2; this.usedNames.has(name); count += 1) name = `${baseName}-${count}`
    this.usedNames.add(name)
    return name
  }
}
