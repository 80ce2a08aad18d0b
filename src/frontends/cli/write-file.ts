import { appendFileSync, writeFileSync } from 'node:fs'
import { throwIssue } from '../../base/errors.ts'

/** How a file is to be written. */
export interface Writing {
  readonly path: string
  /** An option that would have worked, for the remedy: `--cast walk.cast`. */
  readonly example: string
}

/**
 * Writes a file whole.
 *
 * @throws {SimError} CLI_CANNOT_WRITE.
 */
export function writeWhole({ path, example }: Writing, text: string): void {
  attempt({ path, example }, () => writeFileSync(path, text))
}

/**
 * Makes sure that a file can be written later, when it would be too late to hear that it cannot.
 *
 * @throws {SimError} CLI_CANNOT_WRITE.
 */
export function checkWritable({ path, example }: Writing): void {
  attempt({ path, example }, () => appendFileSync(path, ''))
}

function attempt({ path, example }: Writing, write: () => void): void {
  try {
    write()
  } catch (thrown) {
    throwIssue({
      code: 'CLI_CANNOT_WRITE',
      message: `"${path}" cannot be written: ${thrown instanceof Error ? thrown.message : thrown}.`,
      hint: `Name a file in a folder that exists, such as \`${example}\`.`,
    })
  }
}
