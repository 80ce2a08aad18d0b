import { closeSync, mkdirSync, openSync, renameSync, rmSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { throwIssue } from '../../../base/errors.ts'
import type { Run } from '../../../harness/run/run.ts'
import { serializeTrace } from '../../../harness/run/view/trace.ts'
import { packageVersion } from '../../../package.ts'
import { inBlocks } from '../buffered-output.ts'

/** Characters of a seed that a file's name takes. */
const LONGEST_SEED = 64

/** The name of a run's trace, without its ending. */
export const traceName = ({ scenario, seed }: Run): string =>
  `${scenario.name}-${seed.slice(0, LONGEST_SEED)}`.replace(/[^\w.-]/g, '_')

/** A folder that traces of runs are written to. */
export class TraceFolder {
  private readonly folder: string
  private readonly version = packageVersion()
  private readonly taken = new Set<string>()

  /** @throws {SimError} CLI_BAD_FOLDER when the folder cannot be made. */
  constructor(folder: string) {
    this.folder = folder
    try {
      mkdirSync(folder, { recursive: true })
    } catch (thrown) {
      throwIssue({
        code: 'CLI_BAD_FOLDER',
        message: `The folder "${folder}" cannot be made: ${whyOf(thrown)}.`,
        hint: 'Name a folder that can be written to, such as `--trace traces`.',
      })
    }
  }

  /**
   * Writes the trace of a run. The file gets its name when it is whole: whoever interrupts finds no
   * half of one.
   *
   * @throws {SimError} CLI_CANNOT_WRITE.
   */
  write(run: Run): void {
    const path = join(this.folder, `${this.nameFor(run)}.ndjson`)
    const partial = `${path}.partial`
    try {
      const file = openSync(partial, 'w')
      try {
        for (const block of inBlocks(serializeTrace(run, { version: this.version }))) {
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
        message: `The trace "${path}" cannot be written: ${whyOf(thrown)}.`,
        hint: 'Name another folder after --trace, such as `--trace traces`.',
      })
    }
  }

  /** Two runs of one command never share a file: files in two folders may have one name. */
  private nameFor(run: Run): string {
    const plain = traceName(run)
    let name = plain
    for (let count = 2; this.taken.has(name); count += 1) name = `${plain}-${count}`
    this.taken.add(name)
    return name
  }
}

const whyOf = (thrown: unknown): string =>
  thrown instanceof Error ? thrown.message : String(thrown)
