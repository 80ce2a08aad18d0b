import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { ScenarioLibrary } from '../../src/frontends/playground/run-spec.ts'
import { builtinPath, builtinScenarios, packageVersion } from '../../src/harness/files/package.ts'

/** Returns the name and the text of each folder's user-data. A name can occur in several folders. */
export function listUserData(): readonly (readonly [string, string])[] {
  const folders = builtinScenarios().map((name) => join(dirname(builtinPath(name)), 'user-data'))
  return [...new Set(folders)].filter(existsSync).flatMap((folder) =>
    readdirSync(folder)
      .sort()
      .map((name) => [`user-data/${name}`, readFileSync(join(folder, name), 'utf8')] as const),
  )
}

/** Reads the built-in scenarios, and the files that they include. */
export const readLibrary = (): ScenarioLibrary => ({
  scenarios: Object.fromEntries(
    builtinScenarios().map((name) => [name, readFileSync(builtinPath(name), 'utf8')]),
  ),
  files: Object.fromEntries(listUserData()),
  version: packageVersion(),
})
