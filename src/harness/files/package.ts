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

/** Returns the path of the package's troubleshooting page: the shorter of its relative and absolute forms. */
export function locateTroubleshootingPage(): string {
  const path = join(PACKAGE_FOLDER, 'docs', 'troubleshooting', 'README.md')
  const near = relative(process.cwd(), path)
  return toPortablePath(near.length < path.length ? near : path)
}

export const builtinPath = (name: string): string =>
  join(PACKAGE_FOLDER, 'scenarios', `${name}.yaml`)

/** Returns the names of the built-in scenarios, sorted. */
export function builtinScenarios(): readonly string[] {
  return readdirSync(join(PACKAGE_FOLDER, 'scenarios'))
    .filter((file) => file.endsWith('.yaml'))
    .map((file) => basename(file, '.yaml'))
    .sort()
}
