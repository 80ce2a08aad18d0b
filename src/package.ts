import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

/** The folder of the package: it holds `scenarios/` in a checkout as well as when installed. */
export const PACKAGE_FOLDER: string = fileURLToPath(new URL('..', import.meta.url))

/** Version of the package, as its package.json says. */
export function packageVersion(): string {
  const text = readFileSync(join(PACKAGE_FOLDER, 'package.json'), 'utf8')
  const { version } = JSON.parse(text) as { readonly version?: string }
  return version ?? '0.0.0'
}

/** Names of the scenarios that come with the package, sorted. */
export function builtinScenarios(): readonly string[] {
  const names = scenarioFiles(join(PACKAGE_FOLDER, 'scenarios')).map((file) =>
    file.replace(/\.ya?ml$/, ''),
  )
  return names.sort()
}

/** Names of the scenario files in a folder, sorted; folders below it are left out. */
export function scenarioFiles(folder: string): readonly string[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isFile() && /\.ya?ml$/.test(entry.name))
    .map((entry) => entry.name)
    .sort()
}
