import { join } from 'node:path'
import type { Run } from '../../../harness/run/run.ts'
import { serializeTrace } from '../../../harness/run/view/trace.ts'
import { packageVersion } from '../../files/package.ts'
import { joinIntoBlocks } from '../buffered-output.ts'
import type { RunReport } from '../reporters/run-report.ts'
import { createOutputDirectory, writeAtomically } from '../write-file.ts'

const EXAMPLE = '--trace traces'

/** Seeds are truncated to this length in file names. */
const MAX_SEED_LENGTH = 64

/** Returns the name of a file or directory for one run of a scenario, without an extension. */
export const toFileName = ({ name, seed, fault }: RunReport): string =>
  `${name}-${seed.slice(0, MAX_SEED_LENGTH)}${fault === undefined ? '' : `-fault-${fault}`}`.replace(
    /[^\w.-]/g,
    '_',
  )

/** The output directory of `--trace`. */
export class TraceFolder {
  private readonly folder: string
  private readonly version = packageVersion()
  private readonly usedNames = new Set<string>()

  /** @throws {SimError} CLI_CANNOT_WRITE if the directory cannot be created. */
  constructor(folder: string) {
    this.folder = folder
    createOutputDirectory({ path: folder, example: EXAMPLE })
  }

  /** @throws {SimError} CLI_CANNOT_WRITE. */
  write(run: Run, report: RunReport): void {
    const path = join(this.folder, `${this.reserveName(report)}.ndjson`)
    const lines = serializeTrace(run, { version: this.version })
    writeAtomically({ path, example: EXAMPLE }, joinIntoBlocks(lines))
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
