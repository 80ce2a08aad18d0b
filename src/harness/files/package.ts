import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, dirname, join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { toPortablePath } from './platform.ts'

/**
 * Root directory of the package. It contains `scenarios/` both in a checkout and when installed.
 */
export const PACKAGE_FOLDER: string = findPackageFolder(dirname(fileURLToPath(import.meta.url)))

/** The built playground: one HTML file. */
export const PLAYGROUND_PAGE: string = join(PACKAGE_FOLDER, 'dist', 'playground.html')

/**
 * Returns the nearest folder, from `folder` upwards, that has a package.json. Its distance varies,
 * because this code runs from src/, from dist/ and from other bundles.
 */
function findPackageFolder(folder: string): string {
  const isFound = existsSync(join(folder, 'package.json')) || dirname(folder) === folder
  return isFound ? folder : findPackageFolder(dirname(folder))
}

/** Returns the version of etcdsim, from its package.json. */
export function packageVersion(): string {
  const text = readFileSync(join(PACKAGE_FOLDER, 'package.json'), 'utf8')
  const { version } = JSON.parse(text) as { readonly version?: string }
  return version ?? '0.0.0'
}

export const locateTroubleshootingPage = (): string => locatePage('troubleshooting/README.md')

/** Returns the path of a page of the package's documentation: the shorter of its relative and absolute forms. */
export function locatePage(page: string): string {
  const path = join(PACKAGE_FOLDER, 'docs', page)
  const near = relative(process.cwd(), path)
  return toPortablePath(near.length < path.length ? near : path)
}

/**
 * The folders of the built-in scenarios, whose names are unique. The lessons of the course are at the
 * top. A folder has its own copy of the user-data, because a scenario includes no file from above it.
 */
const SCENARIO_FOLDERS = ['', 'applications', 'boot', 'discovery', 'operations', 'raft'].map(
  (name) => join(PACKAGE_FOLDER, 'scenarios', name),
)

/** Returns the path of a built-in scenario, or of one such as `bugs/NAME`. The file may not exist. */
export function builtinPath(name: string): string {
  const paths = SCENARIO_FOLDERS.map((folder) => join(folder, `${name}.yaml`))
  return paths.find(existsSync) ?? join(PACKAGE_FOLDER, 'scenarios', `${name}.yaml`)
}

/** Returns the names of the built-in scenarios, sorted. */
export function builtinScenarios(): readonly string[] {
  return SCENARIO_FOLDERS.flatMap((folder) => readdirSync(folder))
    .filter((file) => file.endsWith('.yaml'))
    .map((file) => basename(file, '.yaml'))
    .sort()
}
