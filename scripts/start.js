// `npm start`: runs the CLI from a bundle of the current sources. Bundling costs a fraction of
// loading the sources one by one through tsx. A bundle is kept in .start/ under the hash of the
// sources' content, so an edit always causes a new one. This file is JavaScript so that Node can run
// it without a loader.

import { createHash } from 'node:crypto'
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
} from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'

const ROOT = fileURLToPath(new URL('..', import.meta.url))
const BUNDLES = join(ROOT, '.start')

/** Together with src/, these determine the bundle. The lock file has the version of esbuild. */
const CONFIGURATION = ['package.json', 'package-lock.json', 'tsconfig.json', 'scripts/start.js']

/** A command that started before an edit may still load chunks from its own bundle. */
const MAX_BUNDLES = 10

/** Leaves out hidden files, such as the lock files of editors. */
function listFiles(folder) {
  return readdirSync(join(ROOT, folder), { withFileTypes: true })
    .filter(({ name }) => !name.startsWith('.'))
    .flatMap((entry) => {
      const path = join(folder, entry.name)
      return entry.isDirectory() ? listFiles(path) : [path]
    })
}

/** Returns the folder for the bundle of the sources as they are now. It may not exist. */
function locateBundle() {
  const hash = createHash('sha256')
  for (const path of [...CONFIGURATION, ...listFiles('src')]) {
    hash.update(`\0${path}\0`).update(readFileSync(join(ROOT, path)))
  }
  return join(BUNDLES, hash.digest('hex').slice(0, 16))
}

/** Creates `bundle` in one step, unless the sources change in the meantime. */
async function createBundle(bundle) {
  const { build } = await import('esbuild')
  mkdirSync(BUNDLES, { recursive: true })
  const outdir = mkdtempSync(join(BUNDLES, 'partial-'))
  try {
    await build({
      absWorkingDir: ROOT,
      entryPoints: ['src/frontends/cli/main.ts', 'src/frontends/cli/worker.ts'],
      outdir,
      bundle: true,
      splitting: true,
      format: 'esm',
      platform: 'node',
      target: 'es2022',
      packages: 'external',
    })
    if (locateBundle() === bundle) renameSync(outdir, bundle)
  } catch (thrown) {
    // Another `npm start` may have created the same bundle first.
    if (!existsSync(bundle)) throw thrown
  } finally {
    rmSync(outdir, { recursive: true, force: true })
  }
}

function removeLeastRecentlyUsed() {
  const usedAt = (folder) => statSync(folder, { throwIfNoEntry: false })?.mtimeMs ?? 0
  const folders = readdirSync(BUNDLES).map((name) => join(BUNDLES, name))
  for (const folder of folders.sort((a, b) => usedAt(b) - usedAt(a)).slice(MAX_BUNDLES)) {
    rmSync(folder, { recursive: true, force: true })
  }
}

let bundle = locateBundle()
while (!existsSync(bundle)) {
  await createBundle(bundle)
  bundle = locateBundle()
}
utimesSync(bundle, new Date(), new Date())
removeLeastRecentlyUsed()

await import(pathToFileURL(join(bundle, 'main.js')).href)
