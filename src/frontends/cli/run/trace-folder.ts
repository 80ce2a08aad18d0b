import { closeSync, mkdirSync, openSync, renameSync, rmSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { errorMessage, throwIssue } from '../../../base/errors.ts'
import type { Run } from '../../../harness/run/run.ts'
import { serializeTrace } from '../../../harness/run/view/trace.ts'
import { packageVersion } from '../../../package.ts'
import { joinIntoBlocks } from '../buffered-output.ts'

/** Seeds are truncated to this length in file names. */
const MAX_SEED_LENGTH = 64

/** Returns the name of a file or directory for one run of a scenario, without an extension. */
export const toFileName = ({ name }: Run['scenario'], seed: string): string =>
  `${name}-${seed.slice(0, MAX_SEED_LENGTH)}`.replace(/[^\w.-]/g, '_')

/** The output directory of `--trace`. */
export class TraceFolder {
  private readonly folder: string
  private readonly version = packageVersion()
  private readonly usedNames = new Set<string>()

  /** @throws {SimError} CLI_BAD_FOLDER if the directory cannot be created. */
  constructor(folder: string) {
    this.folder = folder
    try {
      mkdirSync(folder, { recursive: true })
    } catch (thrown) {
      throwIssue({
        code: 'CLI_BAD_FOLDER',
        message: `Cannot create the directory "${folder}": ${errorMessage(thrown)}.`,
        hint: 'Use a writable directory, such as `--trace traces`.',
      })
    }
  }

  /**
   * Writes the trace of a run to a temporary file and renames it, so that an interrupt never leaves
   * a truncated trace.
   * @throws {SimError} CLI_CANNOT_WRITE.
   */
  write(run: Run): void {
    const path = join(this.folder, `${this.reserveName(run)}.ndjson`)
    const partial = `${path}.partial`
    try {
      const file = openSync(partial, 'w')
      try {
        for (const block of joinIntoBlocks(serializeTrace(run, { version: this.version }))) {
          writeSync(file, block)
        }
      } finally {
        closeSync(file)
      }
      renameSync(partial, path)
    } catch (thrown) {
      rmSync(partial, { force: true })
      throwIssue({
        code: 'CLI_CANNOT_WRITE',
        message: `Cannot write the trace "${path}": ${errorMessage(thrown)}.`,
        hint: 'Use another directory, such as `--trace traces`.',
      })
    }
  }

  /**
   * Adds a numeric suffix if the name is in use, as happens when scenarios in different directories
   * share a name.
   */
  private reserveName(run: Run): string {
    const baseName = toFileName(run.scenario, run.seed)
    let name = baseName
    for (let count = 2; this.usedNames.has(name); count += 1) name = `${baseName}-${count}`
    this.usedNames.add(name)
    return name
  }
}
