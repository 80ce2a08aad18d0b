// Finds text that discloses a report in the folder `private`, whose README has the rules.

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { PACKAGE_FOLDER } from '../../src/harness/files/package.ts'

export const PRIVATE_FOLDER = join(PACKAGE_FOLDER, '.private')

/** False in an export of the repository, where the checks for a disclosure are skipped. */
export const hasPrivateReports = existsSync(PRIVATE_FOLDER)

const PATTERNS = (
  hasPrivateReports ? readFileSync(join(PRIVATE_FOLDER, 'patterns.txt'), 'utf8') : ''
)
  .split('\n')
  .filter((line) => line !== '')
  .map((line) => new RegExp(line, 'i'))

/** Returns `FILE: TEXT` for each pattern that matches a file at or below `path`. Skips dependencies. */
export function findDisclosures(path: string): string[] {
  if (statSync(path).isDirectory()) {
    return readdirSync(path)
      .filter((name) => name !== 'node_modules')
      .flatMap((name) => findDisclosures(join(path, name)))
  }
  const text = readFileSync(path, 'utf8')
  return PATTERNS.flatMap((pattern) => pattern.exec(text)?.[0] ?? []).map(
    (match) => `${path}: ${match}`,
  )
}
