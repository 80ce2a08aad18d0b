// Builds the playground if it is missing or older than its sources. In a checkout, the CLI runs this
// script before it reads the page.

import { mkdirSync, readdirSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { PACKAGE_FOLDER, PLAYGROUND_PAGE } from '../../src/harness/files/package.ts'

const modifiedAt = (path: string): number =>
  statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? -1

/** The list includes the folders, whose modification time shows that a file was removed. */
function listTree(name: string): readonly string[] {
  const folder = join(PACKAGE_FOLDER, name)
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  return [folder, ...paths.map((path) => join(folder, path))]
}

const sources = [
  join(PACKAGE_FOLDER, 'package-lock.json'),
  ...['src', 'scenarios', 'scripts/build'].flatMap(listTree),
]
const builtAt = modifiedAt(PLAYGROUND_PAGE)

if (sources.some((path) => modifiedAt(path) > builtAt)) {
  console.error('Building the playground...')
  const { buildPage } = await import('./page.ts')
  // Another command may be reading the page, so replace it atomically.
  const partial = `${PLAYGROUND_PAGE}.${process.pid}`
  mkdirSync(dirname(PLAYGROUND_PAGE), { recursive: true })
  writeFileSync(partial, await buildPage())
  renameSync(partial, PLAYGROUND_PAGE)
}
